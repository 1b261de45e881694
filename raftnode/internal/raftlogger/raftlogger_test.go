package raftlogger

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// A member that is away causes one line at once and then one a minute, not one for each heartbeat.
func TestRaftRepeatsItselfOnceAMinute(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		logger := New(slog.New(slog.NewTextHandler(&out, nil)))
		refused := errors.New("connection refused")
		for range 5 * 60 {
			for _, peer := range []raft.ServerAddress{"n2:1", "n3:1"} {
				logger.Error("failed to heartbeat to", "peer", peer, "backoff time", time.Second, "error", refused)
				logger.Error("failed to appendEntries to", "peer", raft.Server{ID: "n2", Address: peer}, "error", refused)
			}
			logger.Warn("failed to contact", "server-id", raft.ServerID("n2"), "time", time.Second)
			time.Sleep(time.Second)
		}
		if n := strings.Count(out.String(), "\n"); n != 2*5 || !strings.Contains(out.String(), "omitted=59") {
			t.Errorf("two members that were away for five minutes cost %d lines:\n%s", n, out.String())
		}
		out.Reset()
		logger.With("part", "x").Named("y").Error("failed to append to logs", "error", refused)
		if !strings.Contains(out.String(), "failed to append to logs") {
			t.Errorf("another error is not written: %s", out.String())
		}
	})
}
