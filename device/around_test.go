package device_test

import (
	"errors"
	"math"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

func TestWindowsAroundArchivedMessages(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1, rpctest.Options{
		Round: 100 * time.Millisecond, Archive: archive.Config{Bucket: buckettest.Memory(), Grace: time.Hour},
	})
	c.join(room, "alice")
	c.write(room, numbers(1, 40)...)
	must.Get(c.sdk.Ack(within(t), "alice", client.AckItem{Timeline: room, Floor: 5}))
	must.Get(0, c.sdk.SetPolicy(within(t), tidemark.Policy{Prefix: "conv/", ArchiveAfter: time.Second, KeepHot: 1}))
	eventually(t, "the archive", func() bool {
		return must.Get(c.sdk.Cluster().Archive().Status(within(t))).GetEntries() == 39
	})
	for name, transport := range transports {
		alice := newApp(t, transport(c), "alice", name).start()
		shows := func(v device.View, first, last int) {
			t.Helper()
			alice.views(v, name, func(w device.Window) bool {
				return slices.Equal(textsOf(w.Messages), numbers(first, last)) && !w.Loading &&
					w.Older == (first > 5) && w.Newer == (last < 40)
			})
		}
		shows(device.View{Around: 20, Count: 3, After: 2}, 18, 22)
		shows(device.View{Around: 2, Count: 3, After: 2}, 5, 6)
		shows(device.View{Around: math.MaxUint64, Count: 2, After: 2}, 39, 40)
		shows(device.View{Around: 20, Count: math.MaxInt, After: math.MaxInt}, 5, 40)
		if _, err := alice.View(t.Context(), room, device.View{Around: 1, Last: 1}); !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("two anchors got %v", err)
		}
	}
}
