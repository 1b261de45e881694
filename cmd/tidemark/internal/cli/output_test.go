package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

func TestByteText(t *testing.T) {
	t.Parallel()
	for n, want := range map[uint64]string{0: "0 B", 1023: "1023 B", 1024: "1.0 KiB", 1 << 40: "1.0 TiB", 1<<64 - 1: "16.0 EiB"} {
		if got := kit.ByteText(n); got != want {
			t.Errorf("%d: got %s, want %s", n, got, want)
		}
	}
}

// Errors go to standard error with the next step, and never with status 0.
func TestRunTellsErrors(t *testing.T) {
	t.Parallel()
	down := hangingUp(t)
	for _, test := range []struct {
		args   []string
		status int
		say    string
	}{
		{[]string{"nonsense"}, exit.Usage, "tidemark help"},
		{[]string{"raed", "conv/1"}, exit.Usage, `unknown command "raed conv/1"; did you mean read?`},
		{[]string{"member", "lst"}, exit.Usage, "did you mean list?"},
		{[]string{"read"}, exit.Usage, "wrong number of arguments (0); usage: tidemark read TIMELINE"},
		{[]string{"append", "conv/1", "-5"}, exit.Usage, "append TIMELINE -- -5"},
		{[]string{"append", "conv/1", "x", "--advance-sender-cursor"}, exit.Usage, "needs --sender"},
		{[]string{"read", "conv/1", "--from", "-1"}, exit.Usage, `--from must be a whole number from 0; it is "-1"`},
		{[]string{"policy", "set", "conv/", "--max-age", "1"}, exit.Usage, `--max-age must be a duration such as 90s, 15m, 12h or 30d; it is "1"`},
		{[]string{"serve", "--disk-reserve", "much"}, exit.Usage, `--disk-reserve: "much" is not a size`},
		{[]string{"read", "conv/1", "--ack-read", "1"}, exit.Usage, "--ack-delivered and --ack-read need --reader"},
		{[]string{"read", "conv/1", "--ack-read", "1"}, exit.Usage, "--ack-delivered and --ack-read need --reader"},
		{[]string{"check", "--data-dir", "/nonexistent"}, exit.Failed, "/nonexistent"},
		{[]string{"read", "conv/1", "--consistency", "eventual"}, exit.Usage, "--consistency must be"},
		{[]string{"read", "conv/1", "--position", "AA=="}, exit.Usage, "--position needs"},
		{[]string{"append", "conv/1", "x", "--attribute", "x"}, exit.Usage, "KEY=VALUE"},
		{[]string{"append", "conv/1", "x", "--client-time", "now"}, exit.Usage, `--client-time must be a time like 2006-01-02T15:04:05.123456789Z, of nanoseconds at the finest; it is "now"`},
		{[]string{"append", "conv/1", "x", "--client-time", "2026-01-02T03:04:05.1234567890Z"}, exit.Usage, "nanoseconds at the finest"},
		{[]string{"ack", "conv/1", "--reader", "r"}, exit.Usage, "--delivered, --read or --floor"},
		{[]string{"cursors", "--reader", "r", "--count"}, exit.Usage, "need --timeline"},
		{[]string{"dev", "--nodes", "0"}, exit.Usage, "--nodes must be 1 to 99"},
		{[]string{"dev", "--chat", "--secure", "--jwt-issuer", "me"}, exit.Usage, "do not go with --chat"},
		{[]string{"dev", "--jwt-issuer", "me"}, exit.Usage, "the --jwt flags need --secure"},
		{[]string{"dev", "--origins", "http://localhost:5173"}, exit.Usage, "--origins needs --gateways"},
		{[]string{"recover", "--data-dir", "x"}, exit.Usage, "--peers"},
		{[]string{"import", "x", "--in-flight", "-5"}, exit.Usage, "--in-flight must be 1 to"},
		{[]string{"status", "--endpoints", "localhost"}, exit.Usage, "--endpoints must be HOST:PORT"},
		{[]string{"status", "--endpoints", "localhost:99999"}, exit.Usage, "--endpoints must be HOST:PORT"},
		{[]string{"status", "--endpoints", ""}, exit.Usage, "--endpoints must"},
		{[]string{"status", "--endpoints", "http://a:7400/"}, exit.Usage, `"http://a:7400/" is not: write a:7400`},
		{[]string{"serve", "--join", "a"}, exit.Usage, `--join must be HOST:PORT,…; "a" is not`},
		{[]string{"update", "conv/1", "--set", "k=1", "--set", "k=2"}, exit.Usage, `--set gives "k" twice`},
		{[]string{"tail", "conv/1", "--after", "x"}, exit.Usage, `--after must be a SeqId, or SEQID@DIGEST: "x" is not a whole number from 0`},
		{[]string{"sync", "room=abc"}, exit.Usage, `"room=abc" must end in =SEQID`},
		{[]string{"completion", "nonsense"}, exit.Usage, "nonsense"},
		{[]string{"help", "nonsense"}, exit.Usage, "nonsense"},
		{[]string{"append", "conv/1", "x", "--endpoints", down, "--timeout", "1s"}, exit.Failed, "last attempt: " + down + ": not connected"},
		{[]string{"send", "conv/1", "x"}, exit.Usage, "did you mean append"},
	} {
		var out, errs bytes.Buffer
		status := Run(context.Background(), test.args, Streams{In: strings.NewReader(""), Out: &out, Err: &errs}, "test")
		if status != test.status || !strings.Contains(errs.String(), test.say) || out.Len() > 0 {
			t.Errorf("%v: status %d\n%s%s", test.args, status, out.String(), errs.String())
		}
	}
}

