"""The tags of messages, and the lifetime of a timeline. Both are attributes; see docs/reference/tags.md."""

import re
from collections.abc import Iterable, Mapping
from datetime import timedelta

from ._checks import checked, wrong_type
from ._failure import invalid
from .v1 import timeline_pb2 as pb

_TAGS = "tidemark.tags"
_LIFETIME = "tidemark.lifetime"
_MAX_LIFETIME = 100 * 365 * 86400


def tagged(attributes: Mapping[str, str] | None, tags: Iterable[str] | None) -> Mapping[str, str] | None:
    """Returns the attributes with exactly these tags, each once. Nodes check all that survives the joining."""
    if tags is None:
        return attributes
    given = list(tags)
    for tag in given:
        if not isinstance(tag, str):
            raise wrong_type("tags", f"must have only str, not this {type(tag).__name__}")
        if not tag or "\n" in tag:
            raise invalid("tags", "must not have an empty tag, or one with a line feed")
    result = {key: value for key, value in (attributes or {}).items() if key != _TAGS}
    if given:
        result[_TAGS] = "\n".join(dict.fromkeys(given))
    if any(tag.startswith(("react/", "unreact/")) for tag in given):
        result.setdefault("tidemark.silent", "")
    return result


@checked
def tags_of(message: pb.Message) -> list[str]:
    """Returns the tags of a message, in the sender's order."""
    text = message.attributes.get(_TAGS)
    return text.split("\n") if text else []


def lifetime_request(timeline: str, lifetime: timedelta | int | None) -> pb.UpdateTimelineRequest:
    if lifetime is None:
        return pb.UpdateTimelineRequest(timeline=timeline, remove=[_LIFETIME])
    seconds = lifetime.total_seconds() if isinstance(lifetime, timedelta) else lifetime
    if seconds % 1 or not 1 <= seconds <= _MAX_LIFETIME:
        raise invalid("lifetime", f"must be a whole number of seconds from 1 to {_MAX_LIFETIME}, or None")
    return pb.UpdateTimelineRequest(timeline=timeline, set={_LIFETIME: str(int(seconds))})


@checked
def lifetime_of(timeline: pb.Timeline) -> timedelta | None:
    """Returns the time after which the timeline's messages disappear, or None if they stay."""
    text = timeline.attributes.get(_LIFETIME, "")
    valid = re.fullmatch("[1-9][0-9]{0,9}", text) and int(text) <= _MAX_LIFETIME
    return timedelta(seconds=int(text)) if valid else None
