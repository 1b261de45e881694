package messengercmd

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/datacmd"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

func unreadCommand(a *kit.App) *cobra.Command {
	var consistency datacmd.ConsistencyFlags
	var prefix string
	var timelines []string
	cmd := &cobra.Command{
		Use:        "unread USER…",
		SuggestFor: []string{"badge"},
		Short:      "Print the unread totals and badges of users",
		Long: `Print the unread messages of up to 1,000 users, and the number of dialogs that have some or are marked
as unread. The badge leaves out the dialogs that are muted. With --timeline, also print how far each
user is there. STORED is the last SeqId that the user or one of its devices has received. Unread
mentions are printed if there are any.`,
		Example: `  tidemark unread alice bob
  tidemark unread alice --timeline conv/42 --timeline inbox/alice`,
		Args: cobra.RangeArgs(1, tidemark.MaxUnreadUsers),
		RunE: func(cmd *cobra.Command, args []string) error {
			queries := make([]tidemark.UnreadQuery, len(args))
			for i, user := range args {
				queries[i] = tidemark.UnreadQuery{
					User: tidemark.Principal(user), Timelines: kit.Names[tidemark.TimelineID](timelines),
					WithStored: true,
				}
			}
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				users, err := c.GetUnread(ctx, queries, consistency.Chosen, client.DialogPrefix(prefix))
				if err != nil {
					return err
				}
				return printUnread(a, users, len(timelines) > 0)
			})
		},
	}
	consistency.Register(cmd)
	cmd.Flags().StringVar(&prefix, "prefix", "", "count "+kit.PrefixUsage)
	cmd.Flags().StringArrayVar(&timelines, "timeline", nil,
		"also print how far each user is in the timeline with this `id`; may be repeated")
	return kit.TakesPrincipal(cmd)
}

type unreadDocument struct {
	User      tidemark.Principal `json:"user"`
	Totals    totalsDocument     `json:"totals"`
	Timelines []progressDocument `json:"timelines,omitempty"`
}

type progressDocument struct {
	Timeline tidemark.TimelineID `json:"timeline"`
	Missing  bool                `json:"missing"`
	Listed   bool                `json:"listed"`
	Outsider bool                `json:"outsider"`
	Visible  tidemark.SeqID      `json:"visible_seq_id,string"`
	Last     tidemark.SeqID      `json:"last_seq_id,string"`
	Read     tidemark.SeqID      `json:"read_seq_id,string"`
	Unread   uint64              `json:"unread,string"`
	Muted    bool                `json:"muted"`
	Stored   tidemark.SeqID      `json:"stored_seq_id,string"`
	mentionsDocument
}

func progressDocumentOf(p *tidemark.Progress) progressDocument {
	return progressDocument{
		Timeline: p.Timeline, Missing: p.Missing, Listed: p.Listed, Outsider: p.Outsider, Visible: p.Visible,
		Last: p.Last, Read: p.Read, Unread: p.Unread, Muted: p.Muted, Stored: p.Stored,
		mentionsDocument: mentionsDocument{p.Mentions.Unread, p.Mentions.Next},
	}
}

func (p *progressDocument) state() string {
	switch {
	case p.Missing:
		return "missing, or not yours to see"
	case p.Outsider:
		return "no participant"
	case !p.Listed:
		return "no dialog"
	case p.UnreadMentions > 0:
		return "listed, " + mentionsText(p.UnreadMentions, p.NextMention)
	}
	return "listed"
}

func printUnread(a *kit.App, users []tidemark.UserUnread, withTimelines bool) error {
	documents := make([]unreadDocument, len(users))
	for i, u := range users {
		documents[i] = unreadDocument{User: u.User, Totals: totalsDocument(u.Totals)}
		for _, p := range u.Timelines {
			documents[i].Timelines = append(documents[i].Timelines, progressDocumentOf(&p))
		}
	}
	return kit.PrintList(a, documents, documents, func(t *kit.Table) {
		mentioned := slices.ContainsFunc(documents, func(d unreadDocument) bool { return d.Totals.Mentions > 0 })
		row := t.RowsWith(2, mentioned)
		row("USER", "UNREAD", "BADGE", "UNREAD DIALOGS", "BADGE DIALOGS", "MENTIONS", "MUTED MENTIONS")
		for _, d := range documents {
			row(d.User, d.Totals.Unread, d.Totals.Badge, d.Totals.UnreadDialogs, d.Totals.BadgeDialogs,
				d.Totals.Mentions, d.Totals.MutedMentions)
		}
		if !withTimelines {
			return
		}
		t.Row()
		t.Row("USER", "TIMELINE", "FIRST", "STORED", "READ", "LAST", "UNREAD", "MUTED", "STATE")
		for _, d := range documents {
			for _, p := range d.Timelines {
				t.Row(d.User, p.Timeline, p.Visible, p.Stored, p.Read, p.Last, p.Unread, p.Muted, p.state())
			}
		}
	})
}
