import datetime

from google.protobuf import duration_pb2 as _duration_pb2
from google.protobuf import timestamp_pb2 as _timestamp_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from collections.abc import Iterable as _Iterable, Mapping as _Mapping
from typing import ClassVar as _ClassVar, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class GetArchiveStatusRequest(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class GetArchiveStatusResponse(_message.Message):
    __slots__ = ("runs", "entries", "stored_bytes", "garbage_objects", "owners", "policies", "cluster_time", "node", "unclaimed", "compared_at", "missing_objects")
    RUNS_FIELD_NUMBER: _ClassVar[int]
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    STORED_BYTES_FIELD_NUMBER: _ClassVar[int]
    GARBAGE_OBJECTS_FIELD_NUMBER: _ClassVar[int]
    OWNERS_FIELD_NUMBER: _ClassVar[int]
    POLICIES_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_TIME_FIELD_NUMBER: _ClassVar[int]
    NODE_FIELD_NUMBER: _ClassVar[int]
    UNCLAIMED_FIELD_NUMBER: _ClassVar[int]
    COMPARED_AT_FIELD_NUMBER: _ClassVar[int]
    MISSING_OBJECTS_FIELD_NUMBER: _ClassVar[int]
    runs: int
    entries: int
    stored_bytes: int
    garbage_objects: int
    owners: _containers.RepeatedCompositeFieldContainer[ArchiveOwner]
    policies: int
    cluster_time: _timestamp_pb2.Timestamp
    node: ArchiveNode
    unclaimed: bool
    compared_at: _timestamp_pb2.Timestamp
    missing_objects: int
    def __init__(self, runs: _Optional[int] = ..., entries: _Optional[int] = ..., stored_bytes: _Optional[int] = ..., garbage_objects: _Optional[int] = ..., owners: _Optional[_Iterable[_Union[ArchiveOwner, _Mapping]]] = ..., policies: _Optional[int] = ..., cluster_time: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., node: _Optional[_Union[ArchiveNode, _Mapping]] = ..., unclaimed: _Optional[bool] = ..., compared_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., missing_objects: _Optional[int] = ...) -> None: ...

class ArchiveOwner(_message.Message):
    __slots__ = ("id", "own", "adopted_at", "garbage_since", "deletion_due_at", "foreign", "written_at", "silent")
    ID_FIELD_NUMBER: _ClassVar[int]
    OWN_FIELD_NUMBER: _ClassVar[int]
    ADOPTED_AT_FIELD_NUMBER: _ClassVar[int]
    GARBAGE_SINCE_FIELD_NUMBER: _ClassVar[int]
    DELETION_DUE_AT_FIELD_NUMBER: _ClassVar[int]
    FOREIGN_FIELD_NUMBER: _ClassVar[int]
    WRITTEN_AT_FIELD_NUMBER: _ClassVar[int]
    SILENT_FIELD_NUMBER: _ClassVar[int]
    id: str
    own: bool
    adopted_at: _timestamp_pb2.Timestamp
    garbage_since: _timestamp_pb2.Timestamp
    deletion_due_at: _timestamp_pb2.Timestamp
    foreign: bool
    written_at: _timestamp_pb2.Timestamp
    silent: bool
    def __init__(self, id: _Optional[str] = ..., own: _Optional[bool] = ..., adopted_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., garbage_since: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., deletion_due_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., foreign: _Optional[bool] = ..., written_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., silent: _Optional[bool] = ...) -> None: ...

class ArchiveNode(_message.Message):
    __slots__ = ("node_id", "leader", "configured", "location", "grace", "failing_since", "last_failed_at", "failure", "waiting_timelines", "cache_bytes", "archived_runs", "thawed_runs", "damaged_reads", "requests", "failed_requests")
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    LEADER_FIELD_NUMBER: _ClassVar[int]
    CONFIGURED_FIELD_NUMBER: _ClassVar[int]
    LOCATION_FIELD_NUMBER: _ClassVar[int]
    GRACE_FIELD_NUMBER: _ClassVar[int]
    FAILING_SINCE_FIELD_NUMBER: _ClassVar[int]
    LAST_FAILED_AT_FIELD_NUMBER: _ClassVar[int]
    FAILURE_FIELD_NUMBER: _ClassVar[int]
    WAITING_TIMELINES_FIELD_NUMBER: _ClassVar[int]
    CACHE_BYTES_FIELD_NUMBER: _ClassVar[int]
    ARCHIVED_RUNS_FIELD_NUMBER: _ClassVar[int]
    THAWED_RUNS_FIELD_NUMBER: _ClassVar[int]
    DAMAGED_READS_FIELD_NUMBER: _ClassVar[int]
    REQUESTS_FIELD_NUMBER: _ClassVar[int]
    FAILED_REQUESTS_FIELD_NUMBER: _ClassVar[int]
    node_id: str
    leader: bool
    configured: bool
    location: str
    grace: _duration_pb2.Duration
    failing_since: _timestamp_pb2.Timestamp
    last_failed_at: _timestamp_pb2.Timestamp
    failure: str
    waiting_timelines: int
    cache_bytes: int
    archived_runs: int
    thawed_runs: int
    damaged_reads: int
    requests: int
    failed_requests: int
    def __init__(self, node_id: _Optional[str] = ..., leader: _Optional[bool] = ..., configured: _Optional[bool] = ..., location: _Optional[str] = ..., grace: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ..., failing_since: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., last_failed_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., failure: _Optional[str] = ..., waiting_timelines: _Optional[int] = ..., cache_bytes: _Optional[int] = ..., archived_runs: _Optional[int] = ..., thawed_runs: _Optional[int] = ..., damaged_reads: _Optional[int] = ..., requests: _Optional[int] = ..., failed_requests: _Optional[int] = ...) -> None: ...

class VerifyArchiveRequest(_message.Message):
    __slots__ = ("prefix", "page_token")
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    prefix: str
    page_token: str
    def __init__(self, prefix: _Optional[str] = ..., page_token: _Optional[str] = ...) -> None: ...

class VerifyArchiveResponse(_message.Message):
    __slots__ = ("step",)
    STEP_FIELD_NUMBER: _ClassVar[int]
    step: ArchiveStep
    def __init__(self, step: _Optional[_Union[ArchiveStep, _Mapping]] = ...) -> None: ...

class ThawArchiveRequest(_message.Message):
    __slots__ = ("prefix", "page_token")
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    prefix: str
    page_token: str
    def __init__(self, prefix: _Optional[str] = ..., page_token: _Optional[str] = ...) -> None: ...

class ThawArchiveResponse(_message.Message):
    __slots__ = ("step",)
    STEP_FIELD_NUMBER: _ClassVar[int]
    step: ArchiveStep
    def __init__(self, step: _Optional[_Union[ArchiveStep, _Mapping]] = ...) -> None: ...

class ArchiveStep(_message.Message):
    __slots__ = ("runs", "entries", "stored_bytes", "damaged", "passed_runs", "total_runs", "next_page_token")
    RUNS_FIELD_NUMBER: _ClassVar[int]
    ENTRIES_FIELD_NUMBER: _ClassVar[int]
    STORED_BYTES_FIELD_NUMBER: _ClassVar[int]
    DAMAGED_FIELD_NUMBER: _ClassVar[int]
    PASSED_RUNS_FIELD_NUMBER: _ClassVar[int]
    TOTAL_RUNS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    runs: int
    entries: int
    stored_bytes: int
    damaged: _containers.RepeatedCompositeFieldContainer[DamagedRun]
    passed_runs: int
    total_runs: int
    next_page_token: str
    def __init__(self, runs: _Optional[int] = ..., entries: _Optional[int] = ..., stored_bytes: _Optional[int] = ..., damaged: _Optional[_Iterable[_Union[DamagedRun, _Mapping]]] = ..., passed_runs: _Optional[int] = ..., total_runs: _Optional[int] = ..., next_page_token: _Optional[str] = ...) -> None: ...

class DamagedRun(_message.Message):
    __slots__ = ("timeline", "first_seq_id", "last_seq_id", "object", "problem")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    FIRST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    OBJECT_FIELD_NUMBER: _ClassVar[int]
    PROBLEM_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    first_seq_id: int
    last_seq_id: int
    object: str
    problem: str
    def __init__(self, timeline: _Optional[str] = ..., first_seq_id: _Optional[int] = ..., last_seq_id: _Optional[int] = ..., object: _Optional[str] = ..., problem: _Optional[str] = ...) -> None: ...

class GiveUpRunRequest(_message.Message):
    __slots__ = ("object",)
    OBJECT_FIELD_NUMBER: _ClassVar[int]
    object: str
    def __init__(self, object: _Optional[str] = ...) -> None: ...

class GiveUpRunResponse(_message.Message):
    __slots__ = ("timeline", "first_seq_id", "last_seq_id", "recovered")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    FIRST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    RECOVERED_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    first_seq_id: int
    last_seq_id: int
    recovered: bool
    def __init__(self, timeline: _Optional[str] = ..., first_seq_id: _Optional[int] = ..., last_seq_id: _Optional[int] = ..., recovered: _Optional[bool] = ...) -> None: ...

class CollectArchiveRequest(_message.Message):
    __slots__ = ("collection_id", "grace")
    COLLECTION_ID_FIELD_NUMBER: _ClassVar[int]
    GRACE_FIELD_NUMBER: _ClassVar[int]
    collection_id: str
    grace: _duration_pb2.Duration
    def __init__(self, collection_id: _Optional[str] = ..., grace: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class CollectArchiveResponse(_message.Message):
    __slots__ = ("done", "listed_objects", "orphans", "deleted_objects", "garbage_objects", "node_id")
    DONE_FIELD_NUMBER: _ClassVar[int]
    LISTED_OBJECTS_FIELD_NUMBER: _ClassVar[int]
    ORPHANS_FIELD_NUMBER: _ClassVar[int]
    DELETED_OBJECTS_FIELD_NUMBER: _ClassVar[int]
    GARBAGE_OBJECTS_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    done: bool
    listed_objects: int
    orphans: int
    deleted_objects: int
    garbage_objects: int
    node_id: str
    def __init__(self, done: _Optional[bool] = ..., listed_objects: _Optional[int] = ..., orphans: _Optional[int] = ..., deleted_objects: _Optional[int] = ..., garbage_objects: _Optional[int] = ..., node_id: _Optional[str] = ...) -> None: ...

class ClaimArchiveRequest(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class ClaimArchiveResponse(_message.Message):
    __slots__ = ("owner",)
    OWNER_FIELD_NUMBER: _ClassVar[int]
    owner: str
    def __init__(self, owner: _Optional[str] = ...) -> None: ...

class AdoptArchiveRequest(_message.Message):
    __slots__ = ("owner",)
    OWNER_FIELD_NUMBER: _ClassVar[int]
    owner: str
    def __init__(self, owner: _Optional[str] = ...) -> None: ...

class AdoptArchiveResponse(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...
