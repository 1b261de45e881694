package fsm

import (
	"cmp"

	"tidemark"
	"tidemark/internal/api/settings"
)

// rule20ReactionsPerUser is what a messenger allows each user on one message.
const rule20ReactionsPerUser = 8

// checkSettings reports the first broken rule of the settings that a change names.
func checkSettings(change *tidemark.ParticipantChange) error {
	if above := change.ChannelAbove; above != nil && *above > rule3Recipients {
		return tidemark.Invalid("channel_above", "is %d; limit is %d participants", *above, rule3Recipients)
	}
	if change.ReactionLimits != nil {
		return change.ReactionLimits.Validate()
	}
	return nil
}

// applySettings gives a conversation the settings that a change names.
func applySettings(c *tidemark.Conversation, change *tidemark.ParticipantChange) {
	applyNamed(c, change)
	if change.Messenger {
		c.CollapsedThreads = true
		c.PrivateDeletions = true
		c.ReadersReact = true
		c.QuietReactions = true
		c.AlwaysFanOut = c.AlwaysFanOut || !c.WithoutFanOut
		c.ReactionLimits.PerUser = cmp.Or(c.ReactionLimits.PerUser, rule20ReactionsPerUser)
		c.ChannelAbove = cmp.Or(c.ChannelAbove, rule3Recipients)
		applyNamed(c, change) // what the change names wins
	}
}

func applyNamed(c *tidemark.Conversation, change *tidemark.ParticipantChange) {
	for s := range settings.Named(change) {
		s.Apply(c, change)
	}
}
