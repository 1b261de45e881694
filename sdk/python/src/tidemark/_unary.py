"""Unary calls and their retries."""

import asyncio
import time
from typing import Any

import grpc
from google.protobuf.message import Message

from . import errors
from ._failure import Failure, Verdict, from_rpc, timed_out, unknown
from ._ids import client_time_of
from ._line import Keys, Place
from ._methods import class_of, is_repeatable, method_of, writes
from ._nodes import Backoff, Metadata, Node, Nodes, cancelled_by_caller
from ._session import Session
from .v1 import timeline_pb2 as pb


def _set_client_times(request: Message) -> None:
    """Gives each append in the request the client time that `append` would."""
    match request:
        case pb.AppendBatchRequest():
            for item in request.items:
                _set_client_times(item)
        case pb.SetParticipantsRequest():
            _set_client_times(request.message)
        case pb.AppendRequest() if not request.HasField("client_time"):
            if (nanoseconds := client_time_of(request.message_id)) is not None:
                request.client_time.FromNanoseconds(nanoseconds)


class Call:
    """One call across its attempts. `caller` signs it in, in place of the client's own token."""

    def __init__(
        self, nodes: Nodes, session: Session, request: Message, if_history_of: bytes | None, caller: Metadata | None
    ) -> None:
        _set_client_times(request)
        self._nodes = nodes
        self._session = session
        self._request = request
        self._if_history_of = if_history_of
        self._caller = caller
        self._method = method_of(request)
        self._writes = writes(request)
        self._repeatable = is_repeatable(request)
        self._maybe_applied = False
        self._timeouts = 0
        self._place = Place(nodes.lines)

    async def run(self, timeout: float, stall_timeout: float) -> Any:
        """Repeats the call until it succeeds, fails for good, or the time is over."""
        try:
            return await self._retry(time.monotonic() + timeout, stall_timeout)
        finally:
            self._place.leave()

    async def _retry(self, deadline: float, stall_timeout: float) -> Any:
        backoff = Backoff()
        last: Failure | None = None
        while time.monotonic() < deadline:
            try:
                if self._nodes.lines and not await self._await_turn(deadline):
                    break
                node = self._nodes.choose()
                with self._nodes.using(node):
                    return await self._attempt(node, self._patience(deadline - time.monotonic(), stall_timeout))
            except errors.ClosedError as closed:
                if self._maybe_applied:
                    raise self._unknown(closed) from None
                raise
            except Failure as failure:
                self._conclude(node, failure)
                # An attempt that the deadline cut short explains less than the refusal before it.
                if last is None or not failure.silent or time.monotonic() < deadline:
                    last = failure
                await self._pause(backoff, failure, deadline)
        if self._maybe_applied and last is not None:
            raise self._unknown(last.error)
        raise timed_out(self._method.name, last or self._place.refusal)

    async def _await_turn(self, deadline: float) -> bool:
        self._nodes.check()
        in_time = await self._place.await_turn(self._keys(), deadline)
        self._nodes.check()
        return in_time

    def _keys(self) -> Keys:
        first = self._request
        if isinstance(first, pb.AppendBatchRequest) and first.items:
            first = first.items[0]
        conversation = self._method.name, *(getattr(first, name, "") for name in ("timeline", "sender", "user"))
        return Keys((self._caller, class_of(self._request)), (self._caller, conversation))

    async def _pause(self, backoff: Backoff, failure: Failure, deadline: float) -> None:
        """Waits until the next attempt may begin, or the call must end."""
        self._place.failed(self._keys(), failure, deadline)
        if isinstance(failure.error, errors.OverloadedError):
            backoff.failures = 0  # the window bounds the retries
        await self._nodes.moved(deadline - time.monotonic())
        if (left := deadline - time.monotonic()) > 0 and not self._nodes.closed:
            await asyncio.sleep(min(backoff.next(failure), left))

    def _patience(self, left: float, stall_timeout: float) -> float:
        """Doubles with each timeout, so that a slow call succeeds in the end. The first leaves time for a second."""
        if not self._repeatable:
            return left
        if self._timeouts == 0 and len(self._nodes.addresses) > 1:
            return min(stall_timeout, left / 2)
        return min(stall_timeout * (1 << self._timeouts), left)

    async def _attempt(self, node: Node, patience: float) -> Any:
        deadline = time.monotonic() + patience
        sent = False
        try:
            metadata = await self._nodes.prepare(node, patience, self._caller)
            if self._if_history_of:
                metadata += (("tidemark-if-history-of-bin", bytes(self._if_history_of)),)
            sent = True
            reply = await node.unary(self._method)(
                self._request, metadata=metadata, timeout=deadline - time.monotonic()
            )
        except grpc.aio.AioRpcError as failed:
            raise from_rpc(node.address, failed) from None
        except asyncio.CancelledError:
            if cancelled_by_caller():
                raise
            self._maybe_applied |= sent and self._writes
            raise errors.ClosedError("the client is closed") from None
        self._session.observe(getattr(reply, "position", b""))
        self._nodes.answered(node, getattr(reply, "staleness_millis", 0))
        return reply

    def _conclude(self, node: Node, failure: Failure) -> None:
        """Raises if the failure ends the call."""
        if self._caller and failure.error.reason == "CREDENTIALS_ENDED":
            # No retry would have a newer token.
            failure = Failure(Verdict.FINAL, errors.UnauthenticatedError(str(failure.error)))
        if failure.verdict is Verdict.FINAL:
            if self._maybe_applied and not failure.settles():
                raise self._unknown(failure.error) from None
            position = getattr(self._request, "consistency", pb.Consistency()).session.position
            # With if_history_of, it may be that position which is of another history.
            if isinstance(failure.error, errors.HistoryChangedError) and position and not self._if_history_of:
                self._session.refused(position)
            raise failure.error from failure.__cause__
        self._nodes.blame(node, failure)
        self._timeouts += failure.silent
        if failure.verdict is Verdict.UNKNOWN and self._writes:
            self._maybe_applied = True
            if not self._repeatable:
                raise self._unknown(failure.error) from None

    def _unknown(self, cause: object) -> errors.OutcomeUnknownError:
        return unknown(self._method.name, self._request, cause)
