package sim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/jepsen/history"
	"tidemark/rpc/service"
)

const (
	// callTimeout bounds one attempt, as the SDK does.
	callTimeout = 5 * time.Second
	// retryFor is how long a client tries to get an append through.
	retryFor = 12 * time.Second
	// clientTransit is how long a call takes to a node, and back, at most.
	clientTransit = 3 * time.Millisecond
	// clientPause is how long a client thinks between two calls, at most.
	clientPause = 400 * time.Millisecond
	// pageLimit is how many messages a read asks for.
	pageLimit = 40
)

var errDown = fmt.Errorf("%w: node is down", tidemark.ErrStopping)

// client is one logical thread: what the SDK does between a caller and a door, with the network between
// them.
type client struct {
	cluster *Cluster
	pool    *pool
	process *history.Process
	name    string
	rng     *rand.Rand
	// session is the position up to which the client has seen.
	session tidemark.Position
	sent    int
	// ready says which groups are known to have their recipient sets.
	ready  [groups]bool
	feed   *feed
	syncer *syncer
	// home is the only node that it calls, or nil.
	home *Node
}

// pool is what all clients know.
type pool struct {
	timelines []tidemark.TimelineID

	mu sync.Mutex
	// drafts are some that were sent, to be sent again by others.
	drafts []tidemark.Draft
	// last are SeqIDs that were seen.
	last map[tidemark.TimelineID]tidemark.SeqID
}

// timeline picks a hot one most of the time.
func (p *pool) timeline(rng *rand.Rand) tidemark.TimelineID {
	if rng.IntN(3) > 0 {
		return p.timelines[rng.IntN(min(2, len(p.timelines)))]
	}
	return p.timelines[rng.IntN(len(p.timelines))]
}

func (p *pool) saw(timeline tidemark.TimelineID, seq tidemark.SeqID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last[timeline] = max(p.last[timeline], seq)
}

func (p *pool) lastOf(timeline tidemark.TimelineID) tidemark.SeqID {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.last[timeline]
}

// work calls until stop is closed.
func (c *client) work(stop <-chan struct{}) {
	for sleepUnless(stop, time.Duration(c.rng.Int64N(int64(clientPause)))) {
		switch k := c.rng.IntN(37); {
		case k < 9:
			c.append()
		case k < 11:
			c.appendBatch()
		case k < 13:
			c.ack()
		case k < 15:
			c.fanOut()
		case k < 16:
			c.readInbox()
		case k < 18:
			c.listUnread()
		case k < 22:
			c.workRevised()
		case k < 24:
			c.readChanges()
		case k < 28:
			c.workKept()
		case k < 30:
			c.syncer.sync()
		default:
			c.read()
		}
	}
}

// transit is the way to a node or back.
func (c *client) transit() { time.Sleep(time.Duration(c.rng.Int64N(int64(clientTransit)))) }

// anyNode is where the client is connected now.
func (c *client) anyNode() *Node {
	return cmp.Or(c.home, c.cluster.Nodes[c.rng.IntN(len(c.cluster.Nodes))])
}

// draft is a new message.
func (c *client) draft() tidemark.Draft {
	c.sent++
	size := c.rng.IntN(200)
	if c.rng.IntN(20) == 0 {
		size = 8 << 10
	}
	payload := make([]byte, size)
	for i := range payload {
		payload[i] = byte(c.rng.Uint32())
	}
	return tidemark.Draft{
		Timeline: c.pool.timeline(c.rng), ID: tidemark.MessageID(fmt.Sprintf("%s-%d", c.name, c.sent)),
		Sender: c.name, Payload: payload, ClientTime: tidemark.NoTime,
	}
}

// pick is a new message, or one that somebody has sent before.
func (c *client) pick() tidemark.Draft {
	c.pool.mu.Lock()
	n := len(c.pool.drafts)
	c.pool.mu.Unlock()
	if n > 0 && c.rng.IntN(8) == 0 {
		c.pool.mu.Lock()
		d := c.pool.drafts[c.rng.IntN(n)]
		c.pool.mu.Unlock()
		if c.rng.IntN(10) == 0 { // other content under the same id
			d.Type = "other"
		}
		return d
	}
	d := c.draft()
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	if len(c.pool.drafts) < 256 {
		c.pool.drafts = append(c.pool.drafts, d)
	} else {
		c.pool.drafts[c.rng.IntN(len(c.pool.drafts))] = d
	}
	return d
}

func itemOf(d *tidemark.Draft) history.Item {
	return history.Item{
		Timeline: string(d.Timeline), MessageID: string(d.ID), Sender: d.Sender, Content: history.ContentOf(d),
	}
}

// attemptMark ends the id of a message in a cluster with BugNoDedupe.
const attemptMark = "~"

