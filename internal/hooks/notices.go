package hooks

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
)

const (
	// noticeLife is how long after an undelivered event it can be withdrawn.
	noticeLife = 24 * time.Hour
	// maxRecords bounds the journal, and so the notices in memory. An undelivered event takes two records.
	maxRecords = 200_000
	// maxShown bounds the messages of one notice. An older one gets no withdrawal of its own.
	maxShown = 32
	// trimInterval is how often the journal is trimmed.
	trimInterval = time.Minute
	noticeType   = "tidemark.hooks.notice"
)

// notice is what the endpoint has heard of a place. Each version is a record of the journal.
type notice struct {
	place
	// Shown has the message of each undelivered event that the endpoint may have, in order. Without any, the notice
	// has ended.
	Shown []entry `json:"shown,omitempty"`
	// Covered is the message of the last event that the endpoint has answered. Those up to it need no event.
	Covered tidemark.SeqID `json:"covered,omitempty"`
	// ShownAt is the time of the last event.
	ShownAt time.Time `json:"shown_at"`

	record    tidemark.SeqID
	checkedAt time.Time
}

// show notes that an undelivered event is about to be sent.
func (n *notice) show(e *Event) {
	if len(n.Shown) > 0 && n.Shown[len(n.Shown)-1].Seq >= e.SeqID {
		return
	}
	n.Shown = append(n.Shown[max(0, len(n.Shown)-maxShown+1):], entry{e.SeqID, e.InboxSeqID})
	n.ShownAt = time.Now().UTC()
	n.checkedAt = time.Now()
}

// cover notes that an undelivered event was answered.
func (n *notice) cover(e *Event) { n.Covered = e.SeqID }

// withdraw notes that a withdrawal was answered.
func (n *notice) withdraw(e *Event) {
	n.Shown = slices.DeleteFunc(n.Shown, func(shown entry) bool {
		return shown.Seq == e.SeqID || shown.Seq < e.SeqID && e.Reason != reasonRecalled
	})
}

// notices are the undelivered events that can still be withdrawn. Their journal in the cluster outlasts the server.
// Concurrent reads of byPlace are safe while no method runs.
type notices struct {
	server  *Server
	journal tidemark.TimelineID
	byPlace map[place]notice
	// first and last are the SeqIDs of the journal.
	first, last        tidemark.SeqID
	sweptAt, trimmedAt time.Time
}

func loadNotices(ctx context.Context, s *Server) (*notices, error) {
	all := &notices{server: s, journal: noticesOf(s.options.Name), byPlace: map[place]notice{}}
	for m, err := range s.cluster.Messages(ctx, all.journal, client.From(1)) {
		if isGone(err) || isDamaged(err) {
			break
		}
		if err != nil {
			return nil, err
		}
		if all.first == 0 {
			all.first = m.SeqID
		}
		n := notice{record: m.SeqID}
		if json.Unmarshal(m.Payload, &n) == nil { // it may have been redacted
			all.put(n)
		}
	}
	return all, nil
}

func (all *notices) put(n notice) {
	all.last = max(all.last, n.record)
	if len(n.Shown) == 0 {
		delete(all.byPlace, n.place)
	} else {
		all.byPlace[n.place] = n
	}
	all.server.metrics.notices.Set(float64(len(all.byPlace)))
}

// update changes the notice of each event, first in the journal. There are at most placesAtOnce events.
func (all *notices) update(ctx context.Context, events []Event, change func(*notice, *Event)) error {
	changed := map[place]notice{}
	for i := range events {
		p := place{events[i].Inbox, events[i].Timeline}
		n, again := changed[p]
		if !again {
			n = all.byPlace[p]
			n.place = p
			n.Shown = slices.Clone(n.Shown)
		}
		change(&n, &events[i])
		changed[p] = n
	}
	var records []notice
	var drafts []client.Draft
	for p, n := range changed {
		if old := all.byPlace[p]; n.Covered == old.Covered && slices.Equal(n.Shown, old.Shown) {
			continue // a retry
		}
		payload, err := json.Marshal(n)
		if err != nil {
			return err
		}
		records = append(records, n)
		drafts = append(drafts,
			client.Draft{Timeline: all.journal, Sender: all.server.principal, Type: noticeType, Payload: payload})
	}
	if len(drafts) == 0 {
		return nil
	}
	results, err := all.server.cluster.AppendBatch(ctx, drafts)
	if err != nil {
		return fmt.Errorf("cannot record notices: %w", err)
	}
	for i, n := range records {
		n.record = results[i].SeqID
		all.put(n)
	}
	return nil
}

// expire forgets the notices that are too old or too many, and now and then trims the records that none needs.
func (all *notices) expire(ctx context.Context) error {
	needed := all.last + 1
	for p, n := range all.byPlace {
		switch {
		case time.Since(n.ShownAt) > noticeLife:
			all.put(notice{place: p})
		case all.last-n.record >= maxRecords:
			all.put(notice{place: p})
			all.server.metrics.forgotten.Inc()
		default:
			needed = min(needed, n.record)
		}
	}
	if all.last == 0 || needed <= all.first || time.Since(all.trimmedAt) < trimInterval {
		return nil
	}
	all.trimmedAt = time.Now()
	if _, err := all.server.cluster.Trim(ctx, all.journal, needed); err != nil && !isGone(err) {
		return err
	}
	all.first = needed
	return nil
}
