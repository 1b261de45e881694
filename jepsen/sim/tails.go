package sim

import (
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"strings"
	"time"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/jepsen/history"
	"tidemark/rpc/service/tail"
)

const (
	// tailers is how many clients follow all timelines on one stream each.
	tailers = 2
	// tailStay is how long one stays with a node, at most.
	tailStay = 10 * time.Second
)

// tailer follows timelines, and goes on through another node now and then, and when its node ends, after the last
// messages that it got.
type tailer struct {
	cluster   *Cluster
	rng       *rand.Rand
	followed  []*followed
	timelines []tidemark.TimelineID
}

// followed is one timeline as a tailer has got it.
type followed struct {
	process *history.Process
	// last is the SeqID of its last message, and digest what that ends the chain with.
	last   tidemark.SeqID
	digest tidemark.Digest
}

func newTailer(c *Cluster, recorder *history.Recorder, timelines []tidemark.TimelineID, rng *rand.Rand) *tailer {
	t := &tailer{cluster: c, rng: rng, timelines: timelines}
	for _, timeline := range timelines {
		t.followed = append(t.followed,
			&followed{process: recorder.NewProcess("tail"), digest: tidemark.InitialDigest(timeline)})
	}
	return t
}

// work follows until stop is closed.
func (t *tailer) work(stop <-chan struct{}) {
	for sleepUnless(stop, time.Duration(t.rng.Int64N(int64(time.Second)))) {
		p := t.cluster.Nodes[t.rng.IntN(len(t.cluster.Nodes))].running()
		if p == nil {
			continue
		}
		ctx, cancel := context.WithTimeout(p.ctx, time.Duration(t.rng.Int64N(int64(tailStay))))
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			select {
			case <-stop:
				cancel()
			case <-ctx.Done():
			}
		}()
		t.through(ctx, p, func() bool { return false })
		cancel()
		<-ended
	}
}

// through follows through a node until ctx ends or enough says so.
func (t *tailer) through(ctx context.Context, p *instance, enough func() bool) {
	stream := &tailStream{tailer: t, ctx: ctx, process: p, enough: enough, asked: make(chan struct{}, 1)}
	// It ends with the node, with ctx, or because it is enough: none of that is a finding.
	_ = p.service.Tail(ctx, stream)
}

// finish gets what the node holds, and records what is missing.
func (t *tailer) finish(p *instance) {
	heads := make([]tidemark.SeqID, len(t.timelines))
	for i, timeline := range t.timelines {
		if head, err := p.store.Head(timeline); err == nil {
			heads[i] = head.Last
		}
	}
	ctx, cancel := context.WithTimeout(p.ctx, catchUp)
	defer cancel()
	complete := func() bool {
		for i, last := range heads {
			if t.followed[i].last < last {
				return false
			}
		}
		return true
	}
	if !complete() {
		t.through(ctx, p, complete)
	}
	for i, last := range heads {
		f := t.followed[i]
		op := f.process.Begin(history.Operation{
			Node: p.node.ID, Kind: history.KindTailEnd, Timeline: string(t.timelines[i]), From: uint64(f.last),
		})
		op.HeadLast, op.Outcome = uint64(last), history.OK
		f.process.End(op)
	}
}

// tailStream is the tail.TailClient of one stream. The tags are indexes of the timelines.
type tailStream struct {
	*tailer
	ctx     context.Context
	process *instance
	enough  func() bool
	asked   chan struct{}
}

// Receive implements tail.TailClient: the client asks for everything at once.
func (s *tailStream) Receive() (r tail.TailRequest, err error) {
	select {
	case s.asked <- struct{}{}:
	default:
		return r, io.EOF
	}
	for i, timeline := range s.timelines {
		f := s.followed[i]
		subscription := tail.TailSubscription{
			Tag: uint64(i), Timeline: timeline, After: f.last, Priority: tail.Priority(i % 3),
		}
		if f.last > 0 {
			subscription.Digests = []query.Point{{SeqID: f.last, Digest: f.digest}}
		}
		r.Subscribe = append(r.Subscribe, subscription)
	}
	return r, nil
}

// tailResponse holds what pages showed: their memory is used again before the response is sent.
type tailResponse struct {
	pages  []tailPage
	failed error
}

type tailPage struct {
	timeline  int
	seen      []history.Seen
	badDigest uint64
	digest    tidemark.Digest
}

// NewResponse implements tail.TailClient.
func (s *tailStream) NewResponse() tail.TailResponse { return &tailResponse{} }

// AddEvent implements tail.TailResponse.
func (r *tailResponse) AddEvent(e tail.TailEvent) {
	if e.Kind == tail.TailFailed {
		r.failed = e.Err
	}
}

// AddPage implements tail.TailResponse.
func (r *tailResponse) AddPage(tag uint64, page *query.Page) error {
	shown := tailPage{timeline: int(tag), badDigest: history.FirstBadDigest(page.PreviousDigest, page.Messages)}
	for i := range page.Messages {
		seen := seenOf(&page.Messages[i])
		seen.MessageID = strings.Clone(seen.MessageID)
		shown.seen = append(shown.seen, seen)
		shown.digest = page.Messages[i].Digest
	}
	r.pages = append(r.pages, shown)
	return nil
}

// Send implements tail.TailClient. What a dead process sends reaches nobody.
func (s *tailStream) Send(response tail.TailResponse, _ tail.TailStatus) error {
	time.Sleep(time.Duration(s.rng.Int64N(int64(clientTransit))))
	if s.process.isDead() || s.ctx.Err() != nil {
		return errDown
	}
	r := response.(*tailResponse)
	for i := range r.pages {
		s.got(&r.pages[i])
	}
	switch {
	case r.failed != nil && !errors.Is(r.failed, tidemark.ErrStopping):
		s.cluster.found(CheckTail, "%s ended a subscription: %w", s.process.name, r.failed)
		return r.failed
	case s.enough():
		return errEnough
	}
	return nil
}

// CheckTail is that no node tells a client that has read a timeline that it is another one.
const CheckTail = "tail"

func (s *tailStream) got(page *tailPage) {
	f := s.followed[page.timeline]
	op := f.process.Begin(history.Operation{
		Node: s.process.node.ID, Kind: history.KindTail, Timeline: string(s.timelines[page.timeline]),
		From: uint64(f.last),
	})
	op.Messages, op.BadDigest, op.Outcome = page.seen, page.badDigest, history.OK
	f.last, f.digest = tidemark.SeqID(page.seen[len(page.seen)-1].SeqID), page.digest
	f.process.End(op)
}
