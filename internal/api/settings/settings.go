// Package settings lists the settings of a conversation. The state machine and the import go through this list
// instead of naming each setting, so a new setting takes one row here.
package settings

import (
	"iter"
	"slices"

	"tidemark"
)

type (
	change       = tidemark.ParticipantChange
	conversation = tidemark.Conversation
)

// Setting is one field of a tidemark.Conversation that a tidemark.ParticipantChange can replace.
type Setting struct {
	// Field is its name in the API, and Title its name in a sentence.
	Field, Title string
	// Delivers says that the setting decides which inboxes later appends reach.
	Delivers bool
	value
}

// All has each setting once. Messenger is none: it stands for several.
var All = []Setting{
	{"fan_out", "fan-out", true, field[bool]{
		func(c *change) **bool { return &c.FanOut },
		func(c *conversation, on bool) { c.WithoutFanOut = !on },
	}},
	{"private_read_marks", "private read marks", false, field[bool]{
		func(c *change) **bool { return &c.PrivateReadMarks },
		func(c *conversation, on bool) { c.PrivateReadMarks = on },
	}},
	{"always_fan_out", "fan-out of every append", true, field[bool]{
		func(c *change) **bool { return &c.AlwaysFanOut },
		func(c *conversation, on bool) { c.AlwaysFanOut = on },
	}},
	{"readers_react", "reactions of readers", false, field[bool]{
		func(c *change) **bool { return &c.ReadersReact },
		func(c *conversation, on bool) { c.ReadersReact = on },
	}},
	{"moderators_mention_all", "@all", false, field[bool]{
		func(c *change) **bool { return &c.ModeratorsMentionAll },
		func(c *conversation, on bool) { c.ModeratorsMentionAll = on },
	}},
	{"collapsed_threads", "collapsed threads", false, field[bool]{
		func(c *change) **bool { return &c.CollapsedThreads },
		func(c *conversation, on bool) { c.CollapsedThreads = on },
	}},
	{"direct", "direct", false, field[bool]{
		func(c *change) **bool { return &c.Direct },
		func(c *conversation, on bool) { c.Direct = on },
	}},
	{"private_deletions", "private deletions", false, field[bool]{
		func(c *change) **bool { return &c.PrivateDeletions },
		func(c *conversation, on bool) { c.PrivateDeletions = on },
	}},
	{"quiet_reactions", "quiet reactions", true, field[bool]{
		func(c *change) **bool { return &c.QuietReactions },
		func(c *conversation, on bool) { c.QuietReactions = on },
	}},
	{"reaction_limits", "limits of reactions", false, field[tidemark.ReactionLimits]{
		func(c *change) **tidemark.ReactionLimits { return &c.ReactionLimits },
		func(c *conversation, limits tidemark.ReactionLimits) { c.ReactionLimits = limits },
	}},
	{"channel_above", "channel_above", true, field[uint64]{
		func(c *change) **uint64 { return &c.ChannelAbove },
		func(c *conversation, count uint64) { c.ChannelAbove = count },
	}},
}

// Named yields the settings that a change names, in the order of All.
func Named(c *tidemark.ParticipantChange) iter.Seq[Setting] {
	return func(yield func(Setting) bool) {
		for _, s := range All {
			if s.isIn(c) && !yield(s) {
				return
			}
		}
	}
}

// AnyNamed reports whether a change names a setting.
func AnyNamed(c *tidemark.ParticipantChange) bool {
	return slices.ContainsFunc(All, func(s Setting) bool { return s.isIn(c) })
}

// Deliver reports whether a change names a setting that Delivers.
func Deliver(c *tidemark.ParticipantChange) bool {
	for s := range Named(c) {
		if s.Delivers {
			return true
		}
	}
	return false
}

// value hides the type of a setting.
type value interface {
	isIn(*change) bool
	// Apply gives a conversation the value that a change has for the setting, if it has one.
	Apply(*conversation, *change)
	// Drop takes the setting out of a change.
	Drop(*change)
}

type field[T any] struct {
	of  func(*change) **T
	set func(*conversation, T)
}

func (f field[T]) isIn(c *change) bool { return *f.of(c) != nil }
func (f field[T]) Drop(c *change)      { *f.of(c) = nil }

func (f field[T]) Apply(to *conversation, c *change) {
	if given := *f.of(c); given != nil {
		f.set(to, *given)
	}
}
