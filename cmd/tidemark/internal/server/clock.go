package server

import (
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/files/textfile"
)

// offsetInterval is the shortest time between two reads of a clock's offset.
const offsetInterval = 50 * time.Millisecond

// offsetClock is a clock that is wrong on purpose, for tests: the machine's clock plus an offset
// from a file. The offset may change while the node runs. As with the machine's own clock, only the
// server times that a leader assigns depend on it.
type offsetClock struct {
	path   string
	logger *slog.Logger

	// mu guards the fields below. Leadership and proposals use the clock from different goroutines.
	mu     sync.Mutex
	readAt time.Time
	offset time.Duration
	failed bool
}

// openClock returns the machine's clock, or one with the offset in the file at path if that is not
// empty.
func openClock(path string, logger *slog.Logger) (func() time.Time, error) {
	if path == "" {
		return time.Now, nil
	}
	offset, err := readOffset(path)
	if err != nil {
		return nil, exit.Usagef("--clock-offset-file: %v", err)
	}
	logger.Warn("this node's clock is wrong on purpose; server times depend on a file", "file", path, "offset", offset)
	c := &offsetClock{path: path, logger: logger, readAt: time.Now(), offset: offset}
	return c.now, nil
}

// now returns a time without a monotonic part, which would hide the offset from comparisons.
func (c *offsetClock) now() time.Time {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	if now.Sub(c.readAt) >= offsetInterval {
		c.readAt = now
		c.reload()
	}
	return now.Round(0).Add(c.offset)
}

// reload reads the file again. If that fails, the offset stays.
func (c *offsetClock) reload() {
	offset, err := readOffset(c.path)
	switch {
	case err != nil && !c.failed:
		c.logger.Error("cannot read the clock offset; the last one stays in force", "offset", c.offset, "error", err)
	case err == nil && offset != c.offset:
		c.logger.Warn("the clock steps", "from", c.offset, "to", offset)
		c.offset = offset
	}
	c.failed = err != nil
}

func readOffset(path string) (time.Duration, error) {
	text, err := textfile.Read(path)
	if err != nil {
		return 0, err
	}
	offset, err := time.ParseDuration(strings.TrimSpace(string(text)))
	if err != nil {
		return 0, fmt.Errorf("%s must hold a duration, such as -1h30m: %w", path, err)
	}
	return offset, nil
}
