package cli

import (
	"context"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

// This file warns of input that is valid, but probably does not mean what its author wants. A warning changes
// neither what the command does nor its exit status.

// warnOfInput checks the flags and arguments of a command whose configuration is complete.
func (a *app) warnOfInput(cmd *cobra.Command, args []string) {
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		a.warnOfCommas(flag)
		a.warnOfMissingUnit(flag)
		if !a.OnCommandLine(flag.Name) && !namesPath(flag) && strings.Contains(flag.Value.String(), "${") {
			a.Warnf("%s is taken as written: variables are expanded only in paths", a.SourceOf(flag.Name))
		}
	})
	if flag, word := a.detachedBool(cmd); word == "true" || word == "false" {
		a.Warnf("%q is taken as an argument; to give it to --%s, write --%[2]s=%[1]s", word, flag)
	}
	a.warnOfWildcards(cmd, args)
}

// secondPair matches the start of another KEY=VALUE within a value.
var secondPair = regexp.MustCompile(`=.*,\s*[\w.-]+=`)

// warnOfCommas covers the flags that take one name each time. Names may contain commas.
func (a *app) warnOfCommas(flag *pflag.Flag) {
	list, ok := flag.Value.(pflag.SliceValue)
	if !ok || flag.Value.Type() != "stringArray" {
		return
	}
	placeholder, _ := pflag.UnquoteUsage(flag)
	for _, item := range list.GetSlice() {
		if !strings.Contains(item, ",") || placeholder == "KEY=VALUE" && !secondPair.MatchString(item) {
			continue
		}
		var repeated []string
		for part := range strings.SplitSeq(item, ",") {
			if part = strings.TrimSpace(part); part != "" {
				repeated = append(repeated, "--"+flag.Name+" "+part)
			}
		}
		a.Warnf("--%s %q is one value with a comma in it; to give several, repeat the flag: %s",
			flag.Name, item, strings.Join(repeated, " "))
	}
}

// smallestLikelySize is less than any useful cache, buffer or reserve, and more than most of them are in MiB.
const smallestLikelySize = 64 << 10

func (a *app) warnOfMissingUnit(flag *pflag.Flag) {
	value, ok := flag.Value.(*spelledValue)
	if !ok || value.Type() != "size" || flag.Hidden {
		return
	}
	if n, err := strconv.ParseFloat(value.given, 64); err == nil && n > 0 && n < smallestLikelySize {
		a.Warnf("%s has no unit, so it means %s bytes; write a unit, such as %[2]sMiB or %[2]sB",
			a.SourceOf(flag.Name), value.given)
	}
}

// detachedBool finds "--flag false" on the command line, which sets the flag and adds an argument.
func (a *app) detachedBool(cmd *cobra.Command) (flag, word string) {
	for i := 0; i+1 < len(a.args) && a.args[i] != "--"; i++ {
		name, isFlag := strings.CutPrefix(a.args[i], "--")
		found := cmd.Flags().Lookup(name)
		if !isFlag || found == nil || found.Value.Type() != "bool" {
			continue
		}
		if plain := kit.PlainBool(a.args[i+1]); plain == "true" || plain == "false" {
			return name, a.args[i+1]
		}
	}
	return "", ""
}

// warnOfEnvironment reports variables that have no effect: misspelt ones, and empty ones in place of a value. Other
// unknown names get no warning, because Kubernetes and scripts define variables with the same prefix.
func (a *app) warnOfEnvironment(cmd *cobra.Command, known map[string]bool) {
	for _, pair := range os.Environ() {
		variable, value, _ := strings.Cut(pair, "=")
		rest, ours := strings.CutPrefix(variable, environmentName(""))
		if !ours {
			continue
		}
		name := strings.ToLower(strings.ReplaceAll(rest, "_", "-"))
		if !known[name] {
			if near := misspelt(name, slices.Sorted(maps.Keys(known))); len(near) > 0 {
				a.Warnf("%s is not a setting; did you mean %s?", variable, environmentName(near[0]))
			}
			continue
		}
		flag := cmd.Flags().Lookup(name)
		if value != "" || flag == nil || a.OnCommandLine(name) {
			continue
		}
		if used := flag.Value.String(); !slices.Contains([]string{"", "[]", "false"}, used) {
			a.Warnf("%s is empty, which counts as not set; the value is %s", variable, strings.Trim(used, "[]"))
		}
	}
}

// warnOfWildcards covers --prefix, and the arguments that the usage line calls TIMELINE.
func (a *app) warnOfWildcards(cmd *cobra.Command, args []string) {
	var names []string
	switch words := strings.Fields(cmd.Use); {
	case strings.Contains(cmd.Use, "TIMELINE") && strings.Contains(cmd.Use, "…]"),
		strings.Contains(cmd.Use, "TIMELINE…"):
		names = slices.Clone(args)
	case len(words) > 1 && words[1] == "TIMELINE":
		names = slices.Clone(args[:min(len(args), 1)])
	}
	if prefix := cmd.Flags().Lookup("prefix"); prefix != nil {
		names = append(names, prefix.Value.String())
	}
	// A search asks its own servers, and may have no access to the cluster.
	asksCluster := cmd.Flags().Lookup("search-url") == nil
	for _, name := range names {
		if strings.Contains(name, "*") && !(asksCluster && a.anyTimelineBegins(cmd.Context(), name)) {
			a.Warnf("%s", kit.NoWildcards(name))
			return
		}
	}
}

// anyTimelineBegins returns false if the cluster does not answer.
func (a *app) anyTimelineBegins(ctx context.Context, prefix string) bool {
	ctx, cancel := context.WithTimeout(ctx, kit.LookupLimit)
	defer cancel()
	count, err := a.Ask(ctx, func(ctx context.Context, c *client.Client) (uint64, error) {
		return c.CountTimelines(ctx, prefix)
	})
	return err == nil && count > 0
}
