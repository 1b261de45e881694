package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

// configured runs a command line up to where it would connect, and returns the values of its flags.
func configured(t *testing.T, file string, env map[string]string, args ...string) (values map[string]string, err error) {
	t.Helper()
	for name, value := range env {
		t.Setenv(name, value)
	}
	if file != "" {
		path := filepath.Join(t.TempDir(), "config.yaml")
		if err := os.WriteFile(path, []byte(file), 0o644); err != nil {
			t.Fatal(err)
		}
		args = append(args, "--config", path)
	}
	a := newApp(Streams{Out: &bytes.Buffer{}, Err: &bytes.Buffer{}})
	root := a.root()
	for _, cmd := range root.Commands() {
		if cmd.Name() == "serve" {
			cmd.RunE = func(cmd *cobra.Command, _ []string) error {
				values = map[string]string{"endpoints": strings.Join(a.Global.Endpoints, " ")}
				for _, name := range []string{"output", "node-id", "initial-cluster", "disk-reserve", "timeout"} {
					values[name] = cmd.Flag(name).Value.String()
				}
				return nil
			}
		}
	}
	root.SetArgs(append([]string{"serve"}, args...))
	return values, root.ExecuteContext(context.Background())
}

// The command line overrides the environment, which overrides the file, which overrides the
// defaults.
func TestPrecedence(t *testing.T) {
	const file = "output: json\nnode-id: from-file\ntimeout: 3s\n"
	env := map[string]string{"TIDEMARK_OUTPUT": "jsonl", "TIDEMARK_NODE_ID": "from-env"}
	values, err := configured(t, file, env, "--node-id", "from-flag")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		"node-id": "from-flag", "output": "jsonl", "timeout": "3s", "disk-reserve": "256MiB", "endpoints": "127.0.0.1:7400",
	} {
		if values[name] != want {
			t.Errorf("%s is %q, want %q", name, values[name], want)
		}
	}
}

func TestListsInTheFile(t *testing.T) {
	for _, file := range []string{
		"endpoints: [a:1, b:2]\ninitial-cluster: [N1=a:1, n2=b:2]\ndisk-reserve: 1.5GiB\n",
		"endpoints: a:1,b:2\ninitial-cluster: N1=a:1,n2=b:2\ndisk-reserve: 1536MiB\n",
	} {
		values, err := configured(t, file, nil)
		if err != nil {
			t.Fatal(err)
		}
		if values["endpoints"] != "a:1 b:2" || values["initial-cluster"] != "[N1=a:1,n2=b:2]" || values["disk-reserve"] != "1536MiB" {
			t.Errorf("got %v", values)
		}
	}
}

// YAML would read some texts as numbers or booleans, and lose how they were written.
func TestTextInTheFileStaysAsItIsWritten(t *testing.T) {
	for _, id := range []string{"007", "1.10", "no", "'n 1'", "2026-01-02"} {
		values, err := configured(t, "node-id: "+id+"\ntimeout:\n", nil)
		if want := strings.Trim(id, "'"); err != nil || values["node-id"] != want {
			t.Errorf("%s is read as %q, %v", id, values["node-id"], err)
		}
	}
}

func TestBadConfigurationIsAUsageError(t *testing.T) {
	for _, test := range []struct {
		file string
		env  map[string]string
		args []string
		want string
	}{
		{file: "nodeid: n1\n", want: `unknown key "nodeid"`},
		{file: "help: true\n", want: `unknown key "help"`},
		{file: "initial-cluster: {N1: a:1}\n", want: "line 1: initial-cluster must be text or a list"},
		{file: "timeout: soon\n", want: "timeout in "},
		{file: "\tx", want: "--config"},
		{env: map[string]string{"TIDEMARK_TIMEOUT": "soon"}, want: "TIDEMARK_TIMEOUT"},
		{env: map[string]string{"TIDEMARK_DISK_RESERVE": "-1"}, want: "TIDEMARK_DISK_RESERVE"},
		{args: []string{"--config", "/nonexistent.yaml"}, want: "/nonexistent.yaml"},
		{args: []string{"--output", "xml"}, want: "--output must be table, json or jsonl"},
		{args: []string{"--log-level", "loud"}, want: "--log-level must be"},
		{args: []string{"--log-format", "xml"}, want: "--log-format must be"},
		{args: []string{"--timeout", "0"}, want: "--timeout must be positive"},
		{args: []string{"--nonsense"}, want: "unknown flag"},
		{args: []string{"argument"}, want: "wrong number of arguments (1)"},
		{file: "prefix: conv/\n", want: `unknown key "prefix"`},
		{file: "- node-id\n", want: "must have lines such as node-id: n1"},
		{file: "node-id: n1\nnode-id: n2\n", want: "line 2: node-id is given twice"},
		{file: "Node_ID: n1\n", want: `unknown key "Node_ID"; it is spelt "node-id"`},
	} {
		t.Run(test.want, func(t *testing.T) {
			_, err := configured(t, test.file, test.env, test.args...)
			if err == nil || !strings.Contains(err.Error(), test.want) || exit.Status(err) != exit.Usage {
				t.Errorf("got %v, want %q as a usage error", err, test.want)
			}
		})
	}
}

