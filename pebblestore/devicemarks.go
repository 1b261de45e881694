package pebblestore

import "tidemark"

// sharesMarks reports whether a reader is the device of a participant.
func (v *view) sharesMarks(h *tidemark.Head, reader tidemark.ReaderID) (bool, error) {
	if _, hides := hiderOf(reader); hides || isUser(reader) || !h.Timeline.HasDialogs() {
		return false, nil
	}
	p, err := v.participantRecord(h, tidemark.Principal(reader.User()))
	return p.Role != 0, err
}

// addUserMarks gives the cursor of a participant's device the read mark and the floor of that participant. The
// delivered mark stays the device's own, and can be below the read mark.
//
// A device can have those two marks itself, from before its user's join or from before feature level 22. They count
// while they are ahead, so that no mark moves back and no cleared message returns.
func (v *view) addUserMarks(h *tidemark.Head, c *tidemark.Cursor) error {
	if shares, err := v.sharesMarks(h, c.Reader); !shares {
		return err
	}
	user, _, err := v.storedCursor(h.Number, tidemark.ReaderID(c.Reader.User()))
	c.Read, c.Floor = max(c.Read, user.Read), max(c.Floor, user.Floor)
	return err
}
