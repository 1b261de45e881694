"""Unary calls and their retries."""

import asyncio
import time
from typing import Any

import grpc
from google.protobuf.message import Message

from . import errors
from ._failure import Failure, Verdict, from_rpc, invalid, timed_out, unknown
from ._ids import client_time_of
from ._nodes import Backoff, Node, Nodes, cancelled_by_caller
from ._session import Session
from .v1 import timeline_pb2 as pb

_METHODS = {
    method.input_type.full_name: method.name
    for method in pb.DESCRIPTOR.services_by_name["TimelineService"].methods
    if not method.server_streaming
}
_READS = ("Get", "List", "Verify", "Explain", "FindUser", "SyncDialogs")


def _writes(method: str, request: Message) -> bool:
    match request:
        case pb.ReadRequest():
            return request.HasField("ack")
        case pb.SyncRequest():
            return bool(request.acks)
        case pb.SetPolicyRequest():
            return not request.dry_run
    return not method.startswith(_READS)


def _is_repeatable(request: Message) -> bool:
    """Whether a write may be sent again although an earlier attempt may have been applied."""
    match request:
        case pb.AckRequest():
            return not request.rewind
        case pb.SetRecipientsRequest():
            return not request.HasField("expected_version")
        case pb.SetParticipantsRequest():
            return not request.HasField("expected_version") or request.HasField("message")
    # The error of an item in a repeated batch would hide that the first attempt may have applied that item.
    return not isinstance(request, pb.DeleteTimelineRequest | pb.AppendBatchRequest)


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


def method_of(request: Message) -> str:
    """Returns the name of the method that takes the request."""
    name = request.DESCRIPTOR.full_name
    if name not in _METHODS:
        raise invalid("request", f"must be that of a unary method of TimelineService, not {name}")
    return _METHODS[name]


class Call:
    """One call across its attempts."""

    def __init__(self, nodes: Nodes, session: Session, request: Message, if_history_of: bytes | None) -> None:
        _set_client_times(request)
        self._nodes = nodes
        self._session = session
        self._request = request
        self._if_history_of = if_history_of
        self._method = method_of(request)
        self._writes = _writes(self._method, request)
        self._repeatable = _is_repeatable(request)
        self._maybe_applied = False
        self._timeouts = 0

    async def run(self, timeout: float, stall_timeout: float) -> Any:
        """Repeats the call until it succeeds, fails for good, or the time is over."""
        deadline = time.monotonic() + timeout
        backoff = Backoff()
        last: Failure | None = None
        while (left := deadline - time.monotonic()) > 0:
            try:
                node = self._nodes.choose()
                with self._nodes.using(node):
                    return await self._attempt(node, self._patience(left, stall_timeout))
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
        raise timed_out(self._method, last)

    async def _pause(self, backoff: Backoff, failure: Failure, deadline: float) -> None:
        """Waits until the next attempt may begin, or the call must end."""
        await self._nodes.moved(deadline - time.monotonic())
        while (left := deadline - time.monotonic()) > 0 and not self._nodes.closed:
            await asyncio.sleep(min(backoff.next(failure), left))
            if not isinstance(failure.error, errors.OverloadedError) or self._nodes.budget.spend():
                return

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
            metadata = await self._nodes.prepare(node, patience)
            if self._if_history_of:
                metadata += (("tidemark-if-history-of-bin", bytes(self._if_history_of)),)
            sent = True
            reply = await getattr(node.stub, self._method)(
                self._request, metadata=metadata, timeout=deadline - time.monotonic()
            )
        except grpc.aio.AioRpcError as failed:
            raise from_rpc(node.address, failed) from None
        except asyncio.CancelledError:
            if cancelled_by_caller():
                raise
            self._maybe_applied |= sent and self._writes
            raise errors.ClosedError("the client is closed") from None
        self._session.observe(reply.position)
        self._nodes.answered(node, getattr(reply, "staleness_millis", 0))
        return reply

    def _conclude(self, node: Node, failure: Failure) -> None:
        """Raises if the failure ends the call."""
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
        return unknown(self._method, self._request, cause)