// An error names the flag that was given, or the API's field for an argument.
func TestErrorsSpeakOfFlags(t *testing.T) {
	t.Parallel()
	cmd := &cobra.Command{}
	for _, flag := range []string{"message-id", "read", "seq", "max-age", "sender"} {
		cmd.Flags().String(flag, "", "")
	}
	if err := cmd.ParseFlags([]string{"--message-id", "", "--read", "", "--seq", "", "--max-age", ""}); err != nil {
		t.Fatal(err)
	}
	for field, want := range map[string]string{
		"message_id": "--message-id", "read_seq_id": "--read", "seq_id": "--seq", "policy.max_age": "--max-age", "sender": "sender", "timeline": "timeline",
	} {
		err := fmt.Errorf("Call: %w (once)", tidemark.Invalid(field, "is wrong"))
		if got := errorText(cmd, err); got != "Call: "+want+" is wrong (once)" {
			t.Errorf("%s: %s", field, got)
		}
	}
}

// Cobra does not export the names of the annotations for flag groups.
func TestFlagsThatBelongTogether(t *testing.T) {
	t.Parallel()
	for want, args := range map[string][]string{
		"--seq or --message-id must be given":    {"get", "conv/1"},
		"--from and --newest exclude each other": {"read", "conv/1", "--from", "1", "--newest"},
		"--reader must be given":                 {"ack", "conv/1", "--read", "1"},
	} {
		var out, errs bytes.Buffer
		status := Run(t.Context(), args, Streams{Out: &out, Err: &errs}, "test")
		if status != exit.Usage || !strings.Contains(errs.String(), want) {
			t.Errorf("%v: status %d, %s; want %q", args, status, errs.String(), want)
		}
	}
}

// Ctrl-C is the documented end of a tail, not an error.
func TestInterrupted(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	terminal, keys := io.Pipe()
	defer keys.Close()
	for _, args := range [][]string{{"tail", "conv/1"}, {"changes", "--follow"}, {"read", "conv/1"}, {"append", "conv/1"}, {"import", "-"}} {
		var out, errs bytes.Buffer
		status := Run(ctx, append(args, "--endpoints", hangingUp(t)), Streams{In: terminal, Out: &out, Err: &errs}, "test")
		if status != exit.Interrupted || !strings.HasPrefix(errs.String(), "tidemark: interrupted") || strings.HasSuffix(errs.String(), "context canceled\n") {
			t.Errorf("%v: status %d: %s", args, status, errs.String())
		}
	}
}

// Output that cannot be written does not count as a full disk of a node.
func TestOutputThatFails(t *testing.T) {
	t.Parallel()
	full, err := os.OpenFile("/dev/full", os.O_WRONLY, 0)
	if err != nil {
		t.Skip(err)
	}
	defer full.Close()
	var errs bytes.Buffer
	if status := Run(t.Context(), []string{"version"}, Streams{Out: full, Err: &errs}, "test"); status != exit.Failed || !strings.Contains(errs.String(), "output is incomplete") {
		t.Errorf("status %d: %s", status, errs.String())
	}
}

func TestVersion(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{{"--version"}, {"-v"}} {
		var out bytes.Buffer
		if status := Run(t.Context(), args, Streams{Out: &out, Err: &out}, "v1.2.3"); status != exit.OK || out.String() != "tidemark v1.2.3\n" {
			t.Errorf("%v: status %d: %s", args, status, out.String())
		}
	}
	var out bytes.Buffer
	if status := Run(context.Background(), []string{"version", "-o", "jsonl"}, Streams{Out: &out, Err: &out}, "v1.2.3"); status != exit.OK || !strings.Contains(out.String(), `"version":"v1.2.3"`) {
		t.Errorf("status %d: %s", status, out.String())
	}
}

func TestCompletion(t *testing.T) {
	t.Parallel()
	for _, shell := range []string{"bash", "zsh", "fish", "powershell"} {
		var out bytes.Buffer
		if status := Run(context.Background(), []string{"completion", shell}, Streams{Out: &out, Err: &out}, "test"); status != exit.OK || !strings.Contains(out.String(), "tidemark") {
			t.Errorf("%s: status %d", shell, status)
		}
	}
}
