package startup

import (
	"context"
	"log/slog"
	"net"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/overload"
	"tidemark/internal/overload/ratelog"
)

// CheckAddress returns a usage error unless the address of a flag is HOST:PORT. An advertised one must be an address
// that others can dial.
func CheckAddress(flag, address string, advertised bool) error {
	host, port, err := net.SplitHostPort(address)
	if err != nil || port == "" {
		return exit.Usagef("%s must be HOST:PORT; it is %q", flag, address)
	}
	if _, err := net.LookupPort("tcp", port); err != nil && !advertised {
		return exit.Usagef("%s must have a port of 0 to 65535; it is %q", flag, address)
	}
	ip := net.ParseIP(host)
	if advertised && (host == "" || ip != nil && ip.IsUnspecified() || port == "0") {
		return exit.Usagef("%s must be an address that others can reach; %q is not", flag, address)
	}
	return nil
}

// lookupTimeout bounds the look-up of a host name to listen on.
const lookupTimeout = 10 * time.Second

// IsLoopback reports whether only this machine can reach a listener at HOST:PORT.
func IsLoopback(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	ctx, cancel := context.WithTimeout(context.Background(), lookupTimeout)
	defer cancel()
	found, err := net.DefaultResolver.LookupIPAddr(ctx, host)
	return err == nil && !slices.ContainsFunc(found, func(a net.IPAddr) bool { return !a.IP.IsLoopback() })
}

const (
	// ReservedFiles are kept from the callers of a Server, for the cluster and the operators.
	ReservedFiles = 256
	// assumedFiles stands for a limit that the system does not tell.
	assumedFiles = 16384
	// acceptsPerSecond lets all clients of a node reconnect within two seconds.
	acceptsPerSecond = 2048
)

// OpenFiles returns how many files and connections the process may have open.
func OpenFiles() uint64 {
	var limit unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &limit); err != nil {
		return assumedFiles
	}
	return limit.Cur
}

// LimitConnections accepts up to a number of connections at once, at a pace, and closes any beyond that.
func LimitConnections(l net.Listener, most int64, shares overload.Shares, logger *slog.Logger) net.Listener {
	var lines ratelog.Lines[error]
	bounded := overload.Listener(l, overload.NewPool(most, shares.Of(most)), func(why error) {
		if omitted, due := lines.Due(why); due {
			logger.Warn("too many open connections; new ones are refused",
				"listen", l.Addr().String(), "limit", most, "reached", why, "omitted", omitted)
		}
	})
	return overload.Paced(bounded, acceptsPerSecond, int(shares.Of(acceptsPerSecond).Network))
}
