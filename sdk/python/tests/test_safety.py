import asyncio
import re
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta

import pytest
from conftest import LONG, abort, answer, hang, message, refuse

import tidemark
from tidemark import pb


def append_stream(seen):
    def serve(requests, context):
        context.send_initial_metadata(())
        for request in requests:
            seen.append(request.append)
            yield pb.AppendStreamResponse(tag=request.tag, response=pb.AppendResponse(seq_id=1))

    return serve


def tail(response):
    def serve(requests, context):
        yield response
        hang(requests, context)

    return serve


def test_a_retry_that_has_only_the_id_of_the_error_sends_the_same_client_time(fake, client):
    seen = []

    def lose(requests, context):
        seen.append(next(requests).append)
        abort(context, "OUTCOME_UNKNOWN")

    replies = pb.AppendResponse(), pb.AppendBatchResponse(), pb.SetParticipantsResponse()
    fake.script(lose, refuse("PERMISSION_DENIED"), append_stream(seen), *map(answer, replies))
    before = datetime.now(UTC) - timedelta(milliseconds=1)
    with pytest.raises(tidemark.OutcomeUnknownError) as caught:
        client.append("conv/1", "x")
    assert before <= caught.value.client_time <= datetime.now(UTC)
    again = pb.AppendRequest(message_id=caught.value.message_id)
    client.append("conv/1", "x", message_id=again.message_id)
    client.call(again, pb.AppendResponse)
    client.call(pb.AppendBatchRequest(items=[again]), pb.AppendBatchResponse)
    client.set_participants("conv/1", message=again)
    single, batch, change = fake.requests[3:]
    sent = *seen, single, batch.items[0], change.message
    assert [append.client_time.ToDatetime(UTC) for append in sent] == [caught.value.client_time] * 5


def test_only_an_id_of_the_sdks_gives_a_client_time_and_only_if_the_append_has_none(fake, client):
    seen = []
    fake.script(append_stream(seen))
    for message_id in "m1", "018bcfe5-6800-7abc-8def-0123456789ab", "018bcfe5-6800-7d1e-a3ef-0123456789ab":
        client.append("conv/1", "x", message_id=message_id)
    client.append("conv/1", "x", client_time=datetime.fromtimestamp(5, UTC))
    times = [append.client_time.seconds if append.HasField("client_time") else None for append in seen]
    assert times == [None, None, 1_700_000_000, 5]


def trimmed(count, first, last):
    return answer(pb.TrimResponse(trimmed=count, timeline=pb.Timeline(first_seq_id=first, last_seq_id=last)))


@pytest.mark.parametrize(
    "trim",
    [
        lambda client: client.trim("conv/1", keep_messages=100),
        lambda client: client.trim("conv/1", first_seq_id=2401),
        lambda client: client.call(pb.TrimRequest(keep_messages=100), pb.TrimResponse),
    ],
)
def test_a_trim_goes_on_to_its_end_and_does_not_chase_new_messages(fake, client, trim):
    fake.script(trimmed(1000, 1001, 2500), trimmed(1000, 2001, 2500), trimmed(400, 2401, 9000), refuse("REDACTED"))
    reply = trim(client)
    assert (reply.trimmed, reply.timeline.first_seq_id) == (2400, 2401)


def test_a_trim_that_fails_after_a_step_does_not_say_that_nothing_has_changed(fake, client):
    fake.script(trimmed(1000, 1001, 2500), refuse("PERMISSION_DENIED"))
    for error in tidemark.OutcomeUnknownError, tidemark.PermissionDeniedError:
        with pytest.raises(error):
            client.trim("conv/1", keep_messages=1)


def test_a_dry_run_is_never_unknown(fake, client):
    fake.script(refuse("INTERNAL"), refuse("PERMISSION_DENIED"))
    with pytest.raises(tidemark.PermissionDeniedError):
        client.call(pb.SetPolicyRequest(dry_run=True), pb.SetPolicyResponse)


def overload(fake, refusals, **options):
    """Refuses the first call, which goes alone after 6 refusals. The event is set at the last refusal."""
    last = threading.Event()

    def refuse_for_long(_, context):
        last.set()
        abort(context, "OVERLOADED", retry_millis=1000, **options)

    fake.script(*[refuse("OVERLOADED", **options)] * (refusals - 1), refuse_for_long, answer(pb.GetResponse()))
    return last


@pytest.mark.parametrize("scope", ["", "conversation"])
def test_newer_calls_wait_behind_one_that_is_refused(fake, client, scope):
    refused = overload(fake, 7, scope=scope)
    with ThreadPoolExecutor() as pool:
        oldest = pool.submit(client.get, "a", 1)
        assert refused.wait(LONG)
        newer = pool.submit(client.get, "a", 2)
        with pytest.raises(tidemark.OverloadedError):
            client.get("a", 3, timeout=0.05)
        other = pb.GetRequest(timeline="b") if scope else pb.SyncRequest()
        client.call(other, pb.GetResponse if scope else pb.SyncResponse)
        assert oldest.exception() is newer.exception() is None
    assert [getattr(request, "seq_id", 0) for request in fake.requests[7:]] == [0, 1, 2]


