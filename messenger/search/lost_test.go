package search

import (
	"testing"
	"time"

	"tidemark"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	storequery "tidemark/internal/query"
	"tidemark/testbed/rpctest"
)

// A server that was away cannot know what the lost entries were. One of them may have been a redaction.
func TestLostEntryRebuildsTheIndex(t *testing.T) {
	t.Parallel()
	bucket := buckettest.Memory()
	w := newWorld(t, 1, rpctest.Options{
		Archive: archive.Config{Bucket: bucket, Grace: time.Hour, CacheBytes: 1}, Round: 50 * time.Millisecond,
	})
	w.say("c", "secret")
	w.say("other", "kept")
	s := w.open(w.options())
	w.expect(s, words("secret"), "c:1")
	must(w.Redact(w.ctx, "c", 1))
	w.say("c", "hot")
	check(w.SetPolicy(w.ctx, tidemark.Policy{Prefix: "c", Partial: true, ArchiveAfter: time.Second, KeepHot: 1}))
	cold := w.cluster.Leader().Archive
	eventually(t, "the redaction is archived", func() bool { return must(cold.Status()).State.Entries == 2 })
	page, _, err := cold.Verify(w.ctx, "", storequery.RunPosition{})
	check(err)
	for _, run := range page.Runs {
		check(bucket.Delete(w.ctx, run.Object.String()))
		if must(cold.GiveUp(w.ctx, run.Object)).Recovered {
			t.Fatalf("%s are not lost", &run)
		}
	}

	// The new index begins after the lost entries, so the second update continues it.
	for range 2 {
		w.update(s)
		w.expect(s, words(""), "c:3 other:1")
	}
	if builds := valueOf(s.metrics.builds); builds != 2 {
		t.Errorf("%v builds, want the first one and one more", builds)
	}
}
