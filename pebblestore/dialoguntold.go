package pebblestore

import (
	"slices"

	"tidemark"
)

// When a timeline gets an entry, or a message is replaced or trimmed, the batch does not know yet whether inboxes will
// show that. It notes the timeline as untold. The command may then call Appended or Trimmed with what it knows. When it
// ends, the batch touches each timeline that is still untold, so a command that says nothing is correct too.

// untoldTimelines have dialogs that do not know of a change by the present command.
type untoldTimelines struct {
	ids []tidemark.TimelineID
	// room saves an allocation: a command mostly tells of one change before it makes the next.
	room [1]tidemark.TimelineID
}

func (u *untoldTimelines) add(id tidemark.TimelineID) {
	if u.ids == nil {
		u.ids = u.room[:0]
	}
	if !slices.Contains(u.ids, id) {
		u.ids = append(u.ids, id)
	}
}

func (u *untoldTimelines) remove(id tidemark.TimelineID) {
	if i := slices.Index(u.ids, id); i >= 0 {
		u.ids = slices.Delete(u.ids, i, i+1)
	}
}

// noteUntold is called after a change of the timeline with a number.
func (d DialogBatch) noteUntold(number uint64) error {
	if d.batch.Level() < DialogLevel {
		return nil
	}
	h, err := d.batch.residentOf(number)
	if err == nil && h.row.summary.stamp != 0 {
		d.batch.untold.add(h.timeline)
	}
	return err
}

// tellUntold is called at the end of each command.
func (d DialogBatch) tellUntold() (err error) {
	for u := &d.batch.untold; len(u.ids) > 0 && err == nil; {
		err = d.Touch(u.ids[0]) // that removes it
	}
	return err
}
