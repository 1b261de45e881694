package bench

import (
	"context"
	"errors"
	"io"
	"net/rpc"
	"os"
	"os/exec"
	"runtime/debug"
	"strconv"

	"golang.org/x/sys/unix"
)

// FleetCommand are the arguments with which the binary runs ServeFleet.
var FleetCommand = []string{"bench", "devices", "fleet"}

// ServeFleet plays devices as the process at the other end of in and out says, until in ends. Devices have a process
// of their own, so that their work is not counted as the latency of appends, and because each takes an open file.
func ServeFleet(ctx context.Context, in io.Reader, out io.Writer) error {
	debug.SetGCPercent(400) // a collection delays all devices at once
	server := rpc.NewServer()
	if err := server.Register(&Fleet{ctx: ctx}); err != nil {
		return err
	}
	server.ServeConn(pipes{in, out, io.NopCloser(nil)})
	return nil
}

type pipes struct {
	io.Reader
	io.Writer
	io.Closer
}

// fleetProcess is the other end of a ServeFleet.
type fleetProcess struct {
	cmd    *exec.Cmd
	client *rpc.Client
}

func startFleet(binary string) (*fleetProcess, error) {
	cmd := exec.Command(binary, FleetCommand...)
	cmd.Stderr = os.Stderr
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr); err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	return &fleetProcess{cmd, rpc.NewClient(pipes{out, in, in})}, nil
}

// call calls a method of Fleet. reply may be nil.
func (p *fleetProcess) call(ctx context.Context, method string, request, reply any) error {
	select {
	case done := <-p.client.Go("Fleet."+method, request, reply, nil).Done:
		return done.Error
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (p *fleetProcess) kill() {
	_, _ = p.cmd.Process.Kill(), p.cmd.Wait() // it has no result
}

// yield gives the process a low priority. On Linux each thread has its own, and new ones inherit it.
func yield() error {
	const low = 7
	threads, _ := os.ReadDir("/proc/self/task")
	for _, thread := range threads {
		id, _ := strconv.Atoi(thread.Name())
		_ = unix.Setpriority(unix.PRIO_PROCESS, id, low) // it may have ended
	}
	return unix.Setpriority(unix.PRIO_PROCESS, 0, low)
}
