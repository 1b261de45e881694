package views

import (
	"slices"
	"time"

	"tidemark"
	"tidemark/device/internal/index"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// A view fetches only the messages that it shows. They are stored as any others, and the SeqIds between them are noted
// as gaps. A SeqId that is neither stored nor in a gap has to be fetched.

// PullPages has whole intervals of a feed pulled, because the cluster does not select from those.
func (vs *Views) PullPages(t *ledger.Timeline) {
	if !vs.ledger.IsFeed(t.ID) {
		return
	}
	for _, p := range t.Pages {
		t.Want(p.Interval)
	}
	t.Pages = nil
}

// Ask sends the first request that a view waits for.
func (vs *Views) Ask(timelines []*ledger.Timeline) {
	for _, t := range timelines {
		if !vs.ledger.Now.Before(t.RetryAt) {
			t.Postponed = nil
		}
		for _, p := range t.Pages {
			if !t.Postponed.Has(p.Start()) {
				vs.askPage(t, p)
				return
			}
			vs.ledger.WakeAt(t.RetryAt)
		}
		if t.Wished.None() {
			continue
		}
		if !vs.ledger.Now.Before(t.CountAt) {
			vs.askCounts(t)
			return
		}
		vs.ledger.WakeAt(t.CountAt)
	}
}

// archiveRetry is how long a page waits after the archive has failed. Other requests go on meanwhile, because the quote
// of one old message must not hold up the device.
const archiveRetry = 10 * time.Second

func isOfArchive(p *pb.Problem) bool {
	return p.GetTitle() == "ARCHIVE_UNAVAILABLE" || p.GetTitle() == "ARCHIVE_DAMAGED"
}

// askSelected sends a request for a view. It calls take with an answer that still counts, or with the archive's failure
// to give a page.
func (vs *Views) askSelected(t *ledger.Timeline, request *pb.DeviceFrame, take func(*pb.GatewayFrame)) {
	a, complete := t.Asked(), t.Complete
	vs.link.Ask(link.Selecting, request, func(f *pb.GatewayFrame) {
		last := max(f.GetRead().GetTimeline().GetLastSeqId(), f.GetCountTags().GetLastSeqId())
		switch p := f.GetProblem(); {
		case !a.Current() || vs.ledger.Change(t.ID).Frozen():
		case p.GetTitle() == "TIMELINE_NOT_FOUND" || p == nil && last < complete:
			t.Doubt = record.Suspected
		case p == nil || request.GetRead() != nil && isOfArchive(p):
			take(f)
		case p.GetTitle() != "PERMISSION_DENIED" || !vs.stream.ConcludeRemoval(t):
			t.Refused = vs.link.FailedFor(t, p)
		}
	})
}

func (vs *Views) askPage(t *ledger.Timeline, p ledger.PageWish) {
	request := &pb.ReadRequest{
		Timeline: t.ID, Reader: vs.ledger.Config.User, Start: &pb.ReadRequest_BeforeSeqId{BeforeSeqId: p.Last + 1},
		Limit: uint32(min(p.Last+1-p.First, link.PullMessages)), WithSummaries: true, WithPreviousDigests: true,
		WithoutReactions: p.Tag == "", WithoutReplies: p.WithoutReplies, WithoutExpired: true,
	}
	if p.Tag != "" {
		request.Tags = []string{p.Tag}
	}
	t.Unrevised, t.Replied = record.Intervals{record.Span(1, p.Last)}, nil
	if p.Forward {
		request.Start = &pb.ReadRequest_FromSeqId{FromSeqId: p.First}
		t.Unrevised = record.Intervals{record.Span(p.First, t.Complete)} // later entries are the stream's
	}
	t.Asking = ledger.Counts{Summaries: t.Unrevised, Replies: t.Unrevised}
	vs.ledger.Stats.Pulls++
	vs.askSelected(t, &pb.DeviceFrame{Request: &pb.DeviceFrame_Read{Read: request}}, func(f *pb.GatewayFrame) {
		t.Pages = nil // the page may serve other views too, and those that it does not serve wish again
		if f.GetProblem() != nil {
			t.Postponed, t.RetryAt = t.Postponed.With(record.Only(p.Start())), vs.ledger.Now.Add(archiveRetry)
			return
		}
		vs.takePage(t, p, f.GetRead())
	})
}

// beyond returns the SeqIds that a page has not come to. next is 0 if there are none.
func beyond(p ledger.PageWish, next uint64) record.Interval {
	if p.Forward && next != 0 {
		return record.Span(next, record.Everything.Last)
	}
	return record.Span(1, next)
}

func (vs *Views) takePage(t *ledger.Timeline, p ledger.PageWish, page *pb.ReadResponse) {
	head, previous := page.GetTimeline(), page.GetPreviousDigests()
	vs.stream.RaiseFloor(t, max(head.GetFirstSeqId(), page.GetFloorSeqId()))
	gaps := t.Unrevised.Without(record.Span(1, t.Floor-1)).Without(beyond(p, page.GetNextSeqId()))
	var loaded record.Intervals
	var seqs []uint64
	for i, m := range page.GetMessages() {
		seq := m.GetSeqId()
		if gaps.Has(seq) && !t.Intervals.Has(seq) {
			if i >= len(previous) || !vs.ledger.FitsBetween(t, m, previous[i]) {
				vs.ledger.Damaged(t, seq)
				break
			}
			vs.ledger.Put(t, m)
			vs.outbox.Echo(t, m)
			loaded = loaded.With(record.Only(seq))
			if seq == t.Complete {
				t.Digest = m.GetDigest()
			}
		}
		gaps = gaps.Without(record.Only(seq))
		seqs = append(seqs, seq)
	}
	for _, i := range loaded {
		vs.ledger.Emit(record.Event{Kind: record.Loaded, Timeline: t.ID, From: i.First, To: i.Last})
	}
	if t.Frozen() {
		return
	}
	if len(t.Digest) == 0 && head.GetLastSeqId() == t.Complete {
		t.Digest = head.GetDigest()
	}
	gaps = record.Difference(gaps, t.Replied)
	if s := t.Selection(p.Filter); len(gaps) > 0 {
		s.Gaps = record.Union(s.Gaps, gaps)
		vs.index.StoreSelection(t, s)
	}
	vs.index.TakeSummaries(t, seqs, page.GetSummaries(), head.GetLastSeqId())
}

// countGap is the least time between two rounds of counts in a timeline. It lets changes come together.
const countGap = 200 * time.Millisecond

func (vs *Views) askCounts(t *ledger.Timeline) {
	tags := slices.Clone(t.Wished.Tags[:min(len(t.Wished.Tags), tidemark.MaxCountedTags)])
	request := &pb.CountTagsRequest{Timeline: t.ID, Reader: vs.ledger.Config.User, Tags: tags}
	for _, i := range t.Wished.Summaries {
		for seq := i.First; seq <= i.Last && len(request.SeqIds) < tidemark.MaxCountedTags; seq++ {
			request.SeqIds = append(request.SeqIds, seq)
		}
	}
	if len(request.SeqIds) < tidemark.MaxCountedTags {
		t.CountAt = vs.ledger.Now.Add(countGap)
	}
	t.Asking = ledger.Counts{Summaries: t.Wished.Summaries, Replies: t.Wished.Summaries, Tags: tags}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_CountTags{CountTags: request}}
	vs.askSelected(t, frame, func(f *pb.GatewayFrame) {
		answer := f.GetCountTags()
		vs.index.TakeSummaries(t, request.GetSeqIds(), answer.GetSummaries(), answer.GetLastSeqId())
		for _, c := range answer.GetCounts() {
			s := t.Selection(ledger.Filter{Tag: c.GetTag()})
			s.Count = index.TagCountOf(c)
			vs.index.StoreSelection(t, s)
			t.Wished.Tags = record.Without(t.Wished.Tags, s.Tag)
		}
		t.Fresh.Tags = append(t.Fresh.Tags, t.Asking.Tags...)
	})
}
