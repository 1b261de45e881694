package node

import (
	"context"
	"testing"
	"testing/synctest"
)

// The parts are nil, so any attempt to flush or compact would panic.
func TestNoRoomIsMadeOnADiskWithoutAny(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		looks := 0
		n := &Node{disk: newDisk(1<<20, func() (uint64, error) {
			looks++
			return 0, nil
		})}
		n.short.Store(true)
		ctx, cancel := context.WithTimeout(t.Context(), 3*roomInterval+roomInterval/2)
		defer cancel()
		n.makeRoom(ctx, &Parts{})
		if looks != 3 {
			t.Errorf("the disk was looked at %d times in three rounds", looks)
		}
	})
}
