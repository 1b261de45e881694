package gateway

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/multiplex"
	"tidemark/internal/raftlog"
	"tidemark/rpc"
	"tidemark/rpc/service"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

// nodeWork counts what the services of a cluster ask of their nodes.
type nodeWork struct {
	singles, groups, commands, readIndexes atomic.Int64
	// held, if set, holds single proposals until it is closed. mute drops the outcomes of groups.
	held atomic.Pointer[chan struct{}]
	mute atomic.Bool
}

func (n *nodeWork) watch(_ string, o *rpc.Options) { o.Node = countingNode{o.Node, n} }

func (n *nodeWork) take() string {
	return fmt.Sprintf("%d alone, %d commands in %d groups", n.singles.Swap(0), n.commands.Swap(0), n.groups.Swap(0))
}

type countingNode struct {
	service.Node
	*nodeWork
}

func (n countingNode) ReadIndex(ctx context.Context) (uint64, error) {
	n.readIndexes.Add(1)
	return n.Node.ReadIndex(ctx)
}

func (n countingNode) Propose(ctx context.Context, command []byte) (raftlog.Proposal, error) {
	n.singles.Add(1)
	if held := n.held.Load(); held != nil {
		<-*held
	}
	return n.Node.Propose(ctx, command)
}

func (n countingNode) NewPipeline() raftlog.Pipeline { return n }

func (n countingNode) ProposeAsync(group ...[]byte) raftlog.Pending {
	n.groups.Add(1)
	n.commands.Add(int64(len(group)))
	pending := n.Node.NewPipeline().ProposeAsync(group...)
	if n.mute.CompareAndSwap(true, false) {
		return mutedGroup{pending}
	}
	return pending
}

type mutedGroup struct{ raftlog.Pending }

func (mutedGroup) Wait(ctx context.Context) (raftlog.Proposal, error) {
	<-ctx.Done()
	return raftlog.Proposal{}, tidemark.ErrOutcomeUnknown
}

// batchWorld has 40 users in the conversation conv/0, and the first 20 also in conv/small. Each has a message.
type batchWorld struct {
	*tokenWorld
	work  nodeWork
	users []*session
}

func newBatchWorld(t *testing.T, nodes int, server func(*rpc.Options)) *batchWorld {
	w := &batchWorld{}
	w.tokenWorld = newTokenWorld(t, nodes, func(id string, o *rpc.Options) {
		if w.work.watch(id, o); server != nil {
			server(o)
		}
	})
	var joins []tidemark.Join
	for _, c := range w.chatters(40, 40) {
		w.users = append(w.users, w.site.sessionsOf(c.name)[0])
		joins = append(joins, tidemark.Join{User: tidemark.Principal(c.name)})
	}
	w.invite("conv/small", joins[:20]...)
	w.want("OK OK", w.message(0, "conv/0", "first"), w.message(0, "conv/small", "first"))
	time.Sleep(time.Second)
	w.work.take()
	w.calls.Store(0)
	return w
}

func (w *batchWorld) message(user int, timeline, id string) *batchedWrite {
	s := w.users[user]
	request := &pb.AppendRequest{Timeline: timeline, MessageId: id, Sender: s.user}
	return &batchedWrite{session: s, token: s.credentials.currentToken(), append: request}
}

func (w *batchWorld) mark(user int, read uint64, timelines ...string) *batchedWrite {
	s := w.users[user]
	request := &pb.AckRequest{Reader: s.user, PartialSuccess: len(timelines) > 1}
	for _, timeline := range timelines {
		request.Items = append(request.Items, &pb.AckItem{Timeline: timeline, ReadSeqId: &read})
	}
	return &batchedWrite{session: s, token: s.credentials.currentToken(), ack: request}
}

func reasonOrOK(err error) string {
	if err == nil {
		return "OK"
	}
	return itemError(err).GetReason()
}

// write starts writes, and waits for all of them.
func (w *batchWorld) write(writes ...*batchedWrite) (replies []proto.Message, reasons []string) {
	replies, reasons = make([]proto.Message, len(writes)), make([]string, len(writes))
	var open sync.WaitGroup
	open.Add(len(writes))
	for i, write := range writes {
		write.done = func(reply proto.Message, err error) {
			replies[i], reasons[i] = reply, reasonOrOK(err)
			open.Done()
		}
		w.site.cluster.start(write)
	}
	open.Wait()
	return replies, reasons
}

