"""The unary methods of all services, and which of them may be sent again."""

from dataclasses import dataclass
from typing import Any

from google.protobuf import message_factory
from google.protobuf.message import Message

from . import pb
from ._failure import invalid
from .v1 import access_pb2, archive_pb2, cluster_pb2, search_pb2, sessions_pb2, timeline_pb2


@dataclass(frozen=True)
class Method:
    service: str
    name: str
    path: str
    reply_type: Any


_METHODS = {
    method.input_type.full_name: Method(
        service.name,
        method.name,
        f"/{service.full_name}/{method.name}",
        message_factory.GetMessageClass(method.output_type),
    )
    for module in (access_pb2, archive_pb2, cluster_pb2, search_pb2, sessions_pb2, timeline_pb2)
    for service in module.DESCRIPTOR.services_by_name.values()
    for method in service.methods
    if not method.server_streaming
}
_READS = ("Get", "List", "Count", "Verify", "Explain", "FindUser", "SyncDialogs", "WhoAmI", "Can", "Status", "Search")


def method_of(request: Message) -> Method:
    """Returns the method that takes the request."""
    name = request.DESCRIPTOR.full_name
    if name not in _METHODS:
        raise invalid("request", f"must be that of a unary method, not {name}")
    return _METHODS[name]


def writes(request: Message) -> bool:
    match request:
        case pb.ReadRequest():
            return request.HasField("ack")
        case pb.SyncRequest():
            return bool(request.acks)
        case pb.SetPolicyRequest():
            return not request.dry_run
    return not method_of(request).name.startswith(_READS)


def class_of(request: Message) -> str:
    """Names the calls that a node refuses together; see docs/reference/overload.md."""
    method = method_of(request)
    if method.service != "TimelineService" or method.name == "Import":
        return method.name
    if method.name in ("Sync", "SyncDialogs", "ListBlocks", "Verify"):
        return "sync"
    return "write" if writes(request) and method.name != "Read" else "history"


def is_repeatable(request: Message) -> bool:
    """Whether a call may be sent again although an earlier attempt may have been applied."""
    match request:
        case pb.AckRequest():
            return not request.rewind
        case pb.SetRecipientsRequest():
            return not request.HasField("expected_version")
        case pb.SetParticipantsRequest():
            return not request.HasField("expected_version") or request.HasField("message")
        # The error of an item in a repeated batch would hide that the first attempt may have applied that item.
        case pb.DeleteTimelineRequest() | pb.AppendBatchRequest():
            return False
        # The late first attempt of a grant could undo a revocation that follows the second one.
        case pb.ChangeAccessRequest():
            return request.HasField("revoke_principal")
    return method_of(request).service == "TimelineService" or not writes(request)
