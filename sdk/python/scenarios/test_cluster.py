"""The calls that the shared scenarios leave out, against the real cluster at TIDEMARK_ENDPOINTS."""

import os
from datetime import UTC, datetime, timedelta

import pytest

import tidemark
from tidemark import pb


@pytest.fixture(scope="module")
def client():
    with tidemark.Client(os.environ["TIDEMARK_ENDPOINTS"], timeout=60) as opened:
        yield opened


@pytest.fixture
def name():
    return f"python-{tidemark.new_message_id()}"


def test_pages(client, name):
    for future in [client.submit(name, str(n)) for n in range(9)]:
        future.result()

    def read(**options):
        return [message.seq_id for message in client.messages(name, page_size=2, **options)]

    assert read(start=7, consistency="session") == [7, 8, 9]
    assert read(start=2, limit=3, consistency=client.position) == [2, 3, 4]
    assert read(reverse=True, limit=5) == [9, 8, 7, 6, 5]
    assert read(reverse=True, start=3) == [3, 2, 1]
    assert [timeline.last_seq_id for timeline in client.timelines(name)] == [9]


def test_a_conversation(client, name):
    bob = f"bob-{name}"
    joined = client.set_participants(name, add=[bob], role="moderator", message=pb.AppendRequest(payload=b"joined"))
    assert joined.message.seq_id == 1
    assert [(p.timeline, p.role) for p in client.participations(bob)] == [(name, pb.PARTICIPANT_ROLE_MODERATOR)]
    options = {"attributes": {"é": "1", "a": "2"}, "client_time": datetime(2024, 3, 5, tzinfo=UTC), "fan_out": True}
    sent = client.append(name, "hello", sender="alice", **options)
    assert client.append(name, "hello", sender="alice", message_id=sent.message_id, **options).duplicate
    stored = client.get(name, sent.message_id)
    assert len(stored.attributes.pop("tidemark.salt")) == 22
    assert (sent.inboxes, stored.attributes) == (1, options["attributes"])
    assert stored.server_time.ToDatetime(UTC) == sent.server_time
    assert client.ack(name, bob, read=1, if_history_of=sent.position).read_seq_id == 1
    assert client.edit(name, 2, "hi", expected_revision=0).revision == 1
    assert [(c.unread, c.preview.newest.payload) for c in client.conversations(bob)] == [(1, b"hi")]
    client.redact(name, 2)
    with pytest.raises(tidemark.RedactedError):
        client.edit(name, 2, "again")
    assert client.call(pb.DeleteTimelineRequest(timeline=name), pb.DeleteTimelineResponse).timeline.last_seq_id == 4


def test_a_call_is_bound_to_its_history(client, name):
    sent = client.append(name, "hello")
    with pytest.raises(tidemark.HistoryChangedError):
        client.redact(name, 1, if_history_of=sent.position[:1] + b"\x07" * 16 + sent.position[17:])


def test_a_tail_of_more_timelines_than_a_request_takes(client, name):
    with client.tail({f"{name}/{n}": "now" for n in range(1100)}) as events:
        assert all(events.next(60).caught_up for _ in range(1100))
        client.append(f"{name}/1099", "hello")
        assert events.next(60).messages[0].payload == b"hello"


def test_dialogs(client, name):
    bob = f"bob-{name}"
    client.append(name, "old")
    client.set_participants(name, add=[bob], whole_history=True, mark_read=True, always_fan_out=True)
    assert client.append(name, "new").inboxes == 1
    first = client.sync_dialogs(bob, with_previews=True)
    assert [(d.unread, d.preview.newest.payload) for d in first.dialogs] == [(1, b"new")]
    assert not client.sync_dialogs(bob, first.sync_token, with_previews=True).dialogs

    end = datetime(2200, 1, 1, tzinfo=UTC)
    updates = [pb.DialogUpdate(timeline=t, muted=True, muted_until=end) for t in (name, f"{name}/none")]
    with pytest.raises(tidemark.TimelineNotFoundError):
        client.update_dialogs(bob, updates)
    assert client.list_dialogs(bob).totals.badge == 1
    assert [f.timeline for f in client.update_dialogs(bob, updates, partial_success=True).failed] == [f"{name}/none"]
    assert [d.muted_until.ToDatetime(UTC) for d in client.dialogs(bob)] == [end]
    plain, detailed = client.get_unread([bob, pb.UnreadQuery(user=bob, timelines=[name])])
    assert (plain.totals.unread, plain.totals.badge, detailed.timelines[0].muted) == (1, 0, True)

    changes = []
    with client.changes(prefix=name, with_dialogs=True, with_inboxes=True) as feed:
        while not any(change.appended.seq_id == 2 for change in changes):
            changes += feed.next(60).changes
    assert bob in [change.dialog.user for change in changes]
    assert [entry.inbox for change in changes for entry in change.inboxes] == [f"inbox/{bob}"]


