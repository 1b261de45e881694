package rpc_test

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping"
	"tidemark/internal/erasure"
	"tidemark/raftnode"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

// startFailingErasures returns a cluster in which the job of bob fails after its search, as often as failures says.
func startFailingErasures(t *testing.T, cause error) (c *secureCluster, failures *atomic.Int64) {
	failures = new(atomic.Int64)
	c = startSecureWith(t, 1, rpctest.Options{Housekeeping: func(_ string, o *housekeeping.Options) {
		erase := o.EraseUser
		o.EraseUser = func(ctx context.Context, job erasure.Job, rest func(context.Context) error) error {
			if failures.Add(-1) >= 0 {
				rest = func(context.Context) error { return cause }
			}
			return erase(ctx, job, rest)
		}
	}})
	c.say("settings/bob", "backend", "each attempt rests after this")
	return c, failures
}

func TestASecondRequestErasesWhatTheSearchHasPassed(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, failures := startFailingErasures(t, errors.New("the test holds the job"))
		failures.Store(1000)
		must(c.admin.StartUserErasure(within(t), "bob"))(t)
		wait.Until(t, time.Minute, "the search ends", func() bool {
			job, _, err := c.admin.UserErasure(within(t), "bob")
			return must(job, err)(t).Total > 0
		})
		c.say("conv/1", "bob", "late")
		must(c.admin.StartUserErasure(within(t), "bob"))(t)
		failures.Store(0)
		wait.Until(t, time.Minute, "the job ends", func() bool {
			job, _, err := c.admin.UserErasure(within(t), "bob")
			return !must(job, err)(t).Ended.IsZero()
		})
		c.wantTexts("conv/1", "- -")
	})
}

func TestTheCallerLearnsWhyAnErasureIsStuck(t *testing.T) {
	for want, cause := range map[string]error{
		"is refused":   tidemark.Invalid("change", "is refused"),
		"leader's log": errors.New("open /a/private/path"),
	} {
		t.Run(want, func(t *testing.T) { bubble.Run(t, func(t *testing.T) { testStuckErasure(t, cause, want) }) })
	}
}

func testStuckErasure(t *testing.T, cause error, want string) {
	c, failures := startFailingErasures(t, cause)
	for _, patience := range []time.Duration{time.Second, time.Minute} {
		failures.Store(1000)
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		_, err := c.admin.EraseUser(ctx, "bob", nil)
		cancel()
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "private") ||
			errors.Is(err, tidemark.ErrArchiveUnavailable) ||
			errors.Is(err, context.DeadlineExceeded) != (patience == time.Second) {
			t.Errorf("a caller that waits for %v gets %v", patience, err)
		}
	}
	failures.Store(1) // one failure does not end the wait
	must(c.admin.EraseUser(within(t), "bob", nil))(t)
}

// The command gives up if progress is not called for --timeout, but other jobs may hold this one up for longer.
func TestAnErasureThatWaitsForItsTurnReportsProgress(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startSlowErasures(t, 1)
		c.held.Store(true)
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		calls := 0
		_, err := c.backend.EraseUser(ctx, "user:cy", func(client.UserErased) { calls++ })
		if !errors.Is(err, context.DeadlineExceeded) || calls < 10 {
			t.Errorf("progress was called %d times in 5 seconds; %v", calls, err)
		}
	})
}

// This cluster is in no bubble, so its store is on the disk.
func TestTheTextsOfAnErasedUserLeaveTheFiles(t *testing.T) {
	const sent, edited, kept = "qZ3vK8xW1mJ7pT5c", "hB6nR2yD9sL4gF0e", "uM1aX7oC3iV8wN5k" // these do not compress
	var dir string
	c := startSecureWith(t, 1, rpctest.Options{Raft: func(_ string, cfg *raftnode.Config) { dir = cfg.DataDir }})
	filesHave := func(text string) (found bool) {
		must(0, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
			content, _ := os.ReadFile(path) // it may be a directory, or gone by now
			found = found || bytes.Contains(content, []byte(text))
			return nil
		}))(t)
		return found
	}
	eraseFiles := func() {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		must(c.admin.Cluster().Erase(ctx, nil))(t)
	}
	c.join("conv/1", "bob", "ann")
	c.say("conv/1", "bob#phone", "<"+sent+">")
	c.say("conv/2", "bob", "draft")
	must(c.admin.Revise(within(t), "conv/2", 1, saying("["+edited+"]")))(t)
	c.say("conv/1", "ann", "("+kept+")")
	eraseFiles() // it moves the texts from the log to tables
	wait.Until(t, time.Minute, "the files have the texts", func() bool { return filesHave(sent) && filesHave(edited) })

	must(c.admin.EraseUser(within(t), "bob", nil))(t)
	eraseFiles()
	for text, want := range map[string]bool{sent: false, edited: false, kept: true} {
		if got := filesHave(text); got != want {
			t.Errorf("the files have %s: %t", text, got)
		}
	}
}
