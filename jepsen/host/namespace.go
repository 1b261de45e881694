//go:build linux

package host

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"runtime"

	"github.com/vishvananda/netns"
	"golang.org/x/sys/unix"

	"tidemark/testbed/child"
)

// newNamespace makes a network namespace without a name. The namespace lives as long as the handle
// is open or a process, device or socket is in it. Nothing is left of it when this process and its
// children are gone.
func newNamespace() (ns netns.NsHandle, err error) {
	err = away(func() error { return unix.Unshare(unix.CLONE_NEWNET) }, func() error {
		ns, err = netns.Get()
		return err
	})
	if err != nil {
		return netns.None(), fmt.Errorf("make a network namespace: %w", err)
	}
	return ns, nil
}

// within runs f in the namespace.
func within(ns netns.NsHandle, f func() error) error {
	return away(func() error { return netns.Set(ns) }, f)
}

// away enters another namespace, runs f there and returns to this process's namespace. A namespace
// belongs to a thread, so the goroutine keeps its thread until then.
func away(enter, f func() error) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	home, err := netns.Get()
	if err != nil {
		return err
	}
	defer home.Close()
	if err := enter(); err != nil {
		return err
	}
	defer func() {
		if err := netns.Set(home); err != nil {
			// Anything that runs on this thread next would use the wrong network.
			panic(fmt.Sprintf("host: cannot return to the process's network namespace: %v", err))
		}
	}()
	return f()
}

// startWithin starts the command in the namespace, or in that of this process if ns is not open.
// The command does not outlive this process.
func startWithin(ns netns.NsHandle, cmd *exec.Cmd) error {
	if !ns.IsOpen() {
		return child.StartBound(cmd, nil)
	}
	return child.StartBound(cmd, func(start func() error) error { return within(ns, start) })
}

// dialWithin connects from the namespace to an address, HOST:PORT with a numeric host. A socket
// stays in the namespace in which it was made.
func dialWithin(ctx context.Context, ns netns.NsHandle, network, address string) (conn net.Conn, err error) {
	err = within(ns, func() error {
		var dialer net.Dialer
		conn, err = dialer.DialContext(ctx, network, address)
		return err
	})
	return conn, err
}
