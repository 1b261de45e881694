"""The synchronous client: an AsyncClient on an event loop in a background thread."""

import asyncio
import concurrent.futures
import functools
import os
import threading
from collections import deque
from collections.abc import Callable, Coroutine, Iterable, Sequence
from typing import Any, Concatenate, Generic, ParamSpec, Self, TypeVar, Unpack

from . import errors
from ._append import Appended, AppendOptions, encode
from ._async_client import AsyncClient
from ._checks import checked
from ._nodes import Tls, Token
from ._pipeline import Pending
from ._session import Consistency
from ._stream import AsyncStream

P = ParamSpec("P")
T = TypeVar("T")


class _Background:
    """The event loop of all synchronous clients. It starts with the first call, so a server may fork before that."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._loop: asyncio.AbstractEventLoop | None = None
        self._thread: threading.Thread | None = None
        self._pid = 0

    def loop(self) -> asyncio.AbstractEventLoop:
        with self._lock:
            if self._loop is None:
                self._pid = os.getpid()
                self._loop = asyncio.new_event_loop()
                self._thread = threading.Thread(target=self._loop.run_forever, name="tidemark", daemon=True)
                self._thread.start()
        if self._pid != os.getpid():
            raise RuntimeError("gRPC does not survive a fork: use the client only after it, or spawn processes")
        return self._loop

    def is_current(self) -> bool:
        return threading.current_thread() is self._thread

    def refuse_to_block(self) -> None:
        if self.is_current():
            raise RuntimeError("the callback of a future must not wait for the client, whose thread it runs on")

    def start(self, work: Callable[[], Coroutine[Any, Any, T]]) -> concurrent.futures.Future[T]:
        self.refuse_to_block()
        loop = self.loop()
        return asyncio.run_coroutine_threadsafe(work(), loop)

    def run(self, work: Callable[[], Coroutine[Any, Any, T]]) -> T:
        future = self.start(work)
        try:
            return future.result()
        finally:
            future.cancel()  # after a KeyboardInterrupt


_background = _Background()


class Stream(Generic[T]):
    """An iterator that fetches its items as they are needed. One thread iterates; any thread may close it."""

    def __init__(self, stream: AsyncStream[T]) -> None:
        self._stream = stream
        self._items: deque[T] = deque()
        self._fetch: concurrent.futures.Future[Sequence[T] | None] | None = None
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
            fetch = self._fetch = self._fetch or _background.start(self._stream._next_batch)
            fetch.exception(timeout)
            self._fetch = None
            if (batch := fetch.result()) is None:
                break
            self._items.extend(batch)
        raise StopIteration

    def close(self) -> None:
        """Ends the iteration, also for a thread that waits in it."""
        self._closed = True
        _background.run(self._stream.aclose)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __del__(self) -> None:
        if self._fetch is not None:
            self._fetch.cancel()


def _blocking(
    method: Callable[Concatenate[AsyncClient, P], Coroutine[Any, Any, T]],
) -> Callable[Concatenate["Client", P], T]:
    @functools.wraps(method)
    def wrapper(self: "Client", /, *args: P.args, **kwargs: P.kwargs) -> T:
        return _background.run(lambda: method(self._client, *args, **kwargs))

    return wrapper


def _iterating(
    method: Callable[Concatenate[AsyncClient, P], AsyncStream[T]],
) -> Callable[Concatenate["Client", P], Stream[T]]:
    @functools.wraps(method)
    def wrapper(self: "Client", /, *args: P.args, **kwargs: P.kwargs) -> Stream[T]:
        return Stream(method(self._client, *args, **kwargs))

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
    ) -> None:
        self._client = AsyncClient(
            endpoints,
            tls=tls,
            token=token,
            consistency=consistency,
            timeout=timeout,
            stall_timeout=stall_timeout,
            max_in_flight=max_in_flight,
        )
        self._room = threading.Semaphore(max_in_flight)
        # Appends on their way to the event loop, which is woken once for all of them.
        self._lock = threading.Lock()
        self._submitted: list[Pending] = []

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

        _background.run(on_the_loop)

    def append(
        self, timeline: str, payload: bytes | str, *, timeout: float | None = None, **options: Unpack[AppendOptions]
    ) -> Appended:
        """Appends a message once, however often it has to be sent. A str is stored as UTF-8.

        After OutcomeUnknownError, repeat the call with the error's `message_id`.
        """
        _background.refuse_to_block()
        return self.submit(timeline, payload, timeout=timeout, **options).result()

    @checked
    def submit(
        self, timeline: str, payload: bytes | str, *, timeout: float | None = None, **options: Unpack[AppendOptions]
    ) -> concurrent.futures.Future[Appended]:
        """Starts an append, which cannot be cancelled. It waits only while `max_in_flight` appends have no outcome.

        The appends of one thread to one timeline take effect in the order of the calls.
        """
        loop = _background.loop()
        future: concurrent.futures.Future[Appended] = concurrent.futures.Future()
        future.set_running_or_notify_cancel()
        timeout = self._client._time(timeout)
        pending = Pending(encode(timeline, payload, **options), timeout, future)
        if not self._room.acquire(blocking=False):
            _background.refuse_to_block()
            if not self._room.acquire(timeout=timeout):
                raise errors.DeadlineExceededError("the append timed out behind max_in_flight others")
        future.add_done_callback(lambda _: self._room.release())
        with self._lock:
            self._submitted.append(pending)
            if len(self._submitted) == 1:
                loop.call_soon_threadsafe(self._hand_over)
        return future

    def _hand_over(self) -> None:
        with self._lock:
            submitted = self._submitted
            self._submitted = []
        for pending in submitted:
            self._client._appends.submit(pending)

    close = _blocking(AsyncClient.close)
    get = _blocking(AsyncClient.get)
    edit = _blocking(AsyncClient.edit)
    redact = _blocking(AsyncClient.redact)
    trim = _blocking(AsyncClient.trim)
    ack = _blocking(AsyncClient.ack)
    set_participants = _blocking(AsyncClient.set_participants)
    update_dialogs = _blocking(AsyncClient.update_dialogs)
    list_dialogs = _blocking(AsyncClient.list_dialogs)
    sync_dialogs = _blocking(AsyncClient.sync_dialogs)
    get_unread = _blocking(AsyncClient.get_unread)
    call = _blocking(AsyncClient.call)
    messages = _iterating(AsyncClient.messages)
    timelines = _iterating(AsyncClient.timelines)
    conversations = _iterating(AsyncClient.conversations)
    dialogs = _iterating(AsyncClient.dialogs)
    participants = _iterating(AsyncClient.participants)
    participations = _iterating(AsyncClient.participations)
    follow = _iterating(AsyncClient.follow)
    tail = _iterating(AsyncClient.tail)
    changes = _iterating(AsyncClient.changes)
