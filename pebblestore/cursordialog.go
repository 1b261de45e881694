package pebblestore

import (
	"encoding/binary"
	"strings"

	"tidemark"
	"tidemark/internal/query"
)

// A dialog is the record of a user's own cursor, grown by the user's settings. This file has only that format, which
// each read of a cursor must know. The feature is in dialog*.go.

// DialogSettings are what a user has set in a dialog, beside the marks of its cursor and the mute.
type DialogSettings struct {
	Pinned, MarkedUnread bool
	HiddenBefore         tidemark.SeqID
	Attributes           tidemark.Attributes
}

// dialogPart is what the record of a dialog has beyond a cursor.
type dialogPart struct {
	DialogSettings
	// version is the log index of the last change. It is 0 in a cursor that is no dialog, or not yet.
	version uint64
	// polled says that the timeline can change without a trace in the user's inbox or journal.
	polled  bool
	threads threadPart
	// counts is zero below ThreadLevel.
	counts query.DialogCounts
}

// threadPart is what the record of a dialog has for collapsed threads.
type threadPart struct {
	// behind is how far the read mark is ahead of the SeqID up to which all replies are read.
	behind tidemark.SeqID
	// top is the highest key in userUnread, or 0.
	top tidemark.SeqID
	// latest is the newest reply that has ever been unread.
	latest tidemark.SeqID
}

const (
	flagPinned byte = 1 << iota
	flagMarkedUnread
	flagPolled
	flagThreads
	flagCounts
)

func appendCursorRecord(b []byte, c *cursorRecord) []byte {
	if c.version == 0 {
		return appendStampedCursor(b, &c.Cursor, c.deletions)
	}
	b = appendVersionedCursor(b, dialogVersion, &c.Cursor, c.deletions)
	b = binary.AppendUvarint(b, c.version)
	hasThreads := c.threads != threadPart{}
	hasCounts := c.counts != query.DialogCounts{}
	b = append(b, flagIf(c.Pinned, flagPinned)|flagIf(c.MarkedUnread, flagMarkedUnread)|flagIf(c.polled, flagPolled)|
		flagIf(hasThreads, flagThreads)|flagIf(hasCounts, flagCounts))
	b = binary.AppendUvarint(b, uint64(c.HiddenBefore))
	if hasThreads {
		for _, seq := range [...]tidemark.SeqID{c.threads.behind, c.threads.top, c.threads.latest} {
			b = binary.AppendUvarint(b, uint64(seq))
		}
	}
	if hasCounts {
		b = binary.AppendUvarint(b, c.counts.Settings)
		b = binary.AppendUvarint(b, c.counts.Rewinds)
	}
	for _, attribute := range c.Attributes {
		b = appendText(appendText(b, attribute.Key), attribute.Value)
	}
	return b
}

// dialogPart reads the rest of the record.
func (d *decoder) dialogPart() (p dialogPart) {
	p.version = d.uvarint()
	flags := d.u8()
	p.Pinned = flags&flagPinned != 0
	p.MarkedUnread = flags&flagMarkedUnread != 0
	p.polled = flags&flagPolled != 0
	p.HiddenBefore = tidemark.SeqID(d.uvarint())
	if flags&flagThreads != 0 {
		p.threads = threadPart{tidemark.SeqID(d.uvarint()), tidemark.SeqID(d.uvarint()), tidemark.SeqID(d.uvarint())}
	}
	if flags&flagCounts != 0 {
		p.counts = query.DialogCounts{Settings: d.uvarint(), Rewinds: d.uvarint()}
	}
	for len(d.rest) > 0 && !d.bad {
		p.Attributes = append(p.Attributes, tidemark.Attribute{Key: string(d.text()), Value: string(d.text())})
	}
	d.bad = d.bad || p.version == 0 || flags >= flagCounts<<1
	return p
}

const hiddenSuffix = "#" + tidemark.HiddenDevice

// hiderOf returns the user whose DialogSettings.HiddenBefore is the floor of a reader, if there is one.
func hiderOf(reader tidemark.ReaderID) (tidemark.ReaderID, bool) {
	user, ok := strings.CutSuffix(string(reader), hiddenSuffix)
	return tidemark.ReaderID(user), ok && isUser(tidemark.ReaderID(user))
}

// hiddenCursor returns HiddenBefore as the cursor by which devices see it, and false if nothing was hidden.
func (c *cursorRecord) hiddenCursor() (tidemark.Cursor, bool) {
	if c.HiddenBefore == 0 {
		return tidemark.Cursor{}, false
	}
	return tidemark.Cursor{Reader: c.Reader + hiddenSuffix, Floor: c.HiddenBefore, UpdatedTime: c.UpdatedTime}, true
}
