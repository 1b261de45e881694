//go:build e2e

package e2e

import (
	"fmt"
	"math"
	"testing"
)

// The benchmark of tails delivers everything on the leader and on a follower and prints its
// results. It rejects options that it cannot run.
func TestBenchTail(t *testing.T) {
	t.Parallel()
	var report struct {
		Nodes []struct {
			Leads    bool    `json:"leads"`
			CatchUp  float64 `json:"catch_up_messages_per_second"`
			Delivery struct {
				Count int `json:"count"`
			} `json:"reply_to_delivery"`
		} `json:"nodes"`
	}
	measured := tidemark(t, "", "bench", "tail", "--local", "3", "--subscriptions", "500", "--rate", "200", "--duration", "1s", "--backlog", "1000", "-o", "json")
	if measured.status != 0 {
		t.Fatalf("exit status %d\n%s", measured.status, measured.stderr)
	}
	parse(t, measured.stdout, &report)
	if len(report.Nodes) != 2 || !report.Nodes[0].Leads || report.Nodes[1].Leads {
		t.Fatalf("measured %+v", report.Nodes)
	}
	for _, node := range report.Nodes {
		if node.Delivery.Count != 200 || node.CatchUp <= 0 {
			t.Errorf("measured %+v", node)
		}
	}
	wantFailure(t, tidemark(t, "", "bench", "tail", "--subscriptions", "100001", "--endpoints", "127.0.0.1:1"), 1, "subscriptions must be 1 to 100000")
	wantFailure(t, tidemark(t, "", "bench", "tail", "--local", "3", "--http", "127.0.0.1:1"), 2, "--local goes without")
}

// tidemark bench read measures every combination as many times as asked.
func TestBenchRead(t *testing.T) {
	measured := tidemark(t, "", "bench", "read", "--local", "3", "--callers", "4", "--timelines", "5", "--messages", "30", "--page", "10", "--warmup", "50ms", "--duration", "500ms", "--repeats", "2", "-o", "json")
	if measured.status != 0 {
		t.Fatalf("%+v", measured)
	}
	var report struct {
		Runs []struct {
			Mode     string  `json:"mode"`
			Level    string  `json:"level"`
			Role     string  `json:"role"`
			Calls    int64   `json:"calls"`
			Messages float64 `json:"messages_per_second"`
			Repeat   int     `json:"repeat"`
		} `json:"runs"`
	}
	parse(t, measured.stdout, &report)
	seen := map[string]bool{}
	for _, r := range report.Runs {
		seen[fmt.Sprint(r.Mode, r.Level, r.Role, r.Repeat)] = true
		if r.Calls == 0 || r.Messages <= 0 {
			t.Errorf("%+v", r)
		}
	}
	if len(report.Runs) != 2*3*3*2 || len(seen) != 2*3*3*2 {
		t.Errorf("%v", seen)
	}
	wantFailure(t, tidemark(t, "", "bench", "read", "--levels", "best", "--endpoints", "127.0.0.1:1"), 1, "levels must be of")
}

// serverUse is what a benchmark reports about the nodes' resource usage.
type serverUse struct {
	Per       string  `json:"per"`
	Processor int64   `json:"processor_ns"`
	Written   float64 `json:"written_bytes"`
	Syncs     float64 `json:"fsyncs"`
	Memory    int64   `json:"resident_bytes_of_largest_node"`
}

// tidemark bench append measures each way of appending, and prints no rate if calls fail.
func TestBenchAppend(t *testing.T) {
	measured := tidemark(t, "", "bench", "append", "--local", "3", "--callers", "8", "--timelines", "10", "--batch", "5", "--warmup", "200ms", "--duration", "2s", "-o", "json")
	if measured.status != 0 {
		t.Fatalf("%+v", measured)
	}
	var report struct {
		Runs []struct {
			Mode     string  `json:"mode"`
			Calls    int64   `json:"calls"`
			Messages float64 `json:"messages_per_second"`
			Latency  struct {
				P50 int64 `json:"p50_ns"`
			} `json:"latency"`
			Servers serverUse `json:"servers"`
		} `json:"runs"`
	}
	parse(t, measured.stdout, &report)
	if len(report.Runs) != 5 {
		t.Fatalf("%s", measured.stdout)
	}
	for i, mode := range []string{"sdk", "unary", "stream", "batch", "http"} {
		r := report.Runs[i]
		if r.Mode != mode || r.Calls == 0 || r.Messages <= 0 || r.Latency.P50 <= 0 {
			t.Errorf("%+v", r)
		}
		// Each of the three nodes writes each message of 256 bytes at least to its log. Several
		// share an fsync.
		if u := r.Servers; u.Per != "message" || u.Processor <= 0 || u.Memory <= 0 || u.Written < 3*256 || u.Syncs <= 0 || u.Syncs > 4 {
			t.Errorf("%s: %+v", mode, u)
		}
	}
	wantFailure(t, tidemark(t, "", "bench", "append", "--modes", "pigeon", "--endpoints", "127.0.0.1:1"), 1, "modes must be of")
	wantFailure(t, tidemark(t, "", "bench", "append", "--callers", "0", "--endpoints", "127.0.0.1:1"), 1, "callers must be 1 to")
	wantFailure(t, tidemark(t, "", "bench", "append", "--repeats", "101", "--endpoints", "127.0.0.1:1"), 1, "repeats must be 1 to 100")
}

