package exchange

import (
	"context"
	"encoding/binary"
	"encoding/json"

	"tidemark"
	"tidemark/internal/exchange/sorter"
)

// QueuedDialog is a valid line of a dialog or of other state that waits for the end of its import.
type QueuedDialog struct {
	Timeline tidemark.TimelineID
	Line     int
	// Dialog has no user if the line has a State.
	Dialog Dialog
	State
	// Anchors is nil if the messages keep their SeqIDs. Otherwise it has the last messages up to each SeqID that
	// Dialog.Renumbered asks for, the newest first.
	Anchors map[Uint64][]Anchor
}

// DialogQueue keeps dialogs, in a temporary file if they are many. The zero value is ready, and must be closed.
type DialogQueue struct {
	records sorter.Sorter
	added   uint64
}

// Add copies a dialog.
func (q *DialogQueue) Add(d *QueuedDialog) error {
	value, err := json.Marshal(d)
	if err != nil {
		return err
	}
	q.added++
	return q.records.Add(binary.BigEndian.AppendUint64([]byte(d.Timeline+"\x00"), q.added), value)
}

// Each visits the dialogs by timeline, and within one in the order of Add.
func (q *DialogQueue) Each(ctx context.Context, visit func(*QueuedDialog) error) error {
	return q.records.Each(ctx, func(_, value []byte) error {
		var d QueuedDialog
		if err := json.Unmarshal(value, &d); err != nil {
			return err
		}
		return visit(&d)
	})
}

// Close frees the temporary file.
func (q *DialogQueue) Close() error { return q.records.Close() }
