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

// makeRoomFor deletes the cursor of the device that was idle for the longest time, if the user of a new reader has as
// many as it may. A refusal would lock out a user who has replaced that many devices.
func (t *transition) makeRoomFor(reader tidemark.ReaderID, head *tidemark.Head) error {
	user := reader.User()
	isDevice := func(r tidemark.ReaderID) bool { return string(r) != user && string(r) != user+rule15HiddenDevice }
	if !isDevice(reader) {
		return nil
	}
	readers, err := t.batch.ReadersOf(head.Number, tidemark.Principal(user))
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
