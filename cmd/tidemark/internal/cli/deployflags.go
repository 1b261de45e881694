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
	"tidemark/cmd/tidemark/internal/deployment"
	"tidemark/cmd/tidemark/internal/rights"
	"tidemark/cmd/tidemark/internal/server"
)

// commandTree implements deployment.Commands. It takes no settings from the environment, which the servers will not
// have.
type commandTree struct {
	app  *app
	root *cobra.Command
}

func newCommandTree() commandTree {
	a := &app{Streams: Streams{Out: io.Discard, Err: io.Discard}}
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
	fresh := newCommandTree()
	cmd, err := fresh.find(command)
	if err != nil {
		return err
	}
	if err := errors.Join(setFlags(cmd.Flags(), flags), fresh.app.checkGlobal()); err != nil {
		return err
	}
	if err := cmd.Flags().Set(checkConfigFlag, "true"); err != nil {
		return err
	}
	if err := cmd.RunE(cmd, args); !errors.Is(err, server.ErrRunsElsewhere) { // which is about this machine
		return err
	}
	return nil
}

// Grants implements deployment.Commands.
func (commandTree) Grants(args []string, users string) ([]tidemark.Grant, error) {
	var flags rightsFlags
	cmd := new(cobra.Command)
	flags.register(cmd)
	if err := cmd.ParseFlags(args); err != nil {
		return nil, err
	}
	if args = cmd.Flags().Args(); len(args) < 1 || len(args) > 3 {
		return nil, errors.New("a grant must be SUBJECT VERBS [SCOPE], with no spaces within VERBS, " +
			"or SUBJECT --rights SET [SCOPE]")
	}
	if flags.set.Name == rights.Backend && !cmd.Flags().Changed("users") {
		flags.set.Users = users
	}
	return flags.parse(args)
}

// Policy implements deployment.Commands.
func (commandTree) Policy(prefix string, flags map[string][]string) (tidemark.Policy, error) {
	p := tidemark.Policy{Prefix: prefix}
	if strings.Contains(prefix, "*") {
		return p, errors.New(noWildcards(prefix))
	}
	var readers []string
	set := pflag.NewFlagSet("policy", pflag.ContinueOnError)
	registerConditions(set, &p, &readers)
	set.VisitAll(wrapValue)
	if err := setFlags(set, flags); err != nil {
		return p, err
	}
	if err := completePolicy(&p, readers); err != nil {
		return p, err
	}
	return p, p.Validate()
}

// Duration implements deployment.Commands.
func (commandTree) Duration(text string) (time.Duration, error) {
	return time.ParseDuration(plainDuration(text))
}
