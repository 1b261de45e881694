"""The bounds of a read, against the real cluster at TIDEMARK_ENDPOINTS."""

import os
from collections.abc import Iterator
from datetime import UTC, datetime
from typing import Any

import pytest

import tidemark
from tidemark import pb


@pytest.fixture(scope="module")
def client() -> Iterator[tidemark.Client]:
    with tidemark.Client(os.environ["TIDEMARK_ENDPOINTS"], timeout=60) as opened:
        yield opened


@pytest.fixture
def timeline(client: tidemark.Client) -> str:
    """Has the messages m1 to m7. Their client times have nanoseconds, are out of order, and begin before 1970."""
    name = f"python-{tidemark.new_message_id()}"
    for n, nanoseconds in enumerate([5001, -1, 7000, 5999, 0, 10**9 + 1, 6000], 1):
        request = pb.AppendRequest(timeline=name, message_id=f"m{n}", payload=b"x")
        request.client_time.FromNanoseconds(nanoseconds)
        client.call(request, pb.AppendResponse)
    return name


def read(client: tidemark.Client, timeline: str, **options: Any) -> list[int]:
    return [message.seq_id for message in client.messages(timeline, page_size=2, **options)]


@pytest.mark.parametrize("reverse", [False, True])
@pytest.mark.parametrize(("field", "suffix"), [("server_time", ""), ("client_time", "_client_time")])
def test_the_time_of_a_message_selects_it(
    client: tidemark.Client, timeline: str, field: str, suffix: str, reverse: bool
) -> None:
    times: dict[int, datetime] = {
        m.seq_id: getattr(m, field).ToDatetime(UTC) for m in client.messages(timeline, reverse=reverse)
    }
    for time in times.values():
        start, end = {"start" + suffix: time}, {"end" + suffix: time}
        # The sign says whether a message lies before the time, on it or beyond it, in the direction of the read.
        signs = {seq_id: ((at > time) - (at < time)) * (-1 if reverse else 1) for seq_id, at in times.items()}
        for options, wanted in [
            (start, [0, 1]),
            (start | {"exclude_start": True}, [1]),
            (end, [-1, 0]),
            (end | {"exclude_end": True}, [-1]),
            (start | end, [0]),
            (start | end | {"exclude_start": True, "exclude_end": True}, []),
        ]:
            want = [seq_id for seq_id, sign in signs.items() if sign in wanted]
            assert read(client, timeline, reverse=reverse, **options) == want, options


def test_reads_and_revisions_take_message_ids(client: tidemark.Client, timeline: str) -> None:
    assert read(client, timeline, start="m2", end="m6") == [2, 3, 4, 5, 6]
    between = {"start": "m7", "end": "m1", "exclude_start": True, "exclude_end": True}
    assert read(client, timeline, reverse=True, **between) == [6, 5, 4, 3, 2]
    page = client.read(timeline, around="m4", limit=3)
    assert ([m.seq_id for m in page.messages], page.older_seq_id, page.next_seq_id) == ([3, 4, 5], 2, 6)

    client.edit(timeline, payload="edited", target_message_id="m5")
    assert client.get(timeline, 5).payload == b"edited"
    client.redact(timeline, target_message_id="m6")
    assert read(client, timeline, reverse=True, without_redacted=True, limit=3) == [7, 5, 4]

    for call in [
        lambda: client.read(timeline, around="m1", start=1),
        lambda: client.read(timeline, around="m1", reverse=True),
        lambda: client.read(timeline, start=""),
        lambda: read(client, timeline, around="m1"),
        lambda: client.redact(timeline),
        lambda: client.redact(timeline, 1, target_message_id="m2"),
    ]:
        with pytest.raises(tidemark.InvalidArgumentError):
            call()
