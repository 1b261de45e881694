package device

import (
	"cmp"
	"math"
	"slices"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// MarkTagRead is Replica.MarkTagRead.
func (d *Device) MarkTagRead(timeline, tag string, seq uint64) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.MarkTagRead(now, timeline, tag, seq) })
}

// MarkTagRead moves the user's read mark for a tag forward on all devices, but not beyond Complete, in one step. The
// mark of the conversation stays. If the cluster does not take it, the event Refused follows.
func (r *Replica) MarkTagRead(now time.Time, id, tag string, seq uint64) (Output, error) {
	if err := tidemark.ValidateTag("tag", tag); err != nil {
		return Output{}, err
	}
	return r.step(now, func() {
		t := r.timelines[id]
		if t == nil || t.Left || !r.mayHaveDialog(id) {
			return
		}
		read := tidemark.SeqID(min(seq, t.Complete))
		if read <= max(t.unsentMark(tag), t.sentMarks[tag], t.selection(filter{tag: tag}).Count.Read) {
			return
		}
		others := slices.DeleteFunc(slices.Clone(t.UnsentTags), func(m tidemark.TagMark) bool { return m.Tag == tag })
		r.change(id).UnsentTags = append(others, tidemark.TagMark{Tag: tag, Read: read})
	})
}

func (t *timeline) unsentMark(tag string) tidemark.SeqID {
	if at := slices.IndexFunc(t.UnsentTags, func(m tidemark.TagMark) bool { return m.Tag == tag }); at >= 0 {
		return t.UnsentTags[at].Read
	}
	return 0
}

// shownCount applies the unsent mark and the floor to a count of the cluster, as far as the store allows.
func (r *ledger) shownCount(t *timeline, tag string, c tidemark.TagCount) tidemark.TagCount {
	if uint64(c.Last) < t.first() {
		return tidemark.TagCount{}
	}
	c.Read = max(c.Read, t.unsentMark(tag))
	unread := Interval{max(uint64(c.Read)+1, t.first()), uint64(c.Last)}
	if c.Unread == 0 || uint64(c.FirstUnread) >= unread.First {
		return c
	}
	found := r.readBack(t, filter{tag: tag}, unread, math.MaxInt, math.MaxInt)
	if found.next >= unread.First {
		return c
	}
	c.Unread, c.FirstUnread = 0, 0
	for _, m := range found.messages {
		if isAloud(m) && !r.isUsers(m) {
			c.Unread++
			c.FirstUnread = cmp.Or(c.FirstUnread, tidemark.SeqID(m.GetSeqId()))
		}
	}
	return c
}

func (r *Replica) sendTagMarks(t *timeline) {
	a, sent := asked{t, t.turn}, t.UnsentTags[:min(len(t.UnsentTags), tidemark.MaxTags)]
	update := &pb.DialogUpdate{Timeline: t.ID}
	for _, mark := range sent {
		update.ReadTags = append(update.ReadTags, &pb.TagMark{Tag: mark.Tag, ReadSeqId: uint64(mark.Read)})
	}
	request := &pb.UpdateDialogsRequest{User: r.config.User, PartialSuccess: true, Updates: []*pb.DialogUpdate{update}}
	frame := &pb.DeviceFrame{Request: &pb.DeviceFrame_UpdateDialogs{UpdateDialogs: request}}
	r.ask(ackingRead, frame, func(f *pb.GatewayFrame) {
		switch p := f.GetProblem(); {
		case lacksDialogs(p):
			r.link.tagsAt = r.now.Add(dialogsRetry)
		case f.GetUpdateDialogs() == nil && mayPass(p):
			r.pauseOutbox(p)
		case a.current():
			r.tagsMarked(r.change(t.ID), sent, cmp.Or(p.GetTitle(), reasonsOf(f.GetUpdateDialogs().GetFailed())[t.ID]))
		}
	})
}

// tagsMarked takes the answer to marks. reason is empty if the cluster has applied them.
func (r *Replica) tagsMarked(t *timeline, sent []tidemark.TagMark, reason string) {
	if reason != "" {
		r.emit(Event{Kind: Refused, Timeline: t.ID, Reason: reason})
	}
	if reason == "PERMISSION_DENIED" {
		t.unsettable = true
		return
	}
	if t.sentMarks == nil {
		t.sentMarks = map[string]tidemark.SeqID{}
	}
	for _, mark := range sent { // the counts keep the marks until the cluster has counted again
		t.sentMarks[mark.Tag] = mark.Read
		r.changeSummary(t, rootOf(mark.Tag), func(s *summary) { s.Replies = r.shownCount(t, mark.Tag, s.Replies) })
		if s := t.selection(filter{tag: mark.Tag}); s.Count.Count > 0 {
			s.Count = r.shownCount(t, mark.Tag, s.Count)
			r.storeSelection(t, s)
		}
	}
	t.UnsentTags = slices.DeleteFunc(slices.Clone(t.UnsentTags), func(m tidemark.TagMark) bool {
		return slices.Contains(sent, m)
	})
	t.outdateMarks()
}
