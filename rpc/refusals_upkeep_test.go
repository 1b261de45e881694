package rpc

import (
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// upkeepRefusals are requests for timelines, policies, the change feed, imports and members.
var upkeepRefusals = []refusal{
	{
		"update",
		&pb.UpdateTimelineRequest{Timeline: "t", Set: map[string]string{"k": text(4095)}, Remove: []string{"l"}}, "",
		"",
	},
	{
		"update 4 KiB + 1", &pb.UpdateTimelineRequest{Timeline: "t", Set: map[string]string{"k": text(4096)}}, "set",
		"limit is 4096 bytes",
	},
	{"update empty key", &pb.UpdateTimelineRequest{Timeline: "t", Set: map[string]string{"": "v"}}, "set", "empty key"},
	{"update remove empty", &pb.UpdateTimelineRequest{Timeline: "t", Remove: []string{""}}, "remove", "empty key"},
	{"update remove twice", &pb.UpdateTimelineRequest{Timeline: "t", Remove: []string{"a", "a"}}, "remove", "twice"},
	{
		"update in both",
		&pb.UpdateTimelineRequest{Timeline: "t", Set: map[string]string{"a": ""}, Remove: []string{"a"}}, "remove",
		"in set too",
	},
	{"update no timeline", &pb.UpdateTimelineRequest{}, "timeline", "empty"},
	{"trim", &pb.TrimRequest{Timeline: "t", FirstSeqId: 1}, "", ""},
	{"trim 0", &pb.TrimRequest{Timeline: "t"}, "first_seq_id", "at least 1"},
	{"trim no timeline", &pb.TrimRequest{FirstSeqId: 1}, "timeline", "empty"},
	{"trim keep", &pb.TrimRequest{Timeline: "t", KeepMessages: new(uint64)}, "", ""},
	{
		"trim keep and first", &pb.TrimRequest{Timeline: "t", FirstSeqId: 1, KeepMessages: new(uint64)},
		"keep_messages", "does not go with first_seq_id",
	},
	{"delete cursors", &pb.DeleteCursorsRequest{Reader: "r", Timelines: manyNames(1024)}, "", ""},
	{
		"delete cursors 1025", &pb.DeleteCursorsRequest{Reader: "r", Timelines: manyNames(1025)}, "timelines",
		"limit is 1 to 1024 timelines",
	},
	{"delete cursors of nothing", &pb.DeleteCursorsRequest{Reader: "r"}, "timelines", "limit is 1 to 1024 timelines"},
	{"delete cursors of nobody", &pb.DeleteCursorsRequest{Timelines: []string{"t"}}, "reader", "empty"},
	{
		"delete cursors twice", &pb.DeleteCursorsRequest{Reader: "r", Timelines: []string{"t", "u", "t"}},
		"timelines[2]", "is timelines[0] too",
	},
	{
		"delete cursors timeline 321", &pb.DeleteCursorsRequest{Reader: "r", Timelines: []string{text(321)}},
		"timelines[0]", "limit is 320",
	},
	{"delete", &pb.DeleteTimelineRequest{Timeline: "t"}, "", ""},
	{"delete no timeline", &pb.DeleteTimelineRequest{}, "timeline", "empty"},
	{"count timelines", &pb.ListTimelinesRequest{Prefix: "t", CountOnly: true}, "", ""},
	{"count timelines page", &pb.ListTimelinesRequest{CountOnly: true, PageToken: "x"}, "page_token", "count_only"},

	{
		"policy", &pb.SetPolicyRequest{Policy: &pb.Policy{Prefix: text(256), Partial: true, MaxMessages: 1, AckedBy: manyNames(16)}},
		"", "",
	},
	{"policy dry", &pb.SetPolicyRequest{Policy: &pb.Policy{Prefix: "t", Exact: true, MaxMessages: 1}, DryRun: true}, "", ""},
	{"changes", &pb.ChangesRequest{Prefix: text(256)}, "", ""},
	{
		"changes from",
		&pb.ChangesRequest{
			Start: &pb.ChangesRequest_Position{Position: tidemark.ChangePosition{Feed: 1, Index: 1}.Token()},
		},
		"", "",
	},
	{"changes prefix 321", &pb.ChangesRequest{Prefix: text(321)}, "prefix", "limit is 320 bytes"},
	{"changes prefix control", &pb.ChangesRequest{Prefix: "a\n"}, "prefix", "control characters"},
	{"changes now false", &pb.ChangesRequest{Start: &pb.ChangesRequest_Now{}}, "now", "must be true"},
	{
		"changes session position",
		&pb.ChangesRequest{Start: &pb.ChangesRequest_Position{Position: tidemark.Position{Index: 7}.Token()}},
		"position", "not a position of the change feed",
	},
	{
		"changes position 0",
		&pb.ChangesRequest{Start: &pb.ChangesRequest_Position{Position: tidemark.ChangePosition{Feed: 1}.Token()}},
		"position", "not a position of the change feed",
	},
	{"policy none", &pb.SetPolicyRequest{}, "policy", "must be given"},
	{"policy prefix 321", &pb.SetPolicyRequest{Policy: &pb.Policy{Prefix: text(321)}}, "policy.prefix", "limit is 320"},
	{
		"policy readers 17", &pb.SetPolicyRequest{Policy: &pb.Policy{AckedBy: manyNames(17)}}, "policy.acked_by",
		"limit is 16",
	},
	{
		"policy reader twice", &pb.SetPolicyRequest{Policy: &pb.Policy{AckedBy: []string{"a", "a"}}}, "policy.acked_by",
		"twice",
	},
	{
		"policy age", &pb.SetPolicyRequest{Policy: &pb.Policy{MaxAge: &durationpb.Duration{Nanos: 1}}},
		"policy.max_age", "milliseconds",
	},
	{
		"policy upkeep",
		&pb.SetPolicyRequest{
			Policy: &pb.Policy{
				CursorMaxIdle: durationpb.New(time.Hour), CompactRevisionsAfter: durationpb.New(time.Hour),
			},
		},
		"", "",
	},
	{
		"policy idle", &pb.SetPolicyRequest{Policy: &pb.Policy{CursorMaxIdle: &durationpb.Duration{Nanos: 1}}},
		"policy.cursor_max_idle", "milliseconds",
	},
	{
		"policy compact",
		&pb.SetPolicyRequest{Policy: &pb.Policy{CompactRevisionsAfter: &durationpb.Duration{Seconds: -1}}},
		"policy.compact_revisions_after", "not negative",
	},
	{
		"policy idle that is none",
		&pb.SetPolicyRequest{Policy: &pb.Policy{CursorMaxIdle: &durationpb.Duration{Seconds: 1, Nanos: -1}}},
		"policy.cursor_max_idle", "valid duration",
	},
	{
		"policy negative age", &pb.SetPolicyRequest{Policy: &pb.Policy{MaxAge: &durationpb.Duration{Seconds: -1}}},
		"policy.max_age", "not negative",
	},
	{"policies", &pb.ListPoliciesRequest{}, "", ""},
	{"import", anImport(nil), "", ""},
	{"import nothing", &pb.ImportRequest{Timeline: "t"}, "items", "1 to 1024"},
	{"import seq 0", anImport(func(m []*pb.Message) { m[0].SeqId = 0 }), "items[0].seq_id", "at least 1"},
	{"import gap", anImport(func(m []*pb.Message) { m[1].SeqId = 9 }), "items[1].seq_id", "not the next"},
	{
		"import no time", anImport(func(m []*pb.Message) { m[1].ServerTime = nil }), "items[1].server_time",
		"must be given",
	},
	{
		"import future",
		anImport(func(m []*pb.Message) { m[1].ServerTime = timestamppb.New(time.Now().Add(time.Hour)) }),
		"items[1].server_time", "future",
	},
	{
		"import other timeline", anImport(func(m []*pb.Message) { m[0].Timeline = "u" }), "items[0].timeline",
		"another one",
	},
	{"import source", anImport(func(m []*pb.Message) { m[0].Source = &pb.Source{} }), "items[0].source", "inboxes"},
	{
		"import digest", &pb.ImportRequest{Timeline: "t", Items: anImport(nil).Items, PreviousDigest: []byte{1}},
		"previous_digest", "must have 16",
	},
	{"import highest seq", anImport(func(m []*pb.Message) { m[0].SeqId, m[1].SeqId = 1<<62-2, 1<<62-1 }), "", ""},
	{
		"import too high seq", anImport(func(m []*pb.Message) { m[0].SeqId, m[1].SeqId = 1<<62-1, 1<<62 }),
		"items[0].seq_id", "limit is",
	},
	{
		"import digest before the first",
		&pb.ImportRequest{
			Timeline: "t", Items: anImport(func(m []*pb.Message) { m[0].SeqId, m[1].SeqId = 1, 2 }).Items,
			PreviousDigest: []byte("0123456789abcdef"),
		},
		"previous_digest", "must not be given",
	},
	{
		"import message's digest", anImport(func(m []*pb.Message) { m[1].Digest = []byte{1} }), "items[1].digest",
		"must have 16",
	},
	{"import revised", anImport(func(m []*pb.Message) {
		m[0].Revision = &pb.Revision{
			Revision: 1, Time: m[0].ServerTime, SeqId: 9, OriginalContentHash: make([]byte, 32),
		}
		m[1].Revises = &pb.Revises{SeqId: 5, Revision: 1, ContentHash: make([]byte, 32)}
	}), "", ""},
	{
		"import revision without time", anImport(func(m []*pb.Message) { m[1].Revision = &pb.Revision{Revision: 1} }),
		"items[1].revision.time", "must be given",
	},
	{
		"import revision without hash",
		anImport(func(m []*pb.Message) { m[1].Revision = &pb.Revision{Revision: 1, Time: m[1].ServerTime} }),
		"items[1].revision.original_content_hash", "has 0 bytes",
	},
	{
		"import revises without hash",
		anImport(func(m []*pb.Message) { m[1].Revises = &pb.Revises{SeqId: 5, Revision: 1} }),
		"items[1].revises.content_hash", "has 0 bytes",
	},
	{"import compacted", anImport(compact), "", ""},
	{
		"import compacted with content", anImport(func(m []*pb.Message) { compact(m); m[1].Payload = []byte("x") }),
		"items[1].revises.compacted", "must not be set together",
	},
	{
		"import compacted without digest", anImport(func(m []*pb.Message) { compact(m); m[1].Digest = nil }),
		"items[1].digest", "must be given",
	},
	{"import trimmed", &pb.ImportRequest{Timeline: "t", Trimmed: aTrimmed(nil)}, "", ""},
	{
		"import trimmed beside items",
		&pb.ImportRequest{Timeline: "t", Items: anImport(nil).Items, Trimmed: aTrimmed(nil)}, "trimmed",
		"must not be given beside items",
	},
	{
		"import trimmed seq 0",
		&pb.ImportRequest{Timeline: "t", Trimmed: aTrimmed(func(m *pb.Message) { m.SeqId = 0 })}, "trimmed.seq_id",
		"at least 1",
	},
	{
		"import trimmed too high seq",
		&pb.ImportRequest{Timeline: "t", Trimmed: aTrimmed(func(m *pb.Message) { m.SeqId = 1 << 62 })},
		"trimmed.seq_id", "limit is",
	},
	{
		"import trimmed content",
		&pb.ImportRequest{Timeline: "t", Trimmed: aTrimmed(func(m *pb.Message) { m.MessageId = "m" })}, "trimmed",
		"alone",
	},
	{
		"import trimmed no digest",
		&pb.ImportRequest{Timeline: "t", Trimmed: aTrimmed(func(m *pb.Message) { m.Digest = nil })}, "trimmed.digest",
		"must be given",
	},
	{
		"import trimmed no time",
		&pb.ImportRequest{Timeline: "t", Trimmed: aTrimmed(func(m *pb.Message) { m.ServerTime = nil })},
		"trimmed.server_time", "must be given",
	},

	{"head", &pb.GetTimelineRequest{Timeline: "t"}, "", ""},
	{"head no timeline", &pb.GetTimelineRequest{}, "timeline", "empty"},
	{"timelines", &pb.ListTimelinesRequest{Prefix: text(256)}, "", ""},
	{"timelines prefix 321", &pb.ListTimelinesRequest{Prefix: text(321)}, "prefix", "limit is 320 bytes"},
	{"timelines page 1001", &pb.ListTimelinesRequest{PageSize: 1001}, "page_size", "at most 1000 timelines"},
	{"timelines token", &pb.ListTimelinesRequest{PageToken: "AQ"}, "page_token", "not a next_page_token"},

	{"member", &pb.AddMemberRequest{NodeId: "n4", RaftAddress: "host:7401"}, "", ""},
	{"member id 128", &pb.AddMemberRequest{NodeId: text(128), RaftAddress: text(256) + ":7401"}, "", ""},
	{"member no id", &pb.AddMemberRequest{RaftAddress: "host:7401"}, "node_id", "1 to 128 bytes"},
	{
		"member id 129", &pb.AddMemberRequest{NodeId: text(129), RaftAddress: "host:7401"}, "node_id",
		"limit is 128 bytes",
	},
	{"member id control", &pb.AddMemberRequest{NodeId: "n\x00", RaftAddress: "host:7401"}, "node_id", "control"},
	{"member no address", &pb.AddMemberRequest{NodeId: "n4"}, "raft_address", "HOST:PORT"},
	{"member no port", &pb.AddMemberRequest{NodeId: "n4", RaftAddress: "host"}, "raft_address", "HOST:PORT"},
	{"member port 65536", &pb.AddMemberRequest{NodeId: "n4", RaftAddress: "host:65536"}, "raft_address", "1 to 65535"},
	{
		"member address 262", &pb.AddMemberRequest{NodeId: "n4", RaftAddress: text(260) + ":1"}, "raft_address",
		"limit is 261 bytes",
	},
	{"remove no id", &pb.RemoveMemberRequest{}, "node_id", "empty"},
	{"promote no id", &pb.PromoteMemberRequest{}, "node_id", "empty"},
	{"transfer to anyone", &pb.TransferLeadershipRequest{}, "", ""},
	{"transfer id 129", &pb.TransferLeadershipRequest{NodeId: text(129)}, "node_id", "limit is 128 bytes"},
}
