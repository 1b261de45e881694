package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/testbed/wait"
)

// archiving starts a node, and returns when it has archived three of five messages.
func (n *aloneNode) archiving(flags ...string) (stop func()) {
	stop = n.start(flags...)
	for range 5 {
		n.quiet("append conv/1 hello")
	}
	n.want(exit.OK, "policy set conv/ --archive-after 1ms --keep-hot 2")
	n.await("/metrics", `\ntidemark_archive_entries 3\n`)
	return stop
}

func TestCopiedAndRecoveredDirectoriesNeedAClaim(t *testing.T) {
	t.Parallel()
	n, location, copied := newAloneNode(t), "--archive=file://"+t.TempDir(), filepath.Join(t.TempDir(), "copy")
	n.archiving(location)()
	if err := os.CopyFS(copied, os.DirFS(n.dir)); err != nil {
		t.Fatal(err)
	}
	stop := n.start(location, "--data-dir="+copied)
	n.await("/metrics", `\ntidemark_archive_failing_seconds 0*\.?0*[1-9]`)
	n.want(exit.Failed, "archive status", "the data directories are copies")
	n.want(exit.Usage, "archive claim", "--yes must be given")
	n.quiet("archive claim --yes", "The cluster writes to the archive as ")
	n.quiet("archive collect")
	n.quiet("archive status", "former, not adopted", "0 objects missing")
	stop()

	n.want(exit.OK, "recover --data-dir "+n.dir+" --peers "+n.file(`[{"id": "n1", "address": "`+n.raft+`"}]`))
	n.start(location)
	n.await("/metrics", `\ntidemark_archive_unclaimed 1\n`)
	n.quiet("archive collect")
	n.quiet("archive status", "only reads the archive", "foreign")
	n.quiet("archive claim --yes")
	n.await("/metrics", `\ntidemark_archive_unclaimed 0\n`)
}

func TestBackupBeyondTheGraceWarns(t *testing.T) {
	t.Parallel()
	n, backup := newAloneNode(t), filepath.Join(t.TempDir(), "full.tmb")
	stop := n.archiving("--archive=file://"+t.TempDir(), "--archive-grace=1s")
	n.want(exit.OK, "backup "+backup)
	stop()
	const warning = "the archive's grace is 1s"
	wait.Until(t, hangTimeout, "verify warns", func() bool {
		return strings.Contains(n.want(exit.OK, "backup verify "+backup).err, warning)
	})
	n.want(exit.OK, "restore "+backup+" --node-id n1 --initial-cluster n1="+n.raft+" --data-dir "+t.TempDir(), warning)
}
