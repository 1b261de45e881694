import datetime

from google.protobuf import timestamp_pb2 as _timestamp_pb2
from tidemark.v1 import http_pb2 as _http_pb2
from tidemark.v1 import search_pb2 as _search_pb2
from tidemark.v1 import sessions_pb2 as _sessions_pb2
from tidemark.v1 import timeline_pb2 as _timeline_pb2
from tidemark.v1 import timeline_pb2 as _timeline_pb2_1
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from collections.abc import Iterable as _Iterable, Mapping as _Mapping
from typing import ClassVar as _ClassVar, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class DeviceFrame(_message.Message):
    __slots__ = ("id", "hello", "ping", "renew", "subscribe", "unsubscribe", "append", "ack", "sync", "revise", "read", "verify", "list_cursors", "signal", "watch", "set_participants", "list_participants", "update_dialogs", "list_dialogs", "sync_dialogs", "count_tags", "open", "list_threads", "update_blocks", "list_blocks", "search", "checkpoint", "accept_withheld", "frames", "report", "history", "after", "accept_echo", "accept_hash")
    ID_FIELD_NUMBER: _ClassVar[int]
    HELLO_FIELD_NUMBER: _ClassVar[int]
    PING_FIELD_NUMBER: _ClassVar[int]
    RENEW_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIBE_FIELD_NUMBER: _ClassVar[int]
    UNSUBSCRIBE_FIELD_NUMBER: _ClassVar[int]
    APPEND_FIELD_NUMBER: _ClassVar[int]
    ACK_FIELD_NUMBER: _ClassVar[int]
    SYNC_FIELD_NUMBER: _ClassVar[int]
    REVISE_FIELD_NUMBER: _ClassVar[int]
    READ_FIELD_NUMBER: _ClassVar[int]
    VERIFY_FIELD_NUMBER: _ClassVar[int]
    LIST_CURSORS_FIELD_NUMBER: _ClassVar[int]
    SIGNAL_FIELD_NUMBER: _ClassVar[int]
    WATCH_FIELD_NUMBER: _ClassVar[int]
    SET_PARTICIPANTS_FIELD_NUMBER: _ClassVar[int]
    LIST_PARTICIPANTS_FIELD_NUMBER: _ClassVar[int]
    UPDATE_DIALOGS_FIELD_NUMBER: _ClassVar[int]
    LIST_DIALOGS_FIELD_NUMBER: _ClassVar[int]
    SYNC_DIALOGS_FIELD_NUMBER: _ClassVar[int]
    COUNT_TAGS_FIELD_NUMBER: _ClassVar[int]
    OPEN_FIELD_NUMBER: _ClassVar[int]
    LIST_THREADS_FIELD_NUMBER: _ClassVar[int]
    UPDATE_BLOCKS_FIELD_NUMBER: _ClassVar[int]
    LIST_BLOCKS_FIELD_NUMBER: _ClassVar[int]
    SEARCH_FIELD_NUMBER: _ClassVar[int]
    CHECKPOINT_FIELD_NUMBER: _ClassVar[int]
    ACCEPT_WITHHELD_FIELD_NUMBER: _ClassVar[int]
    FRAMES_FIELD_NUMBER: _ClassVar[int]
    REPORT_FIELD_NUMBER: _ClassVar[int]
    HISTORY_FIELD_NUMBER: _ClassVar[int]
    AFTER_FIELD_NUMBER: _ClassVar[int]
    ACCEPT_ECHO_FIELD_NUMBER: _ClassVar[int]
    ACCEPT_HASH_FIELD_NUMBER: _ClassVar[int]
    id: int
    hello: Hello
    ping: Ping
    renew: str
    subscribe: Subscribe
    unsubscribe: str
    append: _timeline_pb2_1.AppendRequest
    ack: _timeline_pb2_1.AckRequest
    sync: _timeline_pb2_1.SyncRequest
    revise: _timeline_pb2_1.ReviseRequest
    read: _timeline_pb2_1.ReadRequest
    verify: _timeline_pb2_1.VerifyRequest
    list_cursors: _timeline_pb2_1.ListCursorsRequest
    signal: _sessions_pb2.SignalRequest
    watch: Watch
    set_participants: _timeline_pb2_1.SetParticipantsRequest
    list_participants: _timeline_pb2_1.ListParticipantsRequest
    update_dialogs: _timeline_pb2_1.UpdateDialogsRequest
    list_dialogs: _timeline_pb2_1.ListDialogsRequest
    sync_dialogs: _timeline_pb2_1.SyncDialogsRequest
    count_tags: _timeline_pb2_1.CountTagsRequest
    open: Open
    list_threads: _timeline_pb2_1.ListThreadsRequest
    update_blocks: _timeline_pb2_1.UpdateBlocksRequest
    list_blocks: _timeline_pb2_1.ListBlocksRequest
    search: _search_pb2.SearchRequest
    checkpoint: int
    accept_withheld: bool
    frames: _containers.RepeatedCompositeFieldContainer[DeviceFrame]
    report: Report
    history: _timeline_pb2_1.History
    after: int
    accept_echo: bool
    accept_hash: bool
    def __init__(self, id: _Optional[int] = ..., hello: _Optional[_Union[Hello, _Mapping]] = ..., ping: _Optional[_Union[Ping, _Mapping]] = ..., renew: _Optional[str] = ..., subscribe: _Optional[_Union[Subscribe, _Mapping]] = ..., unsubscribe: _Optional[str] = ..., append: _Optional[_Union[_timeline_pb2_1.AppendRequest, _Mapping]] = ..., ack: _Optional[_Union[_timeline_pb2_1.AckRequest, _Mapping]] = ..., sync: _Optional[_Union[_timeline_pb2_1.SyncRequest, _Mapping]] = ..., revise: _Optional[_Union[_timeline_pb2_1.ReviseRequest, _Mapping]] = ..., read: _Optional[_Union[_timeline_pb2_1.ReadRequest, _Mapping]] = ..., verify: _Optional[_Union[_timeline_pb2_1.VerifyRequest, _Mapping]] = ..., list_cursors: _Optional[_Union[_timeline_pb2_1.ListCursorsRequest, _Mapping]] = ..., signal: _Optional[_Union[_sessions_pb2.SignalRequest, _Mapping]] = ..., watch: _Optional[_Union[Watch, _Mapping]] = ..., set_participants: _Optional[_Union[_timeline_pb2_1.SetParticipantsRequest, _Mapping]] = ..., list_participants: _Optional[_Union[_timeline_pb2_1.ListParticipantsRequest, _Mapping]] = ..., update_dialogs: _Optional[_Union[_timeline_pb2_1.UpdateDialogsRequest, _Mapping]] = ..., list_dialogs: _Optional[_Union[_timeline_pb2_1.ListDialogsRequest, _Mapping]] = ..., sync_dialogs: _Optional[_Union[_timeline_pb2_1.SyncDialogsRequest, _Mapping]] = ..., count_tags: _Optional[_Union[_timeline_pb2_1.CountTagsRequest, _Mapping]] = ..., open: _Optional[_Union[Open, _Mapping]] = ..., list_threads: _Optional[_Union[_timeline_pb2_1.ListThreadsRequest, _Mapping]] = ..., update_blocks: _Optional[_Union[_timeline_pb2_1.UpdateBlocksRequest, _Mapping]] = ..., list_blocks: _Optional[_Union[_timeline_pb2_1.ListBlocksRequest, _Mapping]] = ..., search: _Optional[_Union[_search_pb2.SearchRequest, _Mapping]] = ..., checkpoint: _Optional[int] = ..., accept_withheld: _Optional[bool] = ..., frames: _Optional[_Iterable[_Union[DeviceFrame, _Mapping]]] = ..., report: _Optional[_Union[Report, _Mapping]] = ..., history: _Optional[_Union[_timeline_pb2_1.History, _Mapping]] = ..., after: _Optional[int] = ..., accept_echo: _Optional[bool] = ..., accept_hash: _Optional[bool] = ...) -> None: ...

