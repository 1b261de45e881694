package engine

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// A purge or a reclaim may be interrupted while its compaction waits for its turn, which then comes or never does.
func TestCancelOfACompactionThatWaits(t *testing.T) {
	t.Parallel()
	for _, turnComes := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			db := open(t, testOptions(t, vfs.NewMem()))
			defer mustClose(t, db)
			for index := range uint64(3) {
				db.commitPairs(t, index+1, ordered("a"), "value")
				mustSync(t, db)
			}
			synctest.Wait()
			g := db.generation
			if !g.compactions.reserve() {
				t.Fatal("the only turn is taken")
			}
			ctx, cancel := context.WithCancel(t.Context())
			ended := make(chan error)
			go func() { ended <- g.compact(ctx, Range{[]byte(ordered("a")), []byte(ordered("b"))}) }()
			synctest.Wait()
			cancel()
			if err := <-ended; !errors.Is(err, context.Canceled) {
				t.Errorf("got %v", err)
			}
			if turnComes {
				g.compactions.Done()
				synctest.Wait()
			}
		})
	}
}
