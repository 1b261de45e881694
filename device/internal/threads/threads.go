// Package threads shows what is unread in collapsed threads, and tells the cluster which of them the user follows.
//
// Only the cluster knows which threads a user follows. So the device counts the main line itself, takes the replies
// from the dialog, and subtracts those that the user has read or left since.
package threads

import (
	"cmp"
	"math"
	"slices"

	"tidemark"
	"tidemark/device/internal/index"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// maxThreads bounds the threads that the device keeps of one conversation.
const maxThreads = tidemark.MaxThreadPage

// Threads owns the unread threads and the unsent follows.
type Threads struct {
	ledger *ledger.Ledger
	index  *index.Index
	link   *link.Link
	outbox *outbox.Outbox
}

// New returns the part on top of those that it calls.
func New(l *ledger.Ledger, x *index.Index, c *link.Link, o *outbox.Outbox) *Threads {
	return &Threads{ledger: l, index: x, link: c, outbox: o}
}

func threadsIn(t *ledger.Timeline, given []*pb.Thread) (all []record.CountedThread) {
	for _, th := range given {
		all = append(all, record.CountedThread{Thread: record.Thread{
			Timeline: t.ID, Root: th.GetRootSeqId(), Unread: th.GetUnread(), UnreadMentions: th.GetUnreadMentions(),
			NextMention: th.GetNextMentionSeqId(), FirstUnread: th.GetFirstUnreadSeqId(), Last: th.GetLastSeqId(),
			ActivityMillis: record.MillisOf(th.GetActiveAt()),
		}})
	}
	return all
}

// oldestOf returns the last reply of the oldest thread, or 0.
func oldestOf(latest []record.CountedThread) uint64 {
	if len(latest) == 0 {
		return 0
	}
	return latest[len(latest)-1].Last
}

// Take takes the share of collapsed threads in a dialog, which may be nil, before the dialog's counts.
func Take(t *ledger.Timeline, given *pb.DialogThreads) {
	if given == nil {
		t.Uncollapse()
		return
	}
	t.SeparateMarks()
	latest := threadsIn(t, given.GetLatest())
	partial, oldest := given.GetCount() > uint64(len(latest)), oldestOf(latest)
	for _, th := range t.Threads.Latest { // the older ones stay on the screen until they are listed again
		stays := partial && th.Read == 0 && th.Last < oldest && th.FirstUnread > given.GetReadSeqId()
		same := func(other record.CountedThread) bool { return other.Root == th.Root }
		if stays && len(latest) < maxThreads && !slices.ContainsFunc(latest, same) {
			latest = append(latest, th)
		}
	}
	t.Uncounted = t.Uncounted || !t.CollapsedThreads
	t.CollapsedThreads = true
	t.Threads = record.CountedThreads{
		Tally: record.Tally{Unread: given.GetUnread(), Mentions: given.GetUnreadMentions()},
		Read:  given.GetReadSeqId(), Latest: latest, Partial: partial,
	}
}

// Settle gives a timeline the counts that the user sees.
func (ts *Threads) Settle(t *ledger.Timeline) {
	t.UnreadReplies, t.UnreadThreads = 0, nil
	if !t.CollapsedThreads || t.Left {
		return
	}
	read, first := max(t.RepliesRead(), t.First()-1), t.Announced
	var shown record.Tally
	for _, th := range t.Threads.Latest {
		// A dialog tells only the oldest of all mentions, so that of the main line has to come from the store.
		if th.NextMention != 0 && th.NextMention == t.MainLine.NextMention {
			stored, _ := ts.ledger.CountStored(t, t.Counted)
			t.MainLine.NextMention = cmp.Or(stored.NextMention, th.NextMention)
		}
		rest := ts.unreadAfter(t, th.Thread, max(read, th.Read, uint64(t.UnsentMark(tagOf(th.Root)))))
		if rest.Unread == 0 || t.IsLeaving(th.Root) {
			continue
		}
		t.UnreadThreads = append(t.UnreadThreads, rest)
		shown.Unread += rest.Unread
		shown.Mentions += rest.UnreadMentions
		if rest.UnreadMentions > 0 {
			first = min(first, rest.NextMention)
		}
	}
	if read < oldestOf(t.Threads.Latest) { // the threads that the device lacks are older than all that it has
		unread, mentions := record.SumOf(t.Threads.Latest)
		shown.Unread = record.Minus(shown.Unread+t.Threads.Unread, unread)
		shown.Mentions = record.Minus(shown.Mentions+t.Threads.Mentions, mentions)
	}
	t.UnreadReplies = shown.Unread
	t.Unread, t.UnreadMentions = t.MainLine.Unread+shown.Unread, t.MainLine.Mentions+shown.Mentions
	switch {
	case shown.Mentions == 0:
		t.NextMention = t.MainLine.NextMention
	case shown.Mentions == t.Threads.Mentions && t.Threads.NextMention != 0:
		t.NextMention = t.Threads.NextMention
	default: // a thread that the device lacks may have an older one, which the next count tells
		t.NextMention = min(first, cmp.Or(t.MainLine.NextMention, first))
	}
}

func tagOf(root uint64) string { return tidemark.ThreadTag(tidemark.SeqID(root)) }

// unreadAfter returns what is unread of a thread after a mark and the expiries, as far as the store tells.
func (ts *Threads) unreadAfter(t *ledger.Timeline, th record.Thread, mark uint64) record.Thread {
	rest := record.Span(max(mark+1, th.FirstUnread), th.Last)
	switch {
	case mark >= th.Last:
		return record.Thread{}
	case mark < th.FirstUnread && slices.Equal(t.Blanks.Without(rest), t.Blanks):
		return th
	}
	found := ts.index.ReadBack(t, ledger.Filter{Tag: tagOf(th.Root)}, rest, math.MaxInt, math.MaxInt)
	if found.Next >= rest.First {
		return th
	}
	th.Unread, th.UnreadMentions, th.NextMention, th.FirstUnread = 0, 0, 0, 0
	for _, m := range found.Messages {
		if !ts.ledger.Counts(m) {
			continue
		}
		th.Unread++
		th.FirstUnread = cmp.Or(th.FirstUnread, m.GetSeqId())
		if ts.ledger.Mentions(m) {
			th.UnreadMentions++
			th.NextMention = cmp.Or(th.NextMention, m.GetSeqId())
		}
	}
	return th
}

// List asks for the threads that a dialog had no room for.
func (ts *Threads) List(t *ledger.Timeline) {
	a, request := t.Asked(), &pb.ListThreadsRequest{User: ts.ledger.Config.User, Timeline: t.ID, PageSize: maxThreads}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_ListThreads{ListThreads: request}}
	ts.link.Ask(link.Counting, frame, func(f *pb.GatewayFrame) {
		switch page := f.GetListThreads(); {
		case page == nil && link.MayPass(f.GetProblem()):
			ts.link.Pause(f.GetProblem())
		case a.Current() && t.CollapsedThreads:
			ts.ledger.Change(t.ID).Threads.Partial = false
			if page != nil {
				t.Threads.Latest = threadsIn(t, page.GetThreads())
			}
			if page != nil && page.GetNextPageToken() == "" {
				before := t.Threads.Tally
				t.Threads.Unread, t.Threads.Mentions = record.SumOf(t.Threads.Latest)
				t.Stale = t.Stale || t.Threads.Tally != before // the main line may have been found by subtraction
			}
		}
	})
}
