package ledger

import (
	"fmt"
	"slices"

	"tidemark/device/internal/record"
)

// Each run of reactions that the device lacks splits the intervals of a timeline, and each message writes its record.
// So a long list of intervals keeps only its end there. The rest is on shelves: records that seldom change.
const (
	maxUnshelved = 160
	// A shelf has the intervals of one list that begin within shelfSpan SeqIds.
	shelfSpan = 1024
)

type shelf struct {
	List      string           `json:"list"`
	Intervals record.Intervals `json:"intervals"`
}

// timelineRecord is a timeline in the store. Without Shelved it has all its intervals, and its shelves are void.
type timelineRecord struct {
	record.Timeline
	Shelved bool `json:"shelved,omitempty"`
}

func shelvesOf(id string) string { return record.ShelfPrefix + id + "\x01" }

// changeLists replaces each list that may grow long.
func changeLists(t *record.Timeline, change func(name string, list record.Intervals) record.Intervals) {
	t.Intervals, t.Unsummed = change("stored", t.Intervals), change("unsummed", t.Unsummed)
	t.Selections = slices.Clone(t.Selections)
	for i, s := range t.Selections {
		if s.Tag == "" && s.WithoutReplies {
			t.Selections[i].Gaps = change("main", s.Gaps)
		} else if s.Tag == "" {
			t.Selections[i].Gaps = change("gaps", s.Gaps)
		}
	}
}

// split returns the record of a timeline, and its shelves by their keys.
func split(t record.Timeline) (timelineRecord, map[string]shelf) {
	var shelves map[string]shelf
	changeLists(&t, func(name string, list record.Intervals) record.Intervals {
		begin := 0
		for i := 1; i < len(list) && len(list) > maxUnshelved; i++ {
			number := list[begin].First / shelfSpan
			if list[i].First/shelfSpan == number {
				continue
			}
			if shelves == nil {
				shelves = map[string]shelf{}
			}
			shelves[fmt.Sprintf("%s%016x%s", shelvesOf(t.ID), number, name)] = shelf{name, list[begin:i]}
			begin = i
		}
		return list[begin:]
	})
	return timelineRecord{t, shelves != nil}, shelves
}

func sameShelf(a, b shelf) bool { return slices.Equal(a.Intervals, b.Intervals) }

// storeShelves writes those that have changed.
func (l *Ledger) storeShelves(t *Timeline, shelves map[string]shelf) {
	if t.shelves == nil && shelves != nil { // there may be void ones
		l.Batch.Deletes = append(l.Batch.Deletes, [2]string{shelvesOf(t.ID), shelvesOf(t.ID) + record.LastKey})
	}
	for key := range t.shelves {
		if _, stays := shelves[key]; !stays {
			l.DeleteKey(key)
		}
	}
	for key, s := range shelves {
		if !sameShelf(s, t.shelves[key]) {
			l.Batch.Puts[key] = record.Encode(s)
		}
	}
	t.shelves = shelves
}

// readShelves completes the lists of a timeline.
func (l *Ledger) readShelves(t *Timeline) error {
	lists := map[string]record.Intervals{}
	t.shelves = map[string]shelf{}
	err := l.Scan(shelvesOf(t.ID), func(key string, value []byte) error {
		var s shelf
		err := record.Decode(value, &s)
		t.shelves[key], lists[s.List] = s, append(lists[s.List], s.Intervals...)
		return err
	})
	changeLists(&t.Timeline, func(name string, end record.Intervals) record.Intervals {
		return append(lists[name], end...)
	})
	return err
}
