package messengercmd

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/datacmd"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/exchange"
)

// threadsFlags are the flags of threads.
type threadsFlags struct {
	consistency      datacmd.ConsistencyFlags
	prefix, timeline string
	previews         bool
	limit            int
}

func threadsCommand(a *kit.App) *cobra.Command {
	var f threadsFlags
	cmd := &cobra.Command{
		Use:   "threads USER",
		Short: "List the unread threads of a user",
		Long: `List the threads that a user follows and that have unread replies, the latest reply first. The list
covers conversations with collapsed threads. "tidemark read --tag thread/ROOT" prints the replies, and
"tidemark dialog" marks, follows and leaves a thread.`,
		Example: `  tidemark threads alice
  tidemark threads alice --timeline conv/42 --previews`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			threads, err := f.list(cmd.Context(), a, tidemark.Principal(args[0]))
			if err != nil {
				return err
			}
			return printThreads(a, threads, f.previews)
		},
	}
	f.consistency.Register(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.prefix, "prefix", "", kit.PrefixUsage)
	flags.StringVar(&f.timeline, "timeline", "", "only the threads of the timeline with this `id`")
	flags.BoolVar(&f.previews, "previews", false, "add the root of each thread")
	flags.IntVar(&f.limit, "limit", 0, "list at most this many threads; 0 for no limit")
	return kit.TakesPrincipal(cmd)
}

func (f *threadsFlags) list(
	ctx context.Context, a *kit.App, user tidemark.Principal,
) (threads []client.Thread, _ error) {
	if f.limit < 0 {
		return nil, exit.Usagef("--limit must not be negative; it is %d", f.limit)
	}
	options := []client.DialogOption{
		f.consistency.Chosen, client.DialogPrefix(f.prefix), client.ThreadsIn(tidemark.TimelineID(f.timeline)),
	}
	if f.previews {
		options = append(options, client.DialogPreviews())
	}
	err := a.Call(ctx, func(ctx context.Context, c *client.Client) error {
		for thread, err := range c.Threads(ctx, user, options...) {
			if err != nil {
				return err
			}
			if threads = append(threads, thread); len(threads) == f.limit {
				break
			}
		}
		return nil
	})
	return threads, err
}

type threadDocument struct {
	Timeline       tidemark.TimelineID `json:"timeline"`
	RootSeqID      tidemark.SeqID      `json:"root_seq_id,string"`
	Unread         uint64              `json:"unread,string"`
	UnreadMentions uint64              `json:"unread_mentions,string"`
	NextMention    tidemark.SeqID      `json:"next_mention_seq_id,omitempty,string"`
	FirstUnread    tidemark.SeqID      `json:"first_unread_seq_id,string"`
	Last           tidemark.SeqID      `json:"last_seq_id,string"`
	ActiveAt       time.Time           `json:"active_at,omitzero"`
	Root           *exchange.Record    `json:"root,omitempty"`
}

func printThreads(a *kit.App, threads []client.Thread, previews bool) error {
	documents := make([]threadDocument, len(threads))
	for i, t := range threads {
		documents[i] = threadDocument{
			Timeline: t.Timeline, RootSeqID: t.Root, Unread: t.Unread, UnreadMentions: t.UnreadMentions,
			NextMention: t.NextMention, FirstUnread: t.FirstUnread, Last: t.Last, ActiveAt: t.ActiveTime.Go(),
		}
		if t.RootMessage != nil {
			root, err := datacmd.RecordOf(t.RootMessage)
			if err != nil {
				return err
			}
			documents[i].Root = &root
		}
	}
	return kit.PrintList(a, documents, documents, func(rows *kit.Table) {
		row := rows.RowsWith(1, previews)
		row("TIMELINE", "ROOT", "UNREAD", "MENTIONS", "FIRST UNREAD", "LAST", "ACTIVE", "PAYLOAD")
		for _, t := range threads {
			text := "-"
			if t.RootMessage != nil {
				text = datacmd.ContentText(t.RootMessage)
			}
			row(t.Timeline, t.Root, t.Unread, t.UnreadMentions, t.FirstUnread, t.Last, t.ActiveTime.Go(), text)
		}
	})
}