class Open(_message.Message):
    __slots__ = ("follow", "close")
    FOLLOW_FIELD_NUMBER: _ClassVar[int]
    CLOSE_FIELD_NUMBER: _ClassVar[int]
    follow: Follow
    close: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, follow: _Optional[_Union[Follow, _Mapping]] = ..., close: _Optional[_Iterable[str]] = ...) -> None: ...

class Opened(_message.Message):
    __slots__ = ("marks", "next_page_token", "receipt_counts")
    MARKS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    RECEIPT_COUNTS_FIELD_NUMBER: _ClassVar[int]
    marks: _containers.RepeatedCompositeFieldContainer[_sessions_pb2.Receipt]
    next_page_token: str
    receipt_counts: _timeline_pb2_1.ReceiptCounts
    def __init__(self, marks: _Optional[_Iterable[_Union[_sessions_pb2.Receipt, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., receipt_counts: _Optional[_Union[_timeline_pb2_1.ReceiptCounts, _Mapping]] = ...) -> None: ...

class Report(_message.Message):
    __slots__ = ("number", "marks")
    NUMBER_FIELD_NUMBER: _ClassVar[int]
    MARKS_FIELD_NUMBER: _ClassVar[int]
    number: int
    marks: _containers.RepeatedCompositeFieldContainer[Mark]
    def __init__(self, number: _Optional[int] = ..., marks: _Optional[_Iterable[_Union[Mark, _Mapping]]] = ...) -> None: ...

class Mark(_message.Message):
    __slots__ = ("timeline", "stored_seq_id", "read_seq_id", "main_read_seq_id")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    STORED_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    MAIN_READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    stored_seq_id: int
    read_seq_id: int
    main_read_seq_id: int
    def __init__(self, timeline: _Optional[str] = ..., stored_seq_id: _Optional[int] = ..., read_seq_id: _Optional[int] = ..., main_read_seq_id: _Optional[int] = ...) -> None: ...

class ReportFailed(_message.Message):
    __slots__ = ("number", "problem", "stored", "read")
    NUMBER_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    STORED_FIELD_NUMBER: _ClassVar[int]
    READ_FIELD_NUMBER: _ClassVar[int]
    number: int
    problem: _http_pb2.Problem
    stored: _containers.RepeatedCompositeFieldContainer[_timeline_pb2_1.TimelineError]
    read: _containers.RepeatedCompositeFieldContainer[_timeline_pb2_1.TimelineError]
    def __init__(self, number: _Optional[int] = ..., problem: _Optional[_Union[_http_pb2.Problem, _Mapping]] = ..., stored: _Optional[_Iterable[_Union[_timeline_pb2_1.TimelineError, _Mapping]]] = ..., read: _Optional[_Iterable[_Union[_timeline_pb2_1.TimelineError, _Mapping]]] = ...) -> None: ...

class Echo(_message.Message):
    __slots__ = ("inbox_seq_id", "inbox_digest", "inbox_server_time", "silent", "expires_at", "thread_seq_id")
    INBOX_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    INBOX_DIGEST_FIELD_NUMBER: _ClassVar[int]
    INBOX_SERVER_TIME_FIELD_NUMBER: _ClassVar[int]
    SILENT_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_FIELD_NUMBER: _ClassVar[int]
    THREAD_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    inbox_seq_id: int
    inbox_digest: bytes
    inbox_server_time: _timestamp_pb2.Timestamp
    silent: bool
    expires_at: _timestamp_pb2.Timestamp
    thread_seq_id: int
    def __init__(self, inbox_seq_id: _Optional[int] = ..., inbox_digest: _Optional[bytes] = ..., inbox_server_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., silent: _Optional[bool] = ..., expires_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., thread_seq_id: _Optional[int] = ...) -> None: ...

class Hello(_message.Message):
    __slots__ = ("token", "user", "device", "subscribe", "app_version", "announce_large")
    TOKEN_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    DEVICE_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIBE_FIELD_NUMBER: _ClassVar[int]
    APP_VERSION_FIELD_NUMBER: _ClassVar[int]
    ANNOUNCE_LARGE_FIELD_NUMBER: _ClassVar[int]
    token: str
    user: str
    device: str
    subscribe: _containers.RepeatedCompositeFieldContainer[Follow]
    app_version: str
    announce_large: bool
    def __init__(self, token: _Optional[str] = ..., user: _Optional[str] = ..., device: _Optional[str] = ..., subscribe: _Optional[_Iterable[_Union[Follow, _Mapping]]] = ..., app_version: _Optional[str] = ..., announce_large: _Optional[bool] = ...) -> None: ...

class Watch(_message.Message):
    __slots__ = ("presence", "receipts", "merge_receipts")
    PRESENCE_FIELD_NUMBER: _ClassVar[int]
    RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    MERGE_RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    presence: _containers.RepeatedScalarFieldContainer[str]
    receipts: _containers.RepeatedScalarFieldContainer[str]
    merge_receipts: bool
    def __init__(self, presence: _Optional[_Iterable[str]] = ..., receipts: _Optional[_Iterable[str]] = ..., merge_receipts: _Optional[bool] = ...) -> None: ...

class Ping(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class Subscribe(_message.Message):
    __slots__ = ("timelines",)
    TIMELINES_FIELD_NUMBER: _ClassVar[int]
    timelines: _containers.RepeatedCompositeFieldContainer[Follow]
    def __init__(self, timelines: _Optional[_Iterable[_Union[Follow, _Mapping]]] = ...) -> None: ...

class Follow(_message.Message):
    __slots__ = ("timeline", "after_seq_id", "digest", "newest", "without_reactions", "background")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    AFTER_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    NEWEST_FIELD_NUMBER: _ClassVar[int]
    WITHOUT_REACTIONS_FIELD_NUMBER: _ClassVar[int]
    BACKGROUND_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    after_seq_id: int
    digest: bytes
    newest: bool
    without_reactions: bool
    background: bool
    def __init__(self, timeline: _Optional[str] = ..., after_seq_id: _Optional[int] = ..., digest: _Optional[bytes] = ..., newest: _Optional[bool] = ..., without_reactions: _Optional[bool] = ..., background: _Optional[bool] = ...) -> None: ...

class Reacted(_message.Message):
    __slots__ = ("timeline", "last_seq_id", "summaries", "incomplete")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    SUMMARIES_FIELD_NUMBER: _ClassVar[int]
    INCOMPLETE_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    last_seq_id: int
    summaries: _containers.RepeatedCompositeFieldContainer[_timeline_pb2_1.MessageSummary]
    incomplete: bool
    def __init__(self, timeline: _Optional[str] = ..., last_seq_id: _Optional[int] = ..., summaries: _Optional[_Iterable[_Union[_timeline_pb2_1.MessageSummary, _Mapping]]] = ..., incomplete: _Optional[bool] = ...) -> None: ...

class GatewayFrame(_message.Message):
    __slots__ = ("id", "welcome", "pong", "done", "problem", "append", "ack", "sync", "revise", "read", "verify", "list_cursors", "signalled", "set_participants", "list_participants", "update_dialogs", "list_dialogs", "sync_dialogs", "count_tags", "opened", "list_threads", "update_blocks", "list_blocks", "search", "messages", "caught_up", "head", "trimmed", "ended", "goodbye", "signal", "receipt", "presence", "receipts", "dialogs_changed", "report_failed", "confirmed", "coming_bytes", "reacted", "receipt_counts", "checkpoint", "frames", "echo", "participants_hash")
    ID_FIELD_NUMBER: _ClassVar[int]
    WELCOME_FIELD_NUMBER: _ClassVar[int]
    PONG_FIELD_NUMBER: _ClassVar[int]
    DONE_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    APPEND_FIELD_NUMBER: _ClassVar[int]
    ACK_FIELD_NUMBER: _ClassVar[int]
    SYNC_FIELD_NUMBER: _ClassVar[int]
    REVISE_FIELD_NUMBER: _ClassVar[int]
    READ_FIELD_NUMBER: _ClassVar[int]
    VERIFY_FIELD_NUMBER: _ClassVar[int]
    LIST_CURSORS_FIELD_NUMBER: _ClassVar[int]
    SIGNALLED_FIELD_NUMBER: _ClassVar[int]
    SET_PARTICIPANTS_FIELD_NUMBER: _ClassVar[int]
    LIST_PARTICIPANTS_FIELD_NUMBER: _ClassVar[int]
    UPDATE_DIALOGS_FIELD_NUMBER: _ClassVar[int]
    LIST_DIALOGS_FIELD_NUMBER: _ClassVar[int]
    SYNC_DIALOGS_FIELD_NUMBER: _ClassVar[int]
    COUNT_TAGS_FIELD_NUMBER: _ClassVar[int]
    OPENED_FIELD_NUMBER: _ClassVar[int]
    LIST_THREADS_FIELD_NUMBER: _ClassVar[int]
    UPDATE_BLOCKS_FIELD_NUMBER: _ClassVar[int]
    LIST_BLOCKS_FIELD_NUMBER: _ClassVar[int]
    SEARCH_FIELD_NUMBER: _ClassVar[int]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    CAUGHT_UP_FIELD_NUMBER: _ClassVar[int]
    HEAD_FIELD_NUMBER: _ClassVar[int]
    TRIMMED_FIELD_NUMBER: _ClassVar[int]
    ENDED_FIELD_NUMBER: _ClassVar[int]
    GOODBYE_FIELD_NUMBER: _ClassVar[int]
    SIGNAL_FIELD_NUMBER: _ClassVar[int]
    RECEIPT_FIELD_NUMBER: _ClassVar[int]
    PRESENCE_FIELD_NUMBER: _ClassVar[int]
    RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    DIALOGS_CHANGED_FIELD_NUMBER: _ClassVar[int]
    REPORT_FAILED_FIELD_NUMBER: _ClassVar[int]
    CONFIRMED_FIELD_NUMBER: _ClassVar[int]
    COMING_BYTES_FIELD_NUMBER: _ClassVar[int]
    REACTED_FIELD_NUMBER: _ClassVar[int]
    RECEIPT_COUNTS_FIELD_NUMBER: _ClassVar[int]
    CHECKPOINT_FIELD_NUMBER: _ClassVar[int]
    FRAMES_FIELD_NUMBER: _ClassVar[int]
    ECHO_FIELD_NUMBER: _ClassVar[int]
    PARTICIPANTS_HASH_FIELD_NUMBER: _ClassVar[int]
    id: int
    welcome: Welcome
    pong: Pong
    done: Done
    problem: _http_pb2.Problem
    append: _timeline_pb2_1.AppendResponse
    ack: _timeline_pb2_1.AckResponse
    sync: _timeline_pb2_1.SyncResponse
    revise: _timeline_pb2_1.ReviseResponse
    read: _timeline_pb2_1.ReadResponse
    verify: _timeline_pb2_1.VerifyResponse
    list_cursors: _timeline_pb2_1.ListCursorsResponse
    signalled: _sessions_pb2.SignalResponse
    set_participants: _timeline_pb2_1.SetParticipantsResponse
    list_participants: _timeline_pb2_1.ListParticipantsResponse
    update_dialogs: _timeline_pb2_1.UpdateDialogsResponse
    list_dialogs: _timeline_pb2_1.ListDialogsResponse
    sync_dialogs: _timeline_pb2_1.SyncDialogsResponse
    count_tags: _timeline_pb2_1.CountTagsResponse
    opened: Opened
    list_threads: _timeline_pb2_1.ListThreadsResponse
    update_blocks: _timeline_pb2_1.UpdateBlocksResponse
    list_blocks: _timeline_pb2_1.ListBlocksResponse
    search: _search_pb2.SearchResponse
    messages: _timeline_pb2_1.TailMessages
    caught_up: _http_pb2.TimelineMark
    head: _http_pb2.TimelineMark
    trimmed: _http_pb2.TimelineMark
    ended: _http_pb2.Problem
    goodbye: _http_pb2.Problem
    signal: _sessions_pb2.SignalRequest
    receipt: _sessions_pb2.Receipt
    presence: _sessions_pb2.Presence
    receipts: Receipts
    dialogs_changed: DialogsChanged
    report_failed: ReportFailed
    confirmed: int
    coming_bytes: int
    reacted: Reacted
    receipt_counts: _timeline_pb2_1.ReceiptCounts
    checkpoint: int
    frames: _containers.RepeatedCompositeFieldContainer[GatewayFrame]
    echo: Echo
    participants_hash: str
    def __init__(self, id: _Optional[int] = ..., welcome: _Optional[_Union[Welcome, _Mapping]] = ..., pong: _Optional[_Union[Pong, _Mapping]] = ..., done: _Optional[_Union[Done, _Mapping]] = ..., problem: _Optional[_Union[_http_pb2.Problem, _Mapping]] = ..., append: _Optional[_Union[_timeline_pb2_1.AppendResponse, _Mapping]] = ..., ack: _Optional[_Union[_timeline_pb2_1.AckResponse, _Mapping]] = ..., sync: _Optional[_Union[_timeline_pb2_1.SyncResponse, _Mapping]] = ..., revise: _Optional[_Union[_timeline_pb2_1.ReviseResponse, _Mapping]] = ..., read: _Optional[_Union[_timeline_pb2_1.ReadResponse, _Mapping]] = ..., verify: _Optional[_Union[_timeline_pb2_1.VerifyResponse, _Mapping]] = ..., list_cursors: _Optional[_Union[_timeline_pb2_1.ListCursorsResponse, _Mapping]] = ..., signalled: _Optional[_Union[_sessions_pb2.SignalResponse, _Mapping]] = ..., set_participants: _Optional[_Union[_timeline_pb2_1.SetParticipantsResponse, _Mapping]] = ..., list_participants: _Optional[_Union[_timeline_pb2_1.ListParticipantsResponse, _Mapping]] = ..., update_dialogs: _Optional[_Union[_timeline_pb2_1.UpdateDialogsResponse, _Mapping]] = ..., list_dialogs: _Optional[_Union[_timeline_pb2_1.ListDialogsResponse, _Mapping]] = ..., sync_dialogs: _Optional[_Union[_timeline_pb2_1.SyncDialogsResponse, _Mapping]] = ..., count_tags: _Optional[_Union[_timeline_pb2_1.CountTagsResponse, _Mapping]] = ..., opened: _Optional[_Union[Opened, _Mapping]] = ..., list_threads: _Optional[_Union[_timeline_pb2_1.ListThreadsResponse, _Mapping]] = ..., update_blocks: _Optional[_Union[_timeline_pb2_1.UpdateBlocksResponse, _Mapping]] = ..., list_blocks: _Optional[_Union[_timeline_pb2_1.ListBlocksResponse, _Mapping]] = ..., search: _Optional[_Union[_search_pb2.SearchResponse, _Mapping]] = ..., messages: _Optional[_Union[_timeline_pb2_1.TailMessages, _Mapping]] = ..., caught_up: _Optional[_Union[_http_pb2.TimelineMark, _Mapping]] = ..., head: _Optional[_Union[_http_pb2.TimelineMark, _Mapping]] = ..., trimmed: _Optional[_Union[_http_pb2.TimelineMark, _Mapping]] = ..., ended: _Optional[_Union[_http_pb2.Problem, _Mapping]] = ..., goodbye: _Optional[_Union[_http_pb2.Problem, _Mapping]] = ..., signal: _Optional[_Union[_sessions_pb2.SignalRequest, _Mapping]] = ..., receipt: _Optional[_Union[_sessions_pb2.Receipt, _Mapping]] = ..., presence: _Optional[_Union[_sessions_pb2.Presence, _Mapping]] = ..., receipts: _Optional[_Union[Receipts, _Mapping]] = ..., dialogs_changed: _Optional[_Union[DialogsChanged, _Mapping]] = ..., report_failed: _Optional[_Union[ReportFailed, _Mapping]] = ..., confirmed: _Optional[int] = ..., coming_bytes: _Optional[int] = ..., reacted: _Optional[_Union[Reacted, _Mapping]] = ..., receipt_counts: _Optional[_Union[_timeline_pb2_1.ReceiptCounts, _Mapping]] = ..., checkpoint: _Optional[int] = ..., frames: _Optional[_Iterable[_Union[GatewayFrame, _Mapping]]] = ..., echo: _Optional[_Union[Echo, _Mapping]] = ..., participants_hash: _Optional[str] = ...) -> None: ...

class Receipts(_message.Message):
    __slots__ = ("receipts",)
    RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    receipts: _containers.RepeatedCompositeFieldContainer[_sessions_pb2.Receipt]
    def __init__(self, receipts: _Optional[_Iterable[_Union[_sessions_pb2.Receipt, _Mapping]]] = ...) -> None: ...

class Welcome(_message.Message):
    __slots__ = ("user", "heartbeat_millis", "expires_in_millis", "merges_receipts", "knows_dialogs", "knows_tags", "knows_withheld", "knows_terms", "searches")
    USER_FIELD_NUMBER: _ClassVar[int]
    HEARTBEAT_MILLIS_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_IN_MILLIS_FIELD_NUMBER: _ClassVar[int]
    MERGES_RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    KNOWS_DIALOGS_FIELD_NUMBER: _ClassVar[int]
    KNOWS_TAGS_FIELD_NUMBER: _ClassVar[int]
    KNOWS_WITHHELD_FIELD_NUMBER: _ClassVar[int]
    KNOWS_TERMS_FIELD_NUMBER: _ClassVar[int]
    SEARCHES_FIELD_NUMBER: _ClassVar[int]
    user: str
    heartbeat_millis: int
    expires_in_millis: int
    merges_receipts: bool
    knows_dialogs: bool
    knows_tags: bool
    knows_withheld: bool
    knows_terms: bool
    searches: bool
    def __init__(self, user: _Optional[str] = ..., heartbeat_millis: _Optional[int] = ..., expires_in_millis: _Optional[int] = ..., merges_receipts: _Optional[bool] = ..., knows_dialogs: _Optional[bool] = ..., knows_tags: _Optional[bool] = ..., knows_withheld: _Optional[bool] = ..., knows_terms: _Optional[bool] = ..., searches: _Optional[bool] = ...) -> None: ...

class Pong(_message.Message):
    __slots__ = ("cluster_available", "clock_millis")
    CLUSTER_AVAILABLE_FIELD_NUMBER: _ClassVar[int]
    CLOCK_MILLIS_FIELD_NUMBER: _ClassVar[int]
    cluster_available: bool
    clock_millis: int
    def __init__(self, cluster_available: _Optional[bool] = ..., clock_millis: _Optional[int] = ...) -> None: ...

class Done(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class DialogsChanged(_message.Message):
    __slots__ = ("access",)
    ACCESS_FIELD_NUMBER: _ClassVar[int]
    access: bool
    def __init__(self, access: _Optional[bool] = ...) -> None: ...

class PushRequest(_message.Message):
    __slots__ = ("message_id", "sender", "type", "payload", "attributes", "timeline", "users", "devices", "broadcast", "ephemeral")
    class AttributesEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    SENDER_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    ATTRIBUTES_FIELD_NUMBER: _ClassVar[int]
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    USERS_FIELD_NUMBER: _ClassVar[int]
    DEVICES_FIELD_NUMBER: _ClassVar[int]
    BROADCAST_FIELD_NUMBER: _ClassVar[int]
    EPHEMERAL_FIELD_NUMBER: _ClassVar[int]
    message_id: str
    sender: str
    type: str
    payload: bytes
    attributes: _containers.ScalarMap[str, str]
    timeline: str
    users: _containers.RepeatedScalarFieldContainer[str]
    devices: _containers.RepeatedScalarFieldContainer[str]
    broadcast: bool
    ephemeral: bool
    def __init__(self, message_id: _Optional[str] = ..., sender: _Optional[str] = ..., type: _Optional[str] = ..., payload: _Optional[bytes] = ..., attributes: _Optional[_Mapping[str, str]] = ..., timeline: _Optional[str] = ..., users: _Optional[_Iterable[str]] = ..., devices: _Optional[_Iterable[str]] = ..., broadcast: _Optional[bool] = ..., ephemeral: _Optional[bool] = ...) -> None: ...
