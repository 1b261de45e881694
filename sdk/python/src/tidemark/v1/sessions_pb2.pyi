from tidemark.v1 import timeline_pb2 as _timeline_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from collections.abc import Iterable as _Iterable, Mapping as _Mapping
from typing import ClassVar as _ClassVar, Optional as _Optional, Union as _Union
from tidemark.v1.timeline_pb2 import Message as Message
from tidemark.v1.timeline_pb2 import AppendRequest as AppendRequest
from tidemark.v1.timeline_pb2 import AppendResponse as AppendResponse
from tidemark.v1.timeline_pb2 import ReadRequest as ReadRequest
from tidemark.v1.timeline_pb2 import ReadResponse as ReadResponse
from tidemark.v1.timeline_pb2 import SyncRequest as SyncRequest
from tidemark.v1.timeline_pb2 import SyncResponse as SyncResponse
from tidemark.v1.timeline_pb2 import TailRequest as TailRequest
from tidemark.v1.timeline_pb2 import TailResponse as TailResponse
from tidemark.v1.timeline_pb2 import AckRequest as AckRequest
from tidemark.v1.timeline_pb2 import AckResponse as AckResponse
from tidemark.v1.timeline_pb2 import FanOut as FanOut
from tidemark.v1.timeline_pb2 import Consistency as Consistency
from tidemark.v1.timeline_pb2 import ReadAck as ReadAck
from tidemark.v1.timeline_pb2 import SyncPosition as SyncPosition
from tidemark.v1.timeline_pb2 import SyncTimeline as SyncTimeline
from tidemark.v1.timeline_pb2 import TailSubscription as TailSubscription
from tidemark.v1.timeline_pb2 import TailEvent as TailEvent
from tidemark.v1.timeline_pb2 import TailMessages as TailMessages
from tidemark.v1.timeline_pb2 import TailNotice as TailNotice
from tidemark.v1.timeline_pb2 import TailCaughtUp as TailCaughtUp
from tidemark.v1.timeline_pb2 import TailTrimmed as TailTrimmed
from tidemark.v1.timeline_pb2 import TailUnsubscribed as TailUnsubscribed
from tidemark.v1.timeline_pb2 import AckItem as AckItem
from tidemark.v1.timeline_pb2 import Cursor as Cursor
from tidemark.v1.timeline_pb2 import Timeline as Timeline
from tidemark.v1.timeline_pb2 import Gap as Gap
from tidemark.v1.timeline_pb2 import Withheld as Withheld
from tidemark.v1.timeline_pb2 import Revision as Revision
from tidemark.v1.timeline_pb2 import Revises as Revises
from tidemark.v1.timeline_pb2 import Source as Source
from tidemark.v1.timeline_pb2 import AppendBatchRequest as AppendBatchRequest
from tidemark.v1.timeline_pb2 import AppendBatchResponse as AppendBatchResponse
from tidemark.v1.timeline_pb2 import AppendBatchResult as AppendBatchResult
from tidemark.v1.timeline_pb2 import Error as Error
from tidemark.v1.timeline_pb2 import TimelineError as TimelineError
from tidemark.v1.timeline_pb2 import AppendStreamRequest as AppendStreamRequest
from tidemark.v1.timeline_pb2 import AppendFrame as AppendFrame
from tidemark.v1.timeline_pb2 import FramedAppend as FramedAppend
from tidemark.v1.timeline_pb2 import FramedAttribute as FramedAttribute
from tidemark.v1.timeline_pb2 import AppendStreamResponse as AppendStreamResponse
from tidemark.v1.timeline_pb2 import AppendOutcome as AppendOutcome
from tidemark.v1.timeline_pb2 import History as History
from tidemark.v1.timeline_pb2 import GetRequest as GetRequest
from tidemark.v1.timeline_pb2 import GetResponse as GetResponse
from tidemark.v1.timeline_pb2 import CatchUp as CatchUp
from tidemark.v1.timeline_pb2 import CaughtUp as CaughtUp
from tidemark.v1.timeline_pb2 import SeqInterval as SeqInterval
from tidemark.v1.timeline_pb2 import Diverged as Diverged
from tidemark.v1.timeline_pb2 import VerifyRequest as VerifyRequest
from tidemark.v1.timeline_pb2 import VerifyPoint as VerifyPoint
from tidemark.v1.timeline_pb2 import VerifyResponse as VerifyResponse
from tidemark.v1.timeline_pb2 import TailEntries as TailEntries
from tidemark.v1.timeline_pb2 import TailEntry as TailEntry
from tidemark.v1.timeline_pb2 import ChangesRequest as ChangesRequest
from tidemark.v1.timeline_pb2 import ChangesResponse as ChangesResponse
from tidemark.v1.timeline_pb2 import Change as Change
from tidemark.v1.timeline_pb2 import Preview as Preview
from tidemark.v1.timeline_pb2 import DeleteCursorsRequest as DeleteCursorsRequest
from tidemark.v1.timeline_pb2 import DeleteCursorsResponse as DeleteCursorsResponse
from tidemark.v1.timeline_pb2 import ListCursorsRequest as ListCursorsRequest
from tidemark.v1.timeline_pb2 import ListCursorsResponse as ListCursorsResponse
from tidemark.v1.timeline_pb2 import ReceiptCounts as ReceiptCounts
from tidemark.v1.timeline_pb2 import ReadCount as ReadCount
from tidemark.v1.timeline_pb2 import UserMarks as UserMarks
from tidemark.v1.timeline_pb2 import SetRecipientsRequest as SetRecipientsRequest
from tidemark.v1.timeline_pb2 import SetRecipientsResponse as SetRecipientsResponse
from tidemark.v1.timeline_pb2 import ListRecipientsRequest as ListRecipientsRequest
from tidemark.v1.timeline_pb2 import ListRecipientsResponse as ListRecipientsResponse
from tidemark.v1.timeline_pb2 import Participant as Participant
from tidemark.v1.timeline_pb2 import Conversation as Conversation
from tidemark.v1.timeline_pb2 import ReactionLimits as ReactionLimits
from tidemark.v1.timeline_pb2 import Join as Join
from tidemark.v1.timeline_pb2 import SetParticipantsRequest as SetParticipantsRequest
from tidemark.v1.timeline_pb2 import SetParticipantsResponse as SetParticipantsResponse
from tidemark.v1.timeline_pb2 import ListParticipantsRequest as ListParticipantsRequest
from tidemark.v1.timeline_pb2 import ListParticipantsResponse as ListParticipantsResponse
from tidemark.v1.timeline_pb2 import KeptDeletion as KeptDeletion
from tidemark.v1.timeline_pb2 import FindUserRequest as FindUserRequest
from tidemark.v1.timeline_pb2 import FindUserResponse as FindUserResponse
from tidemark.v1.timeline_pb2 import UserTrace as UserTrace
from tidemark.v1.timeline_pb2 import EraseUserRequest as EraseUserRequest
from tidemark.v1.timeline_pb2 import EraseUserResponse as EraseUserResponse
from tidemark.v1.timeline_pb2 import GetUserErasureRequest as GetUserErasureRequest
from tidemark.v1.timeline_pb2 import GetUserErasureResponse as GetUserErasureResponse
from tidemark.v1.timeline_pb2 import UserErasure as UserErasure
from tidemark.v1.timeline_pb2 import UpdateTimelineRequest as UpdateTimelineRequest
from tidemark.v1.timeline_pb2 import UpdateTimelineResponse as UpdateTimelineResponse
from tidemark.v1.timeline_pb2 import ExplainRequest as ExplainRequest
from tidemark.v1.timeline_pb2 import ExplainResponse as ExplainResponse
from tidemark.v1.timeline_pb2 import ExplainedUser as ExplainedUser
from tidemark.v1.timeline_pb2 import Session as Session
from tidemark.v1.timeline_pb2 import Pushed as Pushed
from tidemark.v1.timeline_pb2 import InboxEntry as InboxEntry
from tidemark.v1.timeline_pb2 import Replica as Replica
from tidemark.v1.timeline_pb2 import ReviseRequest as ReviseRequest
from tidemark.v1.timeline_pb2 import RevisedContent as RevisedContent
from tidemark.v1.timeline_pb2 import ReviseResponse as ReviseResponse
from tidemark.v1.timeline_pb2 import TrimRequest as TrimRequest
from tidemark.v1.timeline_pb2 import TrimResponse as TrimResponse
from tidemark.v1.timeline_pb2 import Policy as Policy
from tidemark.v1.timeline_pb2 import SetPolicyRequest as SetPolicyRequest
from tidemark.v1.timeline_pb2 import SetPolicyResponse as SetPolicyResponse
from tidemark.v1.timeline_pb2 import TimelineLoss as TimelineLoss
from tidemark.v1.timeline_pb2 import ImportRequest as ImportRequest
from tidemark.v1.timeline_pb2 import ImportedMarks as ImportedMarks
from tidemark.v1.timeline_pb2 import ImportResponse as ImportResponse
from tidemark.v1.timeline_pb2 import ListPoliciesRequest as ListPoliciesRequest
from tidemark.v1.timeline_pb2 import ListPoliciesResponse as ListPoliciesResponse
from tidemark.v1.timeline_pb2 import DeleteTimelineRequest as DeleteTimelineRequest
from tidemark.v1.timeline_pb2 import DeleteTimelineResponse as DeleteTimelineResponse
from tidemark.v1.timeline_pb2 import GetTimelineRequest as GetTimelineRequest
from tidemark.v1.timeline_pb2 import GetTimelineResponse as GetTimelineResponse
from tidemark.v1.timeline_pb2 import ListTimelinesRequest as ListTimelinesRequest
from tidemark.v1.timeline_pb2 import ListTimelinesResponse as ListTimelinesResponse
from tidemark.v1.timeline_pb2 import Dialog as Dialog
from tidemark.v1.timeline_pb2 import UnreadTotals as UnreadTotals
from tidemark.v1.timeline_pb2 import DialogUpdate as DialogUpdate
from tidemark.v1.timeline_pb2 import UpdateDialogsRequest as UpdateDialogsRequest
from tidemark.v1.timeline_pb2 import UpdateDialogsResponse as UpdateDialogsResponse
from tidemark.v1.timeline_pb2 import ListDialogsRequest as ListDialogsRequest
from tidemark.v1.timeline_pb2 import ListDialogsResponse as ListDialogsResponse
from tidemark.v1.timeline_pb2 import SyncDialogsRequest as SyncDialogsRequest
from tidemark.v1.timeline_pb2 import SyncDialogsResponse as SyncDialogsResponse
from tidemark.v1.timeline_pb2 import GetUnreadRequest as GetUnreadRequest
from tidemark.v1.timeline_pb2 import UnreadQuery as UnreadQuery
from tidemark.v1.timeline_pb2 import GetUnreadResponse as GetUnreadResponse
from tidemark.v1.timeline_pb2 import UserUnread as UserUnread
from tidemark.v1.timeline_pb2 import Progress as Progress
from tidemark.v1.timeline_pb2 import DialogChange as DialogChange
from tidemark.v1.timeline_pb2 import CountTagsRequest as CountTagsRequest
from tidemark.v1.timeline_pb2 import CountTagsResponse as CountTagsResponse
from tidemark.v1.timeline_pb2 import TagCount as TagCount
from tidemark.v1.timeline_pb2 import MessageSummary as MessageSummary
from tidemark.v1.timeline_pb2 import ReactionCount as ReactionCount
from tidemark.v1.timeline_pb2 import TagMark as TagMark
from tidemark.v1.timeline_pb2 import MessagePlace as MessagePlace
from tidemark.v1.timeline_pb2 import DialogThreads as DialogThreads
from tidemark.v1.timeline_pb2 import Thread as Thread
from tidemark.v1.timeline_pb2 import ListThreadsRequest as ListThreadsRequest
from tidemark.v1.timeline_pb2 import ListThreadsResponse as ListThreadsResponse
from tidemark.v1.timeline_pb2 import UpdateBlocksRequest as UpdateBlocksRequest
from tidemark.v1.timeline_pb2 import UpdateBlocksResponse as UpdateBlocksResponse
from tidemark.v1.timeline_pb2 import ListBlocksRequest as ListBlocksRequest
from tidemark.v1.timeline_pb2 import ListBlocksResponse as ListBlocksResponse
from tidemark.v1.timeline_pb2 import Direction as Direction
from tidemark.v1.timeline_pb2 import SyncPriority as SyncPriority
from tidemark.v1.timeline_pb2 import TailPriority as TailPriority
from tidemark.v1.timeline_pb2 import CursorOrder as CursorOrder
from tidemark.v1.timeline_pb2 import ParticipantRole as ParticipantRole
from tidemark.v1.timeline_pb2 import UserErasureState as UserErasureState
from tidemark.v1.timeline_pb2 import Reach as Reach
from tidemark.v1.timeline_pb2 import TimelineOrder as TimelineOrder
from tidemark.v1.timeline_pb2 import NotificationLevel as NotificationLevel
from tidemark.v1.timeline_pb2 import Attention as Attention

