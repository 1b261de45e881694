package fsm

import (
	"strings"

	"tidemark"
)

// Redaction names a message that was redacted, and the id and sender of its revision entry.
type Redaction struct {
	Timeline tidemark.TimelineID
	SeqID    tidemark.SeqID
	ID       tidemark.MessageID
	Sender   string
}

// Encode returns a Revise that repeats the redaction, without a check of its sender's role.
func (r Redaction) Encode() []byte {
	draft := tidemark.Draft{Timeline: r.Timeline, ID: r.ID, Sender: r.Sender, ClientTime: tidemark.NoTime}
	return Revise{Draft: draft, SeqID: r.SeqID, Redact: true}.Encode()
}

// RedactionsIn returns the redactions that an entry has made, given its data and what ApplyBatch returned for it. It
// leaves out those of timers.
func RedactionsIn(data []byte, results []any) (made []Redaction, err error) {
	var e entry
	for i, result := range results {
		if revised, ok := result.(ReviseResult); !ok || revised.Err != nil {
			continue
		}
		if e.commands == nil {
			if e, err = decodeEntry(data, nil); err != nil {
				return nil, err
			}
		}
		c := new(command)
		if err = decodeCommand(e.commands[i], c); err == nil && c.kind == kindCountErased {
			inner := c.countErased.Command
			c = new(command)
			err = decodeCommand(inner, c)
		}
		if err != nil {
			return nil, err
		}
		if d := &c.revise.Draft; c.kind == kindRevise && c.revise.Redact {
			made = append(made, Redaction{ // The copies keep no log entry alive.
				Timeline: tidemark.TimelineID(strings.Clone(string(d.Timeline))), SeqID: c.revise.SeqID,
				ID: tidemark.MessageID(strings.Clone(string(d.ID))), Sender: strings.Clone(d.Sender),
			})
		}
	}
	return made, nil
}
