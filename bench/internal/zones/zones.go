// Package zones runs a command as if each of its processes had a machine in a zone of its own, with a network disk.
// Each TCP packet on 127.0.0.1 arrives later, and each fsync and fdatasync takes longer. The programs need no switch.
//
// The command gets a network namespace that routes loopback through a TUN device, and a seccomp filter that reports
// its syncs. One thread of the caller holds back both. That needs root, iproute2 and Linux 5.19, but neither netem nor
// the device mapper, which small kernels lack.
package zones

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// PacketDelay is added in each direction, and SyncDelay to each sync.
const (
	PacketDelay = 400 * time.Microsecond
	SyncDelay   = 800 * time.Microsecond
)

// Run is cmd.Run with the delays, which also hold for all descendants of cmd. Meanwhile the calling process has
// real-time priority, and should do nothing else.
func Run(cmd *exec.Cmd) error {
	result := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread exits with its namespace and its filter
		result <- run(cmd)
	}()
	return <-result
}

func run(cmd *exec.Cmd) error {
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		return fmt.Errorf("create a network namespace, which needs root: %w", err)
	}
	packets, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return fmt.Errorf("open /dev/net/tun: %w", err)
	}
	defer unix.Close(packets)
	if err := divertPackets(packets); err != nil {
		return fmt.Errorf("route loopback through a TUN device: %w", err)
	}
	syncs, err := divertSyncs()
	if err != nil {
		return fmt.Errorf("install a seccomp filter: %w", err)
	}
	defer unix.Close(syncs)
	usual, err := unix.SchedGetAttr(0, 0)
	if err == nil {
		defer schedule(usual)
		err = schedule(urgent)
	}
	if err != nil {
		return fmt.Errorf("get real-time priority: %w", err)
	}
	var exited int
	cmd.SysProcAttr = &syscall.SysProcAttr{PidFD: &exited, Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return err
	}
	defer unix.Close(exited)
	if err := delay(packets, syncs, exited); err != nil {
		return errors.Join(err, cmd.Process.Kill(), cmd.Wait())
	}
	return cmd.Wait()
}

// urgent is a real-time priority, because a network does not wait for a free core. Children do not inherit it.
var urgent = &unix.SchedAttr{Policy: unix.SCHED_FIFO, Priority: 1, Flags: unix.SCHED_FLAG_RESET_ON_FORK}

// schedule sets the priority of all threads: when Go preempts the delaying thread, another one has to wake it.
func schedule(priority *unix.SchedAttr) error {
	threads, err := os.ReadDir("/proc/self/task")
	for _, thread := range threads {
		id, _ := strconv.Atoi(thread.Name()) // each name is a number
		if err := unix.SchedSetAttr(id, priority, 0); err != nil && err != unix.ESRCH {
			return err
		}
	}
	return err
}

// routes sends TCP that starts here into the device. Packets that come out of the device reach the local table.
const routes = `link set lo up
link set zones up mtu 65535 txqueuelen 10000
route add 127.0.0.1 dev zones src 127.0.0.1 table 100
rule add pref 1 iif lo ipproto tcp lookup 100
rule add pref 2 lookup local
rule del pref 0
`

func divertPackets(tun int) error {
	device, _ := unix.NewIfreq("zones") // the name is short enough
	device.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	if err := unix.IoctlIfreq(tun, unix.TUNSETIFF, device); err != nil {
		return err
	}
	for _, setting := range []string{"route_localnet", "accept_local"} {
		if err := os.WriteFile("/proc/sys/net/ipv4/conf/zones/"+setting, []byte("1"), 0); err != nil {
			return err
		}
	}
	ip := exec.Command("ip", "-batch", "-")
	ip.Stdin = strings.NewReader(routes)
	if out, err := ip.CombinedOutput(); err != nil {
		return fmt.Errorf("ip: %w: %s", err, out)
	}
	return nil
}

// divertSyncs makes each sync of this thread's future children wait for an answer on the returned descriptor.
func divertSyncs() (listener int, err error) {
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the number of the system call
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_FSYNC, Jt: 2},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_FDATASYNC, Jt: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_USER_NOTIF},
	}
	// A signal must not restart the wait, and the filter must not turn on mitigations that slow the processes down.
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV |
		unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW
	program := unsafe.Pointer(&unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]})
	fd, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(program))
	if errno != 0 {
		return 0, errno
	}
	return int(fd), nil
}
