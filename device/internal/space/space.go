// Package space keeps the store small. It drops only entries that windows can fetch again.
package space

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
)

const (
	// page is how many entries one step evicts, so that no step takes long.
	page = 1024
	// maxShown is how many of the latest windows keep their messages.
	maxShown = 64
	// lookTime is how long an observer may take to look at what was fetched for it. One that does not has ended.
	lookTime = 10 * time.Second
)

// Space knows which entries the app still uses.
type Space struct {
	ledger *ledger.Ledger
	link   *link.Link

	// consumed has the prefixes of the consumers, and shown the latest windows, the newest last.
	consumed []string
	shown    []shown
	// evicting lasts from the budget's end until a tenth of it is free. Otherwise each new message would evict one.
	evicting bool
}

type shown struct {
	timeline string
	view     record.View
	// read has all entries that the window comes past. One with a tag needs only its messages, if the cluster can
	// select them: a page then notes the others as gaps.
	read     record.Interval
	messages []record.Interval
	// loading spares the whole timeline, since any entry may be the next that the window needs. lookBy is zero while
	// something is being fetched.
	loading bool
	lookBy  time.Time
	// grows says that the window takes the entries after read as they come. They stay until its observer has looked
	// again, or until seeBy.
	grows bool
	seeBy time.Time
}

// New returns the part on top of those that it calls.
func New(l *ledger.Ledger, c *link.Link) *Space { return &Space{ledger: l, link: c} }

// KeepUnconsumed spares what a consumer of the timelines with a prefix has yet to get.
func (s *Space) KeepUnconsumed(prefix string) {
	if !slices.Contains(s.consumed, prefix) {
		s.consumed = append(s.consumed, prefix)
	}
}

// KeepWindow spares the entries of a window. Its observer would fetch them again at once.
func (s *Space) KeepWindow(v record.View, w record.Window) {
	// A window reads all entries from its anchor to its messages, and on to each end that it reaches.
	end := w.Timeline.Complete
	span := record.Only(min(cmp.Or(v.Around, v.Last, end), end))
	var messages []record.Interval
	for _, m := range w.Messages {
		messages = append(messages, record.Only(m.GetSeqId()))
		span = record.Span(min(span.First, m.GetSeqId()), max(span.Last, m.GetSeqId()))
	}
	if !w.Older {
		span.First = 1
	}
	grows := (v.Last == 0 || v.Last > end) && !w.Newer
	if grows {
		span.Last = end
	}
	s.keep(shown{timeline: w.Timeline.ID, view: v, read: span, messages: messages, loading: w.Loading, grows: grows})
}

// KeepLoaded spares the entries that the app has last asked for in a timeline.
func (s *Space) KeepLoaded(t *ledger.Timeline, wanted record.Interval) {
	wanted.Last = min(wanted.Last, t.Complete)
	s.keep(shown{timeline: t.ID, read: wanted})
}

func (s *Space) keep(latest shown) {
	s.shown = slices.DeleteFunc(s.shown, func(w shown) bool {
		return w.timeline == latest.timeline && w.view == latest.view
	})
	s.shown = append(s.shown[max(0, len(s.shown)+1-maxShown):], latest)
}

// BytesOf returns the size of a timeline's stored entries.
func (s *Space) BytesOf(t *ledger.Timeline) int64 {
	if ledger.IsWeighed(&t.Timeline) {
		return t.Bytes
	}
	return s.ledger.Weigh(t.ID, t.Intervals)
}

// Check fails if the entries of a timeline must stay.
func (s *Space) Check(t *ledger.Timeline) error {
	switch {
	case t.Left || t.Refused:
		return tidemark.Invalid("timeline", "cannot be fetched again; Forget removes it")
	case t.Doubt != record.NoDoubt || t.LostAfterMillis != 0:
		return tidemark.Invalid("timeline", "has yet to be compared with the cluster's")
	case t.ID == s.ledger.Settings():
		return tidemark.Invalid("timeline", "must not be that of the settings")
	}
	return nil
}

// lastSpare returns the SeqId after which a consumer or a restore needs the entries.
func (s *Space) lastSpare(t *ledger.Timeline) uint64 {
	last := t.Complete
	if t.ID == s.ledger.Inbox() {
		last = record.Minus(last, keptReferences)
	}
	if slices.ContainsFunc(s.consumed, func(prefix string) bool { return strings.HasPrefix(t.ID, prefix) }) {
		last = min(last, t.Consumed)
	}
	return last
}

// lastSeen returns the SeqId after which an observer has yet to look at the entries. Any number of steps may come
// before it does, and a message of the user has left the outbox by then.
func (s *Space) lastSeen(t *ledger.Timeline) uint64 {
	last := t.Complete
	for i := range s.shown {
		w := &s.shown[i]
		if w.timeline != t.ID || !w.grows || w.read.Last >= t.Complete {
			continue
		}
		w.seeBy = cmp.Or(w.seeBy, s.ledger.Now.Add(lookTime))
		if !s.ledger.IsDue(w.seeBy) {
			last = min(last, w.read.Last)
		}
	}
	return last
}

