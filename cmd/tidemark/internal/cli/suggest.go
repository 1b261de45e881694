package cli

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

// This file answers an unknown command or flag with the one that the user probably wants.

// commandHints are for commands that users expect, such as those of other databases. The key is the command
// line without "tidemark".
var commandHints = map[string]string{
	"demo":    "run `make demo` in the source tree, or try `tidemark dev`",
	"start":   runHint,
	"run":     runHint,
	"up":      runHint,
	"init":    "a cluster needs no such step: " + runHint,
	"stop":    "a node stops on SIGTERM or Ctrl-C",
	"create":  "the first `tidemark append TIMELINE` creates a timeline",
	"history": readHint,
	"cat":     readHint,
	"show":    readHint,
	"nodes":   membersHint,
	"members": membersHint,
	"cluster": membersHint,
	"info":    membersHint,
	"users":   "`tidemark grants`, `role list` and `key list` show the principals",
	"login":   "each command signs in, with --token-file or with --cert and --cert-key; try `tidemark whoami`",
	"logs":    "a node logs to standard error; `tidemark log` prints the Raft log of a stopped node",
}

const (
	runHint     = "`tidemark dev` runs a cluster on this machine, and `tidemark serve` runs one node"
	readHint    = "`tidemark read TIMELINE` shows the messages of a timeline"
	membersHint = "`tidemark status` shows the cluster, and `tidemark member list` its members"
)

// verbSynonyms are for the sub-commands of any group, such as "policy delete". The first one that exists counts.
var verbSynonyms = map[string][]string{
	"delete": {"remove", "revoke", "unassign"}, "rm": {"remove", "revoke", "unassign"},
	"remove": {"revoke", "unassign"}, "unset": {"remove"},
	"ls": {"list"}, "get": {"list"}, "show": {"list"},
	"add": {"set", "create", "assign"}, "create": {"set", "add"}, "new": {"create"}, "update": {"set"},
}

// unknownCommand returns the error for args, whose first one is not a sub-command of parent.
func unknownCommand(parent *cobra.Command, args []string) error {
	typed := strings.Join(args, " ")
	if hint := commandHint(parent, args[0]); hint != "" {
		return exit.Usagef("unknown command %q; %s", typed, hint)
	}
	if near := similarCommands(parent, args[0]); len(near) > 0 {
		return exit.Usagef("unknown command %q; did you mean %s?", typed, strings.Join(near, " or "))
	}
	return exit.Usagef("unknown command %q", typed)
}

func commandHint(parent *cobra.Command, name string) string {
	return commandHints[strings.Join(append(strings.Fields(parent.CommandPath())[1:], name), " ")]
}

func similarCommands(parent *cobra.Command, name string) []string {
	for _, synonym := range verbSynonyms[name] {
		named := func(child *cobra.Command) bool { return child.Name() == synonym }
		if parent.HasParent() && slices.ContainsFunc(parent.Commands(), named) {
			return []string{synonym}
		}
	}
	for _, child := range parent.Commands() {
		if slices.Contains(child.SuggestFor, name) {
			return []string{child.Name()}
		}
	}
	parent.SuggestionsMinimumDistance = 2
	return parent.SuggestionsFor(name)
}

// flagHints are by command and flag. A key without a command covers all commands.
var flagHints = map[string]string{
	"json":    "write -o json",
	"format":  "write -o table, -o json or -o jsonl",
	"token":   "put the token into a file for --token-file, or into " + kit.TokenVariable,
	"verbose": "write --log-level debug",

	"read follow": followHint,
	"read f":      followHint,
	"read last":   newestHint,
	"read tail":   newestHint,
	"tail follow": "tail always follows, unless --until-caught-up is given",
	"tail f":      "tail always follows, unless --until-caught-up is given",
	"tail n":      "--limit N stops after N messages; `tidemark read TIMELINE --newest --limit N` shows the last N",
	"tail prefix": "`tidemark changes --follow --prefix PREFIX` follows all timelines with a prefix",
}

const (
	followHint = "`tidemark tail TIMELINE` follows a timeline"
	newestHint = "write --newest --limit N for the last N messages"
)

// flagSynonyms are the names of other tools. The first one that the command has counts.
var flagSynonyms = map[string][]string{
	"from": {"sender"}, "author": {"sender"}, "user": {"sender", "reader"}, "id": {"message-id", "node-id"},
	"n": {"limit"}, "count": {"limit"}, "f": {"follow"}, "y": {"yes"}, "force": {"yes"},
	"since": {"from-time"}, "reverse": {"backward"},
	"ttl": {"max-age", "timer", "lifetime"}, "expires": {"timer", "lifetime"},
	"host": {"endpoints"}, "server": {"endpoints"}, "addr": {"endpoints"}, "url": {"endpoints"},
	"port": {"listen", "base-port", "endpoints"}, "dir": {"data-dir"}, "c": {"config"},
}

// flagHint says what to write instead of an unknown flag, or returns an empty text.
func flagHint(cmd *cobra.Command, name string) string {
	if hint := cmp.Or(flagHints[cmd.Name()+" "+name], flagHints[name]); hint != "" {
		return hint
	}
	for _, synonym := range flagSynonyms[name] {
		if cmd.Flags().Lookup(synonym) != nil {
			return "did you mean --" + synonym + "?"
		}
	}
	if len(name) == 1 {
		return ""
	}
	if strings.Contains(cmd.Use, strings.ToUpper(name)) {
		return "it is an argument: " + cmd.UseLine()
	}
	var names []string
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if !flag.Hidden {
			names = append(names, flag.Name)
		}
	})
	if near := similar(name, names); len(near) > 0 {
		return "did you mean --" + strings.Join(near, " or --") + "?"
	}
	return ""
}

// similar returns the names that typed is a misspelling of. If there are none, it returns those that begin with
// typed, or whose words typed begins with.
func similar(typed string, names []string) []string {
	if near := misspelt(typed, names); len(near) > 0 {
		return near
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !strings.HasPrefix(name, typed) && !strings.HasPrefix(typed, name+"-")
	})
}

// misspelt returns the names that are the fewest edits away from typed: at most one, or two for a longer word.
func misspelt(typed string, names []string) []string {
	// Cobra's edit distance is available only for commands. The common suffix turns off its matching of prefixes.
	candidates := &cobra.Command{}
	for _, name := range names {
		candidates.AddCommand(&cobra.Command{Use: name + ".", Run: func(*cobra.Command, []string) {}})
	}
	for edits := range min(len(typed)/3, 2) + 1 {
		candidates.SuggestionsMinimumDistance = edits
		near := candidates.SuggestionsFor(typed + ".")
		for i := range near {
			near[i] = strings.TrimSuffix(near[i], ".")
		}
		if len(near) > 0 {
			return near
		}
	}
	return nil
}
