package gateway

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

// lateStream hands over nothing before a time, which is in Unix nanoseconds.
type lateStream struct {
	grpc.ClientStream
	until *atomic.Int64
}

func (s lateStream) RecvMsg(m any) error {
	err := s.ClientStream.RecvMsg(m)
	time.Sleep(time.Until(time.Unix(0, s.until.Load())))
	return err
}

// withLateStreams replaces the gateway. The result holds up its streams for a while, but not its other calls.
func (w *tokenWorld) withLateStreams() (hold func(time.Duration)) {
	var until atomic.Int64
	open := func(ctx context.Context, desc *grpc.StreamDesc, conn *grpc.ClientConn, method string,
		streamer grpc.Streamer, options ...grpc.CallOption,
	) (grpc.ClientStream, error) {
		stream, err := streamer(ctx, desc, conn, method, options...)
		return lateStream{stream, &until}, err
	}
	w.site = w.gateway(func(o *Options) {
		o.DialOptions = append(o.DialOptions, grpc.WithChainStreamInterceptor(open))
	})
	return func(d time.Duration) { until.Store(time.Now().Add(d).UnixNano()) }
}

func TestNoCountPassesARemoval(t *testing.T) {
	like := func(w *tokenWorld, user string) { w.post(user, "react/1/a") }
	read := func(w *tokenWorld, user string) {
		must.Get(w.sdk.Ack(within(w.t), tidemark.ReaderID(user), client.AckItem{Timeline: "conv/1", Read: 1}))
	}
	bubble.Run(t, func(t *testing.T) {
		for _, c := range []struct {
			act   func(w *tokenWorld, user string)
			tick  time.Duration
			count string
		}{{like, reactionTick, "reacted 1:a=2"}, {read, countsTick, "receipt_counts 1 by 2"}} {
			w := quietGroup(t, 40)
			hold := w.withLateStreams()
			ann, bob := w.settled("ann", openQuietly, 1), w.settled("bob", openQuietly, 1)
			c.act(w, "u2")
			time.Sleep(c.tick / 2) // of virtual time. A count is due, and will see what follows
			hold(c.tick)
			w.expel("bob")
			c.act(w, "u3")
			time.Sleep(c.tick)
			bob.wants("ended PERMISSION_DENIED")
			if got := ann.story(); !strings.HasPrefix(got, c.count) {
				t.Errorf("ann got %q, want %q", got, c.count)
			}
		}
	})
}
