package datacmd

import (
	"slices"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/exit"
)

// attributeFlags are the flags for the attributes of a message, of which its tags are one.
type attributeFlags struct{ attributes, tags []string }

func (f *attributeFlags) register(cmd *cobra.Command, tagUsage string) {
	flags := cmd.Flags()
	flags.StringArrayVar(&f.attributes, "attribute", nil, "attribute of the message, `KEY=VALUE`; may be repeated")
	flags.StringArrayVar(&f.tags, "tag", nil, tagUsage+"; may be repeated")
}

func (f *attributeFlags) value() (map[string]string, error) {
	attributes, err := ParseAttributes("--attribute", f.attributes)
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
	addIf(&options, len(f.tags) > 0, client.Tagged(f.tags...))
	addIf(&options, f.withoutReactions, client.WithoutReactions())
	addIf(&options, f.withoutReplies, client.WithoutReplies())
	addIf(&options, f.withoutExpired, client.WithoutExpired())
	addIf(&options, f.summaries, client.WithSummaries())
	return options
}
