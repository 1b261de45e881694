"""What the synchronous client needs of the program around it, whose threads may be greenlets of gevent.

The client's event loop always has a thread of the system, because grpc.aio blocks in C. Under gevent, all code of the
program stays on the program's own thread, to which its sockets belong: its token function, and its callbacks.
"""

import _socket
import _thread
import asyncio
import concurrent.futures
import contextlib
import contextvars
import selectors
import sys
import threading
from collections.abc import Awaitable, Callable, Iterator
from typing import Any, Protocol

import grpc

# Runs a function that may block, and does not hold up the event loop.
Offload = Callable[[Callable[[], Any]], Awaitable[Any]]


class Outcome[T](Protocol):
    """The side of a future that the event loop completes."""

    def done(self) -> bool: ...
    def set_result(self, result: T, /) -> None: ...
    def set_exception(self, exception: BaseException, /) -> None: ...


def _gevent() -> Any:
    """Returns the module gevent if it has replaced threads, or else None."""
    monkey = sys.modules.get("gevent.monkey")
    return sys.modules["gevent"] if monkey and monkey.is_module_patched("threading") else None


def _native(name: str) -> Any:
    """Returns a function of the module _thread as it was before any patch."""
    monkey = sys.modules.get("gevent.monkey")
    return monkey.get_original("_thread", name) if monkey else getattr(_thread, name)


def native_lock() -> contextlib.AbstractContextManager[Any]:
    """Returns a lock between threads of the system. Its holder must not wait for anything."""
    lock: contextlib.AbstractContextManager[Any] = _native("allocate_lock")()
    return lock


def pause(seconds: float) -> None:
    """Blocks this thread, and lets no other greenlet run."""
    lock = _native("allocate_lock")()
    lock.acquire()
    lock.acquire(timeout=seconds)


thread_id: Callable[[], int] = _native("get_ident")


def outcome_of[T](future: concurrent.futures.Future[T]) -> Outcome[T]:
    """Returns the object by which another thread completes the future."""
    future.set_running_or_notify_cancel()
    gevent = _gevent()
    return _Relay(gevent, future) if gevent else future


class _Relay[T]:
    """Completes a future in a greenlet of the thread that has made it."""

    def __init__(self, gevent: Any, future: concurrent.futures.Future[T]) -> None:
        self._spawn = gevent.spawn
        self._future = future
        self._done = False
        self._loop = gevent.get_hub().loop
        # A hub that has nothing to watch would take the wait for a deadlock.
        self._watcher = self._loop.async_()
        self._watcher.start(lambda: None)

    def done(self) -> bool:
        return self._done

    def set_result(self, result: T, /) -> None:
        self._send(self._future.set_result, result)

    def set_exception(self, exception: BaseException, /) -> None:
        self._send(self._future.set_exception, exception)

    def _send(self, complete: Callable[[Any], None], value: object) -> None:
        def deliver() -> None:
            self._watcher.close()
            complete(value)

        self._done = True
        self._loop.run_callback_threadsafe(self._spawn, deliver)


def _elsewhere(start: Callable[[Callable[[], None]], object], function: Callable[[], Any]) -> asyncio.Future[Any]:
    """Has `start` run the function in the present context, and returns the future of its result."""
    loop = asyncio.get_running_loop()
    context = contextvars.copy_context()
    result: asyncio.Future[Any] = loop.create_future()

    def settle(complete: Callable[[Any], None], value: object) -> None:
        if not result.done():
            complete(value)

    def run() -> None:
        complete: Callable[[Any], None] = result.set_exception
        value: object
        try:
            value = context.run(function)
            complete = result.set_result
        except Exception as error:
            value = error
        with contextlib.suppress(RuntimeError):  # the loop is closed
            loop.call_soon_threadsafe(settle, complete, value)

    start(run)
    return result