func (w *batchWorld) want(reasons string, writes ...*batchedWrite) []proto.Message {
	w.t.Helper()
	replies, got := w.write(writes...)
	if fmt.Sprint(got) != "["+reasons+"]" {
		w.t.Errorf("got %v, want %s", got, reasons)
	}
	return replies
}

func (w *batchWorld) wantNothingHeld() {
	w.t.Helper()
	c := w.site.cluster
	eventually(w.t, "all places are free", func() bool {
		calls, _, bytes := w.Leader().Server.Service().InFlight()
		return calls == 0 && bytes == 0 && c.calls.admitted.Used() == 0 && c.calls.underWay.Used() == 0 &&
			c.conversations.writing.Used() == 0 && c.conversations.senders.Used() == 0 &&
			c.crowd.marks.Begun()+c.crowd.marks.Waiting() == 0
	})
}

func TestTheWritesOfAFrameAreOneGroup(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const want = "0 alone, 2 commands in 1 groups"
		w := newBatchWorld(t, 3, nil)
		var writes []*batchedWrite
		for user := range w.users {
			writes = append(writes, w.mark(user, 1, "conv/0"))
			writes[user].history = w.sdk.Position().History
		}
		writes[0].lean = true
		began := time.Now()
		replies, reasons := w.write(append(writes, w.message(1, "conv/small", "m"))...)
		if got := w.work.take(); got != want || w.calls.Load() > 0 || time.Since(began) >= multiplex.Patience ||
			!slices.Equal(slices.Compact(reasons), []string{"OK"}) {
			t.Fatalf("%s and %d own calls after %v: %v", got, w.calls.Load(), time.Since(began), reasons)
		}
		if lean := replies[0].(*pb.AckResponse); len(lean.GetCursors()) > 0 || len(lean.GetPosition()) == 0 {
			t.Errorf("the lean reply is %v", lean)
		}
		for user := 1; user < len(w.users); user++ {
			if c := replies[user].(*pb.AckResponse).GetCursors()[0]; c.GetReader() != w.users[user].user {
				t.Errorf("user %d got %v", user, c)
			}
		}
		w.wantNothingHeld()
	})
}

func withoutStreams(o *rpc.Options) { o.ServerOptions = []grpc.ServerOption{grpc.EmptyServerOption{}} }

var nodeKinds = map[string]func(*rpc.Options){"on the stream": nil, "by own calls": withoutStreams}

func TestEachWriteOfAFrameIsJudgedAlone(t *testing.T) {
	for name, server := range nodeKinds {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := newBatchWorld(t, 1, server)
			posing, forged, newer := w.mark(1, 1, "conv/0"), w.mark(2, 1, "conv/0"), w.mark(3, 1, "conv/0")
			posing.ack.Reader = "u2"
			forged.token += "x"
			newer.ack.Items[0].ProtoReflect().SetUnknown([]byte{0x78, 1})
			replies := w.want("OK PERMISSION_DENIED UNAUTHENTICATED INVALID_ARGUMENT INVALID_ARGUMENT OK OK OK",
				w.mark(0, 1, "conv/0"), posing, forged, newer, w.mark(4, 99, "conv/0"),
				w.mark(30, 1, "conv/0", "conv/small", "inbox/u0", ""), w.mark(5, 1, "inbox/u0", "inbox/u1"),
				w.message(6, "conv/small", "m"))
			partial, none := replies[5].(*pb.AckResponse), replies[6].(*pb.AckResponse)
			if len(partial.GetFailed()) != 3 || len(partial.GetCursors()) != 1 || len(none.GetFailed()) != 2 {
				t.Errorf("got %v and %v", partial, none)
			}

			restored := []*batchedWrite{w.mark(1, 1, "conv/0"), w.message(2, "conv/small", "a"), w.message(3, "conv/0", "b")}
			for _, write := range restored {
				write.history = w.sdk.Position().History
				write.history.Epoch++
			}
			w.want("HISTORY_CHANGED HISTORY_CHANGED HISTORY_CHANGED", restored...)
			must.Get(w.sdk.Access().RevokePrincipal(within(t), "u6"))
			replies = w.want("UNAUTHENTICATED PERMISSION_DENIED INVALID_ARGUMENT MESSAGE_ID_CONFLICT OK",
				w.message(6, "conv/small", "c"), w.message(30, "conv/small", "d"), w.message(7, "conv/small", ""),
				w.message(8, "conv/small", "m"), w.message(9, "conv/small", "e"))
			if last := replies[4].(*pb.AppendResponse); last.GetSeqId() != 3 {
				t.Errorf("after the refusals comes %v", last)
			}
			w.wantNothingHeld()
		})
	}
}

