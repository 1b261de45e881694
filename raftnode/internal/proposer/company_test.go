package proposer

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"tidemark/internal/raftlog"
)

func TestACompanySharesOneEntry(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		announced, proposed int
		wait                time.Duration
	}{{5, 5, 0}, {5, 3, maxGathering}} {
		synctest.Test(t, func(t *testing.T) {
			r := newFakeRaft()
			p := testProposer(t, r, nil)
			lead(t, p, 1)
			ctx, began := raftlog.WithCompany(t.Context(), c.announced), time.Now()
			for i := range c.proposed {
				go p.Propose(ctx, fmt.Append(nil, i))
				synctest.Wait()
			}
			f := <-r.entries
			if len(f.commands) != c.proposed || time.Since(began) != c.wait {
				t.Errorf("%d of %d: an entry with %d after %v", c.proposed, c.announced, len(f.commands), time.Since(began))
			}
			f.answer <- nil
		})
	}
}
