"""The newest position that a client has seen, and the consistency of its reads."""

from typing import Literal

from ._failure import invalid
from .v1 import timeline_pb2 as pb

Consistency = Literal["linearizable", "session", "local"] | bytes | pb.Consistency


def _is_comparable(position: bytes) -> bool:
    """A position is a version byte, in version 2 a cluster id (16) and an epoch (4), and a log index (8)."""
    return (position[:1], len(position)) in ((b"\x01", 9), (b"\x02", 29))


def _history(position: bytes) -> bytes:
    return position[1:-8]


def at_least(position: bytes) -> pb.Consistency:
    return pb.Consistency(session=pb.Consistency.Session(position=position))


class Session:
    def __init__(self) -> None:
        self.position = b""
        # The last position of the previous history, until a read has failed because of it and so told the caller.
        self._lost = b""
        # A newer node has sent a position that this version cannot compare. Linearizable reads need none.
        self._blind = False

    def adopt(self, position: bytes) -> None:
        """Observes a position that the caller supplies."""
        if position and not _is_comparable(position):
            raise invalid("position", "is not the position of a client or of a reply")
        self.observe(position)

    def observe(self, position: bytes) -> None:
        if not position:
            return
        if not _is_comparable(position):
            self._blind = True
            return
        old = _history(self.position)
        new = _history(position)
        # Numbers are big-endian, so their bytes compare as they do.
        if new == old:
            self.position = max(self.position, position)
        elif new and (new[:16] != old[:16] or new > old):
            if old:
                self._lost = self.position
            self.position = position

    def refused(self, position: bytes) -> None:
        """Starts again after a node has answered HISTORY_CHANGED to a read at the position."""
        if _history(position) == _history(self._lost):
            self._lost = b""
        if _history(position) == _history(self.position):
            self.position = b""

    def consistency(self, wanted: Consistency) -> pb.Consistency:
        if isinstance(wanted, pb.Consistency):
            return wanted
        if isinstance(wanted, bytes):
            return at_least(wanted)
        if wanted == "linearizable" or (wanted == "session" and self._blind):
            return pb.Consistency(linearizable=pb.Consistency.Linearizable())
        if wanted == "session":
            return at_least(self._lost or self.position)
        if wanted == "local":
            return pb.Consistency(local=pb.Consistency.Local())
        raise invalid("consistency", f'must be "linearizable", "session", "local" or a position, not {wanted!r}')
