package proposer

import (
	"errors"
	"testing"

	"tidemark/internal/raftlog"
)

// Neither such a batch nor the end of mutes has a single conversation.
func TestBatchesAcrossConversationsHoldUpNoJob(t *testing.T) {
	q := queue{scale: newScale(func(command []byte) raftlog.Load {
		return raftlog.Load{Weight: raftlog.MaxEntryWeight, Rehearsed: string(command) == "batch"}
	})}
	add := func(command string) error {
		p := newPending([][]byte{[]byte(command)})
		p.weigh(q.scale)
		return q.add(p, nil)
	}
	for !errors.Is(add("batch"), raftlog.ErrTooMuchWork) {
	}
	if err := add("job"); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if e := q.take(flying{}); string(e.groups[0].commands[0]) == "job" {
			return
		}
	}
	t.Error("the job's command waits behind the batches")
}
