package server

import (
	"log/slog"
	"net"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/unix"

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

// limitedListener accepts up to a number of connections at once, and closes any beyond that. The
// client then tries another node instead of waiting for this one.
type limitedListener struct {
	net.Listener
	most   int64
	open   atomic.Int64
	logger *slog.Logger
	lines  repeats.Lines[struct{}]
}

func limitConnections(l net.Listener, most int64, logger *slog.Logger) net.Listener {
	return &limitedListener{Listener: l, most: most, logger: logger}
}

func (l *limitedListener) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		if l.open.Add(1) <= l.most {
			return &limitedConn{Conn: conn, release: sync.OnceFunc(func() { l.open.Add(-1) })}, nil
		}
		l.open.Add(-1)
		conn.Close()
		if omitted, due := l.lines.Due(struct{}{}); due {
			l.logger.Warn("too many open connections; new ones are refused",
				"listen", l.Addr().String(), "limit", l.most, "omitted", omitted)
		}
	}
}

type limitedConn struct {
	net.Conn
	release func()
}

func (c *limitedConn) Close() error {
	c.release()
	return c.Conn.Close()
}
