package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"tidemark/cmd/tidemark/internal/cli/kit/kittest"
	"tidemark/cmd/tidemark/internal/exit"
)

func (s *shell) appendMessages(timeline string, n int) {
	s.t.Helper()
	for i := range n {
		s.quiet(fmt.Sprintf("append %s text-%d --message-id m%[2]d", timeline, i+1))
	}
}

// readerFunc is a person who does something before answering.
type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

func TestTrimAsksBeforeItEmptiesATimeline(t *testing.T) {
	t.Parallel()
	script := shellOfNode(t)
	person := &shell{t: t, endpoint: script.endpoint, interactive: true}
	count := func(want int) {
		t.Helper()
		script.quiet("timelines c -o jsonl", fmt.Sprintf(`"count":"%d"`, want))
	}
	script.appendMessages("c", 4)
	script.quiet("revise c 4 edited")
	person.quiet("trim c --keep 3")
	person.quiet("trim c --first 3")
	for _, answer := range []string{"", "\n", "n\n", "maybe\n"} {
		for _, flag := range []string{"--keep 0", "--first 5", "--first 6"} {
			person.in = strings.NewReader(answer)
			person.want(exit.Failed, "trim c "+flag, "removes 2 messages", "nothing was changed")
		}
	}
	count(2)

	person.in = readerFunc(func(p []byte) (int, error) {
		script.quiet("append c meanwhile")
		return copy(p, "y\n"), io.EOF
	})
	person.want(exit.OK, "trim c --keep 0", "removes 2 messages")
	script.quiet("read c", "meanwhile")
	count(1)

	person.quiet("trim c --keep 0 --yes")
	count(0)
	script.appendMessages("c", 1)
	script.quiet("trim c --keep 0")
	count(0)
}

func TestSpellingsOfSeqIDsAndTimelines(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.appendMessages("c", 5)
	for _, pair := range [][2]string{
		{"get c 2", "get c --seq 2"},
		{"read c --after 3", "read c --from 4"},
		{"read c --from-time 2024-03-05", "read c"},
		{"tail c --from 4 --until-caught-up", "tail c --after 3 --until-caught-up"},
	} {
		if got, want := s.quiet(pair[0]).out, s.quiet(pair[1], "text-").out; got != want {
			t.Errorf("%s prints\n%s\nand %s prints\n%s", pair[0], got, pair[1], want)
		}
	}
	s.quiet("read c --limit 2", "continue with --from 3")
	s.quiet("read c --newest --limit 2", "continue with --before 4")
	s.quiet("read c --from 3 --backward --limit 2", "continue with --before 2")
	s.quiet("explain c 2", "m2")
	s.quiet("revise c --seq 1 new")
	s.quiet("get c 1", "new")
	s.quiet("redact c --seq 2")
	s.quiet("get c 2", "(redacted)")

	if got := s.quiet("ack c --reader bob --read 1", "bob"); strings.Contains(got.out, "UNREAD") {
		t.Errorf("ack prints a column that it has no values for:\n%s", got.out)
	}
	s.quiet("cursors c", "bob")
	s.quiet("cursors --reader bob c", "UNREAD")
	if got := s.want(exit.Failed, "ack nosuch --reader bob --read 1", "nosuch"); strings.Contains(got.err, "others") {
		t.Errorf("there are no other timelines: %s", got.err)
	}
	s.want(exit.Failed, "ack c nosuch --reader bob --read 1", "1 timeline failed")
}

func TestPrefixesThatMatchNothing(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.appendMessages("conv/1", 1)
	s.quiet("policy set conv/ --max-age 30d --max-bytes 1GiB --first-limit", "720h", "1073741824", "matches 1 timeline now")
	s.want(exit.Usage, "policy set conv/* --max-age 1s", "no wildcards", `"conv/"`)
	if got := s.quiet("policy list", "conv/"); strings.Contains(got.out, "*") {
		t.Errorf("the policy was set:\n%s", got.out)
	}
	s.want(exit.OK, "policy remove nosuch/", `"nosuch/" has no policy`)
	s.quiet("policy remove conv/")
	for _, line := range []string{
		"timelines --prefix conv/*", "tail conv/* --until-caught-up", "export --prefix conv/*",
		"changes --prefix conv/*",
	} {
		s.want(exit.OK, line, "no wildcards")
	}
	s.want(exit.Failed, "read conv/*", "no wildcards")

	// A star is an ordinary character of an id.
	s.want(exit.OK, "append star/* hi")
	s.quiet("timelines --prefix star/*", "star/*")
	s.quiet("policy set star/* --partial --max-age 1d", "matches 1 timeline now")
}

func TestArgumentOfExportIsAFile(t *testing.T) {
	t.Chdir(t.TempDir())
	s := shellOfNode(t)
	s.appendMessages("general", 1)
	s.want(exit.OK, "export general", "--prefix general")
	s.want(exit.Failed, "export conv/1", "directory does not exist", "--prefix")
	s.want(exit.OK, "export out.csv", "one JSON object per line")
	if got := s.want(exit.OK, "export "+filepath.Join(".", "out.jsonl.gz")); strings.Contains(got.err, "warning") {
		t.Errorf("an ordinary name gets a warning: %s", got.err)
	}
}

