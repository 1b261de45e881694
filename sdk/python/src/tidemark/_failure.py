"""What a failed attempt says about its outcome, and what the caller gets for it."""

import copy
import enum
from collections.abc import Coroutine, Mapping
from dataclasses import dataclass
from datetime import UTC
from typing import Any

import grpc
from google.protobuf.message import DecodeError, Message
from google.rpc import error_details_pb2, status_pb2

from . import errors
from .v1 import timeline_pb2 as pb


class Verdict(enum.Enum):
    FINAL = "nothing was changed, and a retry would fail again"
    REFUSED = "nothing was changed, and a retry may succeed"
    UNKNOWN = "a write may have been applied"


_FINAL = """INVALID_ARGUMENT MESSAGE_ID_CONFLICT SEQUENCE_CONFLICT RECIPIENTS_CONFLICT BATCH_ABORTED TIMELINE_NOT_FOUND
    MESSAGE_NOT_FOUND REVISION_CONFLICT REDACTED PLACE_PASSED CHANGES_TRIMMED LOG_TRIMMED HISTORY_CHANGED DIVERGED
    MEMBER_EXISTS MEMBER_NOT_FOUND MEMBER_NOT_READY MEMBERSHIP_UNSAFE UNAUTHENTICATED PERMISSION_DENIED LAST_ADMIN
    ACCESS_RECORD_NOT_FOUND KEY_EXISTS UPGRADE_INCOMPLETE ARCHIVE_DAMAGED"""
_REFUSED = """CREDENTIALS_ENDED NOT_LEADER NO_LEADER OVERLOADED STOPPING STALE NOT_CAUGHT_UP DEADLINE_EXCEEDED CANCELLED
    CORRUPT NEWER_FORMAT DATA_LOST ROLLED_BACK FOREIGN_DATA DISK_FULL ARCHIVE_UNAVAILABLE WITHHELD"""
VERDICTS = {
    **dict.fromkeys(_FINAL.split(), Verdict.FINAL),
    **dict.fromkeys(_REFUSED.split(), Verdict.REFUSED),
    **dict.fromkeys(("OUTCOME_UNKNOWN", "INTERNAL"), Verdict.UNKNOWN),
}
# Whether an outcome is unknown depends on all attempts of a call, so no single status becomes an OutcomeUnknownError.
_CLASSES = {
    kind.reason: kind
    for kind in (*errors.TidemarkError.__subclasses__(), *errors.UnavailableError.__subclasses__())
    if kind.reason and kind is not errors.OutcomeUnknownError
}

_Code = grpc.StatusCode
_CODES = {code.value[0]: code for code in _Code}
_DENIED = (_Code.UNIMPLEMENTED, _Code.UNAUTHENTICATED, _Code.PERMISSION_DENIED)
_FINAL_CODES = (
    *_DENIED,
    _Code.INVALID_ARGUMENT,
    _Code.OUT_OF_RANGE,
    _Code.NOT_FOUND,
    _Code.ALREADY_EXISTS,
    _Code.FAILED_PRECONDITION,
)


@dataclass(eq=False)
class Failure(Exception):
    """A failed attempt. It never leaves the package."""

    verdict: Verdict
    error: errors.TidemarkError
    code: grpc.StatusCode = _Code.UNAVAILABLE
    # The node did not answer in time, or is cut off. Another attempt there would cost as much time again.
    silent: bool = False

    def refused_stream(self) -> bool:
        """Whether a node that ended an append stream in this way, before any answer, has applied nothing of it."""
        if self.error.reason in VERDICTS:
            may_go_on = self.error.reason in ("STOPPING", "CANCELLED", "DEADLINE_EXCEEDED")
            return self.verdict is not Verdict.UNKNOWN and not may_go_on
        return self.code in _DENIED

    def settles(self) -> bool:
        """Whether this refusal proves that an earlier attempt of an append was not applied, and never will be."""
        if isinstance(self.error, errors.SequenceConflictError):
            # The last SeqId only grows. The node would have found the message by its id, unless it was trimmed.
            numbers = self.error.metadata
            expected = int(numbers.get("expected_last_seq_id", 0))
            return int(numbers.get("last_seq_id", 0)) > expected >= int(numbers.get("first_seq_id", 1)) - 1
        return isinstance(self.error, errors.MessageIdConflictError)


class TokenFailure(Failure):
    """The token source has failed, which is not the fault of a node."""

    def __init__(self, error: errors.TidemarkError) -> None:
        super().__init__(Verdict.REFUSED, error)