// Flags that say what one call does are never taken from the environment. Otherwise nobody would
// see why an export is short, or who confirmed a deletion.
func TestCallsAreNotConfigured(t *testing.T) {
	for name, value := range map[string]string{"TIDEMARK_YES": "true", "TIDEMARK_PREFIX": "conv/", "TIDEMARK_READER": "bob", "TIDEMARK_READ": "3"} {
		t.Setenv(name, value)
	}
	for want, args := range map[string][]string{"--yes must be given": {"delete", "conv/1"}, "--reader must be given": {"ack", "conv/1"}} {
		var errs bytes.Buffer
		if status := Run(t.Context(), args, Streams{Out: &errs, Err: &errs}, "test"); status != exit.Usage || !strings.Contains(errs.String(), want) {
			t.Errorf("%v: status %d, %s; want %q", args, status, errs.String(), want)
		}
	}
}

// Every command has a description, and rejects surplus arguments.
func TestEveryCommandIsDescribed(t *testing.T) {
	a := &app{}
	var walk func(*cobra.Command)
	walk = func(cmd *cobra.Command) {
		if cmd.Short == "" {
			t.Errorf("%s says nothing", cmd.CommandPath())
		}
		if !cmd.HasSubCommands() && cmd.Args == nil && !slices.Contains([]string{"timelines", "help"}, cmd.Name()) {
			t.Errorf("%s takes any arguments", cmd.CommandPath())
		}
		for _, child := range cmd.Commands() {
			walk(child)
		}
	}
	walk(a.root())
}

// The packages hold man pages made of the help, and two builds of them must be identical.
func TestHelpIsAlwaysTheSame(t *testing.T) {
	var help func(*cobra.Command) string
	help = func(cmd *cobra.Command) string {
		text := cmd.Long + cmd.Flags().FlagUsages()
		for _, child := range cmd.Commands() {
			text += help(child)
		}
		return text
	}
	first := help((&app{}).root())
	for range 20 {
		if help((&app{}).root()) != first {
			t.Fatal("the help differs from one run to the next")
		}
	}
}

func TestByteSize(t *testing.T) {
	for text, want := range map[string]uint64{"0": 0, "4096": 4096, "12B": 12, "1KiB": 1024, "1.5GiB": 3 << 29, "2 TiB": 2 << 40} {
		var size kit.ByteSize
		if err := size.Set(text); err != nil || uint64(size) != want {
			t.Errorf("%s: got %d, %v", text, size, err)
		}
		var again kit.ByteSize
		if err := again.Set(size.String()); err != nil || again != size {
			t.Errorf("%s is shown as %s", text, size.String())
		}
	}
	for _, text := range []string{"", "x", "-1", "1XB", "NaN", "Inf", "1e30", "KiB", "1,5GiB", "8EiB"} {
		var size kit.ByteSize
		if err := size.Set(text); err == nil {
			t.Errorf("%q is taken for %d", text, size)
		}
	}
}

// Names may contain commas. Only lists of addresses, choices and columns are split at them.
func TestNamesAreNotDivided(t *testing.T) {
	lists := map[string]bool{"endpoints": true, "initial-cluster": true, "join": true, "address": true, "hooks-events": true,
		"jwt-algorithms": true, "http": true, "http-origins": true, "origins": true, "search-url": true, "nodes": true,
		"elsewhere": true, "oidc-scopes": true, "oidc-origins": true,
		"events": true, "columns": true, "map": true, "search": true}
	var check func(cmd *cobra.Command)
	check = func(cmd *cobra.Command) {
		cmd.Flags().VisitAll(func(flag *pflag.Flag) {
			madeUp := cmd.Name() == "dev" && flag.Name == "users" // these name nobody who exists already
			if flag.Value.Type() == "stringSlice" && !lists[flag.Name] && !madeUp {
				t.Errorf("%s --%s is divided at commas", cmd.CommandPath(), flag.Name)
			}
		})
		for _, sub := range cmd.Commands() {
			if sub.Name() != "bench" { // its lists are of numbers and choices
				check(sub)
			}
		}
	}
	check((&app{}).root())
}

// Two conditions that are read as one would let in the tokens that they exclude.
func TestConditionsStayApartInEverySetting(t *testing.T) {
	want := []string{"how!=anonymous", "group=cn=a,dc=b"}
	file := filepath.Join(t.TempDir(), "config.yaml")
	if err := os.WriteFile(file, fmt.Appendf(nil, "jwt-require: [%q, %q]", want[0], want[1]), 0o600); err != nil {
		t.Fatal(err)
	}
	check := func(args ...string) {
		root := newApp(Streams{Out: io.Discard, Err: io.Discard}).root()
		serve, _, _ := root.Find([]string{"serve"})
		serve.RunE = func(*cobra.Command, []string) error { return nil }
		root.SetArgs(append([]string{"serve"}, args...))
		err := root.ExecuteContext(t.Context())
		if got := serve.Flag("jwt-require").Value.(pflag.SliceValue).GetSlice(); !slices.Equal(got, want) {
			t.Errorf("with %q: got %q, %v", args, got, err)
		}
	}
	check("--jwt-require", want[0], "--jwt-require", want[1])
	check("--config", file)
	t.Setenv("TIDEMARK_JWT_REQUIRE", strings.Join(want, "\r\n")+"\r\n")
	check()
}
