package model

import (
	"fmt"
	"math"
	"slices"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
)

// A user who reads all that its app can show has a badge of zero. The apps of this file find their messages by what the
// product tells them, and not by the reference.

// openUnread reads the main line and the listed threads of a dialog, as an app on the SDK does. It returns the unread
// messages and mentions that it has met, and the marks at the end of each.
func (s *site) openUnread(w *world, u user, d client.Dialog) (unread, mentioning uint64, marks []dialogChange) {
	open := func(mark dialogChange, from seqID, options ...client.ReadOption) {
		options = append(options, client.From(max(from, d.First, d.Floor)), client.WithoutExpired())
		for m, err := range s.clients[u].Messages(w.ctx, d.Timeline, options...) {
			check(err)
			e := entryOf(&m.Draft)
			if e.isReply() && m.SeqID <= s.rooms[d.Timeline].switched {
				continue // the app shows more than it counts
			}
			if m.Revises == nil && e.text != "" && e.isUnreadTo(u) {
				mark.seq = m.SeqID
				if unread++; s.rooms[d.Timeline].mentions(&e, u) {
					mentioning++
				}
			}
		}
		if mark.seq != 0 {
			marks = append(marks, mark)
		}
	}
	if d.Threads == nil {
		open(dialogChange{action: readingMain}, d.Read+1)
		return unread, mentioning, marks
	}
	open(dialogChange{action: readingMain}, d.Read+1, client.WithoutReplies())
	for _, t := range s.listThreads(w, u, d.Timeline) {
		open(dialogChange{action: readingThread, root: t.Root}, t.FirstUnread, client.Tagged(tidemark.ThreadTag(t.Root)))
	}
	return unread, mentioning, marks
}

// judgeBadges requires that the counts of a room lead to as many messages. The judges of lists see to it that the
// badge is the sum of the counts in the list.
func (s *site) judgeBadges(w *world, r *room) {
	for _, u := range r.users() {
		if unread, _ := r.summary(u); unread == 0 {
			continue
		}
		list := must(s.clients[u].ListDialogs(w.ctx, u, "")).Dialogs
		i := slices.IndexFunc(list, func(d client.Dialog) bool { return d.Timeline == r.id })
		if i < 0 {
			failf("%s has unread messages in %s of %s, which is not in its list", u, r.id, s.name)
		}
		if unread, mentioning, _ := s.openUnread(w, u, list[i]); unread != list[i].Unread ||
			mentioning != list[i].Mentions.Unread {
			failf("%s can open %d unread messages and %d mentions in %s of %+v", u, unread, mentioning, s.name, list[i])
		}
	}
}

func readEverything(w *world) bool {
	u := pick(w, users)
	if w.live.rows(u).totals().Unread == 0 {
		return false
	}
	readEverythingAs(w, u)
	return true
}

func readEverythingAs(w *world, u user) {
	s, p := w.live, w.somePhone(w.live, u)
	w.log(s, "%s reads everything", u)
	// Without dialogs, a device sends no mark below the one that it has. Another app can have left replies behind that.
	needsTerms := slices.ContainsFunc(roomIDs, func(id roomID) bool { return s.rooms[id].hasRepliesBehindMark(u) })
	switch t := w.tablets[u]; {
	case p != nil && w.chance(3) && (t.knowsDialogs() || !needsTerms):
		t.readEverything(w)
	case p != nil && p.online:
		p.readEverything(w)
	default:
		for _, d := range must(s.clients[u].ListDialogs(w.ctx, u, "")).Dialogs {
			_, _, marks := s.openUnread(w, u, d)
			for _, mark := range marks {
				s.updateDialog(w, s.rooms[d.Timeline], u, mark)
				s.rooms[d.Timeline].changeDialog(u, mark)
			}
		}
	}
	if t := must(s.clients[u].ListDialogs(w.ctx, u, "")).Totals; t.Badge+t.Unread+t.Mentions > 0 {
		failf("%s has read all that its app shows, and has the totals %+v", u, t)
	}
}

func (p *phone) readEverything(w *world) {
	await(func() error { return p.compareList(w.live.reference) })
	for _, t := range now(p.Timelines(p.ctx)) {
		r := w.live.rooms[roomID(t.ID)]
		if r == nil || !t.Listed || r.row(p.user).unread == 0 {
			continue
		}
		p.follow(r)
		await(func() error { return p.compareEnd(r) })
		p.readView(w, r, device.View{WithoutReplies: termsOf(t).collapsed}, dialogChange{action: readingMain})
		for _, thread := range p.threads(r.id) {
			view := device.View{Tag: tidemark.ThreadTag(thread.Root)}
			p.readView(w, r, view, dialogChange{action: readingThread, root: thread.Root})
		}
	}
}

// readView opens a view, and puts a mark at its last message.
func (p *phone) readView(w *world, r *room, v device.View, mark dialogChange) {
	v.Count = math.MaxInt32
	await(func() error {
		window := now(must(p.View(p.ctx, string(r.id), v)))
		if mark.seq = lastOf(window.Messages); window.Loading {
			return fmt.Errorf("%s still loads %+v of %+v", p, v, window.Timeline)
		}
		return nil
	})
	if mark.seq == 0 || mark.root == 0 && mark.seq <= r.members[p.user].read {
		return
	}
	p.change(w, r, mark)
	await(func() error { return p.hasSent(r) })
	r.changeDialog(p.user, mark)
}

func lastOf(shown []*pb.Message) seqID {
	if len(shown) == 0 {
		return 0
	}
	return seqID(shown[len(shown)-1].GetSeqId())
}