// spare returns the stored entries that nobody uses.
func (s *Space) spare(t *ledger.Timeline) record.Intervals {
	if s.Check(t) != nil {
		return nil
	}
	spare := t.Intervals.Without(record.Span(min(s.lastSpare(t), s.lastSeen(t))+1, record.Everything.Last))
	for _, w := range s.shown {
		switch {
		case w.timeline != t.ID:
		case w.view.Tag != "" && s.link.Up && !s.ledger.IsFeed(t.ID):
			spare = record.Difference(spare, w.messages)
		default:
			spare = spare.Without(w.read)
		}
	}
	return spare
}

// isLoading reports whether a window still waits for entries of a timeline.
func (s *Space) isLoading(t *ledger.Timeline) (loading bool) {
	for i := range s.shown {
		w := &s.shown[i]
		if w.timeline != t.ID || !w.loading {
			continue
		}
		if len(t.Pages) > 0 || len(t.Lacking()) > 0 {
			w.lookBy = time.Time{}
		} else {
			w.lookBy = cmp.Or(w.lookBy, s.ledger.Now.Add(lookTime))
			w.loading = !s.ledger.IsDue(w.lookBy)
		}
		loading = loading || w.loading
	}
	return loading
}

// Evict drops the entries of a timeline that has passed Check.
func (s *Space) Evict(t *ledger.Timeline) { s.drop(t, record.Span(1, s.lastSpare(t))) }

func (s *Space) drop(t *ledger.Timeline, gone record.Interval) {
	s.ledger.Drop(s.ledger.Change(t.ID), gone)
	t.Wanted = t.Wanted.Without(gone)
	// The gaps before all that is stored would otherwise grow without a bound.
	if t.QuietReactions && (len(t.Intervals) == 0 || t.Intervals[0].First > gone.Last) {
		t.ChangeGaps(func(s record.Selection) record.Intervals { return s.Gaps.Without(record.Span(1, gone.Last)) })
	}
}

// Review drops a page of what is spare, and asks for another step if there is more. It waits for a connection that has
// told the history: until then the device may have the only copy of what a restore has lost.
func (s *Space) Review() {
	if s.link.Up && s.link.Greeted {
		s.pruneInbox()
		s.keepBudget()
	}
}

func (s *Space) keepBudget() {
	budget := s.ledger.Config.MaxStoreBytes
	if budget == 0 {
		return
	}
	var total int64
	for id, t := range s.ledger.Timelines {
		if !ledger.IsWeighed(&t.Timeline) && s.ledger.TouchOf(id).Timeline == nil {
			s.ledger.Change(id).Bytes = s.BytesOf(t)
			s.ledger.WakeAt(s.ledger.Now)
			return
		}
		if touch := s.ledger.TouchOf(id); touch.Timeline != nil && !ledger.IsWeighed(&touch.Before) {
			s.ledger.WakeAt(s.ledger.Now) // only a step that does not change it can weigh it
		}
		total += t.Bytes
	}
	excess := total - budget + budget/10
	s.evicting = (total > budget || s.evicting && excess > 0) && s.evictOldest(excess)
	if written := s.ledger.WrittenBytes(); s.evicting || written > 0 && total+written > budget {
		s.ledger.WakeAt(s.ledger.Now)
	}
}

// evictOldest takes from the largest timeline that has something to spare, so that a lively group does not push the
// quiet conversations out. It takes at most half of that one, and reports whether there was any.
func (s *Space) evictOldest(excess int64) bool {
	larger := func(a, b *ledger.Timeline) int { return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.ID, b.ID)) }
	for _, t := range slices.SortedFunc(maps.Values(s.ledger.Timelines), larger) {
		spare := s.spare(t)
		if len(spare) == 0 {
			if s.lastSeen(t) < t.Complete { // the others need not pay for what may soon be spare
				return false
			}
			continue
		}
		if s.isLoading(t) {
			if excess <= s.ledger.Config.MaxStoreBytes/5 { // the others need not pay for so short a time
				return false
			}
			continue
		}
		gone := firstRun(t, spare)
		excess = min(excess, t.Bytes/2)
		for _, m := range s.ledger.Read(t, gone) {
			excess -= ledger.BytesOf(m)
			gone.Last = m.GetSeqId()
			if excess <= 0 {
				break
			}
		}
		s.drop(t, gone)
		return true
	}
	return false
}

// firstRun returns up to a page of SeqIds from the first spare entry on. It ends before an entry that must stay.
func firstRun(t *ledger.Timeline, spare record.Intervals) record.Interval {
	run := record.Span(spare[0].First, spare[0].First+page-1)
	if kept := record.Difference(t.Intervals, spare).Without(record.Span(1, run.First)); len(kept) > 0 {
		run.Last = min(run.Last, kept[0].First-1)
	}
	return run
}
