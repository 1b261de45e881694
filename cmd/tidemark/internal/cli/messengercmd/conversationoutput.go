package messengercmd

import (
	"cmp"
	"strings"

	"tidemark"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/internal/exchange"
)

// printConversation prints the settings. Its table ends with the last group of columns that is in use.
func printConversation(a *kit.App, id tidemark.TimelineID, c *tidemark.Conversation) error {
	document := struct {
		Timeline             string `json:"timeline"`
		Version              uint64 `json:"version,string"`
		Count                uint64 `json:"count,string"`
		FanOut               bool   `json:"fan_out"`
		PrivateReadMarks     bool   `json:"private_read_marks"`
		AlwaysFanOut         bool   `json:"always_fan_out"`
		ReadersReact         bool   `json:"readers_react"`
		ModeratorsMentionAll bool   `json:"moderators_mention_all"`
		CollapsedThreads     bool   `json:"collapsed_threads"`
		Direct               bool   `json:"direct"`
		PrivateDeletions     bool   `json:"private_deletions"`
		QuietReactions       bool   `json:"quiet_reactions"`
		ChannelAbove         uint32 `json:"channel_above"`

		ReactionLimits *exchange.ReactionLimits `json:"reaction_limits,omitempty"`
	}{
		string(id), c.Version, c.Count, !c.WithoutFanOut, c.PrivateReadMarks, c.AlwaysFanOut,
		c.ReadersReact, c.ModeratorsMentionAll, c.CollapsedThreads, c.Direct, c.PrivateDeletions,
		c.QuietReactions, uint32(c.ChannelAbove), exchange.ReactionLimitsOf(c.ReactionLimits),
	}
	unused := 9
	switch {
	case c.QuietReactions || c.ChannelAbove != 0 || document.ReactionLimits != nil:
		unused = 0
	case c.CollapsedThreads || c.Direct || c.PrivateDeletions:
		unused = 4
	case c.ReadersReact || c.ModeratorsMentionAll:
		unused = 7
	}
	keys := cmp.Or(strings.Join(c.ReactionLimits.KeyList(), " "), "-")
	return a.PrintOne(document, func(t *kit.Table) {
		row := t.RowsWith(unused, false)
		row("TIMELINE", "VERSION", "PARTICIPANTS", "FAN-OUT", "PRIVATE READ MARKS", "ALWAYS FAN-OUT",
			"READERS REACT", "MODERATORS MENTION ALL", "COLLAPSED THREADS", "DIRECT", "PRIVATE DELETIONS",
			"QUIET REACTIONS", "CHANNEL ABOVE", "REACTIONS PER USER", "REACTION KEYS")
		row(id, c.Version, c.Count, !c.WithoutFanOut, c.PrivateReadMarks, c.AlwaysFanOut,
			c.ReadersReact, c.ModeratorsMentionAll, c.CollapsedThreads, c.Direct, c.PrivateDeletions,
			c.QuietReactions, c.ChannelAbove, c.ReactionLimits.PerUser, keys)
	})
}
