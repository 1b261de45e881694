package datacmd

import (
	"slices"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/exit"
)

// Every command about one message takes its SeqId as the second argument, or as --seq.

const seqUsage = "`SeqId` of the message, instead of the argument SEQ-ID"

// timelineAndSeq checks the arguments of a command that reads --seq, and sets that flag from the second one.
func timelineAndSeq(cmd *cobra.Command, args []string) error {
	if err := cobra.RangeArgs(1, 2)(cmd, args); err != nil || len(args) == 1 {
		return err
	}
	if cmd.Flags().Changed("seq") || cmd.Flags().Changed("message-id") {
		return exit.Usagef("the argument SEQ-ID excludes --seq and --message-id")
	}
	seq, err := ParseSeqID(args[1])
	if err != nil {
		return err
	}
	return cmd.Flags().Set("seq", seq.String())
}

// withSeqFlag adds --seq to a command that reads the SeqId from its second argument. The command's flags named in
// others take the place of that argument too.
func withSeqFlag(cmd *cobra.Command, others ...string) *cobra.Command {
	cmd.Flags().String("seq", "", seqUsage)
	names := append(others, "seq")
	cmd.MarkFlagsMutuallyExclusive(names...)
	complete := func(args []string) []string {
		at := slices.IndexFunc(names, cmd.Flags().Changed)
		if at < 0 || len(args) == 0 {
			return args
		}
		return slices.Insert(slices.Clone(args), 1, cmd.Flag(names[at]).Value.String())
	}
	check := cmd.Args
	cmd.Args = func(cmd *cobra.Command, args []string) error { return check(cmd, complete(args)) }
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error { return run(cmd, complete(args)) }
	return cmd
}
