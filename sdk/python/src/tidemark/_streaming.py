"""Shows a text on open screens while it is written. docs/build/streaming.md has the format of the signals."""

import asyncio
import threading
import time
from collections.abc import AsyncIterable, Iterable, Iterator
from contextlib import suppress
from typing import Any, Unpack

from . import pb
from ._append import Appended, AppendOptions
from ._async_client import AsyncClient
from ._client import Client
from ._failure import invalid
from .errors import TidemarkError

_MAX_BYTES = 256 << 10
_PIECE_BYTES = 16_000
_TICK = 0.1
# The whole text leaves this often, for those who come late. Gateways pass it only to them.
_REPEAT = 1.0


class _Text:
    """A growing text. One thread may write it while another one signals it."""

    def __init__(self, timeline: str, options: AppendOptions) -> None:
        tags = options.get("tags")
        if isinstance(tags, Iterator):  # the edit needs them again
            options["tags"] = list(tags)
        self.edit: dict[str, Any] = {k: v for k, v in options.items() if k in ("sender", "type", "attributes", "tags")}
        self.written = b""
        self._timeline = timeline
        self._sender = options.get("sender", "")
        self._sent = 0
        self._repeated_at = time.monotonic()

    def write(self, piece: object) -> None:
        if not isinstance(piece, str):
            raise invalid("pieces", f"must be strings, not {type(piece).__name__}")
        longer = self.written + piece.encode()
        if len(longer) > _MAX_BYTES:
            raise invalid("pieces", f"must have at most {_MAX_BYTES} bytes")
        self.written = longer

    def signals(self, seq_id: int) -> Iterator[pb.SignalRequest]:
        """Yields those that are due. If the caller fails at one, it is due again."""
        if time.monotonic() >= self._repeated_at + _REPEAT:
            self._repeated_at = time.monotonic()
            self._sent = 0
        text = self.written
        while piece := text[self._sent : self._sent + _PIECE_BYTES]:
            payload = b"%d %d %s" % (seq_id, self._sent, piece)
            yield pb.SignalRequest(
                timelines=[self._timeline], sender=self._sender, type="tidemark.stream", payload=payload
            )
            self._sent += len(piece)


def stream_text(
    client: Client, timeline: str, placeholder: str, pieces: Iterable[str], **options: Unpack[AppendOptions]
) -> Appended:
    """Appends a placeholder, shows the pieces in its place as they come, and stores their text by one edit.

    If `pieces` raises or passes 256 KiB, it stores the text so far and raises too. It never replaces another revision.
    """
    text = _Text(timeline, options)
    placed = client.append(timeline, placeholder, **options)
    ended = threading.Event()

    def show() -> None:
        while not ended.wait(_TICK):
            with suppress(TidemarkError):
                for signal in text.signals(placed.seq_id):
                    client.call(signal, pb.SignalResponse)

    threading.Thread(target=show, name="tidemark-stream", daemon=True).start()
    try:
        for piece in pieces:
            text.write(piece)
    finally:
        ended.set()
        if text.written:
            client.edit(timeline, placed.seq_id, text.written, expected_revision=0, **text.edit)
    return placed


async def stream_text_async(
    client: AsyncClient, timeline: str, placeholder: str, pieces: AsyncIterable[str], **options: Unpack[AppendOptions]
) -> Appended:
    """Is `stream_text` for asyncio."""
    text = _Text(timeline, options)
    placed = await client.append(timeline, placeholder, **options)

    async def show() -> None:
        while True:
            await asyncio.sleep(_TICK)
            with suppress(TidemarkError):
                for signal in text.signals(placed.seq_id):
                    await client.call(signal, pb.SignalResponse)

    showing = asyncio.create_task(show())
    try:
        async for piece in pieces:
            text.write(piece)
    finally:
        showing.cancel()
        if text.written:
            await client.edit(timeline, placed.seq_id, text.written, expected_revision=0, **text.edit)
    return placed
