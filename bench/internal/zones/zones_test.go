package zones

import (
	"errors"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// The test runs itself again with the delays. It has only lower bounds, which a busy machine cannot break.
func TestPacketsAndSyncsAreLate(t *testing.T) {
	if os.Getenv("TEST_IN_ZONES") == "" {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.timeout=1m")
		cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), "TEST_IN_ZONES=1"), t.Output(), t.Output()
		if err := Run(cmd); errors.Is(err, os.ErrPermission) {
			t.Skip(err)
		} else if err != nil {
			t.Fatal(err)
		}
		return
	}
	check := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	caller, err := net.Dial("tcp", listener.Addr().String())
	check(err)
	callee, err := listener.Accept()
	check(err)
	file, err := os.CreateTemp(t.TempDir(), "")
	check(err)
	send := func(from, to net.Conn) error {
		if _, err := from.Write([]byte{1}); err != nil {
			return err
		}
		_, err := io.CopyN(io.Discard, to, 1)
		return err
	}
	for _, c := range []struct {
		name  string
		least time.Duration
		do    func() error
	}{
		{"a request", PacketDelay, func() error { return send(caller, callee) }},
		{"a reply", PacketDelay, func() error { return send(callee, caller) }},
		{"fsync", SyncDelay, file.Sync},
		{"fdatasync", SyncDelay, func() error { return unix.Fdatasync(int(file.Fd())) }},
	} {
		took := make([]time.Duration, 101)
		for i := range took {
			begin := time.Now()
			check(c.do())
			took[i] = time.Since(begin)
		}
		slices.Sort(took)
		if t.Logf("%s takes %v (median)", c.name, took[len(took)/2]); took[0] < c.least {
			t.Errorf("%s took %v; want at least %v", c.name, took[0], c.least)
		}
	}
}
