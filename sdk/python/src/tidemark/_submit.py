"""The appends of a synchronous client: their bound, their way to the event loop, and their fate at the exit."""

import atexit
import concurrent.futures
import os
import sys
import threading
import time
import weakref

from . import _hosts, _worker, errors
from ._append import Appended
from ._bridge import Bridge
from ._nodes import log
from ._pipeline import Pending, Pipeline
from .v1 import timeline_pb2 as pb

# How long after its timeout the exit still waits for the outcome of an append.
_GRACE = 5.0


class _Submitted(concurrent.futures.Future[Appended]):
    """A future that logs a failure for which nobody has asked, as those of asyncio do."""

    def __init__(self, timeline: bytes, timeout: float) -> None:
        super().__init__()
        self.deadline = time.monotonic() + timeout
        self._timeline = timeline
        self._unseen: BaseException | None = None

    def set_exception(self, exception: BaseException | None) -> None:
        self._unseen = exception
        _failed.add(self)
        super().set_exception(exception)

    def result(self, timeout: float | None = None) -> Appended:
        self.exception(timeout)
        return super().result()

    def exception(self, timeout: float | None = None) -> BaseException | None:
        error = super().exception(timeout)
        self._unseen = None
        return error

    def report(self) -> None:
        error = self._unseen
        self._unseen = None
        if error is not None:
            log.error("an append to %r failed, and nobody asked its future: %r", self._timeline.decode(), error)

    __del__ = report


# The appends of all clients that have no outcome, and those that have failed.
_in_flight: set[_Submitted] = set()
_failed: weakref.WeakSet[_Submitted] = weakref.WeakSet()
_exiting = False
# The process in which multiprocessing knows _finish.
_registered_in = 0


def _finish() -> None:
    """Waits for the appends in flight, each up to its timeout, and reports those that have failed."""
    global _exiting
    _exiting = True
    futures = _in_flight.copy()
    deadline = max((future.deadline for future in futures), default=0)
    if late := concurrent.futures.wait(futures, deadline + _GRACE - time.monotonic()).not_done:
        log.error("the process exits without the outcomes of %d appends", len(late))
    for future in list(_failed):
        future.report()


def _forget() -> None:
    """Leaves the appends of a parent to that process."""
    _in_flight.clear()
    for future in list(_failed):
        future._unseen = None


atexit.register(_finish)
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_forget)


def _finish_with_multiprocessing() -> None:
    """Its children end by os._exit, and run only its own finalizers."""
    global _registered_in
    if (util := sys.modules.get("multiprocessing.util")) and _registered_in != os.getpid():
        _registered_in = os.getpid()
        util.Finalize(None, _finish, exitpriority=0)


class Submissions:
    def __init__(self, bridge: Bridge, pipeline: Pipeline, max_in_flight: int) -> None:
        self._bridge = bridge
        self._pipeline = pipeline
        self._room = threading.Semaphore(max_in_flight)
        # Appends on their way to the event loop, which is woken once for all of them.
        self._lock = _hosts.native_lock()
        self._queued: list[Pending] = []

    def submit(self, append: pb.FramedAppend, timeout: float) -> concurrent.futures.Future[Appended]:
        future = _Submitted(append.timeline, timeout)
        try:
            self._bridge.loop()
        except errors.ClosedError as closed:
            future.set_exception(closed)
        else:
            self._enqueue(future, append, timeout)
        if _exiting and not _worker.is_current():
            _finish()  # nothing else will wait any more
        return future

    def _enqueue(self, future: _Submitted, append: pb.FramedAppend, timeout: float) -> None:
        if not self._room.acquire(blocking=False):
            self._bridge.refuse_to_block()
            if not self._room.acquire(timeout=timeout):
                raise errors.DeadlineExceededError("the append timed out behind max_in_flight others")
        pending = Pending(append, future.deadline - time.monotonic(), _hosts.outcome_of(future))
        _finish_with_multiprocessing()
        _in_flight.add(future)
        future.add_done_callback(self._settled)
        with self._lock:
            self._queued.append(pending)
            posted = len(self._queued) > 1 or self._bridge.post(self._hand_over)
            if not posted:
                self._queued.clear()
        if not posted:
            pending.fail(errors.ClosedError("the client is closed"))

    def _settled(self, future: concurrent.futures.Future[Appended]) -> None:
        _in_flight.discard(future)
        self._room.release()

    def _hand_over(self) -> None:
        with self._lock:
            queued = self._queued
            self._queued = []
        for pending in queued:
            self._pipeline.submit(pending)
