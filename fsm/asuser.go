package fsm

import (
	"fmt"

	"tidemark"
	"tidemark/internal/query"
)

// A frontend's command is marked with AsUser. Only the log's order can tell whether its timeline is a conversation, so
// the state machine decides here whether it becomes the command of a participant, which the user's own token would
// send.

var (
	errNoSender = fmt.Errorf("%w: the caller writes in a conversation only for a user: name that user as sender",
		tidemark.ErrPermissionDenied)
	errNotTheSenders = fmt.Errorf("%w: the message is another user's: name its sender, or for a redaction a moderator",
		tidemark.ErrPermissionDenied)
	errListsInboxes = fmt.Errorf("%w: a participant's message goes to the participants: leave out fan_out.inboxes",
		tidemark.ErrPermissionDenied)
)

// limits reports whether a command has only the rights of the user of a sender or a reader.
func (t *transition) limits(id tidemark.TimelineID, name string, binding query.Binding) (bool, error) {
	return t.batch.Limits(id, tidemark.Principal(tidemark.UserOf(name)), binding)
}

// bindSender marks the write of a frontend in a conversation as that of a participant, or refuses it.
func (t *transition) bindSender(d *tidemark.Draft, participant *bool) error {
	limited, err := t.limits(d.Timeline, d.Sender, query.InConversations)
	if *participant = *participant || limited; err == nil && limited && d.Sender == "" {
		return refuseIn(d.Timeline, errNoSender)
	}
	return err
}

// bindAppend is bindSender for an append with AsUser.
func (t *transition) bindAppend(a *Append) error {
	if err := t.bindSender(&a.Draft, &a.Participant); err != nil || !a.Participant {
		return err
	}
	if len(a.FanOut.Inboxes) > 0 {
		return refuseIn(a.Draft.Timeline, errListsInboxes)
	}
	a.FanOut.Recipients, a.BoundCursors = true, a.AdvanceSender
	return nil
}

// needsParticipant reports whether a reader must take part in a timeline to change its cursor there.
func (t *transition) needsParticipant(
	id tidemark.TimelineID, reader string, marked bool, binding query.Binding,
) (bool, error) {
	if marked || binding == query.Whole {
		return marked, nil
	}
	return t.limits(id, reader, binding)
}

// refusalOf returns the error for a user whose role does not allow a write. needs names the verbs that would allow it
// to the user's own token, and named says that the caller is somebody else.
func refusalOf(role tidemark.ParticipantRole, needs string, named bool) error {
	switch {
	case named && role == 0:
		return query.ErrNamedOutsider
	case named:
		return fmt.Errorf("%w: the user whom the call names has the role %s: make that user a writer first",
			tidemark.ErrPermissionDenied, role)
	case role == 0:
		return fmt.Errorf("%w: the caller is no participant, so it needs %s", tidemark.ErrPermissionDenied, needs)
	}
	return fmt.Errorf("%w: the caller has the role %s, so it needs %s", tidemark.ErrPermissionDenied, role, needs)
}