// asSent is what an attempt sends. With BugNoDedupe the state machine does not
// recognize a retry.
func (c *client) asSent(d tidemark.Draft, attempt int) tidemark.Draft {
	if c.cluster.options.Bug == BugNoDedupe {
		d.ID += tidemark.MessageID(fmt.Sprintf("%s%s%d.%d", attemptMark, c.name, c.sent, attempt))
	}
	return d
}

func (c *client) append() {
	d := c.pick()
	item := itemOf(&d)
	var expected *tidemark.SeqID
	if c.rng.IntN(12) == 0 {
		expected = new(tidemark.SeqID)
		*expected = c.pool.lastOf(d.Timeline)
		item.Expected = (*uint64)(expected)
	}
	op := history.Operation{Kind: history.KindAppend, Timeline: string(d.Timeline), Items: []history.Item{item}}
	c.appendAs(op, func(attempt int) fsm.Append { return fsm.Append{Draft: c.asSent(d, attempt), Expected: expected} })
}

// appendAs appends the one item of an operation.
func (c *client) appendAs(asked history.Operation, command func(attempt int) fsm.Append) {
	asked.Via = history.ViaStream
	op := c.process.Begin(asked)
	w, unknown, err := attempt(c, func(ctx context.Context, s *service.Service,
		attempt int) (service.Written[fsm.AppendResult], error) {
		a := command(attempt)
		return s.Append(ctx, &a)
	})
	if err == nil {
		c.took(&op.Items[0], &w.Result, w.Position)
	}
	op.Outcome, op.Error = outcomeOf(err, unknown)
	op.Items[0].Outcome, op.Items[0].Error = op.Outcome, op.Error
	c.process.End(op)
}

// took fills in the answer to an item.
func (c *client) took(item *history.Item, result *fsm.AppendResult, position tidemark.Position) {
	item.SeqID, item.Duplicate, item.Position = uint64(result.SeqID), result.Duplicate, position.Index
	if result.ServerTime != tidemark.NoTime { // the retry of a trimmed message has neither
		item.Digest, item.ServerTime = result.Digest.String(), int64(result.ServerTime)
	}
	c.session = c.session.Later(position)
	c.pool.saw(tidemark.TimelineID(item.Timeline), result.SeqID)
}

func (c *client) appendBatch() {
	var drafts []tidemark.Draft
	op := history.Operation{Kind: history.KindBatch, Via: history.ViaAtomic}
	for range 2 + c.rng.IntN(4) {
		d := c.pick()
		if slices.ContainsFunc(drafts, func(other tidemark.Draft) bool { return other.ID == d.ID }) {
			continue
		}
		drafts = append(drafts, d)
		op.Items = append(op.Items, itemOf(&d))
	}
	begun := c.process.Begin(op)
	result, unknown, err := attempt(c, func(ctx context.Context, s *service.Service,
		attempt int) (service.BatchResult, error) {
		batch := service.Batch{Atomic: true}
		for _, d := range drafts {
			batch.Items = append(batch.Items, fsm.Append{Draft: c.asSent(d, attempt)})
		}
		return s.AppendBatch(ctx, &batch)
	})
	itemErrors := make([]error, len(drafts))
	for i := range result.Results {
		itemErrors[i] = result.Results[i].Err
		err = cmp.Or(err, itemErrors[i])
	}
	if err == nil {
		for i := range result.Results {
			c.took(&begun.Items[i], &result.Results[i], result.Position)
		}
	}
	begun.Outcome, begun.Error = outcomeOf(err, unknown)
	for i := range begun.Items {
		begun.Items[i].Outcome, begun.Items[i].Error = outcomeOf(cmp.Or(itemErrors[i], err), unknown)
	}
	c.process.End(begun)
}

func (c *client) ack() {
	timeline := c.pool.timeline(c.rng)
	last := c.pool.lastOf(timeline)
	if last == 0 {
		return
	}
	reader := tidemark.ReaderID(fmt.Sprintf("reader%d", c.rng.IntN(3)))
	mark := tidemark.SeqID(1 + c.rng.Uint64N(uint64(last)))
	item := fsm.AckItem{Timeline: timeline, Delivered: &mark}
	asked := history.CursorSeen{Timeline: string(timeline), Delivered: uint64(mark)}
	if c.rng.IntN(2) == 0 {
		item.Read = &mark
		asked.Read = uint64(mark)
	}
	rewind := false
	if c.ready[0] && c.rng.IntN(2) == 0 {
		// What came with a feature level, which a group that is ready shows.
		reader = c.device()
		if c.rng.IntN(8) == 0 {
			floor := tidemark.SeqID(1 + c.rng.Uint64N(uint64(mark)))
			item.Floor, asked.Floor = &floor, uint64(floor)
		}
		if rewind = c.rng.IntN(5) == 0; rewind {
			item.Read, asked.Read = &mark, uint64(mark)
		}
	}
	asked.Reader = string(reader)
	op := c.process.Begin(history.Operation{
		Kind: history.KindAck, Reader: string(reader), Timeline: string(timeline), Acks: []history.CursorSeen{asked},
		Rewind: rewind,
	})
	acked, unknown, err := attempt(c, func(ctx context.Context, s *service.Service, _ int) (service.Acked, error) {
		return s.Ack(ctx, service.Ack{Reader: reader, Items: []fsm.AckItem{item}, Rewind: rewind})
	})
	if err == nil {
		op.Cursors, op.Position = cursorsSeen(acked.Cursors), acked.Position.Index
		c.session = c.session.Later(acked.Position)
	}
	op.Outcome, op.Error = outcomeOf(err, unknown)
	c.process.End(op)
}

