//go:build !linux

package slowlink

import (
	"net"
	"time"
)

// sending knows nothing here, so only the pings of a device keep its WebSocket open during a download.
func sending(*net.TCPConn) (stalled time.Duration, pending bool) { return 0, false }