// The benchmark of fan-out reaches every inbox and reports how much the log grows, which does not
// depend on the number of inboxes. The nodes' counters are read a moment after the period begins, so the period must
// be much longer than that moment, and no other test may prolong it.
func TestBenchFanOut(t *testing.T) {
	var report struct {
		Sets []struct {
			Inboxes  int     `json:"inboxes"`
			Entries  float64 `json:"entries_per_second"`
			LogBytes float64 `json:"log_bytes_per_message"`
			Singles  float64 `json:"single_appends_per_second"`
		} `json:"sets"`
	}
	measured := tidemark(t, "", "bench", "fanout", "--local", "3", "--sets", "5,200", "--callers", "2", "--warmup", "100ms", "--duration", "4s", "-o", "json")
	if measured.status != 0 {
		t.Fatalf("exit status %d\n%s", measured.status, measured.stderr)
	}
	parse(t, measured.stdout, &report)
	if len(report.Sets) != 2 || report.Sets[1].Inboxes != 200 {
		t.Fatalf("measured %+v", report.Sets)
	}
	for _, set := range report.Sets {
		if set.Entries <= 0 || set.Singles <= 0 || set.LogBytes < 256 || set.LogBytes > 1000 {
			t.Errorf("measured %+v", set)
		}
	}
	wantFailure(t, tidemark(t, "", "bench", "fanout", "--sets", "10001", "--endpoints", "127.0.0.1:1"), 1, "sets must be 1 to 10000")
}

// benchRun is what every run reports.
type benchRun struct {
	Level   string `json:"level"`
	Role    string `json:"role"`
	Calls   int64  `json:"calls"`
	Seconds []int  `json:"calls_by_second"`
	Latency struct {
		P50   int64   `json:"p50_ns"`
		Curve []int64 `json:"curve_ns"`
	} `json:"latency"`
	Servers serverUse `json:"servers"`
}

// wantRun fails the test unless calls were made and each kind of resource usage is above zero.
func wantRun(t *testing.T, r benchRun, per string) {
	t.Helper()
	if r.Calls == 0 || len(r.Seconds) == 0 || r.Latency.P50 <= 0 || len(r.Latency.Curve) == 0 {
		t.Errorf("%+v", r)
	}
	if r.Servers.Per != per || r.Servers.Processor <= 0 || r.Servers.Memory <= 0 {
		t.Errorf("%+v", r.Servers)
	}
}

// The benchmark of syncs measures each consistency on a leader and a follower; every answer has all
// the news.
func TestBenchSync(t *testing.T) {
	measured := tidemark(t, "", "bench", "sync", "--local", "3", "--callers", "4", "--timelines", "50", "--messages", "10", "--positions", "30", "--changed", "7", "--news", "3",
		"--levels", "linearizable,local", "--warmup", "50ms", "--duration", "500ms", "-o", "json")
	if measured.status != 0 {
		t.Fatalf("%+v", measured)
	}
	var report struct {
		Runs []struct {
			benchRun
			Syncs    float64 `json:"calls_per_second"`
			Messages float64 `json:"messages_per_second"`
		} `json:"runs"`
	}
	parse(t, measured.stdout, &report)
	if len(report.Runs) != 4 {
		t.Fatalf("%s", measured.stdout)
	}
	for i, want := range []string{"linearizable leader", "linearizable follower", "local leader", "local follower"} {
		r := report.Runs[i]
		wantRun(t, r.benchRun, "sync")
		if r.Level+" "+r.Role != want || math.Abs(r.Messages-21*r.Syncs) > 1 {
			t.Errorf("%s: %+v", want, r)
		}
	}
	for _, wrong := range [][2]string{
		{"--positions=5001", "positions must be 1 to 5000"}, {"--changed=501", "changed must be 0 to 500"}, {"--news=21", "news must be 1 to 20"},
		{"--payload=100000", "news must fit into one answer"}, {"--levels=best", "levels must be of"}, {"--timelines=0", "timelines must be 1 to"},
	} {
		wantFailure(t, tidemark(t, "", "bench", "sync", wrong[0], "--endpoints", "127.0.0.1:1"), 1, wrong[1])
	}
}

