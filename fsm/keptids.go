package fsm

import (
	"tidemark"
	"tidemark/pebblestore"
)

// LevelKeptIDs keeps the id of a message for seven days, also if the message is trimmed, compacted or archived. A
// CleanUp without a timeline forgets the ids whose time has passed.
const LevelKeptIDs uint32 = pebblestore.KeptIDLevel

// mayRepeatGone reports whether a sender gets the SeqID of a gone entry whose id it names. No content is left by which
// the sender could prove that it has written the entry, so a participant gets only an entry of its own view.
func (t *transition) mayRepeatGone(
	d *tidemark.Draft, participant bool, head *tidemark.Head, seq tidemark.SeqID,
) (tidemark.Participant, bool, error) {
	if !participant {
		return tidemark.Participant{}, true, nil
	}
	p, err := t.participant(head, true, d.Sender)
	return p, p.Role != 0 && seq >= p.First, err
}

// repeatGoneRevision answers a revision whose id belongs to the gone entry at seq.
func (t *transition) repeatGoneRevision(c *Revise, head *tidemark.Head, seq tidemark.SeqID) (ReviseResult, error) {
	p, may, err := t.mayRepeatGone(&c.Draft, c.Participant, head, seq)
	switch {
	case err != nil:
		return ReviseResult{}, err
	case !may && p.Role == 0:
		return ReviseResult{}, refuseIn(head.Timeline, refusalOf(0, toRevise, c.AsUser))
	case !may:
		return ReviseResult{}, refuse(tidemark.ErrMessageIDConflict)
	case seq <= c.SeqID: // the entry of a revision follows its message
		return ReviseResult{}, refuse(&tidemark.MessageIDConflictError{SeqID: seq})
	}
	return ReviseResult{SeqID: seq, ServerTime: tidemark.NoTime, Duplicate: true}, nil
}
