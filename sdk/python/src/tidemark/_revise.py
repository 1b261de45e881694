"""Builds the requests of edits and redactions."""

from collections.abc import Mapping

from ._append import to_bytes
from ._checks import wrong_type
from ._ids import new_message_id
from ._options import ReviseOptions
from .v1 import timeline_pb2 as pb


def content_of(
    payload: bytes | str | None,
    type: str | None,
    attributes: Mapping[str, str] | None,
    remove: list[str],
    replace: bool,
) -> pb.RevisedContent:
    if payload is None and not replace and not remove and (type is not None or attributes):
        remove = ["tidemark.none"]  # a cluster that cannot merge refuses this, and would else erase the payload
    data = None if payload is None else to_bytes(payload)
    return pb.RevisedContent(type=type, payload=data, attributes=attributes, remove_attributes=remove, replace=replace)


def revise_request(
    timeline: str, seq_id: int | None, sender: str, message_id: str | None, options: ReviseOptions
) -> pb.ReviseRequest:
    target = options.get("target_message_id")
    if (seq_id is None) == (target is None):
        raise wrong_type("seq_id", "or else target_message_id must be given")
    return pb.ReviseRequest(
        timeline=timeline,
        seq_id=seq_id,
        target_message_id=target,
        sender=sender,
        message_id=new_message_id() if message_id is None else message_id,
    )
