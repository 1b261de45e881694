//go:build sdk

package sdk

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"tidemark"
)

// All drivers sync these timelines, which have syncMessages messages each. Those of trimmed begin at trimmedTo.
const (
	plain, trimmed, forked, quiet = "conv/plain", "conv/trimmed", "conv/forked", "conv/quiet"

	syncMessages = 10
	trimmedTo    = 5
)

// syncs has the steps of TestReadSyncAndAck that sync.
type syncs struct {
	stored map[string][]Message
	// second is the digest of the second message of plain.
	second tidemark.Digest
}

func (s *stage) prepareSyncs() *syncs {
	y := &syncs{stored: map[string][]Message{}}
	for _, timeline := range []string{plain, trimmed, forked, quiet} {
		s.fill(timeline, "bob", syncMessages)
		stored, err := s.stored(timeline)
		must(s.tb, err)
		y.stored[timeline] = stored
	}
	_, err := s.admin.Trim(s.context(), trimmed, trimmedTo)
	must(s.tb, err)
	second, err := s.admin.Get(s.context(), plain, 2)
	must(s.tb, err)
	y.second = second.Digest
	return y
}

// once expects that acknowledgements come before the read, and that one which fails holds up nothing.
func (y *syncs) once(d *driver) error {
	answer, err := d.call(Request{
		Op: Sync, Reader: d.name + "-once", PageSize: pageSize,
		Have: map[string]Have{plain: {Cursor: true}, quiet: {SeqID: syncMessages}},
		Acks: map[string]uint64{plain: 4, deleted: 1},
	})
	if err != nil {
		return err
	}
	if !answer.More || !slices.Equal(answer.FailedAcks, []string{deleted}) {
		return fmt.Errorf("a sync has more: %t, and the failed acknowledgements %q", answer.More, answer.FailedAcks)
	}
	return sameNews("a sync", answer.News, map[string][]Message{plain: y.stored[plain][4 : 4+pageSize]})
}

// all expects each message once, and one report of a timeline that has diverged or was deleted.
func (y *syncs) all(d *driver) error {
	answer, err := d.call(Request{Op: SyncAll, PageSize: pageSize, Have: map[string]Have{
		plain:        {SeqID: 2, Digest: y.second[:]},
		forked:       {SeqID: 2, Digest: y.second[:]},
		trimmed:      {SeqID: 1},
		quiet:        {SeqID: syncMessages},
		deleted:      {SeqID: deletedMessages},
		"conv/never": {},
	}})
	if err != nil {
		return err
	}
	var empty []string
	for _, news := range answer.News {
		if news.Diverged != (news.Timeline == forked) {
			return fmt.Errorf("%s has diverged: %t", news.Timeline, news.Diverged)
		}
		if len(news.Messages) == 0 {
			empty = append(empty, news.Timeline)
		}
	}
	if slices.Sort(empty); !slices.Equal(empty, []string{deleted, forked}) {
		return fmt.Errorf("the news without messages is that of %q", empty)
	}
	return sameNews("a whole sync", answer.News, map[string][]Message{
		plain: y.stored[plain][2:], trimmed: y.stored[trimmed][trimmedTo-1:], forked: nil, deleted: nil,
	})
}

// ofReader expects that a sync without positions starts at the reader's cursors, which only move forward.
func (y *syncs) ofReader(d *driver) error {
	for _, step := range []struct {
		timeline   string
		read, want uint64
	}{{plain, 3, 3}, {plain, 2, 3}, {trimmed, 8, 8}, {quiet, syncMessages, syncMessages}} {
		answer, err := d.call(Request{Op: Ack, Reader: d.name, Timeline: step.timeline, AfterSeqID: step.read})
		if err != nil {
			return err
		}
		if answer.ReadSeqID != step.want {
			return fmt.Errorf("after the acknowledgement %+v, the mark is at %d", step, answer.ReadSeqID)
		}
	}
	var errs []error
	for op, limit := range map[string]int{Sync: syncMessages, SyncAll: pageSize} {
		answer, err := d.call(Request{Op: op, Reader: d.name, PageSize: limit})
		want := map[string][]Message{plain: y.stored[plain][3:], trimmed: y.stored[trimmed][8:]}
		errs = append(errs, err, sameNews(op+" of a reader", answer.News, want))
	}
	return errors.Join(errs...)
}

func sameNews(what string, news []News, want map[string][]Message) error {
	got := map[string][]Message{}
	for _, each := range news {
		got[each.Timeline] = append(got[each.Timeline], each.Messages...)
	}
	if !maps.EqualFunc(got, want, slices.Equal) {
		return fmt.Errorf("%s has %v; want %v", what, got, want)
	}
	return nil
}