DESCRIPTOR: _descriptor.FileDescriptor
DIRECTION_UNSPECIFIED: _timeline_pb2.Direction
DIRECTION_FORWARD: _timeline_pb2.Direction
DIRECTION_BACKWARD: _timeline_pb2.Direction
SYNC_PRIORITY_UNSPECIFIED: _timeline_pb2.SyncPriority
SYNC_PRIORITY_NORMAL: _timeline_pb2.SyncPriority
SYNC_PRIORITY_HIGH: _timeline_pb2.SyncPriority
SYNC_PRIORITY_LOW: _timeline_pb2.SyncPriority
TAIL_PRIORITY_UNSPECIFIED: _timeline_pb2.TailPriority
TAIL_PRIORITY_NORMAL: _timeline_pb2.TailPriority
TAIL_PRIORITY_HIGH: _timeline_pb2.TailPriority
TAIL_PRIORITY_LOW: _timeline_pb2.TailPriority
CURSOR_ORDER_UNSPECIFIED: _timeline_pb2.CursorOrder
CURSOR_ORDER_ACTIVITY: _timeline_pb2.CursorOrder
PARTICIPANT_ROLE_UNSPECIFIED: _timeline_pb2.ParticipantRole
PARTICIPANT_ROLE_READER: _timeline_pb2.ParticipantRole
PARTICIPANT_ROLE_WRITER: _timeline_pb2.ParticipantRole
PARTICIPANT_ROLE_MODERATOR: _timeline_pb2.ParticipantRole
USER_ERASURE_STATE_UNSPECIFIED: _timeline_pb2.UserErasureState
USER_ERASURE_STATE_RUNNING: _timeline_pb2.UserErasureState
USER_ERASURE_STATE_DONE: _timeline_pb2.UserErasureState
USER_ERASURE_STATE_INCOMPLETE: _timeline_pb2.UserErasureState
REACH_UNSPECIFIED: _timeline_pb2.Reach
REACH_NEVER_TOOK_PART: _timeline_pb2.Reach
REACH_REMOVED: _timeline_pb2.Reach
REACH_JOINED_LATER: _timeline_pb2.Reach
REACH_MARKED_AT_JOIN: _timeline_pb2.Reach
REACH_CLEARED: _timeline_pb2.Reach
REACH_NOT_FETCHED: _timeline_pb2.Reach
REACH_NOT_IN_INBOX: _timeline_pb2.Reach
REACH_IN_INBOX: _timeline_pb2.Reach
REACH_DELIVERED: _timeline_pb2.Reach
REACH_READ: _timeline_pb2.Reach
TIMELINE_ORDER_UNSPECIFIED: _timeline_pb2.TimelineOrder
TIMELINE_ORDER_MESSAGES: _timeline_pb2.TimelineOrder
TIMELINE_ORDER_BYTES: _timeline_pb2.TimelineOrder
TIMELINE_ORDER_ACTIVITY: _timeline_pb2.TimelineOrder
NOTIFICATION_LEVEL_UNSPECIFIED: _timeline_pb2.NotificationLevel
NOTIFICATION_LEVEL_EVERYTHING: _timeline_pb2.NotificationLevel
NOTIFICATION_LEVEL_MENTIONS: _timeline_pb2.NotificationLevel
NOTIFICATION_LEVEL_NAMED_MENTIONS: _timeline_pb2.NotificationLevel
NOTIFICATION_LEVEL_NOTHING: _timeline_pb2.NotificationLevel
ATTENTION_UNSPECIFIED: _timeline_pb2.Attention
ATTENTION_DUE: _timeline_pb2.Attention
ATTENTION_READ: _timeline_pb2.Attention
ATTENTION_NONE: _timeline_pb2.Attention

