//go:build e2e

package e2e

import (
	"fmt"
	"sync"
	"testing"
	"time"

	tm "tidemark"
	"tidemark/client"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/measure"
	"tidemark/testbed/must"
)

// BenchmarkExpiry compares the CPU time of three nodes for a direct message with its expiry, and for a lasting one.
// Nobody reads or acknowledges them. The purge of the files comes later, and is not included.
func BenchmarkExpiry(b *testing.B) {
	const senders, conversations, each = 50, 2000, 20
	cluster, ctx := must.Get(localcluster.New(program, b.TempDir(), 3, 0)), b.Context()
	b.Cleanup(func() {
		if err := cluster.KillAll(); err != nil {
			b.Error(err)
		}
	})
	if err := cluster.Start(ctx); err != nil {
		b.Fatal(err)
	}
	c := must.Get(client.New(cluster.Endpoints()))
	defer c.Close()
	everywhere := func(do func(tm.TimelineID, tm.Principal)) {
		var running sync.WaitGroup
		for sender := range senders {
			running.Go(func() {
				for i := sender; i < conversations; i += senders {
					do(tm.TimelineID(fmt.Sprint("conv/", i)), tm.Principal(fmt.Sprint("user", i)))
				}
			})
		}
		running.Wait()
	}
	everywhere(func(id tm.TimelineID, user tm.Principal) {
		pair := []tm.Join{{User: user}, {User: user + "b"}}
		must.Get(c.SetParticipants(ctx, id, tm.ParticipantChange{Add: pair, Direct: new(true), Messenger: true}))
	})
	cpu := func() (seconds float64) {
		for _, node := range cluster.Nodes {
			metrics := must.Get(new(measure.Target).ReadMetrics(ctx, node.HTTPListen))
			seconds += must.Get(metrics.Value("process_cpu_seconds_total"))
		}
		return seconds
	}
	var spent [2]float64
	var last tm.SeqID
	for b.Loop() {
		for timed := range spent {
			spent[timed] -= cpu()
			timer := tm.Timer{Given: true, Seconds: uint32(2 * timed)}
			for range each {
				everywhere(func(id tm.TimelineID, user tm.Principal) {
					must.Get(c.Append(ctx, client.Draft{Timeline: id, Sender: string(user), Payload: make([]byte, 100), Timer: timer}))
				})
			}
			last += each * tm.SeqID(1+timed)
			everywhere(func(id tm.TimelineID, _ tm.Principal) {
				for polls := time.Tick(time.Second); must.Get(c.Timeline(ctx, id)).Last < last; {
					<-polls
				}
			})
			spent[timed] += cpu()
		}
	}
	b.ReportMetric(spent[0]*1e6/float64(b.N*conversations*each), "µs/lasting")
	b.ReportMetric(spent[1]/spent[0], "ratio")
}
