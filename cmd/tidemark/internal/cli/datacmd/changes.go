package datacmd

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/exchange"
)

// feedFlags select the changes to print, and when to stop.
type feedFlags struct {
	from         string
	now          bool
	prefix       string
	follow       bool
	participants bool
	dialogs      bool
	inboxes      bool
	limit        int
}

func changesCommand(a *kit.App) *cobra.Command {
	var f feedFlags
	cmd := &cobra.Command{
		Use:   "changes",
		Short: "Print the change feed: all changes in the order of the log",
		Long: `Print the changes of all timelines in one order: messages that were appended or imported, trims
and deletions. By default the command starts with the oldest change that is kept and ends after the
newest one. Each change has a position to continue from with --from, which is the same on every
node. Each change is one line of JSON with -o json too.`,
		Example: `  tidemark changes
  tidemark changes --prefix conv/ --follow -o jsonl
  tidemark changes --from AQAAAAAAAAAB… --limit 100`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.limit < 0 {
				return exit.Usagef("--limit must not be negative; it is %d", f.limit)
			}
			from, err := tidemark.ParseChangePositionText("--from", f.from)
			if err != nil {
				return exit.Usagef("%v", err)
			}
			options := []client.ChangesOption{
				client.ChangesFrom(from), client.ChangesOf(f.prefix), client.ChangesAt(client.Linearizable()),
			}
			addIf(&options, f.now, client.ChangesFromNow())
			addIf(&options, f.participants, client.ChangesWithParticipants())
			addIf(&options, f.dialogs, client.ChangesWithDialogs())
			addIf(&options, f.inboxes, client.ChangesWithInboxes())
			return followChanges(cmd.Context(), a, &f, from, options)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.from, "from", "", "start after the change with this `position`")
	flags.BoolVar(&f.now, "now", false, "start after the newest change")
	flags.StringVar(&f.prefix, "prefix", "", kit.PrefixUsage)
	flags.BoolVar(&f.follow, "follow", false, "continue with new changes until Ctrl-C")
	flags.BoolVar(&f.participants, "participants", false, "also print who joins, changes and leaves, when and by whom")
	flags.BoolVar(&f.dialogs, "dialogs", false, "also print whose dialog may have changed, and when")
	flags.BoolVar(&f.inboxes, "inboxes", false, "print how many inboxes got each message, and in JSON which")
	flags.IntVar(&f.limit, "limit", 0, "stop after this many changes; 0 for no limit")
	cmd.MarkFlagsMutuallyExclusive("from", "now")
	return cmd
}

// followChanges prints the feed until ctx ends or a flag ends it. Without --follow each batch must arrive
// within --timeout.
func followChanges(
	ctx context.Context, a *kit.App, f *feedFlags, from tidemark.ChangePosition, options []client.ChangesOption,
) error {
	c, err := a.Client(client.WithWithheld())
	if err != nil {
		return err
	}
	defer c.Close()
	feed, err := c.Changes(options...)
	if err != nil {
		return err
	}
	defer feed.Close()
	p := feedPrinter{app: a, left: f.limit, feed: from.Feed, times: f.participants || f.dialogs, inboxes: f.inboxes}
	print := func(ctx context.Context, progress func()) error {
		for {
			batch, err := feed.Next(ctx)
			if err != nil {
				return err
			}
			progress()
			if done, err := p.print(&batch); done || err != nil {
				return err
			}
			if batch.CaughtUp && !f.follow {
				return nil
			}
		}
	}
	if f.follow {
		err = print(ctx, func() {})
	} else {
		err = a.Watch(ctx, print)
	}
	if !p.at.IsZero() {
		fmt.Fprintf(a.Err, "to continue from here: --from %s\n", p.at)
	}
	return err
}

// feedPrinter prints each batch at once, so columns are only as wide as the contents of that batch.
type feedPrinter struct {
	app    *kit.App
	headed bool
	// times and inboxes add columns to the table.
	times, inboxes bool
	// left is the number of changes still to print; 0 for all.
	left int
	// at is the position after the last change that was printed.
	at tidemark.ChangePosition
	// feed is that of --from or of the last batch, or 0.
	feed uint64
	// exceptions are those of the last batch.
	exceptions []byte
}

