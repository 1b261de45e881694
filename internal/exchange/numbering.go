package exchange

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"os"

	"tidemark"
)

const (
	// A slot has a SeqID, the length of a message id in one byte, and the id.
	slotHeader = 8 + 1
	slotBytes  = slotHeader + int(uint8(tidemark.MaxMessageIDBytes))
	// slotsInMemory is how many slots are written to the file at once.
	slotsInMemory = 1 << 13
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
	if seq == 0 || len(d.ID) > tidemark.MaxMessageIDBytes {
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

func (n *Numbering) idOf(seq tidemark.SeqID) (tidemark.MessageID, error) {
	var slot [slotBytes]byte
	for low, high := 0, n.filed+len(n.slots)/slotBytes; low < high && n.failed == nil; {
		i := (low + high) / 2
		if i >= n.filed {
			copy(slot[:], n.slots[(i-n.filed)*slotBytes:])
		} else if _, err := n.file.ReadAt(slot[:], int64(i)*int64(slotBytes)); err != nil {
			return "", err
		}
		switch found := tidemark.SeqID(binary.BigEndian.Uint64(slot[:])); {
		case found < seq:
			low = i + 1
		case found > seq:
			high = i
		default:
			return tidemark.MessageID(slot[slotHeader:][:slot[slotHeader-1]]), nil
		}
	}
	return "", n.failed
}

// Close frees the temporary file. Its content is not needed again, so no error matters.
func (n *Numbering) Close() {
	if n.file != nil {
		_ = n.file.Close()
		_ = os.Remove(n.file.Name())
	}
	*n = Numbering{}
}
