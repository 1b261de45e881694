//go:build linux && long

package hunt

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"tidemark/internal/planted"
	"tidemark/jepsen/run"
	"tidemark/testbed/testbin"
)

// The bugs that need no fault of a node are found quickly, so they are looked for here too.
func TestBugsThatNeedNoNemesisAreFound(t *testing.T) {
	binary, err := testbin.BuildTagged(t.TempDir(), planted.Tag)
	if err != nil {
		t.Fatal(err)
	}
	base := run.Defaults()
	base.Binary, base.Loopback, base.Rate, base.Porcupine, base.Tail = binary, true, 400, 0, time.Second
	for _, s := range Searches {
		if !slices.Equal(s.Mix, []string{"none"}) {
			continue
		}
		t.Run(string(s.Bug), func(t *testing.T) {
			t.Parallel()
			o := base
			o.Out = t.TempDir()
			found, err := s.Run(t.Context(), o, 3)
			if err != nil {
				t.Fatal(err)
			}
			if !found.OK {
				t.Errorf("not found: %s", found.Summary)
			}
			if kept, _ := filepath.Glob(filepath.Join(found.Folder, "nodes", "*", "data")); len(kept) > 0 {
				t.Errorf("the data of a run that found its bug stays: %v", kept)
			}
			t.Logf("%s found it in %v: %s", found.Checker, found.Took.Round(time.Millisecond), found.Summary)
		})
	}
}