class SignalRequest(_message.Message):
    __slots__ = ("timelines", "sender", "type", "payload")
    TIMELINES_FIELD_NUMBER: _ClassVar[int]
    SENDER_FIELD_NUMBER: _ClassVar[int]
    TYPE_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    timelines: _containers.RepeatedScalarFieldContainer[str]
    sender: str
    type: str
    payload: bytes
    def __init__(self, timelines: _Optional[_Iterable[str]] = ..., sender: _Optional[str] = ..., type: _Optional[str] = ..., payload: _Optional[bytes] = ...) -> None: ...

class SignalResponse(_message.Message):
    __slots__ = ("gateways",)
    GATEWAYS_FIELD_NUMBER: _ClassVar[int]
    gateways: int
    def __init__(self, gateways: _Optional[int] = ...) -> None: ...

class GetPresenceRequest(_message.Message):
    __slots__ = ("users",)
    USERS_FIELD_NUMBER: _ClassVar[int]
    users: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, users: _Optional[_Iterable[str]] = ...) -> None: ...

class GetPresenceResponse(_message.Message):
    __slots__ = ("users", "complete")
    USERS_FIELD_NUMBER: _ClassVar[int]
    COMPLETE_FIELD_NUMBER: _ClassVar[int]
    users: _containers.RepeatedCompositeFieldContainer[Presence]
    complete: bool
    def __init__(self, users: _Optional[_Iterable[_Union[Presence, _Mapping]]] = ..., complete: _Optional[bool] = ...) -> None: ...

