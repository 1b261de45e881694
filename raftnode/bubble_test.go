package raftnode

import (
	"testing"
	"testing/synctest"
	"time"

	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// bothLogStores runs a test in a bubble on each log store.
func bothLogStores(t *testing.T, test func(t *testing.T, kind logstore.Kind)) {
	t.Parallel()
	for _, kind := range []logstore.Kind{logstore.WAL, logstore.BoltDB} {
		bubble.Subtest(t, string(kind), func(t *testing.T) { test(t, kind) })
	}
}

// stopwatch returns a function that says how much time has passed since the call. Use it in a bubble only.
func stopwatch(testing.TB) (elapsed func() time.Duration) {
	synctest.Wait() // panics outside a bubble
	began := time.Now()
	return func() time.Duration { return time.Since(began) }
}
