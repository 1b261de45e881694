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

class AccessKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    ACCESS_KIND_UNSPECIFIED: _ClassVar[AccessKind]
    ACCESS_KIND_GRANTS: _ClassVar[AccessKind]
    ACCESS_KIND_ROLE_ASSIGNMENTS: _ClassVar[AccessKind]
    ACCESS_KIND_KEYS: _ClassVar[AccessKind]
    ACCESS_KIND_REVOCATIONS: _ClassVar[AccessKind]
ACCESS_KIND_UNSPECIFIED: AccessKind
ACCESS_KIND_GRANTS: AccessKind
ACCESS_KIND_ROLE_ASSIGNMENTS: AccessKind
ACCESS_KIND_KEYS: AccessKind
ACCESS_KIND_REVOCATIONS: AccessKind

class Grant(_message.Message):
    __slots__ = ("subject", "verbs", "scope", "exact", "deny", "participants", "as_user")
    SUBJECT_FIELD_NUMBER: _ClassVar[int]
    VERBS_FIELD_NUMBER: _ClassVar[int]
    SCOPE_FIELD_NUMBER: _ClassVar[int]
    EXACT_FIELD_NUMBER: _ClassVar[int]
    DENY_FIELD_NUMBER: _ClassVar[int]
    PARTICIPANTS_FIELD_NUMBER: _ClassVar[int]
    AS_USER_FIELD_NUMBER: _ClassVar[int]
    subject: str
    verbs: _containers.RepeatedScalarFieldContainer[str]
    scope: str
    exact: bool
    deny: bool
    participants: bool
    as_user: bool
    def __init__(self, subject: _Optional[str] = ..., verbs: _Optional[_Iterable[str]] = ..., scope: _Optional[str] = ..., exact: _Optional[bool] = ..., deny: _Optional[bool] = ..., participants: _Optional[bool] = ..., as_user: _Optional[bool] = ...) -> None: ...

class RoleAssignment(_message.Message):
    __slots__ = ("principal", "role")
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    ROLE_FIELD_NUMBER: _ClassVar[int]
    principal: str
    role: str
    def __init__(self, principal: _Optional[str] = ..., role: _Optional[str] = ...) -> None: ...

