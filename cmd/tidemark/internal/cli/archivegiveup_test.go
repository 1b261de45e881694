package cli

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/query"
	"tidemark/testbed/wait"
)

// withLostObject has ann write three messages each to conv/1 and conv/2, with references in inbox/bob. It loses the
// object with the first two of conv/1, and returns its name.
func (s archiveShell) withLostObject() string {
	for i := range 6 {
		s.want(0, fmt.Sprintf("append conv/%d text-%d --sender ann --to inbox/bob", 1+i/3, i))
	}
	s.want(0, "policy set conv/ --archive-after 1ms --keep-hot 1")
	var page query.RunPage
	wait.Until(s.t, hangTimeout, "two runs are archived", func() bool {
		page, _ = s.node.Store.Archive().Runs("", query.RunPosition{}, 10)
		return len(page.Runs) == 2
	})
	s.want(0, "policy remove conv/")
	lost := page.Runs[0].Object.String()
	if err := s.bucket.Delete(s.t.Context(), lost); err != nil {
		s.t.Fatal(err)
	}
	return lost
}

func TestCommandsGoPastALostObjectUntilItIsGivenUp(t *testing.T) {
	t.Parallel()
	s := shellOfArchive(t)
	lost, file := s.withLostObject(), filepath.Join(t.TempDir(), "all.jsonl")
	s.want(exit.Failed, "export --prefix conv/ "+file, "exported 3 messages", `"conv/1" is left out`, lost)
	s.want(exit.Failed, "erase-user ann --yes", lost, "4 messages are redacted")
	s.want(exit.Failed, "read inbox/bob", lost)

	s.want(exit.Usage, "archive give-up "+lost, "--yes must be given")
	s.want(exit.Failed, "archive give-up nothing --yes", "object must be a name")
	s.quiet("archive give-up --yes "+lost, `Entries 1 to 2 of "conv/1" read as lost`)
	s.quiet("read conv/1", "(lost)", "(redacted)")
	s.quiet("read inbox/bob", "(gone)", "(redacted)")
	s.quiet("archive verify", "intact")
	s.want(0, "erase-user ann --yes")
	s.want(0, "export --prefix conv/ "+file, "exported 10 messages")

	other := shellOfNode(t)
	other.want(0, "import --history "+file)
	if got := other.want(0, "read conv/1").out; strings.Count(got, "\n") != 5 {
		t.Errorf("the imported timeline is\n%s", got)
	}
}

func TestTrimDropsALostRunThatInboxesReferTo(t *testing.T) {
	t.Parallel()
	s := shellOfArchive(t)
	lost := s.withLostObject()
	s.want(exit.Failed, "trim conv/1 --first 2", lost)
	s.want(0, "trim conv/1 --first 3")
	s.quiet("read inbox/bob", "(gone)", "text-5")
}