class Presence(_message.Message):
    __slots__ = ("user", "devices")
    USER_FIELD_NUMBER: _ClassVar[int]
    DEVICES_FIELD_NUMBER: _ClassVar[int]
    user: str
    devices: int
    def __init__(self, user: _Optional[str] = ..., devices: _Optional[int] = ...) -> None: ...

class ListSessionsRequest(_message.Message):
    __slots__ = ("user", "timelines", "limit", "after_user", "after_device", "slow_only", "with_figures")
    USER_FIELD_NUMBER: _ClassVar[int]
    TIMELINES_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    AFTER_USER_FIELD_NUMBER: _ClassVar[int]
    AFTER_DEVICE_FIELD_NUMBER: _ClassVar[int]
    SLOW_ONLY_FIELD_NUMBER: _ClassVar[int]
    WITH_FIGURES_FIELD_NUMBER: _ClassVar[int]
    user: str
    timelines: _containers.RepeatedScalarFieldContainer[str]
    limit: int
    after_user: str
    after_device: str
    slow_only: bool
    with_figures: bool
    def __init__(self, user: _Optional[str] = ..., timelines: _Optional[_Iterable[str]] = ..., limit: _Optional[int] = ..., after_user: _Optional[str] = ..., after_device: _Optional[str] = ..., slow_only: _Optional[bool] = ..., with_figures: _Optional[bool] = ...) -> None: ...

