package tail

import (
	"errors"
	"math"

	"tidemark"
	"tidemark/internal/query"
)

// batch is a response in the making, with the number of its events.
type batch struct {
	TailResponse
	count int
}

func (b *batch) add(event TailEvent) {
	b.AddEvent(event)
	b.count++
}

// gather makes the next response of what there is; without events if there is nothing, or no credit
// for it.
func (t *tailStream) gather() (*batch, error) {
	response := &batch{TailResponse: t.client.NewResponse()}
	size := 0
	for size < ResponseBytes && response.count < ResponseEvents {
		s, due, credit := t.next(response)
		if s == nil || t.ctx.Err() != nil {
			break
		}
		n, err := t.serve(s, due, credit, response)
		if err != nil {
			return nil, err
		}
		if size += n; n > ResponseBytes/2 { // a second such message would double what a slow client holds
			break
		}
	}
	return response, nil
}

// next moves the answers to requests into the response, and takes the next subscription out of the
// queue, with its news and how much may be sent of it; nil if there is none. The answers come first, so nothing
// follows the one that ends a subscription.
func (t *tailStream) next(response *batch) (*subscription, []news, uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.notes) > 0 {
		n := min(len(t.notes), ResponseEvents-response.count)
		for _, note := range t.notes[:n] {
			response.add(note)
		}
		t.notes = t.notes[n:]
		signal(t.room)
		if len(t.notes) > 0 {
			return nil, nil, 0
		}
	}
	t.unpark()
	for {
		for p := range t.rounds {
			t.rounds[p].begin(&t.queue)
		}
		s := t.queue.pop()
		if s == nil {
			return nil, nil, 0
		}
		s.queued = false
		due := t.rounds[s.priority].take(s)
		if s.ended {
			continue
		}
		if !t.metered {
			return s, due, math.MaxUint64
		}
		return s, due, t.credit
	}
}

// allowance bounds a turn that reads the store.
type allowance struct {
	credit uint64
	// until is the last entry of the subscription's round, or 0. Later entries have news of their own.
	until tidemark.SeqID
}

// limit returns how many messages the turn may read.
func (a allowance) limit(s *subscription) int {
	switch {
	case s.notifyOnly || s.fromNewest:
		return 0
	case a.until > s.position:
		return int(min(pageMessages, a.credit, uint64(a.until-s.position)))
	}
	return int(min(pageMessages, a.credit))
}

// advance sends what one turn of a subscription has, and queues it again if there is more. It
// returns about how many bytes that is.
func (t *tailStream) advance(s *subscription, see seer, may allowance, response *batch) (size int, err error) {
	memory := query.TakePageMemory()
	defer memory.Release()
	page, sight, err := t.readAllowed(s, see, may.limit(s), memory)
	if sight == nil {
		return 0, err
	}
	if s.fromNewest {
		s.fromNewest, s.position = false, page.Head.Last
		page.Messages, page.More = nil, false
	}
	if begins, err := t.begins(sight, s, &page, response); err != nil || !begins {
		return 0, err
	}
	s.skipRemoved(&page.Head, response)
	if page.Head.Last > s.position {
		if may.credit == 0 {
			t.waitForCredit(s)
			return 0, nil
		}
		var sent bool
		if size, sent, err = t.sendTrailBefore(s, page.Applied, response); err != nil || !sent {
			return size, err
		}
		n, err := t.emit(s, &page, response)
		if err != nil {
			return 0, err
		}
		size += n
	}
	if s.position == page.Head.Last {
		s.newest = query.Point{SeqID: s.position, Digest: page.Head.Digest}
	}
	switch {
	case s.position < page.Head.Last && s.position == may.until && s.live:
		s.newest = query.Point{SeqID: s.position, Digest: page.Messages[len(page.Messages)-1].Digest}
	case s.position < page.Head.Last:
		s.live = false
		t.ready(s)
	case s.position == page.Head.Last && !s.live:
		s.live = true
		response.add(TailEvent{Tag: s.tag, Kind: TailCaughtUp, SeqID: page.Head.Last})
	}
	return size, nil
}

