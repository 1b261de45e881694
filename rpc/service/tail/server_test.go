package tail

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
)

const (
	heartbeat = time.Minute
	recheck   = time.Second
	// mostSubscriptions is the limit of the node.
	mostSubscriptions = 3
)

// bench is a real store and state machine, and stands in for the rest of a node.
type bench struct {
	*fsm.Machine
	t      *testing.T
	store  *pebblestore.Store
	server *Server
	// committed is the index that the cluster has; the node may have applied less.
	committed   atomic.Uint64
	permissions atomic.Pointer[access.Permissions]
	sent        int
	// model hears of no commit. Its subscriptions read the store when their head differs from that in heads.
	model *Tails
	heads map[tidemark.TimelineID]tidemark.Head
	// reads counts the pages that were read from the store.
	reads     atomic.Int64
	withholds atomic.Bool
}

// onBench runs a test in virtual time.
func onBench(t *testing.T, test func(*testing.T, *bench)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := &bench{t: t, store: storetest.Open(t, nil)}
		tails := NewTails()
		b.store.WatchCommits(tails)
		b.model, b.heads = NewTails(), map[tidemark.TimelineID]tidemark.Head{}
		b.Machine = fsm.New(b.store, fsm.Options{})
		b.permissions.Store(access.Unrestricted)
		b.server = &Server{
			Tails: tails, Node: b, Store: b.store, Guard: b, Admission: b,
			Heartbeat: heartbeat, MaxSubscriptions: mostSubscriptions,
		}
		go b.server.Run(t.Context().Done())
		b.apply(fsm.RaiseLevel{Level: fsm.Level}.Encode())
		test(t, b)
	})
}

func (b *bench) ReadIndex(context.Context) (uint64, error)  { return b.committed.Load(), nil }
func (b *bench) Staleness() time.Duration                   { return 0 }
func (b *bench) Counted(_ context.Context, err error) error { return err }
func (b *bench) Rechecks() <-chan time.Time                 { return time.Tick(recheck) }
func (b *bench) RefuseSubscription(int64) error             { return tidemark.ErrOverloaded }
func (b *bench) Withholds() bool                            { return b.withholds.Load() }

func (b *bench) WaitPage(context.Context, int64) (func(), error) {
	b.reads.Add(1)
	return func() {}, nil
}

func (b *bench) Permissions(context.Context) (*access.Permissions, error) {
	return b.permissions.Load(), nil
}

func (b *bench) Sight(context.Context, *access.Permissions, tidemark.ReaderID) query.Sight {
	return b.store
}

func (b *bench) Binding(p *access.Permissions, _ tidemark.ReaderID, id tidemark.TimelineID) query.Binding {
	if p.On(id).Has(tidemark.VerbTail) {
		return query.Whole
	}
	return query.Never
}

func (b *bench) Authorize(_ context.Context, reader tidemark.ReaderID, id tidemark.TimelineID) error {
	if b.Binding(b.permissions.Load(), reader, id) == query.Never {
		return tidemark.ErrPermissionDenied
	}
	return nil
}

// allowOnly leaves the caller one timeline.
func (b *bench) allowOnly(timeline string) {
	grant := &tidemark.Grant{Subject: "alice", Verbs: tidemark.VerbTail, Scope: timeline}
	b.permissions.Store(access.NewRules(tidemark.AccessRecord{Grant: grant}).Permissions("alice"))
}

// apply applies the commands as one entry.
func (b *bench) apply(commands ...[]byte) {
	b.ApplyBatch([]raftlog.Entry{{
		Index: b.Applied().Index + 1, Term: 1, Kind: raftlog.EntryCommands,
		Data: fsm.AppendEntry(nil, time.Now(), commands),
	}})
	b.model.topicsMu.Lock()
	defer b.model.topicsMu.Unlock()
	for id, topic := range b.model.topics {
		if head, _ := b.store.Head(id); head != b.heads[id] {
			b.heads[id] = head
			for _, s := range topic.subscriptions {
				s.stream.enqueue(s)
				signal(s.stream.wake)
			}
		}
	}
}

func (b *bench) append(timeline tidemark.TimelineID, messages int) {
	var commands [][]byte
	for range messages {
		b.sent++
		draft := tidemark.Draft{Timeline: timeline, ID: tidemark.MessageID(fmt.Sprint(b.sent))}
		commands = append(commands, fsm.Append{Draft: draft}.Encode())
	}
	b.apply(commands...)
}

// follower is a TailClient. It notes events as text, such as "1:3-5" for messages 3 to 5 of the tag 1.
type follower struct {
	t        *testing.T
	ctx      context.Context
	cancel   context.CancelFunc
	requests chan TailRequest
	// responses has no buffer: a follower that does not look does not read.
	responses chan response
	ended     chan error
	// failure is the error of the last TailFailed, and status that of the last response.
	failure error
	status  TailStatus
}

type response struct {
	events []string
	// contents has each message in full, after its tag and the digest before it.
	contents []string
	failure  error
	status   TailStatus
}

func (b *bench) follow(first TailRequest) *follower { return b.followAt(b.server, first) }