def silence(address: str, what: str) -> Failure:
    """Returns the failure of a node that the client has given up."""
    return Failure(Verdict.UNKNOWN, errors.UnavailableError(f"{address}: {what}"), silent=True)


def from_rpc(address: str, failed: grpc.aio.AioRpcError) -> Failure:
    """Converts the status of a call or a stream."""
    info = error_details_pb2.ErrorInfo()
    retry = error_details_pb2.RetryInfo()
    encoded = (failed.trailing_metadata() or grpc.aio.Metadata()).get("grpc-status-details-bin")
    try:
        for detail in status_pb2.Status.FromString(encoded).details if isinstance(encoded, bytes) else ():
            detail.Unpack(info)
            detail.Unpack(retry)
    except DecodeError:
        info.Clear()
    reason = info.reason if info.domain == "tidemark" else ""
    failure = _understand(failed.code(), reason, f"{address}: {failed.details()}", info.metadata)
    failure.error.retry_after = retry.retry_delay.ToNanoseconds() / 1e9
    return failure


class StreamStatus:
    """Keeps the status with which a node has ended a stream.

    If a write is in progress then, grpc.aio replaces that status by INTERNAL a moment later, and with it the reason
    and the delay: https://github.com/grpc/grpc/issues/36066.
    """

    def __init__(self, call: grpc.aio.Call) -> None:
        self._first: grpc.aio.AioRpcError | None = None
        call.add_done_callback(self._keep)

    def _keep(self, call: grpc.aio.Call) -> None:
        code = _at_once(call.code())
        if self._first is None and code is not None:
            trailers = _at_once(call.trailing_metadata())
            self._first = grpc.aio.AioRpcError(code, grpc.aio.Metadata(), trailers, _at_once(call.details()))

    def failure(self, address: str, failed: grpc.aio.AioRpcError) -> Failure:
        return from_rpc(address, self._first if self._first and failed.code() is _Code.INTERNAL else failed)


def _at_once(coroutine: Coroutine[Any, Any, Any]) -> Any:
    """Returns the result of a coroutine that does not have to wait, or else None. A task would start too late."""
    try:
        coroutine.send(None)
    except StopIteration as done:
        return done.value
    coroutine.close()
    return None


def from_item(address: str, item: pb.Error) -> Failure:
    """Converts the error of one append or subscription."""
    return _understand(_CODES.get(item.code, _Code.UNKNOWN), item.reason, f"{address}: {item.message}", item.metadata)


def _understand(code: grpc.StatusCode, reason: str, text: str, metadata: Mapping[str, str]) -> Failure:
    verdict = VERDICTS.get(reason)
    if verdict is None:
        too_large = code is _Code.RESOURCE_EXHAUSTED and "larger than max" in text
        verdict = Verdict.FINAL if too_large or code in _FINAL_CODES else Verdict.UNKNOWN
    error = _CLASSES.get(reason, errors.TidemarkError if verdict is Verdict.FINAL else errors.UnavailableError)(
        text, metadata
    )
    error.reason = "" if reason == "OUTCOME_UNKNOWN" else reason
    return Failure(verdict, error, code, silent=code is _Code.DEADLINE_EXCEEDED)


def timed_out(what: str, last: Failure | None) -> errors.TidemarkError:
    """Returns the error of a call that changed nothing in its time: the last refusal, if there was one."""
    if last is not None and last.verdict is Verdict.REFUSED:
        error = copy.copy(last.error)
        error.__cause__ = last.__cause__
        return error
    return errors.DeadlineExceededError(f"{what} timed out" + (f"; last attempt: {last.error}" if last else ""))


def unknown(what: str, request: Message, cause: object) -> errors.OutcomeUnknownError:
    """Returns the error of a write that may have been applied, with what a retry of its message needs."""
    if isinstance(request, pb.SetParticipantsRequest):
        request = request.message
    message_id = request.message_id if isinstance(request, pb.AppendRequest | pb.ReviseRequest) else ""
    advice = f"; repeat it with the message id {message_id!r}" if message_id else ""
    error = errors.OutcomeUnknownError(f"the outcome of {what} is unknown ({cause}){advice}", message_id)
    if isinstance(request, pb.AppendRequest) and request.HasField("client_time"):
        error.client_time = request.client_time.ToDatetime(UTC)
    return error


def invalid(field: str, rule: str) -> errors.InvalidArgumentError:
    """Returns the error that a node would give for the field."""
    return errors.InvalidArgumentError(f"{field} {rule}", {"field": field, "rule": rule})
