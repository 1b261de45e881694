package cli

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"tidemark/cmd/tidemark/internal/exit"
)

// commandRange is the range of a flag of a command that ends by itself.
type commandRange struct {
	// line has the words NAME, DIR and FILE for what the test has prepared.
	line, flag string
	ends
	// atLeast and atMost are parts of the error that the data causes at that end. Empty means success.
	atLeast, atMost string
}

var (
	milliseconds = ends{"-1ms", "1ms", longestDuration, beyondDurations}
	lifetimes    = ends{"0s", "1h", longestDuration, beyondDurations}
	keyTimes     = ends{"-1ns", "0s", "175200h", "175200h1s"}
	pageBytes    = ends{"-1", "0", "4194304", "4194305"}
)

const local = " --consistency local"

// NAME is a timeline with one message.
var commandRanges = []commandRange{
	{"ack NAME --reader r", "delivered", seqIDs, "", "beyond the last"},
	{"ack NAME --reader r", "floor", seqIDs, "", "beyond the next"},
	{"ack NAME --reader r", "read", seqIDs, "", "beyond the last"},
	{"append NAME x", "expected-last-seq-id", counts, "the last sequence id is 1", "the last sequence id is 1"},
	{"backup DIR/backup", "part-size", ends{"5242879", "5MiB", "5GiB", "5368709121"}, "", ""},
	{"backup DIR/backup", "every", ends{"999ms", "1s", "366d", "366d1s"}, "", ""},
	{"backup file://DIR/backups/", "full-every", positiveDurations, "", ""},
	{"backup file://DIR/backups/ --full-every 1h", "keep-for", positiveDurations, "", ""},
	{"archive collect --yes", "grace", ends{"-1ns", "0s", longestDuration, beyondDurations}, "", ""},
	{"cert ca --cluster test --dir DIR/new", "lifetime", lifetimes, "", ""},
	{"cert client NAME --dir DIR", "lifetime", lifetimes, "", ""},
	{"cert node NAME --host example.com --dir DIR", "lifetime", lifetimes, "", ""},
	{"cert server NAME --host example.com --dir DIR", "lifetime", lifetimes, "", ""},
	{"changes", "limit", counts, "", ""},
	{"cursors NAME" + local, "max-staleness", durations, "", ""},
	{"cursors NAME", "read-at-least", unsigned, "", ""},
	{"dialog NAME --user nobody", "mute-for", ends{"0s", "1ns", "100y", "100y1s"}, "no dialog", "no dialog"},
	{"dialog NAME --user nobody --read-tag a", "up-to", seqIDs, "no dialog", "no dialog"},
	{"dialog NAME --user nobody", "read-main", seqIDs, "no dialog", "no dialog"},
	{"dialogs bob", "limit", counts, "", ""},
	{"threads bob", "limit", counts, "", ""},
	{"threads bob" + local, "max-staleness", durations, "", ""},
	{"blocks bob" + local, "max-staleness", durations, "", ""},
	{"dialogs bob" + local, "max-staleness", durations, "", ""},
	{"explain NAME", "seq", seqIDs, "", "does not exist"},
	{"get NAME 1" + local, "max-staleness", durations, "", ""},
	{"get NAME", "seq", seqIDs, "", "does not exist"},
	{"import FILE", "in-flight", ends{"0", "1", "65536", "65537"}, "", ""},
	{"policy list" + local, "max-staleness", durations, "", ""},
	{"policy set NAME/", "archive-after", milliseconds, "", ""},
	{"policy set NAME/", "compact-revisions-after", milliseconds, "", ""},
	{"policy set NAME/", "cursor-max-idle", milliseconds, "", ""},
	{"policy set NAME/ --archive-after 1h", "keep-hot", unsigned, "", ""},
	{"policy set NAME/ --acked-by-all", "keep-at-least", unsigned, "", ""},
	{"policy set NAME/", "max-age", milliseconds, "", ""},
	{"policy set NAME/", "max-bytes", seqIDs, "", ""},
	{"policy set NAME/", "max-messages", seqIDs, "", ""},
	{"read NAME --reader r", "ack-delivered", seqIDs, "", "beyond the last"},
	{"read NAME --reader r", "ack-read", seqIDs, "", "beyond the last"},
	{"participants NAME --add bob", "expected-version", unsigned, "", "the version is 0"},
	{"participants NAME --add bob", "channel-above", ends{"-1", "0", "10000", "10001"}, "", ""},
	{"participants NAME --add bob", "reactions-per-user", ends{"-1", "0", "32", "33"}, "", ""},
	{"participants NAME" + local, "max-staleness", durations, "", ""},
	{"read NAME", "after", unsigned, "", ""},
	{"read NAME", "before", seqIDs, "", ""},
	{"read NAME", "from", seqIDs, "", ""},
	{"read NAME", "limit", ends{"0", "1", "1000", "1001"}, "", ""},
	{"read NAME", "max-bytes", pageBytes, "", ""},
	{"read NAME" + local, "max-staleness", durations, "", ""},
	{"read NAME", "timeout", ends{"0s", "1ns", longestDuration, beyondDurations}, "deadline", ""},
	{"read NAME", "to", seqIDs, "", ""},
	{"recipients NAME --add inbox", "expected-version", counts, "", "the version is 0"},
	{"recipients NAME" + local, "max-staleness", durations, "", ""},
	{"redact NAME 1", "expected-revision", counts, "", "revision"},
	{"redact NAME", "seq", seqIDs, "", "does not exist"},
	{"revise NAME 1 new", "expected-revision", counts, "", "revision"},
	{"revise NAME new", "seq", seqIDs, "", "does not exist"},
	{"sync NAME", "limit", ends{"-1", "0", "1000", "1001"}, "", ""},
	{"sync NAME", "max-bytes", pageBytes, "", ""},
	{"sync NAME" + local, "max-staleness", durations, "", ""},
	{"tail NAME --limit 1", "from", unsigned, "", "it ends at 1"},
	{"tail NAME --from 1", "limit", counts, "", ""},
	{"tags NAME --tag a" + local, "max-staleness", durations, "", ""},
	{"timelines" + local, "max-staleness", durations, "", ""},
	{"timelines --sort bytes", "top", ends{"0", "1", "1000", "1001"}, "", ""},
	{"top", "limit", ends{"0", "1", "500", "501"}, "", ""},
	{"trim NAME", "first", seqIDs, "", "limit is 1 to 2"},
	{"trim NAME", "keep", unsigned, "", ""},
	{"unread bob" + local, "max-staleness", durations, "", ""},
	{"update NAME", "lifetime", ends{"-1s", "0s", "100y", "100y1s"}, "", ""},
	{"update NAME", "timer", ends{"-1s", "0s", "100y", "100y1s"}, "", ""},
	{"append NAME x", "timer", ends{"-1s", "0s", "100y", "100y1s"}, "", ""},
	{"verify NAME" + local, "max-staleness", durations, "", ""},
}

