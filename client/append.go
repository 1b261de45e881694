package client

import (
	"context"
	"time"

	"tidemark"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// AppendOption is an option of a single append.
type AppendOption func(*appendOptions)

type appendOptions struct {
	expected      *tidemark.SeqID
	fanOut        tidemark.FanOut
	advanceSender bool
	ownLine       bool
	skipSet       bool
}

// FanOut delivers the message to the inboxes of the timeline's recipient set, in the same log entry. An append
// without options does that too. It needs FanOut beside [FanOutTo], in a conversation without AlwaysFanOut, and for a
// set that has not changed since release 0.6. A retry never delivers twice, even if the set has changed meanwhile.
func FanOut() AppendOption { return func(o *appendOptions) { o.fanOut.Recipients = true } }

// WithoutFanOut keeps the message out of the recipient set of a timeline that is no conversation.
func WithoutFanOut() AppendOption { return func(o *appendOptions) { o.skipSet = true } }

// FanOutTo delivers the message to the given inboxes: up to 1,000, each named once.
func FanOutTo(inboxes ...tidemark.TimelineID) AppendOption {
	return func(o *appendOptions) { o.fanOut.Inboxes = append(o.fanOut.Inboxes, inboxes...) }
}

// AdvanceSenderCursor also marks the timeline as read up to this message for its sender.
func AdvanceSenderCursor() AppendOption { return func(o *appendOptions) { o.advanceSender = true } }

// AdvanceOwnLine is [AdvanceSenderCursor] for an app that shows collapsed threads: a reply marks only its thread as
// read, and any other message only the main line.
func AdvanceOwnLine() AppendOption {
	return func(o *appendOptions) { o.advanceSender, o.ownLine = true, true }
}

// ExpectLastSeqID makes the append conditional: unless seq is the last SeqID of the timeline, it
// fails with a [*tidemark.SequenceConflictError] and changes nothing. 0 expects a timeline without
// entries.
func ExpectLastSeqID(seq tidemark.SeqID) AppendOption {
	return func(o *appendOptions) { o.expected = &seq }
}

// Append adds a message to the end of its timeline. It returns when the message is durable on a
// quorum of nodes. It retries until ctx ends, and never adds the message twice.
//
// If ctx ends first, or the client closes, the error says what is known:
//   - [*UnknownOutcomeError] if the message may have been applied or may still be. Call Append
//     again with the draft in the error to find out.
//   - [*NotSentError] if no node received it. The message is not applied and never will be.
//
// Every other error is definite: nothing was changed. The caller may reuse Payload and Attributes
// when Append returns.
func (c *Client) Append(ctx context.Context, draft Draft, opts ...AppendOption) (*AppendResult, error) {
	pending, err := c.submit(ctx, draft, opts)
	if err != nil {
		return nil, err
	}
	select {
	case <-pending.done:
	case <-ctx.Done():
		c.appends.abandon(pending, ctx.Err())
	}
	return pending.outcome()
}

// AppendAsync queues an append and returns without waiting for its outcome. It waits only while too
// many appends are in flight; see [WithMaxInFlight]. ctx applies to the whole append, not only to
// this call: if it ends before the outcome is known, the append fails as [Client.Append] does. The
// caller may reuse Payload and Attributes when AppendAsync returns.
func (c *Client) AppendAsync(ctx context.Context, draft Draft, opts ...AppendOption) (*Pending, error) {
	pending, err := c.submit(ctx, draft, opts)
	if err != nil {
		return nil, err
	}
	if ctx.Done() != nil {
		stop := context.AfterFunc(ctx, func() { c.appends.abandon(pending, ctx.Err()) })
		c.appends.watchedBy(pending, stop)
	}
	return pending, nil
}

// Pending is an append in progress. Its methods may be called concurrently.
type Pending struct {
	// draft has the ID and the ClientTime that are sent.
	draft Draft
	// command is the append as a node stores it; see wire.Append. It is encoded once, so that every
	// attempt sends the same bytes even if the caller reuses its slices.
	command []byte
	done    chan struct{}

	// pipeline.mu guards the fields below until done is closed.
	next, prev *Pending
	// streams counts the streams that may have carried the append to a node that applies it. While
	// it is 0, the append is certainly not applied.
	streams int
	ended   bool
	stop    func() bool
	result  AppendResult
	err     error
}

// Done returns a channel that is closed when the outcome is known.
func (p *Pending) Done() <-chan struct{} { return p.done }

// ID returns the message id, which AppendAsync generates if the draft has none.
func (p *Pending) ID() tidemark.MessageID { return p.draft.ID }

// Wait returns the outcome of the append, with the errors of [Client.Append]. If ctx ends first,
// Wait returns an [*UnknownOutcomeError]; the append continues, and Wait may be called again.
func (p *Pending) Wait(ctx context.Context) (*AppendResult, error) {
	select {
	case <-p.done:
		return p.outcome()
	default:
	}
	select {
	case <-p.done:
		return p.outcome()
	case <-ctx.Done():
		return nil, &UnknownOutcomeError{Draft: p.draft, cause: ctx.Err()}
	}
}

func (p *Pending) outcome() (*AppendResult, error) {
	if p.err != nil {
		return nil, p.err
	}
	return &p.result, nil
}

// submit completes, checks and encodes the draft, waits for room in the queue, and adds the append
// to it.
func (c *Client) submit(ctx context.Context, draft Draft, opts []AppendOption) (*Pending, error) {
	if isBound(ctx) {
		return nil, tidemark.Invalid("context",
			"must not be one of IfHistoryOf, because all appends share a stream: use AppendBatch")
	}
	complete, err := draft.complete("", optionsOf(opts))
	if err != nil {
		return nil, err
	}
	pending := &Pending{draft: draft, command: complete.Command(), done: make(chan struct{})}
	if err := c.appends.submit(ctx, pending); err != nil {
		return nil, pending.notSent(err, nil)
	}
	return pending, nil
}

func optionsOf(opts []AppendOption) appendOptions {
	if len(opts) == 0 { // most appends have none, and an allocation less
		return appendOptions{}
	}
	var o appendOptions
	for _, option := range opts {
		option(&o)
	}
	return o
}

// complete fills in what a retry needs to be recognized: the message id and, with it, the client
// time. Then it checks the draft and returns it with its options. Errors name fields with the
// prefix.
func (d *Draft) complete(prefix string, o appendOptions) (a wire.Append, err error) {
	if d.ID == "" {
		now := time.Now()
		d.ID = newMessageID(now)
		if d.ClientTime.IsZero() {
			d.ClientTime = now
		}
	}
	a = wire.Append{Expected: o.expected, FanOut: o.fanOut, AdvanceSender: o.advanceSender, OwnLine: o.ownLine}
	a.SkipSet = o.skipSet
	if a.Draft, err = d.Tidemark(); err != nil {
		return a, err
	}
	if err := a.Draft.Validate(prefix); err != nil {
		return a, err
	}
	if a.FanOut.None() {
		return a, nil
	}
	return a, a.FanOut.Validate(prefix, d.Timeline)
}

// appendResult converts the reply of a node. The caller fills in the timeline and the message id.
func (c *Client) appendResult(reply *pb.AppendResponse) (AppendResult, error) {
	position, err := c.observeToken(reply.GetPosition())
	if err != nil {
		return AppendResult{}, err
	}
	return AppendResult{
		SeqID:      tidemark.SeqID(reply.GetSeqId()),
		ServerTime: timeOf(reply.GetServerTime()),
		Digest:     digestOf(reply.GetDigest()),
		Duplicate:  reply.GetDuplicate(),
		Position:   position,

		Inboxes:           int(reply.GetInboxes()),
		RecipientsVersion: reply.GetRecipientsVersion(),
	}, nil
}
