"""The calls of a chat frontend, on gRPC's generated stubs. docs/start/frontend.md walks through them."""

import sys
import time
from collections.abc import Callable
from pathlib import Path

import grpc
import timeline_pb2 as pb
from timeline_pb2_grpc import TimelineServiceStub

from channel import connect

db = TimelineServiceStub(connect())


def show(m: pb.Message) -> None:
    kind = f"revises {m.revises.seq_id}" if m.HasField("revises") else m.type
    print(m.seq_id, m.source.timeline or m.timeline, kind, m.sender or "-", m.payload, flush=True)


def remember(app: str, m: pb.Message) -> None:
    Path(app).write_text(f"{m.seq_id} {m.digest.hex()}")


def recall(app: str) -> tuple[int, list[pb.VerifyPoint]]:
    if not Path(app).exists():
        return 0, []
    seq_id, digest = Path(app).read_text().split()
    return int(seq_id), [pb.VerifyPoint(seq_id=int(seq_id), digest=bytes.fromhex(digest))]


def create(room: str, *users: str) -> None:
    request = pb.SetParticipantsRequest(timeline=room, add=[pb.Join(user=user) for user in users])
    db.SetParticipants(request, timeout=30, wait_for_ready=True)


def remove(room: str, user: str) -> None:
    db.SetParticipants(pb.SetParticipantsRequest(timeline=room, remove=[user]), timeout=30, wait_for_ready=True)


def send(room: str, user: str, message_id: str, text: str) -> None:
    request = pb.AppendRequest(timeline=room, sender=user, message_id=message_id, type="text", payload=text.encode())
    print(db.Append(request).seq_id)


def history(room: str, user: str, limit: str) -> None:
    request = pb.ReadRequest(timeline=room, reader=user, newest=True, limit=int(limit))
    while True:
        page = db.Read(request)
        for message in reversed(page.messages):
            show(message)
        if not page.has_more:
            return
        request.from_seq_id, request.direction = page.next_seq_id, pb.DIRECTION_BACKWARD


def sync(user: str, app: str) -> None:
    while True:
        after, digests = recall(app)
        have = pb.SyncPosition(timeline=f"inbox/{user}", after_seq_id=after, digests=digests)
        reply = db.Sync(pb.SyncRequest(reader=user, have=[have]))
        for news in reply.timelines:
            if news.HasField("diverged"):
                sys.exit("the cluster was restored: repair the app's copy")
            if news.trimmed_to_seq_id:
                print("trimmed before", news.trimmed_to_seq_id)
            for message in news.messages:
                show(message)
                remember(app, message)
        if not reply.has_more:
            return


def tail(user: str, app: str) -> None:
    while True:
        after, digests = recall(app)
        have = pb.TailSubscription(tag=1, timeline=f"inbox/{user}", reader=user, after_seq_id=after, digests=digests)
        try:
            for reply in db.Tail(iter([pb.TailRequest(subscribe=[have])])):
                for event in reply.events:
                    if event.HasField("error"):
                        sys.exit(event.error.message)
                    if event.HasField("trimmed"):
                        print("trimmed before", event.trimmed.first_seq_id, flush=True)
                    for message in event.messages.messages:
                        show(message)
                        remember(app, message)
        except grpc.RpcError as error:
            if error.code() in (grpc.StatusCode.UNAUTHENTICATED, grpc.StatusCode.PERMISSION_DENIED):
                raise
            print("reconnecting:", error.details(), file=sys.stderr)
        time.sleep(0.5)


def ack(room: str, user: str, seq_id: str) -> None:
    db.Ack(pb.AckRequest(reader=user, items=[pb.AckItem(timeline=room, read_seq_id=int(seq_id))]))


def unread(user: str) -> None:
    print(db.GetUnread(pb.GetUnreadRequest(users=[pb.UnreadQuery(user=user)])).users[0].totals.unread)


if __name__ == "__main__":
    commands: list[Callable[..., None]] = [create, remove, send, history, sync, tail, ack, unread]
    for command in commands:
        if sys.argv[1:2] == [command.__name__]:
            try:
                command(*sys.argv[2:])
            except grpc.RpcError as error:
                sys.exit(f"{error.code().name}: {error.details()}")
            break
    else:
        sys.exit("name a command: " + ", ".join(command.__name__ for command in commands))
