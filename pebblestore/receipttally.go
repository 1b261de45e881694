package pebblestore

import (
	"maps"
	"slices"
	"sort"
	"strings"

	"tidemark"
	"tidemark/internal/query"
)

// A count names shownLeaders users for each kind of mark. The further ones replace those that leave or move back.
const shownLeaders, keptLeaders = 2, 12

// readerTally sums up the cursors of a conversation, in a size that does not depend on their number.
type readerTally struct {
	// steps has, from the SeqID floor on, how many more users have read an entry than the next. floor is never 0.
	steps           map[tidemark.SeqID]int64
	floor           tidemark.SeqID
	read, delivered leaders
}

// scanTally makes a tally from all cursors of a timeline.
func scanTally(v *view, h *tidemark.Head, floor tidemark.SeqID) (*readerTally, error) {
	t := &readerTally{steps: map[tidemark.SeqID]int64{}, floor: floor}
	return t, v.scanReceipts(h, "", "", func(c *tidemark.Cursor) bool {
		marks := query.UserMarks{User: c.Reader.User(), Delivered: c.Delivered, From: c.From}
		if isUser(c.Reader) {
			marks.Read = c.Read
		}
		t.add(marks)
		return true
	})
}

func (t *readerTally) add(marks query.UserMarks) {
	t.count(marks, 1)
	marks = receiptsOf(marks)
	t.delivered.raise(marks.User, marks.Delivered)
	t.read.raise(marks.User, marks.Read)
}

// count adds a number of users who have read the entries from marks.From to marks.Read.
func (t *readerTally) count(marks query.UserMarks, users int64) {
	if marks.Read < max(t.floor, marks.From) {
		return
	}
	t.steps[marks.Read] += users
	if marks.From > t.floor {
		t.steps[marks.From-1] -= users
	}
}

// receiptsOf clears the marks that are a receipt for no message.
func receiptsOf(marks query.UserMarks) query.UserMarks {
	if marks.Read < marks.From {
		marks.Read = 0
	}
	if marks.Delivered < marks.From {
		marks.Delivered = 0
	}
	return marks
}

// advance brings the users of some moves to their state in a view. It forgets the marks before a SeqID that is not
// below the floor.
func (t *readerTally) advance(v *view, h *tidemark.Head, moves []cursorMove, floor tidemark.SeqID) error {
	t.floor = floor
	before := map[string]query.UserMarks{}
	for _, m := range slices.Backward(moves) { // undoing them leads to the marks that the tally has
		user := m.reader.User()
		marks, known := before[user]
		if !known {
			var err error
			if marks, err = v.marksOfUser(h, user); err != nil {
				return err
			}
			t.add(marks)
		}
		if m.ofParticipant {
			marks.From = m.before
		} else if isUser(m.reader) {
			marks.Read = m.before
		}
		before[user] = marks
	}
	for _, marks := range before {
		t.count(marks, -1)
	}
	maps.DeleteFunc(t.steps, func(mark tidemark.SeqID, users int64) bool { return mark < floor || users == 0 })
	return nil
}

// reached counts the users who have read an entry.
func (t *readerTally) reached(seq tidemark.SeqID) uint64 {
	var sum int64
	for mark, users := range t.steps {
		if mark >= seq {
			sum += users
		}
	}
	return uint64(sum)
}

// highest returns the leaders of both kinds, or false if the tally has lost too many of them.
func (t *readerTally) highest(v *view, h *tidemark.Head) (highest []query.UserMarks, known bool, err error) {
	for _, l := range []*leaders{&t.read, &t.delivered} {
		for at := 0; at < min(shownLeaders, len(l.list)); {
			marks, err := v.marksOfUser(h, l.list[at].user)
			if err != nil {
				return nil, false, err
			}
			marks = receiptsOf(marks)
			mark := marks.Delivered
			if l == &t.read {
				mark = marks.Read
			}
			if !l.confirm(at, mark) {
				continue
			}
			if at++; !slices.Contains(highest, marks) {
				highest = append(highest, marks)
			}
		}
		if len(l.list) < shownLeaders && l.others > 0 {
			return nil, false, nil
		}
	}
	return highest, true, nil
}

// leaders are the users with the highest marks of one kind. A mark in there may have fallen since, so each is
// confirmed before its use.
type leaders struct {
	// list has the highest first.
	list []leader
	// others is a mark that no other user has passed.
	others tidemark.SeqID
}

type leader struct {
	user string
	mark tidemark.SeqID
}

func (l *leaders) raise(user string, mark tidemark.SeqID) {
	if mark == 0 || mark < l.others {
		return
	}
	if at := slices.IndexFunc(l.list, func(e leader) bool { return e.user == user }); at >= 0 {
		if l.list[at].mark >= mark {
			return
		}
		l.list = slices.Delete(l.list, at, at+1)
	}
	at := sort.Search(len(l.list), func(i int) bool { return l.list[i].mark < mark })
	l.list = slices.Insert(l.list, at, leader{strings.Clone(user), mark}) // the name may be a part of a log entry
	if len(l.list) > keptLeaders {
		l.others = l.list[keptLeaders].mark
		l.list = l.list[:keptLeaders]
	}
}

// confirm reports whether a leader still has its mark. Otherwise it moves down, or out.
func (l *leaders) confirm(at int, mark tidemark.SeqID) bool {
	e := l.list[at]
	if mark < e.mark {
		l.list = slices.Delete(l.list, at, at+1)
		l.raise(e.user, mark)
	}
	return mark >= e.mark
}
