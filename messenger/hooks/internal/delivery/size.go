package delivery

import (
	"context"
	"time"

	"tidemark/messenger/hooks/hook"
)

// requestSize adapts the number of events in a request to an endpoint that is slow, or fails on some of them.
type requestSize struct {
	// limit is the most events of the next request.
	limit int
	// suspects is how many of the next events were in a request that was halved. The limit does not grow until they
	// are settled, so the search for a bad one takes two requests for each halving.
	suspects int
	// failures counts the requests that have failed in a row.
	failures int
}

// halve is for a request of n events that must not be repeated as it is.
func (r *requestSize) halve(n int) {
	r.limit = max(1, n/2)
	r.suspects = n
}

// fail notes a failure that the n events may have caused. One failure alone may be chance, unless it is a timeout.
func (r *requestSize) fail(n int, err error) {
	if r.failures++; r.failures > 1 || r.suspects > 0 || isTimeout(err) {
		r.halve(n)
	}
}

// settle notes that n events were settled. The limit grows the less, the closer their request came to the timeout.
func (r *requestSize) settle(n int, took time.Duration, o *hook.Options) {
	r.failures = 0
	r.suspects = max(0, r.suspects-n)
	switch {
	case r.suspects > 0:
	case took < o.RequestTimeout/3:
		r.limit *= 2
	case took < o.RequestTimeout*2/3:
		r.limit += 1 + r.limit/8
	default:
		r.limit++
	}
	r.limit = min(r.limit, o.Batch)
}

// post makes one request with the first events, and returns how many it had. Without an error they are settled: taken
// by the endpoint, or refused and kept. It returns 0 if the endpoint refused several; the next request is then smaller.
func (t *Term) post(ctx context.Context, size *requestSize, events []hook.Event) (n int, err error) {
	events = events[:min(len(events), size.limit)]
	if err := t.expiry.strip(ctx, events); err != nil {
		return 0, err
	}
	body, n, err := hook.Encode(t.Options.Name, events)
	if err != nil {
		return 0, err
	}
	events = events[:n]
	began := time.Now()
	err = t.endpoint.post(ctx, hook.RequestID(events), body)
	switch answer := refusal(err); {
	case answer != nil && n > 1:
		size.halve(n)
		return 0, nil
	case answer != nil:
		err = t.keepRefused(ctx, events, answer.text())
	case err == nil:
		t.Metrics.CountTaken(events)
	case eventsMayCause(err):
		size.fail(n, err)
	}
	if err == nil {
		size.settle(n, time.Since(began), t.Options)
	}
	return n, err
}