class ListSessionsResponse(_message.Message):
    __slots__ = ("sessions", "truncated", "gateways", "silent_gateways", "figures")
    SESSIONS_FIELD_NUMBER: _ClassVar[int]
    TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    GATEWAYS_FIELD_NUMBER: _ClassVar[int]
    SILENT_GATEWAYS_FIELD_NUMBER: _ClassVar[int]
    FIGURES_FIELD_NUMBER: _ClassVar[int]
    sessions: _containers.RepeatedCompositeFieldContainer[_timeline_pb2.Session]
    truncated: bool
    gateways: _containers.RepeatedScalarFieldContainer[str]
    silent_gateways: _containers.RepeatedScalarFieldContainer[str]
    figures: _containers.RepeatedCompositeFieldContainer[GatewayFigures]
    def __init__(self, sessions: _Optional[_Iterable[_Union[_timeline_pb2.Session, _Mapping]]] = ..., truncated: _Optional[bool] = ..., gateways: _Optional[_Iterable[str]] = ..., silent_gateways: _Optional[_Iterable[str]] = ..., figures: _Optional[_Iterable[_Union[GatewayFigures, _Mapping]]] = ...) -> None: ...

class GatewayFigures(_message.Message):
    __slots__ = ("gateway", "uptime_millis", "sessions", "slow_sessions", "bucket_seconds", "stages")
    GATEWAY_FIELD_NUMBER: _ClassVar[int]
    UPTIME_MILLIS_FIELD_NUMBER: _ClassVar[int]
    SESSIONS_FIELD_NUMBER: _ClassVar[int]
    SLOW_SESSIONS_FIELD_NUMBER: _ClassVar[int]
    BUCKET_SECONDS_FIELD_NUMBER: _ClassVar[int]
    STAGES_FIELD_NUMBER: _ClassVar[int]
    gateway: str
    uptime_millis: int
    sessions: int
    slow_sessions: int
    bucket_seconds: _containers.RepeatedScalarFieldContainer[float]
    stages: _containers.RepeatedCompositeFieldContainer[StageFigures]
    def __init__(self, gateway: _Optional[str] = ..., uptime_millis: _Optional[int] = ..., sessions: _Optional[int] = ..., slow_sessions: _Optional[int] = ..., bucket_seconds: _Optional[_Iterable[float]] = ..., stages: _Optional[_Iterable[_Union[StageFigures, _Mapping]]] = ...) -> None: ...

