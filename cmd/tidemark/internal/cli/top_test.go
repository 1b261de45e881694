package cli

import (
	"regexp"
	"testing"

	"tidemark/testbed/rpctest"
)

func TestTopSortsAndSaysWhatIsMissing(t *testing.T) {
	t.Parallel()
	c := rpctest.Start(t, 3, rpctest.Options{Raft: rpctest.SteadyLeader})
	gone := c.Followers()[0]
	s := &shell{t: t, endpoint: c.Leader().Address}
	gone.Stop()
	for _, line := range []string{"append read hi", "append written hi", "append written ho", "read read --consistency local"} {
		s.want(0, line)
	}
	for by, want := range map[string]string{"reads": `read +1 +1`, "writes": `written +0 +2`} {
		out := s.want(0, "top --limit 1 --sort "+by, "127.0.0.0/24", "1 read, 3 writes",
			"PARTIAL: the calls that "+gone.ID+" has served are missing: it does not answer.").out
		if !regexp.MustCompile(`TIME\n` + want + ` +\d+\.\d{3}s\n\nCALLER`).MatchString(out) {
			t.Errorf("by %s:\n%s", by, out)
		}
	}
	s.want(0, "top -o json", `"name": "written"`, `"node_id": "`+gone.ID+`"`)
	s.want(2, "top --sort bytes", "--sort must be reads, writes or time")
	s.want(2, "top --limit 501", "--limit must be 1 to 500")
}
