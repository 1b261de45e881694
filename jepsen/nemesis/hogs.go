//go:build linux

package nemesis

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
	"tidemark/jepsen/host"
	pb "tidemark/rpc/tidemarkv1"
)

// The names of the nemeses that take CPU time or memory from a node.
const (
	Starve     = "starve"
	SlowReader = "slow-reader"
)

// hogs has a lane of its own, so that a majority comes to need the node that is short of something.
func hogs() []Nemesis {
	return []Nemesis{
		{Name: Starve, Lane: Hogs, What: "one follower runs for only a fifth of the time", Inject: onLeader(starve)},
		{
			Name: SlowReader, Lane: Hogs, Inject: readSlowly,
			What: "a client asks one node for a GB of pages at once, and reads its connection slowly",
		},
	}
}

// hogging runs a harm for longer than the brake on writers needs for all its steps.
func hogging(ctx context.Context, w *World, do func(context.Context)) (heal func() error) {
	ctx, cancel := context.WithTimeout(ctx, between(w, 8*time.Second, 16*time.Second))
	var group sync.WaitGroup
	group.Go(func() { do(ctx) })
	return func() error {
		defer cancel()
		group.Wait()
		return nil
	}
}

func starve(ctx context.Context, w *World, leader host.Node) (Harm, error) {
	followers := slices.DeleteFunc(w.Cluster.Nodes(), func(n host.Node) bool { return n == leader })
	if len(followers) == 0 {
		return Harm{}, errNothingToDo
	}
	victim := shuffled(followers, w.Rand)[0]
	return Harm{
		Target: string(victim.ID()), Detail: "runs for a fifth of the time", Whole: without(w, victim.ID()),
		Heal: hogging(ctx, w, victim.Starve),
	}, nil
}

const (
	// slowTimeline has pageMessages of the largest size, about 2 MB, and slowCalls ask for them at a time.
	slowTimeline            = "nemesis/slow-reader"
	pageMessages, slowCalls = 8, 512
	// slowByte is the time for one byte of a link with 20 Mbit/s.
	slowByte = 400 * time.Nanosecond
)

// slowConn is the end of a slow link.
type slowConn struct{ net.Conn }

func (c slowConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	time.Sleep(time.Duration(n) * slowByte)
	return n, err
}

func readSlowly(ctx context.Context, w *World) (Harm, error) {
	victim := shuffled(w.Cluster.Nodes(), w.Rand)[0]
	if err := writePage(ctx, w); err != nil {
		return Harm{}, err
	}
	conn, err := w.Cluster.Credentials().Dial("passthrough:///"+victim.Endpoint(),
		grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := w.Cluster.Dial(ctx, address)
			return slowConn{conn}, err
		}))
	if err != nil {
		return Harm{}, err
	}
	read := func(ctx context.Context) {
		for ok := true; ok; ok = pause.For(ctx, time.Second) {
			// The node may refuse the call, and the link is too slow for the others to end.
			_, _ = pb.NewTimelineServiceClient(conn).Read(ctx,
				&pb.ReadRequest{Timeline: slowTimeline, Limit: pageMessages}, grpc.WaitForReady(true))
		}
	}
	wait := hogging(ctx, w, func(ctx context.Context) {
		var callers sync.WaitGroup
		for range slowCalls {
			callers.Go(func() { read(ctx) })
		}
		callers.Wait()
	})
	return Harm{
		Target: string(victim.ID()), Detail: "is read slowly", Whole: without(w),
		Heal: func() error { return errors.Join(wait(), conn.Close()) },
	}, nil
}

// writePage fills slowTimeline. The ids are always the same, so the messages are stored once.
func writePage(ctx context.Context, w *World) error {
	ctx, cancel := context.WithTimeout(ctx, operatorTimeout)
	defer cancel()
	for i := range pageMessages {
		if _, err := w.Operator.Append(ctx, client.Draft{
			Timeline: slowTimeline, ID: tidemark.MessageID(fmt.Sprint(i)), Sender: SlowReader,
			Payload: make([]byte, tidemark.MaxPayloadBytes),
		}); err != nil {
			return err
		}
	}
	return nil
}
