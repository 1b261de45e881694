package tail

import (
	"slices"

	"tidemark"
)

// trails are the timelines that say who has lost access.
var trails = [...]tidemark.TimelineID{tidemark.AuditTrail, tidemark.RemovalTrail}

// sendTrailBefore sends each trail up to the applied index of a page, if the stream follows the trail with high
// priority and without credit. Its client therefore receives each change of access, and each removal of a participant,
// before any message that was appended after it. Gateways rely on that.
//
// It returns about how many bytes it has added. If a trail has more than one page to send, it reports false and
// queues s again.
func (t *tailStream) sendTrailBefore(
	s *subscription, applied uint64, response *batch,
) (size int, sent bool, err error) {
	t.mu.Lock()
	followed := t.trails
	t.mu.Unlock()
	if slices.Contains(followed[:], s) || applied <= t.trailSent {
		return 0, true, nil
	}
	for _, trail := range followed {
		if trail == nil {
			continue
		}
		n, err := t.turn(trail, allowance{credit: maxCredit}, response)
		if size += n; err != nil {
			return 0, false, err
		}
		// A subscription that has not begun is ahead of this node: the client has all that the node could send.
		if trail.begun && !trail.live {
			t.ready(s)
			return size, false, nil
		}
	}
	if followed != [len(trails)]*subscription{} {
		t.trailSent = applied
	}
	return size, true, nil
}

// trailsAreSent reports whether the client has the trails up to all commits of which the stream has news.
func (t *tailStream) trailsAreSent() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return !slices.ContainsFunc(t.trails[:], func(s *subscription) bool { return s != nil && (s.queued || !s.live) })
}
