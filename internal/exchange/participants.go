package exchange

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"tidemark"
)

// Conversation has the settings of a timeline's participants. Its line precedes theirs.
type Conversation struct {
	FanOut           *bool `json:"fan_out,omitempty"`
	PrivateReadMarks *bool `json:"private_read_marks,omitempty"`
	// AlwaysFanOut is false if the line has FanOut without it. An export leaves out the settings that are false.
	AlwaysFanOut         *bool           `json:"always_fan_out,omitempty"`
	ReadersReact         *bool           `json:"readers_react,omitempty"`
	ModeratorsMentionAll *bool           `json:"moderators_mention_all,omitempty"`
	CollapsedThreads     *bool           `json:"collapsed_threads,omitempty"`
	Direct               *bool           `json:"direct,omitempty"`
	PrivateDeletions     *bool           `json:"private_deletions,omitempty"`
	QuietReactions       *bool           `json:"quiet_reactions,omitempty"`
	ReactionLimits       *ReactionLimits `json:"reaction_limits,omitempty"`
	ChannelAbove         *Uint64         `json:"channel_above,omitempty"`
	// Lifetime is tidemark.LifetimeAttribute. An export has it on a line before the messages, so that an import can
	// tell which of them have expired.
	Lifetime *Uint64 `json:"lifetime,omitempty"`
	// Timer is tidemark.TimerAttribute. An export has it on a line after the participants.
	Timer *Uint64 `json:"timer,omitempty"`
}

// ReactionLimits is tidemark.ReactionLimits.
type ReactionLimits struct {
	Keys    []string `json:"keys,omitempty"`
	PerUser uint32   `json:"per_user,omitempty"`
}

// ReactionLimitsOf returns nil if there are none.
func ReactionLimitsOf(l tidemark.ReactionLimits) *ReactionLimits {
	if l == (tidemark.ReactionLimits{}) {
		return nil
	}
	return &ReactionLimits{l.KeyList(), l.PerUser}
}

// ConversationOf returns the settings as an export has them.
func ConversationOf(c tidemark.Conversation) *Conversation {
	ifTrue := func(setting bool) *bool {
		if setting {
			return &setting
		}
		return nil
	}
	settings := &Conversation{
		FanOut: new(!c.WithoutFanOut), PrivateReadMarks: &c.PrivateReadMarks, AlwaysFanOut: ifTrue(c.AlwaysFanOut),
		ReadersReact: ifTrue(c.ReadersReact), ModeratorsMentionAll: ifTrue(c.ModeratorsMentionAll),
		CollapsedThreads: ifTrue(c.CollapsedThreads), Direct: ifTrue(c.Direct),
		PrivateDeletions: ifTrue(c.PrivateDeletions), QuietReactions: ifTrue(c.QuietReactions),
		ReactionLimits: ReactionLimitsOf(c.ReactionLimits),
	}
	if c.ChannelAbove != 0 {
		settings.ChannelAbove = new(Uint64(c.ChannelAbove))
	}
	return settings
}

// change returns the settings of the participants that the line asks for.
func (c *Conversation) change() (change tidemark.ParticipantChange, err error) {
	change.FanOut = c.FanOut
	change.PrivateReadMarks = c.PrivateReadMarks
	var unnamed *bool
	if c.FanOut != nil {
		unnamed = new(false)
		change.ReactionLimits = new(tidemark.ReactionLimits)
		change.ChannelAbove = new(uint64)
	}
	change.AlwaysFanOut = cmp.Or(c.AlwaysFanOut, unnamed)
	change.ReadersReact = cmp.Or(c.ReadersReact, unnamed)
	change.ModeratorsMentionAll = cmp.Or(c.ModeratorsMentionAll, unnamed)
	change.CollapsedThreads = cmp.Or(c.CollapsedThreads, unnamed)
	change.Direct = cmp.Or(c.Direct, unnamed)
	change.PrivateDeletions = cmp.Or(c.PrivateDeletions, unnamed)
	change.QuietReactions = cmp.Or(c.QuietReactions, unnamed)
	change.ChannelAbove = cmp.Or((*uint64)(c.ChannelAbove), change.ChannelAbove)
	if l := c.ReactionLimits; l != nil {
		change.ReactionLimits = new(tidemark.ReactionLimits)
		*change.ReactionLimits, err = tidemark.NewReactionLimits(l.PerUser, l.Keys...)
	}
	return change, err
}

// Timer returns that of a record which Change accepts, or 0.
func (r *Record) Timer() time.Duration {
	if r.Conversation == nil || r.Conversation.Timer == nil {
		return 0
	}
	return time.Duration(*r.Conversation.Timer) * time.Second
}

// Lifetime returns that of a record which Change accepts, or 0.
func (r *Record) Lifetime() time.Duration {
	if r.Conversation == nil || r.Conversation.Lifetime == nil {
		return 0
	}
	return time.Duration(*r.Conversation.Lifetime) * time.Second
}

// Participant is a user in the timeline. Its line follows the timeline's messages.
type Participant struct {
	User string `json:"user"`
	// Role is a writer's if it is empty.
	Role string `json:"role,omitempty"`
	// FirstSeqID is as in tidemark.Join.
	FirstSeqID Uint64 `json:"first_seq_id,omitempty"`
}

// OfParticipants reports whether the record has a conversation, a participant or state, and no message.
func (r *Record) OfParticipants() bool {
	return r.Conversation != nil || r.Participant != nil || r.OfState()
}

// OfInbox reports whether the record is an entry that the cluster has put into an inbox.
func (r *Record) OfInbox() bool {
	isEvent := r.Type == tidemark.ParticipationType && strings.HasPrefix(r.Timeline, tidemark.InboxPrefix)
	return r.Source != nil || isEvent
}

// Change returns what a record of participants asks for, or a *tidemark.InvalidError.
func (r *Record) Change() (change tidemark.ParticipantChange, err error) {
	if r.kinds() > 0 {
		return change, r.checkState()
	}
	if r.Dialog != nil {
		return change, r.checkDialog()
	}
	if r.MessageID != "" || r.Body != nil || r.Payload != nil || r.SeqID != 0 {
		return change, tidemark.Invalid("participant", "and conversation must not be on the line of a message")
	}
	if c := r.Conversation; c != nil {
		if change, err = c.change(); err != nil {
			return change, err
		}
		if c.Timer != nil {
			seconds := strconv.FormatUint(uint64(*c.Timer), 10)
			if _, err := tidemark.ParseTimer("conversation.timer", seconds); err != nil {
				return change, err
			}
		}
		if c.Lifetime != nil {
			seconds := strconv.FormatUint(uint64(*c.Lifetime), 10)
			if _, err := tidemark.ParseLifetime("conversation.lifetime", seconds); err != nil {
				return change, err
			}
		}
		if *c == (Conversation{Lifetime: c.Lifetime}) && c.Lifetime != nil && r.Participant == nil {
			// A timeline that can have no participants may still have a lifetime.
			return change, tidemark.TimelineID(r.Timeline).Validate("timeline")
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
