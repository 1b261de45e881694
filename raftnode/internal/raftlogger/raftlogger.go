// Package raftlogger writes the log lines of hashicorp/raft to slog.
package raftlogger

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/hashicorp/go-hclog"

	"tidemark/internal/overload/ratelog"
)

// raftLogger writes the log lines of hashicorp/raft to slog. Info becomes Debug: Raft describes
// each snapshot and election in four lines, and the node logs the important part itself, in one.
// Raft repeats its warnings and errors with each failed heartbeat and each election. Of each kind,
// raftLogger writes the first at once, and then one a minute.
type raftLogger struct {
	// Logger is a null logger. It has the methods that Raft does not call.
	hclog.Logger
	to    *slog.Logger
	lines *ratelog.Lines[raftLine]
}

// raftLine identifies a kind of log line: its message, and the peer that it is about.
type raftLine struct{ message, peer string }

// attempts are the messages about one failed attempt to reach a member, which go to Debug. If the
// member does not answer, Raft also logs "failed to heartbeat to". If only its log does not follow,
// the leader reports it as a stalled follower.
var attempts = map[string]bool{
	"failed to appendEntries to":              true,
	"failed to pipeline appendEntries":        true,
	"failed to start pipeline replication to": true,
	"failed to contact":                       true,
}

// New returns the logger for Raft and its transport.
func New(to *slog.Logger) hclog.Logger {
	return &raftLogger{
		Logger: hclog.NewNullLogger(), to: to.With("component", "raft"), lines: new(ratelog.Lines[raftLine]),
	}
}

func slogLevel(level hclog.Level) slog.Level {
	switch level {
	case hclog.Error:
		return slog.LevelError
	case hclog.Warn:
		return slog.LevelWarn
	default:
		return slog.LevelDebug
	}
}

func (l *raftLogger) Log(level hclog.Level, msg string, args ...any) {
	ctx := context.Background()
	if attempts[msg] {
		level = hclog.Debug
	}
	if !l.to.Enabled(ctx, slogLevel(level)) {
		return
	}
	if slogLevel(level) >= slog.LevelWarn {
		omitted, due := l.lines.Due(raftLine{msg, peerOf(args)})
		if !due {
			return
		}
		if omitted > 0 {
			args = append(args[:len(args):len(args)], "omitted", omitted)
		}
	}
	plain := make([]any, len(args))
	for i, arg := range args {
		if f, ok := arg.(hclog.Format); ok && len(f) > 0 {
			arg = fmt.Sprintf(fmt.Sprint(f[0]), f[1:]...)
		}
		plain[i] = arg
	}
	l.to.Log(ctx, slogLevel(level), msg, plain...)
}

// peerOf returns the member that a line is about, or "". Raft names it first.
func peerOf(args []any) string {
	if len(args) < 2 {
		return ""
	}
	switch args[0] {
	case "peer", "target", "from", "candidate":
		return fmt.Sprint(args[1])
	}
	return ""
}

func (l *raftLogger) Trace(msg string, args ...any) { l.Log(hclog.Trace, msg, args...) }
func (l *raftLogger) Debug(msg string, args ...any) { l.Log(hclog.Debug, msg, args...) }
func (l *raftLogger) Info(msg string, args ...any)  { l.Log(hclog.Info, msg, args...) }
func (l *raftLogger) Warn(msg string, args ...any)  { l.Log(hclog.Warn, msg, args...) }
func (l *raftLogger) Error(msg string, args ...any) { l.Log(hclog.Error, msg, args...) }

func (l *raftLogger) With(args ...any) hclog.Logger {
	return &raftLogger{Logger: l.Logger, to: l.to.With(args...), lines: l.lines}
}

// Named keeps the logger, because no line shows a name.
func (l *raftLogger) Named(string) hclog.Logger { return l }
