"""Message ids, and the client time that goes with them. docs/reference/clients.md has the layout, which the SDKs share.

A node recognizes the retry of an archived message only by its client time. That time is part of the content, so a
retry with another one, or without it, is a conflict. The SDK therefore reads it from the id, which is all that a retry
has. A mark tells its own ids from other UUIDs, whose first attempt may have had no client time.
"""

import os
import random
import re
import time

_MARK = "7d1e-a3"
_MARKED = re.compile(f"(0[0-7][0-9a-f]{{6}})-([0-9a-f]{{4}})-{_MARK}[0-9a-f]{{2}}-[0-9a-f]{{12}}")

# A generator of its own, because programs seed the shared one. os.urandom would give up the GIL for each id.
_random = random.Random()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_random.seed)


def new_message_id() -> str:
    """Returns a UUIDv7 (RFC 9562). Make the id yourself if another process may repeat the append.

    An append with this id has its time as the client time, unless it has another.
    """
    millis = f"{time.time_ns() // 1_000_000:012x}"
    bits = f"{_random.getrandbits(56):014x}"
    return f"{millis[:8]}-{millis[8:]}-{_MARK}{bits[:2]}-{bits[2:]}"


def client_time_of(message_id: str) -> int | None:
    """Returns the nanoseconds since 1970 in an id of new_message_id, or None for any other id."""
    parts = _MARKED.fullmatch(message_id)
    return int(parts[1] + parts[2], 16) * 1_000_000 if parts else None
