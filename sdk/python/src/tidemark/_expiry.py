"""The timer and the lifetime of a timeline. Both are attributes; see docs/reference/tags.md."""

import re
from datetime import timedelta
from typing import Literal

from ._checks import checked
from ._failure import invalid
from .v1 import timeline_pb2 as pb

_Setting = Literal["timer", "lifetime"]
_MAX_SECONDS = 100 * 365 * 86400


def whole_seconds(field: str, value: timedelta | int, least: int) -> int:
    seconds = value.total_seconds() if isinstance(value, timedelta) else value
    if seconds % 1 or not least <= seconds <= _MAX_SECONDS:
        raise invalid(field, f"must be a whole number of seconds from {least} to {_MAX_SECONDS}, or None")
    return int(seconds)


def expiry_request(timeline: str, setting: _Setting, value: timedelta | int | None) -> pb.UpdateTimelineRequest:
    key = f"tidemark.{setting}"
    if value is None:
        return pb.UpdateTimelineRequest(timeline=timeline, remove=[key])
    return pb.UpdateTimelineRequest(timeline=timeline, set={key: str(whole_seconds(setting, value, 1))})


def _setting_of(timeline: pb.Timeline, setting: _Setting) -> timedelta | None:
    text = timeline.attributes.get(f"tidemark.{setting}", "")
    valid = re.fullmatch("[1-9][0-9]{0,9}", text) and int(text) <= _MAX_SECONDS
    return timedelta(seconds=int(text)) if valid else None


@checked
def timer_of(timeline: pb.Timeline) -> timedelta | None:
    """Returns the time after which the timeline's new messages disappear, or None if they last."""
    return _setting_of(timeline, "timer")


@checked
def lifetime_of(timeline: pb.Timeline) -> timedelta | None:
    """Returns how long the timeline retains any message, or None if it has no such limit."""
    return _setting_of(timeline, "lifetime")
