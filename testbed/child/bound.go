package child

import (
	"os/exec"
	"runtime"
	"sync"
)

// starts passes functions to a thread that lives as long as this process. Linux ties the signal at
// the parent's death to the thread that forked, not to the process.
var starts = sync.OnceValue(func() chan<- func() {
	requests := make(chan func())
	go func() {
		runtime.LockOSThread()
		for request := range requests {
			request()
		}
	}()
	return requests
})

// StartBound starts cmd so that it dies with this process: by cmd.SysProcAttr.Pdeathsig if that is
// set, otherwise by SIGKILL. cmd gets its own process group, so that Ctrl-C reaches only this
// process. If within is not nil, it must call start, on the same thread; it can enter a network
// namespace around the call.
func StartBound(cmd *exec.Cmd, within func(start func() error) error) error {
	bind(cmd)
	if within == nil {
		within = func(start func() error) error { return start() }
	}
	result := make(chan error)
	starts() <- func() { result <- within(cmd.Start) }
	return <-result
}
