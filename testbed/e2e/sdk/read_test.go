//go:build sdk

package sdk

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/wait"
)

// All drivers read these timelines.
const (
	// room has roomMessages messages of roomSenders in turn. A reaction and an edit by "mod" follow each.
	room         = "conv/room"
	roomMessages = 12
	// desert has two messages of ann#phone, and between them more of ann#laptop than two pages may read in vain. The
	// index of senders knows only users, so it would skip those of another user at no cost.
	desert        = "conv/desert"
	desertEntries = 20_000
	// deleted had deletedMessages messages.
	deleted         = "conv/deleted"
	deletedMessages = 3
)

var roomSenders = []string{"ann", "ann#phone", "bob"}

// Pages, iterations, syncs and acknowledgements. The leader is killed before the first one.
func TestReadSyncAndAck(t *testing.T) {
	scenario(t, func(s *stage) {
		s.start()
		s.open(nil)
		s.each(s.warmUp)
		reads := append(s.fillRoom(), s.fillDesert()...)
		s.fill(deleted, "bob", deletedMessages)
		_, err := s.admin.DeleteTimeline(s.context(), deleted)
		must(t, err)
		syncs := s.prepareSyncs()

		must(t, s.leader().Kill())
		s.each(func(d *driver) error {
			errs := []error{syncs.once(d), syncs.all(d), syncs.ofReader(d), namesLastSeqID(d)}
			for _, read := range reads {
				if err := errors.Join(read.iterated(d), read.paged(d)); err != nil {
					errs = append(errs, fmt.Errorf("%s with %+v: %w", read.timeline, read.Selection, err))
				}
			}
			return errors.Join(errs...)
		})
	})
}

// expectedRead is a read, and its messages in rising order.
type expectedRead struct {
	timeline string
	Selection
	want []Message
	// sparse says that a page must come empty.
	sparse bool
}

func (s *stage) fill(timeline, sender string, n int) {
	for batch := range slices.Chunk(make([]client.Draft, n), 1000) {
		for i := range batch {
			batch[i] = client.Draft{Timeline: tidemark.TimelineID(timeline), Sender: sender, Payload: []byte("x")}
		}
		_, err := s.admin.AppendBatch(s.context(), batch)
		must(s.tb, err)
	}
}

func (s *stage) mustAppend(timeline, sender string) (*client.AppendResult, Message) {
	draft := client.Draft{Timeline: tidemark.TimelineID(timeline), Sender: sender, Payload: []byte("first")}
	sent, err := s.admin.Append(s.context(), draft)
	must(s.tb, err)
	return sent, Message{SeqID: uint64(sent.SeqID), MessageID: string(sent.ID), Payload: "first"}
}

func (s *stage) fillRoom() []expectedRead {
	var drawn []Message
	// before has for each message a whole millisecond between its server time and that of the entry before it.
	var before []int64
	for i := range roomMessages {
		time.Sleep(5 * time.Millisecond) // makes room for that millisecond
		sent, message := s.mustAppend(room, roomSenders[i%len(roomSenders)])
		before = append(before, sent.ServerTime.UnixMilli()-1)
		message.Payload = fmt.Sprint("edited ", i)
		drawn = append(drawn, message)
		// A new cluster refuses these until it has raised its feature level.
		wait.UntilNil(s.tb, patience, func() error {
			_, err := s.admin.React(s.context(), room, "eve", tidemark.Reaction{Target: sent.SeqID, Key: "+1"})
			return err
		})
		content := client.Content{Payload: []byte(message.Payload)}
		_, err := s.admin.Revise(s.context(), room, sent.SeqID, content, client.RevisedBy("mod"))
		must(s.tb, err)
	}
	entries, err := s.stored(room)
	must(s.tb, err)
	pick := func(places ...int) (messages []Message) {
		for _, i := range places {
			messages = append(messages, drawn[i])
		}
		return messages
	}
	read := func(selection Selection, want []Message) expectedRead {
		return expectedRead{timeline: room, Selection: selection, want: want}
	}
	return []expectedRead{
		read(Selection{}, entries),
		read(Selection{Reverse: true}, drawn),
		read(Selection{StartSeqID: 4, EndSeqID: 13}, entries[3:13]),
		read(Selection{Reverse: true, EndSeqID: 13}, drawn[4:]),
		read(Selection{StartMillis: before[2], EndMillis: before[7]}, entries[6:21]),
		read(Selection{MessagesOnly: true}, drawn),
		read(Selection{MessagesOnly: true, Reverse: true}, drawn),
		read(Selection{MessagesOnly: true, EndSeqID: drawn[8].SeqID}, drawn[:9]),
		read(Selection{MessagesOnly: true, Reverse: true, StartMillis: before[10], EndMillis: before[1]}, drawn[1:10]),
		read(Selection{Sender: "ann"}, pick(0, 1, 3, 4, 6, 7, 9, 10)),
		read(Selection{Sender: "ann#phone", Reverse: true}, pick(1, 4, 7, 10)),
		read(Selection{Sender: "nobody"}, nil),
	}
}

func (s *stage) fillDesert() []expectedRead {
	_, first := s.mustAppend(desert, "ann#phone")
	s.fill(desert, "ann#laptop", desertEntries)
	_, last := s.mustAppend(desert, "ann#phone")
	return []expectedRead{
		{desert, Selection{Sender: "ann#phone", Reverse: true}, []Message{first, last}, true},
		{desert, Selection{Sender: "ann#phone", EndSeqID: last.SeqID - 1}, []Message{first}, true},
	}
}

// pageSize is small, so that each read takes several pages.
const pageSize = 3

func (r expectedRead) iterated(d *driver) error {
	answer, err := d.call(Request{Op: Read, Timeline: r.timeline, Selection: r.Selection, PageSize: pageSize})
	if err != nil {
		return err
	}
	if r.Reverse {
		slices.Reverse(answer.Messages)
	}
	return same("the iteration", answer.Messages, r.want)
}

// paged goes from page to page, as a screen does.
func (r expectedRead) paged(d *driver) error {
	request := Request{Op: Page, Timeline: r.timeline, Selection: r.Selection, PageSize: pageSize}
	var got []Message
	sawEmpty := false
	for range len(r.want) + 3 {
		page, err := d.call(request)
		if err != nil {
			return err
		}
		if r.Reverse {
			got = append(page.Messages, got...)
		} else {
			got = append(got, page.Messages...)
		}
		sawEmpty = sawEmpty || len(page.Messages) == 0
		switch {
		case !page.More && r.sparse && !sawEmpty:
			return errors.New("no page came empty")
		case !page.More:
			return same("the pages", got, r.want)
		case page.Next == 0 || !r.sparse && len(page.Messages) != pageSize:
			return fmt.Errorf("a page with more has %d messages, and goes on at %d", len(page.Messages), page.Next)
		}
		request.StartSeqID = page.Next
		request.StartMillis = 0
	}
	return errors.New("the pages do not end")
}

func namesLastSeqID(d *driver) error {
	var errs []error
	for timeline, want := range map[string]string{deleted: fmt.Sprint(deletedMessages), "conv/never": ""} {
		for _, op := range []string{Page, Read} {
			_, err := d.call(Request{Op: op, Timeline: timeline, PageSize: pageSize})
			errs = append(errs, refused(timeline, err, "TIMELINE_NOT_FOUND"))
			if e, ok := errors.AsType[*Error](err); ok && e.LastSeqID != want {
				errs = append(errs, fmt.Errorf("%s of %s: last_seq_id is %q; want %q", op, timeline, e.LastSeqID, want))
			}
		}
	}
	return errors.Join(errs...)
}
