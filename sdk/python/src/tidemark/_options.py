"""The keyword arguments that many methods share."""

from collections.abc import Iterable
from datetime import datetime
from typing import TypedDict

from ._session import Consistency


class CallOptions(TypedDict, total=False):
    """The keyword arguments of every call but appends, tails and the change feed."""

    # In seconds, for all attempts together. Each page of an iterator has this much time.
    timeout: float | None
    # A position of an earlier reply. In another history, the call fails with HistoryChangedError.
    if_history_of: bytes | None
    # Signs this call in, in place of the client's credentials. None or "" is an error, and never means the client.
    token: str


class ReadOptions(CallOptions, total=False):
    """The keyword arguments of every read."""

    consistency: Consistency | None


class DialogListOptions(ReadOptions, total=False):
    """The keyword arguments of a list of dialogs."""

    # Only timelines whose ids begin with it, in the totals too.
    prefix: str
    with_previews: bool
    with_hidden: bool


class MessageListOptions(ReadOptions, total=False):
    """The keyword arguments that select the messages of a timeline."""

    # The last SeqId, message id or server time that the read may reach in its direction.
    end: int | str | datetime | None
    # Only the messages whose client time lies between these two, in the direction of the read.
    start_client_time: datetime | None
    end_client_time: datetime | None
    # They leave out what lies on that side's message id and times. A bound by SeqId is always included.
    exclude_start: bool
    exclude_end: bool
    # Leaves out the messages that were redacted.
    without_redacted: bool
    # Only the messages that a screen draws, without the entries of edits, reactions, recalls and expiries.
    messages_only: bool
    # Only the entries of this user. "ann" includes "ann#phone".
    sender: str | None
    # Only the messages that have one of up to 16 tags. The next two do not go with it.
    tags: Iterable[str] | None
    without_reactions: bool
    without_replies: bool
    # Leaves out the messages whose timers have run out, but for roots that still have replies.
    without_expired: bool
    # A user, or user#device. In a conversation, the read gets what that user's own token would get.
    # Nothing before its floor comes. Summaries have its user's reactions and read marks, or else the caller's.
    reader: str


class PageOptions(MessageListOptions, total=False):
    """The keyword arguments of one page of a timeline."""

    # Returns the page around the message that has this id. It does not go with `start`, `end` or `reverse`.
    around: str | None


class ReviseOptions(CallOptions, total=False):
    """The keyword arguments of an edit or a redaction."""

    # The id of the message to revise, in place of its SeqId.
    target_message_id: str | None


class SyncOptions(ReadOptions, total=False):
    """The keyword arguments of a sync."""

    # A user, or user#device. Each timeline comes with its cursor, and with nothing before its floor.
    reader: str
    # The messages of each timeline in one reply: at most 1,000, and 100 by default.
    limit: int
    # The size of one reply: at most 4 MiB, and 2 MiB by default.
    max_bytes: int


class ReactionOptions(CallOptions, total=False):
    """The keyword arguments of a reaction."""

    # By default a new one. After OutcomeUnknownError, pass that of the error.
    message_id: str | None
