package datacmd

import (
	"math"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

// rangeFlags say where a read starts and ends, and which way it goes.
type rangeFlags struct {
	from, after, before, to      uint64
	newest, backward             bool
	fromID, toID, aroundID       string
	fromTime, toTime             string
	fromClientTime, toClientTime string
	excludeFrom, excludeTo       bool
}

func (f *rangeFlags) register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.Uint64Var(&f.from, "from", 1, "start with this `SeqId`")
	flags.Uint64Var(&f.after, "after", 0, "start after this `SeqId`")
	flags.Uint64Var(&f.before, "before", 0, "read backward, starting before this `SeqId`")
	flags.Uint64Var(&f.to, "to", 0, "end with this `SeqId`")
	flags.BoolVar(&f.newest, "newest", false, "read backward, starting with the last message")
	flags.BoolVar(&f.backward, "backward", false, "read toward older messages, by default from the last one")
	flags.StringVar(&f.fromID, "from-message-id", "", "start with the message that has this `id`")
	flags.StringVar(&f.toID, "to-message-id", "", "end with the message that has this `id`")
	flags.StringVar(&f.aroundID, "around-message-id", "", "read the page around the message that has this `id`")
	flags.StringVar(&f.fromTime, "from-time", "", "start with this server `time`")
	flags.StringVar(&f.toTime, "to-time", "", "end with this server `time`")
	flags.StringVar(&f.fromClientTime, "from-client-time", "",
		"read only messages with this client `time` or a later one; backward, an earlier one")
	flags.StringVar(&f.toClientTime, "to-client-time", "",
		"read only messages with this client `time` or an earlier one; backward, a later one")
	flags.BoolVar(&f.excludeFrom, "exclude-from", false,
		"leave out what lies on --from-message-id, --from-time or --from-client-time")
	flags.BoolVar(&f.excludeTo, "exclude-to", false,
		"leave out what lies on --to-message-id, --to-time or --to-client-time")
	cmd.MarkFlagsMutuallyExclusive("from", "after", "before", "newest", "from-time", "from-message-id",
		"around-message-id")
	cmd.MarkFlagsMutuallyExclusive("to", "to-time", "to-message-id", "around-message-id")
	cmd.MarkFlagsMutuallyExclusive("after", "backward")
	cmd.MarkFlagsMutuallyExclusive("around-message-id", "backward")
}

func (f *rangeFlags) readsBackward(cmd *cobra.Command) bool {
	return f.backward || f.newest || cmd.Flags().Changed("before")
}

func (f *rangeFlags) options(cmd *cobra.Command) ([]client.ReadOption, error) {
	options := []client.ReadOption{f.start(cmd)}
	changed := cmd.Flags().Changed
	if f.excludeTo && !changed("to-message-id") && !changed("to-time") && !changed("to-client-time") {
		return nil, exit.Usagef("--exclude-to needs --to-message-id, --to-time or --to-client-time")
	}
	fromTime, toTime, err := f.instants(cmd, "time", f.fromTime, f.toTime)
	if err != nil {
		return nil, err
	}
	fromClientTime, toClientTime, err := f.instants(cmd, "client-time", f.fromClientTime, f.toClientTime)
	addIf(&options, f.backward, client.Backward())
	addIf(&options, changed("to"), client.To(tidemark.SeqID(f.to)))
	addIf(&options, changed("to-message-id"), client.ToID(tidemark.MessageID(f.toID)))
	addIf(&options, f.fromTime != "", client.FromTime(fromTime))
	addIf(&options, changed("to-time"), client.ToTime(toTime))
	addIf(&options, changed("from-client-time"), client.FromClientTime(fromClientTime))
	addIf(&options, changed("to-client-time"), client.ToClientTime(toClientTime))
	addIf(&options, f.excludeFrom, client.ExcludeFrom())
	addIf(&options, f.excludeTo, client.ExcludeTo())
	return options, err
}

// start returns where the read starts, unless --from-time says so.
func (f *rangeFlags) start(cmd *cobra.Command) client.ReadOption {
	switch changed := cmd.Flags().Changed; {
	case changed("before"):
		return client.Before(tidemark.SeqID(f.before))
	case changed("after"):
		return client.From(tidemark.SeqID(min(f.after, math.MaxUint64-1) + 1))
	case changed("from-message-id"):
		return client.FromID(tidemark.MessageID(f.fromID))
	case changed("around-message-id"):
		return client.Around(tidemark.MessageID(f.aroundID))
	case f.readsBackward(cmd) && !changed("from"):
		return client.Newest(0)
	}
	return client.From(tidemark.SeqID(f.from))
}

// instants returns the bounds for the flags --from-NAME and --to-NAME. Each text stands for a span of time, which the
// read includes or excludes as a whole.
func (f *rangeFlags) instants(cmd *cobra.Command, name, fromText, toText string) (from, to time.Time, err error) {
	backward := f.readsBackward(cmd)
	if from, err = edgeOf("--from-"+name, fromText, backward != f.excludeFrom); err != nil {
		return from, to, err
	}
	if fromText == toText && f.excludeFrom && f.excludeTo {
		return from, from, nil // the range is empty, and its two edges would lie in the wrong order
	}
	to, err = edgeOf("--to-"+name, toText, backward == f.excludeTo)
	return from, to, err
}

// edgeOf returns the first instant of a date or a shown time, or the last one if late is set.
func edgeOf(flag, text string, late bool) (time.Time, error) {
	first, err := time.Parse(time.DateOnly, text)
	last := first.AddDate(0, 0, 1).Add(-time.Nanosecond)
	if err != nil {
		first, last, err = kit.ParseShownTime(flag, text)
	}
	if late {
		return last, err
	}
	return first, err
}

// addIf adds the option of a flag, if that is given.
func addIf[T any](options *[]T, given bool, option T) {
	if given {
		*options = append(*options, option)
	}
}
