package model

import (
	"fmt"
	"slices"
	"strings"
)

// A view is what somebody must see, as lines. The judges make the same lines of what the product answers.

func entryLine(seq seqID, text string) string { return fmt.Sprint(seq, ":", text) }

// shown returns the text of an entry for a reader who sees the room from a SeqID on.
func (r *room) shown(seq, from seqID) string {
	e := r.at(seq)
	if e.revises == 0 {
		return e.text
	}
	if target := r.at(e.revises); e.revises >= from && target.revision == seq {
		return target.text
	}
	return ""
}

// page returns all entries from a SeqID on.
func (r *room) page(from seqID) (lines []string) {
	for seq := from; seq <= r.last(); seq++ {
		lines = append(lines, entryLine(seq, r.shown(seq, from))+r.at(seq).termsLine())
	}
	return lines
}

// termsLine is empty for a revision entry, whose terms go when it is compacted.
func (e *entry) termsLine() string {
	if e.revises != 0 {
		return ""
	}
	return fmt.Sprint(" in ", e.thread, " until ", e.expires.UnixMilli(), " expired ", e.expired)
}

// hasVanished reports whether an entry has expired, and is not needed as the root of a thread.
func (r *room) hasVanished(seq seqID) bool {
	isReply := func(e entry) bool { return e.thread == seq && e.revises == 0 && !e.recalled }
	return r.at(seq).expired && !slices.ContainsFunc(r.entries[seq:], isReply)
}

// window is page without revision entries, reactions and what has expired.
func (r *room) window(from seqID) (lines []string) {
	for _, seq := range r.messages(from) {
		if r.at(seq).reaction.Target == 0 && !r.at(seq).expired {
			lines = append(lines, entryLine(seq, r.at(seq).text))
		}
	}
	return lines
}

func headLine(id roomID, first, last seqID, messages, participants uint64) string {
	return fmt.Sprintf("%s has %d to %d, %d messages, %d participants", id, first, last, messages, participants)
}

func (ref *reference) heads() (lines []string) {
	for _, id := range roomIDs {
		if r := ref.rooms[id]; r.exists {
			messages := uint64(len(r.messages(r.first)))
			lines = append(lines, headLine(id, r.first, r.last(), messages, uint64(len(r.members))))
		}
	}
	return lines
}

func (e *entry) isUnreadTo(u user) bool { return !e.silent && !e.recalled && !e.isBy(u) }

// summary returns the unread count of a member, and the newest message of the main line that is not silent.
func (r *room) summary(u user) (unread uint64, newest string) {
	m := r.members[u]
	for _, seq := range slices.Backward(r.messages(r.visible(m))) {
		e := r.at(seq)
		if newest == "" && !e.silent && !e.expired && !r.isCollapsed(seq) {
			newest = entryLine(seq, e.text)
		}
		if r.isUnread(u, seq) {
			unread++
		}
	}
	return unread, newest
}

// isGoneTo reports whether an inbox has lost an entry: it was trimmed, or edited after the user had left.
func (r *room) isGoneTo(u user, seq seqID) bool {
	e := r.at(seq)
	return seq < r.first || e.revision != 0 && !e.recalled && !slices.Contains(r.at(e.revision).recipients, u)
}

func deliveryLine(id roomID, what string) string {
	return strings.Join([]string{string(id), what}, " ")
}

func (ref *reference) inbox(u user) (lines []string) {
	for _, d := range ref.inboxes[u] {
		switch r := ref.rooms[d.room]; {
		case d.event != "":
			lines = append(lines, deliveryLine(d.room, d.event))
		case r.isGoneTo(u, d.seq):
			lines = append(lines, deliveryLine(d.room, entryLine(d.seq, "")))
		default:
			lines = append(lines, deliveryLine(d.room, entryLine(d.seq, r.shown(d.seq, r.first))))
		}
	}
	return lines
}

// inboxCounts returns how many messages an inbox has, and how many of them are unread.
func (ref *reference) inboxCounts(u user) (messages, unread uint64) {
	for _, d := range ref.inboxes[u] {
		r := ref.rooms[d.room]
		if d.event != "" {
			messages++
		} else if e := r.at(d.seq); e.revises == 0 && !r.isGoneTo(u, d.seq) {
			messages++
			if !d.read && e.isUnreadTo(u) {
				unread++
			}
		}
	}
	return messages, unread
}

// held returns the texts that the cluster still has. All others are erased.
func (ref *reference) held() map[string]bool {
	texts := map[string]bool{}
	for _, r := range ref.rooms {
		for _, e := range r.entries[r.first-1:] {
			if e.text != "" {
				texts[e.text] = true
			} else if e.isReaction() && textPattern.MatchString(e.reaction.Key) {
				texts[e.reaction.Key] = true
			}
		}
	}
	return texts
}

// withdrawn returns all texts of the messages that were recalled or deleted. No device may keep them.
func (ref *reference) withdrawn() map[string]bool {
	return ref.texts(func(e *entry) bool { return e.recalled || e.deleted })
}

// texts returns all that some messages have ever had.
func (ref *reference) texts(of func(*entry) bool) map[string]bool {
	texts := map[string]bool{}
	for _, r := range ref.rooms {
		for _, e := range r.entries {
			if of(&e) {
				for _, text := range append(slices.Clip(e.former), e.text) {
					texts[text] = true
				}
			}
		}
	}
	return texts
}
