"""A node trims at most 1,000 entries in one call, so a trim takes many."""

from collections.abc import Awaitable, Callable

from . import errors
from ._failure import unknown
from .v1 import timeline_pb2 as pb


async def trim(request: pb.TrimRequest, step: Callable[[], Awaitable[pb.TrimResponse]]) -> pb.TrimResponse:
    """Repeats `step` until the trim is complete. It returns the last reply, with the sum of `trimmed`."""
    reply = await step()
    trimmed = reply.trimmed
    goal = request.first_seq_id
    if request.HasField("keep_messages"):
        # Messages that are appended meanwhile must not keep the loop running.
        goal = reply.timeline.last_seq_id + 1 - request.keep_messages
    while reply.trimmed > 0 and reply.timeline.first_seq_id < goal:
        try:
            reply = await step()
        except errors.TidemarkError as error:
            # Any other error would say that nothing has changed.
            raise unknown(f"the trim after its first {trimmed} entries", request, error) from error
        trimmed += reply.trimmed
    reply.trimmed = trimmed
    return reply
