"""Asks what is new in many timelines, in one call or in as many as that takes."""

import itertools
from collections.abc import AsyncGenerator, Awaitable, Callable, Iterable, Mapping, Sequence
from typing import Literal

from . import errors
from ._checks import check_message, unsigned
from ._failure import invalid
from ._options import SyncOptions
from ._session import at_least
from .v1 import timeline_pb2 as pb

_POSITIONS_A_CALL = 10_000

# What the caller has of a timeline: all up to a SeqId; that with its digest, which a node then compares; or all that
# the reader has acknowledged as delivered. A SyncPosition can also have a priority, and needs no timeline.
Have = int | tuple[int, bytes] | Literal["cursor"] | pb.SyncPosition


def _position(timeline: str, have: Have) -> pb.SyncPosition:
    position = pb.SyncPosition()
    if isinstance(have, pb.SyncPosition):
        check_message(have, "have.")
        if have.timeline not in ("", timeline):
            raise invalid("have", f"has a position of {have.timeline!r} under the key {timeline!r}")
        position.CopyFrom(have)
    elif isinstance(have, str):
        position.from_cursor = True
    elif isinstance(have, tuple | list):
        _move(position, unsigned("have", have[0]), bytes(have[1]))
    else:
        position.after_seq_id = unsigned("have", have)
    position.timeline = timeline
    return position


def _move(position: pb.SyncPosition, seq_id: int, digest: bytes) -> None:
    position.after_seq_id = seq_id
    del position.digests[:]
    if digest:
        position.digests.add(seq_id=seq_id, digest=digest)


def sync_request(have: Mapping[str, Have] | None, acks: Iterable[pb.AckItem], options: SyncOptions) -> pb.SyncRequest:
    # A node would take an empty list for all timelines of the reader.
    if have is not None and not have:
        raise invalid("have", "must have at least one timeline, or be None")
    request = pb.SyncRequest(
        reader=options.get("reader"),
        limit=unsigned("limit", options.get("limit") or 0, 32),
        max_bytes=unsigned("max_bytes", options.get("max_bytes") or 0, 32),
        acks=acks,
    )
    request.partial_success = bool(request.acks)
    check_message(request)
    request.have.extend(_position(*item) for item in (have or {}).items())
    return request


def _advance(left: dict[str, pb.SyncPosition], news: pb.SyncTimeline) -> bool:
    """Moves a position past the news, or drops it if nothing follows. Returns False if the news has to come again."""
    position = left[news.timeline.timeline]
    if not news.has_more:
        del left[news.timeline.timeline]
    elif news.caught_up.seq_id:
        _move(position, news.caught_up.seq_id, news.caught_up.digest)
        if news.caught_up.skipped:
            position.catch_up.skip_above = 0
    elif news.messages:
        _move(position, news.messages[-1].seq_id, news.messages[-1].digest)
    else:
        return False
    return True


async def sync_all(
    request: pb.SyncRequest,
    fetch: Callable[[], Awaitable[pb.SyncResponse]],
    cursors: AsyncGenerator[Sequence[pb.Cursor]],
) -> AsyncGenerator[Sequence[pb.SyncTimeline]]:
    """Yields the news of each reply. `fetch` sends the request, whose positions this function moves."""
    positions = list(pb.SyncRequest(have=request.have).have)
    if not positions:
        # A reply does not name the timelines that it has no room for, so the client must know them all.
        async for page in cursors:
            positions += [pb.SyncPosition(timeline=c.timeline, after_seq_id=c.delivered_seq_id) for c in page]
    left = {position.timeline: position for position in positions}
    while left:
        del request.have[:]
        request.have.extend(itertools.islice(left.values(), _POSITIONS_A_CALL))
        reply = await fetch()
        advanced = [news for news in reply.timelines if _advance(left, news)]
        if not reply.has_more:
            for position in request.have:
                left.pop(position.timeline, None)
        elif not advanced:
            raise errors.UnavailableError("a node reports more news, but sends none")
        # Only a linearizable read can tell that a timeline has diverged by its length, so it stays one.
        if not request.consistency.HasField("linearizable"):
            request.consistency.CopyFrom(at_least(reply.position))
        yield advanced
