package proposer

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"tidemark/internal/raftlog"
)

func TestGroupCommitWaits(t *testing.T) {
	t.Parallel()
	const took = 2 * time.Millisecond
	begun := time.Now()
	for _, c := range []struct {
		name                     string
		made, answered, leftOver int
		passed                   time.Duration
		commands, bytes          int
		inFlight, due            bool
		after                    time.Duration
	}{
		{name: "a caller alone", made: 1, answered: 1, commands: 1, due: true},
		{name: "callers that come back", made: 64, answered: 64, commands: 10, after: took / 2},
		{name: "for a part of the time only", made: 64, answered: 64, commands: 10, passed: took / 2, due: true},
		{name: "nearly all are back", made: 64, answered: 64, commands: 56, due: true},
		{name: "those who waited, too", made: 32, answered: 32, leftOver: 32, commands: 32, after: took / 2},
		{name: "enough in any case", made: 512, answered: 512, commands: worthwhileCommands, due: true},
		{name: "few, and another entry in flight", made: 10, commands: 20, inFlight: true},
		{name: "many, but not as many", made: 200, commands: 199, inFlight: true},
		{name: "as many", made: 200, commands: 200, inFlight: true, due: true},
		{name: "a full entry", made: 2000, commands: raftlog.MaxEntryCommands, inFlight: true, due: true},
		{name: "large commands", made: 900, commands: 1, bytes: raftlog.MaxEntryBytes / 2, inFlight: true, due: true},
	} {
		var g groupCommit
		g.entryMade(c.made)
		g.entryCompleted(begun, took, c.answered, c.leftOver)
		due, after := g.isDue(begun.Add(c.passed), c.commands, c.bytes, c.inFlight)
		if due != c.due || after != c.after {
			t.Errorf("%s: due is %v, or again after %v; want %v, %v", c.name, due, after, c.due, c.after)
		}
	}
}

// In virtual time, an entry takes two milliseconds, and callers begin one after the other. Callers that propose again
// after each answer are soon all in one entry, or in large ones.
func TestCallersShareEntries(t *testing.T) {
	t.Parallel()
	for _, callers := range []int{1, 7, 64, 400} {
		t.Run(fmt.Sprint(callers), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newFakeRaft()
				p := testProposer(t, r, nil)
				lead(t, p, 1)
				for i := range callers {
					go func() {
						time.Sleep(time.Duration(i) * 10 * time.Microsecond)
						for isApplied(enqueue(p, fmt.Sprint(i))) {
						}
					}()
				}
				const entries = 100
				commands := 0
				for range entries {
					f := <-r.entries
					commands += len(f.commands)
					time.Sleep(2 * time.Millisecond)
					f.answer <- nil
				}
				if each, want := float64(commands)/entries, 0.8*min(float64(callers), worthwhileCommands); each < want {
					t.Errorf("an entry has %.1f commands; want %.1f", each, want)
				}
				p.Stop()
				synctest.Wait()
				for len(r.entries) > 0 {
					(<-r.entries).answer <- nil
				}
			})
		})
	}
}

// isApplied waits for the outcome of a proposal.
func isApplied(p *Pending) bool {
	<-p.Done()
	return p.err == nil
}
