package cli

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark"
	"tidemark/cmd/tidemark/internal/cli/accesscmd"
	"tidemark/cmd/tidemark/internal/cli/datacmd"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/deployment"
	"tidemark/cmd/tidemark/internal/server"
)

// commandTree implements deployment.Commands. It takes no settings from the environment, which the servers will not
// have.
type commandTree struct {
	app  *app
	root *cobra.Command
}

func newCommandTree() deployment.Commands { return freshTree() }

func freshTree() commandTree {
	a := newApp(Streams{Out: io.Discard, Err: io.Discard})
	return commandTree{a, a.root()}
}

// find returns a command, whose flags then include the global ones.
func (c commandTree) find(command string) (*cobra.Command, error) {
	cmd, _, err := c.root.Find(strings.Fields(command))
	if err != nil {
		return nil, err
	}
	return cmd, cmd.ParseFlags(nil)
}

func setFlags(set *pflag.FlagSet, flags map[string][]string) error {
	for name, values := range flags {
		flag := set.Lookup(name)
		if flag == nil {
			return fmt.Errorf("--%s cannot be set here", name)
		}
		if err := setFlag(set, flag, values); err != nil {
			return valueError(err)
		}
	}
	return nil
}

// Flag implements deployment.Commands.
func (c commandTree) Flag(command, name string, values []string) (deployment.Flag, error) {
	cmd, err := c.find(command)
	if err != nil {
		return deployment.Flag{}, err
	}
	known := make(map[string]bool)
	addSettings(known, cmd.Flags())
	if !known[name] {
		return deployment.Flag{}, unknownKey(name, known, "`tidemark "+command+"`")
	}
	flag := cmd.Flags().Lookup(name)
	if _, isList := flag.Value.(pflag.SliceValue); !isList && len(values) > 1 {
		return deployment.Flag{}, fmt.Errorf("%s takes one value", name)
	}
	if flag.Value.Type() == "stringSlice" {
		for i := range values {
			values[i] = strings.ReplaceAll(values[i], ", ", ",")
		}
	}
	if len(values) > 0 {
		err = setFlags(cmd.Flags(), map[string][]string{name: values})
	}
	placeholder, _ := pflag.UnquoteUsage(flag)
	return deployment.Flag{File: placeholder == "file", Settable: Settable(cmd, flag)}, err
}

// Check implements deployment.Commands.
func (commandTree) Check(command string, flags map[string][]string, args ...string) error {
	fresh := freshTree()
	cmd, err := fresh.find(command)
	if err != nil {
		return err
	}
	if err := errors.Join(setFlags(cmd.Flags(), flags), fresh.app.checkGlobal()); err != nil {
		return err
	}
	if err := cmd.Flags().Set(kit.CheckConfigFlag, "true"); err != nil {
		return err
	}
	if err := cmd.RunE(cmd, args); !errors.Is(err, server.ErrRunsElsewhere) { // which is about this machine
		return err
	}
	return nil
}

// Grants implements deployment.Commands.
func (commandTree) Grants(args []string, users string) ([]tidemark.Grant, error) {
	return accesscmd.ParseGrants(args, users)
}

// Policy implements deployment.Commands.
func (commandTree) Policy(prefix string, flags map[string][]string) (tidemark.Policy, error) {
	p := tidemark.Policy{Prefix: prefix}
	if strings.Contains(prefix, "*") {
		return p, errors.New(kit.NoWildcards(prefix))
	}
	var readers []string
	set := pflag.NewFlagSet("policy", pflag.ContinueOnError)
	datacmd.RegisterConditions(set, &p, &readers)
	set.VisitAll(wrapValue)
	if err := setFlags(set, flags); err != nil {
		return p, err
	}
	if err := datacmd.CompletePolicy(&p, readers); err != nil {
		return p, err
	}
	return p, p.Validate()
}

// Duration implements deployment.Commands.
func (commandTree) Duration(text string) (time.Duration, error) {
	return time.ParseDuration(plainDuration(text))
}
