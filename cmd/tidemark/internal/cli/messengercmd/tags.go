package messengercmd

import (
	"cmp"
	"context"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/datacmd"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

func tagsCommand(a *kit.App) *cobra.Command {
	var consistency datacmd.ConsistencyFlags
	var tags, seqs []string
	var reader string
	cmd := &cobra.Command{
		Use:        "tags TIMELINE --tag TAG… | --summary SEQ-ID…",
		SuggestFor: []string{"count", "reactions", "mentions"},
		Short:      "Count messages by tag, and the reactions and replies to messages",
		Long: `Count the messages with each of up to 100 tags, and summarize the reactions and replies to up to 100
messages. Unread counts and own reactions are those of --reader, or else of the caller.`,
		Example: `  tidemark tags conv/42 --tag media --tag thread/17 --reader bob
  tidemark tags conv/42 --summary 17`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			query := client.TagQuery{Tags: tags, Reader: tidemark.ReaderID(reader)}
			for _, text := range seqs {
				seq, err := datacmd.ParseSeqID(text)
				if err != nil {
					return err
				}
				query.SeqIDs = append(query.SeqIDs, seq)
			}
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				counts, err := c.CountTags(ctx, tidemark.TimelineID(args[0]), query, consistency.Chosen)
				if err != nil {
					return err
				}
				return a.PrintOne(tagsDocumentOf(&counts), func(t *kit.Table) { tagRows(t, &counts, query.SeqIDs) })
			})
		},
	}
	consistency.Register(cmd)
	flags := cmd.Flags()
	flags.StringArrayVar(&tags, "tag", nil, "count the messages with this `tag`; may be repeated")
	flags.StringArrayVar(&seqs, "summary", nil, "summarize the message with this `SeqId`; may be repeated")
	flags.StringVar(&reader, "reader", "", "`name` of the reader whose floor, read marks and reactions count")
	cmd.MarkFlagsOneRequired("tag", "summary")
	return cmd
}

func tagRows(t *kit.Table, counts *client.TagCounts, summarized []tidemark.SeqID) {
	if len(counts.Counts) > 0 {
		t.Row("TAG", "COUNT", "LAST", "READ", "UNREAD", "FIRST UNREAD")
	}
	for _, c := range counts.Counts {
		t.Row(c.Tag, c.Count, c.Last, c.Read, c.Unread, c.FirstUnread)
	}
	if len(summarized) == 0 {
		return
	}
	if len(counts.Counts) > 0 {
		t.Row()
	}
	summaries := make(map[tidemark.SeqID]tidemark.MessageSummary)
	for _, s := range counts.Summaries {
		summaries[s.SeqID] = s
	}
	t.Row("SEQ", "REPLIES", "UNREAD", "REACTIONS")
	for _, seq := range summarized {
		s := summaries[seq]
		t.Row(seq, s.Replies.Count, s.Replies.Unread, cmp.Or(datacmd.ReactionsText(s.Reactions), "-"))
	}
}
