package hooks

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/query"
	"tidemark/messenger/hooks/hook"
	"tidemark/rpc"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// faults make the calls of a node fail as an archive does.
type faults struct {
	err error
	// through is the last log entry that no change feed can deliver.
	through atomic.Uint64
}

func newColdChat(t *testing.T, err error) (*world, *faults) {
	a := &faults{err: err}
	w := newWorld(t, 1, rpctest.Options{Server: func(_ string, o *rpc.Options) {
		o.ServerOptions = append(o.ServerOptions,
			grpc.ChainUnaryInterceptor(a.unary), grpc.ChainStreamInterceptor(a.stream))
	}})
	w.options.Events = []string{hook.TypeMessage, hook.TypeUndelivered}
	w.join("conv/1", "alice", "bob")
	w.join("conv/cold", "alice", "bob")
	return w, a
}

// unary fails for conv/cold.
func (a *faults) unary(ctx context.Context, r any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
	if get, ok := r.(*pb.GetRequest); ok && get.GetTimeline() == "conv/cold" {
		return nil, a.err
	}
	request, _ := r.(*pb.SyncRequest)
	if slices.ContainsFunc(request.GetHave(), func(p *pb.SyncPosition) bool { return p.GetTimeline() == "conv/cold" }) {
		return nil, a.err
	}
	return next(ctx, r)
}

func (a *faults) stream(server any, s grpc.ServerStream, _ *grpc.StreamServerInfo, next grpc.StreamHandler) error {
	cold := &coldStream{ServerStream: s, faults: a}
	if err := next(server, cold); !cold.failed {
		return err
	}
	return a.err
}

type coldStream struct {
	grpc.ServerStream
	faults *faults
	from   tidemark.ChangePosition
	failed bool
}

func (s *coldStream) RecvMsg(request any) error {
	err := s.ServerStream.RecvMsg(request)
	if r, ok := request.(*pb.ChangesRequest); ok {
		s.from, _ = tidemark.ParseChangePosition("position", r.GetPosition())
	}
	return err
}

func (s *coldStream) SendMsg(reply any) error {
	if !s.from.IsZero() && s.from.Index <= s.faults.through.Load() {
		s.failed = true
		return s.faults.err
	}
	return s.ServerStream.SendMsg(reply)
}

func (w *world) await(events ...string) {
	w.t.Helper()
	for _, want := range events {
		matches := func(got string) bool { return strings.HasPrefix(got, want) }
		w.eventually(want, func() bool { return slices.ContainsFunc(w.backend.summaries(), matches) })
	}
}

func TestHookWaitsForTheArchive(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, a := newColdChat(t, tidemark.ErrArchiveUnavailable)
		s := w.serve()
		a.through.Store(1 << 62)
		w.chat("conv/1", "one")
		time.Sleep(30 * time.Second)
		if n := s.metric("archive_errors_total"); n < 2 || n > 70 || len(w.backend.events()) > 0 {
			t.Errorf("%v failed attempts of two streams in 30 s, and the events %q", n, w.backend.summaries())
		}
		a.through.Store(0)
		w.await("message conv/1 1 one", "undelivered bob conv/1 from 1 1 one")
		if gaps := s.metric("gaps_total"); gaps > 0 {
			t.Errorf("%v gaps", gaps)
		}
	})
}

func TestDamagedMessageIsAGap(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, a := newColdChat(t, tidemark.ErrArchiveDamaged)
		s := w.serve()
		w.chat("conv/cold", "cannot be read")
		w.chat("conv/1", "before")
		time.Sleep(time.Second) // both wait to become due
		a.through.Store(must(w.Append(w.ctx, client.Draft{Timeline: "other"})).Position.Index + 1)
		w.chat("conv/1", "damaged")
		w.await("gap archive_damaged", "undelivered bob conv/1 from 1")
		w.chat("conv/1", "after")
		w.await("message conv/1 3 after", "undelivered bob conv/1 from 3 3 after")
		if s.metric("gaps_total") == 0 || s.metric("archive_errors_total") == 0 {
			t.Error("the metrics do not show the damage")
		}
	})
}

// With a real archive: one gap covers a damaged run, also at the very start of the feed.
func TestFeedThatBeginsWithDamage(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		bucket := buckettest.NewFaulty(buckettest.Memory())
		w := newWorld(t, 1, rpctest.Options{
			Archive: archive.Config{Bucket: bucket, Grace: time.Hour, CacheBytes: 1}, Round: time.Second,
		})
		w.options.Events = []string{hook.TypeMessage}
		w.options.FromStart = true
		for range 5 {
			w.say("conv/1", "alice", "cold")
		}
		w.say("conv/1", "alice", "hot")
		check(w.SetPolicy(w.ctx, tidemark.Policy{Prefix: "conv/", ArchiveAfter: time.Second, KeepHot: 1}))
		w.eventually("a run is archived", func() bool { return must(w.cluster.Leader().Archive.Status()).Moved > 0 })
		bucket.Set(buckettest.Damage, buckettest.Get)
		w.serve()
		w.expect("gap archive_damaged", "message conv/1 6 hot")
	})
}

func TestRunThatWasGivenUpIsAGap(t *testing.T) {
	for kind, want := range map[string][]string{
		hook.TypeMessage:     {"message other 1 before", "gap archive_damaged", "message conv/1 6 hot"},
		hook.TypeUndelivered: {"gap archive_damaged"},
	} {
		t.Run(kind, func(t *testing.T) {
			bubble.Run(t, func(t *testing.T) {
				bucket := buckettest.Memory()
				w := newWorld(t, 1, rpctest.Options{
					Archive: archive.Config{Bucket: bucket, Grace: time.Hour, CacheBytes: 1}, Round: time.Second,
				})
				w.options.Events = []string{kind}
				w.options.FromStart = true
				w.say("other", "alice", "before")
				for range 5 {
					w.say("conv/1", "alice", "cold")
				}
				w.say("conv/1", "alice", "hot")
				check(w.SetPolicy(w.ctx, tidemark.Policy{Prefix: "conv/", ArchiveAfter: time.Second, KeepHot: 1}))
				cold := w.cluster.Leader().Archive
				w.eventually("a run is archived", func() bool { return must(cold.Status()).Moved > 0 })
				page, _, err := cold.Verify(w.ctx, "", query.RunPosition{})
				check(err)
				object := page.Runs[0].Object
				check(bucket.Delete(w.ctx, object.String()))
				must(cold.GiveUp(w.ctx, object))
				w.serve()
				w.expect(want...)
			})
		})
	}
}

func TestReactionToAnArchivedMessageHoldsUpNoNotification(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, _ := newColdChat(t, tidemark.ErrArchiveUnavailable)
		w.options.Events = []string{hook.TypeUndelivered, hook.TypeReacted}
		w.say("conv/cold", "bob", "old")
		w.serve()
		must(w.React(w.ctx, "conv/cold", "alice", tidemark.Reaction{Target: 1, Key: "+"}))
		w.chat("conv/1", "one")
		w.expect("undelivered bob conv/1 from 1 1 one 1/1")
	})
}
