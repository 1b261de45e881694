package staging

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/exchange/sorter"
)

// Sort puts the entries in order, in up to three passes: by id to find repeats, in the order of the input to give
// times to messages without one, and by time. It may reject more lines.
func (s *Stage) Sort() error {
	dating := s.options.ByTime && s.undated
	if s.namedIDs {
		s.Remarks.Add("timelines listed from new to old, whose equal times are ordered from the last line to the first",
			s.directions.reversedTies())
	}
	unique := deduplicator{stage: s, dating: dating}
	if err := s.pass(unique.visit, unique.endTimeline); err != nil {
		return err
	}
	if dating {
		if err := s.pass((&dater{stage: s}).visit, nil); err != nil {
			return err
		}
	}
	return s.entries.Sort(s.ctx)
}

// pass moves the entries to a new sorter through visit. It calls end, if that is not nil, after the last one.
func (s *Stage) pass(visit func(*Entry) error, end func() error) error {
	from := s.entries
	s.entries = &sorter.Sorter{Memory: s.options.Memory}
	err := from.Sort(s.ctx)
	if err == nil {
		err = from.Each(s.ctx, func(_, value []byte) error { return visit(new(s.decode(value))) })
	}
	if err == nil && end != nil {
		err = end()
	}
	return errors.Join(err, from.Close())
}

// keyStart begins every key. No id contains a zero byte.
func (s *Stage) keyStart(e *Entry) []byte {
	return append(append(s.key[:0], e.Timeline...), 0, byte(e.Kind))
}

func (s *Stage) keyByID(e *Entry) []byte {
	key := append(append(s.keyStart(e), e.ID...), e.Join.User...)
	s.key = binary.BigEndian.AppendUint64(append(key, 0), e.ordinal)
	return s.key
}

// keyInOrder orders by the time if byTime is set. A table without ORDER BY has its rows in any order, so ids that are
// all numbers come before the order of the input.
func (s *Stage) keyInOrder(e *Entry, byTime bool) []byte {
	key := s.keyStart(e)
	if e.Kind == Message && byTime {
		key = binary.BigEndian.AppendUint64(key, uint64(e.Time)^1<<63)
	}
	if s.options.ByTime && !s.namedIDs {
		number, _ := numberOf(e.ID)
		key = binary.BigEndian.AppendUint64(key, number)
	}
	ordinal := e.ordinal
	if e.Kind == Message && s.directions.newestFirst(listing{e.file, e.Timeline}) {
		ordinal = ^ordinal
	}
	s.key = binary.BigEndian.AppendUint64(key, ordinal)
	return s.key
}

// deduplicator takes the entries by id, and passes on the first one of each.
type deduplicator struct {
	stage *Stage
	// dating says that a dater follows.
	dating bool
	// previous is the last entry as it came, and earliest the least time in its timeline.
	previous Entry
	earliest tidemark.Time
	// kept has the messages with the id of previous: one, unless the id was made. next is the index in it that the
	// next message of the same file has.
	kept []kept
	next int
	// suffixed has the ids that freeID has made. All begin with stem, and the messages with such ids are adjacent.
	suffixed map[tidemark.MessageID]bool
	stem     tidemark.MessageID
	// origin is the first entry of the timeline with a source. foreign has the files with another conversation.
	origin  Entry
	foreign []uint64
}

type kept struct {
	Place
	time      tidemark.Time
	content   tidemark.ContentHash
	id        tidemark.MessageID
	reactions int
}

func (d *deduplicator) visit(e *Entry) error {
	s, before := d.stage, d.previous
	if e.Timeline != before.Timeline {
		if err := d.endTimeline(); err != nil {
			return err
		}
		d.earliest = tidemark.NoTime
		d.origin = Entry{}
		d.foreign = nil
		d.suffixed = nil
		s.Timelines++
	}
	if foreign, err := d.isForeign(e); foreign {
		return err
	}
	d.previous = *e
	again := e.Timeline == before.Timeline && e.Kind == before.Kind && e.ID == before.ID &&
		e.Join.User == before.Join.User
	switch {
	case e.Kind == Member && again:
		return nil
	case e.Kind == Member:
		s.Members++
	case e.Kind == Message:
		if !again {
			d.kept = d.kept[:0]
		}
		if !again || !e.MadeID || e.file != before.file {
			d.next = 0
		}
		return d.message(e)
	}
	return s.put(s.entries, s.keyInOrder(e, false), e)
}