class StageFigures(_message.Message):
    __slots__ = ("stage", "messages", "buckets")
    STAGE_FIELD_NUMBER: _ClassVar[int]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    BUCKETS_FIELD_NUMBER: _ClassVar[int]
    stage: str
    messages: int
    buckets: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, stage: _Optional[str] = ..., messages: _Optional[int] = ..., buckets: _Optional[_Iterable[int]] = ...) -> None: ...

class CloseSessionRequest(_message.Message):
    __slots__ = ("user", "device")
    USER_FIELD_NUMBER: _ClassVar[int]
    DEVICE_FIELD_NUMBER: _ClassVar[int]
    user: str
    device: str
    def __init__(self, user: _Optional[str] = ..., device: _Optional[str] = ...) -> None: ...

class CloseSessionResponse(_message.Message):
    __slots__ = ("found",)
    FOUND_FIELD_NUMBER: _ClassVar[int]
    found: bool
    def __init__(self, found: _Optional[bool] = ...) -> None: ...

class AttachRequest(_message.Message):
    __slots__ = ("gateway", "max_devices", "sessions", "watches", "answers", "instance", "lists_follows", "follows", "signals", "keeps_privacy", "restrict_streaming", "unchecked_users")
    GATEWAY_FIELD_NUMBER: _ClassVar[int]
    MAX_DEVICES_FIELD_NUMBER: _ClassVar[int]
    SESSIONS_FIELD_NUMBER: _ClassVar[int]
    WATCHES_FIELD_NUMBER: _ClassVar[int]
    ANSWERS_FIELD_NUMBER: _ClassVar[int]
    INSTANCE_FIELD_NUMBER: _ClassVar[int]
    LISTS_FOLLOWS_FIELD_NUMBER: _ClassVar[int]
    FOLLOWS_FIELD_NUMBER: _ClassVar[int]
    SIGNALS_FIELD_NUMBER: _ClassVar[int]
    KEEPS_PRIVACY_FIELD_NUMBER: _ClassVar[int]
    RESTRICT_STREAMING_FIELD_NUMBER: _ClassVar[int]
    UNCHECKED_USERS_FIELD_NUMBER: _ClassVar[int]
    gateway: str
    max_devices: int
    sessions: _containers.RepeatedCompositeFieldContainer[SessionChange]
    watches: _containers.RepeatedCompositeFieldContainer[WatchChange]
    answers: _containers.RepeatedCompositeFieldContainer[SessionsAnswer]
    instance: int
    lists_follows: bool
    follows: _containers.RepeatedCompositeFieldContainer[WatchChange]
    signals: _containers.RepeatedCompositeFieldContainer[PassedSignal]
    keeps_privacy: bool
    restrict_streaming: bool
    unchecked_users: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, gateway: _Optional[str] = ..., max_devices: _Optional[int] = ..., sessions: _Optional[_Iterable[_Union[SessionChange, _Mapping]]] = ..., watches: _Optional[_Iterable[_Union[WatchChange, _Mapping]]] = ..., answers: _Optional[_Iterable[_Union[SessionsAnswer, _Mapping]]] = ..., instance: _Optional[int] = ..., lists_follows: _Optional[bool] = ..., follows: _Optional[_Iterable[_Union[WatchChange, _Mapping]]] = ..., signals: _Optional[_Iterable[_Union[PassedSignal, _Mapping]]] = ..., keeps_privacy: _Optional[bool] = ..., restrict_streaming: _Optional[bool] = ..., unchecked_users: _Optional[_Iterable[str]] = ...) -> None: ...

class PassedSignal(_message.Message):
    __slots__ = ("signal", "session")
    SIGNAL_FIELD_NUMBER: _ClassVar[int]
    SESSION_FIELD_NUMBER: _ClassVar[int]
    signal: SignalRequest
    session: int
    def __init__(self, signal: _Optional[_Union[SignalRequest, _Mapping]] = ..., session: _Optional[int] = ...) -> None: ...

