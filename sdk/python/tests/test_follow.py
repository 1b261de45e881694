import asyncio
import threading
from concurrent.futures import ThreadPoolExecutor
from itertools import islice

import pytest
from conftest import LONG, abort, hang, message, refuse

import tidemark
from tidemark import _follow, pb


def messages(*seq_ids, tag=1):
    return pb.TailEvent(tag=tag, messages=pb.TailMessages(messages=[message(seq_id) for seq_id in seq_ids]))


def stop(_, context):
    abort(context, "STOPPING")


def tail(subscribed, *events, then=hang, cluster="a", staleness=0):
    def serve(requests, context):
        subscribed.extend(next(requests).subscribe)
        history = pb.History(cluster_id=cluster, epoch=1)
        yield pb.TailResponse(events=events, history=history, staleness_millis=staleness)
        then(requests, context)

    return serve


def seq_ids(stream, count):
    return [stream.next(LONG / 2).seq_id for _ in range(count)]


def test_a_tail_resumes_after_its_last_message_with_its_digest(fake, client):
    seen = []
    fake.script(
        tail(seen, messages(1, 2), then=stop),
        refuse("OVERLOADED"),
        tail(seen, messages(3), staleness=6000),
        tail(seen, messages(5)),
        tail(seen, messages(4, 5)),
    )
    assert seq_ids(client.follow("conv/1"), 5) == [1, 2, 3, 4, 5]
    assert [subscription.after_seq_id for subscription in seen] == [0, 2, 3, 3]
    assert seen[1].digests[0].digest == message(2).digest


def test_tails_keep_their_reader_on_the_next_node(fake, client):
    seen = []
    caught_up = pb.TailEvent(tag=1, caught_up=pb.TailCaughtUp(last_seq_id=8))
    fake.script(tail(seen, caught_up, then=stop), tail(seen, messages(9)), *[tail(seen, messages(1))] * 2)
    assert seq_ids(client.follow("conv/1", after="now", reader="bob"), 1) == [9]
    client.tail({"conv/1": 0}, reader="ann#phone").next(LONG / 2)
    assert seq_ids(client.follow("conv/1"), 1) == [1]
    assert [subscription.reader for subscription in seen] == ["bob", "bob", "ann#phone", ""]


def test_get_names_its_reader(fake, client):
    fake.script(*[lambda request, _: pb.GetResponse(message=pb.Message(sender=request.reader))] * 3)
    assert client.get("conv/1", 1, reader="bob").sender == "bob"
    assert client.get("conv/1", "m1", reader="ann").sender == "ann"
    assert client.get("conv/1", 1).sender == ""


def test_a_tail_leaves_a_node_without_heartbeats(fake, client, monkeypatch):
    monkeypatch.setattr(_follow, "_HEARTBEAT", 0.25)
    monkeypatch.setattr(client._client._nodes, "stream_patience", 0.25)
    fake.script(hang, tail([], messages(1)))
    assert seq_ids(client.follow("conv/1"), 1) == [1]


def test_now_is_decided_once_and_means_nothing_in_another_history(fake, client):
    seen = []
    caught_up = pb.TailEvent(tag=1, caught_up=pb.TailCaughtUp(last_seq_id=8))
    fake.script(tail(seen, caught_up, then=stop), tail(seen, messages(9), cluster="b"))
    with pytest.raises(tidemark.HistoryChangedError):
        next(client.follow("conv/1", after="now"))
    assert (seen[0].newest, seen[1].after_seq_id) == (True, 8)


def test_one_subscription_ends_and_the_others_go_on(fake, client):
    seen = []
    denied = pb.TailEvent(tag=1, error=pb.Error(reason="PERMISSION_DENIED"))
    trimmed = pb.TailEvent(tag=2, trimmed=pb.TailTrimmed(first_seq_id=4))
    full = pb.TailEvent(tag=3, error=pb.Error(reason="OVERLOADED"))
    fake.script(tail(seen, denied, trimmed, messages(4, tag=2), full), tail(seen, messages(1, tag=3)))
    events = list(islice(client.tail({"a": 0, "b": 0, "c": 0}), 4))
    assert [event.timeline for event in events] == ["a", "b", "b", "c"]
    assert isinstance(events[0].error, tidemark.PermissionDeniedError)
    assert events[1].trimmed_to == 4
    assert [(s.timeline, s.after_seq_id) for s in seen[3:]] == [("b", 4), ("c", 0)]


def test_the_feed_resumes_at_the_position_of_the_last_batch(fake, client):
    def first(_, context):
        yield pb.ChangesResponse(position=b"1")
        yield pb.ChangesResponse(position=b"1")
        yield pb.ChangesResponse(position=b"2", staleness_millis=6000)
        hang(_, context)

    fake.script(first, refuse("CHANGES_TRIMMED"))
    feed = client.changes(after="now", prefix="conv/")
    assert [batch.position for batch in islice(feed, 2)] == [b"1", b"2"]
    with pytest.raises(tidemark.ChangesTrimmedError):
        next(feed)
    assert fake.requests[1] == pb.ChangesRequest(position=b"2", prefix="conv/")


def delayed(go):
    return lambda *call: go.wait(LONG) and tail([], messages(1))(*call)


def test_a_wait_that_times_out_loses_nothing(fake, client):
    go = threading.Event()
    fake.script(delayed(go))
    stream = client.follow("conv/1")
    with pytest.raises(TimeoutError):
        stream.next(0.05)
    go.set()
    assert next(stream).seq_id == 1


def test_a_wait_that_asyncio_cancels_loses_nothing(fake):
    go = threading.Event()
    fake.script(delayed(go))

    async def main():
        async with tidemark.AsyncClient(fake.endpoints) as client, client.follow("conv/1") as stream:
            with pytest.raises(TimeoutError):
                await asyncio.wait_for(anext(stream), 0.05)
            go.set()
            assert (await anext(stream)).seq_id == 1

    asyncio.run(main())


@pytest.mark.parametrize("what", ["stream", "client", "reference"])
def test_the_stream_at_the_node_ends_with_its_owner(fake, client, what):
    ended = threading.Event()
    fake.script(lambda requests, context: context.add_callback(ended.set) and tail([], messages(1))(requests, context))
    stream = client.follow("conv/1")
    next(stream)
    with ThreadPoolExecutor() as pool:
        if what == "stream":
            rest = pool.submit(list, stream)
            stream.close()
            assert rest.result(LONG) == []
        elif what == "client":
            rest = pool.submit(list, stream)
            client.close()
            assert isinstance(rest.exception(LONG), tidemark.ClosedError)
        else:
            del stream
    assert ended.wait(LONG / 2)
