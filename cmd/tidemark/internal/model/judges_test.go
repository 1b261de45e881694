package model

import (
	"errors"
	"fmt"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
)

func judgeAll(w *world) bool {
	w.log(w.live, "all is judged")
	for _, s := range w.judged() {
		judgeSite(w, s)
	}
	w.live.judge(func() error { return w.lazy.compare(w) })
	await(func() error { return w.lazy.isQuiet(w) })
	w.backend.judge(w)
	judgeScreens(w)
	judgePhones(w)
	return true
}

// judgeSite compares all that a cluster answers. Only the counts of inboxes may lag, after a deletion.
func judgeSite(w *world, s *site) {
	walkArchive(s, func(token string) (*pb.ArchiveStep, error) {
		return s.admin.Cluster().Archive().Verify(w.ctx, "", token)
	})
	check(s.compareHeads(w))
	s.judge(func() error { return s.compareLists(w) })
	for _, id := range roomIDs {
		if r := s.rooms[id]; r.exists {
			check(s.compareParticipants(w, r))
			check(s.comparePage(w, s.admin, r, r.first, "the admin"))
			s.judgeCounts(w, r)
			s.judgeThreads(w, r)
			s.judgeBadges(w, r)
		}
	}
	for _, u := range users {
		for _, id := range roomIDs {
			check(s.compareRoom(w, u, s.rooms[id]))
			s.judgeTagPages(w, u, s.rooms[id])
		}
		check(s.compareBlocks(w, u))
		lines, _ := s.readInbox(w, u)
		check(difference(fmt.Sprintf("the inbox of %s in %s", u, s.name), lines, s.inbox(u)))
		await(func() error { return s.compareInboxCounts(w, u) })
	}
}

func (s *site) compareHeads(w *world) error {
	var lines []string
	for h, err := range s.admin.Timelines(w.ctx, "conv/") {
		check(err)
		lines = append(lines, headLine(h.ID, h.First, h.Last, h.Count, h.Participants))
	}
	return difference("the rooms of "+s.name, lines, s.heads())
}

func (s *site) compareParticipants(w *world, r *room) error {
	var got, want []string
	for p, err := range s.admin.Participants(w.ctx, r.id) {
		if !errors.Is(err, tidemark.ErrTimelineNotFound) {
			check(err)
			got = append(got, fmt.Sprint(p.User, " is ", p.Role, " from ", p.First))
		}
	}
	for _, u := range r.users() {
		want = append(want, fmt.Sprint(u, " is ", r.members[u].role, " from ", r.members[u].first))
	}
	return difference(fmt.Sprintf("the participants of %s in %s", r.id, s.name), got, want)
}

func (s *site) compareRoom(w *world, u user, r *room) error {
	if m, isMember := r.members[u]; isMember {
		return s.comparePage(w, s.clients[u], r, r.start(m), u)
	}
	if _, err := s.clients[u].Read(w.ctx, r.id); !errors.Is(err, tidemark.ErrPermissionDenied) {
		return fmt.Errorf("%s is no participant of %s in %s, and its read gets %v", u, r.id, s.name, err)
	}
	return nil
}

func (s *site) comparePage(w *world, c *client.Client, r *room, from seqID, reader user) error {
	var lines []string
	for m, err := range c.Messages(w.ctx, r.id) {
		check(err)
		e := entry{thread: m.Thread, expires: m.ExpiresAt, expired: m.Revision != nil && m.Revision.Expired}
		line := entryLine(m.SeqID, string(m.Payload))
		if m.Revises == nil {
			line += e.termsLine()
		}
		lines = append(lines, line)
	}
	return difference(fmt.Sprintf("%s of %s for %s", r.id, s.name, reader), lines, r.page(from))
}

// readInbox returns the lines of an inbox with their SeqIDs. Like the reference, it leaves out references to recalls.
func (s *site) readInbox(w *world, u user) (lines []string, seqs []seqID) {
	for m, err := range s.clients[u].Messages(w.ctx, tidemark.InboxOf(u)) {
		if errors.Is(err, tidemark.ErrTimelineNotFound) {
			break
		}
		check(err)
		line := deliveryLine(roomID(m.Attributes["timeline"]), m.Attributes["event"])
		if source := m.Source; source != nil {
			if r := s.rooms[source.Timeline]; len(m.Payload) == 0 && r.isRecall(source.SeqID) {
				continue
			}
			line = deliveryLine(source.Timeline, entryLine(source.SeqID, string(m.Payload)))
		}
		lines = append(lines, line)
		seqs = append(seqs, m.SeqID)
	}
	return lines, seqs
}

func (r *room) isRecall(seq seqID) bool {
	return seq <= r.last() && r.at(seq).revises != 0 && r.at(seq).recalled
}

func (s *site) compareInboxCounts(w *world, u user) error {
	inbox := tidemark.InboxOf(u)
	head, err := s.clients[u].Timeline(w.ctx, inbox)
	var unread uint64
	if !errors.Is(err, tidemark.ErrTimelineNotFound) {
		check(err)
		unread = must(s.clients[u].CursorsIn(w.ctx, tidemark.ReaderID(u), []roomID{inbox}))[0].Unread
	}
	if wantMessages, wantUnread := s.inboxCounts(u); head.Count != wantMessages || unread != wantUnread {
		return fmt.Errorf("the inbox of %s in %s has %d messages and %d unread; want %d and %d",
			u, s.name, head.Count, unread, wantMessages, wantUnread)
	}
	return nil
}
