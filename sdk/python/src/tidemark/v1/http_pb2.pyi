from tidemark.v1 import timeline_pb2 as _timeline_pb2
from google.protobuf.internal import containers as _containers
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from collections.abc import Iterable as _Iterable, Mapping as _Mapping
from typing import ClassVar as _ClassVar, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class MessagePage(_message.Message):
    __slots__ = ("messages", "first_seq_id", "last_seq_id", "has_more", "previous_digest", "summaries", "next_seq_id", "older_seq_id")
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    FIRST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    HAS_MORE_FIELD_NUMBER: _ClassVar[int]
    PREVIOUS_DIGEST_FIELD_NUMBER: _ClassVar[int]
    SUMMARIES_FIELD_NUMBER: _ClassVar[int]
    NEXT_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    OLDER_SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    messages: _containers.RepeatedCompositeFieldContainer[_timeline_pb2.Message]
    first_seq_id: int
    last_seq_id: int
    has_more: bool
    previous_digest: bytes
    summaries: _containers.RepeatedCompositeFieldContainer[_timeline_pb2.MessageSummary]
    next_seq_id: int
    older_seq_id: int
    def __init__(self, messages: _Optional[_Iterable[_Union[_timeline_pb2.Message, _Mapping]]] = ..., first_seq_id: _Optional[int] = ..., last_seq_id: _Optional[int] = ..., has_more: _Optional[bool] = ..., previous_digest: _Optional[bytes] = ..., summaries: _Optional[_Iterable[_Union[_timeline_pb2.MessageSummary, _Mapping]]] = ..., next_seq_id: _Optional[int] = ..., older_seq_id: _Optional[int] = ...) -> None: ...

class TimelineMark(_message.Message):
    __slots__ = ("timeline", "seq_id")
    TIMELINE_FIELD_NUMBER: _ClassVar[int]
    SEQ_ID_FIELD_NUMBER: _ClassVar[int]
    timeline: str
    seq_id: int
    def __init__(self, timeline: _Optional[str] = ..., seq_id: _Optional[int] = ...) -> None: ...

class Problem(_message.Message):
    __slots__ = ("type", "title", "status", "detail", "metadata", "retry_after_millis")
    class MetadataEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    TYPE_FIELD_NUMBER: _ClassVar[int]
    TITLE_FIELD_NUMBER: _ClassVar[int]
    STATUS_FIELD_NUMBER: _ClassVar[int]
    DETAIL_FIELD_NUMBER: _ClassVar[int]
    METADATA_FIELD_NUMBER: _ClassVar[int]
    RETRY_AFTER_MILLIS_FIELD_NUMBER: _ClassVar[int]
    type: str
    title: str
    status: int
    detail: str
    metadata: _containers.ScalarMap[str, str]
    retry_after_millis: int
    def __init__(self, type: _Optional[str] = ..., title: _Optional[str] = ..., status: _Optional[int] = ..., detail: _Optional[str] = ..., metadata: _Optional[_Mapping[str, str]] = ..., retry_after_millis: _Optional[int] = ...) -> None: ...
