package messengercmd

import (
	"context"
	"iter"
	"slices"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/datacmd"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

// participantFlags are the flags of participants.
type participantFlags struct {
	consistency                datacmd.ConsistencyFlags
	add, remove                []string
	user, role, history        string
	message, sender, messageID string
	fanOut, privateReadMarks   bool
	alwaysFanOut, markRead     bool
	readersReact               bool
	moderatorsMentionAll       bool
	messenger, direct          bool
	collapsedThreads           bool
	privateDeletions           bool
	quietReactions, yes        bool
	reactionKeys               []string
	reactionsPerUser           uint32
	channelAbove               uint64
	addedBy                    string
	expected                   uint64
}

func participantsCommand(a *kit.App) *cobra.Command {
	var f participantFlags
	cmd := &cobra.Command{
		Use:        "participants [TIMELINE]",
		SuggestFor: []string{"members", "join", "invite"},
		Short:      "List or change the users of a conversation",
		Long: `List the participants of a timeline, or with --user the timelines of a user. With --add, --remove or
a setting, change them instead, in one step of at most 1,000 users. It is safe to repeat a change.

A participant has what the grants with --participants allow, from its join to its removal. A writer
reads and writes, a reader only reads, and a moderator also redacts the messages of others. Adding a
participant again changes only what --role and --history all say.

If a policy that you may see keeps stored messages only for the removed users, the command
counts them and asks.

A new conversation has the settings that --messenger lists. With --fan-out=false, its readers do not react.`,
		Example: `  tidemark participants conv/42 --add alice --add bob
  tidemark participants conv/42 --add carol --role moderator --history all --mark-read
  tidemark participants conv/42 --remove bob --message "bob has left"
  tidemark participants conv/42
  tidemark participants --user alice`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return runParticipants(a, cmd, &f, args) },
	}
	f.consistency.Register(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.user, "user", "", "list the timelines of the user with this `name`")
	flags.StringArrayVar(&f.add, "add", nil, "add this `user`; may be repeated")
	flags.StringArrayVar(&f.remove, "remove", nil, "remove this `user`; may be repeated")
	flags.StringVar(&f.role, "role", "", "`role` of the added users: reader, writer or moderator; new ones are writers")
	flags.StringVar(&f.history, "history", "none", "earlier messages that the added users see: `all|none`")
	flags.BoolVar(&f.markRead, "mark-read", false, "mark the earlier messages as read for the users who are new")
	flags.BoolVar(&f.alwaysFanOut, "always-fan-out", false,
		"deliver every append to the inboxes, whether or not it asks for that; =false ends this")
	flags.BoolVar(&f.fanOut, "fan-out", true,
		"deliver to the inboxes of up to 10,000 participants; --fan-out=false allows 1,000,000")
	flags.BoolVar(&f.privateReadMarks, "private-read-marks", false,
		"hide each participant's read marks from the others; =false shows them again")
	flags.BoolVar(&f.readersReact, "readers-react", false, "let readers give reactions; =false ends this")
	flags.BoolVar(&f.moderatorsMentionAll, "moderators-mention-all", false,
		"let only moderators mention @all; =false lets all writers")
	flags.BoolVar(&f.collapsedThreads, "collapsed-threads", false,
		"count replies only for the followers of their thread; =false ends this")
	flags.BoolVar(&f.direct, "direct", false, "allow two participants, who can block each other; =false ends this")
	flags.BoolVar(&f.privateDeletions, "private-deletions", false,
		"hide from the others that a user has cleared or hidden the conversation; =false ends this")
	flags.BoolVar(&f.quietReactions, "quiet-reactions", false,
		"deliver a reaction only to its sender and to the author of its message; =false ends this")
	flags.StringArrayVar(&f.reactionKeys, "reaction-key", nil,
		"allow only reactions with this `key`; may be repeated. An empty one allows all keys")
	flags.Uint32Var(&f.reactionsPerUser, "reactions-per-user", 0,
		"how many reactions a user may have on one message; 0 for any")
	flags.Uint64Var(&f.channelAbove, "channel-above", 0,
		"turn fan-out off when a join brings more participants than this; 0 for never")
	flags.BoolVar(&f.messenger, "messenger", false,
		"turn on --collapsed-threads, --private-deletions, --readers-react, --quiet-reactions and --always-fan-out, "+
			"unless they are given; set --reactions-per-user 8 and --channel-above 10000, unless they are set")
	flags.StringVar(&f.addedBy, "added-by", "", "the `user` who adds the others; fails if one of them has blocked it")
	flags.Uint64Var(&f.expected, "expected-version", 0, "change them only if this is their version; 0 for none yet")
	flags.StringVar(&f.message, "message", "", "append a silent notice with this `text` in the same step")
	flags.StringVar(&f.sender, "sender", "", "who sends the notice")
	flags.StringVar(&f.messageID, "message-id", "", "`id` of the notice; a new UUID by default")
	flags.BoolVar(&f.yes, "yes", false, "do not ask if stored messages go after --remove")
	return cmd
}