class SessionChange(_message.Message):
    __slots__ = ("id", "user", "device", "began_micros", "ended", "unnamed")
    ID_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    DEVICE_FIELD_NUMBER: _ClassVar[int]
    BEGAN_MICROS_FIELD_NUMBER: _ClassVar[int]
    ENDED_FIELD_NUMBER: _ClassVar[int]
    UNNAMED_FIELD_NUMBER: _ClassVar[int]
    id: int
    user: str
    device: str
    began_micros: int
    ended: bool
    unnamed: bool
    def __init__(self, id: _Optional[int] = ..., user: _Optional[str] = ..., device: _Optional[str] = ..., began_micros: _Optional[int] = ..., ended: _Optional[bool] = ..., unnamed: _Optional[bool] = ...) -> None: ...

class WatchChange(_message.Message):
    __slots__ = ("timeline", "ended", "since_micros")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    ENDED_FIELD_NUMBER: _ClassVar[int]
    SINCE_MICROS_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    ended: bool
    since_micros: int
    def __init__(self, timeline: _Optional[str] = ..., ended: _Optional[bool] = ..., since_micros: _Optional[int] = ...) -> None: ...

class AttachResponse(_message.Message):
    __slots__ = ("clock_micros", "signals", "receipts", "presence", "evictions", "questions", "removals_seq_id", "dialogs", "all_dialogs", "routes_signals", "returned", "blocks", "private_receipts", "restricts_streaming")
    CLOCK_MICROS_FIELD_NUMBER: _ClassVar[int]
    SIGNALS_FIELD_NUMBER: _ClassVar[int]
    RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    PRESENCE_FIELD_NUMBER: _ClassVar[int]
    EVICTIONS_FIELD_NUMBER: _ClassVar[int]
    QUESTIONS_FIELD_NUMBER: _ClassVar[int]
    REMOVALS_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    DIALOGS_FIELD_NUMBER: _ClassVar[int]
    ALL_DIALOGS_FIELD_NUMBER: _ClassVar[int]
    ROUTES_SIGNALS_FIELD_NUMBER: _ClassVar[int]
    RETURNED_FIELD_NUMBER: _ClassVar[int]
    BLOCKS_FIELD_NUMBER: _ClassVar[int]
    PRIVATE_RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    RESTRICTS_STREAMING_FIELD_NUMBER: _ClassVar[int]
    clock_micros: int
    signals: _containers.RepeatedCompositeFieldContainer[SignalRequest]
    receipts: _containers.RepeatedCompositeFieldContainer[Receipt]
    presence: _containers.RepeatedCompositeFieldContainer[Presence]
    evictions: _containers.RepeatedCompositeFieldContainer[Eviction]
    questions: _containers.RepeatedCompositeFieldContainer[SessionsQuestion]
    removals_seq_id: int
    dialogs: _containers.RepeatedCompositeFieldContainer[DialogNotice]
    all_dialogs: bool
    routes_signals: bool
    returned: _containers.RepeatedCompositeFieldContainer[PassedSignal]
    blocks: _containers.RepeatedCompositeFieldContainer[UserBlocks]
    private_receipts: _containers.RepeatedCompositeFieldContainer[PrivateReceipt]
    restricts_streaming: bool
    def __init__(self, clock_micros: _Optional[int] = ..., signals: _Optional[_Iterable[_Union[SignalRequest, _Mapping]]] = ..., receipts: _Optional[_Iterable[_Union[Receipt, _Mapping]]] = ..., presence: _Optional[_Iterable[_Union[Presence, _Mapping]]] = ..., evictions: _Optional[_Iterable[_Union[Eviction, _Mapping]]] = ..., questions: _Optional[_Iterable[_Union[SessionsQuestion, _Mapping]]] = ..., removals_seq_id: _Optional[int] = ..., dialogs: _Optional[_Iterable[_Union[DialogNotice, _Mapping]]] = ..., all_dialogs: _Optional[bool] = ..., routes_signals: _Optional[bool] = ..., returned: _Optional[_Iterable[_Union[PassedSignal, _Mapping]]] = ..., blocks: _Optional[_Iterable[_Union[UserBlocks, _Mapping]]] = ..., private_receipts: _Optional[_Iterable[_Union[PrivateReceipt, _Mapping]]] = ..., restricts_streaming: _Optional[bool] = ...) -> None: ...

