package device_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/device"
	"tidemark/device/boltstore"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// BenchmarkFirstScreen opens a file with 100 conversations offline, and reads the list and ten messages.
func BenchmarkFirstScreen(b *testing.B) {
	for _, messages := range []int{1000, 100_000} {
		c, path := newCluster(b, 1, rpctest.Options{}), filepath.Join(b.TempDir(), "device.db")
		store := must.Get(boltstore.Open(path))
		o := device.Options{Config: device.Config{User: "bob", Device: "phone"}, Store: store}
		o.Dial = device.WebSocket(nil, c.gateway().URL)
		d := must.Get(device.Open(o))
		must.Get(0, d.Sync(within(b)))
		for i := range 100 {
			id := tidemark.TimelineID(fmt.Sprint("conv/", i))
			c.join(id, "bob")
			c.write(id, slices.Repeat([]string{strings.Repeat("x", 100)}, messages/100)...)
			must.Get(0, d.Sync(within(b)))
		}
		d.Close()
		must.Get(0, store.Close())
		o.Offline = true
		b.Run(fmt.Sprint("messages=", messages), func(b *testing.B) {
			for b.Loop() {
				must.Get(0, store.Reacquire())
				d := must.Get(device.Open(o))
				showFirstScreen(b, d)
				b.StopTimer()
				d.Close()
				must.Get(0, store.Close())
				b.StartTimer()
			}
			b.ReportMetric(float64(must.Get(os.Stat(path)).Size()), "file-B")
		})
	}
}

func showFirstScreen(b *testing.B, d *device.Device) {
	for list := range d.Timelines(within(b)) {
		for w := range d.Window(within(b), list[0].ID, 0, 10) {
			if len(w.Messages) == 10 {
				return
			}
		}
	}
	b.Fatal("the messages do not show")
}
