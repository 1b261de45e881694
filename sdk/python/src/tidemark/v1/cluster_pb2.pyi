import datetime

from google.protobuf import duration_pb2 as _duration_pb2
from google.protobuf import timestamp_pb2 as _timestamp_pb2
from tidemark.v1 import timeline_pb2 as _timeline_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from collections.abc import Iterable as _Iterable, Mapping as _Mapping
from typing import ClassVar as _ClassVar, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class MemberRole(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    MEMBER_ROLE_UNSPECIFIED: _ClassVar[MemberRole]
    MEMBER_ROLE_VOTER: _ClassVar[MemberRole]
    MEMBER_ROLE_NON_VOTER: _ClassVar[MemberRole]

class BackupEvent(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    BACKUP_EVENT_UNSPECIFIED: _ClassVar[BackupEvent]
    BACKUP_EVENT_BEGUN: _ClassVar[BackupEvent]
    BACKUP_EVENT_STORED: _ClassVar[BackupEvent]
    BACKUP_EVENT_FAILED: _ClassVar[BackupEvent]
    BACKUP_EVENT_SCHEDULE_ENDED: _ClassVar[BackupEvent]
MEMBER_ROLE_UNSPECIFIED: MemberRole
MEMBER_ROLE_VOTER: MemberRole
MEMBER_ROLE_NON_VOTER: MemberRole
BACKUP_EVENT_UNSPECIFIED: BackupEvent
BACKUP_EVENT_BEGUN: BackupEvent
BACKUP_EVENT_STORED: BackupEvent
BACKUP_EVENT_FAILED: BackupEvent
BACKUP_EVENT_SCHEDULE_ENDED: BackupEvent

class Member(_message.Message):
    __slots__ = ("node_id", "raft_address", "client_address", "role", "leader", "reachable", "applied_index", "version", "lag", "clock_offset", "clock_error", "drained", "unreachable_reason", "last_heard_at", "stalled", "behind_reason", "transfer", "standby", "standby_address", "standby_lag")
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    RAFT_ADDRESS_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ADDRESS_FIELD_NUMBER: _ClassVar[int]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    REACHABLE_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    LAG_FIELD_NUMBER: _ClassVar[int]
    CLOCK_OFFSET_FIELD_NUMBER: _ClassVar[int]
    CLOCK_ERROR_FIELD_NUMBER: _ClassVar[int]
    DRAINED_FIELD_NUMBER: _ClassVar[int]
    UNREACHABLE_REASON_FIELD_NUMBER: _ClassVar[int]
    LAST_HEARD_AT_FIELD_NUMBER: _ClassVar[int]
    STALLED_FIELD_NUMBER: _ClassVar[int]
    BEHIND_REASON_FIELD_NUMBER: _ClassVar[int]
    TRANSFER_FIELD_NUMBER: _ClassVar[int]
    STANDBY_FIELD_NUMBER: _ClassVar[int]
    STANDBY_ADDRESS_FIELD_NUMBER: _ClassVar[int]
    STANDBY_LAG_FIELD_NUMBER: _ClassVar[int]
    node_id: str
    raft_address: str
    client_address: str
    role: MemberRole
    leader: bool
    reachable: bool
    applied_index: int
    version: str
    lag: int
    clock_offset: _duration_pb2.Duration
    clock_error: _duration_pb2.Duration
    drained: bool
    unreachable_reason: str
    last_heard_at: _timestamp_pb2.Timestamp
    stalled: bool
    behind_reason: str
    transfer: SnapshotTransfer
    standby: bool
    standby_address: str
    standby_lag: _duration_pb2.Duration
    def __init__(self, node_id: _Optional[str] = ..., raft_address: _Optional[str] = ..., client_address: _Optional[str] = ..., role: _Optional[_Union[MemberRole, str]] = ..., leader: _Optional[bool] = ..., reachable: _Optional[bool] = ..., applied_index: _Optional[int] = ..., version: _Optional[str] = ..., lag: _Optional[int] = ..., clock_offset: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ..., clock_error: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ..., drained: _Optional[bool] = ..., unreachable_reason: _Optional[str] = ..., last_heard_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., stalled: _Optional[bool] = ..., behind_reason: _Optional[str] = ..., transfer: _Optional[_Union[SnapshotTransfer, _Mapping]] = ..., standby: _Optional[bool] = ..., standby_address: _Optional[str] = ..., standby_lag: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class SnapshotTransfer(_message.Message):
    __slots__ = ("done_bytes", "total_bytes", "started_at", "bytes_per_second")
    DONE_BYTES_FIELD_NUMBER: _ClassVar[int]
    TOTAL_BYTES_FIELD_NUMBER: _ClassVar[int]
    STARTED_AT_FIELD_NUMBER: _ClassVar[int]
    BYTES_PER_SECOND_FIELD_NUMBER: _ClassVar[int]
    done_bytes: int
    total_bytes: int
    started_at: _timestamp_pb2.Timestamp
    bytes_per_second: int
    def __init__(self, done_bytes: _Optional[int] = ..., total_bytes: _Optional[int] = ..., started_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., bytes_per_second: _Optional[int] = ...) -> None: ...

class Job(_message.Message):
    __slots__ = ("name", "backlog", "backlog_is_lower_bound", "oldest_due_age", "last_success_at", "failures", "failing_for", "failure", "held_reason")
    NAME_FIELD_NUMBER: _ClassVar[int]
    BACKLOG_FIELD_NUMBER: _ClassVar[int]
    BACKLOG_IS_LOWER_BOUND_FIELD_NUMBER: _ClassVar[int]
    OLDEST_DUE_AGE_FIELD_NUMBER: _ClassVar[int]
    LAST_SUCCESS_AT_FIELD_NUMBER: _ClassVar[int]
    FAILURES_FIELD_NUMBER: _ClassVar[int]
    FAILING_FOR_FIELD_NUMBER: _ClassVar[int]
    FAILURE_FIELD_NUMBER: _ClassVar[int]
    HELD_REASON_FIELD_NUMBER: _ClassVar[int]
    name: str
    backlog: int
    backlog_is_lower_bound: bool
    oldest_due_age: _duration_pb2.Duration
    last_success_at: _timestamp_pb2.Timestamp
    failures: int
    failing_for: _duration_pb2.Duration
    failure: str
    held_reason: str
    def __init__(self, name: _Optional[str] = ..., backlog: _Optional[int] = ..., backlog_is_lower_bound: _Optional[bool] = ..., oldest_due_age: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ..., last_success_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., failures: _Optional[int] = ..., failing_for: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ..., failure: _Optional[str] = ..., held_reason: _Optional[str] = ...) -> None: ...

class StatusRequest(_message.Message):
    __slots__ = ("busiest", "busiest_of_node")
    BUSIEST_FIELD_NUMBER: _ClassVar[int]
    BUSIEST_OF_NODE_FIELD_NUMBER: _ClassVar[int]
    busiest: int
    busiest_of_node: bool
    def __init__(self, busiest: _Optional[int] = ..., busiest_of_node: _Optional[bool] = ...) -> None: ...

class StatusResponse(_message.Message):
    __slots__ = ("node_id", "version", "role", "leader_id", "leader_client_address", "term", "commit_index", "applied_index", "first_log_index", "last_log_index", "snapshot_index", "members", "disk_used_bytes", "disk_free_bytes", "started_at", "not_serving_reason", "log_store", "store_format_version", "cluster_id", "epoch", "parent", "cluster_time", "retention_held_reason", "sparing_reason", "warnings", "jobs", "jobs_unknown_reason", "standby", "upgrade_held_reason", "setting_differences", "deadlines", "backup_schedules", "restore_point", "busiest")
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    VERSION_FIELD_NUMBER: _ClassVar[int]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    LEADER_ID_FIELD_NUMBER: _ClassVar[int]
    LEADER_CLIENT_ADDRESS_FIELD_NUMBER: _ClassVar[int]
    TERM_FIELD_NUMBER: _ClassVar[int]
    COMMIT_INDEX_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    FIRST_LOG_INDEX_FIELD_NUMBER: _ClassVar[int]
    LAST_LOG_INDEX_FIELD_NUMBER: _ClassVar[int]
    SNAPSHOT_INDEX_FIELD_NUMBER: _ClassVar[int]
    MEMBERS_FIELD_NUMBER: _ClassVar[int]
    DISK_USED_BYTES_FIELD_NUMBER: _ClassVar[int]
    DISK_FREE_BYTES_FIELD_NUMBER: _ClassVar[int]
    STARTED_AT_FIELD_NUMBER: _ClassVar[int]
    NOT_SERVING_REASON_FIELD_NUMBER: _ClassVar[int]
    LOG_STORE_FIELD_NUMBER: _ClassVar[int]
    STORE_FORMAT_VERSION_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_ID_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    PARENT_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_TIME_FIELD_NUMBER: _ClassVar[int]
    RETENTION_HELD_REASON_FIELD_NUMBER: _ClassVar[int]
    SPARING_REASON_FIELD_NUMBER: _ClassVar[int]
    WARNINGS_FIELD_NUMBER: _ClassVar[int]
    JOBS_FIELD_NUMBER: _ClassVar[int]
    JOBS_UNKNOWN_REASON_FIELD_NUMBER: _ClassVar[int]
    STANDBY_FIELD_NUMBER: _ClassVar[int]
    UPGRADE_HELD_REASON_FIELD_NUMBER: _ClassVar[int]
    SETTING_DIFFERENCES_FIELD_NUMBER: _ClassVar[int]
    DEADLINES_FIELD_NUMBER: _ClassVar[int]
    BACKUP_SCHEDULES_FIELD_NUMBER: _ClassVar[int]
    RESTORE_POINT_FIELD_NUMBER: _ClassVar[int]
    BUSIEST_FIELD_NUMBER: _ClassVar[int]
    node_id: str
    version: str
    role: str
    leader_id: str
    leader_client_address: str
    term: int
    commit_index: int
    applied_index: int
    first_log_index: int
    last_log_index: int
    snapshot_index: int
    members: _containers.RepeatedCompositeFieldContainer[Member]
    disk_used_bytes: int
    disk_free_bytes: int
    started_at: _timestamp_pb2.Timestamp
    not_serving_reason: str
    log_store: str
    store_format_version: int
    cluster_id: str
    epoch: int
    parent: LogPlace
    cluster_time: _timestamp_pb2.Timestamp
    retention_held_reason: str
    sparing_reason: str
    warnings: _containers.RepeatedScalarFieldContainer[str]
    jobs: _containers.RepeatedCompositeFieldContainer[Job]
    jobs_unknown_reason: str
    standby: bool
    upgrade_held_reason: str
    setting_differences: _containers.RepeatedCompositeFieldContainer[SettingDifference]
    deadlines: _containers.RepeatedCompositeFieldContainer[Deadline]
    backup_schedules: _containers.RepeatedCompositeFieldContainer[BackupSchedule]
    restore_point: _timestamp_pb2.Timestamp
    busiest: Busiest
    def __init__(self, node_id: _Optional[str] = ..., version: _Optional[str] = ..., role: _Optional[str] = ..., leader_id: _Optional[str] = ..., leader_client_address: _Optional[str] = ..., term: _Optional[int] = ..., commit_index: _Optional[int] = ..., applied_index: _Optional[int] = ..., first_log_index: _Optional[int] = ..., last_log_index: _Optional[int] = ..., snapshot_index: _Optional[int] = ..., members: _Optional[_Iterable[_Union[Member, _Mapping]]] = ..., disk_used_bytes: _Optional[int] = ..., disk_free_bytes: _Optional[int] = ..., started_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., not_serving_reason: _Optional[str] = ..., log_store: _Optional[str] = ..., store_format_version: _Optional[int] = ..., cluster_id: _Optional[str] = ..., epoch: _Optional[int] = ..., parent: _Optional[_Union[LogPlace, _Mapping]] = ..., cluster_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., retention_held_reason: _Optional[str] = ..., sparing_reason: _Optional[str] = ..., warnings: _Optional[_Iterable[str]] = ..., jobs: _Optional[_Iterable[_Union[Job, _Mapping]]] = ..., jobs_unknown_reason: _Optional[str] = ..., standby: _Optional[bool] = ..., upgrade_held_reason: _Optional[str] = ..., setting_differences: _Optional[_Iterable[_Union[SettingDifference, _Mapping]]] = ..., deadlines: _Optional[_Iterable[_Union[Deadline, _Mapping]]] = ..., backup_schedules: _Optional[_Iterable[_Union[BackupSchedule, _Mapping]]] = ..., restore_point: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., busiest: _Optional[_Union[Busiest, _Mapping]] = ...) -> None: ...

class Busiest(_message.Message):
    __slots__ = ("timelines", "callers", "total", "missing")
    TIMELINES_FIELD_NUMBER: _ClassVar[int]
    CALLERS_FIELD_NUMBER: _ClassVar[int]
    TOTAL_FIELD_NUMBER: _ClassVar[int]
    MISSING_FIELD_NUMBER: _ClassVar[int]
    timelines: _containers.RepeatedCompositeFieldContainer[Load]
    callers: _containers.RepeatedCompositeFieldContainer[Load]
    total: Load
    missing: _containers.RepeatedCompositeFieldContainer[MissingLoad]
    def __init__(self, timelines: _Optional[_Iterable[_Union[Load, _Mapping]]] = ..., callers: _Optional[_Iterable[_Union[Load, _Mapping]]] = ..., total: _Optional[_Union[Load, _Mapping]] = ..., missing: _Optional[_Iterable[_Union[MissingLoad, _Mapping]]] = ...) -> None: ...

class Load(_message.Message):
    __slots__ = ("name", "reads", "writes", "time")
    NAME_FIELD_NUMBER: _ClassVar[int]
    READS_FIELD_NUMBER: _ClassVar[int]
    WRITES_FIELD_NUMBER: _ClassVar[int]
    TIME_FIELD_NUMBER: _ClassVar[int]
    name: str
    reads: int
    writes: int
    time: _duration_pb2.Duration
    def __init__(self, name: _Optional[str] = ..., reads: _Optional[int] = ..., writes: _Optional[int] = ..., time: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class MissingLoad(_message.Message):
    __slots__ = ("node_id", "reason")
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    node_id: str
    reason: str
    def __init__(self, node_id: _Optional[str] = ..., reason: _Optional[str] = ...) -> None: ...

class SettingDifference(_message.Message):
    __slots__ = ("flag", "groups", "unchanged_for")
    FLAG_FIELD_NUMBER: _ClassVar[int]
    GROUPS_FIELD_NUMBER: _ClassVar[int]
    UNCHANGED_FOR_FIELD_NUMBER: _ClassVar[int]
    flag: str
    groups: _containers.RepeatedCompositeFieldContainer[NodeGroup]
    unchanged_for: _duration_pb2.Duration
    def __init__(self, flag: _Optional[str] = ..., groups: _Optional[_Iterable[_Union[NodeGroup, _Mapping]]] = ..., unchanged_for: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class NodeGroup(_message.Message):
    __slots__ = ("node_ids",)
    NODE_IDS_FIELD_NUMBER: _ClassVar[int]
    node_ids: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, node_ids: _Optional[_Iterable[str]] = ...) -> None: ...

class Deadline(_message.Message):
    __slots__ = ("kind", "name", "holder", "issued_at", "expires_at")
    KIND_FIELD_NUMBER: _ClassVar[int]
    NAME_FIELD_NUMBER: _ClassVar[int]
    HOLDER_FIELD_NUMBER: _ClassVar[int]
    ISSUED_AT_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_FIELD_NUMBER: _ClassVar[int]
    kind: str
    name: str
    holder: str
    issued_at: _timestamp_pb2.Timestamp
    expires_at: _timestamp_pb2.Timestamp
    def __init__(self, kind: _Optional[str] = ..., name: _Optional[str] = ..., holder: _Optional[str] = ..., issued_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., expires_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...

class ReportDeadlinesRequest(_message.Message):
    __slots__ = ("deadlines",)
    DEADLINES_FIELD_NUMBER: _ClassVar[int]
    deadlines: _containers.RepeatedCompositeFieldContainer[Deadline]
    def __init__(self, deadlines: _Optional[_Iterable[_Union[Deadline, _Mapping]]] = ...) -> None: ...

class ReportDeadlinesResponse(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class BackupSchedule(_message.Message):
    __slots__ = ("name", "every", "restore_point", "failed_at", "due_at")
    NAME_FIELD_NUMBER: _ClassVar[int]
    EVERY_FIELD_NUMBER: _ClassVar[int]
    RESTORE_POINT_FIELD_NUMBER: _ClassVar[int]
    FAILED_AT_FIELD_NUMBER: _ClassVar[int]
    DUE_AT_FIELD_NUMBER: _ClassVar[int]
    name: str
    every: _duration_pb2.Duration
    restore_point: _timestamp_pb2.Timestamp
    failed_at: _timestamp_pb2.Timestamp
    due_at: _timestamp_pb2.Timestamp
    def __init__(self, name: _Optional[str] = ..., every: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ..., restore_point: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., failed_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., due_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...

class ReportBackupRequest(_message.Message):
    __slots__ = ("event", "schedule", "every", "began_at", "end", "full")
    EVENT_FIELD_NUMBER: _ClassVar[int]
    SCHEDULE_FIELD_NUMBER: _ClassVar[int]
    EVERY_FIELD_NUMBER: _ClassVar[int]
    BEGAN_AT_FIELD_NUMBER: _ClassVar[int]
    END_FIELD_NUMBER: _ClassVar[int]
    FULL_FIELD_NUMBER: _ClassVar[int]
    event: BackupEvent
    schedule: str
    every: _duration_pb2.Duration
    began_at: _timestamp_pb2.Timestamp
    end: LogPlace
    full: bool
    def __init__(self, event: _Optional[_Union[BackupEvent, str]] = ..., schedule: _Optional[str] = ..., every: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ..., began_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., end: _Optional[_Union[LogPlace, _Mapping]] = ..., full: _Optional[bool] = ...) -> None: ...

class ReportBackupResponse(_message.Message):
    __slots__ = ("cluster_time",)
    CLUSTER_TIME_FIELD_NUMBER: _ClassVar[int]
    cluster_time: _timestamp_pb2.Timestamp
    def __init__(self, cluster_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...

class ListUserErasuresRequest(_message.Message):
    __slots__ = ("page_size", "page_token")
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    page_size: int
    page_token: str
    def __init__(self, page_size: _Optional[int] = ..., page_token: _Optional[str] = ...) -> None: ...

class ListUserErasuresResponse(_message.Message):
    __slots__ = ("erasures", "next_page_token", "position")
    ERASURES_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    erasures: _containers.RepeatedCompositeFieldContainer[RunningUserErasure]
    next_page_token: str
    position: bytes
    def __init__(self, erasures: _Optional[_Iterable[_Union[RunningUserErasure, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[bytes] = ...) -> None: ...

class RunningUserErasure(_message.Message):
    __slots__ = ("user", "requested_by", "erasure")
    USER_FIELD_NUMBER: _ClassVar[int]
    REQUESTED_BY_FIELD_NUMBER: _ClassVar[int]
    ERASURE_FIELD_NUMBER: _ClassVar[int]
    user: str
    requested_by: str
    erasure: _timeline_pb2.UserErasure
    def __init__(self, user: _Optional[str] = ..., requested_by: _Optional[str] = ..., erasure: _Optional[_Union[_timeline_pb2.UserErasure, _Mapping]] = ...) -> None: ...

class LogPlace(_message.Message):
    __slots__ = ("cluster_id", "epoch", "index")
    CLUSTER_ID_FIELD_NUMBER: _ClassVar[int]
    EPOCH_FIELD_NUMBER: _ClassVar[int]
    INDEX_FIELD_NUMBER: _ClassVar[int]
    cluster_id: str
    epoch: int
    index: int
    def __init__(self, cluster_id: _Optional[str] = ..., epoch: _Optional[int] = ..., index: _Optional[int] = ...) -> None: ...

class AddMemberRequest(_message.Message):
    __slots__ = ("node_id", "raft_address")
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    RAFT_ADDRESS_FIELD_NUMBER: _ClassVar[int]
    node_id: str
    raft_address: str
    def __init__(self, node_id: _Optional[str] = ..., raft_address: _Optional[str] = ...) -> None: ...

class AddMemberResponse(_message.Message):
    __slots__ = ("members",)
    MEMBERS_FIELD_NUMBER: _ClassVar[int]
    members: _containers.RepeatedCompositeFieldContainer[Member]
    def __init__(self, members: _Optional[_Iterable[_Union[Member, _Mapping]]] = ...) -> None: ...

class RemoveMemberRequest(_message.Message):
    __slots__ = ("node_id",)
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    node_id: str
    def __init__(self, node_id: _Optional[str] = ...) -> None: ...

class RemoveMemberResponse(_message.Message):
    __slots__ = ("members",)
    MEMBERS_FIELD_NUMBER: _ClassVar[int]
    members: _containers.RepeatedCompositeFieldContainer[Member]
    def __init__(self, members: _Optional[_Iterable[_Union[Member, _Mapping]]] = ...) -> None: ...

class PromoteMemberRequest(_message.Message):
    __slots__ = ("node_id",)
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    node_id: str
    def __init__(self, node_id: _Optional[str] = ...) -> None: ...

class PromoteMemberResponse(_message.Message):
    __slots__ = ("members",)
    MEMBERS_FIELD_NUMBER: _ClassVar[int]
    members: _containers.RepeatedCompositeFieldContainer[Member]
    def __init__(self, members: _Optional[_Iterable[_Union[Member, _Mapping]]] = ...) -> None: ...

class ResetClockRequest(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class ResetClockResponse(_message.Message):
    __slots__ = ("moved", "cluster_time", "retention_held_reason")
    MOVED_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_TIME_FIELD_NUMBER: _ClassVar[int]
    RETENTION_HELD_REASON_FIELD_NUMBER: _ClassVar[int]
    moved: _duration_pb2.Duration
    cluster_time: _timestamp_pb2.Timestamp
    retention_held_reason: str
    def __init__(self, moved: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ..., cluster_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., retention_held_reason: _Optional[str] = ...) -> None: ...

class TransferLeadershipRequest(_message.Message):
    __slots__ = ("node_id",)
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    node_id: str
    def __init__(self, node_id: _Optional[str] = ...) -> None: ...

class TransferLeadershipResponse(_message.Message):
    __slots__ = ("leader_id",)
    LEADER_ID_FIELD_NUMBER: _ClassVar[int]
    leader_id: str
    def __init__(self, leader_id: _Optional[str] = ...) -> None: ...

class DrainRequest(_message.Message):
    __slots__ = ("node_id", "resume")
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    RESUME_FIELD_NUMBER: _ClassVar[int]
    node_id: str
    resume: bool
    def __init__(self, node_id: _Optional[str] = ..., resume: _Optional[bool] = ...) -> None: ...

class DrainResponse(_message.Message):
    __slots__ = ("streams",)
    STREAMS_FIELD_NUMBER: _ClassVar[int]
    streams: int
    def __init__(self, streams: _Optional[int] = ...) -> None: ...

class TakeSnapshotRequest(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class TakeSnapshotResponse(_message.Message):
    __slots__ = ("index", "term")
    INDEX_FIELD_NUMBER: _ClassVar[int]
    TERM_FIELD_NUMBER: _ClassVar[int]
    index: int
    term: int
    def __init__(self, index: _Optional[int] = ..., term: _Optional[int] = ...) -> None: ...

class BackupRequest(_message.Message):
    __slots__ = ("after", "allow_stale")
    AFTER_FIELD_NUMBER: _ClassVar[int]
    ALLOW_STALE_FIELD_NUMBER: _ClassVar[int]
    after: LogPlace
    allow_stale: bool
    def __init__(self, after: _Optional[_Union[LogPlace, _Mapping]] = ..., allow_stale: _Optional[bool] = ...) -> None: ...

class BackupResponse(_message.Message):
    __slots__ = ("chunk",)
    CHUNK_FIELD_NUMBER: _ClassVar[int]
    chunk: bytes
    def __init__(self, chunk: _Optional[bytes] = ...) -> None: ...

class AuditRequest(_message.Message):
    __slots__ = ("audit_id", "arm", "advance", "part", "end")
    AUDIT_ID_FIELD_NUMBER: _ClassVar[int]
    ARM_FIELD_NUMBER: _ClassVar[int]
    ADVANCE_FIELD_NUMBER: _ClassVar[int]
    PART_FIELD_NUMBER: _ClassVar[int]
    END_FIELD_NUMBER: _ClassVar[int]
    audit_id: str
    arm: int
    advance: int
    part: AuditPart
    end: bool
    def __init__(self, audit_id: _Optional[str] = ..., arm: _Optional[int] = ..., advance: _Optional[int] = ..., part: _Optional[_Union[AuditPart, _Mapping]] = ..., end: _Optional[bool] = ...) -> None: ...

class AuditPart(_message.Message):
    __slots__ = ("after_key", "max_records")
    AFTER_KEY_FIELD_NUMBER: _ClassVar[int]
    MAX_RECORDS_FIELD_NUMBER: _ClassVar[int]
    after_key: bytes
    max_records: int
    def __init__(self, after_key: _Optional[bytes] = ..., max_records: _Optional[int] = ...) -> None: ...

class AuditResponse(_message.Message):
    __slots__ = ("records", "bytes", "digest", "last_key", "last_is", "more", "applied_index")
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    BYTES_FIELD_NUMBER: _ClassVar[int]
    DIGEST_FIELD_NUMBER: _ClassVar[int]
    LAST_KEY_FIELD_NUMBER: _ClassVar[int]
    LAST_IS_FIELD_NUMBER: _ClassVar[int]
    MORE_FIELD_NUMBER: _ClassVar[int]
    APPLIED_INDEX_FIELD_NUMBER: _ClassVar[int]
    records: int
    bytes: int
    digest: bytes
    last_key: bytes
    last_is: str
    more: bool
    applied_index: int
    def __init__(self, records: _Optional[int] = ..., bytes: _Optional[int] = ..., digest: _Optional[bytes] = ..., last_key: _Optional[bytes] = ..., last_is: _Optional[str] = ..., more: _Optional[bool] = ..., applied_index: _Optional[int] = ...) -> None: ...

class EraseRequest(_message.Message):
    __slots__ = ("begin", "advance", "before")
    BEGIN_FIELD_NUMBER: _ClassVar[int]
    ADVANCE_FIELD_NUMBER: _ClassVar[int]
    BEFORE_FIELD_NUMBER: _ClassVar[int]
    begin: bool
    advance: bool
    before: int
    def __init__(self, begin: _Optional[bool] = ..., advance: _Optional[bool] = ..., before: _Optional[int] = ...) -> None: ...

class EraseResponse(_message.Message):
    __slots__ = ("index", "done", "done_bytes", "total_bytes", "waits")
    INDEX_FIELD_NUMBER: _ClassVar[int]
    DONE_FIELD_NUMBER: _ClassVar[int]
    DONE_BYTES_FIELD_NUMBER: _ClassVar[int]
    TOTAL_BYTES_FIELD_NUMBER: _ClassVar[int]
    WAITS_FIELD_NUMBER: _ClassVar[int]
    index: int
    done: bool
    done_bytes: int
    total_bytes: int
    waits: str
    def __init__(self, index: _Optional[int] = ..., done: _Optional[bool] = ..., done_bytes: _Optional[int] = ..., total_bytes: _Optional[int] = ..., waits: _Optional[str] = ...) -> None: ...
