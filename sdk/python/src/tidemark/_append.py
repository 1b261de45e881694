"""One append: its id, its encoding and its result."""

from collections.abc import Iterable, Mapping
from datetime import UTC, datetime, timedelta
from typing import NamedTuple, TypedDict

from ._checks import wrong_type
from ._expiry import whole_seconds
from ._failure import invalid
from ._ids import client_time_of, new_message_id
from ._tags import tagged
from .v1 import timeline_pb2 as pb

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


class AppendOptions(TypedDict, total=False):
    """The keyword arguments of an append. AppendRequest in timeline.proto has their limits."""

    message_id: str | None
    sender: str
    type: str
    attributes: Mapping[str, str] | None
    # Up to 16, such as "@bob" or "thread/17". They replace any in `attributes`.
    tags: Iterable[str] | None
    # By default the time in an id that the SDK has made. With an id of your own, a late retry needs one.
    client_time: datetime | None
    expected_last_seq_id: int | None
    # Puts a reference into the inbox of each participant or recipient. That is the default, except for recipients
    # beside `inboxes`. False skips the recipients of a timeline that is no conversation.
    fan_out: bool
    inboxes: Iterable[str]
    advance_sender_cursor: bool
    # With `advance_sender_cursor` and collapsed threads: marks only the message's thread, or only the main line.
    advance_own_line: bool
    # The message disappears after so many seconds, or lasts if this is 0. By default the timeline's timer decides.
    timer: timedelta | int | None
    # In place of `timer`, for a message that is sent again after a restore. A past time raises RedactedError.
    expires_at: datetime | None


class Appended(NamedTuple):
    """A message that a timeline has. If it is a `duplicate`, an earlier attempt has appended it."""

    timeline: str
    message_id: str
    seq_id: int
    duplicate: bool
    digest: bytes
    # A session read at this position sees the message.
    position: bytes
    inboxes: int
    server_time_ns: int

    @property
    def server_time(self) -> datetime:
        return _EPOCH + timedelta(microseconds=self.server_time_ns // 1000)


def to_bytes(payload: bytes | str) -> bytes:
    if isinstance(payload, str):
        return payload.encode()
    return payload if isinstance(payload, bytes) else memoryview(payload).tobytes()


def _utf8(field: str, text: str) -> bytes:
    try:
        return str.encode(text)
    except TypeError, UnicodeError:
        raise wrong_type(field, "must be a str of valid Unicode") from None


def nanoseconds_of(field: str, time: datetime, first_year: int) -> int:
    if time.utcoffset() is None or not first_year <= time.year <= 2261:
        raise invalid(field, f"must have a time zone, and a year from {first_year} to 2261")
    return (time - _EPOCH) // timedelta(microseconds=1) * 1000


def encode(
    timeline: str,
    payload: bytes | str,
    *,
    message_id: str | None = None,
    sender: str = "",
    type: str = "",
    attributes: Mapping[str, str] | None = None,
    tags: Iterable[str] | None = None,
    client_time: datetime | None = None,
    expected_last_seq_id: int | None = None,
    fan_out: bool | None = None,
    inboxes: Iterable[str] = (),
    advance_sender_cursor: bool = False,
    advance_own_line: bool = False,
    timer: timedelta | int | None = None,
    expires_at: datetime | None = None,
) -> pb.FramedAppend:
    """Returns the append as every attempt sends it.

    Nodes check the fields. Only what would end the stream, which all appends share, is refused here.
    """
    payload = to_bytes(payload)
    if len(payload) > 256 << 10:
        raise invalid("payload", f"must be at most 262144 bytes; it has {len(payload)}")
    if message_id is None:
        message_id = new_message_id()
    append = pb.FramedAppend(
        timeline=_utf8("timeline", timeline),
        message_id=_utf8("message_id", message_id),
        sender=_utf8("sender", sender),
        type=_utf8("type", type),
        payload=payload,
        client_time=client_time_of(message_id),
        expected_last_seq_id=expected_last_seq_id,
        advance_own_line=advance_own_line,
        timer_seconds=None if timer is None else whole_seconds("timer", timer, 0),
        # In a frame, the start of 1970 would stand for no expiry.
        expires_at=None if expires_at is None else nanoseconds_of("expires_at", expires_at, 1971),
    )
    if attributes := tagged(attributes, tags):
        pairs = sorted((_utf8("attributes", key), _utf8("attributes", value)) for key, value in attributes.items())
        if sum(len(key) + len(value) for key, value in pairs) > 4 << 10:
            raise invalid("attributes", "must be at most 4096 bytes, all keys and values together")
        append.attributes.extend(pb.FramedAttribute(key=key, value=value) for key, value in pairs)
    if client_time is not None:
        append.client_time = nanoseconds_of("client_time", client_time, 1678)
    if inboxes:
        append.fan_out_inboxes.extend(_utf8("inboxes", inbox) for inbox in inboxes)
        if len(append.fan_out_inboxes) > 1000:
            raise invalid("inboxes", "must be at most 1000")
    if fan_out is not None:
        append.fan_out_recipients = fan_out
    if advance_sender_cursor:
        append.advance_sender = True
    if append.ByteSize() > 1 << 20:
        raise invalid("timeline, message_id, sender, type and inboxes", "must be at most 320 bytes each")
    return append


def to_request(append: pb.FramedAppend) -> pb.AppendRequest:
    """Returns the append in the form for a node that has not said that it understands frames."""
    request = pb.AppendRequest(
        timeline=append.timeline.decode(),
        message_id=append.message_id.decode(),
        sender=append.sender.decode(),
        type=append.type.decode(),
        payload=append.payload,
        attributes={pair.key.decode(): pair.value.decode() for pair in append.attributes},
        advance_sender_cursor=append.advance_sender,
        advance_own_line=append.advance_own_line,
    )
    if append.HasField("timer_seconds"):
        request.timer_seconds = append.timer_seconds
    if append.expires_at:
        request.expires_at.FromNanoseconds(append.expires_at)
    if append.HasField("client_time"):
        request.client_time.FromNanoseconds(append.client_time)
    if append.HasField("expected_last_seq_id"):
        request.expected_last_seq_id = append.expected_last_seq_id
    if append.HasField("fan_out_recipients") or append.fan_out_inboxes:
        request.fan_out.recipients = append.fan_out_recipients
        request.fan_out.inboxes.extend(inbox.decode() for inbox in append.fan_out_inboxes)
    return request
