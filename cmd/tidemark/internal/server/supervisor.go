package server

import (
	"os"
	"os/signal"
	"syscall"

	"github.com/coreos/go-systemd/v22/daemon"
)

// notify tells systemd the state of the process (sd_notify(3)), if systemd has started it.
func (s *server) notify(state string) {
	if _, err := daemon.SdNotify(false, state); err != nil {
		s.logger.Warn("cannot notify systemd", "error", err)
	}
}

// started tells systemd that the node has opened its data and its ports, or waits for disk space. It does not
// wait for readiness: the first node of a cluster would hold up the start of the others.
func (s *server) started() {
	if s.hasStarted.CompareAndSwap(false, true) {
		s.notify(daemon.SdNotifyReady)
	}
}

// reloadOnHangup reads the TLS files at each SIGHUP, until the returned function is called. The node would do so
// within a second anyway, but `systemctl reload` wants to know when it is done.
func (s *server) reloadOnHangup() (end func()) {
	hangups, ended := make(chan os.Signal, 1), make(chan struct{})
	signal.Notify(hangups, syscall.SIGHUP)
	go func() {
		defer close(ended)
		for range hangups {
			if !s.hasStarted.Load() {
				continue // the files have just been read
			}
			s.notify(daemon.SdNotifyReloading + "\n" + daemon.SdNotifyMonotonicUsec())
			if s.guard.certificates != nil {
				s.guard.certificates.Reload()
			}
			s.notify(daemon.SdNotifyReady)
		}
	}()
	return func() {
		signal.Stop(hangups)
		close(hangups)
		<-ended
	}
}