class UserBlocks(_message.Message):
    __slots__ = ("user", "hashes", "sessions")
    USER_FIELD_NUMBER: _ClassVar[int]
    HASHES_FIELD_NUMBER: _ClassVar[int]
    SESSIONS_FIELD_NUMBER: _ClassVar[int]
    user: str
    hashes: _containers.RepeatedScalarFieldContainer[int]
    sessions: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, user: _Optional[str] = ..., hashes: _Optional[_Iterable[int]] = ..., sessions: _Optional[_Iterable[int]] = ...) -> None: ...

class PrivateReceipt(_message.Message):
    __slots__ = ("own", "shown")
    OWN_FIELD_NUMBER: _ClassVar[int]
    SHOWN_FIELD_NUMBER: _ClassVar[int]
    own: Receipt
    shown: Receipt
    def __init__(self, own: _Optional[_Union[Receipt, _Mapping]] = ..., shown: _Optional[_Union[Receipt, _Mapping]] = ...) -> None: ...

class Receipt(_message.Message):
    __slots__ = ("timeline", "reader", "delivered_seq_id", "read_seq_id", "floor_seq_id", "log_index", "by_reader", "from_seq_id")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    READER_FIELD_NUMBER: _ClassVar[int]
    DELIVERED_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    READ_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    FLOOR_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    LOG_INDEX_FIELD_NUMBER: _ClassVar[int]
    BY_READER_FIELD_NUMBER: _ClassVar[int]
    FROM_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    reader: str
    delivered_seq_id: int
    read_seq_id: int
    floor_seq_id: int
    log_index: int
    by_reader: bool
    from_seq_id: int
    def __init__(self, timeline: _Optional[str] = ..., reader: _Optional[str] = ..., delivered_seq_id: _Optional[int] = ..., read_seq_id: _Optional[int] = ..., floor_seq_id: _Optional[int] = ..., log_index: _Optional[int] = ..., by_reader: _Optional[bool] = ..., from_seq_id: _Optional[int] = ...) -> None: ...

class DialogNotice(_message.Message):
    __slots__ = ("user", "log_index", "commands", "posted")
    USER_FIELD_NUMBER: _ClassVar[int]
    LOG_INDEX_FIELD_NUMBER: _ClassVar[int]
    COMMANDS_FIELD_NUMBER: _ClassVar[int]
    POSTED_FIELD_NUMBER: _ClassVar[int]
    user: str
    log_index: int
    commands: int
    posted: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, user: _Optional[str] = ..., log_index: _Optional[int] = ..., commands: _Optional[int] = ..., posted: _Optional[_Iterable[str]] = ...) -> None: ...

class Eviction(_message.Message):
    __slots__ = ("id", "user", "replaced", "by_operator")
    ID_FIELD_NUMBER: _ClassVar[int]
    USER_FIELD_NUMBER: _ClassVar[int]
    REPLACED_FIELD_NUMBER: _ClassVar[int]
    BY_OPERATOR_FIELD_NUMBER: _ClassVar[int]
    id: int
    user: str
    replaced: bool
    by_operator: bool
    def __init__(self, id: _Optional[int] = ..., user: _Optional[str] = ..., replaced: _Optional[bool] = ..., by_operator: _Optional[bool] = ...) -> None: ...

class SessionsQuestion(_message.Message):
    __slots__ = ("id", "request")
    ID_FIELD_NUMBER: _ClassVar[int]
    REQUEST_FIELD_NUMBER: _ClassVar[int]
    id: int
    request: ListSessionsRequest
    def __init__(self, id: _Optional[int] = ..., request: _Optional[_Union[ListSessionsRequest, _Mapping]] = ...) -> None: ...

class SessionsAnswer(_message.Message):
    __slots__ = ("id", "sessions", "truncated", "figures")
    ID_FIELD_NUMBER: _ClassVar[int]
    SESSIONS_FIELD_NUMBER: _ClassVar[int]
    TRUNCATED_FIELD_NUMBER: _ClassVar[int]
    FIGURES_FIELD_NUMBER: _ClassVar[int]
    id: int
    sessions: _containers.RepeatedCompositeFieldContainer[_timeline_pb2.Session]
    truncated: bool
    figures: GatewayFigures
    def __init__(self, id: _Optional[int] = ..., sessions: _Optional[_Iterable[_Union[_timeline_pb2.Session, _Mapping]]] = ..., truncated: _Optional[bool] = ..., figures: _Optional[_Union[GatewayFigures, _Mapping]] = ...) -> None: ...
