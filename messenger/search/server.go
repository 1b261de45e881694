// Package search keeps a full-text index of a cluster's messages, and answers queries from it. docs/build/search.md
// describes it.
//
// A search server is a client of the cluster. It follows the change feed into a Bleve index, and asks the nodes for
// each query what the caller may read. The index holds nothing that cannot be built again.
package search

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark"
	"tidemark/internal/auth/signin"
	"tidemark/internal/overload"
	"tidemark/internal/overload/ratelog"
)

// Options are what a Server is made of. Start from DefaultOptions.
type Options struct {
	// Endpoints are the client addresses of nodes.
	Endpoints []string
	// Credentials need the verbs read and changes on Prefix. With TLS, callers must sign in too.
	Credentials signin.Credentials
	// Dir is the directory of the index. It is created if it does not exist.
	Dir string
	// Prefix selects the timelines to index; empty for all. An index of another prefix is built again.
	Prefix string
	// Window is how long a message can be found after its server time; 0 for ever. An index of a narrower window is
	// built again, and one of a wider window is pruned.
	Window time.Duration
	// Interval is how often the change feed is read, and AttributesInterval how often the timelines are listed.
	Interval, AttributesInterval time.Duration
	// PurgeInterval is how often removed messages are erased from the files of the index.
	PurgeInterval time.Duration
	// StartTimeout bounds the first contact with the cluster.
	StartTimeout time.Duration
	// Origins and LocalOnly guard against the pages of other sites, as those of web.Options do.
	Origins   []string
	LocalOnly bool
	// Registerer gets the metrics; may be nil.
	Registerer prometheus.Registerer
	Logger     *slog.Logger
}

// DefaultOptions returns the defaults.
func DefaultOptions() Options {
	return Options{
		Dir: "tidemark-search", Interval: 200 * time.Millisecond, AttributesInterval: 30 * time.Second,
		PurgeInterval: 10 * time.Minute, StartTimeout: 10 * time.Second, Logger: slog.New(slog.DiscardHandler),
	}
}

const (
	// maxListed is how many of a caller's timelines a query lists at most.
	maxListed = 5 * tidemark.MaxListItems
	// retryPause is the least time between a failure and the next attempt.
	retryPause = time.Second
	// readyLag is how far beyond Options.Interval a ready server may lag. An election takes much less.
	readyLag = 30 * time.Second
)

// Server keeps one index. It is the http.Handler of SearchService. Its methods may be called concurrently.
type Server struct {
	options   Options
	cluster   *cluster
	index     *index
	door      *door
	metrics   *metrics
	maxListed int
	timeout   time.Duration
	lines     ratelog.Lines[string]
	// now is the clock of the window.
	now func() time.Time
	// expiry is nil unless keepUp is in the middle of one.
	expiry *expiry
	// lifetimes is nil before they are known. lookedAtWithheld belongs to keepUp.
	lifetimes        atomic.Pointer[lifetimes]
	lookedAtWithheld time.Time
	// progress is what queries can rely on. Only keepUp changes it.
	progress atomic.Pointer[progress]
	// stuck is set from a failed write of keepUp until the index has caught up again. It may lack redactions meanwhile.
	stuck atomic.Pointer[error]
	// listing is held while the documents of timelines are compared with a listing.
	listing sync.Mutex
	// awaitingListing counts the goroutines that wait for it.
	awaitingListing atomic.Int32
	// queries counts the queries that run by token and network, and userQueries by user.
	queries, userQueries *overload.Pool
	erasure              erasure
}

