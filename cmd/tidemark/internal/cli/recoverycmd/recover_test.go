package recoverycmd

import (
	"os"
	"path/filepath"
	"testing"

	"tidemark/cmd/tidemark/internal/cli/kit/kittest"
	"tidemark/testbed/must"
)

func TestPeersFileInAnyEncoding(t *testing.T) {
	t.Parallel()
	const text = `[{"id": "n1", "address": "a:1"}]` + "\n"
	for _, file := range []string{"\ufeff" + text, kittest.AsPowerShell(text)} {
		path := filepath.Join(t.TempDir(), "peers.json")
		must.Get(0, os.WriteFile(path, []byte(file), 0o600))
		peers, err := readPeers(path)
		if err != nil || len(peers) != 1 || peers[0].Address != "a:1" {
			t.Errorf("%q gives %v, %v", file, peers, err)
		}
	}
}
