package server

import (
	"log/slog"
	"net"

	"golang.org/x/sys/unix"

	"tidemark/internal/overload"
	"tidemark/internal/repeats"
)

// These limits apply to connections from outside the cluster. A connection takes a file descriptor,
// and a node without free ones can write neither its log nor its store. Without limits, any client
// could end the node.
const (
	// maxClientConnections leaves room for thousands of frontends, which need one connection each.
	// A connection takes about 70 KiB.
	maxClientConnections = 4096
	// maxHTTPConnections bounds the calls in flight too, because each takes a connection of HTTP/1.1.
	maxHTTPConnections = 2048
	// acceptsPerSecond lets all of them come back within two seconds.
	acceptsPerSecond = 2048
	// enoughFiles is the number of open files that a node may need: see shareOf.
	enoughFiles = 4 * maxClientConnections
)

// openFiles returns how many files and connections the process may have open.
func openFiles() uint64 {
	var limit unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &limit); err != nil {
		return enoughFiles
	}
	return limit.Cur
}

// shareOf returns how many of the files one port may use: one part-th of them, but at most most.
// Clients get a quarter and HTTP an eighth. The rest is for the data and the other nodes.
func shareOf(files, part uint64, most int64) int64 {
	return max(1, int64(min(files/part, uint64(most))))
}

// checkFiles warns if the limit is too low for a busy node.
func (s *server) checkFiles() {
	if files := openFiles(); files < enoughFiles {
		s.logger.Warn("the limit of open files is low (ulimit -n); the node accepts fewer connections",
			"files", files, "enough", enoughFiles)
	}
}

// limitConnections accepts up to a number of connections at once, at a pace, and closes any beyond that.
func limitConnections(l net.Listener, most int64, shares overload.Shares, logger *slog.Logger) net.Listener {
	var lines repeats.Lines[error]
	bounded := overload.Listener(l, overload.NewPool(most, shares.Of(most)), func(why error) {
		if omitted, due := lines.Due(why); due {
			logger.Warn("too many open connections; new ones are refused",
				"listen", l.Addr().String(), "limit", most, "reached", why, "omitted", omitted)
		}
	})
	return overload.Paced(bounded, acceptsPerSecond, int(shares.Of(acceptsPerSecond).Network))
}
