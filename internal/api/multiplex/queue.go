package multiplex

import (
	"slices"
	"time"

	"tidemark/internal/api/requests"
	"tidemark/internal/overload"
)

const (
	// Patience is the longest that a patient call waits for a write.
	Patience = 30 * time.Millisecond
	// maxGathering bounds the time between two frames of a busy stream.
	maxGathering = 25 * time.Millisecond
)

// queue has the calls that wait for a frame, and decides when that leaves. The calls of a frame share their system
// calls, their entry of the log and their read index, which cost more than dozens of calls do. So a gateway's busy
// stream sends a frame only once in two round trips. That follows the speed of the cluster, whatever it is. A caller
// that is alone never waits.
type queue struct {
	// atOnce turns that off, for callers that make their next call when they have an answer.
	atOnce bool
	// ready go into the next frame, and patient wait for a write since patientSince.
	ready, patient []*call
	patientSince   time.Time
	// writes says that one of ready is a write.
	writes bool
	// sentAt is when the last frame left, and shared says that it had several calls.
	sentAt time.Time
	shared bool
	// roundTrip is a moving average of the time from a frame to its answers.
	roundTrip time.Duration
}

func isWrite(method string) bool { return requests.ClassOf(method) == overload.Write }

func (q *queue) add(c *call, patient bool, now time.Time) {
	if !patient {
		q.ready = append(q.ready, c)
		q.writes = q.writes || (!q.atOnce && isWrite(c.Method))
		return
	}
	if len(q.patient) == 0 {
		q.patientSince = now
	}
	q.patient = append(q.patient, c)
}

// release ends the wait of the patient calls.
func (q *queue) release() {
	q.writes = q.writes || len(q.patient) > 0
	q.ready = append(q.ready, q.patient...)
	q.patient = nil
}

// due returns when the next frame leaves, and false if no call waits.
func (q *queue) due(inFlight int) (time.Time, bool) {
	switch {
	case len(q.ready)+len(q.patient) >= frameCalls,
		len(q.ready) > 0 && (q.atOnce || (inFlight == 0 && !q.shared)):
		return time.Time{}, true
	case len(q.ready) > 0:
		return q.sentAt.Add(min(2*q.roundTrip, maxGathering)), true
	}
	return q.patientSince.Add(Patience), len(q.patient) > 0
}

// take returns the calls of a frame that is due.
func (q *queue) take(now time.Time) []*call {
	if q.writes || len(q.ready) == 0 || len(q.patient) >= frameCalls || now.Sub(q.patientSince) >= Patience {
		q.release()
	}
	n := 0
	for size := 0; n < min(len(q.ready), frameCalls) && size < frameBytes; n++ {
		size += len(q.ready[n].Request) + len(q.ready[n].token)
	}
	calls := q.ready[:n:n]
	q.ready = slices.Clone(q.ready[n:])
	q.sentAt = time.Time{} // the rest follows at once
	if len(q.ready) == 0 {
		q.writes = false
		q.sentAt = now
		q.shared = n > 1
	}
	return calls
}

// answered takes the time of one call. That of a slow one says little about the cluster, and counts only in part.
func (q *queue) answered(took time.Duration) {
	const weight = 16
	q.roundTrip += (min(took, maxGathering) - q.roundTrip) / weight
}

func (q *queue) takeAll() []*call {
	calls := append(q.ready, q.patient...)
	*q = queue{}
	return calls
}
