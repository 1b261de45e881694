package gateway

import (
	"context"
	"errors"
	"slices"
	"sync"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// appendCalls of one token are under way at a time. More appends wait, and go together.
	appendCalls = 4
	// These keep a batch well within its limits.
	maxBatched, maxBatchedBytes = 256, 1 << 20
)

// appends puts the appends of one token together when they come faster than the cluster answers. A call costs the
// gateway and the leader several times what an append in it does. An append that is alone waits for nothing.
type appends struct {
	forward func(ctx context.Context, method string, request, reply proto.Message) error

	mu      sync.Mutex
	byToken map[string]*appendQueue
}

type appendQueue struct {
	calls   int
	waiting []*queuedAppend
}

type queuedAppend struct {
	request *pb.AppendRequest
	// reply and maybe are set before done is closed. Without a reply, maybe says that it may have been applied.
	reply *pb.AppendResponse
	maybe bool
	done  chan struct{}
}

// do is forward for an append. One that fails in a batch is sent again alone, for its own retries and its own error.
func (a *appends) do(ctx context.Context, request *pb.AppendRequest, reply *pb.AppendResponse) error {
	token, maybe := tokenOf(ctx), false
	if queued := a.enter(token, request); queued == nil {
		defer func() { go a.serve(token) }()
	} else {
		select {
		case <-queued.done:
		case <-ctx.Done():
			if a.withdraw(token, queued) {
				return ctx.Err()
			}
			return tidemark.ErrOutcomeUnknown
		}
		if maybe = queued.maybe; queued.reply != nil {
			proto.Merge(reply, queued.reply)
			return nil
		}
	}
	err := a.forward(ctx, pb.TimelineService_Append_FullMethodName, request, reply)
	if err != nil && maybe && !errors.Is(err, tidemark.ErrMessageIDConflict) {
		return tidemark.ErrOutcomeUnknown
	}
	return err
}

// enter queues an append, or returns nil if it may have a call of its own. serve must then follow.
func (a *appends) enter(token string, request *pb.AppendRequest) *queuedAppend {
	a.mu.Lock()
	defer a.mu.Unlock()
	q := a.byToken[token]
	if q == nil {
		q = &appendQueue{}
		a.byToken[token] = q
	}
	if q.calls < appendCalls {
		q.calls++
		return nil
	}
	queued := &queuedAppend{request: request, done: make(chan struct{})}
	q.waiting = append(q.waiting, queued)
	return queued
}

// withdraw reports whether an append was still waiting.
func (a *appends) withdraw(token string, queued *queuedAppend) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	q := a.byToken[token]
	if q == nil || !slices.Contains(q.waiting, queued) {
		return false
	}
	q.waiting = slices.DeleteFunc(q.waiting, func(other *queuedAppend) bool { return other == queued })
	return true
}

// serve uses the place of a call that has ended for batches, until nothing waits.
func (a *appends) serve(token string) {
	for batch := a.take(token); len(batch) > 0; batch = a.take(token) {
		request, reply := &pb.AppendBatchRequest{}, &pb.AppendBatchResponse{}
		for _, queued := range batch {
			request.Items = append(request.Items, queued.request)
		}
		ctx, cancel := context.WithTimeout(withToken(context.Background(), token), callTimeout)
		err := a.forward(ctx, pb.TimelineService_AppendBatch_FullMethodName, request, reply)
		cancel()
		for i, queued := range batch {
			if queued.maybe = errors.Is(err, tidemark.ErrOutcomeUnknown); err == nil && i < len(reply.GetResults()) {
				result := reply.GetResults()[i]
				reason := result.GetError().GetReason()
				queued.reply, queued.maybe = result.GetResponse(), reason == "OUTCOME_UNKNOWN" || reason == "INTERNAL"
			}
			close(queued.done)
		}
	}
}

// take returns the next batch, or gives the place back.
func (a *appends) take(token string) (batch []*queuedAppend) {
	a.mu.Lock()
	defer a.mu.Unlock()
	q, n := a.byToken[token], 0
	for size := 0; n < min(len(q.waiting), maxBatched) && size < maxBatchedBytes; n++ {
		size += proto.Size(q.waiting[n].request)
	}
	if batch, q.waiting = splitAt(q.waiting, n); n == 0 {
		if q.calls--; q.calls == 0 {
			delete(a.byToken, token)
		}
	}
	return batch
}
