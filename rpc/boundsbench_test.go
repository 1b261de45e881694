package rpc_test

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/pebblestore"
	"tidemark/testbed/rpctest"
)

// The long room has a hundred messages for each second.
const longRoomMessages, longRoomGap = 1_000_000, 10 * time.Millisecond

func longRoomID(n int) tidemark.MessageID {
	return tidemark.MessageID(fmt.Sprintf("%016x", uint64(n)*0x9e3779b97f4a7c15))
}

func longRoomTime(n int) time.Time { return time.Unix(1.7e9, 0).Add(time.Duration(n) * longRoomGap) }

// fillLongRoom puts the client times up to a second out of order. A wrong clock moves every tenth by some years.
func fillLongRoom(b *testing.B, c *client.Client, r *rand.Rand, wrongYears int) {
	drafts := make([]client.Draft, 1000)
	for n := 0; n < longRoomMessages; {
		for i := range drafts {
			stamp := longRoomTime(n).Add(-time.Duration(r.Int64N(int64(time.Second))))
			if n%10 == 0 {
				stamp = stamp.AddDate(wrongYears, 0, 0)
			}
			drafts[i] = client.Draft{
				Timeline: screenRoom, ID: longRoomID(n), Sender: fmt.Sprint("u", r.IntN(20)), ClientTime: stamp,
				Payload: fmt.Appendf(nil, "%0100x", r.Uint64()),
			}
			n++
		}
		if _, err := c.AppendBatch(b.Context(), drafts); err != nil {
			b.Fatal(err)
		}
	}
}

func withDefaultSizes(_ string, o *pebblestore.Options) {
	d := pebblestore.DefaultOptions()
	o.BlockCacheBytes, o.MemtableBytes, o.FilterBytes = d.BlockCacheBytes, d.MemtableBytes, d.FilterBytes
}

// BenchmarkReadsOfALongRoom reads pages of 50 at random places, in turns with the newest 50. It reports the time of each
// kind as a multiple of that.
func BenchmarkReadsOfALongRoom(b *testing.B) {
	reads := []struct {
		unit    string
		options func(n int) []client.ReadOption
	}{
		{"newest", func(int) []client.ReadOption { return []client.ReadOption{client.Newest(50)} }},
		{"around", func(n int) []client.ReadOption { return []client.ReadOption{client.Around(longRoomID(n))} }},
		{"after-time", func(n int) []client.ReadOption {
			return []client.ReadOption{client.FromClientTime(longRoomTime(n)), client.ToClientTime(longRoomTime(longRoomMessages))}
		}},
		{"before-time", func(n int) []client.ReadOption {
			return []client.ReadOption{client.Backward(), client.FromClientTime(longRoomTime(n)), client.ToClientTime(longRoomTime(0))}
		}},
	}
	for _, wrongYears := range []int{0, 3, -3} {
		b.Run(fmt.Sprint("wrong-years=", wrongYears), func(b *testing.B) {
			node := rpctest.Start(b, 1, rpctest.Options{Store: withDefaultSizes}).Leader()
			c, err := client.New([]string{node.Address})
			if err != nil {
				b.Fatal(err)
			}
			defer c.Close()
			r, took := rand.New(rand.NewPCG(1, 2)), make([]time.Duration, len(reads))
			fillLongRoom(b, c, r, wrongYears)
			for b.Loop() {
				for i, read := range reads {
					options := append(read.options(1000+r.IntN(longRoomMessages-2000)), client.Limit(50))
					start := time.Now()
					if page, err := c.Read(b.Context(), screenRoom, options...); err != nil || len(page.Messages) != 50 {
						b.Fatal(read.unit, page, err)
					}
					took[i] += time.Since(start)
				}
			}
			// The check of the store at the end would take far longer than the benchmark.
			if _, err := c.DeleteTimeline(b.Context(), screenRoom); err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(float64(took[0].Microseconds())/float64(b.N), "µs/newest")
			for i := 1; i < len(reads); i++ {
				b.ReportMetric(float64(took[i])/float64(took[0]), reads[i].unit+"/newest")
			}
		})
	}
}
