package search

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/api/reasons"
	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

// faults make the calls of a node fail as an archive does.
type faults struct {
	mu sync.Mutex
	// err fails each read that touches the entries from first through last, and with feed each change feed that
	// continues from a position.
	err         error
	first, last uint64
	feed        bool
	// byTime is the entry at which a read by time starts.
	byTime uint64
}

func newColdWorld(t *testing.T) (*world, *faults) {
	a := &faults{}
	return newWorld(t, 1, rpctest.Options{Server: func(_ string, o *rpc.Options) {
		o.ServerOptions = append(o.ServerOptions,
			grpc.ChainUnaryInterceptor(a.unary), grpc.ChainStreamInterceptor(a.stream))
	}}), a
}

func (a *faults) set(change func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	change()
}

func (a *faults) damage(first, last, byTime uint64) {
	a.set(func() { a.err, a.first, a.last, a.byTime = tidemark.ErrArchiveDamaged, first, last, byTime })
}

func (a *faults) failure(request any) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	var from, through uint64
	switch r := request.(type) {
	case *pb.ReadRequest:
		if from = max(1, r.GetFromSeqId()); r.GetFromTime() != nil {
			from = a.byTime
		}
		through = from + uint64(r.GetLimit()) - 1
	case *pb.GetRequest:
		from, through = r.GetSeqId(), r.GetSeqId()
	case *pb.ChangesRequest:
		if a.feed && r.GetPosition() != nil {
			return a.err
		}
	}
	if from > 0 && from <= a.last && through >= a.first {
		return a.err
	}
	return nil
}

func (a *faults) unary(ctx context.Context, r any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
	if err := a.failure(r); err != nil {
		return nil, err
	}
	return next(ctx, r)
}

func (a *faults) stream(server any, s grpc.ServerStream, _ *grpc.StreamServerInfo, next grpc.StreamHandler) error {
	return next(server, coldStream{s, a})
}

type coldStream struct {
	grpc.ServerStream
	faults *faults
}

func (s coldStream) RecvMsg(request any) error {
	if err := s.ServerStream.RecvMsg(request); err != nil {
		return err
	}
	return s.faults.failure(request)
}

func archiveErrors(s *Server, err error) float64 {
	return valueOf(s.metrics.archiveErrors.WithLabelValues(reasons.NameOf(err)))
}

func TestBuildReadsNothingBeforeTheWindow(t *testing.T) {
	t.Parallel()
	w, a := newColdWorld(t)
	w.history("c", 9*day, 8*day, day)
	w.history("quiet", 9*day)
	a.damage(1, 2, 3)
	s := w.open(w.windowOf(2 * day))
	w.expect(s, words(""), "c:3")
	if n := archiveErrors(s, tidemark.ErrArchiveDamaged); n > 0 {
		t.Errorf("%v reads have touched old messages", n)
	}
}

func TestBuildLeavesOutOnlyWhatIsDamaged(t *testing.T) {
	t.Parallel()
	w, a := newColdWorld(t)
	w.history("c", append(spread(9*day, 100), spread(day, 600)...)...)
	for _, test := range []struct {
		window                 time.Duration
		first, last, documents uint64
	}{{0, 31, 640, 90}, {0, 1, 690, 10}, {0, 21, 700, 20}, {2 * day, 91, 680, 20}} {
		a.damage(test.first, test.last, 101)
		s := w.open(w.windowOf(test.window))
		w.settle(s, test.documents)
		if got := valueOf(s.metrics.unreadable); got != float64(test.last+1-test.first) {
			t.Errorf("%+v: %v entries are counted as unreadable", test, got)
		}
		if n := archiveErrors(s, tidemark.ErrArchiveDamaged); n == 0 || n > 40 {
			t.Errorf("%+v: %v reads have failed", test, n)
		}
	}
}

func TestDamageDoesNotStopTheFeed(t *testing.T) {
	t.Parallel()
	w, a := newColdWorld(t)
	w.say("c", "draft", "secret", "kept")
	s := w.open(w.options())
	must(w.Revise(w.ctx, "c", 1, client.Content{Payload: []byte("final")}))
	a.damage(1, 1, 0)
	w.update(s)
	w.expect(s, words(""), "c:3 c:2")
	must(w.Redact(w.ctx, "c", 2))
	a.set(func() { a.feed = true })
	w.update(s)
	w.expect(s, words(""), "c:3")
}

func TestServerWaitsForTheArchive(t *testing.T) {
	t.Parallel()
	w, a := newColdWorld(t)
	w.say("c", "one")
	a.set(func() { a.err, a.first, a.last = tidemark.ErrArchiveUnavailable, 1, 1 })
	s := must(Open(w.ctx, w.options()))
	defer s.Close()
	built := make(chan error, 1)
	go func() { built <- s.keepUp(w.ctx) }()
	eventually(t, "a read has failed", func() bool { return archiveErrors(s, tidemark.ErrArchiveUnavailable) > 0 })
	a.set(func() { a.last, a.feed = 0, true })
	check(<-built)
	w.say("c", "two")
	if err := s.keepUp(w.ctx); !errors.Is(err, tidemark.ErrArchiveUnavailable) {
		t.Errorf("following the feed: %v", err)
	}
	a.set(func() { a.err = nil })
	w.update(s)
	w.expect(s, words(""), "c:2 c:1")
	if builds := valueOf(s.metrics.builds); builds != 1 {
		t.Errorf("%v builds", builds)
	}
}

func TestBuildFromARealArchive(t *testing.T) {
	t.Parallel()
	bucket := buckettest.NewFaulty(buckettest.Memory())
	w := newWorld(t, 1, rpctest.Options{
		Archive: archive.Config{Bucket: bucket, Grace: time.Hour, CacheBytes: 1}, Round: 50 * time.Millisecond,
	})
	w.history("c", append(spread(9*day, 30), spread(day, 2)...)...)
	check(w.SetPolicy(w.ctx, tidemark.Policy{Prefix: "c", Partial: true, ArchiveAfter: 2 * day, KeepHot: 1}))
	eventually(t, "a run is archived", func() bool { return must(w.cluster.Leader().Archive.Status()).Moved > 0 })
	bucket.Set(buckettest.Damage, buckettest.Get)
	s := w.open(w.windowOf(3 * day))
	if w.settle(s, 2); archiveErrors(s, tidemark.ErrArchiveDamaged) > 0 {
		t.Error("a build has read an object from before its window")
	}
	w.settle(w.open(w.options()), 2)
	bucket.Set(buckettest.None)
	w.settle(w.open(w.options()), 32)
}
