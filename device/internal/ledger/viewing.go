package ledger

import (
	"slices"
	"time"

	"tidemark"
	"tidemark/device/internal/record"
)

// Filter says which messages a view has. The zero value has all but reactions.
type Filter struct {
	Tag            string
	WithoutReplies bool
}

// FilterOf returns the filter of a selection.
func FilterOf(s record.Selection) Filter { return Filter{s.Tag, s.WithoutReplies} }

// Matches reports whether the view has a message with these tags.
func (f Filter) Matches(tags tidemark.Tags) bool {
	return !tags.IsReaction() && (f.Tag == "" || tags.Has(f.Tag)) && (!f.WithoutReplies || tags.Thread == 0)
}

// PageWish asks for as many messages as its interval has SeqIds: back from the last, or Forward from the first.
type PageWish struct {
	Filter
	record.Interval
	Forward bool
}

// Start returns the SeqId at which the page begins.
func (p PageWish) Start() uint64 {
	if p.Forward {
		return p.First
	}
	return p.Last
}

// Viewing is what a timeline keeps in memory for its views.
type Viewing struct {
	Pages []PageWish
	// Postponed are the starts of the pages that the archive has failed to give. They wait until RetryAt.
	Postponed record.Intervals
	RetryAt   time.Time
	// Unrevised are the SeqIds of the page in flight that no revision has overtaken.
	Unrevised record.Intervals
	// Replied are the roots that have got a reply meanwhile. The page may leave them out as expired.
	Replied record.Intervals
	// Fresh are the counts that nothing has changed since the cluster gave them, and Asking is the same for the request
	// in flight. Wished are those that views lack. They are asked for at CountAt or later.
	Fresh, Asking, Wished Counts
	CountAt               time.Time
	// Reacted is the SeqId of the user's last reaction, or of a reply that keeps a timed root.
	// Older counts would undo it.
	Reacted uint64
	// ToldTo is how far the counts of an open conversation have come. OwedTo is the last reaction that the stream has
	// crossed in reliance on them.
	ToldTo, OwedTo uint64
	// Void are the stored entries that views have passed over as reactions, or because of an expiry. They need not be
	// read again.
	Void record.Intervals
	// SentMarks are the marks that the cluster has answered. It stores none that passes no message, so an app that
	// marks after each change of a window would otherwise never come to rest.
	SentMarks map[string]tidemark.SeqID
}

// Counts names some counts of a timeline. Replies stands for the part of summaries that read marks change.
type Counts struct {
	Summaries, Replies record.Intervals
	Tags               []string
}

// None reports whether there is nothing to ask for.
func (c Counts) None() bool { return len(c.Summaries)+len(c.Tags) == 0 }

// ForgetViews follows a part of the timeline that the device will never see.
func (t *Timeline) ForgetViews() { t.Selections, t.Viewing = nil, Viewing{} }

// ForgetViewsAfter is ForgetViews, but keeps the gaps that quiet reactions have left up to a SeqId: windows need them
// to get from one stored message to the next. With a timer, a gap may also be an expired root that has replies by now.
func (t *Timeline) ForgetViewsAfter(last uint64) {
	kept := t.Selection(Filter{})
	kept.Gaps = kept.Gaps.Without(record.Span(last+1, record.Everything.Last))
	t.ForgetViews()
	if t.QuietReactions && tidemark.TimerOf(t.Attributes) == 0 && len(kept.Gaps) > 0 {
		t.Selections = []record.Selection{kept}
	}
}

// OutdateSummaries follows reactions or replies to some messages.
func (t *Timeline) OutdateSummaries(of record.Interval) {
	t.Fresh.Summaries, t.Asking.Summaries = t.Fresh.Summaries.Without(of), t.Asking.Summaries.Without(of)
}

// Selection returns that of a filter, which may be empty.
func (t *Timeline) Selection(f Filter) record.Selection {
	if at := slices.IndexFunc(t.Selections, func(s record.Selection) bool { return FilterOf(s) == f }); at >= 0 {
		return t.Selections[at]
	}
	return record.Selection{Tag: f.Tag, WithoutReplies: f.WithoutReplies}
}

// ChangeGaps replaces the gaps of each selection.
func (t *Timeline) ChangeGaps(gaps func(record.Selection) record.Intervals) {
	t.Selections = slices.Clone(t.Selections)
	for i, s := range t.Selections {
		t.Selections[i].Gaps = gaps(s)
	}
}

// OutdateMarks follows a change of the floor, or one that may have moved the read mark of any tag.
func (t *Timeline) OutdateMarks() {
	t.Fresh, t.Asking = Counts{Summaries: t.Fresh.Summaries}, Counts{Summaries: t.Asking.Summaries}
}

// UnsentMark returns the read mark of a tag that the cluster has yet to learn, or 0.
func (t *Timeline) UnsentMark(tag string) tidemark.SeqID {
	if at := slices.IndexFunc(t.UnsentTags, func(m tidemark.TagMark) bool { return m.Tag == tag }); at >= 0 {
		return t.UnsentTags[at].Read
	}
	return 0
}
