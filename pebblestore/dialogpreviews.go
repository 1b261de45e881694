package pebblestore

import (
	"errors"
	"sort"

	"tidemark"
	"tidemark/internal/query"
)

// Previews returns a preview for each cursor of a page of one reader, as far as maxBytes go, and at least one. No
// message is newer than the page's head. A timeline that the viewer has lost since the page gets an empty preview.
func (s sight) Previews(page *query.CursorPage, maxBytes int) ([]query.Preview, error) {
	v, err := s.view()
	if err != nil {
		return nil, err
	}
	defer v.close()
	previews := make([]query.Preview, 0, len(page.Cursors))
	for i := range page.Cursors {
		p, err := v.preview(&page.Cursors[i], page.Heads[i].Last)
		if err != nil && i > 0 && v.shortens(err) {
			break
		}
		if err != nil {
			return nil, err
		}
		if maxBytes -= previewBytes(&page.Cursors[i], &p); maxBytes < 0 && i > 0 {
			break
		}
		previews = append(previews, p)
	}
	return previews, nil
}

// previewBytes is an upper bound for the size of a cursor with its preview in a reply.
func previewBytes(c *tidemark.Cursor, p *query.Preview) int {
	const cursor, attribute = 152, 9 // tags, lengths, SeqIDs and times
	size := cursor + len(c.Timeline) + len(c.Reader) + p.Attributes.Size() + attribute*len(p.Attributes)
	if p.Newest != nil {
		size += p.Newest.ReplyBytes()
	}
	return size
}

func (v *view) preview(c *tidemark.Cursor, last tidemark.SeqID) (p query.Preview, err error) {
	h, err := v.mustHead(c.Timeline)
	if errors.Is(err, errNoParticipant) || errors.Is(err, tidemark.ErrTimelineNotFound) {
		return p, nil
	}
	if err != nil {
		return p, err
	}
	participant, err := v.participantRecord(&h, tidemark.Principal(c.Reader.User()))
	if err != nil {
		return p, err
	}
	participant.narrow(&h)
	return v.previewIn(&h, c, participant.Role, min(last, h.Last))
}

// previewIn takes the head as the cursor's user sees it. No message is after last.
func (v *view) previewIn(
	h *tidemark.Head, c *tidemark.Cursor, role tidemark.ParticipantRole, last tidemark.SeqID,
) (p query.Preview, err error) {
	p.Role = role
	if p.Attributes, err = v.attributes(h.Number); err != nil {
		return p, err
	}
	seq, err := v.newestLasting(h, firstVisible(h, c), last)
	if err != nil || seq == 0 {
		return p, err
	}
	newest, err := v.message(h.Timeline, h.Number, seq)
	if newest.Withheld != nil || isRefusedAsWithheld(err) {
		return p, nil
	}
	p.Newest = &newest
	return p, err
}

// A preview passes over maxPassedExpired entries, and counts a search for the next message as searchSteps of them.
const maxPassedExpired, searchSteps = 2000, 20

// newestLasting finds the preview, past the messages that have expired. It returns 0 if there are too many of those,
// or if the message before them is archived: a list must not wait for that.
func (v *view) newestLasting(h *tidemark.Head, first, last tidemark.SeqID) (tidemark.SeqID, error) {
	c, err := v.conversationIn(h)
	if err != nil {
		return 0, err
	}
	find := v.newestAloud
	if c.CollapsedThreads {
		find = v.newestInLine
	}
	for steps := 0; steps < maxPassedExpired; steps += searchSteps {
		newest, err := find(h, first, last)
		if err != nil || newest == 0 {
			return 0, err
		}
		last = newest
		all := tagSeries{number: h.Number}
		err = v.walkClasses(all, newest, query.Backward, func(seq tidemark.SeqID, c tagClass) bool {
			if seq != last || c.flags&(classExpired|classReaction) == 0 {
				return false
			}
			last--
			steps++
			return last >= first && steps < maxPassedExpired
		})
		switch {
		case err != nil || steps == 0:
			return newest, err
		case last == newest:
			m, err := v.hotMessage(h, newest)
			return m.SeqID, err
		}
	}
	return 0, nil
}

// newestAloud returns the newest message from first to last that is not silent, or 0 if there is none.
func (v *view) newestAloud(h *tidemark.Head, first, last tidemark.SeqID) (tidemark.SeqID, error) {
	if first > last {
		return 0, nil
	}
	later, err := v.aloudFrom(h, last+1)
	has := func(from tidemark.SeqID) bool {
		var count uint64
		if err == nil {
			count, err = v.aloudFrom(h, from)
		}
		return err != nil || count > later
	}
	if has(last) { // the usual case needs no search
		return last, err
	}
	back := sort.Search(int(last-first)+1, func(i int) bool { return has(last - tidemark.SeqID(i)) })
	if back > int(last-first) {
		return 0, err
	}
	return last - tidemark.SeqID(back), err
}