@pytest.mark.parametrize(("refusals", "scope"), [(2, ""), (6, "conversation")])
def test_rare_refusals_and_those_of_other_users_hold_up_no_call(fake, client, refusals, scope):
    def update(user):
        return client.call(pb.UpdateBlocksRequest(user=user), pb.UpdateBlocksResponse, timeout=60)

    refused = overload(fake, refusals, scope=scope)
    with ThreadPoolExecutor() as pool:
        busy = pool.submit(update, "busy")
        assert refused.wait(LONG)
        client.get("a", 1)  # the refusal has arrived when a later call has its answer
        update("calm")
        busy.result()
    assert [request.user for request in fake.requests[refusals + 1 :]] == ["calm", "busy"]


def test_calls_in_line_end_by_cancellation_and_by_close(fake):
    async def run():
        refused = overload(fake, 7)
        async with tidemark.AsyncClient(fake.endpoints, timeout=LONG) as client:
            oldest = asyncio.create_task(client.get("a", 1))
            await asyncio.to_thread(refused.wait, LONG)
            newer = asyncio.create_task(client.get("a", 2))
            with pytest.raises(tidemark.OverloadedError):
                await client.get("a", 3, timeout=0.05)
            oldest.cancel()
            await newer
            assert [request.seq_id for request in fake.requests[7:]] == [2]
            fake.methods.clear()
            refused = overload(fake, 7)
            calls = [asyncio.create_task(client.get("a", 4))]
            await asyncio.to_thread(refused.wait, LONG)
            calls += [asyncio.create_task(client.get("a", 5)) for _ in range(20)]
            with pytest.raises(tidemark.OverloadedError):
                await client.get("a", 6, timeout=0.05)
        assert {type(error) for error in await asyncio.gather(*calls, return_exceptions=True)} == {tidemark.ClosedError}

    asyncio.run(run())


def test_each_salt_is_new():
    assert re.fullmatch(r"[\w-]{22}", tidemark.salted({"k": "v"})["tidemark.salt"])
    assert tidemark.salted() != tidemark.salted()


def script_with_peers(fake, *handlers):
    """Returns the set of the connections that calls have used."""
    peers = set()

    def note(then):
        return lambda request, context: peers.add(context.peer()) or then(request, context)

    fake.script(*map(note, handlers))
    return peers


def get(client):
    return client.get("conv/1", 1)


def append(client):
    return client.append("conv/1", "x")


def follow(client):
    with client.follow("conv/1") as messages:
        return messages.next(LONG)


FOUND = answer(pb.GetResponse())
NEWS = tail(pb.TailResponse(events=[{"tag": 1, "messages": {"messages": [message(1)]}}]))


@pytest.mark.parametrize(
    ("use", "bad", "good"),
    [
        (get, refuse("NO_LEADER"), FOUND),
        (get, hang, FOUND),
        (append, refuse("STOPPING"), append_stream([])),
        (append, hang, append_stream([])),
        (follow, refuse("STOPPING"), NEWS),
        (follow, tail(pb.TailResponse(staleness_millis=6000)), NEWS),
    ],
)
def test_with_one_address_a_bad_node_is_left_for_a_new_connection(fake, use, bad, good):
    peers = script_with_peers(fake, bad, good)
    with tidemark.Client(fake.endpoints[0], timeout=LONG, stall_timeout=1 if bad is hang else LONG) as client:
        use(client)
    assert len(peers) > 1


def test_stale_reads_stay_on_their_connection_until_a_new_one_has_a_node_that_is_ready(fake):
    peers = script_with_peers(fake, answer(pb.ReadResponse(staleness_millis=6000)))
    deadline = time.monotonic() + LONG
    with tidemark.Client(fake.endpoints[0], timeout=LONG, stall_timeout=LONG) as client:
        fake.serves = False
        while fake.health_checks < 4 and time.monotonic() < deadline:
            client.call(pb.ReadRequest(), pb.ReadResponse)
        assert len(peers) == 1
        fake.serves = True
        while len(peers) == 1 and time.monotonic() < deadline:
            client.call(pb.ReadRequest(), pb.ReadResponse)
    assert len(peers) == 2


def test_an_overload_makes_no_new_connection(fake):
    peers = script_with_peers(fake, refuse("OVERLOADED"), FOUND)
    with tidemark.Client(fake.endpoints[0], timeout=LONG, stall_timeout=LONG) as client:
        get(client)
    assert len(peers) == 1


def test_a_new_connection_does_not_end_the_calls_on_the_old_one(fake):
    arrived = threading.Event()
    released = threading.Event()

    def hold(*_):
        arrived.set()
        released.wait(LONG)
        return pb.DeleteTimelineResponse()

    peers = script_with_peers(fake, hold, refuse("NO_LEADER"), FOUND)
    with tidemark.Client(fake.endpoints[0], timeout=LONG, stall_timeout=LONG) as client, ThreadPoolExecutor() as pool:
        deletion = pool.submit(client.call, pb.DeleteTimelineRequest(), pb.DeleteTimelineResponse)
        assert arrived.wait(LONG)
        get(client)
        released.set()
        deletion.result()
        assert not client._client._nodes._spare
    assert len(peers) == 2