func (b *bench) followAt(server *Server, first TailRequest) *follower {
	f := &follower{t: b.t, requests: make(chan TailRequest), responses: make(chan response), ended: make(chan error, 1)}
	f.ctx, f.cancel = context.WithCancel(b.t.Context())
	go func() { f.ended <- server.Serve(f.ctx, f) }()
	f.requests <- first
	return f
}

func subscribe(subscriptions ...TailSubscription) TailRequest {
	return TailRequest{Subscribe: subscriptions}
}

func (f *follower) Receive() (TailRequest, error) {
	select {
	case request, open := <-f.requests:
		if !open {
			return request, io.EOF
		}
		return request, nil
	case <-f.ctx.Done():
		return TailRequest{}, f.ctx.Err()
	}
}

func (f *follower) NewResponse() TailResponse { return new(response) }

func (f *follower) Send(made TailResponse, status TailStatus) error {
	r := *made.(*response)
	r.status = status
	select {
	case f.responses <- r:
		return nil
	case <-f.ctx.Done():
		return f.ctx.Err()
	}
}

func (r *response) AddEvent(e TailEvent) {
	text := map[TailEventKind]string{
		TailTrimmed: "trimmed", TailNotice: "notice", TailCaughtUp: "live", TailUnsubscribed: "ended",
		TailFailed: "failed",
	}[e.Kind]
	if e.SeqID > 0 {
		text += fmt.Sprint("@", e.SeqID)
	}
	r.events = append(r.events, fmt.Sprintf("%d:%s", e.Tag, text))
	r.failure = errors.Join(r.failure, e.Err)
}

func (r *response) AddPage(tag uint64, page *query.Page) error {
	first, last := page.Messages[0].SeqID, page.Messages[len(page.Messages)-1].SeqID
	r.events = append(r.events, fmt.Sprintf("%d:%d-%d", tag, first, last))
	previous := page.PreviousDigest
	for _, m := range page.Messages {
		text, err := json.Marshal(m)
		if err != nil {
			return err
		}
		r.contents = append(r.contents, fmt.Sprintf("%d:%x %s", tag, previous, text))
		previous = m.Digest
	}
	return nil
}

// read returns all that is sent without time passing.
func (f *follower) read() (got, contents []string) {
	for more := true; more; {
		synctest.Wait()
		select {
		case r := <-f.responses:
			got = append(got, r.events...)
			contents = append(contents, r.contents...)
			f.status = r.status
			if r.failure != nil {
				f.failure = r.failure
			}
		default:
			more = false
		}
	}
	return got, contents
}

// want reads, and compares the events.
func (f *follower) want(events string) {
	f.t.Helper()
	got, _ := f.read()
	if text := strings.Join(got, " "); text != events {
		f.t.Fatalf("got %q, want %q", text, events)
	}
}

func (f *follower) wantFailure(events string, want error) {
	f.t.Helper()
	if f.want(events); !errors.Is(f.failure, want) {
		f.t.Fatalf("the subscription failed with %v, want %v", f.failure, want)
	}
}

func TestCatchesUpInPagesAndGoesOnLive(t *testing.T) {
	onBench(t, func(_ *testing.T, b *bench) {
		b.append("a", 250)
		f := b.follow(subscribe(TailSubscription{Tag: 1, Timeline: "a", After: 20}))
		f.want("1:21-120 1:121-220 1:221-250 1:live@250")
		b.append("other", 1)
		b.append("a", 2)
		f.want("1:251-252")
		f.requests <- TailRequest{Unsubscribe: []uint64{1}}
		f.want("1:ended")
		b.append("a", 1)
		f.want("")
	})
}

func TestNewestAndNotices(t *testing.T) {
	onBench(t, func(_ *testing.T, b *bench) {
		b.append("a", 5)
		b.append("b", 5)
		f := b.follow(subscribe(TailSubscription{Tag: 1, Timeline: "a", Newest: true}))
		f.want("1:live@5")
		f.requests <- subscribe(TailSubscription{Tag: 2, Timeline: "b", NotifyOnly: true})
		f.want("2:notice@5 2:live@5")
		b.append("a", 1)
		f.want("1:6-6")
		b.append("b", 3)
		f.want("2:notice@8")
	})
}

func TestCreditBoundsTheMessages(t *testing.T) {
	onBench(t, func(_ *testing.T, b *bench) {
		b.append("a", 10)
		f := b.follow(TailRequest{Subscribe: []TailSubscription{{Tag: 1, Timeline: "a"}}, Credit: 3})
		f.want("1:1-3")
		b.append("a", 1)
		f.want("")
		f.requests <- TailRequest{Credit: 100}
		f.want("1:4-11 1:live@11")
	})
}

// A client that does not read holds one response, and neither appends nor other streams. What was trimmed
// meanwhile is reported.
func TestSlowReader(t *testing.T) {
	onBench(t, func(_ *testing.T, b *bench) {
		slow := b.follow(subscribe(TailSubscription{Tag: 1, Timeline: "a"}))
		quick := b.follow(subscribe(TailSubscription{Tag: 1, Timeline: "a"}))
		slow.want("1:live")
		quick.want("1:live")
		for seq := 1; seq <= 5; seq++ {
			b.append("a", 1)
			quick.want(fmt.Sprintf("1:%d-%d", seq, seq))
		}
		b.apply(fsm.Trim{Timeline: "a", First: 4}.Encode())
		slow.want("1:1-1 1:trimmed@4 1:4-5")
	})
}

