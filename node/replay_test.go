package node

import (
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
)

func TestCompactionsStartAfterTheReplay(t *testing.T) {
	t.Parallel()
	for _, replay := range []time.Duration{3 * time.Second, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			ready := func() error {
				if time.Since(began) < replay {
					return tidemark.ErrNotCaughtUp
				}
				return nil
			}
			var waited time.Duration
			compactAfterReplay(t.Context(), ready, func() { waited = time.Since(began) })
			if waited != min(replay, replayPatience) {
				t.Errorf("with a replay of %v, compactions start after %v", replay, waited)
			}
		})
	}
}