func cursorsSeen(cursors []tidemark.Cursor) []history.CursorSeen {
	var seen []history.CursorSeen
	for _, cursor := range cursors {
		seen = append(seen, history.CursorSeen{
			Timeline: string(cursor.Timeline), Reader: string(cursor.Reader), Delivered: uint64(cursor.Delivered),
			Read: uint64(cursor.Read), Floor: uint64(cursor.Floor),
		})
	}
	return seen
}

// outcomeOf says what a write's error leaves the client with.
func outcomeOf(err error, unknown bool) (history.Outcome, string) {
	switch {
	case err == nil:
		return history.OK, ""
	case unknown || errors.Is(err, tidemark.ErrOutcomeUnknown):
		return history.Unknown, err.Error()
	case errors.Is(err, tidemark.ErrMessageIDConflict):
		return history.Fail, history.MessageIDConflict
	case errors.Is(err, tidemark.ErrSequenceConflict):
		return history.Fail, history.SequenceConflict
	}
	return history.Fail, err.Error()
}

func (c *client) read() {
	timeline := c.pool.timeline(c.rng)
	r := query.Range{Timeline: timeline, Start: query.StartSeq, Seq: 1, Limit: pageLimit, MaxBytes: 1 << 20}
	op := history.Operation{Kind: history.KindRead, Start: history.FromSeq, Direction: history.Forward}
	if last := c.pool.lastOf(timeline); c.rng.IntN(2) == 0 && last > 0 {
		r.Seq = tidemark.SeqID(1 + c.rng.Uint64N(uint64(last)))
		op.From = uint64(r.Seq)
	} else {
		r.Start, r.Direction = query.StartNewest, query.Backward
		op.Start, op.Direction = history.Newest, history.Backward
	}
	c.readPage(r, op)
}

// readPage reads what r says, and records it as an operation that says so too.
// It reports whether the page was read.
func (c *client) readPage(r query.Range, op history.Operation) (query.Page, bool) {
	node := c.anyNode()
	op.Node, op.Timeline, op.Limit = node.ID, string(r.Timeline), r.Limit
	c.chooseLevel(&op)
	begun := c.process.Begin(op)
	var page service.Page
	err := c.visit(node, func(ctx context.Context, p *instance) (err error) {
		page, err = p.service.Read(ctx, &service.ReadRequest{Range: r, Consistency: c.consistencyOf(begun)})
		page.Release()
		return err
	})
	begun.Outcome, begun.Error = history.OK, ""
	switch {
	case errors.Is(err, tidemark.ErrTimelineNotFound):
		begun.Outcome, begun.Error = history.Fail, history.TimelineNotFound
	case err != nil:
		begun.Outcome, begun.Error = history.Fail, err.Error()
	default:
		showPage(begun, &page.Page)
		c.sawAnswer(begun, &page.Shown)
		c.pool.saw(r.Timeline, page.Head.Last)
	}
	c.process.End(begun)
	return page.Page, begun.Outcome == history.OK
}

// chooseLevel chooses at which level an operation reads.
func (c *client) chooseLevel(op *history.Operation) {
	switch c.rng.IntN(4) {
	case 0:
		op.Level, op.SessionAt = history.Session, c.session.Index
	case 1:
		op.Level = history.Local
		if c.rng.IntN(2) == 0 {
			op.MaxStaleness = 5 * time.Second
		}
	default:
		op.Level = history.Linearizable
	}
}

// showPage records what a page shows.
func showPage(op *history.Operation, page *query.Page) {
	op.More = page.More
	op.FirstSeqID = uint64(page.Head.First)
	op.HeadLast = uint64(page.Head.Last)
	op.HeadDigest = page.Head.Digest.String()
	op.PreviousDigest = page.PreviousDigest.String()
	op.BadDigest = history.FirstBadDigest(page.PreviousDigest, page.Messages)
	op.AppliedIndex, op.Position = page.Applied, page.Applied
	for i := range page.Messages {
		op.Messages = append(op.Messages, seenOf(&page.Messages[i]))
	}
}

// seenOf is what is recorded of a message.
func seenOf(m *tidemark.Message) history.Seen {
	seen := history.SeenOf(m)
	seen.MessageID, _, _ = strings.Cut(seen.MessageID, attemptMark)
	return seen
}
