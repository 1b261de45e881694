"""The Python SDK of Tidemark: `Client` for threads, `AsyncClient` for asyncio, and `pb` for the generated messages."""

from . import pb
from ._append import Appended, AppendOptions
from ._async_client import AsyncClient, Role
from ._client import Client, Stream
from ._expiry import lifetime_of, timer_of
from ._follow import After, TailEvent
from ._ids import new_message_id
from ._messages import Summarized
from ._nodes import Tls, Token
from ._options import (
    CallOptions,
    DialogListOptions,
    MessageListOptions,
    PageOptions,
    ReactionOptions,
    ReadOptions,
    ReviseOptions,
    SyncOptions,
)
from ._salt import salted
from ._session import Consistency
from ._stream import AsyncStream
from ._streaming import stream_text, stream_text_async
from ._sync import Have
from ._tags import tags_of
from ._webhook import WebhookVerifier
from .errors import (
    ArchiveDamagedError,
    ArchiveUnavailableError,
    ChangesTrimmedError,
    ClosedError,
    DeadlineExceededError,
    DiskFullError,
    DivergedError,
    HistoryChangedError,
    InvalidArgumentError,
    MessageIdConflictError,
    MessageNotFoundError,
    NoLeaderError,
    OutcomeUnknownError,
    OverloadedError,
    PermissionDeniedError,
    RecipientsConflictError,
    RedactedError,
    RevisionConflictError,
    SequenceConflictError,
    TidemarkError,
    TimelineNotFoundError,
    UnauthenticatedError,
    UnavailableError,
    UpgradeIncompleteError,
    WebhookError,
)

__all__ = [
    "After",
    "AppendOptions",
    "Appended",
    "ArchiveDamagedError",
    "ArchiveUnavailableError",
    "AsyncClient",
    "AsyncStream",
    "CallOptions",
    "ChangesTrimmedError",
    "Client",
    "ClosedError",
    "Consistency",
    "DeadlineExceededError",
    "DialogListOptions",
    "DiskFullError",
    "DivergedError",
    "Have",
    "HistoryChangedError",
    "InvalidArgumentError",
    "MessageIdConflictError",
    "MessageListOptions",
    "MessageNotFoundError",
    "NoLeaderError",
    "OutcomeUnknownError",
    "OverloadedError",
    "PageOptions",
    "PermissionDeniedError",
    "ReactionOptions",
    "ReadOptions",
    "RecipientsConflictError",
    "RedactedError",
    "ReviseOptions",
    "RevisionConflictError",
    "Role",
    "SequenceConflictError",
    "Stream",
    "Summarized",
    "SyncOptions",
    "TailEvent",
    "TidemarkError",
    "TimelineNotFoundError",
    "Tls",
    "Token",
    "UnauthenticatedError",
    "UnavailableError",
    "UpgradeIncompleteError",
    "WebhookError",
    "WebhookVerifier",
    "lifetime_of",
    "new_message_id",
    "pb",
    "salted",
    "stream_text",
    "stream_text_async",
    "tags_of",
    "timer_of",
]