// The benchmark of acknowledgements moves cursors, in an open loop at the requested rate.
func TestBenchAck(t *testing.T) {
	measured := tidemark(t, "", "bench", "ack", "--local", "3", "--callers", "8", "--timelines", "20", "--messages", "5", "--readers", "10", "--items", "3",
		"--rate", "100", "--repeats", "2", "--warmup", "100ms", "--duration", "1s", "-o", "json")
	if measured.status != 0 {
		t.Fatalf("%+v", measured)
	}
	var report struct {
		Rate float64 `json:"rate"`
		Runs []struct {
			benchRun
			Cursors float64 `json:"cursors_per_second"`
		} `json:"runs"`
	}
	parse(t, measured.stdout, &report)
	if len(report.Runs) != 2 || report.Rate != 100 {
		t.Fatalf("%s", measured.stdout)
	}
	for _, r := range report.Runs {
		wantRun(t, r.benchRun, "cursor")
		// All calls that should start in the measured second, and those that were in flight before
		// it.
		if r.Calls < 100 || r.Calls > 110 || r.Cursors <= 0 || r.Servers.Syncs <= 0 {
			t.Errorf("%+v", r)
		}
	}
	for _, wrong := range [][2]string{
		{"--items=1001", "items must be 1 to 1000"}, {"--readers=10001", "readers must be 1 to 10000"}, {"--rate=-1", "rate must be 0 to"}, {"--duration=1ms", "duration must be 100ms to"},
	} {
		wantFailure(t, tidemark(t, "", "bench", "ack", wrong[0], "--endpoints", "127.0.0.1:1"), 1, wrong[1])
	}
}

// The benchmark of a day makes all kinds of calls and measures each kind.
func TestBenchMixed(t *testing.T) {
	measured := tidemark(t, "", "bench", "mixed", "--local", "3", "--callers", "8", "--users", "100", "--history", "2",
		"--mix", "direct=30,group=20,read=20,ack=20,sync=10", "--warmup", "50ms", "--duration", "700ms", "-o", "json")
	if measured.status != 0 {
		t.Fatalf("%+v", measured)
	}
	var report struct {
		Direct int `json:"direct_conversations"`
		Groups int `json:"groups"`
		Runs   []struct {
			benchRun
			Kinds []struct {
				Kind  string  `json:"kind"`
				Calls int64   `json:"calls"`
				Items float64 `json:"items_per_second"`
			} `json:"kinds"`
		} `json:"runs"`
	}
	parse(t, measured.stdout, &report)
	if len(report.Runs) != 1 || report.Direct != 500 || report.Groups != 20 {
		t.Fatalf("%s", measured.stdout)
	}
	r := report.Runs[0]
	wantRun(t, r.benchRun, "operation")
	calls, kinds := int64(0), ""
	for _, k := range r.Kinds {
		calls, kinds = calls+k.Calls, kinds+k.Kind+" "
		if k.Items <= 0 && k.Kind != "sync" { // nothing may be new to a device
			t.Errorf("%+v", k)
		}
	}
	if calls != r.Calls || kinds != "direct group read ack sync " {
		t.Errorf("%d of %d calls are of kinds: %s", calls, r.Calls, kinds)
	}
	for _, wrong := range [][2]string{
		{"--users=9", "users must be 10 to 1000000"}, {"--history=0", "history must be 1 to"}, {"--mix=read=99", "mix must be 100 together"}, {"--mix=write=100", "mix must be of"},
	} {
		wantFailure(t, tidemark(t, "", "bench", "mixed", wrong[0], "--endpoints", "127.0.0.1:1"), 1, wrong[1])
	}
	// No node answers, and the benchmark reports that soon.
	wantFailure(t, tidemark(t, "", "bench", "mixed", "--users", "10", "--timeout", "300ms", "--endpoints", "127.0.0.1:1"), 1, "make the groups")
}
