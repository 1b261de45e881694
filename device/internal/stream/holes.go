package stream

import (
	"maps"
	"slices"
	"time"

	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// MaxParked bounds the parked messages of all timelines. Beyond it only the height is kept.
const MaxParked = 1024

const (
	// A hole is pulled when nothing was parked for a quiet time, or when it has reached an age. Packets that are
	// merely out of order keep coming, and close it.
	quietOnScreen, ageOnScreen     = 100 * time.Millisecond, time.Second
	quietBackground, ageBackground = 500 * time.Millisecond, 5 * time.Second
)

// hole is what the stream keeps of the entries that a timeline lacks.
type hole struct {
	// parked are messages above Complete.
	parked map[uint64]parkedMessage
	// recalls are the redactions above Complete that the inbox has brought, by the SeqIds of their messages.
	recalls map[uint64]*pb.Message
	// holeSince is when the hole opened, or zero. lastPush is when a message was last parked.
	holeSince, lastPush time.Time
	// revised are messages that were revised while a pull was under way, which may bring their old content. It is
	// nil without a pull.
	revised map[uint64]bool
}

type parkedMessage struct {
	*pb.Message
	// derived says that it was made of an inbox entry, and is only a guess until its digest fits.
	derived bool
}

func (s *Stream) holeOf(t *ledger.Timeline) *hole {
	if s.holes[t] == nil {
		s.holes[t] = &hole{recalls: map[uint64]*pb.Message{}}
	}
	return s.holes[t]
}

// Forget drops what waits in a timeline.
func (s *Stream) Forget(t *ledger.Timeline) {
	s.Unpark(t, record.Everything.Last)
	delete(s.holes, t)
}

// BeginPull precedes a pull, whose answer has all revisions so far.
func (s *Stream) BeginPull(t *ledger.Timeline) { s.holeOf(t).revised = map[uint64]bool{} }

// EndPull follows the whole answer to a pull. Its part for the inbox may revise what its other parts bring.
func (s *Stream) EndPull(t *ledger.Timeline) {
	if h := s.holes[t]; h != nil {
		h.revised = nil
	}
}

// Parked returns the number of messages that wait above holes.
func (s *Stream) Parked() int { return s.parked }

// Unpark forgets the parked messages and the recalls up to a SeqId.
func (s *Stream) Unpark(t *ledger.Timeline, upTo uint64) {
	h := s.holeOf(t)
	s.parked -= len(h.parked)
	maps.DeleteFunc(h.parked, func(seq uint64, _ parkedMessage) bool { return seq <= upTo })
	s.parked += len(h.parked)
	maps.DeleteFunc(h.recalls, func(_ uint64, recall *pb.Message) bool { return recall.GetSeqId() <= upTo })
}

// nextParked returns the first parked message that the stream can go on with.
func (s *Stream) nextParked(t *ledger.Timeline) (next parkedMessage, found bool) {
	parked := s.holeOf(t).parked
	if next, found = parked[t.Complete+1]; found {
		return next, true
	}
	for seq, m := range parked {
		if (!found || seq < next.GetSeqId()) && s.isNext(t, m.Message) {
			next, found = m, true
		}
	}
	return next, found
}

// SettleHole notes when a hole opens or closes.
func (s *Stream) SettleHole(t *ledger.Timeline) {
	h := s.holeOf(t)
	if t.Announced <= t.Complete {
		h.holeSince, t.Brought = time.Time{}, 0
	} else if h.holeSince.IsZero() {
		h.holeSince, h.lastPush = s.ledger.Now, s.ledger.Now
	}
}

// Missing returns the first intervals that are neither stored nor parked.
func (s *Stream) Missing(t *ledger.Timeline) record.Intervals {
	h := s.holeOf(t)
	missing, next := t.Lacking(), t.Complete+1
	for _, seq := range slices.Sorted(maps.Keys(h.parked)) {
		if !h.parked[seq].derived {
			missing, next = missing.With(record.Span(next, seq-1)), seq+1
		}
	}
	missing = missing.With(record.Span(next, t.Announced))
	return missing[:min(len(missing), link.MaxIntervals)]
}

// PullAt returns when the timeline has waited long enough.
func (s *Stream) PullAt(t *ledger.Timeline) time.Time {
	h := s.holeOf(t)
	quiet, age := quietBackground, ageBackground
	if t.Priority == record.OnScreen {
		quiet, age = quietOnScreen, ageOnScreen
	}
	if len(t.Wanted) > 0 || t.Allowance != nil {
		return time.Time{}
	}
	return slices.MinFunc([]time.Time{h.lastPush.Add(quiet), h.holeSince.Add(age)}, time.Time.Compare)
}