class ApiKey(_message.Message):
    __slots__ = ("name", "principal", "issued_at", "expires_at", "previous_expires_at")
    NAME_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    ISSUED_AT_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_FIELD_NUMBER: _ClassVar[int]
    PREVIOUS_EXPIRES_AT_FIELD_NUMBER: _ClassVar[int]
    name: str
    principal: str
    issued_at: _timestamp_pb2.Timestamp
    expires_at: _timestamp_pb2.Timestamp
    previous_expires_at: _timestamp_pb2.Timestamp
    def __init__(self, name: _Optional[str] = ..., principal: _Optional[str] = ..., issued_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., expires_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., previous_expires_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...

class Revocation(_message.Message):
    __slots__ = ("principal", "not_before")
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    NOT_BEFORE_FIELD_NUMBER: _ClassVar[int]
    principal: str
    not_before: _timestamp_pb2.Timestamp
    def __init__(self, principal: _Optional[str] = ..., not_before: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ...) -> None: ...

class CreateKey(_message.Message):
    __slots__ = ("name", "principal", "hash", "lifetime")
    NAME_FIELD_NUMBER: _ClassVar[int]
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    HASH_FIELD_NUMBER: _ClassVar[int]
    LIFETIME_FIELD_NUMBER: _ClassVar[int]
    name: str
    principal: str
    hash: bytes
    lifetime: _duration_pb2.Duration
    def __init__(self, name: _Optional[str] = ..., principal: _Optional[str] = ..., hash: _Optional[bytes] = ..., lifetime: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class RotateKey(_message.Message):
    __slots__ = ("name", "hash", "lifetime", "overlap")
    NAME_FIELD_NUMBER: _ClassVar[int]
    HASH_FIELD_NUMBER: _ClassVar[int]
    LIFETIME_FIELD_NUMBER: _ClassVar[int]
    OVERLAP_FIELD_NUMBER: _ClassVar[int]
    name: str
    hash: bytes
    lifetime: _duration_pb2.Duration
    overlap: _duration_pb2.Duration
    def __init__(self, name: _Optional[str] = ..., hash: _Optional[bytes] = ..., lifetime: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ..., overlap: _Optional[_Union[datetime.timedelta, _duration_pb2.Duration, _Mapping]] = ...) -> None: ...

class ChangeAccessRequest(_message.Message):
    __slots__ = ("grant", "revoke", "assign_role", "unassign_role", "create_key", "rotate_key", "revoke_key", "revoke_principal")
    GRANT_FIELD_NUMBER: _ClassVar[int]
    REVOKE_FIELD_NUMBER: _ClassVar[int]
    ASSIGN_ROLE_FIELD_NUMBER: _ClassVar[int]
    UNASSIGN_ROLE_FIELD_NUMBER: _ClassVar[int]
    CREATE_KEY_FIELD_NUMBER: _ClassVar[int]
    ROTATE_KEY_FIELD_NUMBER: _ClassVar[int]
    REVOKE_KEY_FIELD_NUMBER: _ClassVar[int]
    REVOKE_PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    grant: Grant
    revoke: Grant
    assign_role: RoleAssignment
    unassign_role: RoleAssignment
    create_key: CreateKey
    rotate_key: RotateKey
    revoke_key: str
    revoke_principal: str
    def __init__(self, grant: _Optional[_Union[Grant, _Mapping]] = ..., revoke: _Optional[_Union[Grant, _Mapping]] = ..., assign_role: _Optional[_Union[RoleAssignment, _Mapping]] = ..., unassign_role: _Optional[_Union[RoleAssignment, _Mapping]] = ..., create_key: _Optional[_Union[CreateKey, _Mapping]] = ..., rotate_key: _Optional[_Union[RotateKey, _Mapping]] = ..., revoke_key: _Optional[str] = ..., revoke_principal: _Optional[str] = ...) -> None: ...

class ChangeAccessResponse(_message.Message):
    __slots__ = ("unconfirmed_members", "position")
    UNCONFIRMED_MEMBERS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    unconfirmed_members: _containers.RepeatedScalarFieldContainer[str]
    position: bytes
    def __init__(self, unconfirmed_members: _Optional[_Iterable[str]] = ..., position: _Optional[bytes] = ...) -> None: ...

class ListAccessRequest(_message.Message):
    __slots__ = ("kind", "owner", "page_size", "page_token", "consistency")
    KIND_FIELD_NUMBER: _ClassVar[int]
    OWNER_FIELD_NUMBER: _ClassVar[int]
    PAGE_SIZE_FIELD_NUMBER: _ClassVar[int]
    PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    CONSISTENCY_FIELD_NUMBER: _ClassVar[int]
    kind: AccessKind
    owner: str
    page_size: int
    page_token: str
    consistency: _timeline_pb2.Consistency
    def __init__(self, kind: _Optional[_Union[AccessKind, str]] = ..., owner: _Optional[str] = ..., page_size: _Optional[int] = ..., page_token: _Optional[str] = ..., consistency: _Optional[_Union[_timeline_pb2.Consistency, _Mapping]] = ...) -> None: ...

class AccessRecord(_message.Message):
    __slots__ = ("grant", "role_assignment", "key", "revocation")
    GRANT_FIELD_NUMBER: _ClassVar[int]
    ROLE_ASSIGNMENT_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    REVOCATION_FIELD_NUMBER: _ClassVar[int]
    grant: Grant
    role_assignment: RoleAssignment
    key: ApiKey
    revocation: Revocation
    def __init__(self, grant: _Optional[_Union[Grant, _Mapping]] = ..., role_assignment: _Optional[_Union[RoleAssignment, _Mapping]] = ..., key: _Optional[_Union[ApiKey, _Mapping]] = ..., revocation: _Optional[_Union[Revocation, _Mapping]] = ...) -> None: ...

class ListAccessResponse(_message.Message):
    __slots__ = ("records", "next_page_token", "position")
    RECORDS_FIELD_NUMBER: _ClassVar[int]
    NEXT_PAGE_TOKEN_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    records: _containers.RepeatedCompositeFieldContainer[AccessRecord]
    next_page_token: str
    position: bytes
    def __init__(self, records: _Optional[_Iterable[_Union[AccessRecord, _Mapping]]] = ..., next_page_token: _Optional[str] = ..., position: _Optional[bytes] = ...) -> None: ...

class WhoAmIRequest(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...

class WhoAmIResponse(_message.Message):
    __slots__ = ("principal", "method", "key", "expires_at", "roles", "verbs", "signed_out_devices")
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    METHOD_FIELD_NUMBER: _ClassVar[int]
    KEY_FIELD_NUMBER: _ClassVar[int]
    EXPIRES_AT_FIELD_NUMBER: _ClassVar[int]
    ROLES_FIELD_NUMBER: _ClassVar[int]
    VERBS_FIELD_NUMBER: _ClassVar[int]
    SIGNED_OUT_DEVICES_FIELD_NUMBER: _ClassVar[int]
    principal: str
    method: str
    key: str
    expires_at: _timestamp_pb2.Timestamp
    roles: _containers.RepeatedScalarFieldContainer[str]
    verbs: _containers.RepeatedScalarFieldContainer[str]
    signed_out_devices: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, principal: _Optional[str] = ..., method: _Optional[str] = ..., key: _Optional[str] = ..., expires_at: _Optional[_Union[datetime.datetime, _timestamp_pb2.Timestamp, _Mapping]] = ..., roles: _Optional[_Iterable[str]] = ..., verbs: _Optional[_Iterable[str]] = ..., signed_out_devices: _Optional[_Iterable[str]] = ...) -> None: ...

class CanRequest(_message.Message):
    __slots__ = ("principal", "timeline", "reader")
    PRINCIPAL_FIELD_NUMBER: _ClassVar[int]
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    READER_FIELD_NUMBER: _ClassVar[int]
    principal: str
    timeline: str
    reader: str
    def __init__(self, principal: _Optional[str] = ..., timeline: _Optional[str] = ..., reader: _Optional[str] = ...) -> None: ...

class CanResponse(_message.Message):
    __slots__ = ("verbs", "participant_verbs", "participant", "private_read_marks", "subscriber")
    VERBS_FIELD_NUMBER: _ClassVar[int]
    PARTICIPANT_VERBS_FIELD_NUMBER: _ClassVar[int]
    PARTICIPANT_FIELD_NUMBER: _ClassVar[int]
    PRIVATE_READ_MARKS_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIBER_FIELD_NUMBER: _ClassVar[int]
    verbs: _containers.RepeatedScalarFieldContainer[str]
    participant_verbs: _containers.RepeatedScalarFieldContainer[str]
    participant: _timeline_pb2.Participant
    private_read_marks: bool
    subscriber: bool
    def __init__(self, verbs: _Optional[_Iterable[str]] = ..., participant_verbs: _Optional[_Iterable[str]] = ..., participant: _Optional[_Union[_timeline_pb2.Participant, _Mapping]] = ..., private_read_marks: _Optional[bool] = ..., subscriber: _Optional[bool] = ...) -> None: ...

class RecordRequest(_message.Message):
    __slots__ = ("message_id", "who", "how", "action", "detail", "outcome")
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    WHO_FIELD_NUMBER: _ClassVar[int]
    HOW_FIELD_NUMBER: _ClassVar[int]
    FROM_FIELD_NUMBER: _ClassVar[int]
    ACTION_FIELD_NUMBER: _ClassVar[int]
    DETAIL_FIELD_NUMBER: _ClassVar[int]
    OUTCOME_FIELD_NUMBER: _ClassVar[int]
    message_id: str
    who: str
    how: str
    action: str
    detail: str
    outcome: str
    def __init__(self, message_id: _Optional[str] = ..., who: _Optional[str] = ..., how: _Optional[str] = ..., action: _Optional[str] = ..., detail: _Optional[str] = ..., outcome: _Optional[str] = ..., **kwargs) -> None: ...

class RecordResponse(_message.Message):
    __slots__ = ()
    def __init__(self) -> None: ...
