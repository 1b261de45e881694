package pebblestore

import (
	"slices"
	"strings"
	"sync"

	"tidemark"
)

// touched collects the timelines that were written to, so that retention need not look at the others.
type touched struct {
	mu sync.Mutex
	// prefixes select the timelines that are of interest. Nothing is collected while there are none.
	prefixes []string
	// numbers has each timeline once, and has says which those are, by one bit for each.
	numbers []uint64
	has     []uint64
}

// maxWatchedPrefixes bounds what a commit compares each head with. Beyond it, all timelines are collected.
const maxWatchedPrefixes = 8

// TakeTouched returns the numbers of the timelines whose entries or cursors have changed since the last call. Until
// the next one, it collects at least those that begin with one of the prefixes; nil ends that. complete is false if
// the last call had other prefixes, or if a snapshot was installed since.
func (s *Store) TakeTouched(prefixes []string) (numbers []uint64, complete bool) {
	t := &s.touched
	t.mu.Lock()
	defer t.mu.Unlock()
	numbers, complete = t.numbers, slices.Equal(t.prefixes, prefixes)
	for _, number := range numbers {
		t.has[number/64] = 0
	}
	t.prefixes, t.numbers = prefixes, nil
	return numbers, complete
}

// TimelineOf returns the id of the timeline with a number that TakeTouched or NextDue has returned.
func (s *Store) TimelineOf(number uint64) (tidemark.TimelineID, error) {
	v, err := s.view()
	if err != nil {
		return "", err
	}
	defer v.close()
	return v.timelineID(number)
}

// committed is called when a batch is visible, with its heads and the numbers of the other timelines that it changed.
func (t *touched) committed(heads []residentHead, others []uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.prefixes) == 0 {
		return
	}
	for _, h := range heads {
		selects := func(prefix string) bool { return strings.HasPrefix(string(h.timeline), prefix) }
		if len(t.prefixes) > maxWatchedPrefixes || slices.ContainsFunc(t.prefixes, selects) {
			t.add(h.row.number)
		}
	}
	for _, number := range others {
		t.add(number)
	}
}

func (t *touched) add(number uint64) {
	word, bit := int(number/64), uint64(1)<<(number%64)
	if word >= len(t.has) {
		t.has = append(t.has, make([]uint64, word+1-len(t.has))...)
	}
	if t.has[word]&bit == 0 {
		t.has[word] |= bit
		t.numbers = append(t.numbers, number)
	}
}

// replaced is called when a snapshot was installed.
func (t *touched) replaced() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.prefixes, t.numbers, t.has = nil, nil, nil
}
