package cli

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/testbed/must"
)

var seqOfRow = regexp.MustCompile(`(?m)^\d+`)

// reads checks the SeqIds that a read of the timeline c prints.
func (s *shell) reads(want, flags string, more ...string) {
	s.t.Helper()
	got := s.run("read c "+flags, more...)
	if seqs := strings.Join(seqOfRow.FindAllString(got.out, -1), " "); got.status != exit.OK || seqs != want {
		s.t.Errorf("read c %s %q has [%s], want [%s]\n%s", flags, more, seqs, want, got.err)
	}
}

// shellOfTimes has five messages, whose server times are also their client times. The second and the third lie at the
// two ends of one millisecond.
func shellOfTimes(t *testing.T) *shell {
	s := shellOfNode(t)
	var lines strings.Builder
	for i, at := range []string{
		"04T23:59:59.999999999", "05T09:00:00.120000001", "05T09:00:00.120999999", "05T09:00:00.121", "06T00:00:00",
	} {
		fmt.Fprintf(&lines, `{"timeline":"c","message_id":"m%d","body":"x",`+
			`"server_time":"2024-03-%sZ","client_time":"2024-03-%[2]sZ"}`+"\n", i+1, at)
	}
	s.want(exit.OK, "import --keep-times "+s.file(lines.String()))
	return s
}

func TestShownTimeSelectsItsMessages(t *testing.T) {
	t.Parallel()
	s := shellOfTimes(t)
	s.quiet("get c 3", "2024-03-05T09:00:00.120Z")
	for _, c := range []struct{ shown, before, on, after string }{
		{"2024-03-05T09:00:00.120Z", "1", "2 3", "4 5"},
		{"2024-03-05 09:00:00.120 UTC", "1", "2 3", "4 5"},
		{"2024-03-05T10:00:00.12+01:00", "1", "2 3", "4 5"},
		{"2024-03-05T09:00:00.120000Z", "1", "2", "3 4 5"},
		{"2024-03-05T09:00:00.120999999Z", "1 2", "3", "4 5"},
		{"2024-03-05", "1", "2 3 4", "5"},
	} {
		for _, name := range []string{"time", "client-time"} {
			from, to := "--from-"+name+"="+c.shown, "--to-"+name+"="+c.shown
			s.reads(c.on+" "+c.after, "", from)
			s.reads(c.after, "--exclude-from", from)
			s.reads(c.before+" "+c.on, "", to)
			s.reads(c.before, "--exclude-to", to)
			s.reads(c.before+" "+c.on, "--backward", from)
			s.reads(c.before, "--backward --exclude-from", from)
			s.reads(c.on+" "+c.after, "--backward", to)
			s.reads(c.after, "--backward --exclude-to", to)
			for _, direction := range []string{"", "--backward "} {
				s.reads(c.on, direction, from, to)
				for _, excluded := range []string{"--exclude-from", "--exclude-to", "--exclude-from --exclude-to"} {
					s.reads("", direction+excluded, from, to)
				}
			}
		}
	}
	s.reads("1", "--to-time 2024-03-05T09:00:00Z")
	s.want(exit.Usage, "read c --from-client-time noon", "--from-client-time")
	if got := s.run("read c --to-client-time="); got.status == exit.OK {
		t.Errorf("an empty time is taken for no bound:\n%s", got.out)
	}
}

func TestReadAndReviseByMessageID(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.appendMessages("c", 7)
	s.reads("2 3 4", "--from-message-id m2 --to-message-id m4")
	s.reads("3", "--from-message-id m2 --to-message-id m4 --exclude-from --exclude-to")
	s.reads("3 2 1", "--from-message-id m4 --exclude-from --backward --all")
	s.reads("3 4 5", "--around-message-id m4 --limit 3")
	s.quiet("read c --around-message-id m4 --limit 3", "continue with --before 3", "continue with --from 6")
	s.quiet("read c --around-message-id m4 --limit 3 -o json", `"older_seq_id": "2"`)
	s.want(exit.Usage, "read c --around-message-id m4 --all")
	s.want(exit.Usage, "read c --to 3 --exclude-to", "--exclude-to needs")
	s.want(exit.Failed, "read c --from-message-id nosuch", "nosuch")

	s.quiet("revise c --target-message-id m5 edited")
	s.quiet("get c 5", "edited")
	s.quiet("redact c --target-message-id m6")
	s.quiet("redact c --target-message-id m7")
	s.reads("4 5", "--newest --limit 2 --without-redacted")
	for _, line := range []string{"1 --target-message-id m2", "--seq 1 --target-message-id m2"} {
		s.want(exit.Usage, "redact c "+line)
	}
	s.want(exit.Failed, "redact c --target-message-id 1", `"1"`)
	s.reads("1 2 3 4 5", "--messages-only --without-redacted")
}

func TestRestoreToAShownTimeHasItsMessage(t *testing.T) {
	t.Parallel()
	node := shellOfNode(t).endpoint
	full, increment := filepath.Join(t.TempDir(), "full.tmb"), filepath.Join(t.TempDir(), "increment.tmb")
	runOn(t, node, "", "append", "c", "first").document(t)
	runOn(t, node, "", "backup", full).document(t)
	runOn(t, node, "", "append", "c", "second").document(t)
	last := runOn(t, node, "", "backup", increment, "--after", full)
	shown := kit.CellText(must.Get(time.Parse(time.RFC3339, last.document(t)["time"].(string))))
	restored := runOn(t, node, "", restoreArgs(t, full, increment, "--to-time", shown)...)
	if got, want := restored.index(t, "parent_index"), last.index(t, "index"); got != want {
		t.Errorf("a restore to %s ends at index %d, want %d", shown, got, want)
	}
}