def test_mentions_threads_and_reactions(client, name):
    bob = f"bob-{name}"
    settings = {"readers_react": True, "moderators_mention_all": True, "collapsed_threads": False}
    kept = client.set_participants(name, add=[bob], **settings).conversation
    assert (kept.readers_react, kept.moderators_mention_all) == (True, True)
    client.append(name, "root", sender="alice")
    client.append(name, "reply", sender="alice", tags=["thread/1", "thread/1"])
    client.react(name, 1, "👍", sender=bob)
    client.react(name, 1, "🎉", sender=bob)
    client.unreact(name, 1, "🎉", sender=bob)
    client.append(name, "later", sender="alice", tags=["thread/1"])
    client.append(name, "plain", sender="alice")

    def read(**options):
        return [message.seq_id for message in client.messages(name, page_size=1, **options)]

    assert read(tags=["thread/1"]) == [2, 6]
    assert read(without_reactions=True, reverse=True) == [7, 6, 2, 1]
    client.update_dialogs(bob, [pb.DialogUpdate(timeline=name, read_tags=[pb.TagMark(tag="thread/1", read_seq_id=2)])])
    plain, root = client.summarized(name, reverse=True, reader=bob, without_reactions=True, without_replies=True)
    assert plain.summary == pb.MessageSummary(seq_id=7)
    assert list(root.summary.reactions) == [pb.ReactionCount(key="👍", count=1, own=True)]
    counted = client.count_tags(name, ["thread/1"], seq_ids=[1], reader=bob)
    assert (counted.counts[0].count, counted.counts[0].unread, counted.summaries[0]) == (2, 1, root.summary)
    client.edit(name, 6, "for Bob", tags=["thread/1", f"@{bob}"])
    assert tidemark.tags_of(client.get(name, 6)) == ["thread/1", f"@{bob}"]
    page = client.list_dialogs(bob)
    assert (page.dialogs[0].next_mention_seq_id, page.totals.mentions) == (6, 1)
    assert tidemark.lifetime_of(client.set_lifetime(name, timedelta(days=1))) == timedelta(days=1)
    assert tidemark.lifetime_of(client.set_lifetime(name, None)) is None


def test_timers(client, name):
    client.append(name, "older")
    assert tidemark.timer_of(client.set_timer(name, 3600)) == timedelta(hours=1)
    client.append(name, "timed")
    client.append(name, "lasting", timer=0)
    assert tidemark.timer_of(client.set_timer(name, None)) is None
    assert [m.HasField("expires_at") for m in client.messages(name)] == [False, True, False]
    brief = client.append(name, "brief", timer=1)
    with client.follow(name, after=brief.seq_id) as later:
        assert later.next(60).revises.expired
    assert [m.seq_id for m in client.messages(name, without_expired=True)] == [1, 2, 3]


def test_collapsed_threads(client, name):
    bob = f"bob-{name}"
    client.set_participants(name, add=[bob], messenger=True)
    for root in 1, 3:
        client.append(name, "root", sender=bob)
        client.append(name, "reply", sender="alice", tags=[f"thread/{root}"])
    client.ack(name, bob, main_read=4)
    assert [(d.read_seq_id, d.unread) for d in client.dialogs(bob)] == [(4, 2)]
    threads = client.threads(bob, page_size=1, with_previews=True)
    assert [thread.root.seq_id for thread in threads] == [3, 1]


def test_blocks(client, name):
    bob = f"bob-{name}"
    client.set_participants(name, add=[bob, "eve"], direct=True)
    client.update_blocks(bob, block=["eve"])
    assert client.list_blocks(bob).users == ["eve"]
    with pytest.raises(tidemark.PermissionDeniedError):
        client.append(name, "hello", sender="eve")
    with pytest.raises(tidemark.PermissionDeniedError):
        client.set_participants(f"{name}-group", add=[bob], added_by="eve")
    client.update_blocks(bob, unblock=["eve"])
    assert client.append(name, "hello", sender="eve").seq_id == 1