// check runs the command with the four values. prepare, if not nil, completes the line for each run.
func (r commandRange) check(t *testing.T, prepare func(line string) string, more ...string) {
	t.Helper()
	if prepare == nil {
		prepare = func(line string) string { return line }
	}
	ctx, cancel := context.WithTimeout(t.Context(), hangTimeout)
	defer cancel()
	for value, want := range map[string]string{r.least: r.atLeast, r.most: r.atMost} {
		line := prepare(r.line+" "+strings.Join(more, " ")) + " --" + r.flag + "=" + value
		got := runUntilItFollows(ctx, line)
		if (got.status == exit.OK) != (want == "") || !strings.Contains(got.err, want) {
			t.Errorf("%s: status %d, %q; want the error %q", line, got.status, got.err, want)
		}
	}
	line := prepare(r.line + " " + strings.Join(more, " "))
	refuses(t, ctx, line, r.flag, r.below)
	refuses(t, ctx, line, r.flag, r.above)
}

// runUntilItFollows interrupts a tail when it has printed a message.
func runUntilItFollows(ctx context.Context, line string) outcome {
	if !strings.HasPrefix(line, "tail ") {
		return runLine(ctx, line)
	}
	ctx, interrupt := context.WithCancel(ctx)
	defer interrupt()
	out := &awaitingWriter{text: "hello", seen: interrupt}
	var errs lockedBuffer
	status := Run(ctx, strings.Fields(line), Streams{Out: out, Err: &errs}, "test")
	if status == exit.Interrupted {
		status = exit.OK
	}
	return outcome{status, out.String(), errs.String()}
}

type awaitingWriter struct {
	lockedBuffer
	text string
	seen func()
}

func (w *awaitingWriter) Write(p []byte) (int, error) {
	n, err := w.lockedBuffer.Write(p)
	if strings.Contains(w.String(), w.text) {
		w.seen()
	}
	return n, err
}

func TestCommandsAtBothEndsOfEachRange(t *testing.T) {
	t.Parallel()
	s := shellOfArchive(t)
	file := s.file(`{"timeline":"imported","message_id":"m","payload":"eA=="}` + "\n")
	runs := 0
	prepare := func(line string) string {
		runs++
		name, dir := fmt.Sprint("name", runs), t.TempDir()
		s.want(0, "append "+name+" hello")
		if strings.Contains(line, "DIR") {
			s.want(0, "cert ca --cluster test --dir "+dir)
		}
		return strings.NewReplacer("NAME", name, "DIR", dir, "FILE", file).Replace(line)
	}
	for _, r := range commandRanges {
		r.check(t, prepare, "--endpoints", s.endpoint, "--timeout", "1m")
	}
}

// NAME is a key.
var keyRanges = []commandRange{
	{"key create new-NAME --principal alice", "lifetime", keyTimes, "", ""},
	{"key rotate NAME", "lifetime", keyTimes, "", ""},
	{"key rotate NAME", "overlap", keyTimes, "", ""},
}

func TestKeysAtBothEndsOfEachRange(t *testing.T) {
	t.Parallel()
	args, address, _ := serveAlone(t, "--first-admin=admin")
	node, admin := tlsFlags(t)
	admin = append(admin, "--endpoints", address, "--timeout", "1m")
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan outcome, 1)
	go func() { ended <- runLine(ctx, "", append(args, node...)...) }()
	defer func() { <-ended }()
	defer stop()
	runs := 0
	prepare := func(line string) string {
		runs++
		name := fmt.Sprint("key", runs)
		if got := runLine(ctx, "key create --principal alice "+name, admin...); got.status != exit.OK {
			t.Fatal(got.err)
		}
		return strings.ReplaceAll(line, "NAME", name)
	}
	for _, r := range keyRanges {
		r.check(t, prepare, admin...)
	}
}

var toIndexRange = commandRange{
	"restore FILE --data-dir DIR --node-id n1 --initial-cluster n1=127.0.0.1:1", "to-index", unsigned, "", "index",
}

func TestRestoreAtBothEndsOfItsRange(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	file := filepath.Join(t.TempDir(), "full.tmb")
	s.want(0, "append conv/1 hello")
	s.want(0, "backup "+file)
	toIndexRange.check(t, func(line string) string {
		return strings.NewReplacer("FILE", file, "DIR", t.TempDir()).Replace(line)
	})
}
