//go:build unix

package housekeeping

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/fsm"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
)

// BenchmarkTimers reports the CPU time of applying and flushing a post, and of its expiry, for 10,000 participants.
func BenchmarkTimers(b *testing.B) {
	for _, kind := range []string{"group", "channel"} {
		b.Run(kind, func(b *testing.B) {
			options := storetest.Options(b, vfs.NewMem())
			options.BlockCacheBytes = 256 << 20
			options.MemtableBytes = 128 << 20
			store, err := pebblestore.Open("store", options) // a check at the end would take longer than all else
			if err != nil {
				b.Fatal(err)
			}
			defer store.Close()
			n := newSoleNode(b, store)
			for part := range 10 {
				change := tidemark.ParticipantChange{Messenger: true, FanOut: new(kind == "group")}
				for i := range 1000 {
					change.Add = append(change.Add, tidemark.Join{User: tidemark.Principal(fmt.Sprint("u", part, "-", i))})
				}
				n.apply(fsm.SetParticipants{Timeline: "conv/1", Change: change}.Encode())
			}
			n.apply(setTimer("conv/1", 1))
			n.cpuOf(b, func(int) {})
			due := timeOf(n.now.Add(time.Second))
			post := n.cpuOf(b, func(i int) { n.apply(appendTo("conv/1", i)) })
			expiry := n.cpuOf(b, func(i int) {
				n.apply(fsm.Expire{Timeline: "conv/1", SeqID: tidemark.SeqID(i + 1), Due: due}.Encode())
			})
			if head, err := n.store.Head("conv/1"); err != nil || int(head.Last) != 2*b.N {
				b.Fatalf("the conversation ends at %d, %v", head.Last, err)
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(post, "ms/post")
			b.ReportMetric(expiry, "ms/expiry")
		})
	}
}

// cpuOf returns the milliseconds for each of b.N calls, with the flush after them.
func (n *soleNode) cpuOf(b *testing.B, do func(i int)) float64 {
	spent := func() int64 {
		var usage syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			b.Fatal(err)
		}
		return usage.Utime.Nano() + usage.Stime.Nano()
	}
	before := spent()
	for i := range b.N {
		do(i)
	}
	if err := n.store.Sync(); err != nil {
		b.Fatal(err)
	}
	return float64(spent()-before) / 1e6 / float64(b.N)
}
