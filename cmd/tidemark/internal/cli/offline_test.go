package cli

import (
	"os"
	"strings"
	"testing"

	"tidemark/raftnode"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/must"
)

func TestCheckNamesAnUnfinishedRecovery(t *testing.T) {
	dir := t.TempDir()
	must.Get(0, must.Get(raftnode.Claim(dir, "n1", logstore.WAL)).Close())
	must.Get(0, os.CopyFS(dir, os.DirFS("../../../../raftnode/internal/datadir/testdata/level-20")))
	if got := runLine(t.Context(), "check --data-dir", dir); !strings.Contains(got.out, raftnode.ErrRecovering.Error()) {
		t.Errorf("status %d: %s%s", got.status, got.out, got.err)
	}
}
