"""Reads the messages of a timeline, as one page or page by page."""

from collections.abc import AsyncGenerator, Awaitable, Callable, Mapping, Sequence
from datetime import datetime
from typing import NamedTuple

from ._append import nanoseconds_of
from ._checks import positive, unsigned
from ._failure import invalid
from ._options import MessageListOptions, PageOptions
from ._session import at_least
from ._stream import AsyncStream
from .v1 import timeline_pb2 as pb

# A SeqId, a message id or a server time.
Bound = int | str | datetime | None


class Summarized(NamedTuple):
    """A message with its reactions and the count of its replies. If it has neither, the summary has only the SeqId."""

    message: pb.Message
    summary: pb.MessageSummary


def summarized(page: pb.ReadResponse) -> list[Summarized]:
    found = {summary.seq_id: summary for summary in page.summaries}
    return [Summarized(m, found.get(m.seq_id) or pb.MessageSummary(seq_id=m.seq_id)) for m in page.messages]


def first_request(timeline: str, start: Bound, reverse: bool, options: MessageListOptions) -> pb.ReadRequest:
    request = pb.ReadRequest(
        timeline=timeline,
        direction=pb.DIRECTION_BACKWARD if reverse else pb.DIRECTION_FORWARD,
        reader=options.get("reader"),
        messages_only=options.get("messages_only", False),
        sender=options.get("sender"),
        tags=options.get("tags"),
        without_reactions=options.get("without_reactions", False),
        without_replies=options.get("without_replies", False),
        without_expired=options.get("without_expired", False),
        without_redacted=options.get("without_redacted", False),
        exclude_from=options.get("exclude_start", False),
        exclude_to=options.get("exclude_end", False),
    )
    # A node would take an empty list for no condition, and return all messages.
    if options.get("tags") is not None and not request.tags:
        raise invalid("tags", "must have at least one tag, or be None")
    if options.get("sender") == "":
        raise invalid("sender", "must not be empty; pass None for all senders")
    if isinstance(start, str):
        request.from_message_id = start
    elif start is not None and not isinstance(start, datetime):
        request.from_seq_id = unsigned("start", start)
    elif start is None and reverse:
        request.newest = True
    if isinstance(end := options.get("end"), str):
        request.to_message_id = end
    elif end is not None and not isinstance(end, datetime):
        request.to_seq_id = unsigned("end", end)
    _set_times(request, "time", {"start": start, "end": end})
    _set_times(request, "client_time", {name: options.get(name) for name in ("start_client_time", "end_client_time")})
    return request


def page_request(timeline: str, start: Bound, reverse: bool, options: PageOptions) -> pb.ReadRequest:
    request = first_request(timeline, start, reverse, options)
    if (around := options.get("around")) is not None:
        if request.WhichOneof("start"):
            raise invalid("around", "must not be given together with start or reverse")
        request.around_message_id = around
    return request


def _set_times(request: pb.ReadRequest, field: str, bounds: Mapping[str, object]) -> None:
    """Sets from_FIELD and to_FIELD for those of the two bounds that are times.

    Stored times have nanoseconds. Each bound includes or excludes its whole microsecond, so that the datetime of a
    message selects that message.
    """
    start, end = (nanoseconds_of(name, at, 1678) if isinstance(at, datetime) else None for name, at in bounds.items())
    reverse = request.direction == pb.DIRECTION_BACKWARD
    # A range that excludes the same time twice is empty, and its two edges would lie in the wrong order.
    rest = 0 if start == end and request.exclude_from and request.exclude_to else 999
    if start is not None:
        getattr(request, f"from_{field}").FromNanoseconds(start + (rest if reverse != request.exclude_from else 0))
    if end is not None:
        getattr(request, f"to_{field}").FromNanoseconds(end + (rest if reverse == request.exclude_to else 0))


def with_next(page: pb.ReadResponse, reverse: bool) -> pb.ReadResponse:
    """A node says where to go on only if a page leaves entries out. This says it for every page that has more."""
    if page.has_more and not page.next_seq_id and page.messages:
        page.next_seq_id = page.messages[0].seq_id - 1 if reverse else page.messages[-1].seq_id + 1
    return page


def walk[T](
    request: pb.ReadRequest,
    limit: int | None,
    page_size: int,
    fetch: Callable[[], Awaitable[pb.ReadResponse]],
    items: Callable[[pb.ReadResponse], Sequence[T]],
) -> AsyncStream[T]:
    """Yields the items of each page. `fetch` sends the request, which this function moves from page to page."""
    positive("page_size", page_size)
    if limit is not None and limit < 0:
        raise invalid("limit", "must not be negative")
    reverse = request.direction == pb.DIRECTION_BACKWARD

    async def pages(left: int | None) -> AsyncGenerator[Sequence[T]]:
        while left != 0:
            request.limit = min(page_size, left or page_size)
            page = with_next(await fetch(), reverse)
            yield items(page)[::-1] if reverse else items(page)
            if not page.has_more or not page.next_seq_id:
                return
            if left is not None:
                left -= len(page.messages)
            request.from_seq_id = page.next_seq_id
            request.consistency.CopyFrom(at_least(page.position))

    return AsyncStream(pages(limit))
