import asyncio
import random
import socket
import threading
import time
import uuid
from datetime import UTC, datetime

import pytest
from conftest import LONG, abort, hang, position, refuse

import tidemark
from tidemark import pb
from tidemark._append import encode, to_request


class Log:
    """Applies append streams as a node does: in order, and once for each id."""

    def __init__(self):
        self.payloads = {}
        self.largest_frame = 0
        self.received = threading.Event()

    def apply(self, request):
        framed = [to_request(append) for append in request.frame.appends]
        self.largest_frame = max(self.largest_frame, len(framed))
        for append in framed or [request.append]:
            duplicate = append.message_id in self.payloads
            self.payloads.setdefault(append.message_id, append.payload)
            yield pb.AppendOutcome(seq_id=list(self.payloads).index(append.message_id) + 1, duplicate=duplicate)

    def serve(self, requests, context):
        context.send_initial_metadata([("tidemark-frames", "1")])
        for request in requests:
            yield pb.AppendStreamResponse(tag=request.tag, outcomes=self.apply(request), position=position(7))

    def serve_without_frames(self, requests, _):
        for request in requests:
            [outcome] = self.apply(request)
            response = pb.AppendResponse(seq_id=outcome.seq_id, position=position(7))
            yield pb.AppendStreamResponse(tag=request.tag, response=response)

    def lose_reply(self, requests, context):
        list(self.apply(next(requests)))
        abort(context, "OUTCOME_UNKNOWN")

    def fall_silent(self, requests, context):
        list(self.apply(next(requests)))
        self.received.set()
        hang(requests, context)


def fail_item(reason, **metadata):
    def serve(requests, _):
        for request in requests:
            yield pb.AppendStreamResponse(tag=request.tag, error=pb.Error(reason=reason, metadata=metadata))

    return serve


def test_appends_are_applied_once_and_in_order_after_lost_replies(fake, client):
    log = Log()
    fake.script(log.lose_reply, refuse("NO_LEADER"), log.lose_reply, log.serve)
    futures = [client.submit("conv/1", str(n)) for n in range(1000)]
    results = [future.result() for future in futures]
    assert list(log.payloads.values()) == [str(n).encode() for n in range(1000)]
    assert [result.seq_id for result in results] == list(range(1, 1001))
    assert [result.message_id for result in results] == list(log.payloads)
    assert results[0].duplicate
    assert client.position == position(7)


def test_appends_that_start_together_share_a_frame(fake):
    log = Log()
    fake.script(log.serve)

    async def main():
        async with tidemark.AsyncClient(fake.endpoints, timeout=LONG) as client:
            await client.append("conv/1", b"x")
            await asyncio.gather(*[client.submit("conv/1", b"x") for _ in range(100)])

    asyncio.run(main())
    assert log.largest_frame == 100


def test_a_node_without_frames_gets_single_appends(fake, client):
    log = Log()
    fake.script(log.serve_without_frames)
    futures = [client.submit("conv/1", b"x") for _ in range(50)]
    assert [future.result().seq_id for future in futures] == list(range(1, 51))
    assert log.largest_frame == 0
    assert client.position == position(7)


def test_a_silent_node_is_left(fake):
    log = Log()
    fake.script(log.fall_silent, log.serve)
    with tidemark.Client(fake.endpoints, stall_timeout=0.5) as client:
        assert client.append("conv/1", b"x", timeout=20).duplicate


def test_a_lost_reply_is_unknown_and_offers_the_id(fake, client):
    log = Log()
    fake.script(log.fall_silent)
    with pytest.raises(tidemark.OutcomeUnknownError) as caught:
        client.append("conv/1", b"x", timeout=2)
    assert log.received.wait(LONG)
    assert log.payloads[caught.value.message_id] == b"x"


def test_a_refused_append_is_not_unknown_and_waits_as_long_as_the_node_asks(fake, client):
    fake.script(refuse("OVERLOADED", retry_millis=10_000))
    futures = [client.submit("conv/1", b"x", timeout=2) for _ in range(500)]
    assert {type(future.exception()) for future in futures} == {tidemark.OverloadedError}
    assert futures[0].exception().retry_after == 10
    assert len(fake.methods) == 1


def test_the_reason_survives_a_write_that_fails_with_the_stream(fake, client):
    fake.script(refuse("PERMISSION_DENIED"))
    for _ in range(20):
        futures = [client.submit("conv/1", b"x") for _ in range(20)]
        assert {type(future.exception()) for future in futures} == {tidemark.PermissionDeniedError}


def test_an_append_without_a_connection_is_not_unknown():
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        client = tidemark.Client(f"127.0.0.1:{unused.getsockname()[1]}")
        with client, pytest.raises(tidemark.UnavailableError, match="not connected"):
            client.append("conv/1", b"x", timeout=1)


