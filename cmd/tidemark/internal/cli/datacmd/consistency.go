package datacmd

import (
	"context"
	"encoding/base64"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

// ConsistencyFlags select the consistency of a read.
type ConsistencyFlags struct {
	// Chosen is what the flags ask for. It is set before the command runs.
	Chosen client.Consistency

	consistency  string
	position     string
	maxStaleness time.Duration
}

// Register adds the flags to a command, and takes its PreRunE to check them.
func (f *ConsistencyFlags) Register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.consistency, "consistency", "linearizable",
		"consistency of the read: linearizable, session (needs --position) or local")
	flags.StringVar(&f.position, "position", "", "`position` of an earlier reply, for --consistency session")
	flags.DurationVar(&f.maxStaleness, "max-staleness", 0,
		"for --consistency local: how old the data of the node may be; 0 for no limit")
	kit.Complete(cmd, "consistency", "linearizable", "session", "local")
	cmd.PreRunE = func(*cobra.Command, []string) (err error) {
		f.Chosen, err = f.parse()
		return err
	}
}

func (f *ConsistencyFlags) parse() (client.Consistency, error) {
	if f.position != "" && f.consistency != "session" || f.maxStaleness != 0 && f.consistency != "local" {
		return client.Consistency{}, exit.Usagef(
			"--position needs --consistency session, and --max-staleness needs --consistency local")
	}
	switch f.consistency {
	case "linearizable":
		return client.Linearizable(), nil
	case "session":
		position, err := parsePosition("--position", f.position)
		return client.SessionAt(position), err
	case "local":
		if f.maxStaleness < 0 {
			return client.Consistency{}, exit.Usagef("--max-staleness must not be negative; it is %v", f.maxStaleness)
		}
		return client.Local(f.maxStaleness), nil
	}
	return client.Consistency{}, exit.Usagef(
		"--consistency must be linearizable, session or local; it is %q", f.consistency)
}

// parsePosition parses the position of an earlier reply. An empty one is an error.
func parsePosition(flag, text string) (position tidemark.Position, err error) {
	token, err := base64.StdEncoding.DecodeString(text)
	if err == nil && text != "" {
		position, err = tidemark.ParsePosition(flag, token)
	}
	if err != nil || text == "" {
		return position, exit.Usagef("%s must be the position of an earlier reply; %q is not", flag, text)
	}
	return position, nil
}

// ifHistoryOf is the flag that ties a change to the history that its SeqIds belong to.
const ifHistoryOf = "if-history-of"

func addIfHistoryOf(cmd *cobra.Command) {
	cmd.Flags().String(ifHistoryOf, "",
		"fail unless the cluster still has the history of this `position` from an earlier reply")
}

// bound returns the context for the calls of a command that has this flag.
func bound(cmd *cobra.Command) (context.Context, error) {
	flag := cmd.Flags().Lookup(ifHistoryOf)
	if !flag.Changed {
		return cmd.Context(), nil
	}
	position, err := parsePosition("--"+ifHistoryOf, flag.Value.String())
	return client.IfHistoryOf(cmd.Context(), position), err
}
