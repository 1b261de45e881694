package client

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// BatchOption is an option of [Client.AppendBatch].
type BatchOption func(*batchOptions)

type batchOptions struct {
	atomic   bool
	expected map[tidemark.TimelineID]tidemark.SeqID
	fanOut   tidemark.FanOut
}

// FanOutEach applies [FanOut] to each item. The items of a batch reach at most 20,000 inboxes
// together.
func FanOutEach() BatchOption { return func(o *batchOptions) { o.fanOut.Recipients = true } }

// Atomic appends either all items or none. The batch must then fit into one log entry of 512 KiB.
func Atomic() BatchOption { return func(o *batchOptions) { o.atomic = true } }

// ExpectLastSeqIDOf applies [ExpectLastSeqID] to the first item of the timeline.
func ExpectLastSeqIDOf(timeline tidemark.TimelineID, seq tidemark.SeqID) BatchOption {
	return func(o *batchOptions) {
		if o.expected == nil {
			o.expected = make(map[tidemark.TimelineID]tidemark.SeqID)
		}
		o.expected[timeline] = seq
	}
}

// BatchResult is the outcome of one item: a result if Err is nil, and an error otherwise.
type BatchResult struct {
	AppendResult
	Err error
}

// AppendBatch appends up to 1,024 messages, together up to 4 MiB, in one call. It returns the
// outcome of each, in the order of drafts. Without [Atomic], each item succeeds or fails on its
// own. Items whose outcome is unknown have an [*UnknownOutcomeError] each.
//
// The error is nil only if every item was appended, and a [*BatchError] if some failed. If the
// results are nil, nothing was sent.
func (c *Client) AppendBatch(ctx context.Context, drafts []Draft, opts ...BatchOption) ([]BatchResult, error) {
	var o batchOptions
	for _, option := range opts {
		option(&o)
	}
	b, err := newBatch(c, drafts, o)
	if err != nil {
		return nil, fmt.Errorf("AppendBatch: %w", err)
	}
	wait := backoff{base: c.options.backoffBase, limit: c.options.backoffMax}
	for {
		asked, err := b.attempt(ctx)
		if err != nil {
			b.giveUp(err)
			break
		}
		if len(b.open) == 0 {
			break
		}
		c.sleep(ctx, wait.next(asked), nil)
	}
	return b.results, b.error()
}

// batch is the state of one AppendBatch across its calls.
type batch struct {
	c       *Client
	ticket  uint64
	atomic  bool
	drafts  []Draft
	items   []*pb.AppendRequest
	results []BatchResult
	// open holds the indices of the items without a final outcome, in ascending order.
	open []int
	// maybe reports whether an attempt without an answer may have been applied.
	maybe bool
}

func newBatch(c *Client, drafts []Draft, o batchOptions) (*batch, error) {
	b := &batch{c: c, atomic: o.atomic, drafts: slices.Clone(drafts), results: make([]BatchResult, len(drafts))}
	b.ticket = c.lines.tickets.Add(1)
	expected := maps.Clone(o.expected)
	for i := range b.drafts {
		draft := &b.drafts[i]
		item := appendOptions{fanOut: o.fanOut}
		if seq, ok := expected[draft.Timeline]; ok {
			item.expected = &seq
			delete(expected, draft.Timeline)
		}
		complete, err := draft.complete(fmt.Sprintf("items[%d].", i), item)
		if err != nil {
			return nil, err
		}
		b.items = append(b.items, requestOf(&complete))
		b.open = append(b.open, i)
	}
	for timeline := range expected {
		return nil, tidemark.Invalid("items", "must have one for timeline %q, whose last SeqID is expected", timeline)
	}
	return b, nil
}

