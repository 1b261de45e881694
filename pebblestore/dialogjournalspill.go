package pebblestore

import (
	"strings"
	"sync"

	"tidemark"
)

const (
	// manyDialogs is the number of a user's dialogs from which comparing them all is worth avoiding.
	manyDialogs = 512
	// maxSpilled bounds the entries of all users. Each takes 16 to 32 bytes.
	maxSpilled = 1 << 19
)

// journalSpills remembers the changes for which the journals of users with many dialogs had no room. Only the writer
// changes it. It is a cache: without it, a reader compares all dialogs of the user.
type journalSpills struct {
	mu sync.Mutex
	// users has entries in the order of the log. Unlike those of a journal, they may repeat a timeline.
	users   map[tidemark.ReaderID]*recentTimelines
	entries int
}

// noteChange adds a changed dialog to a user's journal.
func (b *Batch) noteChange(user tidemark.ReaderID, j *journal, number uint64) {
	forgotten := j.changed.forgotten
	if dropped := j.changed.add(number, b.entry.index); dropped.number != 0 {
		b.store.writer.spills.add(user, int(j.dialogs), forgotten, dropped)
	}
}

// add takes the entry that a journal has dropped. forgotten is that of the journal before.
func (s *journalSpills) add(user tidemark.ReaderID, dialogs int, forgotten uint64, e journalEntry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if dialogs < manyDialogs {
		s.drop(user)
		return
	}
	if s.users == nil {
		s.users = make(map[tidemark.ReaderID]*recentTimelines)
	}
	spill := s.users[user]
	if spill == nil {
		spill = &recentTimelines{forgotten: forgotten}
		s.users[tidemark.ReaderID(strings.Clone(string(user)))] = spill
	}
	spill.entries = append(spill.entries, e)
	s.entries++
	if len(spill.entries) > dialogs/2 { // after more changes, comparing all costs about the same
		spill.dropOldest()
		s.entries--
	}
	for other := range s.users {
		if s.entries <= maxSpilled {
			break
		}
		s.drop(other)
	}
}

func (s *journalSpills) drop(user tidemark.ReaderID) {
	if spill := s.users[user]; spill != nil {
		s.entries -= len(spill.entries)
		delete(s.users, user)
	}
}

// since returns the entries after a log index that the user's journal has dropped, or false if some are unknown. The
// writer never changes those that it has added.
func (s *journalSpills) since(user tidemark.ReaderID, index uint64) ([]journalEntry, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	spill := s.users[user]
	if spill == nil || index < spill.forgotten {
		return nil, false
	}
	return spill.since(index), true
}

func (s *journalSpills) clear() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.users = nil
	s.entries = 0
}
