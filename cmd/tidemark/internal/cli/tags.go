package cli

import (
	"cmp"
	"context"
	"slices"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/exit"
)

func tagsCommand(a *app) *cobra.Command {
	var consistency consistencyFlags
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
			chosen, err := consistency.value()
			if err != nil {
				return err
			}
			query := client.TagQuery{Tags: tags, Reader: tidemark.ReaderID(reader)}
			for _, text := range seqs {
				seq, err := parseSeqID(text)
				if err != nil {
					return err
				}
				query.SeqIDs = append(query.SeqIDs, seq)
			}
			return a.call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				counts, err := c.CountTags(ctx, tidemark.TimelineID(args[0]), query, chosen)
				if err != nil {
					return err
				}
				return a.printOne(tagsDocumentOf(&counts), func(t *table) { tagRows(t, &counts, query.SeqIDs) })
			})
		},
	}
	consistency.register(cmd)
	flags := cmd.Flags()
	flags.StringArrayVar(&tags, "tag", nil, "count the messages with this `tag`; may be repeated")
	flags.StringArrayVar(&seqs, "summary", nil, "summarize the message with this `SeqId`; may be repeated")
	flags.StringVar(&reader, "reader", "", "`name` of the reader whose floor, read marks and reactions count")
	cmd.MarkFlagsOneRequired("tag", "summary")
	return cmd
}

func tagRows(t *table, counts *client.TagCounts, summarized []tidemark.SeqID) {
	if len(counts.Counts) > 0 {
		t.row("TAG", "COUNT", "LAST", "READ", "UNREAD", "FIRST UNREAD")
	}
	for _, c := range counts.Counts {
		t.row(c.Tag, c.Count, c.Last, c.Read, c.Unread, c.FirstUnread)
	}
	if len(summarized) == 0 {
		return
	}
	if len(counts.Counts) > 0 {
		t.row()
	}
	summaries := make(map[tidemark.SeqID]tidemark.MessageSummary)
	for _, s := range counts.Summaries {
		summaries[s.SeqID] = s
	}
	t.row("SEQ", "REPLIES", "UNREAD", "REACTIONS")
	for _, seq := range summarized {
		s := summaries[seq]
		t.row(seq, s.Replies.Count, s.Replies.Unread, cmp.Or(reactionsText(s.Reactions), "-"))
	}
}

// attributeFlags are the flags for the attributes of a message, of which its tags are one.
type attributeFlags struct{ attributes, tags []string }

func (f *attributeFlags) register(cmd *cobra.Command, tagUsage string) {
	flags := cmd.Flags()
	flags.StringArrayVar(&f.attributes, "attribute", nil, "attribute of the message, `KEY=VALUE`; may be repeated")
	flags.StringArrayVar(&f.tags, "tag", nil, tagUsage+"; may be repeated")
}

func (f *attributeFlags) value() (map[string]string, error) {
	attributes, err := parseAttributes("--attribute", f.attributes)
	if err != nil || len(f.tags) == 0 {
		return attributes, err
	}
	if _, both := attributes[tidemark.TagsAttribute]; both {
		return nil, exit.Usagef("--tag excludes --attribute %s", tidemark.TagsAttribute)
	}
	if attributes, err = tidemark.WithTags(attributes, f.tags...); err != nil {
		return nil, &exit.UsageError{Err: err}
	}
	return attributes, nil
}

// reacts reports whether --tag makes the message a reaction.
func (f *attributeFlags) reacts() bool {
	return slices.ContainsFunc(f.tags, func(tag string) bool {
		parsed, _ := tidemark.ParseTags(tag)
		return parsed.IsReaction()
	})
}

// tagReadFlags are the flags of read that concern tags.
type tagReadFlags struct {
	tags                                        []string
	withoutReactions, withoutReplies, summaries bool
	withoutExpired                              bool
}

func (f *tagReadFlags) register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringArrayVar(&f.tags, "tag", nil, "read only the messages with this `tag`; if repeated, with any of them")
	flags.BoolVar(&f.withoutReactions, "without-reactions", false, "leave out the messages that are reactions")
	flags.BoolVar(&f.withoutReplies, "without-replies", false, "leave out the messages that are in a thread")
	flags.BoolVar(&f.withoutExpired, "without-expired", false, "leave out the messages whose timers have run out")
	flags.BoolVar(&f.summaries, "summaries", false, "show the reactions and the number of replies of each message")
	cmd.MarkFlagsMutuallyExclusive("tag", "without-reactions")
	cmd.MarkFlagsMutuallyExclusive("tag", "without-replies")
}

func (f *tagReadFlags) options() (options []client.ReadOption) {
	if len(f.tags) > 0 {
		options = append(options, client.Tagged(f.tags...))
	}
	if f.withoutReactions {
		options = append(options, client.WithoutReactions())
	}
	if f.withoutReplies {
		options = append(options, client.WithoutReplies())
	}
	if f.withoutExpired {
		options = append(options, client.WithoutExpired())
	}
	if f.summaries {
		options = append(options, client.WithSummaries())
	}
	return options
}