func TestClientOfAnotherHistory(t *testing.T) {
	onBench(t, func(_ *testing.T, b *bench) {
		b.append("a", 3)
		other := []query.Point{{SeqID: 2, Digest: tidemark.Digest{1}}}
		f := b.follow(subscribe(TailSubscription{Tag: 1, Timeline: "a", After: 2, Digests: other}))
		f.wantFailure("1:failed", tidemark.ErrDiverged)
	})
}

// Only a node that has caught up with the cluster may say that a client has too much.
func TestClientAheadOfTheNode(t *testing.T) {
	onBench(t, func(_ *testing.T, b *bench) {
		b.append("a", 3)
		b.committed.Store(b.Applied().Index + 1)
		right := b.follow(subscribe(TailSubscription{Tag: 1, Timeline: "a", After: 5}))
		wrong := b.follow(subscribe(TailSubscription{Tag: 1, Timeline: "a", After: 9}))
		right.want("")
		wrong.want("")
		b.append("a", 3)
		right.want("1:6-6 1:live@6")
		wrong.wantFailure("1:failed", tidemark.ErrDiverged)
	})
}

// No message follows a revocation, and an idle stream notices one at its next check.
func TestRevocation(t *testing.T) {
	onBench(t, func(_ *testing.T, b *bench) {
		f := b.follow(subscribe(TailSubscription{Tag: 1, Timeline: "a"}, TailSubscription{Tag: 2, Timeline: "b"}))
		f.want("1:live 2:live")
		b.allowOnly("b")
		b.append("a", 1)
		f.wantFailure("1:failed", tidemark.ErrPermissionDenied)
		b.append("b", 1)
		f.want("2:1-1")
		b.allowOnly("c")
		time.Sleep(recheck)
		f.want("2:failed")
	})
}

// A bad subscription is answered, and the others go on. A bad request ends the stream.
func TestBadRequests(t *testing.T) {
	onBench(t, func(t *testing.T, b *bench) {
		f := b.follow(subscribe(TailSubscription{Tag: 1, Timeline: "a"}))
		f.want("1:live")
		for _, bad := range []TailSubscription{
			{Tag: 1, Timeline: "b"}, {Tag: 2}, {Tag: 3, Timeline: "b", Priority: priorities},
		} {
			f.requests <- subscribe(bad)
			f.wantFailure(fmt.Sprint(bad.Tag, ":failed"), tidemark.ErrInvalid)
		}
		b.append("a", 1)
		f.want("1:1-1")
		f.requests <- TailRequest{Unsubscribe: make([]uint64, tidemark.MaxTailRequestItems+1)}
		if err := <-f.ended; !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("the stream ended with %v", err)
		}
	})
}

func TestEndOfAStreamFreesItsSubscriptions(t *testing.T) {
	onBench(t, func(t *testing.T, b *bench) {
		first := b.follow(TailRequest{})
		for tag := range uint64(mostSubscriptions) {
			first.requests <- subscribe(TailSubscription{Tag: tag, Timeline: "a"})
			first.want(fmt.Sprint(tag, ":live"))
		}
		second := b.follow(subscribe(TailSubscription{Tag: 1, Timeline: "a"}))
		second.wantFailure("1:failed", tidemark.ErrOverloaded)
		first.cancel()
		if err := <-first.ended; !errors.Is(err, context.Canceled) {
			t.Errorf("the stream ended with %v", err)
		}
		second.requests <- subscribe(TailSubscription{Tag: 1, Timeline: "a"})
		second.want("1:live")
	})
}

// A client that has sent everything still gets what it follows, and heartbeats that say how far the node is.
func TestHeartbeatAfterTheLastRequest(t *testing.T) {
	onBench(t, func(t *testing.T, b *bench) {
		f := b.follow(subscribe(TailSubscription{Tag: 1, Timeline: "a"}))
		close(f.requests)
		f.want("1:live")
		b.append("a", 1)
		f.want("1:1-1")
		b.append("other", 1)
		time.Sleep(heartbeat)
		if f.want(""); f.status.Position.Index != b.Applied().Index {
			t.Errorf("the heartbeat says %+v; the node has applied %d", f.status, b.Applied().Index)
		}
	})
}

// panicking is a client whose transport has a bug.
type panicking struct{ TailClient }

func (panicking) Receive() (TailRequest, error) { panic("bug") }
func (panicking) NewResponse() TailResponse     { return new(response) }

func TestPanicOfTheReceiverEndsOnlyTheStream(t *testing.T) {
	onBench(t, func(t *testing.T, b *bench) {
		b.server.Recovered = func(method string, fault any) error { return fmt.Errorf("%s: %v", method, fault) }
		if err := b.server.Serve(t.Context(), panicking{}); err == nil || err.Error() != "Tail: bug" {
			t.Errorf("the stream ended with %v", err)
		}
	})
}