// attempt sends the open items and closes those that have an outcome afterwards. It returns how
// long to wait before the next attempt.
func (b *batch) attempt(ctx context.Context) (time.Duration, error) {
	request := &pb.AppendBatchRequest{Atomic: b.atomic}
	for _, i := range b.open {
		request.Items = append(request.Items, b.items[i])
	}
	var node *endpoint
	kind := call{name: "AppendBatch", write: true, repeatable: true, request: request, ticket: b.ticket}
	reply, err := do(ctx, b.c, kind, func(ctx context.Context, to *endpoint) (*pb.AppendBatchResponse, error) {
		node = to
		reply, err := to.timelines.AppendBatch(ctx, request)
		if err == nil && len(reply.GetResults()) != len(request.GetItems()) {
			err = fmt.Errorf("node answered %d results for %d items", len(reply.GetResults()), len(request.GetItems()))
		}
		b.maybe = b.maybe || mayBeApplied(err)
		return reply, err
	})
	if err != nil {
		return 0, err
	}
	return b.sort(node, reply)
}

// sort separates the items with an outcome from those to send again.
func (b *batch) sort(node *endpoint, reply *pb.AppendBatchResponse) (asked time.Duration, err error) {
	var open []int
	appended := make(map[tidemark.TimelineID]bool)
	// From last to first: if a later item of the same timeline was appended, an item that failed
	// must not be sent again, because that would change their order.
	for at, i := range slices.Backward(b.open) {
		result, f, err := b.read(node, reply.GetResults()[at])
		timeline := b.drafts[i].Timeline
		switch {
		case err != nil:
			return 0, err
		case f == nil:
			result.Timeline, result.ID = timeline, b.drafts[i].ID
			b.results[i] = BatchResult{AppendResult: result}
			appended[timeline] = true
		case f.verdict != final && !appended[timeline]:
			open = append(open, i)
			asked = max(asked, f.retryAfter)
			b.results[i].Err = b.failed(i, f)
		default:
			b.results[i].Err = b.failed(i, f)
		}
	}
	slices.Reverse(open)
	b.open = open
	return asked, nil
}

func (b *batch) read(node *endpoint, result *pb.AppendBatchResult) (AppendResult, *failure, error) {
	switch outcome := result.GetOutcome().(type) {
	case *pb.AppendBatchResult_Response:
		appended, err := b.c.appendResult(outcome.Response)
		return appended, nil, err
	case *pb.AppendBatchResult_Error:
		return AppendResult{}, understandItem(node.address, outcome.Error), nil
	default:
		return AppendResult{}, nil, fmt.Errorf("AppendBatch: %w: %s answered without an outcome",
			tidemark.ErrOutcomeUnknown, node.address)
	}
}

// failed returns the error of an item. If an earlier attempt carried the item too, that one may
// still be applied.
func (b *batch) failed(i int, f *failure) error {
	earlier := b.maybe || errors.Is(b.results[i].Err, tidemark.ErrOutcomeUnknown)
	if f.verdict == unknown || earlier && !settles(f.err) && !errors.Is(f.err, tidemark.ErrInvalid) {
		return &UnknownOutcomeError{Draft: b.drafts[i], cause: errors.New(f.err.Error())}
	}
	return fmt.Errorf("append of %q to %q: %w", b.drafts[i].ID, b.drafts[i].Timeline, f.err)
}

// giveUp closes the open items with the error of the call.
func (b *batch) giveUp(err error) {
	for _, i := range b.open {
		switch {
		case errors.Is(err, tidemark.ErrOutcomeUnknown), errors.Is(b.results[i].Err, tidemark.ErrOutcomeUnknown):
			b.results[i].Err = &UnknownOutcomeError{Draft: b.drafts[i], cause: err}
		default:
			b.results[i].Err = err
		}
	}
}

// error returns a BatchError if any item failed.
func (b *batch) error() error {
	var failed *BatchError
	for i := range b.results {
		err := b.results[i].Err
		if err == nil {
			continue
		}
		if failed == nil {
			failed = &BatchError{First: i}
		}
		failed.Failed++
		failed.errs = append(failed.errs, err)
	}
	if failed == nil {
		return nil
	}
	return failed
}
