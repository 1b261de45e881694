package scenario

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/query"
)

// check replays the writes in their final order. Each answer names the last SeqID of its state, so it must equal the
// model at that SeqID, whatever its consistency.
func (r *TagRecord) check(v *Verdict) {
	if !r.Finished {
		return // Finish has reported why
	}
	log, ok := r.log(v)
	if !ok {
		return
	}
	pages := map[tidemark.SeqID][]*TagPageSeen{}
	counts := map[tidemark.SeqID][]*TagCountsSeen{}
	var last tidemark.SeqID
	for i := range r.Pages {
		seen := &r.Pages[i]
		pages[seen.Last] = append(pages[seen.Last], seen)
		last = max(last, seen.Last)
	}
	for i := range r.Counts {
		seen := &r.Counts[i]
		counts[seen.Last] = append(counts[seen.Last], seen)
		last = max(last, seen.Last)
	}
	if int(last) > len(log) {
		v.add(TagHistory, string(tagRoom), "an answer has shown entry %d, but there are %d in the end", last, len(log))
	}
	var m tagModel
	for _, w := range log {
		m.apply(w)
		for _, seen := range pages[m.last()] {
			m.checkPage(v, seen)
		}
		for _, seen := range counts[m.last()] {
			m.checkCounts(v, seen)
		}
	}
}

// log returns the writes that took effect, in their order, unless the order does not fit what was sent.
func (r *TagRecord) log(v *Verdict) (log []*TagWrite, ok bool) {
	sent := map[string]*TagWrite{}
	for i := range r.Writes {
		w := &r.Writes[i]
		sent[w.ID] = w
		if w.Seq != 0 && (int(w.Seq) > len(r.Order) || r.Order[w.Seq-1] != w.ID) {
			v.add(TagHistory, string(tagRoom), "%s was acknowledged as entry %d, and is not there", w.ID, w.Seq)
			return nil, false
		}
	}
	for i, id := range r.Order {
		w := sent[id]
		if w == nil || int(w.Target) > i {
			v.add(TagHistory, string(tagRoom), "entry %d is %q, which was not sent, or not as often", i+1, id)
			return nil, false
		}
		delete(sent, id)
		log = append(log, w)
	}
	return log, true
}

// tagModel is a conversation by the rules of docs/reference/tags.md.
type tagModel struct {
	// entries has the entry with SeqID 1 first. A revision entry and a redacted message have no tags.
	entries []tagEntry
}

type tagEntry struct {
	sender   string
	tags     []string
	redacted bool
	// thread is the tag of a reply, also after its recall. revisesReply marks the revision entry of one.
	thread       string
	revisesReply bool
	// overruled marks a reaction after which its user has given the same one again, or taken it back.
	overruled bool
}

func (m *tagModel) last() tidemark.SeqID { return tidemark.SeqID(len(m.entries)) }

func (m *tagModel) apply(w *TagWrite) {
	if w.Target == 0 {
		m.overrule(w)
		e := tagEntry{sender: w.Sender, tags: w.Tags}
		if i := slices.IndexFunc(w.Tags, isThread); i >= 0 {
			e.thread = w.Tags[i]
		}
		m.entries = append(m.entries, e)
		return
	}
	target := &m.entries[w.Target-1]
	target.tags = w.Tags
	target.redacted = w.Redact
	m.entries = append(m.entries, tagEntry{revisesReply: target.thread != ""})
}

// overrule lets a reaction decide in place of its user's earlier ones with that target and key.
func (m *tagModel) overrule(w *TagWrite) {
	if !slices.ContainsFunc(w.Tags, isReaction) {
		return
	}
	given := strings.TrimPrefix(w.Tags[0], "un")
	for i := range m.entries {
		if e := &m.entries[i]; e.sender == w.Sender && e.has(given) {
			e.overruled = true
		}
	}
}

// has reports whether the pages and counts of a tag include the entry. Those of a reaction list who has reacted.
func (e *tagEntry) has(tag string) bool { return !e.overruled && slices.Contains(e.tags, tag) }

func (e *tagEntry) matches(o *tidemark.TagOptions) bool {
	if len(o.Tags) > 0 {
		return slices.ContainsFunc(o.Tags, e.has) || slices.Contains(o.Tags, e.thread)
	}
	return !(o.WithoutReplies && (e.thread != "" || e.revisesReply)) &&
		!(o.WithoutReactions && slices.ContainsFunc(e.tags, isReaction))
}

