package zones

import (
	"bytes"
	"fmt"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// held is a packet, or the id of a sync that waits.
type held struct {
	due    time.Time
	packet []byte
	sync   uint64
}

// notification and answer are the kernel's seccomp_notif and seccomp_notif_resp.
type (
	notification struct {
		id uint64
		_  [72]byte
	}
	answer struct {
		id    uint64
		_     [12]byte
		flags uint32
	}
)

// delay holds back packets and syncs until the descriptor exited is readable. Its system calls are raw, because Go's
// timers round up to a millisecond, and its scheduler would wake other threads for each call that blocks.
func delay(tun, listener, exited int) error {
	var packets, syncs []held // each in the order in which they are due
	buffer := make([]byte, 1<<16)
	ready := [...]unix.PollFd{
		{Fd: int32(tun), Events: unix.POLLIN}, {Fd: int32(listener), Events: unix.POLLIN},
		{Fd: int32(exited), Events: unix.POLLIN},
	}
	for ready[2].Revents == 0 {
		timeout := unix.NsecToTimespec(int64(min(untilDue(packets), untilDue(syncs))))
		_, _, errno := unix.RawSyscall6(unix.SYS_PPOLL, uintptr(unsafe.Pointer(&ready)), uintptr(len(ready)),
			uintptr(unsafe.Pointer(&timeout)), 0, 0, 0)
		if errno != 0 && errno != unix.EINTR {
			return fmt.Errorf("wait for packets and syncs: %w", errno)
		}
		if ready[0].Revents&unix.POLLIN != 0 {
			n, errno := transfer(unix.SYS_READ, tun, buffer)
			if errno != 0 {
				return fmt.Errorf("read a packet: %w", errno)
			}
			packets = append(packets, held{due: time.Now().Add(PacketDelay), packet: bytes.Clone(buffer[:n])})
		}
		// Receiving and answering fail if a signal has ended the sync. A process that lives on calls it again.
		var n notification
		if ready[1].Revents&unix.POLLIN != 0 && ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_RECV, &n) {
			syncs = append(syncs, held{due: time.Now().Add(SyncDelay), sync: n.id})
		}
		for ; untilDue(packets) == 0; packets = packets[1:] {
			if _, errno := transfer(unix.SYS_WRITE, tun, packets[0].packet); errno != 0 {
				return fmt.Errorf("deliver a packet: %w", errno)
			}
		}
		for ; untilDue(syncs) == 0; syncs = syncs[1:] {
			proceed := answer{id: syncs[0].sync, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
			ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_SEND, &proceed)
		}
	}
	return nil
}

func untilDue(queue []held) time.Duration {
	if len(queue) == 0 {
		return time.Second
	}
	return max(time.Until(queue[0].due), 0)
}

func transfer(call uintptr, fd int, b []byte) (int, unix.Errno) {
	n, _, errno := unix.RawSyscall(call, uintptr(fd), uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)))
	return int(n), errno
}

func ioctl[T any](fd int, request uintptr, argument *T) (ok bool) {
	_, _, errno := unix.RawSyscall(unix.SYS_IOCTL, uintptr(fd), request, uintptr(unsafe.Pointer(argument)))
	return errno == 0
}
