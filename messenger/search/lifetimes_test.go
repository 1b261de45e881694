package search

import (
	"testing"
	"time"

	"tidemark/testbed/longstop"
)

func TestExpiredTextIsNotFoundWhileItsTrimWaits(t *testing.T) {
	t.Parallel()
	var clock longstop.Clock
	w := newWorld(t, 1, clock.Options())
	must(w.SetLifetime(w.ctx, "c", time.Hour))
	w.say("c", "secret")
	w.say("d", "secret")
	o := w.options()
	before := w.open(o)
	w.expect(before, words("secret"), "d:1 c:1")
	check(before.Close())
	clock.Pass(w.cluster)

	later := func() time.Time { return time.Now().Add(longstop.Length) }
	restarted := must(Open(w.ctx, o))
	defer restarted.Close()
	restarted.now = later
	w.expect(restarted, words("secret"), "d:1")
	o.Dir, o.AttributesInterval = t.TempDir(), time.Nanosecond
	built := w.open(o)
	w.expect(built, words("secret"), "d:1")

	must(w.SetLifetime(w.ctx, "c", 0))
	for _, s := range []*Server{restarted, built} {
		w.update(s)
		w.expect(s, words("secret"), "d:1 c:1")
	}
	if left := built.progress.Load().Withheld; len(left) > 0 {
		t.Errorf("the index still waits for %q", left)
	}
}
