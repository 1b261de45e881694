"""The synchronous client: an AsyncClient that runs on another thread."""

import contextlib
import functools
import weakref
from collections import deque
from collections.abc import Callable, Coroutine, Iterable, Sequence
from concurrent.futures import Future
from typing import Any, Concatenate, Self, Unpack

from . import errors
from ._append import Appended, AppendOptions, encode
from ._async_client import AsyncClient
from ._bridge import Bridge, Job
from ._checks import checked
from ._nodes import Tls, Token
from ._session import Consistency
from ._stream import AsyncStream
from ._submit import Submissions


class Stream[T]:
    """An iterator that fetches its items as they are needed. One thread iterates; any thread may close it."""

    def __init__(self, stream: AsyncStream[T], client: Client | None = None) -> None:
        # A client that nothing refers to is closed.
        self._client = client
        self._bridge = Bridge(None) if client is None else client._bridge
        self._stream = stream
        self._items: deque[T] = deque()
        self._fetch: Job[Sequence[T] | None] | None = None
        self._closed = False

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> T:
        return self.next()

    @checked
    def next(self, timeout: float | None = None) -> T:
        """Returns the next item. After `timeout` seconds it raises TimeoutError, and the iteration can go on."""
        while not self._closed:
            if self._items:
                return self._items.popleft()
            fetch = self._fetch = self._fetch or self._bridge.start(self._stream._next_batch)
            fetch.future.exception(timeout)
            self._fetch = None
            if (batch := fetch.future.result()) is None:
                break
            self._items.extend(batch)
        raise StopIteration

    def close(self) -> None:
        """Ends the iteration, also for a thread that waits in it."""
        self._closed = True
        with contextlib.suppress(errors.ClosedError):
            self._bridge.run(self._stream.aclose)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __del__(self) -> None:
        if self._fetch is not None:
            self._fetch.cancel()


def _blocking[**P, T](
    method: Callable[Concatenate[AsyncClient, P], Coroutine[Any, Any, T]],
) -> Callable[Concatenate[Client, P], T]:
    @functools.wraps(method)
    def wrapper(self: Client, /, *args: P.args, **kwargs: P.kwargs) -> T:
        return self._bridge.run(lambda: method(self._client, *args, **kwargs))

    return wrapper


def _iterating[**P, T](
    method: Callable[Concatenate[AsyncClient, P], AsyncStream[T]],
) -> Callable[Concatenate[Client, P], Stream[T]]:
    @functools.wraps(method)
    def wrapper(self: Client, /, *args: P.args, **kwargs: P.kwargs) -> Stream[T]:
        return Stream(method(self._client, *args, **kwargs), self)

    return wrapper


class Client:
    """A client of one cluster. Share it among threads, and close it at the end. AsyncClient explains the arguments."""

    def __init__(
        self,
        endpoints: str | Iterable[str],
        *,
        tls: Tls | None = None,
        token: Token | None = None,
        consistency: Consistency = "linearizable",
        timeout: float = 10,
        stall_timeout: float = 3,
        max_in_flight: int = 4096,
        search_endpoints: str | Iterable[str] | None = None,
        accept_withheld: bool = False,
    ) -> None:
        self._client = AsyncClient(
            endpoints,
            tls=tls,
            token=token,
            consistency=consistency,
            timeout=timeout,
            stall_timeout=stall_timeout,
            max_in_flight=max_in_flight,
            search_endpoints=search_endpoints,
            accept_withheld=accept_withheld,
        )
        self._bridge = Bridge(self._client)
        self._submissions = Submissions(self._bridge, self._client._appends, max_in_flight)
        weakref.finalize(self, self._bridge.abandon).atexit = False

    def close(self) -> None:
        """Waits for the appends in flight, each up to its timeout. Then it ends all other calls with ClosedError."""
        self._bridge.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @property
    def position(self) -> bytes:
        """The newest position in any reply. `observe` carries it to another client."""
        return self._client.position

    def observe(self, position: bytes) -> None:
        """Makes the session reads of this client show at least everything up to the position."""

        async def on_the_loop() -> None:
            self._client.observe(position)

        try:
            self._bridge.run(on_the_loop)
        except errors.ClosedError:
            self._client.observe(position)

    def append(
        self, timeline: str, payload: bytes | str, *, timeout: float | None = None, **options: Unpack[AppendOptions]
    ) -> Appended:
        """Appends a message once, however often it has to be sent. A str is stored as UTF-8.

        After OutcomeUnknownError, repeat the call with the error's `message_id`.
        """
        self._bridge.refuse_to_block()
        return self.submit(timeline, payload, timeout=timeout, **options).result()

    @checked
    def submit(
        self, timeline: str, payload: bytes | str, *, timeout: float | None = None, **options: Unpack[AppendOptions]
    ) -> Future[Appended]:
        """Starts an append, which cannot be cancelled. It waits only while `max_in_flight` appends have no outcome.

        The appends of one thread to one timeline take effect in the order of the calls. The process waits for them at
        its exit. A failure for which nobody asks the future is logged.
        """
        return self._submissions.submit(encode(timeline, payload, **options), self._client._time(timeout))

    read = _blocking(AsyncClient.read)
    sync = _blocking(AsyncClient.sync)
    get = _blocking(AsyncClient.get)
    edit = _blocking(AsyncClient.edit)
    redact = _blocking(AsyncClient.redact)
    react = _blocking(AsyncClient.react)
    unreact = _blocking(AsyncClient.unreact)
    count_tags = _blocking(AsyncClient.count_tags)
    set_timer = _blocking(AsyncClient.set_timer)
    set_lifetime = _blocking(AsyncClient.set_lifetime)
    trim = _blocking(AsyncClient.trim)
    ack = _blocking(AsyncClient.ack)
    set_participants = _blocking(AsyncClient.set_participants)
    update_dialogs = _blocking(AsyncClient.update_dialogs)
    list_dialogs = _blocking(AsyncClient.list_dialogs)
    sync_dialogs = _blocking(AsyncClient.sync_dialogs)
    get_unread = _blocking(AsyncClient.get_unread)
    update_blocks = _blocking(AsyncClient.update_blocks)
    list_blocks = _blocking(AsyncClient.list_blocks)
    call = _blocking(AsyncClient.call)
    who_am_i = _blocking(AsyncClient.who_am_i)
    search = _blocking(AsyncClient.search)
    sign_out = _blocking(AsyncClient.sign_out)
    sign_out_everywhere = _blocking(AsyncClient.sign_out_everywhere)
    erase_user = _blocking(AsyncClient.erase_user)
    messages = _iterating(AsyncClient.messages)
    sync_all = _iterating(AsyncClient.sync_all)
    summarized = _iterating(AsyncClient.summarized)
    timelines = _iterating(AsyncClient.timelines)
    conversations = _iterating(AsyncClient.conversations)
    dialogs = _iterating(AsyncClient.dialogs)
    threads = _iterating(AsyncClient.threads)
    participants = _iterating(AsyncClient.participants)
    participations = _iterating(AsyncClient.participations)
    follow = _iterating(AsyncClient.follow)
    tail = _iterating(AsyncClient.tail)
    changes = _iterating(AsyncClient.changes)
