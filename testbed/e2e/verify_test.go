//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
)

// After a move as in docs/operate/maintenance.md, verify compares two clusters, also if a timeline has several pages.
func TestVerifyAcrossClusters(t *testing.T) {
	t.Parallel()
	original, copied := start(t, 1), start(t, 1)
	var lines strings.Builder
	for n := range 3500 {
		fmt.Fprintf(&lines, `{"timeline":"conv/1","message_id":"m%d","body":"x"}`+"\n", n)
	}
	original.cli(lines.String(), "import", "-")
	copied.cli(original.cli("", "export"), "import", "--history", "-")
	verify := func(first, second *testCluster) result {
		return tidemark(t, "", "verify", "conv/1", "--endpoints", first.Nodes[0].Listen+","+second.Nodes[0].Listen)
	}
	for _, r := range []result{verify(original, copied), verify(copied, original)} {
		if r.status != 0 || strings.Count(r.stdout, "true") != 2 || strings.Count(r.stdout, " 3500") != 2 {
			t.Errorf("equal timelines: %+v", r)
		}
	}

	copied.cli("", "trim", "conv/1", "--first", "10")
	wantFailure(t, verify(original, copied), 1, "the timeline differs")
	wantFailure(t, verify(copied, original), 1, "the timeline differs")
	original.cli("", "trim", "conv/1", "--first", "10")
	if r := verify(copied, original); r.status != 0 {
		t.Errorf("both are trimmed alike: %+v", r)
	}

	original.cli("", "append", "conv/1", "after the export")
	wantFailure(t, verify(original, copied), 1, "the timeline differs")
	wantFailure(t, verify(copied, original), 1, "the timeline differs")
}