// skipRemoved moves a subscription past entries that were trimmed or deleted, and reports that. A deletion is
// reported once even if the client has all its entries.
func (s *subscription) skipRemoved(head *tidemark.Head, response *batch) {
	deleted := head.Deleted && s.position <= head.Last
	if head.First > s.position+1 || deleted && !s.deleted {
		response.add(TailEvent{Tag: s.tag, Kind: TailTrimmed, SeqID: head.First})
		s.position = head.First - 1
		s.live = s.live && !deleted
	}
	s.deleted = deleted
}

// emit adds the page, or the notice of it, and moves the subscription.
func (t *tailStream) emit(s *subscription, page *query.Page, response *batch) (size int, err error) {
	t.seen = max(t.seen, page.Applied)
	if s.notifyOnly {
		t.spend(1)
		s.position = page.Head.Last
		response.add(TailEvent{Tag: s.tag, Kind: TailNotice, SeqID: s.position})
		return 0, nil
	}
	t.spend(uint64(len(page.Messages)))
	s.position = page.Messages[len(page.Messages)-1].SeqID
	for i := range page.Messages {
		size += page.Messages[i].ReplyBytes()
	}
	response.count++
	return size, response.AddPage(s.tag, page)
}

// readPage reads the next page of a subscription. A timeline that does not exist has no messages. With the limit 0
// only the head counts.
func (t *tailStream) readPage(
	sight query.Sight, s *subscription, limit int, memory *query.PageMemory,
) (query.Page, error) {
	release, err := t.server.Admission.WaitPage(t.ctx, pageBytes)
	if err != nil {
		return query.Page{}, err
	}
	defer release()
	next := query.Range{
		Timeline: s.topic.timeline, Start: query.StartSeq, Seq: s.position + 1, Direction: query.Forward,
		Limit: max(limit, 1), MaxBytes: pageBytes, Memory: memory,
	}
	if s.newest.SeqID == s.position {
		next.Previous = s.newest.Digest
	}
	page, err := sight.Read(next)
	_, archived := errors.AsType[*query.ArchivedError](err)
	if limit == 0 && (archived || errors.Is(err, tidemark.ErrWithheld)) {
		next.Seq = math.MaxUint64
		page, err = sight.Read(next)
		page.PreviousDigest = tidemark.Digest{} // it is not that of the position
	}
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		page = query.Page{}
		page.Head, err = t.absentHead(s)
	}
	return page, err
}

// absentHead returns the head of a timeline that does not exist. A client that has some of a deleted timeline gets
// the SeqIDs that were deleted. For a client that has nothing, the timeline ends at 0 like one that never existed:
// a device returns to 0 after a deletion, and must not be moved forward again.
func (t *tailStream) absentHead(s *subscription) (tidemark.Head, error) {
	empty := tidemark.Head{First: 1}
	if s.position == 0 {
		return empty, nil
	}
	// Only a sync sees deleted heads. It reports the last SeqID to a reader that is ahead of it.
	answer, err := t.server.Store.ReadSync(query.SyncQuery{
		Positions: []query.SyncPosition{{Timeline: s.topic.timeline, After: math.MaxUint64 - 1}},
	})
	if err != nil || len(answer.Timelines) == 0 {
		return empty, err
	}
	found := &answer.Timelines[0]
	// A timeline that was created since the read has a head, and its first append queues the subscription again.
	if found.Diverged == nil || found.Diverged.Last == 0 || found.Head.Last != 0 {
		return empty, nil
	}
	return tidemark.Head{First: found.Diverged.Last + 1, Last: found.Diverged.Last, Deleted: true}, nil
}

func (t *tailStream) spend(messages uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.metered {
		t.credit -= messages
	}
}

// waitForCredit puts aside a subscription that has something to send, and no credit for it.
func (t *tailStream) waitForCredit(s *subscription) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if s.ended || s.queued {
		return
	}
	s.queued = true
	t.unpaid = append(t.unpaid, s)
}
