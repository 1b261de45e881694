"""Sends all appends of a client over one AppendStream at a time.

A stream takes appends from the front of the queue. When it ends, its unanswered appends return to the front in their
order. A node applies a stream in order and recognizes a message by its id, so a timeline gets each message once, in
the order of the calls.
"""

import asyncio
import contextlib
import copy
import time
from collections import deque
from typing import Any

import grpc

from . import errors
from ._append import Appended, to_request
from ._failure import Failure, StreamStatus, Verdict, from_item, silence, timed_out, unknown
from ._hosts import Outcome
from ._nodes import Backoff, Metadata, Node, Nodes, cancelled_by_caller
from ._session import Session
from .v1 import timeline_pb2 as pb

_FRAMES = ("tidemark-frames", "1")
_FRAME_BYTES = 64 << 10
_FRAME_APPENDS = 512
# One timer checks all deadlines at this interval, which is cheaper than a timer for each append.
_TICK = 0.05


class Pending:
    """An append without an outcome."""

    __slots__ = ("append", "carried", "deadline", "future")

    def __init__(self, append: pb.FramedAppend, timeout: float, future: Outcome[Appended]) -> None:
        self.append = append
        self.deadline = time.monotonic() + timeout
        self.future = future
        # How many streams may have carried the append to a node that applies it.
        self.carried = 0

    def fail(self, error: errors.TidemarkError) -> None:
        """Ends the append with the error, or as unknown if it may have been applied."""
        if self.carried > 0:
            what = f"the append to {self.append.timeline.decode()!r}"
            error = unknown(what, to_request(self.append), error)
        if not self.future.done():
            self.future.set_exception(copy.copy(error))


