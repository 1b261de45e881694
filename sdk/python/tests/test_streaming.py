import asyncio
import queue
from types import SimpleNamespace
from unittest.mock import patch

import pytest
from conftest import LONG

import tidemark
from tidemark import pb

PLACED = SimpleNamespace(seq_id=7)


@pytest.fixture
def hear(fake):
    signals = queue.Queue()

    def serve(request, _):
        if isinstance(request, pb.ReviseRequest):
            return pb.ReviseResponse()
        signals.put(request.payload.decode())
        return pb.SignalResponse()

    def wait(payload):
        assert any(signals.get(timeout=LONG) == payload for _ in range(LONG))

    fake.script(serve)
    return wait


def edits(fake):
    revisions = [r for r in fake.requests if isinstance(r, pb.ReviseRequest)]
    return [(r.seq_id, r.sender, r.content.payload.decode()) for r in revisions if r.HasField("expected_revision")]


def test_a_streamed_text_is_repeated_and_stored_once(fake, client, hear):
    def pieces():
        yield "café"
        hear("7 0 café")
        yield " noir"
        hear("7 0 café noir")

    with patch.object(client, "append", return_value=PLACED):
        tidemark.stream_text(client, "c", "…", pieces(), sender="bot", fan_out=True)
    assert edits(fake) == [(7, "bot", "café noir")]


def test_too_much_ends_the_stream_with_the_text_so_far(fake, hear):
    async def pieces():
        yield "café"
        await asyncio.to_thread(hear, "7 0 café")
        yield "x" * (256 << 10)

    async def stream():
        async with tidemark.AsyncClient(fake.endpoints, timeout=LONG, stall_timeout=LONG) as client:
            with patch.object(client, "append", return_value=PLACED):
                await tidemark.stream_text_async(client, "c", "…", pieces())

    with pytest.raises(tidemark.InvalidArgumentError):
        asyncio.run(stream())
    assert edits(fake) == [(7, "", "café")]


@pytest.mark.usefixtures("hear")
def test_a_stream_without_text_keeps_its_placeholder(fake, client):
    with patch.object(client, "append", return_value=PLACED):
        tidemark.stream_text(client, "c", "…", [])
    assert edits(fake) == []
