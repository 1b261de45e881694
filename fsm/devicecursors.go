package fsm

import (
	"slices"

	"tidemark"
)

const (
	rule15DeviceCursors = 100
	// rule15ComparedCursors bounds the work for a user who has got more cursors before this level.
	rule15ComparedCursors = 1000
	// rule15HiddenDevice names the cursor in which the device layer keeps what a user has hidden. It is no device.
	rule15HiddenDevice = "#tidemark.hidden"

	_ uint = rule15DeviceCursors - tidemark.MaxDeviceCursors
	_ uint = tidemark.MaxDeviceCursors - rule15DeviceCursors
)

// isDevice reports whether a reader is a device of its user.
func isDevice(r tidemark.ReaderID) bool {
	suffix := r[len(r.User()):]
	return suffix != "" && suffix != rule15HiddenDevice
}

// moveUser returns nil unless the reader is a participant's device. A participant has one read mark and one floor, so
// it raises the participant's marks to those of the item, and returns that cursor. A rewind leaves them as they are:
// a device that has lost its data must not make the conversation unread on all others.
func (t *transition) moveUser(a *Ack, item *AckItem, head *tidemark.Head) (*movedCursor, error) {
	if t.batch.Level() < LevelViews || !isDevice(a.Reader) || !head.Timeline.HasDialogs() {
		return nil, nil
	}
	user := tidemark.ReaderID(a.Reader.User())
	if takesPart, err := t.lasts(head, user); !takesPart {
		return nil, err
	}
	marks := AckItem{Timeline: head.Timeline, Read: item.Read, MainRead: item.MainRead, Floor: item.Floor}
	if a.Rewind || marks == (AckItem{Timeline: head.Timeline}) {
		c, _, err := t.batch.Cursor(head.Number, user)
		c.Timeline, c.Reader = head.Timeline, user
		return &movedCursor{Cursor: c, private: true}, err // others have nothing to learn
	}
	moved, err := t.move(&Ack{Reader: user}, &marks, head)
	return &moved, err
}

// makeRoomFor deletes the cursor of the device that was idle for the longest time, if the user of a new reader has as
// many as it may. A refusal would lock out a user who has replaced that many devices.
func (t *transition) makeRoomFor(reader tidemark.ReaderID, head *tidemark.Head) error {
	if !isDevice(reader) {
		return nil
	}
	readers, err := t.batch.ReadersOf(head.Number, tidemark.Principal(reader.User()))
	devices := slices.DeleteFunc(readers, func(r tidemark.ReaderID) bool { return !isDevice(r) })
	if err != nil || len(devices) < rule15DeviceCursors {
		return err
	}
	var idlest tidemark.ReaderID
	var since tidemark.Time
	for i, device := range devices[:min(len(devices), rule15ComparedCursors)] { // in the order of their names
		cursor, _, err := t.batch.Cursor(head.Number, device)
		if err != nil {
			return err
		}
		if i == 0 || cursor.UpdatedTime < since {
			idlest, since = device, cursor.UpdatedTime
		}
	}
	t.batch.DeleteCursor(head.Number, idlest)
	return nil
}
