package search

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

// An index has the same after each change at once, after all changes together, and when it is built afterwards.
func TestChanges(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	prompt, late := w.open(w.options()), w.open(w.options())
	edit := func(seq tidemark.SeqID, text string) {
		must(w.Revise(w.ctx, "c", seq, client.Content{Payload: []byte(text)}, client.RevisedBy("editor")))
	}
	for _, step := range []struct {
		do          func()
		query, want string
	}{
		{func() { w.say("c", "old a", "old b", "old c", "old d"); w.say("c/d", "old") }, "old", "c/d:1 c:4 c:3 c:2 c:1"},
		{func() { edit(3, "newer"); edit(3, "newest") }, "newest", "c:3"},
		{func() { edit(2, "secret"); must(w.Redact(w.ctx, "c", 2)) }, "", "c/d:1 c:4 c:3 c:1"},
		{func() { must(w.Trim(w.ctx, "c", 3)) }, "old", "c/d:1 c:4"},
		{func() { must(w.DeleteTimeline(w.ctx, "c/d")) }, "old", "c:4"},
		{func() {
			must(w.Append(w.ctx, client.Draft{Timeline: "c/d", Payload: []byte("again")}, client.FanOutTo("inbox/bob")))
		}, "again", "c/d:2"},
	} {
		step.do()
		w.update(prompt)
		w.expect(prompt, words(step.query), step.want)
	}
	w.update(late)
	for _, s := range []*Server{prompt, late, w.open(w.options())} {
		w.expect(s, words(""), "c/d:2 c:4 c:3")
		w.expect(s, &pb.SearchRequest{Query: "newest", Sender: "alice"}, "c:3")
		w.expect(s, words("newer"), "")
	}
}

func TestAttributesOfTimelines(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	w.say("c/0", "lunch")
	for _, id := range []tidemark.TimelineID{"c/1", "c/2", "c/3", "c/4"} {
		must(w.UpdateTimeline(w.ctx, id, map[string]string{"title": "Lunch club"}))
	}
	s, lunch := w.open(w.options()), &pb.SearchRequest{Query: "lunch", Timelines: true}
	w.expect(s, lunch, "c/4:0 c/3:0 c/2:0 c/1:0")
	w.expect(s, words("lunch"), "c/0:1")
	must(w.UpdateTimeline(w.ctx, "c/1", map[string]string{"title": "Dinner"}))
	must(w.UpdateTimeline(w.ctx, "c/2", nil, "title"))
	stale := timelineHit(&client.Timeline{ID: "c/3", Attributes: map[string]string{"title": "Lunch club"}})
	must(w.DeleteTimeline(w.ctx, "c/3"))
	check(s.keepUp(w.ctx))
	b := s.index.newBatch()
	check(b.putIfChanged(stale, true)) // a listing that began before the deletion
	check(b.write(nil))
	w.expect(s, lunch, "c/4:0 c/2:0 c/1:0")
	w.update(s)
	w.expect(s, lunch, "c/4:0")
	w.expect(s, &pb.SearchRequest{Timelines: true, Attributes: map[string]string{"title": "Dinner"}}, "c/1:0")
}

// A redaction is out of the answers after one round of following the feed. TestServerPurges covers the loop of rounds.
func TestRedactionIsOutAfterOneRound(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	w.say("c", "secret")
	s := w.open(w.options())
	w.expect(s, words("secret"), "c:1")
	must(w.Redact(w.ctx, "c", 1))
	check(s.keepUp(w.ctx))
	w.expect(s, words("secret"), "")
}

func TestLag(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	s := must(Open(w.ctx, w.options()))
	defer s.Close()
	if answer := must(s.search(w.ctx, words(""))); !answer.GetRebuilding() || answer.Lag != nil || s.Ready() == nil {
		t.Errorf("before it is built, the index answers %v, and is ready: %v", answer, s.Ready())
	}
	w.update(s)
	w.say("c", "missing")
	least := time.Now()
	w.say("c", "missing too")
	if age, answer := time.Since(least), must(s.search(w.ctx, words(""))); answer.GetLag().AsDuration() < age {
		t.Errorf("the index lacks a message of %v ago, and answers %v", age, answer)
	}
	most := time.Now()
	w.update(s)
	if answer := must(s.search(w.ctx, words(""))); answer.GetLag().AsDuration() > time.Since(most) || s.Ready() != nil {
		t.Errorf("after an update, the index answers %v, and is ready: %v", answer, s.Ready())
	}
	s.progress.Load().Complete = time.Now().Add(-time.Hour)
	if s.Ready() == nil {
		t.Error("an index that is an hour behind is ready")
	}
}

func TestFeedThatIsTrimmed(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{Housekeeping: func(_ string, o *housekeeping.Options) {
		o.Interval, o.ChangesMaxEntries = 10*time.Millisecond, 20
	}})
	w.say("c", "redacted", "kept")
	s := w.open(w.options())
	must(w.Redact(w.ctx, "c", 1))
	eventually(t, "the feed has lost the redaction", func() bool {
		w.say("other", "filler")
		feed := must(w.Changes(client.ChangesFrom(s.progress.Load().Position)))
		defer feed.Close()
		_, err := feed.Next(w.ctx)
		return errors.Is(err, tidemark.ErrChangesTrimmed)
	})
	w.update(s)
	w.expect(s, words("-filler"), "c:2")
}

func TestIndexOfAnotherHistoryOrPrefix(t *testing.T) {
	t.Parallel()
	first, second := newWorld(t, 1, rpctest.Options{}), newWorld(t, 1, rpctest.Options{})
	first.say("a", "one")
	second.say("b", "two")
	second.say("c", "three")
	o := first.options()
	check(first.open(o).Close())
	o.Endpoints = second.cluster.Addresses()
	s := second.open(o)
	second.expect(s, words(""), "c:1 b:1")
	check(s.Close())
	o.Prefix = "b"
	second.expect(second.open(o), words(""), "b:1")
}

func TestRebuild(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	w.say("c", "one", "two")
	o := w.options()
	s := w.open(o)
	if _, err := Rebuild(w.ctx, o); !errors.Is(err, errInUse) {
		t.Errorf("rebuilding an index that is served: %v", err)
	}
	check(s.Close())
	check(os.WriteFile(filepath.Join(s.index.path, "store", "root.bolt"), []byte("damaged"), 0o600))
	if _, err := Open(w.ctx, o); err == nil {
		t.Fatal("a damaged index was opened")
	}
	if documents := must(Rebuild(w.ctx, o)); documents != 2 {
		t.Errorf("the index has %d documents", documents)
	}
	s = must(Open(w.ctx, o))
	defer s.Close()
	w.expect(s, words(""), "c:2 c:1")
}