// Open checks the server's grants, and opens or creates its index. Call Run to keep the index up to date, and Close
// when Run has returned.
func Open(ctx context.Context, o Options) (*Server, error) {
	s, err := connect(ctx, o)
	if err != nil {
		return nil, err
	}
	var stored progress
	if err = s.index.open(); err == nil {
		stored, err = s.index.progress()
	}
	if err == nil && stored.Format == stored.format() && stored.Unicode == unicodeVersion &&
		stored.Prefix == o.Prefix && s.fillsWindow(&stored) {
		s.progress.Store(&stored)
		err = errors.Join(s.erasure.resume(), s.loadLifetimes(ctx))
	} else if err == nil {
		if err = s.index.clear(); err == nil {
			err = s.erasure.reached(time.Now())
		}
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// connect returns a server whose index is not open yet.
func connect(ctx context.Context, o Options) (s *Server, err error) {
	if o.Interval <= 0 || o.AttributesInterval <= 0 || o.PurgeInterval <= 0 {
		return nil, tidemark.Invalid("interval", "must be positive")
	}
	if o.Window < 0 {
		return nil, tidemark.Invalid("window", "must not be negative")
	}
	s = &Server{
		options: o, index: newIndex(o.Dir), maxListed: maxListed, timeout: queryTimeout, queries: newQueryPool(),
		userQueries: newUserPool(), now: time.Now,
	}
	s.index.logger = o.Logger
	s.progress.Store(&progress{})
	s.erasure.turn = make(chan struct{}, 1)
	s.erasure.file = filepath.Join(o.Dir, "erased")
	s.metrics = newMetrics(s)
	if s.door, err = newDoor(s); err != nil {
		return nil, err
	}
	if s.cluster, err = dial(&o, s.observe); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, o.StartTimeout)
	defer cancel()
	if err := s.cluster.checkGrants(ctx, o.Prefix); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// Close waits for the queries that read the index, and closes it.
func (s *Server) Close() error { return errors.Join(s.cluster.close(), s.index.close()) }

// Run keeps the index up to date until ctx ends, and then returns nil. It retries after errors, unless the cluster
// refuses the server's credentials, or Bleve panics: an index that can no longer learn of redactions must not be
// served.
func (s *Server) Run(ctx context.Context) error {
	running, stop := context.WithCancelCause(ctx)
	var all sync.WaitGroup
	all.Go(func() { stop(s.repeat(running, s.options.Interval, s.keepUp)) })
	all.Go(func() { stop(s.repeat(running, s.options.AttributesInterval, s.refreshAttributes)) })
	all.Go(func() { stop(s.repeat(running, s.options.PurgeInterval, s.purge)) })
	select {
	case err := <-s.index.panicked:
		stop(err)
	case <-running.Done():
	}
	if all.Wait(); ctx.Err() != nil {
		return nil
	}
	return context.Cause(running)
}

func (s *Server) repeat(ctx context.Context, interval time.Duration, update func(context.Context) error) error {
	var backoff time.Duration
	for {
		began := time.Now()
		err := update(ctx)
		next := time.After(restAfter(time.Since(began), interval))
		switch {
		case errors.Is(err, tidemark.ErrPermissionDenied) || errors.Is(err, tidemark.ErrUnauthenticated):
			return err
		case err != nil && ctx.Err() == nil:
			s.metrics.failures.Inc()
			s.options.Logger.Error("cannot update the index; trying again", "error", err)
			next = time.After(max(interval, retryPause))
			if errors.Is(err, errIndexFails) {
				backoff = nextPause(backoff, max(interval, maxRetryPause))
				next = time.After(backoff)
			}
		default:
			backoff = 0
		}
		select {
		case <-next:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// restAfter returns the pause after an update. Each one writes a segment that is merged several times, so a busy server
// saves work by fewer and larger ones.
func restAfter(took, interval time.Duration) time.Duration {
	const timesTheWork, maxRest = 8, 800 * time.Millisecond
	return max(interval-took, min(timesTheWork*took, 4*interval, maxRest))
}

// Ready returns nil if the index is built and keeps up, and otherwise why not. The server answers either way, unless a
// failed write has kept changes out of the index.
//
// A failed merge or purge does not count. The answers are still right, and servers with equal disks would all leave
// their load balancer at once.
func (s *Server) Ready() error {
	if stuck := s.stuck.Load(); stuck != nil {
		return *stuck
	}
	switch lag := s.lagSeconds(); {
	case math.IsInf(lag, 1):
		return fmt.Errorf("the index is being built, and has %d documents so far", s.documents())
	case lag > (s.options.Interval + readyLag).Seconds():
		return fmt.Errorf("the index is up to %.0f seconds behind the cluster", lag)
	}
	return nil
}

func (s *Server) lagSeconds() float64 {
	if p := s.progress.Load(); !p.Position.IsZero() {
		return time.Since(p.Complete).Seconds()
	}
	return math.Inf(1)
}

// documents returns 0 if the index cannot be read. Queries report that.
func (s *Server) documents() (count uint64) {
	_ = s.index.view(func(reader *snapshot) (err error) {
		count, err = reader.DocCount()
		if spacer, _ := reader.has(spacerID); spacer {
			count--
		}
		return err
	})
	return count
}
