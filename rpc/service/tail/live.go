package tail

import (
	"tidemark"
	"tidemark/internal/query"
)

// livePage is the next page of a subscription, made of recent commits.
type livePage struct {
	entries []query.LiveEntry
	// applied is the index of the last commit, and bytes the size of the entries in a reply.
	applied uint64
	bytes   int
}

// fill collects the entries after a position. It reports false if the commits do not have exactly what the store would
// show, or have more than a page.
func (p *livePage) fill(position tidemark.SeqID, due []news) bool {
	for _, n := range due {
		if n.commit == nil {
			return false
		}
		commit := n.commit.Load()
		if commit == nil {
			return false
		}
		growth := &commit.Timelines[n.growth]
		for _, e := range growth.Entries {
			if e.SeqID <= position {
				continue
			}
			p.bytes += e.Content.ReplyBytes()
			full := len(p.entries) == pageMessages || len(p.entries) > 0 && p.bytes > pageBytes
			if full || e.SeqID != position+1 || !commit.Intact(e.Content.Number) {
				return false
			}
			p.entries = append(p.entries, e)
			position++
		}
		if position < growth.Last || !commit.Intact(growth.Number) {
			return false
		}
		p.applied = commit.Applied
	}
	return true
}

// reset keeps the memory, but no message.
func (p *livePage) reset() {
	clear(p.entries)
	*p = livePage{entries: p.entries[:0]}
}

// serve gives a subscription its turn: from its news if that is possible, and otherwise from the store. It returns
// about how many bytes it has added.
func (t *tailStream) serve(s *subscription, due []news, credit uint64, response *batch) (size int, err error) {
	if due == nil || !s.live || s.notifyOnly {
		return t.turn(s, allowance{credit: credit}, response)
	}
	page := &t.page
	defer page.reset()
	if !t.needsNoStore(s) || !page.fill(s.position, due) || uint64(len(page.entries)) > credit {
		return t.turn(s, allowance{credit: credit, until: due[len(due)-1].last}, response)
	}
	if len(page.entries) == 0 {
		return 0, nil
	}
	if !t.trailsAreSent() {
		var sent bool
		if size, sent, err = t.sendTrailBefore(s, page.applied, response); err != nil || !sent {
			return size, err
		}
	}
	n, err := response.addLive(s, page)
	last := &page.entries[len(page.entries)-1]
	s.position = last.SeqID
	s.newest = query.Point{SeqID: last.SeqID, Digest: last.Digest}
	t.seen = max(t.seen, page.applied)
	t.spend(uint64(len(page.entries)))
	return size + n, err
}

// needsNoStore reports whether a subscription knows the digest at its position, and may see all of its timeline as it
// was appended. It is called after the commits, so it obeys each revocation that they follow.
func (t *tailStream) needsNoStore(s *subscription) bool {
	if s.newest.SeqID != s.position || s.newest.Digest == (tidemark.Digest{}) || t.parking.fetchOf(s) != nil {
		return false
	}
	p, err := t.server.Guard.Permissions(t.ctx)
	return err == nil && t.bindingOf(s, p) == query.Whole && !t.server.Guard.Withholds()
}

// maxExpansion bounds how much larger a response becomes when its client gives each entry its content.
const maxExpansion = 16

// addLive adds a page, and returns what it counts towards ResponseBytes.
func (b *batch) addLive(s *subscription, page *livePage) (size int, err error) {
	b.count++
	if sharing, ok := b.TailResponse.(SharingResponse); ok {
		size, err = sharing.AddEntries(s.tag, page.entries, s.newest.Digest)
		return max(size, page.bytes/maxExpansion), err
	}
	memory := query.TakePageMemory()
	defer memory.Release()
	memory.Messages = memory.Messages[:0]
	for i := range page.entries {
		memory.Messages = append(memory.Messages, page.entries[i].In(s.topic.timeline))
		size += memory.Messages[i].ReplyBytes()
	}
	whole := query.Page{Messages: memory.Messages, PreviousDigest: s.newest.Digest, Applied: page.applied}
	return size, b.AddPage(s.tag, &whole)
}