func TestMoreWritesThanAGroupOrTheLimitHolds(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newBatchWorld(t, 1, nil)
		for _, limit := range []int64{maxCallsUnderWay, minCallsUnderWay} {
			w.site.cluster.calls.underWay.Resize(limit)
			var writes []*batchedWrite
			for n := range 400 {
				writes = append(writes, w.mark(n%40, 1, "conv/0"))
				if n < 20 {
					large := w.message(n, "conv/small", fmt.Sprint(limit, n))
					large.append.Payload = make([]byte, 30<<10)
					writes = append(writes, large)
				}
			}
			_, reasons := w.write(writes...)
			if !slices.Equal(slices.Compact(reasons), []string{"OK"}) || w.work.singles.Load() > 0 {
				t.Errorf("%s: %v", w.work.take(), reasons)
			}
		}
		w.wantNothingHeld()
	})
}

func TestAHeavyAppendHoldsUpNoOtherWriteOfItsFrame(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newBatchWorld(t, 1, nil)
		turn := make(chan struct{})
		w.work.held.Store(&turn)
		mark := w.mark(1, 1, "conv/0")
		mark.done = func(proto.Message, error) { close(turn) }
		began := time.Now()
		w.site.cluster.start(mark)
		w.want("OK", w.message(0, "conv/0", "to all"))
		if got := w.work.take(); got != "1 alone, 1 commands in 1 groups" || time.Since(began) >= multiplex.Patience {
			t.Errorf("%s after %v", got, time.Since(began))
		}
	})
}

func TestAFullDiskRefusesOnlyTheAppendsOfAFrame(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		var full atomic.Bool
		w := newBatchWorld(t, 1, func(o *rpc.Options) {
			o.Full = func() error { return map[bool]error{true: tidemark.ErrDiskFull}[full.Load()] }
		})
		full.Store(true)
		w.want("OK DISK_FULL", w.mark(1, 1, "conv/0"), w.message(0, "conv/small", "m"))
	})
}

func TestAWriteWithoutAnAnswerIsRetriedAndNeverCalledRefused(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newBatchWorld(t, 1, nil)
		w.work.mute.Store(true)
		began := time.Now()
		reply, _ := w.want("OK", w.message(0, "conv/small", "m"))[0].(*pb.AppendResponse)
		if !reply.GetDuplicate() || time.Since(began) > callTimeout/2 {
			t.Errorf("got %v after %v", reply, time.Since(began))
		}
		w.work.mute.Store(true)
		time.AfterFunc(time.Second, func() { must.Get(w.sdk.Access().RevokePrincipal(within(t), "u1")) })
		w.want("OUTCOME_UNKNOWN", w.message(1, "conv/small", "applied before the revocation"))
		w.wantNothingHeld()
	})
}

func TestWritesLeaveASilentNodeThatNoLongerLeads(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newBatchWorld(t, 3, nil)
		w.work.mute.Store(true)
		leader, began := w.Leader(), time.Now()
		time.AfterFunc(100*time.Millisecond, func() { must.Get(leader.Raft.TransferLeadership(within(t), "")) })
		if w.want("OK OK", w.mark(1, 1, "conv/0"), w.message(0, "conv/small", "m")); time.Since(began) > time.Second {
			t.Errorf("it took %v", time.Since(began))
		}
		w.wantNothingHeld()
	})
}

func TestAWriteEndsWithItsGateway(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newBatchWorld(t, 1, nil)
		w.work.mute.Store(true)
		write, ended := w.message(0, "conv/small", "m"), make(chan error, 1)
		write.done = func(_ proto.Message, err error) { ended <- err }
		w.site.cluster.start(write)
		eventually(t, "the write is proposed", func() bool { return !w.work.mute.Load() })
		w.site.cluster.close()
		if err := <-ended; !errors.Is(err, tidemark.ErrOutcomeUnknown) {
			t.Errorf("got %v", err)
		}
	})
}
