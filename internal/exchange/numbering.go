package exchange

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"os"
	"sort"
	"time"

	"tidemark"
)

const (
	// A slot has a SeqID, the length of a message id in one byte, and the id.
	slotHeader = 8 + 1
	slotBytes  = slotHeader + int(uint8(tidemark.MaxMessageIDBytes))
	// slotsInMemory is how many slots are written to the file at once.
	slotsInMemory = 1 << 13
	// maxAnchors is how many messages may stand for a mark. The import may have left out the nearest ones.
	maxAnchors = 8
)

// Numbering knows which message has which SeqID in an export. It remembers the latest run of lines with one timeline
// and rising SeqIDs, in a temporary file if that is long. The zero value is ready, and must be closed.
type Numbering struct {
	timeline tidemark.TimelineID
	last     tidemark.SeqID
	// file has the first filed slots, and slots has the others.
	file  *os.File
	filed int
	slots []byte
	// failed is an error of the file. An import without threads and reactions never meets it.
	failed error
}

// Take notes the next message of an export, and returns its tags. Invalid tags count as none.
func (n *Numbering) Take(d *tidemark.Draft, seq tidemark.SeqID) (t Tagging, err error) {
	if d.Timeline != n.timeline || seq <= n.last {
		*n = Numbering{timeline: d.Timeline, file: n.file, slots: n.slots[:0]}
	}
	n.last = seq
	tags, _ := d.Tags()
	if t = TaggingOf(tags); t.Links() {
		if t.To, err = n.idOf(cmp.Or(tags.Thread, tags.Reaction.Target)); err != nil {
			return t, fmt.Errorf("keep the ids of %s in a temporary file: %w", d.Timeline, err)
		}
	}
	// No tag names a reaction, and an expired message is not imported. Neither would do as an anchor.
	if seq == 0 || t.IsReaction() || HasExpired(d) || len(d.ID) > tidemark.MaxMessageIDBytes {
		return t, nil
	}
	var slot [slotBytes]byte
	binary.BigEndian.PutUint64(slot[:], uint64(seq))
	slot[slotHeader-1] = byte(copy(slot[slotHeader:], d.ID))
	if n.slots = append(n.slots, slot[:]...); len(n.slots) == slotsInMemory*slotBytes {
		n.failed = cmp.Or(n.failed, n.spill())
		n.filed += slotsInMemory
		n.slots = n.slots[:0]
	}
	return t, nil
}

func (n *Numbering) spill() (err error) {
	if n.file == nil {
		if n.file, err = os.CreateTemp("", "tidemark-ids-"); err != nil {
			return err
		}
		_ = os.Remove(n.file.Name()) // Close removes it on systems that keep open files.
	}
	_, err = n.file.WriteAt(n.slots, int64(n.filed)*int64(slotBytes))
	return err
}

// HasExpired reports whether the expires_at of a record's draft has passed.
func HasExpired(d *tidemark.Draft) bool { return d.Timer.At != 0 && time.Until(d.Timer.At.Go()) <= 0 }

// Anchor is a message of an export.
type Anchor struct {
	SeqID Uint64
	ID    tidemark.MessageID
}

func (n *Numbering) slot(i int) Anchor {
	var slot [slotBytes]byte
	if i >= n.filed {
		copy(slot[:], n.slots[(i-n.filed)*slotBytes:])
	} else if n.failed == nil {
		_, n.failed = n.file.ReadAt(slot[:], int64(i)*int64(slotBytes))
	}
	return Anchor{Uint64(binary.BigEndian.Uint64(slot[:])), tidemark.MessageID(slot[slotHeader:][:slot[slotHeader-1]])}
}

// upTo returns the last messages up to a SeqID, the newest first.
func (n *Numbering) upTo(seq Uint64, most int) (anchors []Anchor) {
	end := sort.Search(n.filed+len(n.slots)/slotBytes, func(i int) bool { return n.slot(i).SeqID > seq })
	for i := end - 1; i >= max(end-most, 0); i-- {
		anchors = append(anchors, n.slot(i))
	}
	return anchors
}

func (n *Numbering) idOf(seq tidemark.SeqID) (tidemark.MessageID, error) {
	if last := n.upTo(Uint64(seq), 1); len(last) > 0 && last[0].SeqID == Uint64(seq) {
		return last[0].ID, n.failed
	}
	return "", n.failed
}

// Anchored returns a record of state in a form that outlasts new SeqIDs.
func (n *Numbering) Anchored(r *Record, line int) (*QueuedDialog, error) {
	d := r.Queued(line)
	d.Anchors = map[Uint64][]Anchor{}
	if d.Timeline != n.timeline {
		return d, nil
	}
	note := func(seq Uint64) Uint64 {
		d.Anchors[seq] = n.upTo(seq, maxAnchors)
		return seq
	}
	d.Dialog.Renumbered(note, note)
	if d.Cursor != nil {
		d.Cursor.Renumbered(note)
	}
	return d, n.failed
}

// Close frees the temporary file. Its content is not needed again, so no error matters.
func (n *Numbering) Close() {
	if n.file != nil {
		_ = n.file.Close()
		_ = os.Remove(n.file.Name())
	}
	*n = Numbering{}
}
