package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/rpc/tidemarkv1"
)

var at = time.Date(2026, 1, 2, 3, 4, 5, 678_000_000, time.UTC)

// printed returns what f prints in the format.
func printed(t *testing.T, format string, f func(*app) error) string {
	t.Helper()
	var out bytes.Buffer
	a := &app{Streams: Streams{Out: &out}, global: globalFlags{output: format}}
	if err := f(a); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestCursorsAreShown(t *testing.T) {
	t.Parallel()
	print := func(a *app) error {
		return printCursors(a, []client.Cursor{
			{Timeline: "conv/1", Reader: "bob", Delivered: 3, Read: 2, Floor: 2, Last: 5, UpdatedTime: at, Unread: 1, UnreadKnown: true},
			{Timeline: "conv/\x1b[2J", Reader: "eve", Last: 5},
		})
	}
	for format, want := range map[string]string{
		outputTable: `TIMELINE      READER  DELIVERED  READ  FLOOR  LAST  UNREAD  UPDATED
conv/1        bob     3          2     2      5     1       2026-01-02T03:04:05.678Z
conv/\x1b[2J  eve     0          0     0      5             -
`,
		outputJSONLines: `{"timeline":"conv/1","reader":"bob","delivered_seq_id":"3","read_seq_id":"2","last_seq_id":"5","floor_seq_id":"2","unread":"1","updated_at":"2026-01-02T03:04:05.678Z"}
{"timeline":"conv/\u001b[2J","reader":"eve","delivered_seq_id":"0","read_seq_id":"0","last_seq_id":"5"}
`,
		outputJSON: `[
  {
    "timeline": "conv/1",
    "reader": "bob",
    "delivered_seq_id": "3",
    "read_seq_id": "2",
    "last_seq_id": "5",
    "floor_seq_id": "2",
    "unread": "1",
    "updated_at": "2026-01-02T03:04:05.678Z"
  },
  {
    "timeline": "conv/\u001b[2J",
    "reader": "eve",
    "delivered_seq_id": "0",
    "read_seq_id": "0",
    "last_seq_id": "5"
  }
]
`,
	} {
		if got := printed(t, format, print); got != want {
			t.Errorf("%s:\n%s\nwant\n%s", format, got, want)
		}
	}
}

func TestTimelinesAreShown(t *testing.T) {
	t.Parallel()
	print := func(a *app) error {
		return printTimelines(a, []client.Timeline{{
			ID: "conv/1", First: 1, Last: 2, Count: 2, Bytes: 1536, CreatedTime: at, LastTime: at, Digest: tidemark.Digest{0: 0xab},
		}})
	}
	for format, want := range map[string]string{
		outputTable: `TIMELINE  FIRST  LAST  COUNT  BYTES    LAST TIME                 DIGEST
conv/1    1      2     2      1.5 KiB  2026-01-02T03:04:05.678Z  ab000000000000000000000000000000
`,
		outputJSONLines: `{"timeline":"conv/1","first_seq_id":"1","last_seq_id":"2","count":"2","bytes":"1536",` +
			`"created_at":"2026-01-02T03:04:05.678Z","last_server_time":"2026-01-02T03:04:05.678Z","digest":"ab000000000000000000000000000000"}` + "\n",
	} {
		if got := printed(t, format, print); got != want {
			t.Errorf("%s:\n%s\nwant\n%s", format, got, want)
		}
	}
	none := func(a *app) error { return printTimelines(a, nil) }
	if got := printed(t, outputJSON, none); got != "[]\n" {
		t.Errorf("no timelines: %s", got)
	}
}

func TestMessagesAreStreamed(t *testing.T) {
	t.Parallel()
	messages := []client.Message{
		{Draft: client.Draft{Timeline: "conv/1", ID: "m1", Sender: "alice", Type: "text", Payload: []byte("a\nb")}, SeqID: 1, ServerTime: at},
		{Draft: client.Draft{Timeline: "conv/1", ID: "m2", Payload: []byte{0xff}}, SeqID: 2, ServerTime: at},
	}
	stream := func(n int) func(*app) error {
		return func(a *app) error {
			p := newMessagePrinter(a)
			for i := range messages[:n] {
				if err := p.print(&messages[i]); err != nil {
					return err
				}
			}
			return p.close()
		}
	}
	if got, want := printed(t, outputTable, stream(2)), `SEQ  SERVER TIME               SENDER  TYPE  MESSAGE ID  PAYLOAD
1    2026-01-02T03:04:05.678Z  alice   text  m1          a\nb
2    2026-01-02T03:04:05.678Z                m2          (1 bytes)
`; got != want {
		t.Errorf("table:\n%s\nwant\n%s", got, want)
	}
	if got := printed(t, outputJSONLines, stream(2)); strings.Count(got, "\n") != 2 || !strings.Contains(got, `"payload":"/w=="`) {
		t.Errorf("jsonl:\n%s", got)
	}
	for n, want := range []string{"[]\n", "[\n{\n", "}\n,\n{\n"} {
		if got := printed(t, outputJSON, stream(n)); !strings.Contains(got, want) {
			t.Errorf("json of %d messages:\n%s", n, got)
		}
	}
}

func TestByteText(t *testing.T) {
	t.Parallel()
	for n, want := range map[uint64]string{0: "0 B", 1023: "1023 B", 1024: "1.0 KiB", 1 << 40: "1.0 TiB", 1<<64 - 1: "16.0 EiB"} {
		if got := byteText(n); got != want {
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
		{[]string{"read", "conv/1", "--reader", "bob"}, exit.Usage, "--reader needs --ack-delivered or --ack-read"},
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

func TestMembersAreShown(t *testing.T) {
	t.Parallel()
	members := []*tidemarkv1.Member{{NodeId: "n1"}, {NodeId: "n2"}}
	print := func(a *app) error { return printMembers(a, members) }
	if lines := strings.Split(printed(t, outputJSONLines, print), "\n"); len(lines) != 3 || !strings.HasPrefix(lines[1], `{"node_id":"n2"`) {
		t.Errorf("not one member a line: %q", lines)
	}
	if whole := printed(t, outputJSON, print); !strings.HasPrefix(whole, "{\n  \"members\": [") {
		t.Errorf("got %s", whole)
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

// The members are those that the leader knows, whichever node answers first.
func TestStatusShowsTheMembersThatTheLeaderKnows(t *testing.T) {
	t.Parallel()
	member := func(address string) []*tidemarkv1.Member {
		return []*tidemarkv1.Member{{NodeId: "n1", RaftAddress: address}}
	}
	replies := []*tidemarkv1.StatusResponse{
		{NodeId: "n1", Term: 9, Members: member("alone:1")},
		{NodeId: "n2", Term: 5, LeaderId: "n2", Members: member("leader:1")},
		{NodeId: "n3", Term: 4, LeaderId: "n3", Members: member("cut-off:1")},
		{NodeId: "n4", Term: 5, LeaderId: "n2", Members: member("follower:1")},
	}
	for range replies {
		replies = append(replies[1:], replies[0])
		if text := printed(t, outputTable, func(a *app) error { return printStatus(a, replies) }); !strings.Contains(text, "leader:1") {
			t.Errorf("the members are not those of the leader:\n%s", text)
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

// A table says why there is no payload.
func TestWhatBecameOfContent(t *testing.T) {
	t.Parallel()
	source, text := &tidemark.Source{Timeline: "conv/1", SeqID: 3, Gone: true}, client.Draft{Payload: []byte("hello")}
	for want, m := range map[string]client.Message{
		"hello":                                  {Draft: text},
		"(gone)":                                 {Source: source},
		"(redacted)":                             {Revision: &tidemark.Revision{Redacted: true}},
		"(edits 3) hello":                        {Draft: text, Revises: &tidemark.Revises{SeqID: 3}},
		"(redacts 3)":                            {Revises: &tidemark.Revises{SeqID: 3, Redacted: true}},
		"(edited 3, which is gone)":              {Revises: &tidemark.Revises{SeqID: 3, Gone: true}},
		"(edited 3, which has a newer revision)": {Revises: &tidemark.Revises{SeqID: 3, Superseded: true}},
	} {
		if got := contentText(&m); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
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

// The status reports each clock that is wrong by more than half a second.
func TestWrongClocksAreShown(t *testing.T) {
	t.Parallel()
	member := func(id string, offset, within time.Duration) *tidemarkv1.Member {
		return &tidemarkv1.Member{NodeId: id, ClockOffset: durationpb.New(offset), ClockError: durationpb.New(within)}
	}
	got := printed(t, outputTable, func(a *app) error {
		return printStatus(a, []*tidemarkv1.StatusResponse{{NodeId: "n1", RetentionHeldReason: "they differ", Members: []*tidemarkv1.Member{
			member("n1", 500*time.Millisecond, 0), member("n2", -501*time.Millisecond, 200*time.Microsecond), member("n3", 240*time.Hour+time.Millisecond, time.Millisecond),
		}}})
	})
	for _, want := range []string{
		"+500.0ms ±0.0ms\n", "-501.0ms ±0.2ms\n", "+240h0m0s ±1.0ms\n", "The clock of n2 is wrong by -501.0ms: ", "The clock of n3 is wrong by +240h0m0s: ",
		"Retention by age is held back: they differ\n",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("the status lacks %q:\n%s", want, got)
		}
	}
	if strings.Contains(got, "clock of n1") {
		t.Errorf("the clock of n1 is right enough:\n%s", got)
	}
}