func runParticipants(a *kit.App, cmd *cobra.Command, f *participantFlags, args []string) error {
	given := cmd.Flags().Changed
	changes := len(f.add)+len(f.remove) > 0 || given("fan-out") || given("private-read-marks") ||
		given("always-fan-out") || given("readers-react") || given("moderators-mention-all") ||
		given("collapsed-threads") || given("direct") || given("private-deletions") || f.messenger ||
		given("quiet-reactions") || given("reaction-key") || given("reactions-per-user") || given("channel-above")
	switch {
	case f.reactionsPerUser > tidemark.MaxReactionKeys:
		return exit.Usagef("--reactions-per-user is %d; limit is %d", f.reactionsPerUser, tidemark.MaxReactionKeys)
	case given("added-by") && (len(f.add) == 0 || f.addedBy == ""):
		return exit.Usagef("--added-by must not be empty, and goes with --add")
	case given("messenger") && !f.messenger:
		return exit.Usagef("--messenger only turns settings on; turn each off by its own flag")
	case len(f.add) == 0 && (given("role") || given("history") || given("mark-read")):
		return exit.Usagef("--role, --history and --mark-read go with --add")
	case !given("message") && (given("sender") || given("message-id")):
		return exit.Usagef("--sender and --message-id go with --message")
	case !changes && (given("message") || given("expected-version")):
		return exit.Usagef("--message and --expected-version go with a change, such as --add")
	case changes && (given("user") || len(args) == 0):
		return exit.Usagef("a change needs a TIMELINE, and goes without --user")
	case len(args) == 0 && !given("user"):
		return exit.Usagef("a TIMELINE or --user must be given")
	case given("user") && f.user == "":
		return exit.Usagef("--user must not be empty")
	case !changes:
		return listParticipants(cmd.Context(), a, f, args)
	}
	change, err := f.change(given)
	if err != nil {
		return &exit.UsageError{Err: err}
	}
	var options []client.ParticipantsOption
	if given("message") {
		notice := client.Draft{
			ID: tidemark.MessageID(f.messageID), Sender: f.sender, Type: "notice", Payload: []byte(f.message),
		}
		options = append(options, client.Announce(notice.Silently()))
	}
	id := tidemark.TimelineID(args[0])
	if err := keepOtherLimit(cmd, a, id, change.ReactionLimits); err != nil {
		return err
	}
	if len(f.remove) > 0 {
		removed := func(r tidemark.ReaderID) bool { return slices.Contains(f.remove, string(r.User())) }
		leaving := datacmd.Leaving{Timelines: []tidemark.TimelineID{id}, Has: removed, Revokes: true}
		if err := leaving.Confirm(cmd.Context(), a, f.yes); err != nil {
			return err
		}
	}
	return setParticipants(cmd.Context(), a, id, change, options)
}

