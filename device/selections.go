package device

import (
	"slices"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// A view fetches only the messages that it shows. They are stored as any others, and the SeqIds between them are noted
// as gaps. A SeqId that is neither stored nor in a gap has to be fetched.

const (
	// Beyond maxSelections, a timeline forgets those that were last fetched more than selectionLife ago.
	maxSelections, selectionLife = 16, time.Minute
	// selecting is the kind of the requests for pages and counts.
	selecting = "select"
)

// Selection is what a device remembers of the views with one Tag and WithoutReplies. Apps do not need it.
type Selection struct {
	Tag            string `json:"tag,omitempty"`
	WithoutReplies bool   `json:"without_replies,omitempty"`
	// Gaps are SeqIds that such a view leaves out.
	Gaps Intervals `json:"gaps,omitempty"`
	// Count is what the cluster has last said of the tag.
	Count         tidemark.TagCount `json:"count,omitzero"`
	FetchedMillis int64             `json:"fetched_millis"`
}

// filter says which messages a view has. The zero value has all but reactions.
type filter struct {
	tag            string
	withoutReplies bool
}

func (s Selection) filter() filter { return filter{s.Tag, s.WithoutReplies} }

func (f filter) matches(tags tidemark.Tags) bool {
	return !tags.IsReaction() && (f.tag == "" || tags.Has(f.tag)) && (!f.withoutReplies || tags.Thread == 0)
}

// rootOf returns the root of a thread's tag, or 0.
func rootOf(tag string) uint64 {
	tags, _ := tidemark.ParseTags(tag) // an invalid one has no root
	return uint64(tags.Thread)
}

// pageWish asks for as many messages as its interval has SeqIds, back from the last of those.
type pageWish struct {
	filter
	Interval
}

// viewing is what a timeline keeps in memory for its views.
type viewing struct {
	pages []pageWish
	// unrevised are the SeqIds of the page in flight that no revision has overtaken.
	unrevised Intervals
	// fresh are the counts that nothing has changed since the cluster gave them, and asking is the same for the request
	// in flight. wished are those that views lack. They are asked for at countAt or later.
	fresh, asking, wished counts
	countAt               time.Time
	// reacted is the SeqId of the user's last reaction. Older counts would undo it.
	reacted uint64
	// sentMarks are the marks that the cluster has answered. It stores none that passes no message, so an app that
	// marks after each change of a window would otherwise never come to rest.
	sentMarks map[string]tidemark.SeqID
}

// forgetViews follows a part of the timeline that the device will never see.
func (t *timeline) forgetViews() { t.Selections, t.viewing = nil, viewing{} }

func (t *timeline) selection(f filter) Selection {
	if at := slices.IndexFunc(t.Selections, func(s Selection) bool { return s.filter() == f }); at >= 0 {
		return t.Selections[at]
	}
	return Selection{Tag: f.tag, WithoutReplies: f.withoutReplies}
}

func (r *ledger) storeSelection(t *timeline, s Selection) {
	var kept []Selection
	s.FetchedMillis = r.now.UnixMilli()
	for i, other := range t.Selections {
		old := len(t.Selections)-i > maxSelections && s.FetchedMillis-other.FetchedMillis > selectionLife.Milliseconds()
		switch {
		case other.filter() == s.filter():
		case old && other.Tag != "":
			t.fresh.tags = without(t.fresh.tags, other.Tag)
		default:
			kept = append(kept, other)
		}
	}
	t.Selections = append(kept, s)
}

func (t *timeline) changeGaps(gaps func(Selection) Intervals) {
	t.Selections = slices.Clone(t.Selections)
	for i, s := range t.Selections {
		t.Selections[i].Gaps = gaps(s)
	}
}

// hasTags reports whether the requests about tags may be sent now.
func (r *Replica) hasTags() bool {
	return r.link != nil && r.link.knowsTags && !r.now.Before(r.link.tagsAt)
}

// learnTags takes a welcome. A list that an older device or gateway has brought lacks the mentions.
func (r *Replica) learnTags(knows bool) {
	r.link.knowsTags = knows
	if r.account.Mentions == knows {
		return
	}
	r.account.Mentions = knows
	r.storeAccount()
	if knows {
		r.relist()
	}
}

// pullPages has whole intervals pulled where nobody can select from them.
func (r *Replica) pullPages(t *timeline) {
	if r.hasTags() && !r.isFeed(t.ID) {
		return
	}
	for _, p := range t.pages {
		t.want(p.Interval)
	}
	t.pages = nil
}

// askViews sends the first request that a view waits for.
func (r *Replica) askViews(timelines []*timeline) {
	for _, t := range timelines {
		switch {
		case len(t.pages) > 0:
			r.askPage(t, t.pages[0])
			return
		case !r.now.Before(t.countAt):
			r.askCounts(t)
			return
		}
		r.wakeAt(t.countAt)
	}
}

// askSelected sends a request for a view, and calls take unless it fails or its answer no longer counts.
func (r *Replica) askSelected(t *timeline, request *pb.DeviceFrame, take func(*pb.GatewayFrame)) {
	a, complete := asked{t, t.turn}, t.Complete
	r.ask(selecting, request, func(f *pb.GatewayFrame) {
		last := max(f.GetRead().GetTimeline().GetLastSeqId(), f.GetCountTags().GetLastSeqId())
		switch p := f.GetProblem(); {
		case !a.current() || r.change(t.ID).frozen():
		case lacksDialogs(p):
			r.link.tagsAt = r.now.Add(dialogsRetry)
		case p.GetTitle() == "TIMELINE_NOT_FOUND" || p == nil && last < complete:
			t.Doubt = Suspected
		case p == nil:
			take(f)
		case p.GetTitle() != "PERMISSION_DENIED" || !r.concludeRemoval(t):
			t.refused = r.failedFor(t, p)
		}
	})
}

func (r *Replica) askPage(t *timeline, p pageWish) {
	request := &pb.ReadRequest{
		Timeline: t.ID, Reader: r.config.User, Start: &pb.ReadRequest_BeforeSeqId{BeforeSeqId: p.Last + 1},
		Limit: uint32(min(p.Last+1-p.First, pullMessages)), WithSummaries: true, WithPreviousDigests: true,
		WithoutReactions: p.tag == "", WithoutReplies: p.withoutReplies,
	}
	if p.tag != "" {
		request.Tags = []string{p.tag}
	}
	t.unrevised = Intervals{{1, p.Last}}
	t.asking = counts{summaries: t.unrevised, replies: t.unrevised}
	r.stats.Pulls++
	r.askSelected(t, &pb.DeviceFrame{Request: &pb.DeviceFrame_Read{Read: request}}, func(f *pb.GatewayFrame) {
		t.pages = nil // the page may serve other views too, and those that it does not serve wish again
		r.takePage(t, p.filter, f.GetRead())
	})
}

func (r *Replica) takePage(t *timeline, f filter, page *pb.ReadResponse) {
	head, previous := page.GetTimeline(), page.GetPreviousDigests()
	r.raiseFloor(t, max(head.GetFirstSeqId(), page.GetFloorSeqId()))
	gaps := t.unrevised.Without(Interval{1, max(t.Floor-1, page.GetNextSeqId())})
	var loaded Intervals
	var seqs []uint64
	for i, m := range page.GetMessages() {
		seq := m.GetSeqId()
		if gaps.Has(seq) && !t.Intervals.Has(seq) {
			if i >= len(previous) || !r.fitsBetween(t, m, previous[i]) {
				r.damaged(t, seq)
				break
			}
			r.put(t, m)
			loaded = loaded.With(Interval{seq, seq})
			if seq == t.Complete {
				t.Digest = m.GetDigest()
			}
		}
		gaps = gaps.Without(Interval{seq, seq})
		seqs = append(seqs, seq)
	}
	for _, i := range loaded {
		r.emit(Event{Kind: Loaded, Timeline: t.ID, From: i.First, To: i.Last})
	}
	if t.frozen() {
		return
	}
	if len(t.Digest) == 0 && head.GetLastSeqId() == t.Complete {
		t.Digest = head.GetDigest()
	}
	if s := t.selection(f); len(gaps) > 0 {
		s.Gaps = s.Gaps.withAll(gaps)
		r.storeSelection(t, s)
	}
	r.takeSummaries(t, seqs, page.GetSummaries(), head.GetLastSeqId())
}
