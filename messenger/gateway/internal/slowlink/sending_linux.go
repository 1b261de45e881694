package slowlink

import (
	"net"
	"time"

	"golang.org/x/sys/unix"
)

func sending(c *net.TCPConn) (stalled time.Duration, pending bool) {
	raw, err := c.SyscallConn()
	if err != nil {
		return 0, false
	}
	var info *unix.TCPInfo
	closed := raw.Control(func(fd uintptr) {
		info, err = unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
	})
	if closed != nil || err != nil {
		return 0, false
	}
	// A peer that has vanished acknowledges nothing. One that does not read acknowledges probes, but is sent no data.
	stalled = time.Duration(max(info.Last_ack_recv, info.Last_data_sent)) * time.Millisecond
	return stalled, info.Unacked > 0 || info.Notsent_bytes > 0
}
