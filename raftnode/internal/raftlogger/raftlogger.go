// Package raftlogger writes the log lines of hashicorp/raft to slog.
package raftlogger

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"

	"github.com/hashicorp/go-hclog"

	"tidemark/internal/overload/ratelog"
)

// raftLogger writes the log lines of hashicorp/raft to slog. Info becomes Debug: Raft describes
// each snapshot and election in four lines, and the node logs the important part itself, in one.
// Raft repeats its warnings and errors with each failed heartbeat and each election. Of each kind,
// raftLogger writes the first at once, and then one a minute.
type raftLogger struct {
	to    *slog.Logger
	name  string
	args  []any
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

var _ hclog.Logger = (*raftLogger)(nil)

// New returns the logger for Raft and its transport.
func New(to *slog.Logger) hclog.Logger {
	return &raftLogger{to: to.With("component", "raft"), lines: new(ratelog.Lines[raftLine])}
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

func (l *raftLogger) enabled(level slog.Level) bool {
	return l.to.Enabled(context.Background(), level)
}

func (l *raftLogger) IsTrace() bool { return l.enabled(slog.LevelDebug) }
func (l *raftLogger) IsDebug() bool { return l.enabled(slog.LevelDebug) }
func (l *raftLogger) IsInfo() bool  { return l.enabled(slog.LevelDebug) }
func (l *raftLogger) IsWarn() bool  { return l.enabled(slog.LevelWarn) }
func (l *raftLogger) IsError() bool { return l.enabled(slog.LevelError) }

func (l *raftLogger) ImpliedArgs() []any { return l.args }

func (l *raftLogger) With(args ...any) hclog.Logger {
	all := append(l.args[:len(l.args):len(l.args)], args...)
	return &raftLogger{to: l.to.With(args...), name: l.name, args: all, lines: l.lines}
}

func (l *raftLogger) Name() string { return l.name }

func (l *raftLogger) Named(name string) hclog.Logger {
	if l.name != "" {
		name = l.name + "." + name
	}
	return l.ResetNamed(name)
}

func (l *raftLogger) ResetNamed(name string) hclog.Logger {
	return &raftLogger{to: l.to, name: name, args: l.args, lines: l.lines}
}

// SetLevel does nothing: the slog handler decides which lines are written.
func (l *raftLogger) SetLevel(hclog.Level) {}

func (l *raftLogger) GetLevel() hclog.Level { return hclog.NoLevel }

func (l *raftLogger) StandardLogger(*hclog.StandardLoggerOptions) *log.Logger {
	return slog.NewLogLogger(l.to.Handler(), slog.LevelDebug)
}

func (l *raftLogger) StandardWriter(o *hclog.StandardLoggerOptions) io.Writer {
	return l.StandardLogger(o).Writer()
}
