package gateway

import (
	"testing"
	"time"

	"tidemark/testbed/bubble"
)

// The device neither reads its goodbye nor closes its connection.
func TestVanishedDeviceIsOfflineAfterTwoHeartbeats(t *testing.T) {
	bubble.Run(t, testVanishedDeviceIsOfflineAfterTwoHeartbeats)
}

func testVanishedDeviceIsOfflineAfterTwoHeartbeats(t *testing.T) {
	const heartbeat, wayToTheLeader = 2 * time.Second, 100 * time.Millisecond
	w := newWorld(t, 1, settlesSoon)
	s := w.attached("a", func(o *Options) { o.Heartbeat = heartbeat })
	s.connect(`"user": "bob", "device": "d"`)
	vanished := time.Now()
	w.awaitDevices("bob", 1)
	w.awaitDevices("bob", 0)
	if took := time.Since(vanished); took > 2*heartbeat+wayToTheLeader {
		t.Errorf("with a heartbeat of %v, the device was online for %v", heartbeat, took)
	}
}
