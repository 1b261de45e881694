package tail

import (
	"errors"
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/query"
)

// begins reports whether a subscription begins, or has begun. If the client has entries that the
// timeline does not have, it would take later ones, under SeqIds that it believes to have, for
// nothing new: such a subscription ends. One that only has more than this node waits until the node
// has caught up with the cluster. page is the one after its position.
func (t *tailStream) begins(sight query.Sight, s *subscription, page *query.Page, response *batch) (bool, error) {
	n := len(s.known)
	if s.begun || s.position <= page.Head.Last &&
		(n == 0 || s.known[n-1] == query.Point{SeqID: s.position, Digest: page.PreviousDigest}) {
		s.begun, s.known = true, nil
		return true, nil
	}
	answer, err := sight.ReadSync(query.SyncQuery{
		Positions: []query.SyncPosition{{Timeline: s.topic.timeline, After: s.position, Digests: s.known}},
	})
	if errors.Is(err, tidemark.ErrPermissionDenied) {
		t.ready(s) // the participant was removed just now, and the next turn says so
		return false, nil
	}
	if err != nil {
		return false, err
	}
	var diverged *tidemark.DivergedError
	if len(answer.Timelines) > 0 {
		diverged = answer.Timelines[0].Diverged
	}
	switch {
	case diverged == nil:
		s.begun, s.known = true, nil
		return true, nil
	case diverged.DiffersAt > diverged.Last && t.waitsForNode(s):
	case t.end(s):
		response.add(TailEvent{Tag: s.tag, Kind: TailFailed, Err: diverged})
	}
	return false, nil
}

// waitsForNode puts a subscription aside until this node has caught up, and reports false if it has
// since the subscription came.
func (t *tailStream) waitsForNode(s *subscription) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s.catchUp == notCompared {
		s.catchUp = catchingUp
		t.ahead = append(t.ahead, s)
		if len(t.ahead) == 1 {
			go t.catchUp()
		}
	}
	return s.catchUp == catchingUp
}

// catchUpPause is how long a node that knows no leader waits before it asks again.
const catchUpPause = time.Second

// catchUp has this node catch up with the cluster until no subscription waits for that.
func (t *tailStream) catchUp() {
	for {
		t.mu.Lock()
		waiting := t.ahead
		t.mu.Unlock()
		index, err := t.server.Node.ReadIndex(t.ctx)
		if err == nil {
			err = t.server.Node.WaitApplied(t.ctx, index)
		}
		if err != nil {
			if !pause.For(t.ctx, catchUpPause) {
				return
			}
			continue
		}
		t.mu.Lock()
		for _, s := range waiting {
			s.catchUp = caughtUp
		}
		t.ahead = slices.Clone(t.ahead[len(waiting):]) // those that came meanwhile
		done := len(t.ahead) == 0
		t.mu.Unlock()
		for _, s := range waiting {
			t.ready(s)
		}
		if done {
			return
		}
	}
}
