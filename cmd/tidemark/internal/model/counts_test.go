package model

import (
	"errors"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
)

// These judges compare counts, summaries and pages by tag with a recount.

// countLine leaves out a mark that a trim has passed. The cluster may forget it at any time.
func (r *room) countLine(n tidemark.TagCount) string {
	if n.Tag = ""; n.Read < r.first {
		n.Read = 0
	}
	return fmt.Sprintf("%+v", n)
}

func (r *room) summaryLine(s *tidemark.MessageSummary) string {
	if s == nil || s.Empty() {
		return ""
	}
	return fmt.Sprint(s.SeqID, " has ", s.Reactions, r.countLine(s.Replies), s.Following)
}

// judgeCounts asks each user for all tags that a room has ever had.
func (s *site) judgeCounts(w *world, r *room) {
	tags, targets := r.everTagged()
	for _, u := range users {
		m, isMember := r.members[u]
		if !isMember {
			continue
		}
		check(s.compareCounts(w, u, r.recount(r.start(m)), client.TagQuery{Tags: tags, SeqIDs: targets}))
		if r.visible(m) > r.start(m) {
			q := client.TagQuery{Tags: tags, SeqIDs: targets, Reader: tidemark.ReaderID(u)}
			check(s.compareCounts(w, u, r.recount(r.visible(m)), q))
		}
	}
}

func (s *site) compareCounts(w *world, u user, c recount, all client.TagQuery) error {
	var got, want []string
	for q := all; len(all.Tags) > 0; { // there are fewer targets than tags
		q.Tags = all.Tags[:min(len(all.Tags), tidemark.MaxCountedTags)]
		q.SeqIDs = all.SeqIDs[:min(len(all.SeqIDs), tidemark.MaxCountedTags)]
		all.Tags = all.Tags[len(q.Tags):]
		all.SeqIDs = all.SeqIDs[len(q.SeqIDs):]
		answer := must(s.clients[u].CountTags(w.ctx, c.id, q))
		for _, n := range answer.Counts {
			got = append(got, n.Tag+c.countLine(n))
		}
		for _, summary := range answer.Summaries {
			got = append(got, c.summaryLine(&summary))
		}
		for _, tag := range q.Tags {
			want = append(want, tag+c.countLine(c.count(u, tag)))
		}
		for _, seq := range q.SeqIDs {
			if summary := c.beside(u, seq); !summary.Empty() {
				want = append(want, c.summaryLine(&summary))
			}
		}
	}
	return difference(fmt.Sprintf("the counts of %s in %s for %s from %d", c.id, s.name, u, c.from), got, want)
}

// judgeTagPages has a user read some tags, and the room without replies or reactions.
func (s *site) judgeTagPages(w *world, u user, r *room) {
	all, _ := r.everTagged()
	tags := slices.Compact(slices.Sorted(slices.Values([]string{pick(w, all), pick(w, all), pick(w, all)})))
	if !r.has(u) {
		_, err := s.clients[u].CountTags(w.ctx, r.id, client.TagQuery{Tags: tags})
		if !errors.Is(err, tidemark.ErrPermissionDenied) {
			failf("%s is no participant of %s in %s, and its count gets %v", u, r.id, s.name, err)
		}
		return
	}
	c := r.recount(r.start(r.members[u]))
	check(s.compareSelection(w, u, c, fmt.Sprint(tags), client.Tagged(tags...), true, func(seq seqID) bool {
		return slices.ContainsFunc(tags, func(tag string) bool {
			return slices.Contains(c.tagged[tag], seq) || r.at(seq).isIn(tag)
		})
	}))
	what, option, isLeftOut := "all but replies", client.WithoutReplies(), (*entry).isReply
	if w.chance(2) {
		what, option, isLeftOut = "all but reactions", client.WithoutReactions(), (*entry).isReaction
	}
	check(s.compareSelection(w, u, c, what, option, false, func(seq seqID) bool { return !isLeftOut(r.at(seq)) }))
	check(s.compareSelection(w, u, c, "what a screen draws", client.MessagesOnly(), false, r.isDrawn))
	if slices.ContainsFunc(r.entries, func(e entry) bool { return e.expired }) {
		lasts := func(seq seqID) bool { return !r.hasVanished(seq) }
		check(s.compareSelection(w, u, c, "all but the expired", client.WithoutExpired(), false, lasts))
	}
}

// isIn reports whether a tag is that of the thread of a message, which may have been recalled.
func (e *entry) isIn(tag string) bool {
	return e.revises == 0 && e.isReply() && tag == tidemark.ThreadTag(e.thread)
}

