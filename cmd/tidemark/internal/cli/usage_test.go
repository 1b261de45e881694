package cli

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/exit"
)

// startsServers has the commands that would listen or start processes. Only their arguments are checked.
var startsServers = []string{"serve", "gateway", "dev", "console", "search serve", "hooks serve", "bench devices"}

// runEnded runs a command with a context that has ended, so that it stops at its first call.
func runEnded(t *testing.T, path, args []string, address string) outcome {
	defer func() {
		if cause := recover(); cause != nil {
			t.Errorf("%v %v panics: %v", path, args, cause)
		}
	}()
	var out, errs bytes.Buffer
	a := newApp(Streams{In: strings.NewReader(""), Out: &out, Err: &errs})
	root := a.root()
	line := slices.Concat(path, args, []string{"--endpoints", address})
	if cmd, _, err := root.Find(path); err == nil {
		if cmd.Hidden || slices.Contains(startsServers, strings.Join(path, " ")) {
			cmd.RunE = func(*cobra.Command, []string) error { return nil }
		}
		for flag, value := range map[string]string{
			"http-listen": address, "http": address, "search-url": "http://" + address,
		} {
			if cmd.Flags().Lookup(flag) != nil {
				line = append(line, "--"+flag, value)
			}
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	return outcome{a.run(ctx, root, line), out.String(), errs.String()}
}

func TestEveryCommandWithAnyNumberOfArguments(t *testing.T) {
	t.Chdir(t.TempDir())
	address := hangingUp(t)
	eachCommand(Commands(), func(cmd *cobra.Command) {
		path := strings.Fields(cmd.CommandPath())[1:]
		for _, n := range []int{0, 1, 2, 3, 9} {
			args := slices.Repeat([]string{"1"}, n)
			got := runEnded(t, path, args, address)
			refused := cmd.ValidateArgs(args) != nil
			switch {
			case refused && got.status != exit.Usage, got.status != exit.OK && got.err == "":
				t.Errorf("%v with %d arguments: status %d: %s", path, n, got.status, got.err)
			case n == 9 && !refused && !strings.Contains(cmd.Use, "…") && !strings.Contains(cmd.Use, "QUERY"):
				t.Errorf("%v takes any number of arguments, and its usage does not say so", path)
			}
		}
	})
}

func TestMistakesGetAHint(t *testing.T) {
	t.Parallel()
	s := &shell{t: t}
	for line, want := range map[string]string{
		"backup":                      "wrong number of arguments (0)",
		"backup a.tmb b.tmb":          "wrong number of arguments (2)",
		"backup verfy a.tmb":          "did you mean verify?",
		"demo":                        "make demo",
		"demo --nodes 3":              "make demo",
		"help demo":                   "make demo",
		"edit c 1 new":                "did you mean revise?",
		"start":                       "tidemark dev",
		"init":                        "tidemark serve",
		"create conv/1":               "tidemark append",
		"history conv/1":              "tidemark read",
		"nodes":                       "member list",
		"policy delete conv/":         "did you mean remove?",
		"key delete k":                "did you mean revoke?",
		"append c hi --sendr a":       "did you mean --sender?",
		"append c hi -sender a":       "did you mean --sender?",
		"append c hi --from a":        "did you mean --sender?",
		"append c hi --id m1":         "did you mean --message-id?",
		"append --timeline c":         "it is an argument",
		"append c hi --fan-out true":  "write --fan-out=true",
		"serve --http-api off":        "write --http-api=off",
		"status --endpoint a:1":       "did you mean --endpoints?",
		"get c --seq-id 1":            "get TIMELINE SEQ-ID",
		"search git push --force":     "put -- before the query",
		"read c --last 2":             "--newest --limit",
		"read c -n 2":                 "did you mean --limit?",
		"read c --follow":             "tidemark tail",
		"read c --json":               "-o json",
		"tail -f c":                   "always follows",
		"get c 1 --seq 2":             "excludes --seq",
		"redact c 1 --seq 2":          "wrong number of arguments",
		"policy set c --max-bytes 1x": "must be a size",
	} {
		s.want(exit.Usage, line, want)
	}
	s.want(exit.OK, "demo --help", "make demo")
	if help := s.quiet("--help").out; !strings.Contains(help[:strings.Index(help, "environment")], "tidemark append") {
		t.Errorf("the help does not begin with an example:\n%s", help)
	}
}

func TestHelpPutsTheFirstCommandsInView(t *testing.T) {
	t.Parallel()
	s := &shell{t: t}
	help := s.quiet("--help").out
	_, group, _ := strings.Cut(help, "Use a cluster:\n")
	for i, line := range strings.Split(group, "\n")[:5] {
		if want := []string{"append", "read", "tail", "sync", "ack"}[i]; strings.Fields(line)[0] != want {
			t.Errorf("line %d of the group is %q, want %s", i+1, line, want)
		}
	}
	lines := strings.Split(strings.TrimSpace(help), "\n")
	var last []string
	for _, line := range lines[len(lines)-7:] {
		example, _, _ := strings.Cut(strings.TrimPrefix(line, "  tidemark "), "#")
		last = append(last, strings.Fields(example)[0])
		s.want(exit.OK, example)
	}
	if want := []string{"dev", "append", "read", "tail", "ack", "status", "serve"}; !slices.Equal(last, want) {
		t.Errorf("the help ends with %v, want %v", last, want)
	}
	if strings.Contains(s.quiet("append --help").out, "tidemark dev ") {
		t.Error("the help of append has the first steps too")
	}
}

func TestHintsAreForCommandsThatDoNotExist(t *testing.T) {
	t.Parallel()
	root := Commands()
	for line := range commandHints {
		if _, rest, _ := root.Find(strings.Fields(line)); len(rest) == 0 {
			t.Errorf("%s exists, so its hint is never shown", line)
		}
	}
}

func TestErrorsOfConnections(t *testing.T) {
	t.Parallel()
	const before = `Read: context deadline exceeded; last attempt: a:1: not connected: connection error: desc = `
	for cause, want := range map[string][2]string{
		`"transport: Error while dialing: dial tcp a:1: connect: connection refused"`: {
			"not connected: connection refused", "Nothing listens there",
		},
		`"error reading server preface: http2: frame too large"`: {"frame too large", "does not speak gRPC"},
		`"write tcp a:2->a:1: write: broken pipe"`:               {"broken pipe", "not the Raft or HTTP port"},
		`"name resolver error: produced zero addresses"`:         {"zero addresses", "has no address"},
		`"error reading server preface: EOF"`:                    {"preface: EOF", "not the Raft or HTTP port"},
	} {
		err := errors.New(before + cause)
		text := errorText(&cobra.Command{}, err)
		if !strings.HasSuffix(text, want[0]) || strings.Contains(text, "deadline") || strings.Contains(text, "desc") {
			t.Errorf("the text is %s", text)
		}
		if next := exit.NextStep(errors.Join(context.DeadlineExceeded, err)); !strings.Contains(next, want[1]) {
			t.Errorf("after %s, the next step is: %s", cause, next)
		}
	}
	next := exit.NextStep(errors.New("search server http://a:1: connection refused"))
	if !strings.Contains(next, "tidemark search serve") {
		t.Errorf("without a search server, the next step is: %s", next)
	}
}
