package search

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/blevesearch/bleve/v2/index/scorch"
	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

// obstruct keeps the index from creating segments, by directories that have their names.
func obstruct(s *Server) (lift func()) {
	var made []string
	for id := range 64 {
		name := filepath.Join(s.index.storePath(), fmt.Sprintf("%012x.zap", id))
		if _, err := os.Stat(name); os.IsNotExist(err) {
			// Bleve removes an empty directory of that name, so it appears with its content.
			check(os.MkdirAll(filepath.Join(s.options.Dir, "obstacle", "content"), 0o700))
			check(os.Rename(filepath.Join(s.options.Dir, "obstacle"), name))
			made = append(made, name)
		}
	}
	return func() {
		for _, name := range made {
			check(os.RemoveAll(name))
		}
	}
}

// addLargeSegment makes the index so large that Bleve leaves a few small segments alone. Only a purge then merges.
func addLargeSegment(x *index) {
	b := x.newBatch()
	for seq := range uint64(batchDocuments) {
		b.put(&pb.SearchHit{Timeline: "large", SeqId: seq + 1})
	}
	check(b.write(nil))
}

// withSecret returns a server that is up to date with a secret in c:1, and a function that reads its metric of failure.
func withSecret(t *testing.T) (w *world, s *Server, secret string, failing func() bool) {
	w, secret = newWorld(t, 1, rpctest.Options{}), rand.Text()
	w.say("c", secret, "kept")
	o, registry := w.options(), prometheus.NewRegistry()
	o.PurgeInterval, o.Registerer = time.Hour, registry
	return w, w.open(o), secret, func() bool {
		for _, family := range must(registry.Gather()) {
			if family.GetName() == "tidemark_search_index_failing" {
				return family.GetMetric()[0].GetGauge().GetValue() == 1
			}
		}
		panic("there is no such metric")
	}
}

func TestAServerThatCannotPurgeSaysSoAndFollowsTheFeed(t *testing.T) {
	t.Parallel()
	w, s, secret, failing := withSecret(t)
	addLargeSegment(s.index)
	check(s.purge(w.ctx))
	lift := obstruct(s)
	ctx, stop := context.WithCancel(w.ctx)
	var loops sync.WaitGroup
	defer loops.Wait()
	defer stop()
	loops.Go(func() { _ = s.repeat(ctx, s.options.Interval, s.keepUp) })
	must(w.Redact(w.ctx, "c", 1))
	caller := dialSearch(t, listen(t, s))
	_, err := caller.EraseIndex(w.ctx, &pb.EraseIndexRequest{})
	if status.Code(err) != codes.Unavailable || !strings.Contains(err.Error(), "is a directory") {
		t.Fatalf("erasing gives %v", err)
	}
	if err := s.Ready(); err != nil || !failing() { // its answers are right
		t.Errorf("the readiness is %v, and the metric %v", err, failing())
	}
	w.expect(s, words(secret), "")
	loops.Go(func() { _ = s.repeat(ctx, s.options.PurgeInterval, s.purge) })
	eventually(t, "the periodic purge has failed", func() bool { return valueOf(s.metrics.failures) > 0 })
	lift()
	eventually(t, "a retry has purged", func() bool { return !failing() && !holds(s, secret) })
	must(caller.EraseIndex(w.ctx, &pb.EraseIndexRequest{}))
}

func TestAServerThatCannotWriteServesNoRemovedText(t *testing.T) {
	t.Parallel()
	w, s, secret, failing := withSecret(t)
	lift := obstruct(s)
	w.say("c", "new")
	if err := s.keepUp(w.ctx); !errors.Is(err, errIndexFails) || !failing() {
		t.Fatalf("the update gives %v, and the metric %v", err, failing())
	}
	if err := s.Ready(); !errors.Is(err, errIndexFails) {
		t.Errorf("the readiness is %v", err)
	}
	must(w.Redact(w.ctx, "c", 1))
	if answer, err := s.search(w.ctx, words(secret)); status.Code(err) != codes.Unavailable {
		t.Errorf("the query gives %v, %v", answer, err)
	}
	if err := s.erase(w.ctx); err == nil || !strings.Contains(err.Error(), "is a directory") {
		t.Errorf("erasing gives %v", err)
	}
	lift()
	w.run(s)
	eventually(t, "the server is ready", func() bool { return s.Ready() == nil })
	w.expect(s, words(""), "c:3 c:2")
}

func TestAPanicOfTheMergerEndsTheServer(t *testing.T) {
	t.Parallel()
	w, s, _, _ := withSecret(t)
	report := scorch.RegistryAsyncErrorCallbacks[callbacks]
	report(scorch.NewScorchError(merging, "panic: out of range", scorch.ErrAsyncPanic), s.index.storePath())
	if err := s.Run(w.ctx); err == nil || !strings.Contains(err.Error(), "out of range") {
		t.Errorf("got %v", err)
	}
}

func TestRebuildReplacesAnIndexThatIsCutShort(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	w.say("c", "hello")
	o := w.options()
	s := w.open(o)
	check(s.Close())
	check(os.Truncate(filepath.Join(s.index.storePath(), "root.bolt"), int64(2*os.Getpagesize())))
	if documents, err := Rebuild(w.ctx, o); documents != 1 || err != nil {
		t.Errorf("got %d documents, %v", documents, err)
	}
}