class Pipeline:
    def __init__(self, nodes: Nodes, session: Session, max_in_flight: int, stall_timeout: float) -> None:
        self._nodes = nodes
        self._session = session
        self._max_in_flight = max_in_flight
        self._stall_timeout = stall_timeout
        self._unsent: deque[Pending] = deque()
        # The appends on the current stream by their tags, even if their callers have given up.
        self._owed: dict[int, Pending] = {}
        # How many may be owed. An overload halves it, and each answer adds one.
        self._allowance = max_in_flight
        self._wake = asyncio.Event()
        self._task: asyncio.Task[None] | None = None
        self._timer: asyncio.TimerHandle | None = None
        self._last: Failure | None = None
        self._closing = False
        # These describe the current stream.
        self._call: Any = None
        self._framed = False
        self._answered = 0
        self._silent_ticks = 0

    def submit(self, pending: Pending) -> None:
        if self._closing:
            pending.fail(errors.ClosedError("the client is closed"))
            return
        self._unsent.append(pending)
        self._wake.set()
        if self._timer is None:
            self._timer = asyncio.get_running_loop().call_later(_TICK, self._tick)
        if self._task is None:
            self._task = asyncio.create_task(self._run(), name="tidemark-appends")

    async def close(self) -> None:
        """Waits until each append has its outcome or its time is over."""
        self._closing = True
        try:
            while any(not pending.future.done() for pending in (*self._owed.values(), *self._unsent)):
                await asyncio.sleep(_TICK / 5)
        finally:
            self._fail_all(errors.ClosedError("the client is closed"))
            if self._timer is not None:
                self._timer.cancel()
            if self._task is not None:
                self._task.cancel()
                await asyncio.wait([self._task])
            # Each of them refers to a call, which would keep gRPC running.
            self._task = self._call = self._last = None

    def _fail_all(self, error: errors.TidemarkError) -> None:
        failed = [*self._owed.values(), *self._unsent]
        self._owed.clear()
        self._unsent.clear()
        for pending in failed:
            pending.fail(error)

    def _tick(self) -> None:
        now = time.monotonic()
        expired = [pending for pending in (*self._owed.values(), *self._unsent) if pending.deadline <= now]
        for pending in expired:
            if not pending.future.done():
                pending.fail(timed_out("the append", self._last))
        if expired:
            self._unsent = deque(pending for pending in self._unsent if not pending.future.done())
        # Ticks are counted, not seconds: a blocked event loop is not the fault of the node.
        self._silent_ticks = self._silent_ticks + 1 if self._owed else 0
        if self._silent_ticks * _TICK > self._stall_timeout:
            self._call.cancel()
        self._timer = asyncio.get_running_loop().call_later(_TICK, self._tick) if self._owed or self._unsent else None

    async def _run(self) -> None:
        backoff = Backoff()
        while True:
            while not self._unsent:
                self._wake.clear()
                await self._wake.wait()
            node = self._nodes.choose()
            self._answered = 0
            self._framed = False
            try:
                with self._nodes.using(node):
                    await self._serve(node, await self._nodes.prepare(node, self._stall_timeout))
            except Failure as failure:
                self._take_back(failure)
                if self._answered > 0:
                    backoff = Backoff()
                if failure.verdict is Verdict.FINAL:
                    self._fail_all(failure.error)
                    continue
                self._nodes.blame(node, failure)
                self._last = failure
                await self._nodes.moved()
                await asyncio.sleep(backoff.next(failure))

    def _take_back(self, failure: Failure) -> None:
        if isinstance(failure.error, errors.OverloadedError):
            self._allowance = max(1, min(self._allowance, self._answered + len(self._owed)) // 2)
        # Once the node has sent its header, gRPC may drop answers that arrive together with an error.
        if not self._framed and self._answered == 0 and failure.refused_stream():
            for pending in self._owed.values():
                pending.carried -= 1
        self._unsent.extendleft(pending for pending in reversed(self._owed.values()) if not pending.future.done())
        self._owed.clear()

    async def _serve(self, node: Node, metadata: Metadata) -> None:
        """Runs one stream until it fails."""
        call = self._call = node.stub.AppendStream(metadata=(*metadata, _FRAMES))
        status = StreamStatus(call)
        self._silent_ticks = 0
        sender = asyncio.create_task(self._send(call))
        try:
            self._framed = _FRAMES in tuple(await call.initial_metadata())
            async for response in call:
                self._settle(node, response)
            raise Failure(Verdict.UNKNOWN, errors.UnavailableError(f"{node.address}: the stream has ended"))
        except grpc.aio.AioRpcError as failed:
            raise status.failure(node.address, failed) from None
        except asyncio.CancelledError:
            if cancelled_by_caller():
                raise
            raise silence(node.address, f"no answer for {self._stall_timeout} s") from None
        finally:
            sender.cancel()
            call.cancel()

    async def _send(self, call: Any) -> None:
        tag = 1
        # The receiver gets the status too.
        with contextlib.suppress(grpc.aio.AioRpcError, asyncio.InvalidStateError):
            await call.wait_for_connection()
            while not call.done():
                appends = self._take(tag, _FRAME_APPENDS if self._framed else 1)
                if not appends:
                    self._wake.clear()
                    await self._wake.wait()
                elif self._framed:
                    await call.write(pb.AppendStreamRequest(tag=tag, frame=pb.AppendFrame(appends=appends)))
                else:
                    await call.write(pb.AppendStreamRequest(tag=tag, append=to_request(appends[0])))
                tag += len(appends)

    def _take(self, tag: int, limit: int) -> list[pb.FramedAppend]:
        """Moves the appends of one request from the queue to the stream."""
        appends: list[pb.FramedAppend] = []
        size = 0
        limit = min(limit, self._allowance - len(self._owed))
        while self._unsent and len(appends) < limit and size < _FRAME_BYTES:
            pending = self._unsent.popleft()
            if pending.future.done():
                continue
            pending.carried += 1
            self._owed[tag + len(appends)] = pending
            appends.append(pending.append)
            size += pending.append.ByteSize()
        return appends

    def _settle(self, node: Node, response: pb.AppendStreamResponse) -> None:
        position = response.position or response.response.position
        self._session.observe(position)
        self._silent_ticks = 0
        self._last = None
        for tag, outcome in enumerate(response.outcomes or [_single_outcome(response)], response.tag):
            failure = from_item(node.address, outcome.error) if outcome.HasField("error") else None
            if tag not in self._owed or (failure and failure.verdict is not Verdict.FINAL):
                # A retry on this stream would come after newer appends.
                text = f"{node.address}: unexpected answer for tag {tag}: {outcome.error.message}"
                raise Failure(Verdict.UNKNOWN, errors.UnavailableError(text))
            pending = self._owed.pop(tag)
            self._answered += 1
            self._allowance = min(self._allowance + 1, self._max_in_flight)
            if failure:
                certain = failure.settles() or isinstance(failure.error, errors.InvalidArgumentError)
                pending.carried = 0 if certain else pending.carried - 1
                pending.fail(failure.error)
            elif not pending.future.done():
                pending.future.set_result(_result(pending.append, outcome, position))
        if self._unsent:
            self._wake.set()


def _result(append: pb.FramedAppend, outcome: pb.AppendOutcome, position: bytes) -> Appended:
    return Appended(
        append.timeline.decode(),
        append.message_id.decode(),
        outcome.seq_id,
        outcome.duplicate,
        outcome.digest,
        position,
        outcome.inboxes,
        outcome.server_time,
    )


def _single_outcome(response: pb.AppendStreamResponse) -> pb.AppendOutcome:
    """Converts the answer of a node that does not understand frames."""
    if response.HasField("error"):
        return pb.AppendOutcome(error=response.error)
    reply = response.response
    return pb.AppendOutcome(
        seq_id=reply.seq_id,
        server_time=reply.server_time.ToNanoseconds(),
        digest=reply.digest,
        duplicate=reply.duplicate,
        inboxes=reply.inboxes,
    )
