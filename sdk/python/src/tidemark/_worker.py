"""The thread on which synchronous clients run their AsyncClients.

It exists only while a client that was used is open, so a process that has closed its clients can fork. Open clients
share it, because several event loops compete for the one socket by which grpc.aio wakes them.
"""

import asyncio
import concurrent.futures
import contextlib
import time

from . import _forks, _hosts

# Bounds the wait for a thread that cannot start gRPC.
_START_TIMEOUT = 60.0
# How long `close` waits for the calls that it has ended. One may be in a pause, or in the token function.
_LINGER = 2.0

# Guards _current, and the users of each worker.
_lock = _hosts.native_lock()
_current: Worker | None = None


class Worker:
    loop: asyncio.AbstractEventLoop

    def __init__(self) -> None:
        self._users: set[object] = set()
        self._thread_id = 0
        self._error: BaseException | None = None
        self._waiting: list[_hosts.Outcome[None]] | None = []
        self._vacant = asyncio.Event()
        self._leaving: list[_hosts.Outcome[None]] = []

    def await_start(self) -> None:
        """Returns when `loop` runs. It raises what has kept the thread from starting."""
        if self._waiting is not None:
            started: concurrent.futures.Future[None] = concurrent.futures.Future()
            outcome = _hosts.outcome_of(started)
            with _lock:
                if (waiting := self._waiting) is not None:
                    waiting.append(outcome)
            if waiting is None:
                outcome.set_result(None)
            with contextlib.suppress(TimeoutError):
                started.result(_START_TIMEOUT)
        if self._error is not None or self._waiting is not None:
            raise RuntimeError(f"the client's thread has not started: {self._error or 'gRPC hangs'}") from self._error

    def leave(self, user: object, left: _hosts.Outcome[None] | None) -> None:
        """Removes a user, on the loop. `left` is completed when the thread has ended, or goes on for others."""
        with _lock:
            self._users.discard(user)
        if left is not None:
            self._leaving.append(left)
        self._vacant.set()

    def _start(self) -> None:
        try:
            _hosts.start_thread(self._run)
        except RuntimeError as error:
            self._end(error)

    def _run(self) -> None:
        self._thread_id = _hosts.thread_id()
        failure = None
        try:
            # Unlike asyncio.run, this does not wait for a token function that hangs.
            with _hosts.event_loop() as loop:
                loop.run_until_complete(self._serve())
                loop.run_until_complete(loop.shutdown_asyncgens())
        except Exception as error:
            failure = error
        finally:
            self._end(failure)

    def _end(self, error: BaseException | None) -> None:
        global _current
        with _lock:
            if _current is self:
                _current = None
        _forks.release(self)
        self._error = error
        self._announce_start()
        self._dismiss()

    def _announce_start(self) -> None:
        with _lock:
            waiting = self._waiting or []
            self._waiting = None
        for outcome in waiting:
            outcome.set_result(None)

    def _dismiss(self) -> None:
        while self._leaving:
            self._leaving.pop().set_result(None)

    async def _serve(self) -> None:
        self.loop = asyncio.get_running_loop()
        self._announce_start()
        while True:
            await self._vacant.wait()
            self._vacant.clear()
            await self._await_tasks()
            if self._retire():
                return
            self._dismiss()

    async def _await_tasks(self) -> None:
        """Lets the calls of closed clients end by themselves. Only they know whether their outcome is unknown."""
        patience = time.monotonic() + _LINGER
        while not self._users and (tasks := asyncio.all_tasks() - {asyncio.current_task()}):
            await asyncio.wait(tasks, timeout=0.1)
            if time.monotonic() > patience:
                self._dismiss()

    def _retire(self) -> bool:
        global _current
        with _lock:
            if not self._users:
                _current = None
            return not self._users


def is_current() -> bool:
    """Whether the caller runs on the worker's thread."""
    worker = _current
    return worker is not None and worker._thread_id == _hosts.thread_id()


def join(user: object) -> Worker:
    """Adds a user to the worker, and starts one if there is none. The worker runs until all its users have left."""
    global _current
    with _lock:
        new = _current is None
        worker = _current = _current or Worker()
        worker._users.add(user)
    if new:
        _forks.acquire(worker)
        worker._start()
    return worker