func TestJSONHasNoRawControlCharacters(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	const controls = "\x7f\u009b\u202e\u2066\u200b\ufeff\U000e0041"
	const text = "Grüße 👩\u200d💻 " + controls
	s.run("append c", text, "--sender", "\u202eann")
	for _, line := range []string{"get c 1 -o json", "read c -o jsonl", "tail c --until-caught-up -o json", "export"} {
		out := s.want(exit.OK, line, "Grüße 👩\u200d💻").out
		var message struct{ Body string }
		err := json.Unmarshal([]byte(out), &message)
		if err != nil || message.Body != text || strings.ContainsAny(out, controls) {
			t.Errorf("%s prints %q: %v", line, out, err)
		}
	}
}

func TestImportOfSavedFiles(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	const line = `{"timeline":"c","message_id":"m1","body":"Grüße 😀"}` + "\n"
	s.quiet("import "+s.file(line), "1 messages, 0 of them")
	s.quiet("import "+s.file(kittest.AsPowerShell(line)), "1 messages, 1 of them")
	s.quiet("import "+s.file("\ufeff"+line), "1 messages, 1 of them")
	s.want(exit.Failed, "import "+s.file(line+"\ufeff"+line), "line 2: is not JSON")
	s.want(exit.Failed, "import "+s.file(strings.ReplaceAll(line+line, "\n", "\r")), "line 1: is not JSON")
	s.in = strings.NewReader(kittest.AsPowerShell(line))
	s.quiet("import -", "1 messages, 1 of them")

	// A payload is bytes.
	s.in = strings.NewReader("\xff\xfea\x00")
	s.quiet("append c")
	s.quiet("get c 2 -o jsonl", `"payload":"//5hAA=="`)
}

func TestImportOfTimes(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	importOf := func(field, at string) string {
		return "import " + s.file(fmt.Sprintf(`{"timeline":"c","message_id":%q,%q:%[1]q}`, at, field))
	}
	s.quiet(importOf("server_time", "2024-03-05T10:15:30Z"))
	s.quiet("get c 1 -o jsonl", `"server_time":"2024-03-05T10:15:30Z"`)
	s.quiet(importOf("client_time", "2024-03-05T10:15:30-23:59"))
	for at, want := range map[string]string{
		"2024-03-05T10:15:30+24:00":       "offset of its zone",
		"2024-03-05T10:15:30+02:60":       "offset of its zone",
		"2024-03-05T10:15:30":             "zone is missing",
		"2024-03-05T10:15:30,1234567891Z": "nanoseconds at the finest",
	} {
		s.want(exit.Failed, importOf("client_time", at), want)
		s.want(exit.Usage, "append c x --client-time "+at, want)
	}
}

func TestImportAfterARejectedLine(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	for timeline, inFlight := range map[string]int{"one": 1, "many": 8} {
		s.appendMessages(timeline, 1)
		var lines strings.Builder
		for i := range 50 {
			fmt.Fprintf(&lines, `{"timeline":%q,"message_id":"m%d","body":"other"}`+"\n", timeline, i+1)
		}
		got := s.want(exit.Failed, fmt.Sprintf("import %s --in-flight %d", s.file(lines.String()), inFlight), "line 1:")
		later := strings.Count(s.quiet("read "+timeline).out, "other")
		if later >= inFlight || later > 0 && !strings.Contains(got.err, fmt.Sprintf("%d of them are imported", later)) {
			t.Errorf("with %d in flight, %d later lines are imported: %s", inFlight, later, got.err)
		}
	}
}

func TestHistoryThatDoesNotFitNeverAdvisesATrim(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.appendMessages("live", 2)
	line := func(timeline string, seq int, more string) string {
		const format = `{"timeline":%q,"seq_id":%d,"server_time":"2024-03-05T10:15:30Z","message_id":"%[2]d"%s}` + "\n"
		return fmt.Sprintf(format, timeline, seq, more)
	}
	back := line("back", 5, "") + line("back", 6, "") + strings.Replace(line("back", 5, ""), `"5"`, `"7"`, 1)
	digest := strings.Repeat("ab", 16)
	for file, want := range map[string]string{
		line("live", 41, ""): "live has messages of its own, with the SeqIds 1 to 2, and seq_id must be dense: 3 to 40",
		line("live", 1, ""):  "the file has another message as 1",
		line("live", 41, `,"previous_digest":"`+digest+`"`):       "the export begins later",
		line("live", 41, `,"trimmed":true,"digest":"`+digest+`"`): "the export begins later",
		line("hole", 1, "") + line("hole", 3, ""):                 "2 is missing from the file",
		back: "5 follows 6",
	} {
		got := s.want(exit.Failed, "import --history "+s.file(file), want)
		if strings.Contains(got.err, "tidemark trim") || strings.Contains(got.err, "--keep ") {
			t.Errorf("the error advises a trim: %s", got.err)
		}
	}
	s.quiet("read live", "text-1", "text-2")
}
