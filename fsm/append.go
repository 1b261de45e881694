package fsm

import (
	"bytes"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/pebblestore"
)

// verdict is the outcome of an append, decided before anything is written.
type verdict struct {
	// duplicate is the SeqID that already holds the message, or 0 for a new message.
	duplicate tidemark.SeqID
	// gone says that only the id of that message is left.
	gone bool
}

// append applies one Append. It checks the rules, judges the message against its timeline, and only then writes.
// What the messenger adds to each step is in features.go.
func (t *transition) append(a *Append) (AppendResult, error) {
	if err := checkAppend(a, t.names(), whole); err != nil {
		return AppendResult{}, err
	}
	head, exists, err := t.batch.Head(a.Draft.Timeline)
	if err != nil {
		return AppendResult{}, err
	}
	verdict, err := t.judge(a, &head, exists, nil)
	if err != nil {
		return AppendResult{}, err
	}
	return t.execute(a, &head, exists, &verdict)
}

// judge decides the outcome of an append whose draft is valid. before has messages that earlier
// items of the batch will add to the store. judge looks for a duplicate before it checks the
// expected SeqID: a conditional append that was applied has moved the last SeqID itself, and its
// retry must get its first result.
func (t *transition) judge(a *Append, head *tidemark.Head, exists bool, before added) (v verdict, err error) {
	if a.AsUser {
		if err := t.bindAppend(a); err != nil {
			return v, err
		}
	}
	earlier, planned := before[a.Draft.ID]
	if planned && contentOf(earlier.draft) == contentOf(&a.Draft) {
		return verdict{duplicate: earlier.seq}, nil
	}
	var known pebblestore.DedupeEntry
	var found bool
	if !planned && exists && !plantedNoDedupe() {
		if known, found, err = t.lookup(head, &a.Draft); err != nil {
			return v, err
		}
	}
	if known.Gone {
		if _, may, err := t.mayRepeatGone(&a.Draft, a.Participant, head, known.SeqID); err != nil || may {
			return verdict{duplicate: known.SeqID, gone: true}, err
		}
	} else if found {
		if retry, err := t.isRetry(&a.Draft, head.Number, known); err != nil || retry {
			return verdict{duplicate: known.SeqID}, err
		}
	}
	var writer tidemark.Participant
	if a.Participant {
		if writer, err = t.writerOf(a, head, exists); err != nil {
			return v, err
		}
	}
	switch {
	case planned:
		return v, refuse(&tidemark.MessageIDConflictError{})
	case known.Gone || (found && known.SeqID < writer.First):
		return v, refuse(tidemark.ErrMessageIDConflict) // the sender may know nothing else of that message
	case found:
		return v, t.conflict(&a.Draft, head.Number, known.SeqID)
	case a.Expected != nil && (*a.Expected != head.Last || plantedFalseConflict(head)):
		return v, refuse(&tidemark.SequenceConflictError{Expected: *a.Expected, Last: head.Last, First: head.First})
	}
	return v, t.judgeAppend(&a.Draft, head, &writer, before != nil)
}

func contentOf(d *tidemark.Draft) tidemark.ContentHash {
	return d.Hash(tidemark.HashPayload(d.Payload))
}

// lookup finds the id of a draft. Once the id of an archived message is no longer kept, only a retry with its client
// time finds it.
func (t *transition) lookup(head *tidemark.Head, d *tidemark.Draft) (pebblestore.DedupeEntry, bool, error) {
	known, found, err := t.batch.Lookup(head.Number, d.ID)
	if err != nil || found {
		return known, found, err
	}
	written := t.time
	if d.ClientTime != tidemark.NoTime {
		written = min(written, d.ClientTime)
	}
	return known, false, t.batch.Archive().CheckID(head, d.ID, head.First, written)
}

// conflict returns the refusal of a draft whose message id belongs to the message at seq.
func (t *transition) conflict(d *tidemark.Draft, number uint64, seq tidemark.SeqID) error {
	m, err := t.batch.Message(number, seq)
	if err != nil {
		return fmt.Errorf("read the message that has the id: %w", err)
	}
	differs := &tidemark.MessageIDConflictError{SeqID: seq}
	if m.Revises != nil {
		return refuse(differs) // the id belongs to a revision, so there is no message to compare
	}
	// To tell another sender whether the content is the same would let it guess what it may not read.
	compared := m.Revision == nil && m.Sender == d.Sender
	attributes := d.Attributes
	if takesSalt(attributes) {
		attributes = saltedLike(d, &m).Attributes
	}
	for _, field := range []struct {
		name string
		same bool
	}{
		{"sender", m.Sender == d.Sender},
		{"type", !compared || m.Type == d.Type},
		{"payload", !compared || bytes.Equal(m.Payload, d.Payload)},
		{"attributes", !compared || slices.Equal(m.Attributes, attributes)},
		{"client_time", m.ClientTime == d.ClientTime},
	} {
		if !field.same {
			differs.Fields = append(differs.Fields, field.name)
		}
	}
	return refuse(differs)
}

// execute writes what judge decided. head is the head of the draft's timeline, if that exists.
func (t *transition) execute(a *Append, head *tidemark.Head, exists bool, v *verdict) (AppendResult, error) {
	d := &a.Draft
	if v.gone {
		return AppendResult{SeqID: v.duplicate, ServerTime: tidemark.NoTime, Duplicate: true}, nil
	}
	if v.duplicate != 0 {
		return t.repeat(head.Number, v.duplicate)
	}
	if !exists {
		*head = t.batch.CreateTimeline(d.Timeline, t.time)
	}
	message := tidemark.Message{Draft: *d, SeqID: head.Last + 1, ServerTime: max(t.time, head.LastTime)}
	if err := t.saltMessage(&message.Draft, head); err != nil {
		return AppendResult{}, err
	}
	content := contentOf(&message.Draft)
	message.Silent = t.isSilent(d)
	t.plantedServerTime(head, &message)
	message.Digest = tidemark.NextDigest(head.Digest, message.SeqID, message.ServerTime, d.ID, content)
	put, err := t.putMessage(head.Number, &message, content)
	if err != nil {
		return AppendResult{}, err
	}
	head.Last = message.SeqID
	head.Bytes += uint64(message.Size())
	head.LastTime = message.ServerTime
	head.Digest = message.Digest
	t.batch.PutHead(*head)
	return t.afterAppend(a, head, &message, put)
}

// newResult returns the result for a message that was just appended, without its deliveries.
func newResult(m *tidemark.Message) AppendResult {
	return AppendResult{SeqID: m.SeqID, ServerTime: m.ServerTime, Digest: m.Digest}
}

// isSilent reports whether a draft becomes a silent message.
func (t *transition) isSilent(d *tidemark.Draft) bool {
	return d.Attributes.Silent() && t.batch.Level() >= LevelSilent
}

// checkAppend reports the first broken rule. item is the append's index in its command.
func checkAppend(a *Append, names *nameRules, item itemIndex) error {
	if err := checkDraft(&a.Draft, names, item); err != nil {
		return err
	}
	return checkFanOut(a, names, item)
}

// repeat returns the result of the first append to a retry.
func (t *transition) repeat(number uint64, seq tidemark.SeqID) (AppendResult, error) {
	message, err := t.batch.Message(number, seq)
	if err != nil {
		return AppendResult{}, fmt.Errorf("read the first append of a retry: %w", err)
	}
	return AppendResult{SeqID: seq, ServerTime: message.ServerTime, Digest: message.Digest, Duplicate: true}, nil
}