def in_thread(function: Callable[[], Any]) -> Awaitable[Any]:
    """An Offload to the loop's executor, or to a new thread once the main thread has returned and executors refuse."""
    try:
        return asyncio.get_running_loop().run_in_executor(None, contextvars.copy_context().run, function)
    except RuntimeError:
        return _elsewhere(lambda run: threading.Thread(target=run, daemon=True).start(), function)


def offload_to_caller() -> Offload:
    """Returns the Offload for functions of the program that calls this."""
    if (gevent := _gevent()) is None:
        return in_thread
    loop = gevent.get_hub().loop
    return lambda function: _elsewhere(lambda run: loop.run_callback_threadsafe(gevent.spawn, run), function)


def start_thread(target: Callable[[], None]) -> None:
    """Runs the function in a thread of the system, for which the process does not wait at its exit."""
    patcher = sys.modules.get("eventlet.patcher")
    if patcher and patcher.is_monkey_patched("thread"):
        raise RuntimeError("gRPC does not work under eventlet: use gevent, threads or asyncio")
    if _gevent():
        NativeThread(target).start()
    else:
        threading.Thread(target=target, name="tidemark", daemon=True).start()


class NativeThread:
    """As much of threading.Thread as grpc.aio uses, on a thread of the system."""

    def __init__(self, target: Callable[[], None], daemon: bool = True) -> None:
        self.name = target.__name__
        self._target = target
        self._alive = _native("allocate_lock")()

    def start(self) -> None:
        self._alive.acquire()
        _native_threads.add(self)
        _native("start_new_thread")(self._run, ())

    def _run(self) -> None:
        try:
            self._target()
        finally:
            _native_threads.discard(self)
            self._alive.release()

    def join(self, timeout: float | None = None) -> None:
        if self._alive.acquire(timeout=-1 if timeout is None else timeout):
            self._alive.release()


_native_threads: set[NativeThread] = set()


def grpc_is_polling() -> bool:
    """Whether the thread of grpc.aio runs. It does while any of its channels or calls exists in this process."""
    threads: list[Any] = [*threading.enumerate(), *_native_threads]
    return any("_poll_wrapper" in thread.name for thread in threads)


class _Unpatched:
    """A module, in which the thread that makes this object sees one name replaced."""

    def __init__(self, module: object, name: str, value: object) -> None:
        self._module = module
        self._replaced = (thread_id(), name)
        self._value = value

    def __getattr__(self, name: str) -> Any:
        return self._value if (thread_id(), name) == self._replaced else getattr(self._module, name)


@contextlib.contextmanager
def _unpatched(user: str, module: str, name: str, value: object) -> Iterator[None]:
    """Has the module `user` see the value as `module.name`, on this thread."""
    names = vars(sys.modules[user])
    original = names[module]
    names[module] = _Unpatched(original, name, value)
    try:
        yield
    finally:
        names[module] = original


@contextlib.contextmanager
def event_loop() -> Iterator[asyncio.AbstractEventLoop]:
    """Makes a loop for this thread, on which grpc.aio works.

    Under gevent, the loop and gRPC get real sockets and threads, for which neither has an option. As a greenlet, the
    poller of gRPC would block this thread for ever. And a thread that is in a greenlet at the exit crashes the process.
    """
    if _gevent() is None:
        with contextlib.closing(asyncio.new_event_loop()) as loop:
            yield loop
        return

    class Selector(selectors.PollSelector):
        _selector_cls = sys.modules["gevent.monkey"].get_original("select", "poll")

    async def start_grpc() -> None:
        core = "grpc._cython.cygrpc"
        with (
            _unpatched(core, "threading", "Thread", NativeThread),
            _unpatched(core, "socket", "socketpair", _socket.socketpair),
        ):
            aio.init_grpc_aio()

    aio: Any = grpc.aio
    with _unpatched("asyncio.selector_events", "socket", "socketpair", _socket.socketpair):
        loop = asyncio.SelectorEventLoop(Selector())
    with contextlib.closing(loop):
        loop.run_until_complete(start_grpc())
        try:
            yield loop
        finally:
            aio.shutdown_grpc_aio()