@pytest.mark.parametrize(
    ("reason", "metadata", "kind"),
    [
        ("PERMISSION_DENIED", {}, tidemark.OutcomeUnknownError),
        ("MESSAGE_ID_CONFLICT", {}, tidemark.MessageIdConflictError),
        ("SEQUENCE_CONFLICT", {"expected_last_seq_id": "1", "last_seq_id": "3"}, tidemark.SequenceConflictError),
        ("SEQUENCE_CONFLICT", {"expected_last_seq_id": "4", "last_seq_id": "3"}, tidemark.OutcomeUnknownError),
        (
            "SEQUENCE_CONFLICT",
            {"expected_last_seq_id": "1", "last_seq_id": "3", "first_seq_id": "3"},
            tidemark.OutcomeUnknownError,
        ),
    ],
)
def test_a_refusal_after_a_lost_reply_counts_only_if_it_settles_the_first_attempt(fake, client, reason, metadata, kind):
    fake.script(Log().lose_reply, fail_item(reason, **metadata))
    assert type(client.submit("conv/1", b"x").exception()) is kind


def test_a_refusal_of_the_first_attempt_is_typed(fake, client):
    fake.script(fail_item("PERMISSION_DENIED", timeline="conv/1"))
    error = client.submit("conv/1", b"x").exception()
    assert (type(error), error.metadata) == (tidemark.PermissionDeniedError, {"timeline": "conv/1"})


def test_close_waits_for_appends_and_refuses_later_ones(fake, client):
    fake.script(refuse("NO_LEADER", retry_millis=100), Log().serve)
    future = client.submit("conv/1", b"x")
    client.close()
    assert future.result(0).seq_id == 1
    with pytest.raises(tidemark.ClosedError):
        client.append("conv/1", b"x")


def test_a_callback_that_would_block_the_client_is_refused(fake, client):
    log = Log()
    go = threading.Event()
    fake.script(lambda *call: go.wait(LONG) and log.serve(*call))
    errors = []

    def callback(_):
        with pytest.raises(RuntimeError) as caught:
            client.append("conv/1", b"y")
        errors.append(caught.value)

    client.submit("conv/1", b"x").add_done_callback(callback)
    go.set()
    client.close()
    assert len(errors) == 1


def test_asyncio_does_not_send_a_cancelled_append(fake):
    log = Log()
    fake.script(log.serve)

    async def main():
        async with tidemark.AsyncClient(fake.endpoints, timeout=LONG) as client:
            client.submit("conv/1", b"cancelled").cancel()
            await asyncio.gather(*(client.append("conv/1", str(n)) for n in range(3)))

    asyncio.run(main())
    assert list(log.payloads.values()) == [b"0", b"1", b"2"]


def test_frames_are_those_of_the_format():
    first = encode("conv/1", "hi", message_id="m1")
    first.client_time = 1700000000000000005
    frame = pb.AppendFrame(appends=[first, encode("conv/1", "ho", message_id="m2")])
    assert pb.AppendStreamRequest(tag=7, frame=frame).SerializeToString() == bytes.fromhex(
        "08071a2d 0a190a06636f6e762f3112026d313105002a36fe9c971742026869 0a100a06636f6e762f3112026d324202686f"
    )


def test_both_forms_have_every_option():
    moment = datetime(2024, 3, 5, 10, 15, 30, 123456, UTC)
    texts = {"message_id": "m", "sender": "alice", "type": "text", "attributes": {"é": "1", "z": "2", "a": "3"}}
    marks = {"client_time": moment, "expected_last_seq_id": 0, "advance_sender_cursor": True}
    append = encode("conv/1", bytearray(b"x"), fan_out=True, inboxes=["inbox/bob"], **texts, **marks)
    assert [pair.key for pair in append.attributes] == [b"a", b"z", "é".encode()]
    fan_out = pb.FanOut(recipients=True, inboxes=["inbox/bob"])
    assert to_request(append) == pb.AppendRequest(timeline="conv/1", payload=b"x", fan_out=fan_out, **texts, **marks)


@pytest.mark.parametrize(
    ("field", "payload", "options"),
    [
        ("payload", b"x" * (256 * 1024 + 1), {}),
        ("attributes", b"", {"attributes": {"k": "v" * 4096}}),
        ("inboxes", b"", {"inboxes": "inbox/bob"}),
        ("client_time", b"", {"client_time": datetime(2024, 3, 5)}),
        ("sender", b"", {"sender": "x" * (8 << 20)}),
        ("timeout", b"", {"timeout": 0}),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_bad_input_is_refused_before_it_is_sent(fake, client, field, payload, options):
    with pytest.raises(tidemark.InvalidArgumentError, match=field):
        client.append("conv/1", payload, **options)
    assert fake.methods == []


def test_ids_are_uuids_with_the_time_and_ignore_the_seed_of_the_program():
    before = time.time_ns() // 1_000_000
    ids = []
    for _ in range(2):
        random.seed(1)
        ids.append(uuid.UUID(tidemark.new_message_id()))
    assert (ids[0].version, ids[0].variant) == (7, uuid.RFC_4122)
    assert before <= ids[0].int >> 80 <= time.time_ns() // 1_000_000
    assert ids[0].node != ids[1].node
