package search

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/blevesearch/bleve/v2"
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

const day = 24 * time.Hour

// history imports a timeline with one message for each age. The oldest must come first.
func (w *world) history(timeline tidemark.TimelineID, ages ...time.Duration) {
	var messages []client.Message
	now := time.Now()
	for i, age := range ages {
		messages = append(messages, client.Message{
			Draft: client.Draft{ID: tidemark.MessageID(fmt.Sprint("m", i)), Payload: []byte("text")},
			SeqID: tidemark.SeqID(i + 1), ServerTime: now.Add(-age),
		})
	}
	for part := range slices.Chunk(messages, 1000) {
		must(w.Import(w.ctx, timeline, tidemark.Digest{}, part))
	}
}

// spread returns n ages from oldest on, a second apart.
func spread(oldest time.Duration, n int) (ages []time.Duration) {
	for i := range n {
		ages = append(ages, oldest-time.Duration(i)*time.Second)
	}
	return ages
}

func (w *world) windowOf(window time.Duration) Options {
	o := w.options()
	o.Window = window
	return o
}

// settle updates a server until no expiry is under way, and checks how many documents it has then.
func (w *world) settle(s *Server, documents uint64) {
	w.t.Helper()
	for w.update(s); s.expiry != nil; {
		w.update(s)
	}
	if got := s.documents(); got != documents {
		w.t.Errorf("the index has %d documents, want %d", got, documents)
	}
}

func later(s *Server, by time.Duration) { s.now = func() time.Time { return time.Now().Add(by) } }

func valueOf(counter prometheus.Counter) float64 {
	var m dto.Metric
	check(counter.Write(&m))
	return m.GetCounter().GetValue()
}

func TestMessagesLeaveTheWindow(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	followed := w.open(w.windowOf(32 * day))
	w.history("c", 40*day, 31*day+time.Hour, 31*day+time.Minute, 20*day, time.Hour)
	must(w.UpdateTimeline(w.ctx, "c", map[string]string{"title": "old club"}))
	servers := []*Server{followed, w.open(w.windowOf(32 * day))}
	for _, s := range servers {
		w.settle(s, 5)
		w.expect(s, words("text"), "c:5 c:4 c:3 c:2")
		later(s, day)
		w.expect(s, words("text"), "c:5 c:4") // without an update
		w.settle(s, 5)                        // a step is two days
	}
	for _, seq := range []tidemark.SeqID{1, 2} {
		must(w.Revise(w.ctx, "c", seq, client.Content{Payload: []byte("edited")}))
	}
	for _, s := range servers {
		w.settle(s, 4)
		w.expect(s, words("edited"), "")
		later(s, 13*day)
		w.settle(s, 2)
		answer := must(s.search(w.ctx, words("")))
		off := time.Since(answer.GetIndexedSince().AsTime()) - 19*day
		if answer.GetTotal() != 1 || off.Abs() > patience {
			t.Errorf("the answer is %v", answer)
		}
		timelines := &pb.SearchRequest{Query: "club", Timelines: true}
		w.expect(s, timelines, "c:0")
		if answer := must(s.search(w.ctx, timelines)); answer.IndexedSince != nil {
			t.Errorf("a search for timelines says %v", answer)
		}
	}
	whole := w.open(w.options())
	if pages(w.ctx, words(""), whole)[0].IndexedSince != nil ||
		pages(w.ctx, words(""), whole, followed)[0].IndexedSince == nil {
		t.Error("an answer must name a window exactly if one of its servers has one")
	}
}

func TestWindowChangesBetweenStarts(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	// The times of 1999 have fewer digits, and sort after those of today.
	in1999 := time.Since(time.Date(1999, 1, 1, 0, 0, 0, 0, time.UTC))
	w.history("c", slices.Concat([]time.Duration{in1999}, spread(100*day, batchDocuments+50), spread(5*day, 2))...)
	must(w.UpdateTimeline(w.ctx, "c", map[string]string{"title": "club"}))
	o := w.options()
	o.Interval = time.Nanosecond // each update does one batch of an expiry
	for _, start := range []struct {
		window    time.Duration
		documents uint64
		builds    float64
	}{{0, batchDocuments + 54, 1}, {10 * day, 3, 0}, {10 * day, 3, 0}, {day, 1, 0}, {6 * day, 3, 1}} {
		var log bytes.Buffer
		o.Window = start.window
		o.Logger = slog.New(slog.NewTextHandler(&log, nil))
		s := w.open(o)
		w.settle(s, start.documents)
		if start.window > 0 && must(s.index.progress()).Format == format {
			t.Error("a version without windows would take the index for complete")
		}
		check(s.Close())
		said := strings.Contains(log.String(), "the window is wider")
		if valueOf(s.metrics.builds) != start.builds || said != (start.window > 0 && start.builds > 0) {
			t.Errorf("window %v: %v builds, and the log is %s", start.window, valueOf(s.metrics.builds), &log)
		}
	}
	o.Window = -time.Second
	if _, err := Open(w.ctx, o); !errors.Is(err, tidemark.ErrInvalid) {
		t.Errorf("a negative window: %v", err)
	}
}

func TestExpiryReadsOnlyWhatHasAged(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	w.history("c", append(spread(15*day, 3), spread(day, batchDocuments+1)...)...)
	o := w.windowOf(16 * day)
	o.Interval = time.Nanosecond
	s := w.open(o)
	later(s, 2*day)
	if w.update(s); s.expiry != nil || s.documents() != batchDocuments+1 {
		t.Errorf("after one batch, %d documents and the terms %+v are left", s.documents(), s.expiry)
	}
}

func TestIndexOfAVersionWithoutWindows(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	w.history("c", 9*day, day)
	for stored, builds := range map[int]float64{format - 1: 1, format: 0} {
		o := w.options()
		s := w.open(o)
		at := s.progress.Load()
		old := must(json.Marshal(map[string]any{
			"Format": stored, "Unicode": at.Unicode, "Prefix": "", "Position": at.Position, "Complete": at.Complete,
		}))
		check(s.index.write(func(changes *bleve.Batch) error { changes.SetInternal(keyProgress, old); return nil }))
		check(s.Close())
		o.Window = 2 * day
		s = w.open(o)
		w.settle(s, 1)
		if got := valueOf(s.metrics.builds); got != builds {
			t.Errorf("format %d: %v builds, want %v", stored, got, builds)
		}
	}
}
