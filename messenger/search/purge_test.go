package search

import (
	"bytes"
	"crypto/rand"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

// holds reports whether a file has a word as stored text, or a segment has it as a term. The word must be random, so
// that compression leaves most of it as it is.
func holds(s *Server, word string) (found bool) {
	for _, name := range must(filepath.Glob(filepath.Join(s.index.storePath(), "*"))) {
		content, _ := os.ReadFile(name) // a merge may remove it meanwhile
		found = found || bytes.Contains(content, []byte(word[4:len(word)-4]))
	}
	check(s.index.view(func(reader *snapshot) error {
		for _, segment := range reader.segments {
			found = found || must(must(segment.Segment().Dictionary(fieldText)).Contains([]byte(strings.ToLower(word))))
		}
		return nil
	}))
	return found
}

func TestPurge(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{})
	redacted, edited, trimmed, deleted, kept := rand.Text(), rand.Text(), rand.Text(), rand.Text(), rand.Text()
	w.say("c", trimmed, edited, redacted, kept)
	w.say("d", deleted)
	s := w.open(w.options()) // one segment
	for i, step := range []struct {
		word string
		do   func()
	}{
		{redacted, func() { must(w.Redact(w.ctx, "c", 3)) }},
		{trimmed, func() { must(w.Trim(w.ctx, "c", 2)) }},
		{edited, func() { must(w.Revise(w.ctx, "c", 2, client.Content{Payload: []byte("new")})) }},
		{deleted, func() { must(w.DeleteTimeline(w.ctx, "d")) }},
	} {
		eventually(t, "the index holds the word", func() bool { return holds(s, step.word) })
		step.do()
		w.update(s)
		check(s.index.purge(w.ctx))
		if holds(s, step.word) {
			t.Errorf("after step %d, the index still holds the word", i)
		}
	}
	w.expect(s, words(""), "c:4 c:2")
	if !holds(s, kept) || s.documents() != 2 {
		t.Errorf("the index has %d documents, and holds the kept word: %v", s.documents(), holds(s, kept))
	}
}

func files(s *Server) []string { return must(filepath.Glob(s.index.storePath() + "/*.zap")) }

func segmentIDs(s *Server) (ids []uint64) {
	check(s.index.view(func(reader *snapshot) error {
		for _, segment := range reader.segments {
			ids = append(ids, segment.Id())
		}
		return nil
	}))
	return ids
}

// The segments are large enough that Bleve does not merge them by itself.
func TestPurgeRewritesOnlySegmentsWithDeletions(t *testing.T) {
	t.Parallel()
	x := newIndex(t.TempDir())
	check(x.open())
	defer x.close()
	s, b := &Server{index: x}, x.newBatch()
	for _, timeline := range []string{"a", "b"} {
		for seq := range uint64(batchDocuments) {
			b.put(&pb.SearchHit{Timeline: timeline, SeqId: seq + 1})
		}
		check(b.write(nil))
	}
	before := segmentIDs(s)
	b.remove("b", 1)
	check(b.write(nil))
	check(x.purge(t.Context()))
	after := segmentIDs(s)
	if len(files(s)) != 2 || !slices.Contains(after, before[0]) || slices.Contains(after, before[1]) {
		t.Errorf("the segments %v have become %v, in %v", before, after, files(s))
	}
}

func TestServerPurges(t *testing.T) {
	t.Parallel()
	w, secret := newWorld(t, 1, rpctest.Options{}), rand.Text()
	w.say("c", secret, "kept")
	o := w.options()
	o.PurgeInterval = 50 * time.Millisecond
	s := w.open(o)
	w.run(s)
	must(w.Redact(w.ctx, "c", 1))
	eventually(t, "the secret has left the files", func() bool { return !holds(s, secret) })
}

func TestExpiredTextLeavesAnswersAndFiles(t *testing.T) {
	t.Parallel()
	w, secret := newWorld(t, 1, rpctest.Options{}), rand.Text()
	w.say("c", secret)
	w.say("d", "kept")
	o := w.options()
	o.PurgeInterval = 50 * time.Millisecond
	s := w.open(o)
	w.run(s)
	eventually(t, "the index holds the secret", func() bool { return holds(s, secret) })
	must(w.SetLifetime(w.ctx, "c", time.Second))
	eventually(t, "the secret has left the files", func() bool { return !holds(s, secret) })
	w.expect(s, words(""), "d:1")
}