// maxSelected keeps the pages of a bulk cheap.
const maxSelected = 80

// isDrawn reports whether a page of messages has an entry.
func (r *room) isDrawn(seq seqID) bool {
	e := r.at(seq)
	return e.revises == 0 && e.reaction.Target == 0 && !(e.silent && e.recalled) && !r.hasVanished(seq)
}

// compareSelection reads two pages from either end. Backward, they have only messages, unless they select by tags.
func (s *site) compareSelection(
	w *world, u user, c recount, what string, selection client.ReadOption, byTags bool, selects func(seqID) bool,
) error {
	var seqs []seqID
	for seq := c.from; seq <= c.last(); seq++ {
		if selects(seq) {
			seqs = append(seqs, seq)
		}
	}
	n, start := min(len(seqs), maxSelected), client.Limit(maxSelected)
	if w.chance(2) {
		if !byTags {
			seqs = slices.DeleteFunc(seqs, func(seq seqID) bool { return !c.isDrawn(seq) })
		}
		n, start = min(len(seqs), maxSelected), client.Newest(maxSelected)
		slices.Reverse(seqs)
	}
	var got, want []string
	for _, seq := range seqs[:n] {
		want = append(want, entryLine(seq, c.shown(seq, c.from))+c.summaryLine(new(c.beside(u, seq))))
	}
	for m, err := range s.clients[u].Messages(w.ctx, c.id, selection, start, client.WithSummaries(), client.PageSize(n/2+1)) {
		check(err)
		got = append(got, entryLine(m.SeqID, string(m.Payload))+c.summaryLine(m.Summary))
	}
	return difference(fmt.Sprintf("%s of %s in %s for %s", what, c.id, s.name, u), got, want)
}

// isOptional reports whether a device may show an empty entry or not. It may not know that a recalled one was a
// reaction, or that an expired one has replies. Without dialogs, an expiry is a recall.
func (r *room) isOptional(seq seqID, knowsDialogs bool) bool {
	if seq > r.last() {
		return false
	}
	e := r.at(seq)
	return e.recalled && e.reaction.Target != 0 || e.expired && (!knowsDialogs || !r.hasVanished(seq))
}

// judgeViews has a phone show one tag and the main line. It must notice outdated counts by itself.
func (p *phone) judgeViews(w *world, r *room) {
	if !r.has(p.user) {
		return
	}
	tags, _ := r.everTagged()
	tags = slices.DeleteFunc(tags, func(tag string) bool { return must(tidemark.ParseTags(tag)).IsReaction() })
	tag, c := pick(w, tags), r.recount(r.visible(r.members[p.user]))
	p.follow(r)
	if r.end() < r.last() { // only the screen has these counts before the next message
		await(func() error { return p.compareRole(r) })
		check(p.Follow(string(r.id), device.OnScreen))
		defer p.rest(r)
	}
	await(func() error {
		return errors.Join(
			p.compareView(c, device.View{Tag: tag, Count: maxSelected}),
			p.compareView(c, device.View{WithoutReplies: true, Count: maxSelected}))
	})
}

func (p *phone) compareView(c recount, v device.View) error {
	window, from := now(must(p.View(p.ctx, string(c.id), v))), c.from
	if len(window.Messages) >= v.Count {
		from = max(from, seqID(window.Messages[0].GetSeqId()))
	}
	isOpen := func(seq seqID) bool { return c.isOptional(seq, true) }
	line := func(seq seqID, text string, s tidemark.MessageSummary) string {
		return entryLine(seq, text) + c.summaryLine(&s)
	}
	got, want := []string{c.countLine(window.Tagged)}, []string{c.countLine(c.count(p.user, v.Tag))}
	for _, m := range window.Messages {
		if seq := seqID(m.GetSeqId()); !isOpen(seq) {
			got = append(got, line(seq, string(m.GetPayload()), window.Summaries[m.GetSeqId()]))
		}
	}
	for _, seq := range c.messages(from) {
		e := c.at(seq)
		selected := slices.Contains(e.tags, v.Tag) || e.isIn(v.Tag) || v.WithoutReplies && !e.isReply()
		if selected && e.reaction.Target == 0 && !e.expired && !isOpen(seq) {
			want = append(want, line(seq, e.text, c.beside(p.user, seq)))
		}
	}
	if err := difference(fmt.Sprintf("%+v of %s on %s", v, c.id, p), got, want); err != nil {
		return fmt.Errorf("%w; loading: %v, counting: %v, %+v", err, window.Loading, window.Counting, window.Timeline)
	}
	return nil
}
