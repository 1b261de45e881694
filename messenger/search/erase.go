package search

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/files/durable"
)

// erasure is the state of the purges.
type erasure struct {
	// turn is full while a purge runs.
	turn chan struct{}
	// through is the time in Unix nanoseconds before which all removals have left the files. Until the first purge
	// that knows more, it is the first start of the server.
	through atomic.Int64
	// file keeps through, so that a server that restarts before each purge is seen to be late.
	file string
}

// resume takes over the time of an earlier start, if there is one.
func (e *erasure) resume() error {
	var through time.Time
	if text, err := os.ReadFile(e.file); err != nil || through.UnmarshalText(text) != nil {
		return e.reached(time.Now())
	}
	e.through.Store(through.UnixNano())
	return nil
}

func (e *erasure) reached(through time.Time) error {
	e.through.Store(through.UnixNano())
	return durable.WriteFile(e.file, []byte(through.UTC().Format(time.RFC3339Nano)), 0o600)
}

func (e *erasure) unerasedSeconds() float64 {
	return time.Since(time.Unix(0, e.through.Load())).Seconds()
}

// purge erases what the index has removed so far.
func (s *Server) purge(ctx context.Context) error {
	select {
	case s.erasure.turn <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { <-s.erasure.turn }()
	at := s.progress.Load()
	if err := s.index.purge(ctx); err != nil {
		return err
	}
	if at.Complete.IsZero() {
		return nil
	}
	return s.erasure.reached(at.Complete)
}

// erase returns when the files have nothing that was removed from the cluster before the call.
func (s *Server) erase(ctx context.Context) error {
	called := time.Now()
	if err := s.needAdmin(ctx); err != nil {
		return err
	}
	if err := s.awaitFeed(ctx, called); err != nil {
		return err
	}
	err := s.purge(ctx)
	if errors.Is(err, errIndexFails) {
		return status.Errorf(codes.Unavailable, "%v; make room on its disk, and erase again", err)
	}
	return err
}

func (s *Server) needAdmin(ctx context.Context) error {
	done, err := s.admit(ctx)
	if err != nil {
		return err
	}
	defer done()
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	verbs, err := s.cluster.callers.Access().Can(ctx, "", "")
	if err == nil && !verbs.Has(tidemark.VerbAdmin) {
		return fmt.Errorf("%w: erasing needs the verb admin", tidemark.ErrPermissionDenied)
	}
	return told(err)
}

// awaitFeed returns when the index has all changes before a time. It gives up when the server stops being ready, since
// a build can take hours.
func (s *Server) awaitFeed(ctx context.Context, until time.Time) error {
	for {
		if at := s.progress.Load(); !at.Position.IsZero() && at.Complete.After(until) {
			return nil
		}
		if err := s.Ready(); err != nil {
			return status.Errorf(codes.Unavailable, "%v; erase again when the server is ready", err)
		}
		if !pause.For(ctx, min(s.options.Interval, removalPoll)) {
			return ctx.Err()
		}
	}
}