// changeDocument is a change in JSON. Change is appended, gone, trimmed, deleted, participant, removed or dialog.
type changeDocument struct {
	Position string `json:"position"`
	Timeline string `json:"timeline"`
	Change   string `json:"change"`
	// SeqID is that of the message, of the first message left after a trim, or of the last one
	// before a deletion.
	SeqID   uint64           `json:"seq_id,string"`
	Message *exchange.Record `json:"message,omitempty"`
	// User and Role are those of a participant, whose first message is SeqID. User is also that of a dialog, and empty
	// for all dialogs of the timeline.
	User       string             `json:"user,omitempty"`
	Role       string             `json:"role,omitempty"`
	ChangedAt  time.Time          `json:"changed_at,omitzero"`
	Actor      string             `json:"actor,omitempty"`
	Inboxes    []deliveryDocument `json:"inboxes,omitempty"`
	InboxCount int                `json:"inbox_count,omitempty"`
}

type deliveryDocument struct {
	Inbox tidemark.TimelineID `json:"inbox"`
	SeqID uint64              `json:"seq_id,string"`
}

// print returns done after the last change that was asked for.
func (p *feedPrinter) print(batch *client.ChangeBatch) (done bool, err error) {
	if p.feed != 0 && p.feed != batch.Position.Feed {
		p.app.Warnf("the cluster was restored from a backup that is newer than the position; " +
			"changes after the backup are lost, and their SeqIds may belong to other messages now")
	}
	p.feed = batch.Position.Feed
	p.warnOfExceptions(batch.Exceptions)
	t := kit.NewTable(p.app.Out)
	for i := range batch.Changes {
		if err := p.change(t, &batch.Changes[i]); err != nil {
			return true, err
		}
		p.at = batch.Changes[i].Position
		if p.left--; p.left == 0 {
			return true, t.Flush()
		}
	}
	p.at = batch.Position
	return false, t.Flush()
}

// warnOfExceptions is for a program that keeps a copy: it would otherwise keep what was redacted in a denied timeline.
func (p *feedPrinter) warnOfExceptions(exceptions []byte) {
	switch {
	case bytes.Equal(exceptions, p.exceptions):
	case p.at.IsZero():
		p.app.Warnf("the feed leaves out the timelines that you may not follow, also their redactions and deletions")
	default:
		p.app.Warnf("your access to timelines has changed; if you keep a copy, drop those that you have lost, " +
			"and read those that you have gained")
	}
	p.exceptions = exceptions
}

func (p *feedPrinter) change(t *kit.Table, c *client.Change) error {
	what := map[tidemark.ChangeKind]string{
		tidemark.ChangeAppended: "appended", tidemark.ChangeTrimmed: "trimmed", tidemark.ChangeDeleted: "deleted",
		tidemark.ChangeDialog: "dialog",
	}[c.Kind]
	if c.Kind == tidemark.ChangeAppended && c.Message == nil {
		what = "gone"
	}
	user, role := string(c.User), ""
	if c.Participant != nil {
		user, role = string(c.Participant.User), c.Participant.Role.String()
		if what = "participant"; role == "" {
			what = "removed"
		}
	}
	document := changeDocument{
		Position: c.Position.String(), Timeline: string(c.Timeline), Change: what, SeqID: uint64(c.SeqID),
		User: user, Role: role, ChangedAt: c.Time, Actor: string(c.Actor), InboxCount: c.InboxCount,
	}
	if p.app.Global.Output == kit.OutputTable {
		p.row(t, c, &document)
		return nil
	}
	for _, entry := range c.Inboxes() {
		document.Inboxes = append(document.Inboxes, deliveryDocument{entry.Inbox, uint64(entry.SeqID)})
	}
	if c.Message != nil {
		record, err := RecordOf(c.Message)
		if err != nil {
			return err
		}
		document.Message = &record
	}
	return p.app.PrintJSONLine(document)
}

func (p *feedPrinter) row(t *kit.Table, c *client.Change, d *changeDocument) {
	heading := []any{"TIMELINE", "CHANGE", "SEQ", "SENDER", "PAYLOAD"}
	cells := []any{c.Timeline, d.Change}
	at := c.Time
	switch {
	case c.Message != nil:
		cells = append(cells, c.SeqID, c.Message.Sender, ContentText(c.Message))
		at = c.Message.ServerTime
	case c.Kind == tidemark.ChangeDialog:
		cells = append(cells, "-", cmp.Or(d.User, "(all users)"), "")
	default:
		cells = append(cells, c.SeqID, d.User, d.Role)
	}
	if p.times {
		heading = append(heading, "TIME", "ACTOR")
		cells = append(cells, at, cmp.Or(d.Actor, "-"))
	}
	if p.inboxes {
		heading = append(heading, "INBOXES")
		cells = append(cells, c.InboxCount)
	}
	if !p.headed {
		p.headed = true
		t.Row(heading...)
	}
	t.Row(cells...)
}
