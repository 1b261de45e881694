package device

import (
	"cmp"
	"math"
	"slices"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// maxPassed is how many stored entries without its tag a view reads before it asks the cluster's index instead.
const maxPassed = 256

// View says which messages a window has. None has reactions.
type View struct {
	// Tag, if not empty, selects the messages with it, such as the replies of tidemark.ThreadTag.
	Tag string
	// WithoutReplies leaves out the messages that are in a thread. It does not go with Tag.
	WithoutReplies bool
	// The window has up to Count messages that end at the SeqId Last, or at the newest one if that is 0. Silent ones
	// count only with a Tag.
	Last  uint64
	Count int
}

func (v View) validate() error {
	if v.Tag == "" {
		return nil
	}
	if tags, _ := tidemark.ParseTags(v.Tag); tags.IsReaction() || v.WithoutReplies {
		return tidemark.Invalid("tag", "must not be that of a reaction, or go with WithoutReplies")
	}
	return tidemark.ValidateTag("tag", v.Tag)
}

// window returns what is stored of a view. fetch is nil, or the step that asks for what it lacks.
func (r *Replica) window(id string, v View) (w Window, fetch func(*Replica, time.Time) (Output, error)) {
	t := r.timelines[id]
	if t == nil {
		return Window{Timeline: Timeline{ID: id}}, nil
	}
	w, page := r.storedWindow(t, v)
	lacking := r.addCounts(t, v, &w)
	loads := w.Loading && !slices.Contains(t.pages, page) && !t.isWanted(page.Interval) &&
		(t.withheld.until == 0 || !r.isFeed(t.ID)) // an inbox has a hole for each withheld entry
	if !loads && lacking.none() {
		return w, nil
	}
	return w, func(r *Replica, now time.Time) (Output, error) {
		return r.step(now, func() {
			if loads {
				r.change(id).pages = append(t.pages, page)
			}
			t.wished.summaries = t.wished.summaries.withAll(lacking.summaries)
			t.wished.tags = append(t.wished.tags, lacking.tags...)
			r.pending[id] = t
		})
	}
}

// storedWindow returns a window without counts, and the page to load next while it is Loading.
func (r *Replica) storedWindow(t *timeline, v View) (w Window, page pageWish) {
	f, patience := filter{v.Tag, v.WithoutReplies}, uint64(math.MaxInt)
	if v.Tag != "" && r.hasTags() && !t.Left && !t.refused && !r.isFeed(t.ID) {
		patience = maxPassed
	}
	floor, last := max(t.first(), rootOf(v.Tag)+1), min(cmp.Or(v.Last, t.Complete), t.Complete)
	found := r.readBack(t, f, Interval{floor, last}, uint64(max(0, v.Count)), patience)
	first := found.next + 1
	w = Window{Timeline: timelineForApp(t.Timeline), Loading: found.lacks > 0 && first > floor && !t.Left}
	if w.Loading {
		more := max(found.lacks, found.passed)
		if r.hasTags() { // the cluster leaves out most of what was passed
			more = max(found.lacks, found.uncounted)
		}
		first -= min(more, first-floor)
		page = pageWish{f, Interval{first, found.next}}
	}
	w.Older = first > floor && (!t.Left || t.Intervals.Has(first-1))
	for _, m := range found.messages {
		w.Messages = append(w.Messages, messageForApp(m))
	}
	w.Pending = slices.DeleteFunc(r.outboxForApp(), func(op Operation) bool {
		return op.Timeline != t.ID || op.Kind == Append && !f.matches(op.tags())
	})
	return w, page
}

// addCounts gives a window its counts, and returns the outdated ones that no view has wished for yet.
func (r *Replica) addCounts(t *timeline, v View, w *Window) (lacking counts) {
	if r.isFeed(t.ID) || t.Complete == 0 {
		return lacking
	}
	lacking.summaries = r.summarize(t, w, v.Tag != "")
	if v.Tag != "" {
		w.Tagged = r.shownCount(t, v.Tag, t.selection(filter{tag: v.Tag}).Count)
		w.Tagged.Tag = v.Tag
		if v.Last == 0 && !w.Loading && !w.Older { // it has them all, which also holds offline
			w.Tagged.Count = uint64(len(w.Messages))
		}
		if !slices.Contains(t.fresh.tags, v.Tag) {
			lacking.tags = []string{v.Tag}
		}
	}
	if t.Left {
		return counts{}
	}
	w.Counting = !lacking.none()
	lacking.summaries = slices.DeleteFunc(lacking.summaries, t.wished.summaries.Covers)
	if slices.Contains(t.wished.tags, v.Tag) {
		lacking.tags = nil
	}
	return lacking
}

// finding is the result of readBack.
type finding struct {
	messages []*pb.Message
	// next is the SeqId at which it has stopped, and lacks how many messages it has not found. passed counts the other
	// entries that it has read, and uncounted those of them that match the filter.
	next, lacks, passed, uncounted uint64
}

// readBack returns the last count messages of an interval that match a filter. It stops at an entry that the device
// knows nothing of, or when it has passed patience others. Each read goes at least as far again as the entries that did
// not count, so a long run of edits takes few.
func (r *ledger) readBack(t *timeline, f filter, within Interval, count, patience uint64) finding {
	found := finding{next: within.Last, lacks: count}
	gaps, reactions := t.selection(f).Gaps, t.selection(filter{}).Gaps
	read, run := map[uint64]*pb.Message{}, uint64(0)
	for found.next >= within.First && r.failed == nil {
		gap, skips := gaps.Find(found.next)
		if !skips {
			gap, skips = reactions.Find(found.next)
		}
		if skips {
			found.next, run = gap.First-1, 0
			continue
		}
		if found.lacks == 0 || !t.Intervals.Has(found.next) {
			break
		}
		if run++; read[found.next] == nil {
			n := max(found.lacks, found.passed)
			if f.tag != "" { // the next gap may be near, and full of stored messages
				n = run
			}
			for _, m := range r.read(t, Interval{t.Intervals.back(found.next, n), found.next}) {
				read[m.GetSeqId()] = m
			}
		}
		m := read[found.next]
		matches := f.matches(TagsOf(m))
		if !matches && found.passed >= patience {
			break
		}
		if matches && m.GetRevises() == nil && !r.isParticipation(m) {
			found.messages = append(found.messages, m)
		}
		switch found.next--; {
		case !matches:
			found.passed++
		case isAloud(m) || f.tag != "":
			found.lacks--
		default:
			found.passed++
			found.uncounted++
		}
	}
	slices.Reverse(found.messages)
	return found
}

// isWanted reports whether a pull will bring what the store lacks of an interval.
func (t *timeline) isWanted(i Interval) bool {
	return !t.Intervals.Has(i.Last) && t.Intervals.withAll(t.wanted).Covers(i)
}

func (t *timeline) want(i Interval) {
	t.wanted = t.wanted.With(Interval{max(i.First, t.first()), min(i.Last, t.Complete)})
}
