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
	// users counts the users by their read marks, from the SeqID floor on. That is never 0.
	users           map[tidemark.SeqID]uint64
	floor           tidemark.SeqID
	read, delivered leaders
}

// scanTally makes a tally from all cursors of a timeline.
func scanTally(v *rows, number uint64, floor tidemark.SeqID) (*readerTally, error) {
	t := &readerTally{users: map[tidemark.SeqID]uint64{}, floor: floor}
	return t, v.cursors(number, "", "", func(c *tidemark.Cursor) bool {
		t.apply(cursorMove{reader: c.Reader, read: c.Read, delivered: c.Delivered})
		return true
	})
}

func (t *readerTally) apply(m cursorMove) {
	t.delivered.raise(m.reader.User(), m.delivered)
	if !isUser(m.reader) {
		return
	}
	t.read.raise(string(m.reader), m.read)
	if m.readBefore >= t.floor {
		t.users[m.readBefore]--
	}
	if m.read >= t.floor {
		t.users[m.read]++
	}
}

// advance applies moves, and forgets the marks before a SeqID that is not below the floor.
func (t *readerTally) advance(moves []cursorMove, floor tidemark.SeqID) {
	t.floor = floor
	for _, m := range moves {
		t.apply(m)
	}
	maps.DeleteFunc(t.users, func(mark tidemark.SeqID, users uint64) bool { return mark < floor || users == 0 })
}

// reached counts the users whose read mark is not below a SeqID.
func (t *readerTally) reached(seq tidemark.SeqID) (sum uint64) {
	for mark, users := range t.users {
		if mark >= seq {
			sum += users
		}
	}
	return sum
}

// highest returns the leaders of both kinds, or false if the tally has lost too many of them.
func (t *readerTally) highest(v *rows, number uint64) (highest []query.UserMarks, known bool, err error) {
	for _, l := range []*leaders{&t.read, &t.delivered} {
		for at := 0; at < min(shownLeaders, len(l.list)); {
			marks, err := marksOfUser(v, number, l.list[at].user)
			if err != nil {
				return nil, false, err
			}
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

func marksOfUser(v *rows, number uint64, user string) (query.UserMarks, error) {
	own, _, err := v.storedCursor(number, tidemark.ReaderID(user))
	marks := query.UserMarks{User: user, Delivered: own.Delivered, Read: own.Read}
	if err != nil {
		return marks, err
	}
	devices := tidemark.ReaderID(user + "#")
	err = v.cursors(number, devices, devices, func(c *tidemark.Cursor) bool {
		marks.Delivered = max(marks.Delivered, c.Delivered)
		return true
	})
	return marks, err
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
