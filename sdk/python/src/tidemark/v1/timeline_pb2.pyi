import datetime

from google.protobuf import duration_pb2 as _duration_pb2
from google.protobuf import timestamp_pb2 as _timestamp_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from collections.abc import Iterable as _Iterable, Mapping as _Mapping
from typing import ClassVar as _ClassVar, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class Direction(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    DIRECTION_UNSPECIFIED: _ClassVar[Direction]
    DIRECTION_FORWARD: _ClassVar[Direction]
    DIRECTION_BACKWARD: _ClassVar[Direction]

class SyncPriority(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    SYNC_PRIORITY_UNSPECIFIED: _ClassVar[SyncPriority]
    SYNC_PRIORITY_NORMAL: _ClassVar[SyncPriority]
    SYNC_PRIORITY_HIGH: _ClassVar[SyncPriority]
    SYNC_PRIORITY_LOW: _ClassVar[SyncPriority]

class TailPriority(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    TAIL_PRIORITY_UNSPECIFIED: _ClassVar[TailPriority]
    TAIL_PRIORITY_NORMAL: _ClassVar[TailPriority]
    TAIL_PRIORITY_HIGH: _ClassVar[TailPriority]
    TAIL_PRIORITY_LOW: _ClassVar[TailPriority]

class CursorOrder(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    CURSOR_ORDER_UNSPECIFIED: _ClassVar[CursorOrder]
    CURSOR_ORDER_ACTIVITY: _ClassVar[CursorOrder]

class ParticipantRole(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    PARTICIPANT_ROLE_UNSPECIFIED: _ClassVar[ParticipantRole]
    PARTICIPANT_ROLE_READER: _ClassVar[ParticipantRole]
    PARTICIPANT_ROLE_WRITER: _ClassVar[ParticipantRole]
    PARTICIPANT_ROLE_MODERATOR: _ClassVar[ParticipantRole]

class UserErasureState(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    USER_ERASURE_STATE_UNSPECIFIED: _ClassVar[UserErasureState]
    USER_ERASURE_STATE_RUNNING: _ClassVar[UserErasureState]
    USER_ERASURE_STATE_DONE: _ClassVar[UserErasureState]
    USER_ERASURE_STATE_INCOMPLETE: _ClassVar[UserErasureState]

class Reach(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    REACH_UNSPECIFIED: _ClassVar[Reach]
    REACH_NEVER_TOOK_PART: _ClassVar[Reach]
    REACH_REMOVED: _ClassVar[Reach]
    REACH_JOINED_LATER: _ClassVar[Reach]
    REACH_MARKED_AT_JOIN: _ClassVar[Reach]
    REACH_CLEARED: _ClassVar[Reach]
    REACH_NOT_FETCHED: _ClassVar[Reach]
    REACH_NOT_IN_INBOX: _ClassVar[Reach]
    REACH_IN_INBOX: _ClassVar[Reach]
    REACH_DELIVERED: _ClassVar[Reach]
    REACH_READ: _ClassVar[Reach]

class TimelineOrder(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    TIMELINE_ORDER_UNSPECIFIED: _ClassVar[TimelineOrder]
    TIMELINE_ORDER_MESSAGES: _ClassVar[TimelineOrder]
    TIMELINE_ORDER_BYTES: _ClassVar[TimelineOrder]
    TIMELINE_ORDER_ACTIVITY: _ClassVar[TimelineOrder]

class NotificationLevel(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    NOTIFICATION_LEVEL_UNSPECIFIED: _ClassVar[NotificationLevel]
    NOTIFICATION_LEVEL_EVERYTHING: _ClassVar[NotificationLevel]
    NOTIFICATION_LEVEL_MENTIONS: _ClassVar[NotificationLevel]
    NOTIFICATION_LEVEL_NAMED_MENTIONS: _ClassVar[NotificationLevel]
    NOTIFICATION_LEVEL_NOTHING: _ClassVar[NotificationLevel]

class Attention(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    ATTENTION_UNSPECIFIED: _ClassVar[Attention]
    ATTENTION_DUE: _ClassVar[Attention]
    ATTENTION_READ: _ClassVar[Attention]
    ATTENTION_NONE: _ClassVar[Attention]
DIRECTION_UNSPECIFIED: Direction
DIRECTION_FORWARD: Direction
DIRECTION_BACKWARD: Direction
SYNC_PRIORITY_UNSPECIFIED: SyncPriority
SYNC_PRIORITY_NORMAL: SyncPriority
SYNC_PRIORITY_HIGH: SyncPriority
SYNC_PRIORITY_LOW: SyncPriority
TAIL_PRIORITY_UNSPECIFIED: TailPriority
TAIL_PRIORITY_NORMAL: TailPriority
TAIL_PRIORITY_HIGH: TailPriority
TAIL_PRIORITY_LOW: TailPriority
CURSOR_ORDER_UNSPECIFIED: CursorOrder
CURSOR_ORDER_ACTIVITY: CursorOrder
PARTICIPANT_ROLE_UNSPECIFIED: ParticipantRole
PARTICIPANT_ROLE_READER: ParticipantRole
PARTICIPANT_ROLE_WRITER: ParticipantRole
PARTICIPANT_ROLE_MODERATOR: ParticipantRole
USER_ERASURE_STATE_UNSPECIFIED: UserErasureState
USER_ERASURE_STATE_RUNNING: UserErasureState
USER_ERASURE_STATE_DONE: UserErasureState
USER_ERASURE_STATE_INCOMPLETE: UserErasureState
REACH_UNSPECIFIED: Reach
REACH_NEVER_TOOK_PART: Reach
REACH_REMOVED: Reach
REACH_JOINED_LATER: Reach
REACH_MARKED_AT_JOIN: Reach
REACH_CLEARED: Reach
REACH_NOT_FETCHED: Reach
REACH_NOT_IN_INBOX: Reach
REACH_IN_INBOX: Reach
REACH_DELIVERED: Reach
REACH_READ: Reach
TIMELINE_ORDER_UNSPECIFIED: TimelineOrder
TIMELINE_ORDER_MESSAGES: TimelineOrder
TIMELINE_ORDER_BYTES: TimelineOrder
TIMELINE_ORDER_ACTIVITY: TimelineOrder
NOTIFICATION_LEVEL_UNSPECIFIED: NotificationLevel
NOTIFICATION_LEVEL_EVERYTHING: NotificationLevel
NOTIFICATION_LEVEL_MENTIONS: NotificationLevel
NOTIFICATION_LEVEL_NAMED_MENTIONS: NotificationLevel
NOTIFICATION_LEVEL_NOTHING: NotificationLevel
ATTENTION_UNSPECIFIED: Attention
ATTENTION_DUE: Attention
ATTENTION_READ: Attention
ATTENTION_NONE: Attention

class Message(_message.Message):
    __slots__ = ("timeline", "seq_id", "message_id", "sender", "type", "payload", "attributes", "client_time", "server_time", "digest", "source", "revision", "revises", "silent", "withheld", "expires_at", "thread_seq_id", "gap")
    class AttributesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    SENDER_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    CLIENT_TIME_FIELD_NUMBER: _ClassVar[int]
    SERVER_TIME_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    SOURCE_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    REVISES_FIELD_NUMBER: _ClassVar[int]
    SILENT_FIELD_NUMBER: _ClassVar[int]
    WITHHELD_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_FIELD_NUMBER: _ClassVar[int]
    THREAD_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    GAP_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    seq_id: int
    message_id: str
    sender: str
    type: str
    payload: bytes
    attributes: _containers.ScalarMap[str, str]
    client_time: _timestamp_pb2.Timestamp
    server_time: _timestamp_pb2.Timestamp
    digest: bytes
    source: Source
    revision: Revision
    revises: Revises
    silent: bool
    withheld: Withheld
    expires_at: _timestamp_pb2.Timestamp
    thread_seq_id: int
    gap: Gap
    def __init__(self, timeline: _Optional[str] = ..., seq_id: _Optional[int] = ..., message_id: _Optional[str] = ..., sender: _Optional[str] = ..., type: _Optional[str] = ..., payload: _Optional[bytes] = ..., attributes: _Optional[_Mapping[str, str]] = ..., client_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., server_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., digest: _Optional[bytes] = ..., source: _Optional[_Union[Source, _Mapping]] = ..., revision: _Optional[_Union[Revision, _Mapping]] = ..., revises: _Optional[_Union[Revises, _Mapping]] = ..., silent: _Optional[bool] = ..., withheld: _Optional[_Union[Withheld, _Mapping]] = ..., expires_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., thread_seq_id: _Optional[int] = ..., gap: _Optional[_Union[Gap, _Mapping]] = ...) -> None: ...

class AppendRequest(_message.Message):
    __slots__ = ("timeline", "message_id", "sender", "type", "payload", "attributes", "client_time", "expected_last_seq_id", "fan_out", "advance_sender_cursor", "timer_seconds", "expires_at", "advance_own_line")
    class AttributesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    SENDER_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    CLIENT_TIME_FIELD_NUMBER: _ClassVar[int]
    EXPECTED_LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    FAN_OUT_FIELD_NUMBER: _ClassVar[int]
    ADVANCE_SENDER_CURSOR_FIELD_NUMBER: _ClassVar[int]
    TIMER_SECONDS_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_FIELD_NUMBER: _ClassVar[int]
    ADVANCE_OWN_LINE_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    message_id: str
    sender: str
    type: str
    payload: bytes
    attributes: _containers.ScalarMap[str, str]
    client_time: _timestamp_pb2.Timestamp
    expected_last_seq_id: int
    fan_out: FanOut
    advance_sender_cursor: bool
    timer_seconds: int
    expires_at: _timestamp_pb2.Timestamp
    advance_own_line: bool
    def __init__(self, timeline: _Optional[str] = ..., message_id: _Optional[str] = ..., sender: _Optional[str] = ..., type: _Optional[str] = ..., payload: _Optional[bytes] = ..., attributes: _Optional[_Mapping[str, str]] = ..., client_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., expected_last_seq_id: _Optional[int] = ..., fan_out: _Optional[_Union[FanOut, _Mapping]] = ..., advance_sender_cursor: _Optional[bool] = ..., timer_seconds: _Optional[int] = ..., expires_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., advance_own_line: _Optional[bool] = ...) -> None: ...

class AppendResponse(_message.Message):
    __slots__ = ("seq_id", "server_time", "digest", "duplicate", "position", "inboxes", "recipients_version", "participants_version")
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    SERVER_TIME_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    DUPLICATE_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    INBOXES_FIELD_NUMBER: _ClassVar[int]
    RECIPIENTS_VERSION_FIELD_NUMBER: _ClassVar[int]
    PARTICIPANTS_VERSION_FIELD_NUMBER: _ClassVar[int]
    seq_id: int
    server_time: _timestamp_pb2.Timestamp
    digest: bytes
    duplicate: bool
    position: bytes
    inboxes: int
    recipients_version: int
    participants_version: int
    def __init__(self, seq_id: _Optional[int] = ..., server_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., digest: _Optional[bytes] = ..., duplicate: _Optional[bool] = ..., position: _Optional[bytes] = ..., inboxes: _Optional[int] = ..., recipients_version: _Optional[int] = ..., participants_version: _Optional[int] = ...) -> None: ...

class ReadRequest(_message.Message):
    __slots__ = ("timeline", "from_seq_id", "before_seq_id", "newest", "from_time", "from_message_id", "around_message_id", "to_seq_id", "to_time", "to_message_id", "from_client_time", "to_client_time", "exclude_from", "exclude_to", "without_redacted", "limit", "messages_only", "sender", "max_bytes", "direction", "consistency", "reader", "ack", "without_content", "tags", "without_reactions", "without_replies", "with_summaries", "with_previous_digests", "without_expired")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    FROM_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    BEFORE_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    NEWEST_FIELD_NUMBER: _ClassVar[int]
    FROM_TIME_FIELD_NUMBER: _ClassVar[int]
    FROM_MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    AROUND_MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    TO_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    TO_TIME_FIELD_NUMBER: _ClassVar[int]
    TO_MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    FROM_CLIENT_TIME_FIELD_NUMBER: _ClassVar[int]
    TO_CLIENT_TIME_FIELD_NUMBER: _ClassVar[int]
    EXCLUDE_FROM_FIELD_NUMBER: _ClassVar[int]
    EXCLUDE_TO_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_REDACTED_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    MESSAGES_ONLY_FIELD_NUMBER: _ClassVar[int]
    SENDER_FIELD_NUMBER: _ClassVar[int]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    DIRECTION_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    READER_FIELD_NUMBER: _ClassVar[int]
    ACK_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_CONTENT_FIELD_NUMBER: _ClassVar[int]
    TAGS_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_REACTIONS_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_REPLIES_FIELD_NUMBER: _ClassVar[int]
    WITH_SUMMARIES_FIELD_NUMBER: _ClassVar[int]
    WITH_PREVIOUS_DIGESTS_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_EXPIRED_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    from_seq_id: int
    before_seq_id: int
    newest: bool
    from_time: _timestamp_pb2.Timestamp
    from_message_id: str
    around_message_id: str
    to_seq_id: int
    to_time: _timestamp_pb2.Timestamp
    to_message_id: str
    from_client_time: _timestamp_pb2.Timestamp
    to_client_time: _timestamp_pb2.Timestamp
    exclude_from: bool
    exclude_to: bool
    without_redacted: bool
    limit: int
    messages_only: bool
    sender: str
    max_bytes: int
    direction: Direction
    consistency: Consistency
    reader: str
    ack: ReadAck
    without_content: bool
    tags: _containers.RepeatedScalarFieldContainer[str]
    without_reactions: bool
    without_replies: bool
    with_summaries: bool
    with_previous_digests: bool
    without_expired: bool
    def __init__(self, timeline: _Optional[str] = ..., from_seq_id: _Optional[int] = ..., before_seq_id: _Optional[int] = ..., newest: _Optional[bool] = ..., from_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., from_message_id: _Optional[str] = ..., around_message_id: _Optional[str] = ..., to_seq_id: _Optional[int] = ..., to_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., to_message_id: _Optional[str] = ..., from_client_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., to_client_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., exclude_from: _Optional[bool] = ..., exclude_to: _Optional[bool] = ..., without_redacted: _Optional[bool] = ..., limit: _Optional[int] = ..., messages_only: _Optional[bool] = ..., sender: _Optional[str] = ..., max_bytes: _Optional[int] = ..., direction: _Optional[_Union[Direction, str]] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ..., reader: _Optional[str] = ..., ack: _Optional[_Union[ReadAck, _Mapping]] = ..., without_content: _Optional[bool] = ..., tags: _Optional[_Iterable[str]] = ..., without_reactions: _Optional[bool] = ..., without_replies: _Optional[bool] = ..., with_summaries: _Optional[bool] = ..., with_previous_digests: _Optional[bool] = ..., without_expired: _Optional[bool] = ...) -> None: ...

class ReadResponse(_message.Message):
    __slots__ = ("messages", "first_seq_id", "last_seq_id", "has_more", "previous_digest", "timeline", "position", "applied_index", "staleness_millis", "floor_seq_id", "summaries", "next_seq_id", "previous_digests", "older_seq_id")
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    FIRST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    HAS_MORE_FIELD_NUMBER: _ClassVar[int]
    PREVIOUS_DIGEST_FIELD_NUMBER: _ClassVar[int]
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    STALENESS_MILLIS_FIELD_NUMBER: _ClassVar[int]
    FLOOR_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    SUMMARIES_FIELD_NUMBER: _ClassVar[int]
    NEXT_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    PREVIOUS_DIGESTS_FIELD_NUMBER: _ClassVar[int]
    OLDER_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    messages: _containers.RepeatedCompositeFieldContainer[Message]
    first_seq_id: int
    last_seq_id: int
    has_more: bool
    previous_digest: bytes
    timeline: Timeline
    position: bytes
    applied_index: int
    staleness_millis: int
    floor_seq_id: int
    summaries: _containers.RepeatedCompositeFieldContainer[MessageSummary]
    next_seq_id: int
    previous_digests: _containers.RepeatedScalarFieldContainer[bytes]
    older_seq_id: int
    def __init__(self, messages: _Optional[_Iterable[_Union[Message, _Mapping]]] = ..., first_seq_id: _Optional[int] = ..., last_seq_id: _Optional[int] = ..., has_more: _Optional[bool] = ..., previous_digest: _Optional[bytes] = ..., timeline: _Optional[_Union[Timeline, _Mapping]] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ..., staleness_millis: _Optional[int] = ..., floor_seq_id: _Optional[int] = ..., summaries: _Optional[_Iterable[_Union[MessageSummary, _Mapping]]] = ..., next_seq_id: _Optional[int] = ..., previous_digests: _Optional[_Iterable[bytes]] = ..., older_seq_id: _Optional[int] = ...) -> None: ...

class SyncRequest(_message.Message):
    __slots__ = ("reader", "have", "acks", "max_bytes", "limit", "consistency", "page_token", "partial_success")
    READER_FIELD_NUMBER: _ClassVar[int]
    HAVE_FIELD_NUMBER: _ClassVar[int]
    ACKS_FIELD_NUMBER: _ClassVar[int]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    PARTIAL_SUCCESS_FIELD_NUMBER: _ClassVar[int]
    reader: str
    have: _containers.RepeatedCompositeFieldContainer[SyncPosition]
    acks: _containers.RepeatedCompositeFieldContainer[AckItem]
    max_bytes: int
    limit: int
    consistency: Consistency
    page_token: str
    partial_success: bool
    def __init__(self, reader: _Optional[str] = ..., have: _Optional[_Iterable[_Union[SyncPosition, _Mapping]]] = ..., acks: _Optional[_Iterable[_Union[AckItem, _Mapping]]] = ..., max_bytes: _Optional[int] = ..., limit: _Optional[int] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ..., page_token: _Optional[str] = ..., partial_success: _Optional[bool] = ...) -> None: ...

class SyncResponse(_message.Message):
    __slots__ = ("timelines", "has_more", "next_page_token", "position", "applied_index", "staleness_millis", "history", "failed_acks", "failed_ack_count")
    TIMELINES_FIELD_NUMBER: _ClassVar[int]
    HAS_MORE_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    STALENESS_MILLIS_FIELD_NUMBER: _ClassVar[int]
    HISTORY_FIELD_NUMBER: _ClassVar[int]
    FAILED_ACKS_FIELD_NUMBER: _ClassVar[int]
    FAILED_ACK_COUNT_FIELD_NUMBER: _ClassVar[int]
    timelines: _containers.RepeatedCompositeFieldContainer[SyncTimeline]
    has_more: bool
    next_page_token: str
    position: bytes
    applied_index: int
    staleness_millis: int
    history: History
    failed_acks: _containers.RepeatedCompositeFieldContainer[TimelineError]
    failed_ack_count: int
    def __init__(self, timelines: _Optional[_Iterable[_Union[SyncTimeline, _Mapping]]] = ..., has_more: _Optional[bool] = ..., next_page_token: _Optional[str] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ..., staleness_millis: _Optional[int] = ..., history: _Optional[_Union[History, _Mapping]] = ..., failed_acks: _Optional[_Iterable[_Union[TimelineError, _Mapping]]] = ..., failed_ack_count: _Optional[int] = ...) -> None: ...

class TailRequest(_message.Message):
    __slots__ = ("subscribe", "unsubscribe", "credit")
    SUBSCRIBE_FIELD_NUMBER: _ClassVar[int]
    UNSUBSCRIBE_FIELD_NUMBER: _ClassVar[int]
    CREDIT_FIELD_NUMBER: _ClassVar[int]
    subscribe: _containers.RepeatedCompositeFieldContainer[TailSubscription]
    unsubscribe: _containers.RepeatedScalarFieldContainer[int]
    credit: int
    def __init__(self, subscribe: _Optional[_Iterable[_Union[TailSubscription, _Mapping]]] = ..., unsubscribe: _Optional[_Iterable[int]] = ..., credit: _Optional[int] = ...) -> None: ...

class TailResponse(_message.Message):
    __slots__ = ("events", "position", "applied_index", "staleness_millis", "history", "shared")
    EVENTS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    STALENESS_MILLIS_FIELD_NUMBER: _ClassVar[int]
    HISTORY_FIELD_NUMBER: _ClassVar[int]
    SHARED_FIELD_NUMBER: _ClassVar[int]
    events: _containers.RepeatedCompositeFieldContainer[TailEvent]
    position: bytes
    applied_index: int
    staleness_millis: int
    history: History
    shared: _containers.RepeatedCompositeFieldContainer[Message]
    def __init__(self, events: _Optional[_Iterable[_Union[TailEvent, _Mapping]]] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ..., staleness_millis: _Optional[int] = ..., history: _Optional[_Union[History, _Mapping]] = ..., shared: _Optional[_Iterable[_Union[Message, _Mapping]]] = ...) -> None: ...

class AckRequest(_message.Message):
    __slots__ = ("reader", "items", "rewind", "partial_success")
    READER_FIELD_NUMBER: _ClassVar[int]
    ITEMS_FIELD_NUMBER: _ClassVar[int]
    REWIND_FIELD_NUMBER: _ClassVar[int]
    PARTIAL_SUCCESS_FIELD_NUMBER: _ClassVar[int]
    reader: str
    items: _containers.RepeatedCompositeFieldContainer[AckItem]
    rewind: bool
    partial_success: bool
    def __init__(self, reader: _Optional[str] = ..., items: _Optional[_Iterable[_Union[AckItem, _Mapping]]] = ..., rewind: _Optional[bool] = ..., partial_success: _Optional[bool] = ...) -> None: ...

class AckResponse(_message.Message):
    __slots__ = ("cursors", "position", "failed")
    CURSORS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    FAILED_FIELD_NUMBER: _ClassVar[int]
    cursors: _containers.RepeatedCompositeFieldContainer[Cursor]
    position: bytes
    failed: _containers.RepeatedCompositeFieldContainer[TimelineError]
    def __init__(self, cursors: _Optional[_Iterable[_Union[Cursor, _Mapping]]] = ..., position: _Optional[bytes] = ..., failed: _Optional[_Iterable[_Union[TimelineError, _Mapping]]] = ...) -> None: ...

class FanOut(_message.Message):
    __slots__ = ("recipients", "inboxes")
    RECIPIENTS_FIELD_NUMBER: _ClassVar[int]
    INBOXES_FIELD_NUMBER: _ClassVar[int]
    recipients: bool
    inboxes: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, recipients: _Optional[bool] = ..., inboxes: _Optional[_Iterable[str]] = ...) -> None: ...

class Consistency(_message.Message):
    __slots__ = ("linearizable", "session", "local")
    class Linearizable(_message.Message):
        __slots__ = ()
        def __init__(self) -> None: ...
    class Session(_message.Message):
        __slots__ = ("position",)
        POSITION_FIELD_NUMBER: _ClassVar[int]
        position: bytes
        def __init__(self, position: _Optional[bytes] = ...) -> None: ...
    class Local(_message.Message):
        __slots__ = ("max_staleness_millis",)
        MAX_STALENESS_MILLIS_FIELD_NUMBER: _ClassVar[int]
        max_staleness_millis: int
        def __init__(self, max_staleness_millis: _Optional[int] = ...) -> None: ...
    LINEARIZABLE_FIELD_NUMBER: _ClassVar[int]
    SESSION_FIELD_NUMBER: _ClassVar[int]
    LOCAL_FIELD_NUMBER: _ClassVar[int]
    linearizable: Consistency.Linearizable
    session: Consistency.Session
    local: Consistency.Local
    def __init__(self, linearizable: _Optional[_Union[Consistency.Linearizable, _Mapping]] = ..., session: _Optional[_Union[Consistency.Session, _Mapping]] = ..., local: _Optional[_Union[Consistency.Local, _Mapping]] = ...) -> None: ...

class ReadAck(_message.Message):
    __slots__ = ("delivered_seq_id", "read_seq_id")
    DELIVERED_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    delivered_seq_id: int
    read_seq_id: int
    def __init__(self, delivered_seq_id: _Optional[int] = ..., read_seq_id: _Optional[int] = ...) -> None: ...

class SyncPosition(_message.Message):
    __slots__ = ("timeline", "after_seq_id", "from_cursor", "priority", "digests", "only", "catch_up")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    AFTER_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    FROM_CURSOR_FIELD_NUMBER: _ClassVar[int]
    PRIORITY_FIELD_NUMBER: _ClassVar[int]
    DIGESTS_FIELD_NUMBER: _ClassVar[int]
    ONLY_FIELD_NUMBER: _ClassVar[int]
    CATCH_UP_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    after_seq_id: int
    from_cursor: bool
    priority: SyncPriority
    digests: _containers.RepeatedCompositeFieldContainer[VerifyPoint]
    only: _containers.RepeatedCompositeFieldContainer[SeqInterval]
    catch_up: CatchUp
    def __init__(self, timeline: _Optional[str] = ..., after_seq_id: _Optional[int] = ..., from_cursor: _Optional[bool] = ..., priority: _Optional[_Union[SyncPriority, str]] = ..., digests: _Optional[_Iterable[_Union[VerifyPoint, _Mapping]]] = ..., only: _Optional[_Iterable[_Union[SeqInterval, _Mapping]]] = ..., catch_up: _Optional[_Union[CatchUp, _Mapping]] = ...) -> None: ...

class SyncTimeline(_message.Message):
    __slots__ = ("timeline", "after_seq_id", "messages", "previous_digest", "has_more", "trimmed_to_seq_id", "cursor", "diverged", "caught_up")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    AFTER_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    PREVIOUS_DIGEST_FIELD_NUMBER: _ClassVar[int]
    HAS_MORE_FIELD_NUMBER: _ClassVar[int]
    TRIMMED_TO_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    CURSOR_FIELD_NUMBER: _ClassVar[int]
    DIVERGED_FIELD_NUMBER: _ClassVar[int]
    CAUGHT_UP_FIELD_NUMBER: _ClassVar[int]
    timeline: Timeline
    after_seq_id: int
    messages: _containers.RepeatedCompositeFieldContainer[Message]
    previous_digest: bytes
    has_more: bool
    trimmed_to_seq_id: int
    cursor: Cursor
    diverged: Diverged
    caught_up: CaughtUp
    def __init__(self, timeline: _Optional[_Union[Timeline, _Mapping]] = ..., after_seq_id: _Optional[int] = ..., messages: _Optional[_Iterable[_Union[Message, _Mapping]]] = ..., previous_digest: _Optional[bytes] = ..., has_more: _Optional[bool] = ..., trimmed_to_seq_id: _Optional[int] = ..., cursor: _Optional[_Union[Cursor, _Mapping]] = ..., diverged: _Optional[_Union[Diverged, _Mapping]] = ..., caught_up: _Optional[_Union[CaughtUp, _Mapping]] = ...) -> None: ...

class TailSubscription(_message.Message):
    __slots__ = ("tag", "timeline", "after_seq_id", "newest", "priority", "notify_only", "digests", "reader")
    TAG_FIELD_NUMBER: _ClassVar[int]
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    AFTER_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    NEWEST_FIELD_NUMBER: _ClassVar[int]
    PRIORITY_FIELD_NUMBER: _ClassVar[int]
    NOTIFY_ONLY_FIELD_NUMBER: _ClassVar[int]
    DIGESTS_FIELD_NUMBER: _ClassVar[int]
    READER_FIELD_NUMBER: _ClassVar[int]
    tag: int
    timeline: str
    after_seq_id: int
    newest: bool
    priority: TailPriority
    notify_only: bool
    digests: _containers.RepeatedCompositeFieldContainer[VerifyPoint]
    reader: str
    def __init__(self, tag: _Optional[int] = ..., timeline: _Optional[str] = ..., after_seq_id: _Optional[int] = ..., newest: _Optional[bool] = ..., priority: _Optional[_Union[TailPriority, str]] = ..., notify_only: _Optional[bool] = ..., digests: _Optional[_Iterable[_Union[VerifyPoint, _Mapping]]] = ..., reader: _Optional[str] = ...) -> None: ...

class TailEvent(_message.Message):
    __slots__ = ("tag", "messages", "notice", "caught_up", "trimmed", "error", "unsubscribed", "entries")
    TAG_FIELD_NUMBER: _ClassVar[int]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    NOTICE_FIELD_NUMBER: _ClassVar[int]
    CAUGHT_UP_FIELD_NUMBER: _ClassVar[int]
    TRIMMED_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    UNSUBSCRIBED_FIELD_NUMBER: _ClassVar[int]
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    tag: int
    messages: TailMessages
    notice: TailNotice
    caught_up: TailCaughtUp
    trimmed: TailTrimmed
    error: Error
    unsubscribed: TailUnsubscribed
    entries: TailEntries
    def __init__(self, tag: _Optional[int] = ..., messages: _Optional[_Union[TailMessages, _Mapping]] = ..., notice: _Optional[_Union[TailNotice, _Mapping]] = ..., caught_up: _Optional[_Union[TailCaughtUp, _Mapping]] = ..., trimmed: _Optional[_Union[TailTrimmed, _Mapping]] = ..., error: _Optional[_Union[Error, _Mapping]] = ..., unsubscribed: _Optional[_Union[TailUnsubscribed, _Mapping]] = ..., entries: _Optional[_Union[TailEntries, _Mapping]] = ...) -> None: ...

class TailMessages(_message.Message):
    __slots__ = ("messages", "previous_digest", "crowded")
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    PREVIOUS_DIGEST_FIELD_NUMBER: _ClassVar[int]
    CROWDED_FIELD_NUMBER: _ClassVar[int]
    messages: _containers.RepeatedCompositeFieldContainer[Message]
    previous_digest: bytes
    crowded: bool
    def __init__(self, messages: _Optional[_Iterable[_Union[Message, _Mapping]]] = ..., previous_digest: _Optional[bytes] = ..., crowded: _Optional[bool] = ...) -> None: ...

class TailNotice(_message.Message):
    __slots__ = ("last_seq_id",)
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    last_seq_id: int
    def __init__(self, last_seq_id: _Optional[int] = ...) -> None: ...

class TailCaughtUp(_message.Message):
    __slots__ = ("last_seq_id",)
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    last_seq_id: int
    def __init__(self, last_seq_id: _Optional[int] = ...) -> None: ...

class TailTrimmed(_message.Message):
    __slots__ = ("first_seq_id",)
    FIRST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    first_seq_id: int
    def __init__(self, first_seq_id: _Optional[int] = ...) -> None: ...

class TailUnsubscribed(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class AckItem(_message.Message):
    __slots__ = ("timeline", "delivered_seq_id", "read_seq_id", "floor_seq_id", "main_read_seq_id")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    DELIVERED_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    FLOOR_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    MAIN_READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    delivered_seq_id: int
    read_seq_id: int
    floor_seq_id: int
    main_read_seq_id: int
    def __init__(self, timeline: _Optional[str] = ..., delivered_seq_id: _Optional[int] = ..., read_seq_id: _Optional[int] = ..., floor_seq_id: _Optional[int] = ..., main_read_seq_id: _Optional[int] = ...) -> None: ...

class Cursor(_message.Message):
    __slots__ = ("timeline", "reader", "delivered_seq_id", "read_seq_id", "updated_at", "last_seq_id", "floor_seq_id", "unread", "last_server_time", "first_seq_id", "preview", "unread_mentions", "next_mention_seq_id", "from_seq_id")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    READER_FIELD_NUMBER: _ClassVar[int]
    DELIVERED_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    UPDATED_AT_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    FLOOR_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    UNREAD_FIELD_NUMBER: _ClassVar[int]
    LAST_SERVER_TIME_FIELD_NUMBER: _ClassVar[int]
    FIRST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    PREVIEW_FIELD_NUMBER: _ClassVar[int]
    UNREAD_MENTIONS_FIELD_NUMBER: _ClassVar[int]
    NEXT_MENTION_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    FROM_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    reader: str
    delivered_seq_id: int
    read_seq_id: int
    updated_at: _timestamp_pb2.Timestamp
    last_seq_id: int
    floor_seq_id: int
    unread: int
    last_server_time: _timestamp_pb2.Timestamp
    first_seq_id: int
    preview: Preview
    unread_mentions: int
    next_mention_seq_id: int
    from_seq_id: int
    def __init__(self, timeline: _Optional[str] = ..., reader: _Optional[str] = ..., delivered_seq_id: _Optional[int] = ..., read_seq_id: _Optional[int] = ..., updated_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., last_seq_id: _Optional[int] = ..., floor_seq_id: _Optional[int] = ..., unread: _Optional[int] = ..., last_server_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., first_seq_id: _Optional[int] = ..., preview: _Optional[_Union[Preview, _Mapping]] = ..., unread_mentions: _Optional[int] = ..., next_mention_seq_id: _Optional[int] = ..., from_seq_id: _Optional[int] = ...) -> None: ...

class Timeline(_message.Message):
    __slots__ = ("timeline", "first_seq_id", "last_seq_id", "count", "bytes", "created_at", "last_server_time", "digest", "trimmed_digest", "attributes", "participant_count", "active_at")
    class AttributesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    FIRST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    COUNT_FIELD_NUMBER: _ClassVar[int]
    BYTES_FIELD_NUMBER: _ClassVar[int]
    CREATED_AT_FIELD_NUMBER: _ClassVar[int]
    LAST_SERVER_TIME_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    TRIMMED_DIGEST_FIELD_NUMBER: _ClassVar[int]
    ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    PARTICIPANT_COUNT_FIELD_NUMBER: _ClassVar[int]
    ACTIVE_AT_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    first_seq_id: int
    last_seq_id: int
    count: int
    bytes: int
    created_at: _timestamp_pb2.Timestamp
    last_server_time: _timestamp_pb2.Timestamp
    digest: bytes
    trimmed_digest: bytes
    attributes: _containers.ScalarMap[str, str]
    participant_count: int
    active_at: _timestamp_pb2.Timestamp
    def __init__(self, timeline: _Optional[str] = ..., first_seq_id: _Optional[int] = ..., last_seq_id: _Optional[int] = ..., count: _Optional[int] = ..., bytes: _Optional[int] = ..., created_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., last_server_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., digest: _Optional[bytes] = ..., trimmed_digest: _Optional[bytes] = ..., attributes: _Optional[_Mapping[str, str]] = ..., participant_count: _Optional[int] = ..., active_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...

class Gap(_message.Message):
    __slots__ = ("after_seq_id", "digest")
    AFTER_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    after_seq_id: int
    digest: bytes
    def __init__(self, after_seq_id: _Optional[int] = ..., digest: _Optional[bytes] = ...) -> None: ...

class Withheld(_message.Message):
    __slots__ = ("content_hash",)
    CONTENT_HASH_FIELD_NUMBER: _ClassVar[int]
    content_hash: bytes
    def __init__(self, content_hash: _Optional[bytes] = ...) -> None: ...

class Revision(_message.Message):
    __slots__ = ("revision", "time", "seq_id", "redacted", "original_content_hash", "expired")
    REVISION_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    REDACTED_FIELD_NUMBER: _ClassVar[int]
    ORIGINAL_CONTENT_HASH_FIELD_NUMBER: _ClassVar[int]
    EXPIRED_FIELD_NUMBER: _ClassVar[int]
    revision: int
    time: _timestamp_pb2.Timestamp
    seq_id: int
    redacted: bool
    original_content_hash: bytes
    expired: bool
    def __init__(self, revision: _Optional[int] = ..., time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., seq_id: _Optional[int] = ..., redacted: _Optional[bool] = ..., original_content_hash: _Optional[bytes] = ..., expired: _Optional[bool] = ...) -> None: ...

class Revises(_message.Message):
    __slots__ = ("seq_id", "revision", "redacted", "content_hash", "superseded", "gone", "compacted", "lost", "expired")
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    REVISION_FIELD_NUMBER: _ClassVar[int]
    REDACTED_FIELD_NUMBER: _ClassVar[int]
    CONTENT_HASH_FIELD_NUMBER: _ClassVar[int]
    SUPERSEDED_FIELD_NUMBER: _ClassVar[int]
    GONE_FIELD_NUMBER: _ClassVar[int]
    COMPACTED_FIELD_NUMBER: _ClassVar[int]
    LOST_FIELD_NUMBER: _ClassVar[int]
    EXPIRED_FIELD_NUMBER: _ClassVar[int]
    seq_id: int
    revision: int
    redacted: bool
    content_hash: bytes
    superseded: bool
    gone: bool
    compacted: bool
    lost: bool
    expired: bool
    def __init__(self, seq_id: _Optional[int] = ..., revision: _Optional[int] = ..., redacted: _Optional[bool] = ..., content_hash: _Optional[bytes] = ..., superseded: _Optional[bool] = ..., gone: _Optional[bool] = ..., compacted: _Optional[bool] = ..., lost: _Optional[bool] = ..., expired: _Optional[bool] = ...) -> None: ...

class Source(_message.Message):
    __slots__ = ("timeline", "seq_id", "digest", "gone")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    GONE_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    seq_id: int
    digest: bytes
    gone: bool
    def __init__(self, timeline: _Optional[str] = ..., seq_id: _Optional[int] = ..., digest: _Optional[bytes] = ..., gone: _Optional[bool] = ...) -> None: ...

class AppendBatchRequest(_message.Message):
    __slots__ = ("items", "atomic")
    ITEMS_FIELD_NUMBER: _ClassVar[int]
    ATOMIC_FIELD_NUMBER: _ClassVar[int]
    items: _containers.RepeatedCompositeFieldContainer[AppendRequest]
    atomic: bool
    def __init__(self, items: _Optional[_Iterable[_Union[AppendRequest, _Mapping]]] = ..., atomic: _Optional[bool] = ...) -> None: ...

class AppendBatchResponse(_message.Message):
    __slots__ = ("results", "position")
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    results: _containers.RepeatedCompositeFieldContainer[AppendBatchResult]
    position: bytes
    def __init__(self, results: _Optional[_Iterable[_Union[AppendBatchResult, _Mapping]]] = ..., position: _Optional[bytes] = ...) -> None: ...

class AppendBatchResult(_message.Message):
    __slots__ = ("response", "error")
    RESPONSE_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    response: AppendResponse
    error: Error
    def __init__(self, response: _Optional[_Union[AppendResponse, _Mapping]] = ..., error: _Optional[_Union[Error, _Mapping]] = ...) -> None: ...

class Error(_message.Message):
    __slots__ = ("code", "reason", "message", "metadata")
    class MetadataEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    CODE_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    code: int
    reason: str
    message: str
    metadata: _containers.ScalarMap[str, str]
    def __init__(self, code: _Optional[int] = ..., reason: _Optional[str] = ..., message: _Optional[str] = ..., metadata: _Optional[_Mapping[str, str]] = ...) -> None: ...

class TimelineError(_message.Message):
    __slots__ = ("timeline", "error")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    error: Error
    def __init__(self, timeline: _Optional[str] = ..., error: _Optional[_Union[Error, _Mapping]] = ...) -> None: ...

class AppendStreamRequest(_message.Message):
    __slots__ = ("tag", "append", "frame")
    TAG_FIELD_NUMBER: _ClassVar[int]
    APPEND_FIELD_NUMBER: _ClassVar[int]
    FRAME_FIELD_NUMBER: _ClassVar[int]
    tag: int
    append: AppendRequest
    frame: AppendFrame
    def __init__(self, tag: _Optional[int] = ..., append: _Optional[_Union[AppendRequest, _Mapping]] = ..., frame: _Optional[_Union[AppendFrame, _Mapping]] = ...) -> None: ...

class AppendFrame(_message.Message):
    __slots__ = ("appends",)
    APPENDS_FIELD_NUMBER: _ClassVar[int]
    appends: _containers.RepeatedCompositeFieldContainer[FramedAppend]
    def __init__(self, appends: _Optional[_Iterable[_Union[FramedAppend, _Mapping]]] = ...) -> None: ...

class FramedAppend(_message.Message):
    __slots__ = ("timeline", "message_id", "sender", "type", "attributes", "client_time", "expected_last_seq_id", "payload", "fan_out_recipients", "fan_out_inboxes", "advance_sender", "timer_seconds", "expires_at", "advance_own_line")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    SENDER_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    CLIENT_TIME_FIELD_NUMBER: _ClassVar[int]
    EXPECTED_LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    FAN_OUT_RECIPIENTS_FIELD_NUMBER: _ClassVar[int]
    FAN_OUT_INBOXES_FIELD_NUMBER: _ClassVar[int]
    ADVANCE_SENDER_FIELD_NUMBER: _ClassVar[int]
    TIMER_SECONDS_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_FIELD_NUMBER: _ClassVar[int]
    ADVANCE_OWN_LINE_FIELD_NUMBER: _ClassVar[int]
    timeline: bytes
    message_id: bytes
    sender: bytes
    type: bytes
    attributes: _containers.RepeatedCompositeFieldContainer[FramedAttribute]
    client_time: int
    expected_last_seq_id: int
    payload: bytes
    fan_out_recipients: bool
    fan_out_inboxes: _containers.RepeatedScalarFieldContainer[bytes]
    advance_sender: bool
    timer_seconds: int
    expires_at: int
    advance_own_line: bool
    def __init__(self, timeline: _Optional[bytes] = ..., message_id: _Optional[bytes] = ..., sender: _Optional[bytes] = ..., type: _Optional[bytes] = ..., attributes: _Optional[_Iterable[_Union[FramedAttribute, _Mapping]]] = ..., client_time: _Optional[int] = ..., expected_last_seq_id: _Optional[int] = ..., payload: _Optional[bytes] = ..., fan_out_recipients: _Optional[bool] = ..., fan_out_inboxes: _Optional[_Iterable[bytes]] = ..., advance_sender: _Optional[bool] = ..., timer_seconds: _Optional[int] = ..., expires_at: _Optional[int] = ..., advance_own_line: _Optional[bool] = ...) -> None: ...

class FramedAttribute(_message.Message):
    __slots__ = ("key", "value")
    KEY_FIELD_NUMBER: _ClassVar[int]
    VALUE_FIELD_NUMBER: _ClassVar[int]
    key: bytes
    value: bytes
    def __init__(self, key: _Optional[bytes] = ..., value: _Optional[bytes] = ...) -> None: ...

class AppendStreamResponse(_message.Message):
    __slots__ = ("tag", "response", "error", "outcomes", "position")
    TAG_FIELD_NUMBER: _ClassVar[int]
    RESPONSE_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    OUTCOMES_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    tag: int
    response: AppendResponse
    error: Error
    outcomes: _containers.RepeatedCompositeFieldContainer[AppendOutcome]
    position: bytes
    def __init__(self, tag: _Optional[int] = ..., response: _Optional[_Union[AppendResponse, _Mapping]] = ..., error: _Optional[_Union[Error, _Mapping]] = ..., outcomes: _Optional[_Iterable[_Union[AppendOutcome, _Mapping]]] = ..., position: _Optional[bytes] = ...) -> None: ...

class AppendOutcome(_message.Message):
    __slots__ = ("seq_id", "server_time", "digest", "duplicate", "inboxes", "recipients_version", "error")
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    SERVER_TIME_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    DUPLICATE_FIELD_NUMBER: _ClassVar[int]
    INBOXES_FIELD_NUMBER: _ClassVar[int]
    RECIPIENTS_VERSION_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    seq_id: int
    server_time: int
    digest: bytes
    duplicate: bool
    inboxes: int
    recipients_version: int
    error: Error
    def __init__(self, seq_id: _Optional[int] = ..., server_time: _Optional[int] = ..., digest: _Optional[bytes] = ..., duplicate: _Optional[bool] = ..., inboxes: _Optional[int] = ..., recipients_version: _Optional[int] = ..., error: _Optional[_Union[Error, _Mapping]] = ...) -> None: ...

class History(_message.Message):
    __slots__ = ("cluster_id", "epoch")
    CLUSTER_ID_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    cluster_id: str
    epoch: int
    def __init__(self, cluster_id: _Optional[str] = ..., epoch: _Optional[int] = ...) -> None: ...

class GetRequest(_message.Message):
    __slots__ = ("timeline", "seq_id", "message_id", "consistency", "without_content", "reader")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_CONTENT_FIELD_NUMBER: _ClassVar[int]
    READER_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    seq_id: int
    message_id: str
    consistency: Consistency
    without_content: bool
    reader: str
    def __init__(self, timeline: _Optional[str] = ..., seq_id: _Optional[int] = ..., message_id: _Optional[str] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ..., without_content: _Optional[bool] = ..., reader: _Optional[str] = ...) -> None: ...

class GetResponse(_message.Message):
    __slots__ = ("message", "position", "applied_index", "staleness_millis")
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    STALENESS_MILLIS_FIELD_NUMBER: _ClassVar[int]
    message: Message
    position: bytes
    applied_index: int
    staleness_millis: int
    def __init__(self, message: _Optional[_Union[Message, _Mapping]] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ..., staleness_millis: _Optional[int] = ...) -> None: ...

class CatchUp(_message.Message):
    __slots__ = ("last_seq_id", "skip_above", "newest_stored")
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    SKIP_ABOVE_FIELD_NUMBER: _ClassVar[int]
    NEWEST_STORED_FIELD_NUMBER: _ClassVar[int]
    last_seq_id: int
    skip_above: int
    newest_stored: _timestamp_pb2.Timestamp
    def __init__(self, last_seq_id: _Optional[int] = ..., skip_above: _Optional[int] = ..., newest_stored: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...

class CaughtUp(_message.Message):
    __slots__ = ("seq_id", "digest", "previous_digests", "skipped")
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    PREVIOUS_DIGESTS_FIELD_NUMBER: _ClassVar[int]
    SKIPPED_FIELD_NUMBER: _ClassVar[int]
    seq_id: int
    digest: bytes
    previous_digests: _containers.RepeatedScalarFieldContainer[bytes]
    skipped: bool
    def __init__(self, seq_id: _Optional[int] = ..., digest: _Optional[bytes] = ..., previous_digests: _Optional[_Iterable[bytes]] = ..., skipped: _Optional[bool] = ...) -> None: ...

class SeqInterval(_message.Message):
    __slots__ = ("first", "last")
    FIRST_FIELD_NUMBER: _ClassVar[int]
    LAST_FIELD_NUMBER: _ClassVar[int]
    first: int
    last: int
    def __init__(self, first: _Optional[int] = ..., last: _Optional[int] = ...) -> None: ...

class Diverged(_message.Message):
    __slots__ = ("equal_to_seq_id", "differs_at_seq_id")
    EQUAL_TO_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    DIFFERS_AT_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    equal_to_seq_id: int
    differs_at_seq_id: int
    def __init__(self, equal_to_seq_id: _Optional[int] = ..., differs_at_seq_id: _Optional[int] = ...) -> None: ...

class VerifyRequest(_message.Message):
    __slots__ = ("timeline", "points", "consistency")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    POINTS_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    points: _containers.RepeatedCompositeFieldContainer[VerifyPoint]
    consistency: Consistency
    def __init__(self, timeline: _Optional[str] = ..., points: _Optional[_Iterable[_Union[VerifyPoint, _Mapping]]] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ...) -> None: ...

class VerifyPoint(_message.Message):
    __slots__ = ("seq_id", "digest")
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    seq_id: int
    digest: bytes
    def __init__(self, seq_id: _Optional[int] = ..., digest: _Optional[bytes] = ...) -> None: ...

class VerifyResponse(_message.Message):
    __slots__ = ("equal", "equal_to_seq_id", "differs_at_seq_id", "digest", "timeline", "position", "applied_index")
    EQUAL_FIELD_NUMBER: _ClassVar[int]
    EQUAL_TO_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    DIFFERS_AT_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    equal: bool
    equal_to_seq_id: int
    differs_at_seq_id: int
    digest: bytes
    timeline: Timeline
    position: bytes
    applied_index: int
    def __init__(self, equal: _Optional[bool] = ..., equal_to_seq_id: _Optional[int] = ..., differs_at_seq_id: _Optional[int] = ..., digest: _Optional[bytes] = ..., timeline: _Optional[_Union[Timeline, _Mapping]] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ...) -> None: ...

class TailEntries(_message.Message):
    __slots__ = ("entries", "previous_digest", "crowded")
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    PREVIOUS_DIGEST_FIELD_NUMBER: _ClassVar[int]
    CROWDED_FIELD_NUMBER: _ClassVar[int]
    entries: _containers.RepeatedCompositeFieldContainer[TailEntry]
    previous_digest: bytes
    crowded: bool
    def __init__(self, entries: _Optional[_Iterable[_Union[TailEntry, _Mapping]]] = ..., previous_digest: _Optional[bytes] = ..., crowded: _Optional[bool] = ...) -> None: ...

class TailEntry(_message.Message):
    __slots__ = ("shared", "seq_id", "server_time_nanos", "digest")
    SHARED_FIELD_NUMBER: _ClassVar[int]
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    SERVER_TIME_NANOS_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    shared: int
    seq_id: int
    server_time_nanos: int
    digest: bytes
    def __init__(self, shared: _Optional[int] = ..., seq_id: _Optional[int] = ..., server_time_nanos: _Optional[int] = ..., digest: _Optional[bytes] = ...) -> None: ...

class ChangesRequest(_message.Message):
    __slots__ = ("position", "now", "prefix", "consistency", "without_content", "with_participants", "with_dialogs", "with_inboxes")
    POSITION_FIELD_NUMBER: _ClassVar[int]
    NOW_FIELD_NUMBER: _ClassVar[int]
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_CONTENT_FIELD_NUMBER: _ClassVar[int]
    WITH_PARTICIPANTS_FIELD_NUMBER: _ClassVar[int]
    WITH_DIALOGS_FIELD_NUMBER: _ClassVar[int]
    WITH_INBOXES_FIELD_NUMBER: _ClassVar[int]
    position: bytes
    now: bool
    prefix: str
    consistency: Consistency
    without_content: bool
    with_participants: bool
    with_dialogs: bool
    with_inboxes: bool
    def __init__(self, position: _Optional[bytes] = ..., now: _Optional[bool] = ..., prefix: _Optional[str] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ..., without_content: _Optional[bool] = ..., with_participants: _Optional[bool] = ..., with_dialogs: _Optional[bool] = ..., with_inboxes: _Optional[bool] = ...) -> None: ...

class ChangesResponse(_message.Message):
    __slots__ = ("changes", "position", "caught_up", "applied_index", "staleness_millis", "history", "exceptions")
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    CAUGHT_UP_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    STALENESS_MILLIS_FIELD_NUMBER: _ClassVar[int]
    HISTORY_FIELD_NUMBER: _ClassVar[int]
    EXCEPTIONS_FIELD_NUMBER: _ClassVar[int]
    changes: _containers.RepeatedCompositeFieldContainer[Change]
    position: bytes
    caught_up: bool
    applied_index: int
    staleness_millis: int
    history: History
    exceptions: bytes
    def __init__(self, changes: _Optional[_Iterable[_Union[Change, _Mapping]]] = ..., position: _Optional[bytes] = ..., caught_up: _Optional[bool] = ..., applied_index: _Optional[int] = ..., staleness_millis: _Optional[int] = ..., history: _Optional[_Union[History, _Mapping]] = ..., exceptions: _Optional[bytes] = ...) -> None: ...

class Change(_message.Message):
    __slots__ = ("position", "timeline", "appended", "gone_seq_id", "trimmed_first_seq_id", "deleted_last_seq_id", "participant", "dialog", "imported", "changed_at", "actor", "inboxes", "inbox_count")
    POSITION_FIELD_NUMBER: _ClassVar[int]
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    APPENDED_FIELD_NUMBER: _ClassVar[int]
    GONE_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    TRIMMED_FIRST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    DELETED_LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    PARTICIPANT_FIELD_NUMBER: _ClassVar[int]
    DIALOG_FIELD_NUMBER: _ClassVar[int]
    IMPORTED_FIELD_NUMBER: _ClassVar[int]
    CHANGED_AT_FIELD_NUMBER: _ClassVar[int]
    ACTOR_FIELD_NUMBER: _ClassVar[int]
    INBOXES_FIELD_NUMBER: _ClassVar[int]
    INBOX_COUNT_FIELD_NUMBER: _ClassVar[int]
    position: bytes
    timeline: str
    appended: Message
    gone_seq_id: int
    trimmed_first_seq_id: int
    deleted_last_seq_id: int
    participant: Participant
    dialog: DialogChange
    imported: bool
    changed_at: _timestamp_pb2.Timestamp
    actor: str
    inboxes: _containers.RepeatedCompositeFieldContainer[InboxEntry]
    inbox_count: int
    def __init__(self, position: _Optional[bytes] = ..., timeline: _Optional[str] = ..., appended: _Optional[_Union[Message, _Mapping]] = ..., gone_seq_id: _Optional[int] = ..., trimmed_first_seq_id: _Optional[int] = ..., deleted_last_seq_id: _Optional[int] = ..., participant: _Optional[_Union[Participant, _Mapping]] = ..., dialog: _Optional[_Union[DialogChange, _Mapping]] = ..., imported: _Optional[bool] = ..., changed_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., actor: _Optional[str] = ..., inboxes: _Optional[_Iterable[_Union[InboxEntry, _Mapping]]] = ..., inbox_count: _Optional[int] = ...) -> None: ...

class Preview(_message.Message):
    __slots__ = ("newest", "attributes", "role")
    class AttributesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    NEWEST_FIELD_NUMBER: _ClassVar[int]
    ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    newest: Message
    attributes: _containers.ScalarMap[str, str]
    role: ParticipantRole
    def __init__(self, newest: _Optional[_Union[Message, _Mapping]] = ..., attributes: _Optional[_Mapping[str, str]] = ..., role: _Optional[_Union[ParticipantRole, str]] = ...) -> None: ...

class DeleteCursorsRequest(_message.Message):
    __slots__ = ("reader", "timelines")
    READER_FIELD_NUMBER: _ClassVar[int]
    TIMELINES_FIELD_NUMBER: _ClassVar[int]
    reader: str
    timelines: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, reader: _Optional[str] = ..., timelines: _Optional[_Iterable[str]] = ...) -> None: ...

class DeleteCursorsResponse(_message.Message):
    __slots__ = ("deleted", "position")
    DELETED_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    deleted: int
    position: bytes
    def __init__(self, deleted: _Optional[int] = ..., position: _Optional[bytes] = ...) -> None: ...

class ListCursorsRequest(_message.Message):
    __slots__ = ("timeline", "reader", "read_at_least", "count_only", "page_size", "page_token", "consistency", "order", "timelines", "with_previews", "max_bytes", "counts_above")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    READER_FIELD_NUMBER: _ClassVar[int]
    READ_AT_LEAST_FIELD_NUMBER: _ClassVar[int]
    COUNT_ONLY_FIELD_NUMBER: _ClassVar[int]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    ORDER_FIELD_NUMBER: _ClassVar[int]
    TIMELINES_FIELD_NUMBER: _ClassVar[int]
    WITH_PREVIEWS_FIELD_NUMBER: _ClassVar[int]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    COUNTS_ABOVE_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    reader: str
    read_at_least: int
    count_only: bool
    page_size: int
    page_token: str
    consistency: Consistency
    order: CursorOrder
    timelines: _containers.RepeatedScalarFieldContainer[str]
    with_previews: bool
    max_bytes: int
    counts_above: int
    def __init__(self, timeline: _Optional[str] = ..., reader: _Optional[str] = ..., read_at_least: _Optional[int] = ..., count_only: _Optional[bool] = ..., page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ..., order: _Optional[_Union[CursorOrder, str]] = ..., timelines: _Optional[_Iterable[str]] = ..., with_previews: _Optional[bool] = ..., max_bytes: _Optional[int] = ..., counts_above: _Optional[int] = ...) -> None: ...

class ListCursorsResponse(_message.Message):
    __slots__ = ("cursors", "count", "next_page_token", "position", "applied_index", "history", "failed", "receipt_counts")
    CURSORS_FIELD_NUMBER: _ClassVar[int]
    COUNT_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    HISTORY_FIELD_NUMBER: _ClassVar[int]
    FAILED_FIELD_NUMBER: _ClassVar[int]
    RECEIPT_COUNTS_FIELD_NUMBER: _ClassVar[int]
    cursors: _containers.RepeatedCompositeFieldContainer[Cursor]
    count: int
    next_page_token: str
    position: bytes
    applied_index: int
    history: History
    failed: _containers.RepeatedCompositeFieldContainer[TimelineError]
    receipt_counts: ReceiptCounts
    def __init__(self, cursors: _Optional[_Iterable[_Union[Cursor, _Mapping]]] = ..., count: _Optional[int] = ..., next_page_token: _Optional[str] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ..., history: _Optional[_Union[History, _Mapping]] = ..., failed: _Optional[_Iterable[_Union[TimelineError, _Mapping]]] = ..., receipt_counts: _Optional[_Union[ReceiptCounts, _Mapping]] = ...) -> None: ...

class ReceiptCounts(_message.Message):
    __slots__ = ("timeline", "read", "highest", "last_seq_id")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    READ_FIELD_NUMBER: _ClassVar[int]
    HIGHEST_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    read: _containers.RepeatedCompositeFieldContainer[ReadCount]
    highest: _containers.RepeatedCompositeFieldContainer[UserMarks]
    last_seq_id: int
    def __init__(self, timeline: _Optional[str] = ..., read: _Optional[_Iterable[_Union[ReadCount, _Mapping]]] = ..., highest: _Optional[_Iterable[_Union[UserMarks, _Mapping]]] = ..., last_seq_id: _Optional[int] = ...) -> None: ...

class ReadCount(_message.Message):
    __slots__ = ("seq_id", "users")
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    USERS_FIELD_NUMBER: _ClassVar[int]
    seq_id: int
    users: int
    def __init__(self, seq_id: _Optional[int] = ..., users: _Optional[int] = ...) -> None: ...

class UserMarks(_message.Message):
    __slots__ = ("user", "delivered_seq_id", "read_seq_id", "from_seq_id")
    USER_FIELD_NUMBER: _ClassVar[int]
    DELIVERED_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    FROM_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    user: str
    delivered_seq_id: int
    read_seq_id: int
    from_seq_id: int
    def __init__(self, user: _Optional[str] = ..., delivered_seq_id: _Optional[int] = ..., read_seq_id: _Optional[int] = ..., from_seq_id: _Optional[int] = ...) -> None: ...

class SetRecipientsRequest(_message.Message):
    __slots__ = ("timeline", "replace", "add", "remove", "expected_version")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    REPLACE_FIELD_NUMBER: _ClassVar[int]
    ADD_FIELD_NUMBER: _ClassVar[int]
    REMOVE_FIELD_NUMBER: _ClassVar[int]
    EXPECTED_VERSION_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    replace: bool
    add: _containers.RepeatedScalarFieldContainer[str]
    remove: _containers.RepeatedScalarFieldContainer[str]
    expected_version: int
    def __init__(self, timeline: _Optional[str] = ..., replace: _Optional[bool] = ..., add: _Optional[_Iterable[str]] = ..., remove: _Optional[_Iterable[str]] = ..., expected_version: _Optional[int] = ...) -> None: ...

class SetRecipientsResponse(_message.Message):
    __slots__ = ("version", "count", "position")
    VERSION_FIELD_NUMBER: _ClassVar[int]
    COUNT_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    version: int
    count: int
    position: bytes
    def __init__(self, version: _Optional[int] = ..., count: _Optional[int] = ..., position: _Optional[bytes] = ...) -> None: ...

class ListRecipientsRequest(_message.Message):
    __slots__ = ("timeline", "page_size", "page_token", "consistency")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    page_size: int
    page_token: str
    consistency: Consistency
    def __init__(self, timeline: _Optional[str] = ..., page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ...) -> None: ...

class ListRecipientsResponse(_message.Message):
    __slots__ = ("inboxes", "version", "count", "next_page_token", "position", "applied_index")
    INBOXES_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    COUNT_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    inboxes: _containers.RepeatedScalarFieldContainer[str]
    version: int
    count: int
    next_page_token: str
    position: bytes
    applied_index: int
    def __init__(self, inboxes: _Optional[_Iterable[str]] = ..., version: _Optional[int] = ..., count: _Optional[int] = ..., next_page_token: _Optional[str] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ...) -> None: ...

class Participant(_message.Message):
    __slots__ = ("timeline", "user", "role", "first_seq_id", "joined_at")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    FIRST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    JOINED_AT_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    user: str
    role: ParticipantRole
    first_seq_id: int
    joined_at: _timestamp_pb2.Timestamp
    def __init__(self, timeline: _Optional[str] = ..., user: _Optional[str] = ..., role: _Optional[_Union[ParticipantRole, str]] = ..., first_seq_id: _Optional[int] = ..., joined_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...

class Conversation(_message.Message):
    __slots__ = ("version", "count", "fan_out", "private_read_marks", "always_fan_out", "readers_react", "moderators_mention_all", "collapsed_threads", "direct", "private_deletions", "quiet_reactions", "reaction_limits", "channel_above")
    VERSION_FIELD_NUMBER: _ClassVar[int]
    COUNT_FIELD_NUMBER: _ClassVar[int]
    FAN_OUT_FIELD_NUMBER: _ClassVar[int]
    PRIVATE_READ_MARKS_FIELD_NUMBER: _ClassVar[int]
    ALWAYS_FAN_OUT_FIELD_NUMBER: _ClassVar[int]
    READERS_REACT_FIELD_NUMBER: _ClassVar[int]
    MODERATORS_MENTION_ALL_FIELD_NUMBER: _ClassVar[int]
    COLLAPSED_THREADS_FIELD_NUMBER: _ClassVar[int]
    DIRECT_FIELD_NUMBER: _ClassVar[int]
    PRIVATE_DELETIONS_FIELD_NUMBER: _ClassVar[int]
    QUIET_REACTIONS_FIELD_NUMBER: _ClassVar[int]
    REACTION_LIMITS_FIELD_NUMBER: _ClassVar[int]
    CHANNEL_ABOVE_FIELD_NUMBER: _ClassVar[int]
    version: int
    count: int
    fan_out: bool
    private_read_marks: bool
    always_fan_out: bool
    readers_react: bool
    moderators_mention_all: bool
    collapsed_threads: bool
    direct: bool
    private_deletions: bool
    quiet_reactions: bool
    reaction_limits: ReactionLimits
    channel_above: int
    def __init__(self, version: _Optional[int] = ..., count: _Optional[int] = ..., fan_out: _Optional[bool] = ..., private_read_marks: _Optional[bool] = ..., always_fan_out: _Optional[bool] = ..., readers_react: _Optional[bool] = ..., moderators_mention_all: _Optional[bool] = ..., collapsed_threads: _Optional[bool] = ..., direct: _Optional[bool] = ..., private_deletions: _Optional[bool] = ..., quiet_reactions: _Optional[bool] = ..., reaction_limits: _Optional[_Union[ReactionLimits, _Mapping]] = ..., channel_above: _Optional[int] = ...) -> None: ...

class ReactionLimits(_message.Message):
    __slots__ = ("keys", "per_user")
    KEYS_FIELD_NUMBER: _ClassVar[int]
    PER_USER_FIELD_NUMBER: _ClassVar[int]
    keys: _containers.RepeatedScalarFieldContainer[str]
    per_user: int
    def __init__(self, keys: _Optional[_Iterable[str]] = ..., per_user: _Optional[int] = ...) -> None: ...

class Join(_message.Message):
    __slots__ = ("user", "role", "first_seq_id", "mark_read")
    USER_FIELD_NUMBER: _ClassVar[int]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    FIRST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    MARK_READ_FIELD_NUMBER: _ClassVar[int]
    user: str
    role: ParticipantRole
    first_seq_id: int
    mark_read: bool
    def __init__(self, user: _Optional[str] = ..., role: _Optional[_Union[ParticipantRole, str]] = ..., first_seq_id: _Optional[int] = ..., mark_read: _Optional[bool] = ...) -> None: ...

class SetParticipantsRequest(_message.Message):
    __slots__ = ("timeline", "add", "remove", "fan_out", "private_read_marks", "expected_version", "message", "always_fan_out", "readers_react", "moderators_mention_all", "collapsed_threads", "direct", "private_deletions", "messenger", "added_by", "quiet_reactions", "reaction_limits", "channel_above")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    ADD_FIELD_NUMBER: _ClassVar[int]
    REMOVE_FIELD_NUMBER: _ClassVar[int]
    FAN_OUT_FIELD_NUMBER: _ClassVar[int]
    PRIVATE_READ_MARKS_FIELD_NUMBER: _ClassVar[int]
    EXPECTED_VERSION_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    ALWAYS_FAN_OUT_FIELD_NUMBER: _ClassVar[int]
    READERS_REACT_FIELD_NUMBER: _ClassVar[int]
    MODERATORS_MENTION_ALL_FIELD_NUMBER: _ClassVar[int]
    COLLAPSED_THREADS_FIELD_NUMBER: _ClassVar[int]
    DIRECT_FIELD_NUMBER: _ClassVar[int]
    PRIVATE_DELETIONS_FIELD_NUMBER: _ClassVar[int]
    MESSENGER_FIELD_NUMBER: _ClassVar[int]
    ADDED_BY_FIELD_NUMBER: _ClassVar[int]
    QUIET_REACTIONS_FIELD_NUMBER: _ClassVar[int]
    REACTION_LIMITS_FIELD_NUMBER: _ClassVar[int]
    CHANNEL_ABOVE_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    add: _containers.RepeatedCompositeFieldContainer[Join]
    remove: _containers.RepeatedScalarFieldContainer[str]
    fan_out: bool
    private_read_marks: bool
    expected_version: int
    message: AppendRequest
    always_fan_out: bool
    readers_react: bool
    moderators_mention_all: bool
    collapsed_threads: bool
    direct: bool
    private_deletions: bool
    messenger: bool
    added_by: str
    quiet_reactions: bool
    reaction_limits: ReactionLimits
    channel_above: int
    def __init__(self, timeline: _Optional[str] = ..., add: _Optional[_Iterable[_Union[Join, _Mapping]]] = ..., remove: _Optional[_Iterable[str]] = ..., fan_out: _Optional[bool] = ..., private_read_marks: _Optional[bool] = ..., expected_version: _Optional[int] = ..., message: _Optional[_Union[AppendRequest, _Mapping]] = ..., always_fan_out: _Optional[bool] = ..., readers_react: _Optional[bool] = ..., moderators_mention_all: _Optional[bool] = ..., collapsed_threads: _Optional[bool] = ..., direct: _Optional[bool] = ..., private_deletions: _Optional[bool] = ..., messenger: _Optional[bool] = ..., added_by: _Optional[str] = ..., quiet_reactions: _Optional[bool] = ..., reaction_limits: _Optional[_Union[ReactionLimits, _Mapping]] = ..., channel_above: _Optional[int] = ...) -> None: ...

class SetParticipantsResponse(_message.Message):
    __slots__ = ("conversation", "message", "position")
    CONVERSATION_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    conversation: Conversation
    message: AppendResponse
    position: bytes
    def __init__(self, conversation: _Optional[_Union[Conversation, _Mapping]] = ..., message: _Optional[_Union[AppendResponse, _Mapping]] = ..., position: _Optional[bytes] = ...) -> None: ...

class ListParticipantsRequest(_message.Message):
    __slots__ = ("timeline", "user", "page_size", "page_token", "consistency", "kept_deletions")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    KEPT_DELETIONS_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    user: str
    page_size: int
    page_token: str
    consistency: Consistency
    kept_deletions: bool
    def __init__(self, timeline: _Optional[str] = ..., user: _Optional[str] = ..., page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ..., kept_deletions: _Optional[bool] = ...) -> None: ...

class ListParticipantsResponse(_message.Message):
    __slots__ = ("participants", "conversation", "next_page_token", "position", "applied_index", "recipients_version", "kept_deletions")
    PARTICIPANTS_FIELD_NUMBER: _ClassVar[int]
    CONVERSATION_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    RECIPIENTS_VERSION_FIELD_NUMBER: _ClassVar[int]
    KEPT_DELETIONS_FIELD_NUMBER: _ClassVar[int]
    participants: _containers.RepeatedCompositeFieldContainer[Participant]
    conversation: Conversation
    next_page_token: str
    position: bytes
    applied_index: int
    recipients_version: int
    kept_deletions: _containers.RepeatedCompositeFieldContainer[KeptDeletion]
    def __init__(self, participants: _Optional[_Iterable[_Union[Participant, _Mapping]]] = ..., conversation: _Optional[_Union[Conversation, _Mapping]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ..., recipients_version: _Optional[int] = ..., kept_deletions: _Optional[_Iterable[_Union[KeptDeletion, _Mapping]]] = ...) -> None: ...

class KeptDeletion(_message.Message):
    __slots__ = ("user", "floor_seq_id", "hidden_before_seq_id", "removed_before_seq_id")
    USER_FIELD_NUMBER: _ClassVar[int]
    FLOOR_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    HIDDEN_BEFORE_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    REMOVED_BEFORE_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    user: str
    floor_seq_id: int
    hidden_before_seq_id: int
    removed_before_seq_id: int
    def __init__(self, user: _Optional[str] = ..., floor_seq_id: _Optional[int] = ..., hidden_before_seq_id: _Optional[int] = ..., removed_before_seq_id: _Optional[int] = ...) -> None: ...

class FindUserRequest(_message.Message):
    __slots__ = ("user", "page_token")
    USER_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    user: str
    page_token: str
    def __init__(self, user: _Optional[str] = ..., page_token: _Optional[str] = ...) -> None: ...

class FindUserResponse(_message.Message):
    __slots__ = ("traces", "next_page_token", "searched", "total", "position")
    TRACES_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    SEARCHED_FIELD_NUMBER: _ClassVar[int]
    TOTAL_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    traces: _containers.RepeatedCompositeFieldContainer[UserTrace]
    next_page_token: str
    searched: int
    total: int
    position: bytes
    def __init__(self, traces: _Optional[_Iterable[_Union[UserTrace, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., searched: _Optional[int] = ..., total: _Optional[int] = ..., position: _Optional[bytes] = ...) -> None: ...

class UserTrace(_message.Message):
    __slots__ = ("timeline", "seq_ids", "readers", "recipient")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    SEQ_IDS_FIELD_NUMBER: _ClassVar[int]
    READERS_FIELD_NUMBER: _ClassVar[int]
    RECIPIENT_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    seq_ids: _containers.RepeatedScalarFieldContainer[int]
    readers: _containers.RepeatedScalarFieldContainer[str]
    recipient: bool
    def __init__(self, timeline: _Optional[str] = ..., seq_ids: _Optional[_Iterable[int]] = ..., readers: _Optional[_Iterable[str]] = ..., recipient: _Optional[bool] = ...) -> None: ...

class EraseUserRequest(_message.Message):
    __slots__ = ("user",)
    USER_FIELD_NUMBER: _ClassVar[int]
    user: str
    def __init__(self, user: _Optional[str] = ...) -> None: ...

class EraseUserResponse(_message.Message):
    __slots__ = ("erasure", "position")
    ERASURE_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    erasure: UserErasure
    position: bytes
    def __init__(self, erasure: _Optional[_Union[UserErasure, _Mapping]] = ..., position: _Optional[bytes] = ...) -> None: ...

class GetUserErasureRequest(_message.Message):
    __slots__ = ("user",)
    USER_FIELD_NUMBER: _ClassVar[int]
    user: str
    def __init__(self, user: _Optional[str] = ...) -> None: ...

class GetUserErasureResponse(_message.Message):
    __slots__ = ("erasure", "position")
    ERASURE_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    erasure: UserErasure
    position: bytes
    def __init__(self, erasure: _Optional[_Union[UserErasure, _Mapping]] = ..., position: _Optional[bytes] = ...) -> None: ...

class UserErasure(_message.Message):
    __slots__ = ("state", "started_at", "ended_at", "messages", "participations", "cursors", "recipient_sets", "inboxes", "searched", "total", "damage", "outage")
    STATE_FIELD_NUMBER: _ClassVar[int]
    STARTED_AT_FIELD_NUMBER: _ClassVar[int]
    ENDED_AT_FIELD_NUMBER: _ClassVar[int]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    PARTICIPATIONS_FIELD_NUMBER: _ClassVar[int]
    CURSORS_FIELD_NUMBER: _ClassVar[int]
    RECIPIENT_SETS_FIELD_NUMBER: _ClassVar[int]
    INBOXES_FIELD_NUMBER: _ClassVar[int]
    SEARCHED_FIELD_NUMBER: _ClassVar[int]
    TOTAL_FIELD_NUMBER: _ClassVar[int]
    DAMAGE_FIELD_NUMBER: _ClassVar[int]
    OUTAGE_FIELD_NUMBER: _ClassVar[int]
    state: UserErasureState
    started_at: _timestamp_pb2.Timestamp
    ended_at: _timestamp_pb2.Timestamp
    messages: int
    participations: int
    cursors: int
    recipient_sets: int
    inboxes: int
    searched: int
    total: int
    damage: str
    outage: str
    def __init__(self, state: _Optional[_Union[UserErasureState, str]] = ..., started_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., ended_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., messages: _Optional[int] = ..., participations: _Optional[int] = ..., cursors: _Optional[int] = ..., recipient_sets: _Optional[int] = ..., inboxes: _Optional[int] = ..., searched: _Optional[int] = ..., total: _Optional[int] = ..., damage: _Optional[str] = ..., outage: _Optional[str] = ...) -> None: ...

class UpdateTimelineRequest(_message.Message):
    __slots__ = ("timeline", "set", "remove")
    class SetEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    SET_FIELD_NUMBER: _ClassVar[int]
    REMOVE_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    set: _containers.ScalarMap[str, str]
    remove: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, timeline: _Optional[str] = ..., set: _Optional[_Mapping[str, str]] = ..., remove: _Optional[_Iterable[str]] = ...) -> None: ...

class UpdateTimelineResponse(_message.Message):
    __slots__ = ("timeline", "position")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    timeline: Timeline
    position: bytes
    def __init__(self, timeline: _Optional[_Union[Timeline, _Mapping]] = ..., position: _Optional[bytes] = ...) -> None: ...

class ExplainRequest(_message.Message):
    __slots__ = ("timeline", "seq_id", "message_id", "max_items", "max_bytes", "without_content", "without_replicas", "user")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    MAX_ITEMS_FIELD_NUMBER: _ClassVar[int]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_CONTENT_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_REPLICAS_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    seq_id: int
    message_id: str
    max_items: int
    max_bytes: int
    without_content: bool
    without_replicas: bool
    user: str
    def __init__(self, timeline: _Optional[str] = ..., seq_id: _Optional[int] = ..., message_id: _Optional[str] = ..., max_items: _Optional[int] = ..., max_bytes: _Optional[int] = ..., without_content: _Optional[bool] = ..., without_replicas: _Optional[bool] = ..., user: _Optional[str] = ...) -> None: ...

class ExplainResponse(_message.Message):
    __slots__ = ("message", "log_index", "inbox_count", "inboxes", "cursor_count", "delivered_count", "read_count", "cursors", "replicas", "position", "applied_index", "truncated", "pushed_to", "user")
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    LOG_INDEX_FIELD_NUMBER: _ClassVar[int]
    INBOX_COUNT_FIELD_NUMBER: _ClassVar[int]
    INBOXES_FIELD_NUMBER: _ClassVar[int]
    CURSOR_COUNT_FIELD_NUMBER: _ClassVar[int]
    DELIVERED_COUNT_FIELD_NUMBER: _ClassVar[int]
    READ_COUNT_FIELD_NUMBER: _ClassVar[int]
    CURSORS_FIELD_NUMBER: _ClassVar[int]
    REPLICAS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    PUSHED_TO_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    message: Message
    log_index: int
    inbox_count: int
    inboxes: _containers.RepeatedCompositeFieldContainer[InboxEntry]
    cursor_count: int
    delivered_count: int
    read_count: int
    cursors: _containers.RepeatedCompositeFieldContainer[Cursor]
    replicas: _containers.RepeatedCompositeFieldContainer[Replica]
    position: bytes
    applied_index: int
    truncated: bool
    pushed_to: _containers.RepeatedCompositeFieldContainer[Session]
    user: ExplainedUser
    def __init__(self, message: _Optional[_Union[Message, _Mapping]] = ..., log_index: _Optional[int] = ..., inbox_count: _Optional[int] = ..., inboxes: _Optional[_Iterable[_Union[InboxEntry, _Mapping]]] = ..., cursor_count: _Optional[int] = ..., delivered_count: _Optional[int] = ..., read_count: _Optional[int] = ..., cursors: _Optional[_Iterable[_Union[Cursor, _Mapping]]] = ..., replicas: _Optional[_Iterable[_Union[Replica, _Mapping]]] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ..., truncated: _Optional[bool] = ..., pushed_to: _Optional[_Iterable[_Union[Session, _Mapping]]] = ..., user: _Optional[_Union[ExplainedUser, _Mapping]] = ...) -> None: ...

class ExplainedUser(_message.Message):
    __slots__ = ("reach", "first_seq_id", "inbox")
    REACH_FIELD_NUMBER: _ClassVar[int]
    FIRST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    INBOX_FIELD_NUMBER: _ClassVar[int]
    reach: Reach
    first_seq_id: int
    inbox: InboxEntry
    def __init__(self, reach: _Optional[_Union[Reach, str]] = ..., first_seq_id: _Optional[int] = ..., inbox: _Optional[_Union[InboxEntry, _Mapping]] = ...) -> None: ...

class Session(_message.Message):
    __slots__ = ("user", "device", "gateway", "transport", "app_version", "age_millis", "unsent_bytes", "subscriptions", "slow")
    USER_FIELD_NUMBER: _ClassVar[int]
    DEVICE_FIELD_NUMBER: _ClassVar[int]
    GATEWAY_FIELD_NUMBER: _ClassVar[int]
    TRANSPORT_FIELD_NUMBER: _ClassVar[int]
    APP_VERSION_FIELD_NUMBER: _ClassVar[int]
    AGE_MILLIS_FIELD_NUMBER: _ClassVar[int]
    UNSENT_BYTES_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIPTIONS_FIELD_NUMBER: _ClassVar[int]
    SLOW_FIELD_NUMBER: _ClassVar[int]
    user: str
    device: str
    gateway: str
    transport: str
    app_version: str
    age_millis: int
    unsent_bytes: int
    subscriptions: _containers.RepeatedCompositeFieldContainer[Pushed]
    slow: bool
    def __init__(self, user: _Optional[str] = ..., device: _Optional[str] = ..., gateway: _Optional[str] = ..., transport: _Optional[str] = ..., app_version: _Optional[str] = ..., age_millis: _Optional[int] = ..., unsent_bytes: _Optional[int] = ..., subscriptions: _Optional[_Iterable[_Union[Pushed, _Mapping]]] = ..., slow: _Optional[bool] = ...) -> None: ...

class Pushed(_message.Message):
    __slots__ = ("timeline", "after_seq_id", "last_seq_id")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    AFTER_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    after_seq_id: int
    last_seq_id: int
    def __init__(self, timeline: _Optional[str] = ..., after_seq_id: _Optional[int] = ..., last_seq_id: _Optional[int] = ...) -> None: ...

class InboxEntry(_message.Message):
    __slots__ = ("inbox", "seq_id", "gone")
    INBOX_FIELD_NUMBER: _ClassVar[int]
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    GONE_FIELD_NUMBER: _ClassVar[int]
    inbox: str
    seq_id: int
    gone: bool
    def __init__(self, inbox: _Optional[str] = ..., seq_id: _Optional[int] = ..., gone: _Optional[bool] = ...) -> None: ...

class Replica(_message.Message):
    __slots__ = ("node_id", "client_address", "reachable", "applied_index", "has_message")
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ADDRESS_FIELD_NUMBER: _ClassVar[int]
    REACHABLE_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    HAS_MESSAGE_FIELD_NUMBER: _ClassVar[int]
    node_id: str
    client_address: str
    reachable: bool
    applied_index: int
    has_message: bool
    def __init__(self, node_id: _Optional[str] = ..., client_address: _Optional[str] = ..., reachable: _Optional[bool] = ..., applied_index: _Optional[int] = ..., has_message: _Optional[bool] = ...) -> None: ...

class ReviseRequest(_message.Message):
    __slots__ = ("timeline", "seq_id", "target_message_id", "expected_revision", "message_id", "sender", "content", "redact")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    TARGET_MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    EXPECTED_REVISION_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    SENDER_FIELD_NUMBER: _ClassVar[int]
    CONTENT_FIELD_NUMBER: _ClassVar[int]
    REDACT_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    seq_id: int
    target_message_id: str
    expected_revision: int
    message_id: str
    sender: str
    content: RevisedContent
    redact: bool
    def __init__(self, timeline: _Optional[str] = ..., seq_id: _Optional[int] = ..., target_message_id: _Optional[str] = ..., expected_revision: _Optional[int] = ..., message_id: _Optional[str] = ..., sender: _Optional[str] = ..., content: _Optional[_Union[RevisedContent, _Mapping]] = ..., redact: _Optional[bool] = ...) -> None: ...

class RevisedContent(_message.Message):
    __slots__ = ("type", "payload", "attributes", "remove_attributes", "replace")
    class AttributesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    TYPE_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    REMOVE_ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    REPLACE_FIELD_NUMBER: _ClassVar[int]
    type: str
    payload: bytes
    attributes: _containers.ScalarMap[str, str]
    remove_attributes: _containers.RepeatedScalarFieldContainer[str]
    replace: bool
    def __init__(self, type: _Optional[str] = ..., payload: _Optional[bytes] = ..., attributes: _Optional[_Mapping[str, str]] = ..., remove_attributes: _Optional[_Iterable[str]] = ..., replace: _Optional[bool] = ...) -> None: ...

class ReviseResponse(_message.Message):
    __slots__ = ("revision", "seq_id", "server_time", "digest", "duplicate", "inboxes", "position", "participants_version")
    REVISION_FIELD_NUMBER: _ClassVar[int]
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    SERVER_TIME_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    DUPLICATE_FIELD_NUMBER: _ClassVar[int]
    INBOXES_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    PARTICIPANTS_VERSION_FIELD_NUMBER: _ClassVar[int]
    revision: int
    seq_id: int
    server_time: _timestamp_pb2.Timestamp
    digest: bytes
    duplicate: bool
    inboxes: int
    position: bytes
    participants_version: int
    def __init__(self, revision: _Optional[int] = ..., seq_id: _Optional[int] = ..., server_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., digest: _Optional[bytes] = ..., duplicate: _Optional[bool] = ..., inboxes: _Optional[int] = ..., position: _Optional[bytes] = ..., participants_version: _Optional[int] = ...) -> None: ...

class TrimRequest(_message.Message):
    __slots__ = ("timeline", "first_seq_id", "keep_messages")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    FIRST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    KEEP_MESSAGES_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    first_seq_id: int
    keep_messages: int
    def __init__(self, timeline: _Optional[str] = ..., first_seq_id: _Optional[int] = ..., keep_messages: _Optional[int] = ...) -> None: ...

class TrimResponse(_message.Message):
    __slots__ = ("timeline", "trimmed", "position")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    TRIMMED_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    timeline: Timeline
    trimmed: int
    position: bytes
    def __init__(self, timeline: _Optional[_Union[Timeline, _Mapping]] = ..., trimmed: _Optional[int] = ..., position: _Optional[bytes] = ...) -> None: ...

class Policy(_message.Message):
    __slots__ = ("prefix", "max_age", "max_messages", "max_bytes", "acked_by_all", "acked_by", "keep_at_least", "cursor_max_idle", "compact_revisions_after", "archive_after", "keep_hot", "exact", "partial", "first_limit")
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    MAX_AGE_FIELD_NUMBER: _ClassVar[int]
    MAX_MESSAGES_FIELD_NUMBER: _ClassVar[int]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    ACKED_BY_ALL_FIELD_NUMBER: _ClassVar[int]
    ACKED_BY_FIELD_NUMBER: _ClassVar[int]
    KEEP_AT_LEAST_FIELD_NUMBER: _ClassVar[int]
    CURSOR_MAX_IDLE_FIELD_NUMBER: _ClassVar[int]
    COMPACT_REVISIONS_AFTER_FIELD_NUMBER: _ClassVar[int]
    ARCHIVE_AFTER_FIELD_NUMBER: _ClassVar[int]
    KEEP_HOT_FIELD_NUMBER: _ClassVar[int]
    EXACT_FIELD_NUMBER: _ClassVar[int]
    PARTIAL_FIELD_NUMBER: _ClassVar[int]
    FIRST_LIMIT_FIELD_NUMBER: _ClassVar[int]
    prefix: str
    max_age: _duration_pb2.Duration
    max_messages: int
    max_bytes: int
    acked_by_all: bool
    acked_by: _containers.RepeatedScalarFieldContainer[str]
    keep_at_least: int
    cursor_max_idle: _duration_pb2.Duration
    compact_revisions_after: _duration_pb2.Duration
    archive_after: _duration_pb2.Duration
    keep_hot: int
    exact: bool
    partial: bool
    first_limit: bool
    def __init__(self, prefix: _Optional[str] = ..., max_age: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ..., max_messages: _Optional[int] = ..., max_bytes: _Optional[int] = ..., acked_by_all: _Optional[bool] = ..., acked_by: _Optional[_Iterable[str]] = ..., keep_at_least: _Optional[int] = ..., cursor_max_idle: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ..., compact_revisions_after: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ..., archive_after: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ..., keep_hot: _Optional[int] = ..., exact: _Optional[bool] = ..., partial: _Optional[bool] = ..., first_limit: _Optional[bool] = ...) -> None: ...

class SetPolicyRequest(_message.Message):
    __slots__ = ("policy", "dry_run", "together_with")
    POLICY_FIELD_NUMBER: _ClassVar[int]
    DRY_RUN_FIELD_NUMBER: _ClassVar[int]
    TOGETHER_WITH_FIELD_NUMBER: _ClassVar[int]
    policy: Policy
    dry_run: bool
    together_with: _containers.RepeatedCompositeFieldContainer[Policy]
    def __init__(self, policy: _Optional[_Union[Policy, _Mapping]] = ..., dry_run: _Optional[bool] = ..., together_with: _Optional[_Iterable[_Union[Policy, _Mapping]]] = ...) -> None: ...

class SetPolicyResponse(_message.Message):
    __slots__ = ("timelines_seen", "timelines_trimmed", "messages_trimmed", "position", "truncated", "losses")
    TIMELINES_SEEN_FIELD_NUMBER: _ClassVar[int]
    TIMELINES_TRIMMED_FIELD_NUMBER: _ClassVar[int]
    MESSAGES_TRIMMED_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    LOSSES_FIELD_NUMBER: _ClassVar[int]
    timelines_seen: int
    timelines_trimmed: int
    messages_trimmed: int
    position: bytes
    truncated: bool
    losses: _containers.RepeatedCompositeFieldContainer[TimelineLoss]
    def __init__(self, timelines_seen: _Optional[int] = ..., timelines_trimmed: _Optional[int] = ..., messages_trimmed: _Optional[int] = ..., position: _Optional[bytes] = ..., truncated: _Optional[bool] = ..., losses: _Optional[_Iterable[_Union[TimelineLoss, _Mapping]]] = ...) -> None: ...

class TimelineLoss(_message.Message):
    __slots__ = ("timeline", "messages")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    messages: int
    def __init__(self, timeline: _Optional[str] = ..., messages: _Optional[int] = ...) -> None: ...

class ImportRequest(_message.Message):
    __slots__ = ("timeline", "items", "previous_digest", "trimmed", "marks")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    ITEMS_FIELD_NUMBER: _ClassVar[int]
    PREVIOUS_DIGEST_FIELD_NUMBER: _ClassVar[int]
    TRIMMED_FIELD_NUMBER: _ClassVar[int]
    MARKS_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    items: _containers.RepeatedCompositeFieldContainer[Message]
    previous_digest: bytes
    trimmed: Message
    marks: ImportedMarks
    def __init__(self, timeline: _Optional[str] = ..., items: _Optional[_Iterable[_Union[Message, _Mapping]]] = ..., previous_digest: _Optional[bytes] = ..., trimmed: _Optional[_Union[Message, _Mapping]] = ..., marks: _Optional[_Union[ImportedMarks, _Mapping]] = ...) -> None: ...

class ImportedMarks(_message.Message):
    __slots__ = ("users", "read_seq_id")
    USERS_FIELD_NUMBER: _ClassVar[int]
    READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    users: _containers.RepeatedScalarFieldContainer[str]
    read_seq_id: int
    def __init__(self, users: _Optional[_Iterable[str]] = ..., read_seq_id: _Optional[int] = ...) -> None: ...

class ImportResponse(_message.Message):
    __slots__ = ("timeline", "duplicates", "position")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    DUPLICATES_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    timeline: Timeline
    duplicates: int
    position: bytes
    def __init__(self, timeline: _Optional[_Union[Timeline, _Mapping]] = ..., duplicates: _Optional[int] = ..., position: _Optional[bytes] = ...) -> None: ...

class ListPoliciesRequest(_message.Message):
    __slots__ = ("consistency",)
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    consistency: Consistency
    def __init__(self, consistency: _Optional[_Union[Consistency, _Mapping]] = ...) -> None: ...

class ListPoliciesResponse(_message.Message):
    __slots__ = ("policies", "position", "applied_index")
    POLICIES_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    policies: _containers.RepeatedCompositeFieldContainer[Policy]
    position: bytes
    applied_index: int
    def __init__(self, policies: _Optional[_Iterable[_Union[Policy, _Mapping]]] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ...) -> None: ...

class DeleteTimelineRequest(_message.Message):
    __slots__ = ("timeline", "expected_last_seq_id")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    EXPECTED_LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    expected_last_seq_id: int
    def __init__(self, timeline: _Optional[str] = ..., expected_last_seq_id: _Optional[int] = ...) -> None: ...

class DeleteTimelineResponse(_message.Message):
    __slots__ = ("timeline", "position")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    timeline: Timeline
    position: bytes
    def __init__(self, timeline: _Optional[_Union[Timeline, _Mapping]] = ..., position: _Optional[bytes] = ...) -> None: ...

class GetTimelineRequest(_message.Message):
    __slots__ = ("timeline", "consistency", "without_content")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_CONTENT_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    consistency: Consistency
    without_content: bool
    def __init__(self, timeline: _Optional[str] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ..., without_content: _Optional[bool] = ...) -> None: ...

class GetTimelineResponse(_message.Message):
    __slots__ = ("timeline", "position", "applied_index")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    timeline: Timeline
    position: bytes
    applied_index: int
    def __init__(self, timeline: _Optional[_Union[Timeline, _Mapping]] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ...) -> None: ...

class ListTimelinesRequest(_message.Message):
    __slots__ = ("prefix", "page_size", "page_token", "consistency", "count_only", "without_content", "order")
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    COUNT_ONLY_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_CONTENT_FIELD_NUMBER: _ClassVar[int]
    ORDER_FIELD_NUMBER: _ClassVar[int]
    prefix: str
    page_size: int
    page_token: str
    consistency: Consistency
    count_only: bool
    without_content: bool
    order: TimelineOrder
    def __init__(self, prefix: _Optional[str] = ..., page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ..., count_only: _Optional[bool] = ..., without_content: _Optional[bool] = ..., order: _Optional[_Union[TimelineOrder, str]] = ...) -> None: ...

class ListTimelinesResponse(_message.Message):
    __slots__ = ("count", "timelines", "next_page_token", "position", "applied_index")
    COUNT_FIELD_NUMBER: _ClassVar[int]
    TIMELINES_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    count: int
    timelines: _containers.RepeatedCompositeFieldContainer[Timeline]
    next_page_token: str
    position: bytes
    applied_index: int
    def __init__(self, count: _Optional[int] = ..., timelines: _Optional[_Iterable[_Union[Timeline, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ...) -> None: ...

class Dialog(_message.Message):
    __slots__ = ("timeline", "role", "first_seq_id", "last_seq_id", "read_seq_id", "floor_seq_id", "unread", "muted", "muted_until", "pinned", "marked_unread", "hidden", "hidden_before_seq_id", "attributes", "version", "active_at", "preview", "unread_mentions", "next_mention_seq_id", "digest", "notification_level", "timer_seconds", "threads", "direct", "joined_at", "settings_version", "rewinds", "channel", "quiet_reactions", "reaction_limits")
    class AttributesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    FIRST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    FLOOR_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    UNREAD_FIELD_NUMBER: _ClassVar[int]
    MUTED_FIELD_NUMBER: _ClassVar[int]
    MUTED_UNTIL_FIELD_NUMBER: _ClassVar[int]
    PINNED_FIELD_NUMBER: _ClassVar[int]
    MARKED_UNREAD_FIELD_NUMBER: _ClassVar[int]
    HIDDEN_FIELD_NUMBER: _ClassVar[int]
    HIDDEN_BEFORE_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    ACTIVE_AT_FIELD_NUMBER: _ClassVar[int]
    PREVIEW_FIELD_NUMBER: _ClassVar[int]
    UNREAD_MENTIONS_FIELD_NUMBER: _ClassVar[int]
    NEXT_MENTION_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    NOTIFICATION_LEVEL_FIELD_NUMBER: _ClassVar[int]
    TIMER_SECONDS_FIELD_NUMBER: _ClassVar[int]
    THREADS_FIELD_NUMBER: _ClassVar[int]
    DIRECT_FIELD_NUMBER: _ClassVar[int]
    JOINED_AT_FIELD_NUMBER: _ClassVar[int]
    SETTINGS_VERSION_FIELD_NUMBER: _ClassVar[int]
    REWINDS_FIELD_NUMBER: _ClassVar[int]
    CHANNEL_FIELD_NUMBER: _ClassVar[int]
    QUIET_REACTIONS_FIELD_NUMBER: _ClassVar[int]
    REACTION_LIMITS_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    role: ParticipantRole
    first_seq_id: int
    last_seq_id: int
    read_seq_id: int
    floor_seq_id: int
    unread: int
    muted: bool
    muted_until: _timestamp_pb2.Timestamp
    pinned: bool
    marked_unread: bool
    hidden: bool
    hidden_before_seq_id: int
    attributes: _containers.ScalarMap[str, str]
    version: int
    active_at: _timestamp_pb2.Timestamp
    preview: Preview
    unread_mentions: int
    next_mention_seq_id: int
    digest: bytes
    notification_level: NotificationLevel
    timer_seconds: int
    threads: DialogThreads
    direct: bool
    joined_at: _timestamp_pb2.Timestamp
    settings_version: int
    rewinds: int
    channel: bool
    quiet_reactions: bool
    reaction_limits: ReactionLimits
    def __init__(self, timeline: _Optional[str] = ..., role: _Optional[_Union[ParticipantRole, str]] = ..., first_seq_id: _Optional[int] = ..., last_seq_id: _Optional[int] = ..., read_seq_id: _Optional[int] = ..., floor_seq_id: _Optional[int] = ..., unread: _Optional[int] = ..., muted: _Optional[bool] = ..., muted_until: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., pinned: _Optional[bool] = ..., marked_unread: _Optional[bool] = ..., hidden: _Optional[bool] = ..., hidden_before_seq_id: _Optional[int] = ..., attributes: _Optional[_Mapping[str, str]] = ..., version: _Optional[int] = ..., active_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., preview: _Optional[_Union[Preview, _Mapping]] = ..., unread_mentions: _Optional[int] = ..., next_mention_seq_id: _Optional[int] = ..., digest: _Optional[bytes] = ..., notification_level: _Optional[_Union[NotificationLevel, str]] = ..., timer_seconds: _Optional[int] = ..., threads: _Optional[_Union[DialogThreads, _Mapping]] = ..., direct: _Optional[bool] = ..., joined_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., settings_version: _Optional[int] = ..., rewinds: _Optional[int] = ..., channel: _Optional[bool] = ..., quiet_reactions: _Optional[bool] = ..., reaction_limits: _Optional[_Union[ReactionLimits, _Mapping]] = ...) -> None: ...

class UnreadTotals(_message.Message):
    __slots__ = ("unread", "badge", "unread_dialogs", "badge_dialogs", "mentions", "muted_mentions")
    UNREAD_FIELD_NUMBER: _ClassVar[int]
    BADGE_FIELD_NUMBER: _ClassVar[int]
    UNREAD_DIALOGS_FIELD_NUMBER: _ClassVar[int]
    BADGE_DIALOGS_FIELD_NUMBER: _ClassVar[int]
    MENTIONS_FIELD_NUMBER: _ClassVar[int]
    MUTED_MENTIONS_FIELD_NUMBER: _ClassVar[int]
    unread: int
    badge: int
    unread_dialogs: int
    badge_dialogs: int
    mentions: int
    muted_mentions: int
    def __init__(self, unread: _Optional[int] = ..., badge: _Optional[int] = ..., unread_dialogs: _Optional[int] = ..., badge_dialogs: _Optional[int] = ..., mentions: _Optional[int] = ..., muted_mentions: _Optional[int] = ...) -> None: ...

class DialogUpdate(_message.Message):
    __slots__ = ("timeline", "muted", "muted_until", "pinned", "marked_unread", "read_seq_id", "floor_seq_id", "hide_before_seq_id", "set_attributes", "remove_attributes", "read_tags", "main_read_seq_id", "notification_level", "follow_threads", "leave_threads", "removed_before_seq_id")
    class SetAttributesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    MUTED_FIELD_NUMBER: _ClassVar[int]
    MUTED_UNTIL_FIELD_NUMBER: _ClassVar[int]
    PINNED_FIELD_NUMBER: _ClassVar[int]
    MARKED_UNREAD_FIELD_NUMBER: _ClassVar[int]
    READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    FLOOR_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    HIDE_BEFORE_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    SET_ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    REMOVE_ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    READ_TAGS_FIELD_NUMBER: _ClassVar[int]
    MAIN_READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    NOTIFICATION_LEVEL_FIELD_NUMBER: _ClassVar[int]
    FOLLOW_THREADS_FIELD_NUMBER: _ClassVar[int]
    LEAVE_THREADS_FIELD_NUMBER: _ClassVar[int]
    REMOVED_BEFORE_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    muted: bool
    muted_until: _timestamp_pb2.Timestamp
    pinned: bool
    marked_unread: bool
    read_seq_id: int
    floor_seq_id: int
    hide_before_seq_id: int
    set_attributes: _containers.ScalarMap[str, str]
    remove_attributes: _containers.RepeatedScalarFieldContainer[str]
    read_tags: _containers.RepeatedCompositeFieldContainer[TagMark]
    main_read_seq_id: int
    notification_level: NotificationLevel
    follow_threads: _containers.RepeatedScalarFieldContainer[int]
    leave_threads: _containers.RepeatedScalarFieldContainer[int]
    removed_before_seq_id: int
    def __init__(self, timeline: _Optional[str] = ..., muted: _Optional[bool] = ..., muted_until: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., pinned: _Optional[bool] = ..., marked_unread: _Optional[bool] = ..., read_seq_id: _Optional[int] = ..., floor_seq_id: _Optional[int] = ..., hide_before_seq_id: _Optional[int] = ..., set_attributes: _Optional[_Mapping[str, str]] = ..., remove_attributes: _Optional[_Iterable[str]] = ..., read_tags: _Optional[_Iterable[_Union[TagMark, _Mapping]]] = ..., main_read_seq_id: _Optional[int] = ..., notification_level: _Optional[_Union[NotificationLevel, str]] = ..., follow_threads: _Optional[_Iterable[int]] = ..., leave_threads: _Optional[_Iterable[int]] = ..., removed_before_seq_id: _Optional[int] = ...) -> None: ...

class UpdateDialogsRequest(_message.Message):
    __slots__ = ("user", "updates", "partial_success")
    USER_FIELD_NUMBER: _ClassVar[int]
    UPDATES_FIELD_NUMBER: _ClassVar[int]
    PARTIAL_SUCCESS_FIELD_NUMBER: _ClassVar[int]
    user: str
    updates: _containers.RepeatedCompositeFieldContainer[DialogUpdate]
    partial_success: bool
    def __init__(self, user: _Optional[str] = ..., updates: _Optional[_Iterable[_Union[DialogUpdate, _Mapping]]] = ..., partial_success: _Optional[bool] = ...) -> None: ...

class UpdateDialogsResponse(_message.Message):
    __slots__ = ("failed", "position", "version")
    FAILED_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    failed: _containers.RepeatedCompositeFieldContainer[TimelineError]
    position: bytes
    version: int
    def __init__(self, failed: _Optional[_Iterable[_Union[TimelineError, _Mapping]]] = ..., position: _Optional[bytes] = ..., version: _Optional[int] = ...) -> None: ...

class ListDialogsRequest(_message.Message):
    __slots__ = ("user", "prefix", "page_size", "page_token", "consistency", "with_previews", "max_bytes", "with_hidden")
    USER_FIELD_NUMBER: _ClassVar[int]
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    WITH_PREVIEWS_FIELD_NUMBER: _ClassVar[int]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    WITH_HIDDEN_FIELD_NUMBER: _ClassVar[int]
    user: str
    prefix: str
    page_size: int
    page_token: str
    consistency: Consistency
    with_previews: bool
    max_bytes: int
    with_hidden: bool
    def __init__(self, user: _Optional[str] = ..., prefix: _Optional[str] = ..., page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ..., with_previews: _Optional[bool] = ..., max_bytes: _Optional[int] = ..., with_hidden: _Optional[bool] = ...) -> None: ...

class ListDialogsResponse(_message.Message):
    __slots__ = ("dialogs", "totals", "next_page_token", "position", "applied_index", "history")
    DIALOGS_FIELD_NUMBER: _ClassVar[int]
    TOTALS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    HISTORY_FIELD_NUMBER: _ClassVar[int]
    dialogs: _containers.RepeatedCompositeFieldContainer[Dialog]
    totals: UnreadTotals
    next_page_token: str
    position: bytes
    applied_index: int
    history: History
    def __init__(self, dialogs: _Optional[_Iterable[_Union[Dialog, _Mapping]]] = ..., totals: _Optional[_Union[UnreadTotals, _Mapping]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ..., history: _Optional[_Union[History, _Mapping]] = ...) -> None: ...

class SyncDialogsRequest(_message.Message):
    __slots__ = ("user", "prefix", "sync_token", "consistency", "with_previews", "max_bytes")
    USER_FIELD_NUMBER: _ClassVar[int]
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    SYNC_TOKEN_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    WITH_PREVIEWS_FIELD_NUMBER: _ClassVar[int]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    user: str
    prefix: str
    sync_token: str
    consistency: Consistency
    with_previews: bool
    max_bytes: int
    def __init__(self, user: _Optional[str] = ..., prefix: _Optional[str] = ..., sync_token: _Optional[str] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ..., with_previews: _Optional[bool] = ..., max_bytes: _Optional[int] = ...) -> None: ...

class SyncDialogsResponse(_message.Message):
    __slots__ = ("dialogs", "removed", "from_start", "has_more", "sync_token", "totals", "position", "applied_index", "history", "blocks_version")
    DIALOGS_FIELD_NUMBER: _ClassVar[int]
    REMOVED_FIELD_NUMBER: _ClassVar[int]
    FROM_START_FIELD_NUMBER: _ClassVar[int]
    HAS_MORE_FIELD_NUMBER: _ClassVar[int]
    SYNC_TOKEN_FIELD_NUMBER: _ClassVar[int]
    TOTALS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    HISTORY_FIELD_NUMBER: _ClassVar[int]
    BLOCKS_VERSION_FIELD_NUMBER: _ClassVar[int]
    dialogs: _containers.RepeatedCompositeFieldContainer[Dialog]
    removed: _containers.RepeatedScalarFieldContainer[str]
    from_start: bool
    has_more: bool
    sync_token: str
    totals: UnreadTotals
    position: bytes
    applied_index: int
    history: History
    blocks_version: int
    def __init__(self, dialogs: _Optional[_Iterable[_Union[Dialog, _Mapping]]] = ..., removed: _Optional[_Iterable[str]] = ..., from_start: _Optional[bool] = ..., has_more: _Optional[bool] = ..., sync_token: _Optional[str] = ..., totals: _Optional[_Union[UnreadTotals, _Mapping]] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ..., history: _Optional[_Union[History, _Mapping]] = ..., blocks_version: _Optional[int] = ...) -> None: ...

class GetUnreadRequest(_message.Message):
    __slots__ = ("users", "prefix", "consistency")
    USERS_FIELD_NUMBER: _ClassVar[int]
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    users: _containers.RepeatedCompositeFieldContainer[UnreadQuery]
    prefix: str
    consistency: Consistency
    def __init__(self, users: _Optional[_Iterable[_Union[UnreadQuery, _Mapping]]] = ..., prefix: _Optional[str] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ...) -> None: ...

class UnreadQuery(_message.Message):
    __slots__ = ("user", "timelines", "without_totals", "with_stored", "messages")
    USER_FIELD_NUMBER: _ClassVar[int]
    TIMELINES_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_TOTALS_FIELD_NUMBER: _ClassVar[int]
    WITH_STORED_FIELD_NUMBER: _ClassVar[int]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    user: str
    timelines: _containers.RepeatedScalarFieldContainer[str]
    without_totals: bool
    with_stored: bool
    messages: _containers.RepeatedCompositeFieldContainer[MessagePlace]
    def __init__(self, user: _Optional[str] = ..., timelines: _Optional[_Iterable[str]] = ..., without_totals: _Optional[bool] = ..., with_stored: _Optional[bool] = ..., messages: _Optional[_Iterable[_Union[MessagePlace, _Mapping]]] = ...) -> None: ...

class GetUnreadResponse(_message.Message):
    __slots__ = ("users", "position", "applied_index", "history", "knows_messages")
    USERS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    HISTORY_FIELD_NUMBER: _ClassVar[int]
    KNOWS_MESSAGES_FIELD_NUMBER: _ClassVar[int]
    users: _containers.RepeatedCompositeFieldContainer[UserUnread]
    position: bytes
    applied_index: int
    history: History
    knows_messages: bool
    def __init__(self, users: _Optional[_Iterable[_Union[UserUnread, _Mapping]]] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ..., history: _Optional[_Union[History, _Mapping]] = ..., knows_messages: _Optional[bool] = ...) -> None: ...

class UserUnread(_message.Message):
    __slots__ = ("user", "totals", "timelines", "messages")
    USER_FIELD_NUMBER: _ClassVar[int]
    TOTALS_FIELD_NUMBER: _ClassVar[int]
    TIMELINES_FIELD_NUMBER: _ClassVar[int]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    user: str
    totals: UnreadTotals
    timelines: _containers.RepeatedCompositeFieldContainer[Progress]
    messages: _containers.RepeatedScalarFieldContainer[Attention]
    def __init__(self, user: _Optional[str] = ..., totals: _Optional[_Union[UnreadTotals, _Mapping]] = ..., timelines: _Optional[_Iterable[_Union[Progress, _Mapping]]] = ..., messages: _Optional[_Iterable[_Union[Attention, str]]] = ...) -> None: ...

class Progress(_message.Message):
    __slots__ = ("timeline", "missing", "listed", "outsider", "visible_seq_id", "last_seq_id", "read_seq_id", "unread", "muted", "stored_seq_id", "unread_mentions", "next_mention_seq_id", "notification_level", "collapsed_threads")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    MISSING_FIELD_NUMBER: _ClassVar[int]
    LISTED_FIELD_NUMBER: _ClassVar[int]
    OUTSIDER_FIELD_NUMBER: _ClassVar[int]
    VISIBLE_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    UNREAD_FIELD_NUMBER: _ClassVar[int]
    MUTED_FIELD_NUMBER: _ClassVar[int]
    STORED_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    UNREAD_MENTIONS_FIELD_NUMBER: _ClassVar[int]
    NEXT_MENTION_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    NOTIFICATION_LEVEL_FIELD_NUMBER: _ClassVar[int]
    COLLAPSED_THREADS_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    missing: bool
    listed: bool
    outsider: bool
    visible_seq_id: int
    last_seq_id: int
    read_seq_id: int
    unread: int
    muted: bool
    stored_seq_id: int
    unread_mentions: int
    next_mention_seq_id: int
    notification_level: NotificationLevel
    collapsed_threads: bool
    def __init__(self, timeline: _Optional[str] = ..., missing: _Optional[bool] = ..., listed: _Optional[bool] = ..., outsider: _Optional[bool] = ..., visible_seq_id: _Optional[int] = ..., last_seq_id: _Optional[int] = ..., read_seq_id: _Optional[int] = ..., unread: _Optional[int] = ..., muted: _Optional[bool] = ..., stored_seq_id: _Optional[int] = ..., unread_mentions: _Optional[int] = ..., next_mention_seq_id: _Optional[int] = ..., notification_level: _Optional[_Union[NotificationLevel, str]] = ..., collapsed_threads: _Optional[bool] = ...) -> None: ...

class DialogChange(_message.Message):
    __slots__ = ("user",)
    USER_FIELD_NUMBER: _ClassVar[int]
    user: str
    def __init__(self, user: _Optional[str] = ...) -> None: ...

class CountTagsRequest(_message.Message):
    __slots__ = ("timeline", "reader", "tags", "seq_ids", "consistency")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    READER_FIELD_NUMBER: _ClassVar[int]
    TAGS_FIELD_NUMBER: _ClassVar[int]
    SEQ_IDS_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    reader: str
    tags: _containers.RepeatedScalarFieldContainer[str]
    seq_ids: _containers.RepeatedScalarFieldContainer[int]
    consistency: Consistency
    def __init__(self, timeline: _Optional[str] = ..., reader: _Optional[str] = ..., tags: _Optional[_Iterable[str]] = ..., seq_ids: _Optional[_Iterable[int]] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ...) -> None: ...

class CountTagsResponse(_message.Message):
    __slots__ = ("counts", "summaries", "last_seq_id", "position", "applied_index")
    COUNTS_FIELD_NUMBER: _ClassVar[int]
    SUMMARIES_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    counts: _containers.RepeatedCompositeFieldContainer[TagCount]
    summaries: _containers.RepeatedCompositeFieldContainer[MessageSummary]
    last_seq_id: int
    position: bytes
    applied_index: int
    def __init__(self, counts: _Optional[_Iterable[_Union[TagCount, _Mapping]]] = ..., summaries: _Optional[_Iterable[_Union[MessageSummary, _Mapping]]] = ..., last_seq_id: _Optional[int] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ...) -> None: ...

class TagCount(_message.Message):
    __slots__ = ("tag", "count", "last_seq_id", "read_seq_id", "unread", "first_unread_seq_id")
    TAG_FIELD_NUMBER: _ClassVar[int]
    COUNT_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    UNREAD_FIELD_NUMBER: _ClassVar[int]
    FIRST_UNREAD_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    tag: str
    count: int
    last_seq_id: int
    read_seq_id: int
    unread: int
    first_unread_seq_id: int
    def __init__(self, tag: _Optional[str] = ..., count: _Optional[int] = ..., last_seq_id: _Optional[int] = ..., read_seq_id: _Optional[int] = ..., unread: _Optional[int] = ..., first_unread_seq_id: _Optional[int] = ...) -> None: ...

class MessageSummary(_message.Message):
    __slots__ = ("seq_id", "reactions", "replies", "following")
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    REACTIONS_FIELD_NUMBER: _ClassVar[int]
    REPLIES_FIELD_NUMBER: _ClassVar[int]
    FOLLOWING_FIELD_NUMBER: _ClassVar[int]
    seq_id: int
    reactions: _containers.RepeatedCompositeFieldContainer[ReactionCount]
    replies: TagCount
    following: bool
    def __init__(self, seq_id: _Optional[int] = ..., reactions: _Optional[_Iterable[_Union[ReactionCount, _Mapping]]] = ..., replies: _Optional[_Union[TagCount, _Mapping]] = ..., following: _Optional[bool] = ...) -> None: ...

class ReactionCount(_message.Message):
    __slots__ = ("key", "count", "own")
    KEY_FIELD_NUMBER: _ClassVar[int]
    COUNT_FIELD_NUMBER: _ClassVar[int]
    OWN_FIELD_NUMBER: _ClassVar[int]
    key: str
    count: int
    own: bool
    def __init__(self, key: _Optional[str] = ..., count: _Optional[int] = ..., own: _Optional[bool] = ...) -> None: ...

class TagMark(_message.Message):
    __slots__ = ("tag", "read_seq_id")
    TAG_FIELD_NUMBER: _ClassVar[int]
    READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    tag: str
    read_seq_id: int
    def __init__(self, tag: _Optional[str] = ..., read_seq_id: _Optional[int] = ...) -> None: ...

class MessagePlace(_message.Message):
    __slots__ = ("timeline", "seq_id")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    seq_id: int
    def __init__(self, timeline: _Optional[str] = ..., seq_id: _Optional[int] = ...) -> None: ...

class DialogThreads(_message.Message):
    __slots__ = ("unread", "unread_mentions", "read_seq_id", "count", "latest")
    UNREAD_FIELD_NUMBER: _ClassVar[int]
    UNREAD_MENTIONS_FIELD_NUMBER: _ClassVar[int]
    READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    COUNT_FIELD_NUMBER: _ClassVar[int]
    LATEST_FIELD_NUMBER: _ClassVar[int]
    unread: int
    unread_mentions: int
    read_seq_id: int
    count: int
    latest: _containers.RepeatedCompositeFieldContainer[Thread]
    def __init__(self, unread: _Optional[int] = ..., unread_mentions: _Optional[int] = ..., read_seq_id: _Optional[int] = ..., count: _Optional[int] = ..., latest: _Optional[_Iterable[_Union[Thread, _Mapping]]] = ...) -> None: ...

class Thread(_message.Message):
    __slots__ = ("timeline", "root_seq_id", "unread", "unread_mentions", "first_unread_seq_id", "last_seq_id", "active_at", "root", "read_seq_id", "following", "left", "next_mention_seq_id")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    ROOT_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    UNREAD_FIELD_NUMBER: _ClassVar[int]
    UNREAD_MENTIONS_FIELD_NUMBER: _ClassVar[int]
    FIRST_UNREAD_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    ACTIVE_AT_FIELD_NUMBER: _ClassVar[int]
    ROOT_FIELD_NUMBER: _ClassVar[int]
    READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    FOLLOWING_FIELD_NUMBER: _ClassVar[int]
    LEFT_FIELD_NUMBER: _ClassVar[int]
    NEXT_MENTION_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    root_seq_id: int
    unread: int
    unread_mentions: int
    first_unread_seq_id: int
    last_seq_id: int
    active_at: _timestamp_pb2.Timestamp
    root: Message
    read_seq_id: int
    following: bool
    left: bool
    next_mention_seq_id: int
    def __init__(self, timeline: _Optional[str] = ..., root_seq_id: _Optional[int] = ..., unread: _Optional[int] = ..., unread_mentions: _Optional[int] = ..., first_unread_seq_id: _Optional[int] = ..., last_seq_id: _Optional[int] = ..., active_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., root: _Optional[_Union[Message, _Mapping]] = ..., read_seq_id: _Optional[int] = ..., following: _Optional[bool] = ..., left: _Optional[bool] = ..., next_mention_seq_id: _Optional[int] = ...) -> None: ...

class ListThreadsRequest(_message.Message):
    __slots__ = ("user", "prefix", "timeline", "page_size", "page_token", "consistency", "with_previews", "max_bytes", "all")
    USER_FIELD_NUMBER: _ClassVar[int]
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    WITH_PREVIEWS_FIELD_NUMBER: _ClassVar[int]
    MAX_BYTES_FIELD_NUMBER: _ClassVar[int]
    ALL_FIELD_NUMBER: _ClassVar[int]
    user: str
    prefix: str
    timeline: str
    page_size: int
    page_token: str
    consistency: Consistency
    with_previews: bool
    max_bytes: int
    all: bool
    def __init__(self, user: _Optional[str] = ..., prefix: _Optional[str] = ..., timeline: _Optional[str] = ..., page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ..., with_previews: _Optional[bool] = ..., max_bytes: _Optional[int] = ..., all: _Optional[bool] = ...) -> None: ...

class ListThreadsResponse(_message.Message):
    __slots__ = ("threads", "next_page_token", "position", "applied_index")
    THREADS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    threads: _containers.RepeatedCompositeFieldContainer[Thread]
    next_page_token: str
    position: bytes
    applied_index: int
    def __init__(self, threads: _Optional[_Iterable[_Union[Thread, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ...) -> None: ...

class UpdateBlocksRequest(_message.Message):
    __slots__ = ("user", "block", "unblock")
    USER_FIELD_NUMBER: _ClassVar[int]
    BLOCK_FIELD_NUMBER: _ClassVar[int]
    UNBLOCK_FIELD_NUMBER: _ClassVar[int]
    user: str
    block: _containers.RepeatedScalarFieldContainer[str]
    unblock: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, user: _Optional[str] = ..., block: _Optional[_Iterable[str]] = ..., unblock: _Optional[_Iterable[str]] = ...) -> None: ...

class UpdateBlocksResponse(_message.Message):
    __slots__ = ("position", "applied_index")
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    position: bytes
    applied_index: int
    def __init__(self, position: _Optional[bytes] = ..., applied_index: _Optional[int] = ...) -> None: ...

class ListBlocksRequest(_message.Message):
    __slots__ = ("user", "consistency")
    USER_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    user: str
    consistency: Consistency
    def __init__(self, user: _Optional[str] = ..., consistency: _Optional[_Union[Consistency, _Mapping]] = ...) -> None: ...

class ListBlocksResponse(_message.Message):
    __slots__ = ("users", "version", "position", "applied_index")
    USERS_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    users: _containers.RepeatedScalarFieldContainer[str]
    version: int
    position: bytes
    applied_index: int
    def __init__(self, users: _Optional[_Iterable[str]] = ..., version: _Optional[int] = ..., position: _Optional[bytes] = ..., applied_index: _Optional[int] = ...) -> None: ...
