package switchboard

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"path"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// gateway is the other end of a stream. It reads only when a test says so.
type gateway struct {
	grpc.ServerStream
	requests  chan *pb.AttachRequest
	responses chan *pb.AttachResponse
	ended     chan error
	gone      <-chan struct{}
}

func (g *gateway) Recv() (*pb.AttachRequest, error) {
	select {
	case request := <-g.requests:
		return request, nil
	case <-g.gone:
		return nil, context.Canceled
	}
}

func (g *gateway) Send(response *pb.AttachResponse) error {
	select {
	case g.responses <- response:
		return nil
	case <-g.gone:
		return context.Canceled
	}
}

// attach attaches a gateway that may hear of everything but the timeline and the user "secret".
func attach(t *testing.T, b *Board, first *pb.AttachRequest) *gateway {
	ctx, cancel := context.WithCancel(t.Context())
	g := &gateway{
		requests: make(chan *pb.AttachRequest), responses: make(chan *pb.AttachResponse), ended: make(chan error, 1),
		gone: ctx.Done(),
	}
	go func() {
		defer cancel()
		g.ended <- b.Serve(ctx, g, func(_ tidemark.Verbs, id tidemark.TimelineID) bool { return path.Base(string(id)) != "secret" })
	}()
	<-g.responses
	first.Gateway, first.MaxDevices, first.Instance = "g", 2, cmp.Or(first.Instance, rand.Uint64())
	g.requests <- first
	synctest.Wait()
	return g
}

// heard returns all that waits for the gateway.
func (g *gateway) heard() *pb.AttachResponse {
	all := &pb.AttachResponse{}
	for synctest.Wait(); ; synctest.Wait() {
		select {
		case r := <-g.responses:
			all.Signals, all.Receipts = append(all.Signals, r.Signals...), append(all.Receipts, r.Receipts...)
			all.Presence, all.Evictions = append(all.Presence, r.Presence...), append(all.Evictions, r.Evictions...)
			all.Blocks = append(all.Blocks, r.Blocks...)
			all.Returned = append(all.Returned, r.Returned...)
		default:
			return all
		}
	}
}

func bobAt(device string, began int64) *pb.AttachRequest {
	return &pb.AttachRequest{Sessions: []*pb.SessionChange{{Id: 1, User: "bob", Device: device, BeganMicros: began}}}
}

func TestASessionThatIsReportedLateStaysTheOlderOne(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := New(0)
		newer, older := attach(t, b, bobAt("phone", 20)), attach(t, b, bobAt("phone", 10))
		if out := older.heard().GetEvictions(); len(out) != 1 || !out[0].GetReplaced() {
			t.Errorf("evicted: %v", out)
		}
		if out := newer.heard().GetEvictions(); len(out) > 0 {
			t.Errorf("evicted: %v", out)
		}
	})
}

func TestAGatewayThatAttachesAgainKeepsItsSessions(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b, before, again := New(0), bobAt("phone", 20), bobAt("phone", 19)
		before.Instance, again.Instance = 7, 7
		old, g := attach(t, b, before), attach(t, b, again)
		if out := g.heard().GetEvictions(); len(out) > 0 || len(old.ended) == 0 || len(b.users["bob"]) != 1 {
			t.Errorf("evicted: %v; sessions: %v", out, b.users)
		}
	})
}

func TestAGatewayThatLeavesOutFieldsHarmsNoSession(t *testing.T) {
	t.Parallel()
	b := New(0)
	err := b.introduce(&line{}, &pb.AttachRequest{Gateway: "g", Instance: 7})
	if err == nil || !strings.Contains(err.Error(), "max_devices") {
		t.Errorf("without max_devices, which would evict every session: %v", err)
	}
	err = b.introduce(&line{}, &pb.AttachRequest{Gateway: "g", MaxDevices: 2})
	if err == nil || !strings.Contains(err.Error(), "instance") {
		t.Errorf("without instance, by which gateways would replace each other: %v", err)
	}
}

func TestSessionsWithoutANameAreEvictedFirst(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b, leftover := New(0), bobAt("1f3a", 20)
		leftover.Sessions[0].Unnamed = true
		phone, stream := attach(t, b, bobAt("phone", 10)), attach(t, b, leftover)
		attach(t, b, bobAt("laptop", 30))
		if len(phone.heard().GetEvictions()) > 0 || len(stream.heard().GetEvictions()) != 1 {
			t.Errorf("left: %v", b.users)
		}
	})
}

func TestASilentGatewayTakesItsUsersAlong(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b, began := New(0), time.Now()
		g := attach(t, b, bobAt("phone", 0))
		if err := <-g.ended; !errors.Is(err, context.DeadlineExceeded) || time.Since(began) != maxSilence {
			t.Errorf("ended with %v after %v", err, time.Since(began))
		}
		if len(b.users)+len(b.lines) > 0 {
			t.Errorf("left: %v, %v", b.users, b.lines)
		}
	})
}

func TestANewLeaderCallsNobodyOfflineAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := New(time.Second)
		b.SetLeading(true)
		g := attach(t, b, &pb.AttachRequest{Watches: []*pb.WatchChange{{Timeline: "presence/bob"}}})
		if told := g.heard().GetPresence(); len(told) > 0 || b.Presence(nil).GetComplete() {
			t.Errorf("told %v", told)
		}
		time.Sleep(heartbeat)
		if told := g.heard().GetPresence(); len(told) != 1 || !b.Presence(nil).GetComplete() {
			t.Errorf("told %v", told)
		}
	})
}

func TestAGatewayGetsWhatItMayHearAndHasRoomFor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := New(0)
		g := attach(t, b, bobAt("phone", 0))
		b.Acked(&tidemark.Cursor{Timeline: "secret", Reader: "bob"}, Ack{OfUser: true})
		signal := &pb.SignalRequest{Timelines: []string{"secret", "open"}, Payload: make([]byte, 1<<10)}
		passed := 0
		for range 10_000 {
			passed += int(b.Signal(signal))
		}
		heard := g.heard()
		if n := len(heard.GetSignals()); n != passed || n > 2*maxWaitingBytes>>10 || len(heard.GetReceipts()) > 0 {
			t.Errorf("%d signals of %d, and the receipts %v", n, passed, heard.GetReceipts())
		}
		if got := heard.GetSignals()[0].GetTimelines(); len(got) != 1 || signal.GetTimelines()[0] != "secret" {
			t.Errorf("heard of %v, of %v", got, signal.GetTimelines())
		}
	})
}
