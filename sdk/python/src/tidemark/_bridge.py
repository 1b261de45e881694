"""Carries the calls of one synchronous client to the worker's event loop, and their outcomes back."""

import asyncio
import contextlib
from collections.abc import Callable, Coroutine
from concurrent.futures import CancelledError, Future
from typing import Any

from . import _forks, _hosts, _worker, errors
from ._async_client import AsyncClient


class Job[T]:
    """A coroutine on the loop."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self.future: Future[T] = Future()
        self.outcome = _hosts.outcome_of(self.future)
        self._loop = loop
        self._task: asyncio.Task[T] | None = None

    def begin(self, work: Callable[[], Coroutine[Any, Any, T]]) -> None:
        async def run() -> T:
            return await work()

        self._task = self._loop.create_task(run())
        self._task.add_done_callback(self._finish)

    def _finish(self, task: asyncio.Task[T]) -> None:
        self._task = None
        error = CancelledError() if task.cancelled() else task.exception()
        if error is None:
            self.outcome.set_result(task.result())
            return
        if isinstance(error, errors.TidemarkError):
            # These frames refer to calls. An error that the program keeps would keep gRPC running, and spoil a fork.
            error.__traceback__ = error.__context__ = None
        self.outcome.set_exception(error)

    def cancel(self) -> None:
        """Takes no lock, so a destructor may call it."""
        if not _forks.inherited():
            with contextlib.suppress(RuntimeError):  # the loop is closed
                self._loop.call_soon_threadsafe(lambda: self._task and self._task.cancel())


class Bridge:
    """It joins the worker at its first use, so a client that was only made can be carried through a fork."""

    def __init__(self, client: AsyncClient | None) -> None:
        self._client = client
        self._worker: _worker.Worker | None = None
        # Guards _worker and _closed, so that nothing is posted to a loop that has ended.
        self._lock = _hosts.native_lock()
        self._closed = False
        self._closing: asyncio.Task[None] | None = None

    def refuse_to_block(self) -> None:
        if _worker.is_current():
            raise RuntimeError("the callback of a future must not wait for the client, whose thread it runs on")

    def loop(self) -> asyncio.AbstractEventLoop:
        """Returns the loop, once it runs."""
        _forks.check()
        with self._lock:
            if self._closed:
                raise errors.ClosedError("the client is closed")
            if self._worker is None:
                for nodes in self._client._servers() if self._client else ():
                    nodes.offload = _hosts.offload_to_caller()
                self._worker = _worker.join(self)
        self._worker.await_start()
        return self._worker.loop

    def post(self, function: Callable[[], None]) -> bool:
        """Has the loop call the function, unless the client is closed. `loop` comes first."""
        assert self._worker is not None
        with self._lock:
            if not self._closed:
                self._worker.loop.call_soon_threadsafe(function)
            return not self._closed

    def start[T](self, work: Callable[[], Coroutine[Any, Any, T]]) -> Job[T]:
        self.refuse_to_block()
        job: Job[T] = Job(self.loop())
        if not self.post(lambda: job.begin(work)):
            job.outcome.set_exception(errors.ClosedError("the client is closed"))
        return job

    def run[T](self, work: Callable[[], Coroutine[Any, Any, T]]) -> T:
        job = self.start(work)
        try:
            return job.future.result()
        finally:
            if not job.future.done():  # after a KeyboardInterrupt, or a timeout of gevent
                job.cancel()

    def close(self) -> None:
        """Closes the AsyncClient. If it was the last one, this waits for the end of the worker."""
        self.refuse_to_block()
        if _forks.inherited():
            return  # the connections are the parent's
        with self._lock:
            self._closed |= self._worker is None
        try:
            self.loop()
        except errors.ClosedError:
            return
        closed: Future[None] = Future()
        outcome = _hosts.outcome_of(closed)
        if not self.post(lambda: self._close(outcome)):
            outcome.set_result(None)
        closed.result()

    def abandon(self) -> None:
        """Closes a client that the program has dropped, without waiting. Like any destructor, it takes no lock."""
        if self._worker is not None and not self._closed and not _forks.inherited():
            with contextlib.suppress(RuntimeError, AttributeError):  # the loop has ended, or has never started
                self._worker.loop.call_soon_threadsafe(self._close, None)

    def _close(self, closed: _hosts.Outcome[None] | None) -> None:
        def leave(_: object) -> None:
            assert self._worker is not None
            with self._lock:
                self._closed = True
            self._worker.leave(self, closed)

        assert self._client is not None
        self._closing = self._closing or asyncio.create_task(self._client.close())
        self._closing.add_done_callback(leave)