// change returns what the flags ask for. given reports whether a flag was given.
func (f *participantFlags) change(given func(string) bool) (change tidemark.ParticipantChange, err error) {
	join := tidemark.Join{MarkRead: f.markRead}
	if given("role") {
		if join.Role, err = tidemark.ParseParticipantRole("--role", f.role); err != nil {
			return change, err
		}
	}
	switch f.history {
	case "all":
		join.First = 1
	case "none":
	default:
		return change, tidemark.Invalid("--history", "is %q; it must be all or none", f.history)
	}
	for _, user := range f.add {
		join.User = tidemark.Principal(user)
		change.Add = append(change.Add, join)
	}
	change.Remove = kit.Names[tidemark.Principal](f.remove)
	setting := func(name string, value bool) *bool {
		if given(name) {
			return &value
		}
		return nil
	}
	change.FanOut = setting("fan-out", f.fanOut)
	change.PrivateReadMarks = setting("private-read-marks", f.privateReadMarks)
	change.AlwaysFanOut = setting("always-fan-out", f.alwaysFanOut)
	change.ReadersReact = setting("readers-react", f.readersReact)
	change.ModeratorsMentionAll = setting("moderators-mention-all", f.moderatorsMentionAll)
	change.CollapsedThreads = setting("collapsed-threads", f.collapsedThreads)
	change.Direct = setting("direct", f.direct)
	change.PrivateDeletions = setting("private-deletions", f.privateDeletions)
	change.QuietReactions = setting("quiet-reactions", f.quietReactions)
	if given("reaction-key") || given("reactions-per-user") {
		limits, err := tidemark.NewReactionLimits(f.reactionsPerUser, f.allowedKeys()...)
		if err != nil {
			return change, err
		}
		change.ReactionLimits = &limits
	}
	if given("channel-above") {
		change.ChannelAbove = &f.channelAbove
	}
	change.Messenger = f.messenger
	change.AddedBy = tidemark.Principal(f.addedBy)
	if given("expected-version") {
		change.ExpectedVersion = &f.expected
	}
	return change, nil
}

func setParticipants(
	ctx context.Context, a *kit.App, id tidemark.TimelineID, change tidemark.ParticipantChange,
	options []client.ParticipantsOption,
) error {
	return a.Call(ctx, func(ctx context.Context, c *client.Client) error {
		set, err := c.SetParticipants(ctx, id, change, options...)
		if err != nil {
			return err
		}
		if set.Version == 0 { // the caller has removed itself, or the timeline has never had participants
			return a.PrintOne(map[string]any{"timeline": id}, func(t *kit.Table) { t.Row("not in " + string(id)) })
		}
		return printConversation(a, id, &set.Conversation)
	})
}

// listParticipants lists those of the timeline in args, or the participations of --user: all, or that in the timeline.
func listParticipants(ctx context.Context, a *kit.App, f *participantFlags, args []string) error {
	documents := []kit.ParticipantDocument{}
	err := a.Stream(ctx, func(ctx context.Context, c *client.Client, progress func()) error {
		var all iter.Seq2[tidemark.Participant, error]
		if f.user != "" {
			all = c.Participations(ctx, tidemark.Principal(f.user), f.consistency.Chosen)
		} else {
			all = c.Participants(ctx, tidemark.TimelineID(args[0]), f.consistency.Chosen)
		}
		for p, err := range all {
			progress()
			switch {
			case err != nil:
				return err
			case len(args) > 0 && string(p.Timeline) != args[0]:
			case a.Global.Output == kit.OutputJSONLines: // a channel may have a million
				if err := a.PrintJSONLine(kit.ParticipantDocumentOf(&p)); err != nil {
					return err
				}
			default:
				documents = append(documents, kit.ParticipantDocumentOf(&p))
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return kit.PrintList(a, documents, documents, func(t *kit.Table) {
		t.Row("TIMELINE", "USER", "ROLE", "FIRST", "JOINED")
		for _, d := range documents {
			t.Row(d.Timeline, d.User, d.Role, d.FirstSeqID, d.JoinedAt)
		}
	})
}
