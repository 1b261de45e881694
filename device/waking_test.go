package device_test

import (
	"testing"
	"time"

	"tidemark/device"
	"tidemark/testbed/must"
)

func TestADeviceWithNothingNewCatchesUpAtOnce(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		syncsAfter := func(what string) {
			began := time.Now() // virtual
			if err := c.alice.Sync(within(t)); err != nil || time.Since(began) > time.Second {
				t.Errorf("after %s, Sync returned %v in %v", what, err, time.Since(began))
			}
		}
		must.Get(0, c.alice.Follow("settings/alice", device.Followed))
		syncsAfter("a follow")
		must.Get(0, c.alice.Suspend())
		must.Get(0, c.alice.Resume())
		syncsAfter("a suspension")
	})
}
