"""The order of calls under overload. sdk/README.md has the rules and their reasons."""

import asyncio
import bisect
import itertools
import time
from dataclasses import dataclass, field
from typing import NamedTuple

from . import errors
from ._failure import Failure

_FIRST_WINDOW = 32
_GROWTH = 0.125
_MOST_REFUSALS = 6
_PAUSES_NEEDED = 8
# The share of an urgent call. No window is as large.
_ALONE = 1 << 30
_CALM = 10.0
_LONGEST_TURN = 1.0
_TURNS_NEEDED = 3

_tickets = itertools.count()


class Keys(NamedTuple):
    """Names the two lines that a call can be in."""

    of_class: object
    of_conversation: object


@dataclass
class Line:
    """Sends its calls oldest first, and at most a window of them at a time. It exists while it has members."""

    key: object
    refusal: Failure
    members: int = 0
    # Sorted by ticket. An urgent call is here also while it pauses, so that nobody passes it.
    waiting: list[Place] = field(default_factory=list)
    # The sum of the members' shares.
    sent: int = 0
    refused: float = 0
    window: float = _FIRST_WINDOW
    last_turn: float = 0

    def grow(self) -> None:
        if self.waiting:
            self.window += _GROWTH + 2 / self.window

    def serve(self) -> None:
        while self.waiting and self.waiting[0].ready and self.sent + 1 <= self.window:
            self.waiting.pop(0).begin_turn(self)

    def close(self) -> None:
        """Wakes all calls, which then find the client closed."""
        while self.waiting:
            self.waiting.pop().begin_turn(self)


class Place:
    """The state of one call in the lines of its client."""

    def __init__(self, lines: dict[object, Line]) -> None:
        # It is set while the call waits for its turn.
        self.ready: asyncio.Future[None] | None = None
        # The refusal of another call, if this one has had to wait.
        self.refusal: Failure | None = None
        self._lines = lines
        self._ticket = next(_tickets)
        self._refusals = 0
        self._urgent = False
        self._line: Line | None = None
        self._queued = False
        # How much of the window the call's turn takes, or 0 without a turn.
        self._share = 0
        self._since = 0.0
        self._expires: asyncio.TimerHandle | None = None

    async def await_turn(self, keys: Keys, deadline: float) -> bool:
        """Reports whether the next attempt may begin. Otherwise the call must end."""
        if (line := self._line) is None:
            line = self._lines.get(keys.of_conversation) or self._lines.get(keys.of_class)
            if line is None or (not line.waiting and time.monotonic() - line.refused > _CALM):
                return True
            self._join(line)
        self.ready = turn = asyncio.get_running_loop().create_future()
        self._queue(line)
        if turn.done():
            return True
        self.refusal = line.refusal
        await asyncio.wait([turn], timeout=deadline - time.monotonic())
        if turn.done() and deadline - time.monotonic() > _TURNS_NEEDED * line.last_turn:
            return True
        self._end_turn(line)
        return False

    def failed(self, keys: Keys, failure: Failure, deadline: float) -> None:
        """Follows a failed attempt. A refused call keeps its turn while it pauses."""
        if not isinstance(failure.error, errors.OverloadedError):
            self.leave()
            return
        key = keys.of_conversation if failure.error.metadata.get("scope") == "conversation" else keys.of_class
        if self._line and self._line.key != key:
            self.leave()
        self._refusals += 1
        if self._refusals == 1 and not self._line:
            return
        line = self._line or self._join(self._lines.get(key) or Line(key, failure))
        if self._share:
            line.window = max(line.window - 1, 1)
        line.refused, line.refusal = time.monotonic(), failure
        short = self._refusals > 1 and deadline - line.refused < _PAUSES_NEEDED * failure.error.retry_after
        self._urgent |= short or self._refusals >= _MOST_REFUSALS
        if self._urgent:
            self._queue(line)

    def leave(self) -> None:
        if (line := self._line) is None:
            return
        if self._end_turn(line):
            line.grow()
            line.last_turn = time.monotonic() - self._since
        if self._queued:
            line.waiting.remove(self)
        line.members -= 1
        if line.members == 0:
            del self._lines[line.key]
        self._line, self.ready, self._queued = None, None, False
        line.serve()

    def begin_turn(self, line: Line) -> None:
        self._share, self._since = _ALONE if self._urgent else 1, time.monotonic()
        line.sent += self._share
        self._expires = asyncio.get_running_loop().call_later(_LONGEST_TURN, self._expire, line)
        if self.ready:
            self.ready.set_result(None)
        self.ready, self._queued = None, False

    def _expire(self, line: Line) -> None:
        self._end_turn(line)
        line.grow()
        line.serve()

    def _end_turn(self, line: Line) -> bool:
        """Reports whether the call had a turn."""
        if self._expires:
            self._expires.cancel()
        share, self._share = self._share, 0
        line.sent -= share
        return share > 0

    def _join(self, line: Line) -> Line:
        line.members += 1
        self._lines[line.key] = self._line = line
        return line

    def _queue(self, line: Line) -> None:
        self._end_turn(line)
        if not self._queued:
            bisect.insort(line.waiting, self, key=lambda place: place._ticket)
        self._queued = True
        line.serve()
