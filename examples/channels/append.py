"""Does what main.go does, with stock grpcio and the channel of examples/frontend."""

import sys

import timeline_pb2 as pb
from timeline_pb2_grpc import TimelineServiceStub

from channel import connect

timelines = TimelineServiceStub(connect())
local = pb.Consistency(local=pb.Consistency.Local())
for line in sys.stdin:
    command, *words = line.split()
    if command == "append":
        print(timelines.Append(pb.AppendRequest(timeline=words[0], message_id=words[1])).seq_id, flush=True)
    else:
        have = [pb.SyncPosition(timeline=timeline, after_seq_id=0) for timeline in words]
        print(len(timelines.Sync(pb.SyncRequest(have=have, consistency=local)).timelines), flush=True)