// isForeign reports whether the entry's file has another conversation than an earlier file under the same id. It
// rejects the entry that shows it, and counts the messages.
func (d *deduplicator) isForeign(e *Entry) (bool, error) {
	switch {
	case slices.Contains(d.foreign, e.file):
		if e.Kind == Message {
			d.stage.LeftOut.Add("messages of another conversation with the same id", 1)
		}
		return true, nil
	case e.Source == "", d.origin.Source.Is(e.Source), d.origin.Source == e.Source && d.origin.file == e.file:
		return false, nil
	case d.origin.Source == "":
		d.origin = *e
		return false, nil
	}
	d.foreign = append(d.foreign, e.file)
	return true, d.stage.Reject(e.Place, fmt.Errorf("%s would hold the conversation %q, and also %q from %s; "+
		"import each account under a --prefix of its own", e.Timeline, e.Source, d.origin.Source, d.origin.File))
}

func (d *deduplicator) message(e *Entry) error {
	s, index := d.stage, d.next
	d.next++
	this := kept{e.Place, e.Time, e.identity(), e.ID, len(e.Reactions)}
	if index < len(d.kept) {
		first := d.kept[index]
		if first.content != this.content || first.time != this.time {
			if e.Words == "" {
				s.ambiguous[messageName{e.Timeline, e.ID}] = true
			}
			return s.Reject(e.Place, fmt.Errorf("message_id %q is that of another message of %s, on line %d of %s",
				e.ID, e.Timeline, first.Line, first.File))
		}
		s.settleID(e, first.id)
		s.LeftOut.Add("repeats of a message", 1)
		s.LeftOut.Add("reactions that only a repeat of their message has", len(e.Reactions)-first.reactions)
		return nil
	}
	this.id = d.freeID(e.ID, index)
	d.kept = append(d.kept, this)
	s.settleID(e, this.id)
	if e.ID != d.previous.ID {
		if err := e.Draft.Validate(""); err != nil {
			return s.Reject(e.Place, err)
		}
	}
	s.Messages++
	s.Reactions += len(e.Reactions)
	d.earliest = earlier(d.earliest, e.Time)
	s.First = earlier(s.First, e.Time)
	s.Last = max(s.Last, e.Time)
	return s.put(s.entries, s.keyInOrder(e, s.options.ByTime && !d.dating), e)
}

// settleID gives a message its final id, and remembers a new one for its replies.
func (s *Stage) settleID(e *Entry, id tidemark.MessageID) {
	if id != e.ID && e.Words != "" {
		s.finalIDs[e.ordinal] = id
	}
	e.ID = id
}

// freeID returns the id for the message that follows index others with its id. A suffix may give the id of a later
// message, which then gets one too.
func (d *deduplicator) freeID(id tidemark.MessageID, index int) tidemark.MessageID {
	if len(d.suffixed) == 0 || !strings.HasPrefix(string(id), string(d.stem)) {
		d.stem = id
		d.suffixed = nil
	}
	free := id
	if index > 0 {
		free = tidemark.MessageID(fmt.Sprintf("%s-%d", id, index+1))
	}
	for d.suffixed[free] {
		free += "-1"
	}
	if free != id {
		if d.suffixed == nil {
			d.suffixed = map[tidemark.MessageID]bool{}
		}
		d.suffixed[free] = true
	}
	return free
}

func (d *deduplicator) endTimeline() error {
	if !d.dating || d.previous.Timeline == "" {
		return nil
	}
	e := &Entry{Kind: earliest, Draft: tidemark.Draft{Timeline: d.previous.Timeline}, Time: d.earliest}
	return d.stage.put(d.stage.entries, d.stage.keyInOrder(e, false), e)
}

// earlier returns the earlier time, of those that are given.
func earlier(a, b tidemark.Time) tidemark.Time {
	if a == tidemark.NoTime || b == tidemark.NoTime {
		return max(a, b)
	}
	return min(a, b)
}

// dater gives a message without a time that of the message before it, or else the earliest one of its timeline.
type dater struct {
	stage *Stage
	last  tidemark.Time
}

func (d *dater) visit(e *Entry) error {
	s := d.stage
	switch {
	case e.Kind == earliest:
		d.last = e.Time
		return nil
	case e.Kind != Message:
	case e.Time != tidemark.NoTime:
		d.last = e.Time
	case d.last == tidemark.NoTime && s.options.TakesUndated:
		return s.put(s.entries, binary.BigEndian.AppendUint64(s.keyStart(e), e.ordinal), e)
	case d.last == tidemark.NoTime:
		s.Messages--
		return s.Reject(e.Place, fmt.Errorf("has no time to keep, and neither has another message of %s", e.Timeline))
	default:
		e.Time = d.last
		e.Undated = true
		s.Remarks.Add("messages without a time, which get that of the message before them", 1)
	}
	return s.put(s.entries, s.keyInOrder(e, true), e)
}
