package exchange

import (
	"bytes"
	"errors"
	"io"
)

// Kind says what the messages of a file have for an import to keep.
type Kind int

const (
	// Undated messages have no times. A file without messages is Undated too.
	Undated Kind = iota
	// Dated messages have a server time or a client time.
	Dated
	// History has digests.
	History
	// Salvaged has the entries that only a replaced cluster had.
	Salvaged
)

// Kind reads up to the first message, which decides. If that one is Undated and whole is set, it searches the rest for
// a time. It passes over invalid lines if patient is set, and otherwise ends there. It reads a Salvaged file to its
// end, and calls salvaged with each record.
func (r *Reader) Kind(whole, patient bool, salvaged func(*Record)) (kind Kind, _ error) {
	for begun := false; ; {
		value, _, err := r.values.Next()
		var record Record
		if err == nil && begun && kind == Undated && !bytes.Contains(value, []byte(`_time"`)) {
			continue
		}
		_, invalid := errors.AsType[*LineError](err)
		if err == nil {
			record, err = r.decode(value)
			invalid = err != nil
		}
		switch {
		case invalid && (patient || whole || begun):
		case invalid || errors.Is(err, io.EOF):
			return kind, nil
		case err != nil:
			return kind, err
		case record.OfParticipants():
		case record.Salvaged:
			kind, begun = Salvaged, true
			salvaged(&record)
		case kind == Salvaged:
		case record.Digest != "" && record.SeqID != 0 && !begun:
			return History, nil
		case record.ServerTime != nil || record.ClientTime != nil:
			return Dated, nil
		case !whole:
			return Undated, nil
		default:
			begun = true
		}
	}
}
