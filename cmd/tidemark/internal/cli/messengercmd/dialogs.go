package messengercmd

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/datacmd"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

// sinceStart is the value of --since that asks for all dialogs and a first token.
const sinceStart = "start"

// dialogsFlags are the flags of dialogs.
type dialogsFlags struct {
	consistency      datacmd.ConsistencyFlags
	prefix, since    string
	hidden, previews bool
	limit            int
}

func dialogsCommand(a *kit.App) *cobra.Command {
	var f dialogsFlags
	cmd := &cobra.Command{
		Use:        "dialogs USER",
		SuggestFor: []string{"conversations", "chats"},
		Short:      "List the conversations of a user, with unread totals",
		Long: `List the dialogs of a user: the pinned ones, then the others, each by latest activity. The totals
cover all dialogs with the prefix. The badge leaves out those that are muted.

With --since, print only what has changed, also in hidden dialogs, and a token for the next call.
"--since start" prints all dialogs and the first token. That output is one line with -o jsonl.`,
		Example: `  tidemark dialogs alice
  tidemark dialogs alice --previews --limit 20
  tidemark dialogs alice --since start -o json`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return listDialogs(a, cmd, &f, tidemark.Principal(args[0]))
		},
	}
	f.consistency.Register(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.prefix, "prefix", "", kit.PrefixUsage)
	flags.BoolVar(&f.hidden, "hidden", false, "also list the dialogs that the user has hidden")
	flags.BoolVar(&f.previews, "previews", false, "add the newest message of each conversation")
	flags.IntVar(&f.limit, "limit", 0, "list at most this many dialogs; 0 for no limit")
	flags.StringVar(&f.since, "since", "", "print what has changed since the call that printed this `token`, or start")
	cmd.MarkFlagsMutuallyExclusive("since", "limit")
	return kit.TakesPrincipal(cmd)
}

func listDialogs(a *kit.App, cmd *cobra.Command, f *dialogsFlags, user tidemark.Principal) error {
	if f.limit < 0 {
		return exit.Usagef("--limit must not be negative; it is %d", f.limit)
	}
	l := dialogLister{user: user, options: []client.DialogOption{f.consistency.Chosen, client.DialogPrefix(f.prefix)}}
	if f.hidden {
		l.options = append(l.options, client.HiddenDialogs())
	}
	if f.previews {
		l.options = append(l.options, client.DialogPreviews())
	}
	syncs := cmd.Flags().Changed("since")
	err := a.Stream(cmd.Context(), func(ctx context.Context, c *client.Client, progress func()) error {
		if syncs {
			return l.sync(ctx, c, f.since, progress)
		}
		return l.list(ctx, c, f.limit, progress)
	})
	if err != nil {
		return err
	}
	whole := dialogsDocument{Dialogs: make([]dialogDocument, len(l.Dialogs)), Totals: totalsDocument(l.Totals)}
	for i := range l.Dialogs {
		if whole.Dialogs[i], err = dialogDocumentOf(&l.Dialogs[i]); err != nil {
			return err
		}
	}
	asTable := func(t *kit.Table) { l.rows(t, f.previews) }
	if syncs {
		return a.PrintOne(dialogChangesDocument{whole, l.Removed, l.FromStart, l.Token}, asTable)
	}
	return kit.PrintList(a, whole, whole.Dialogs, asTable)
}

// dialogLister joins the pages of a list, or the answers about what is new, in DialogChanges.
type dialogLister struct {
	user    tidemark.Principal
	options []client.DialogOption
	client.DialogChanges
}

// list takes all dialogs if limit is 0.
func (l *dialogLister) list(ctx context.Context, c *client.Client, limit int, progress func()) error {
	for token := ""; ; {
		size := tidemark.MaxListItems
		if limit > 0 {
			size = min(size, limit-len(l.Dialogs))
		}
		page, err := c.ListDialogs(ctx, l.user, token, append(l.options, client.DialogPageSize(size))...)
		if err != nil {
			return err
		}
		progress()
		l.Dialogs = append(l.Dialogs, page.Dialogs...)
		l.Totals = page.Totals
		if token = page.NextPageToken; token == "" || limit > 0 && len(l.Dialogs) >= limit {
			return nil
		}
		l.options = append(l.options, client.SessionAt(page.Position))
	}
}

// sync keeps the last word about each timeline, which may come in several answers.
func (l *dialogLister) sync(ctx context.Context, c *client.Client, since string, progress func()) error {
	if since != sinceStart {
		l.Token = since
	}
	latest := map[tidemark.TimelineID]*client.Dialog{} // nil after a removal
	for more := true; more; {
		changes, err := c.SyncDialogs(ctx, l.user, l.Token, l.options...)
		if err != nil {
			return err
		}
		progress()
		if changes.FromStart {
			l.FromStart = true
			clear(latest)
		}
		for _, id := range changes.Removed {
			latest[id] = nil
		}
		for _, dialog := range changes.Dialogs {
			latest[dialog.Timeline] = &dialog
		}
		l.Token = changes.Token
		l.Totals = changes.Totals
		more = changes.More
	}
	l.Removed = []tidemark.TimelineID{}
	for _, id := range slices.Sorted(maps.Keys(latest)) {
		if dialog := latest[id]; dialog != nil {
			l.Dialogs = append(l.Dialogs, *dialog)
		} else {
			l.Removed = append(l.Removed, id)
		}
	}
	return nil
}

func (l *dialogLister) rows(t *kit.Table, previews bool) {
	dialogRows(t, l.Dialogs, previews)
	for _, id := range l.Removed {
		t.Row(id, "-", "-", "-", "-", "-", "removed")
	}
	totals := fmt.Sprintf("%d unread in %s; badge %d in %s",
		l.Totals.Unread, kit.Counted(l.Totals.UnreadDialogs, "dialog"),
		l.Totals.Badge, kit.Counted(l.Totals.BadgeDialogs, "dialog"))
	if l.Totals.Mentions > 0 {
		totals += "; " + kit.Counted(l.Totals.Mentions, "mention")
	}
	t.Row(totals)
	if l.FromStart {
		t.Row("this is the whole list")
	}
	if l.Token != "" {
		t.Row("to continue from here: --since " + l.Token)
	}
}
