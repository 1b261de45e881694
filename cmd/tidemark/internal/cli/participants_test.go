package cli

import (
	"strings"
	"testing"
)

func TestParticipantsCommand(t *testing.T) {
	t.Parallel()
	s := shellOfNode(t)
	s.quiet("append conv/1 before --sender alice")
	s.quiet("participants conv/1 --add alice --role moderator --history all -o json", `"version": "1"`)
	s.quiet("participants conv/1 --add bob --add carol --message joined")
	s.quiet("participants conv/2 --add bob --private-read-marks -o json", `"private_read_marks": true`)
	s.quiet("participants conv/1 --remove carol -o json", `"count": "2"`)
	s.quiet("participants conv/1 -o jsonl", `"user":"alice","role":"moderator","first_seq_id":"1"`,
		`"user":"bob","role":"writer","first_seq_id":"2"`)
	s.quiet("participants --user bob", "conv/1", "conv/2")
	s.quiet("explain conv/1 1 --user bob", "joined later, at #2")
	s.quiet("explain conv/1 2 --user carol -o json", `"reach": "removed"`)
	s.quiet("cursors conv/1 -o json", `"from_seq_id": "2"`)
	for line, cause := range map[string]string{
		"participants": "TIMELINE",
		"participants conv/1 --add bob --role boss":    "reader, writer or moderator",
		"participants conv/1 --add bob --history some": "all or none",
		"participants conv/1 --role reader":            "--add",
		"participants conv/1 --add bob --remove bob":   "twice",
	} {
		if got := s.run(line); got.status == 0 || !strings.Contains(got.err, cause) {
			t.Errorf("%s: got %+v, want the cause %q", line, got, cause)
		}
	}

	s.interactive = true
	s.in = strings.NewReader("n\n")
	s.want(1, "erase-user alice", "nothing was changed")
	s.want(0, "erase-user alice --yes -o json", `"messages": "1"`, `"participations": "1"`)
	s.want(0, "erase-user alice --yes -o json", `"messages": "0"`)
}
