package server

import (
	"strings"
	"sync"
)

// recentLines is how many lines a node keeps for `tidemark diagnose`: minutes of a bad day, and weeks of good ones.
const recentLines = 2000

// recentLog keeps the last lines of the log. Each Write is one line.
type recentLog struct {
	mu    sync.Mutex
	lines [recentLines]string
	next  int
}

func (l *recentLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines[l.next], l.next = string(line), (l.next+1)%recentLines
	return len(line), nil
}

// String returns the lines, oldest first.
func (l *recentLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Join(l.lines[l.next:], "") + strings.Join(l.lines[:l.next], "")
}
