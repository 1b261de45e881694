package exchange

import (
	"strings"

	"tidemark"
)

// Conversation has the settings of a timeline's participants. Its line precedes theirs.
type Conversation struct {
	FanOut           *bool `json:"fan_out,omitempty"`
	PrivateReadMarks *bool `json:"private_read_marks,omitempty"`
	// AlwaysFanOut is false if the line has FanOut without it. An export has it only if it is true, because earlier
	// versions refuse the field.
	AlwaysFanOut *bool `json:"always_fan_out,omitempty"`
}

// Participant is a user in the timeline. Its line follows the timeline's messages.
type Participant struct {
	User string `json:"user"`
	// Role is a writer's if it is empty.
	Role string `json:"role,omitempty"`
	// FirstSeqID is as in tidemark.Join.
	FirstSeqID Uint64 `json:"first_seq_id,omitempty"`
}

// OfParticipants reports whether the record has a conversation or a participant, and no message.
func (r *Record) OfParticipants() bool { return r.Conversation != nil || r.Participant != nil }

// OfInbox reports whether the record is an entry that the cluster has put into an inbox.
func (r *Record) OfInbox() bool {
	isEvent := r.Type == tidemark.ParticipationType && strings.HasPrefix(r.Timeline, tidemark.InboxPrefix)
	return r.Source != nil || isEvent
}

// Change returns what a record of participants asks for, or a *tidemark.InvalidError.
func (r *Record) Change() (change tidemark.ParticipantChange, err error) {
	if r.MessageID != "" || r.Body != nil || r.Payload != nil || r.SeqID != 0 {
		return change, tidemark.Invalid("participant", "and conversation must not be on the line of a message")
	}
	if c := r.Conversation; c != nil {
		change.FanOut = c.FanOut
		change.PrivateReadMarks = c.PrivateReadMarks
		change.AlwaysFanOut = c.AlwaysFanOut
		if c.AlwaysFanOut == nil && c.FanOut != nil {
			change.AlwaysFanOut = new(false)
		}
	}
	if p := r.Participant; p != nil {
		join := tidemark.Join{User: tidemark.Principal(p.User), First: tidemark.SeqID(p.FirstSeqID)}
		if err := join.User.ValidateUser("participant.user"); err != nil {
			return change, err
		}
		if p.Role != "" {
			if join.Role, err = tidemark.ParseParticipantRole("participant.role", p.Role); err != nil {
				return change, err
			}
		}
		change.Add = []tidemark.Join{join}
	}
	return change, change.Validate(tidemark.TimelineID(r.Timeline))
}
