package fsm

import (
	"cmp"

	"tidemark"
	"tidemark/internal/api/settings"
)

// LevelDelivery gives a new conversation the settings of a messenger, and delivers a plain append to a recipient set
// that has changed at this level. It adds Append.SkipSet.
const LevelDelivery uint32 = 22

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

// founds reports whether a change makes a conversation with the settings of a messenger. A setting that it turns off
// must do so too, or the first join would turn that setting on.
func founds(before *tidemark.Conversation, change *tidemark.ParticipantChange, level uint32) bool {
	return level >= LevelDelivery && before.Version == 0 &&
		(len(change.Add) > 0 || change.Messenger || settings.AnyNamed(change))
}

// settingsAfter returns a conversation with the settings that the command gives it at a feature level.
func (s *SetParticipants) settingsAfter(c tidemark.Conversation, level uint32) tidemark.Conversation {
	before, change := c, &s.Change
	applyNamed(&c, change)
	c.ReactionLimits = before.ReactionLimits
	if change.Messenger || founds(&before, change, level) {
		c.CollapsedThreads = true
		c.PrivateDeletions = true
		c.ReadersReact = change.Messenger || !c.WithoutFanOut
		c.QuietReactions = true
		c.AlwaysFanOut = c.AlwaysFanOut || !c.WithoutFanOut
		c.ReactionLimits.PerUser = cmp.Or(c.ReactionLimits.PerUser, rule20ReactionsPerUser)
		c.ChannelAbove = cmp.Or(c.ChannelAbove, rule3Recipients)
	}
	if level >= LevelDelivery && before.WithoutFanOut && !c.WithoutFanOut { // a channel becomes a group
		c.AlwaysFanOut = true
	}
	if level >= LevelDelivery && !before.WithoutFanOut && c.WithoutFanOut && c.ChannelAbove == 0 {
		c.AlwaysFanOut = false // It would have the change refused, and may have come on with fan_out.
	}
	kept := c.ReactionLimits
	applyNamed(&c, change) // what the change names wins
	if l := &c.ReactionLimits; s.KeepLimit {
		l.Keys, l.PerUser = cmp.Or(l.Keys, kept.Keys), cmp.Or(l.PerUser, kept.PerUser)
	}
	return c
}

func applyNamed(c *tidemark.Conversation, change *tidemark.ParticipantChange) {
	for s := range settings.Named(change) {
		s.Apply(c, change)
	}
}
