package fsm

import (
	"fmt"
	"slices"
	"strings"

	"tidemark"
	"tidemark/internal/api/coder"
	"tidemark/internal/erasure"
)

// CountErased applies one write of an erasure, and adds what that has removed to the counts of the user's job. The two
// are one command, so no crash leaves one without the other. It counts only for a running job with exact counts. It
// needs LevelExactErasures. Its result is that of the write.
type CountErased struct {
	User tidemark.Principal
	// Command is an encoded SetParticipants, SetRecipients, Revise, DeleteCursors or DeleteTimeline.
	Command []byte
}

// Encode returns the command for AppendEntry.
func (e CountErased) Encode() []byte { return encode(&command{kind: kindCountErased, countErased: &e}) }

func (e *CountErased) fields(c *coder.Coder) {
	coder.Text(c, 1, &e.User)
	coder.Payload(c, 2, &e.Command)
}

// countErased applies one CountErased.
func (t *transition) countErased(e *CountErased) (any, error) {
	var c command
	if err := decodeCommand(e.Command, &c); err != nil {
		return nil, err
	}
	was, err := t.isMember(e.User, &c)
	if err != nil {
		return nil, err
	}
	t.erasing = true
	result, err := t.apply(&c)
	t.erasing = false
	if err != nil {
		return nil, err
	}
	job, err := t.batch.Erasure(e.User)
	if err != nil || job == nil || job.Phase == erasure.Done || !job.Exact {
		return result, err
	}
	is, err := t.isMember(e.User, &c)
	before := job.Progress
	countErased(&job.Progress, &c, result, was && !is)
	if err != nil || job.Progress == before {
		return result, err
	}
	return result, t.batch.PutErasure(e.User, job)
}

// isMember reports whether the user is among the participants or recipients that a command changes. The results of
// these commands do not say who was removed. It returns an error for a command that is no write of an erasure.
func (t *transition) isMember(user tidemark.Principal, c *command) (bool, error) {
	switch c.kind {
	case kindRevise, kindDeleteCursors, kindDelete:
		return false, nil
	case kindParticipants:
		head, exists, err := t.batch.Head(c.participants.Timeline)
		if err != nil || !exists {
			return false, err
		}
		p, err := t.batch.Participant(&head, user)
		return p.Role != 0, err
	case kindSetRecipients:
		head, exists, err := t.batch.Head(c.setRecipients.Timeline)
		if err != nil || !exists {
			return false, err
		}
		set, err := t.batch.Recipients(head.Number)
		if err != nil {
			return false, err
		}
		_, found := slices.BinarySearch(set.Inboxes, tidemark.InboxOf(user))
		return found, nil
	}
	return false, fmt.Errorf("%w: count_erased has a command of the kind %d", tidemark.ErrNewerFormat, c.kind)
}

// countErased adds the result of a write to the counts. left says that it has ended a membership.
func countErased(counts *erasure.Progress, c *command, result any, left bool) {
	switch r := result.(type) {
	case SetParticipantsResult:
		if left {
			counts.Participations++
		}
	case SetRecipientsResult:
		if left {
			counts.Recipients++
		}
	case ReviseResult:
		if r.Err == nil && !r.Duplicate {
			counts.Messages++
		}
	case DeleteCursorsResult:
		counts.Cursors += uint64(r.Deleted)
	case DeleteTimelineResult:
		if r.Err == nil && strings.HasPrefix(string(c.deleteTimeline.Timeline), tidemark.InboxPrefix) {
			counts.Inboxes++
		}
	}
}

// recordErased puts the end of a job into the audit trail. The leader cannot know its counts, nor whether another pass
// follows, before the log has decided that.
func (t *transition) recordErased(a Act, user tidemark.Principal, job *erasure.Job) error {
	if job.Phase != erasure.Done {
		return nil
	}
	a.Detail = job.Summary(user)
	return t.record(&a, Done)
}