// matching returns up to limit entries of a range, in its direction.
func (m *tagModel) matching(r *query.Range, limit int) (seqs []tidemark.SeqID) {
	at, step := int(r.Seq), 1
	if r.Start == query.StartNewest {
		at, step = len(m.entries), -1
	}
	for ; at >= 1 && at <= len(m.entries) && len(seqs) < limit; at += step {
		if m.entries[at-1].matches(r.Tags) {
			seqs = append(seqs, tidemark.SeqID(at))
		}
	}
	return seqs
}

// count counts the messages with a tag from a SeqID on. Nobody sets a read mark.
func (m *tagModel) count(tag string, from tidemark.SeqID, user string) (c tidemark.TagCount) {
	for seq := from; seq <= m.last(); seq++ {
		e := &m.entries[seq-1]
		if !e.has(tag) {
			continue
		}
		c.Count++
		c.Last = seq
		if e.sender != user && !isReaction(tag) {
			c.Unread++
			c.FirstUnread = cmp.Or(c.FirstUnread, seq)
		}
	}
	return c
}

// reacting counts the users whose last message about a reaction gives it, and is not redacted.
func (m *tagModel) reacting(target tidemark.SeqID, key, user string) tidemark.ReactionCount {
	tag := fmt.Sprintf("react/%d/%s", target, key)
	c := tidemark.ReactionCount{Key: key}
	for _, e := range m.entries[target:] {
		if e.has(tag) {
			c.Count++
			c.Own = c.Own || e.sender == user
		}
	}
	return c
}

// summaries returns those that are not empty, with the reactions in the order of their keys.
func (m *tagModel) summaries(seqs []tidemark.SeqID, user string) (all []tidemark.MessageSummary) {
	for _, seq := range seqs {
		if seq < 1 || seq > m.last() {
			continue
		}
		s := tidemark.MessageSummary{SeqID: seq, Replies: m.count(fmt.Sprint("thread/", seq), seq, user)}
		for _, key := range slices.Sorted(slices.Values(reactionKeys)) {
			if c := m.reacting(seq, key, user); c.Count > 0 && !m.entries[seq-1].redacted {
				s.Reactions = append(s.Reactions, c)
			}
		}
		if len(s.Reactions) > 0 || s.Replies.Count > 0 {
			all = append(all, s)
		}
	}
	return all
}

// sorted returns summaries in the form that the model gives them.
func sorted(summaries []tidemark.MessageSummary) (all []tidemark.MessageSummary) {
	for _, s := range summaries {
		s.Reactions = slices.SortedFunc(slices.Values(s.Reactions),
			func(a, b tidemark.ReactionCount) int { return cmp.Compare(a.Key, b.Key) })
		all = append(all, s)
	}
	return all
}

// checkPage lets a page end early if it says that there is more, as one from the archive may.
func (m *tagModel) checkPage(v *Verdict, seen *TagPageSeen) {
	want := m.matching(&seen.Range, seen.Range.Limit+1)
	if seen.More {
		want = want[:min(len(want), len(seen.Seqs), seen.Range.Limit)]
	}
	slices.Sort(want)
	if !slices.Equal(seen.Seqs, want) {
		v.add(TagPage, string(tagRoom), "with %d entries, %s answers %+v from %d with %v (more: %v), and not %v",
			seen.Last, seen.Node, *seen.Range.Tags, seen.Range.Seq, seen.Seqs, seen.More, want)
		return
	}
	if len(want) > 0 {
		v.Counts.TagPages++
	}
	m.checkSummaries(v, seen.Node, seen.Seqs, string(seen.Range.Reader), seen.Summaries)
}

func (m *tagModel) checkCounts(v *Verdict, seen *TagCountsSeen) {
	user := string(seen.Query.Reader)
	var want []tidemark.TagCount
	for _, tag := range seen.Query.Tags {
		c := m.count(tag, 1, user)
		c.Tag = tag
		want = append(want, c)
	}
	if !slices.Equal(seen.Counts, want) {
		v.add(TagCount, string(tagRoom), "with %d entries, %s counts %+v for %s, and not %+v",
			seen.Last, seen.Node, seen.Counts, user, want)
	}
	if slices.ContainsFunc(want, func(c tidemark.TagCount) bool { return c.Count > 0 }) {
		v.Counts.TagCounts++
	}
	m.checkSummaries(v, seen.Node, seen.Query.SeqIDs, user, seen.Summaries)
}

func (m *tagModel) checkSummaries(
	v *Verdict, node string, seqs []tidemark.SeqID, user string, seen []tidemark.MessageSummary,
) {
	if got, want := sorted(seen), m.summaries(seqs, user); !reflect.DeepEqual(got, want) {
		v.add(TagCount, string(tagRoom), "with %d entries, %s sums up %v for %s as %+v, and not %+v",
			m.last(), node, seqs, user, got, want)
	}
}
