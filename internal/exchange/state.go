package exchange

import (
	"strings"

	"tidemark"
)

// State has the kinds of lines that an import applies at its end, together with the dialogs. A line has one of them.
type State struct {
	Cursor *Cursor `json:"cursor,omitempty"`
	// TimelineAttributes lacks the timer and the lifetime, which a Conversation has.
	TimelineAttributes map[string]string `json:"timeline_attributes,omitempty"`
	// Recipients is a part of the recipient set. It lacks the inboxes that are there for participants.
	Recipients []tidemark.TimelineID `json:"recipients,omitempty"`
	// Blocks has some of the users that a user has blocked. The timeline of the line is that user's settings.
	Blocks []tidemark.Principal `json:"blocks,omitempty"`
}

// Cursor is the position of a reader. Read and Floor are 0 for participants and their devices, whose Dialog has them.
type Cursor struct {
	Reader string `json:"reader"`
	// Outsider says that the reader's user is no participant.
	Outsider  bool   `json:"outsider,omitempty"`
	Delivered Uint64 `json:"delivered_seq_id,omitempty"`
	Read      Uint64 `json:"read_seq_id,omitempty"`
	Floor     Uint64 `json:"floor_seq_id,omitempty"`
}

// Renumbered is like Dialog.Renumbered.
func (c Cursor) Renumbered(upTo func(Uint64) Uint64) Cursor {
	c.Delivered = upTo(c.Delivered)
	c.Read = upTo(c.Read)
	if c.Floor > 0 {
		c.Floor = upTo(c.Floor-1) + 1
	}
	return c
}

// Blocker returns the user whose blocks a line of the timeline has.
func Blocker(timeline tidemark.TimelineID) tidemark.Principal {
	return tidemark.Principal(strings.TrimPrefix(string(timeline), tidemark.SettingsPrefix))
}

func (s *State) kinds() (n int) {
	for _, given := range []bool{s.Cursor != nil, s.TimelineAttributes != nil, s.Recipients != nil, s.Blocks != nil} {
		if given {
			n++
		}
	}
	return n
}

// OfState reports whether the record has a dialog or a State.
func (r *Record) OfState() bool { return r.Dialog != nil || r.kinds() > 0 }

// Queued returns a record of state whose SeqIDs stay as they are.
func (r *Record) Queued(line int) *QueuedDialog {
	d := &QueuedDialog{Timeline: tidemark.TimelineID(r.Timeline), Line: line, State: r.State}
	if r.Dialog != nil {
		d.Dialog = *r.Dialog
	}
	return d
}

func (r *Record) checkState() error {
	id := tidemark.TimelineID(r.Timeline)
	if err := id.Validate("timeline"); err != nil {
		return err
	}
	_, timer := r.TimelineAttributes[tidemark.TimerAttribute]
	_, lifetime := r.TimelineAttributes[tidemark.LifetimeAttribute]
	switch {
	case r.kinds() > 1 || r.MessageID != "" || r.Body != nil || r.Payload != nil || r.SeqID != 0 ||
		r.Conversation != nil || r.Participant != nil || r.Dialog != nil:
		return tidemark.Invalid("cursor", "needs a line of its own, as do timeline_attributes, recipients and blocks")
	case r.Cursor != nil:
		return tidemark.ReaderID(r.Cursor.Reader).Validate("cursor.reader")
	case r.Blocks != nil && !strings.HasPrefix(r.Timeline, tidemark.SettingsPrefix):
		return tidemark.Invalid("timeline", "must be settings/USER on a line with blocks")
	case r.Blocks != nil:
		return (&tidemark.BlockChange{Block: r.Blocks}).Validate(Blocker(id))
	case len(r.Recipients)+len(r.TimelineAttributes) == 0:
		return tidemark.Invalid("recipients", "and timeline_attributes must not be empty; leave the line out")
	case timer || lifetime:
		return tidemark.Invalid("timeline_attributes", "must not have a timer or a lifetime; use conversation")
	}
	for _, recipient := range r.Recipients {
		if err := recipient.Validate("recipients"); err != nil {
			return err
		}
	}
	return tidemark.AttributesFromMap(r.TimelineAttributes).Validate("timeline_attributes")
}
