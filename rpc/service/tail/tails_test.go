package tail

import (
	"fmt"
	"runtime"
	"slices"
	"testing"

	"tidemark"
	"tidemark/internal/query"
)

func newSubscription(stream *tailStream, tag uint64) *subscription {
	return &subscription{stream: stream, tag: tag, priority: NormalPriority}
}

// taken are the tags that wait in the queue of a stream, which is emptied.
func (t *tailStream) taken() (tags []uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	round := &t.rounds[NormalPriority]
	round.begin(&t.queue)
	for s := t.queue.pop(); s != nil; s = t.queue.pop() {
		round.take(s)
		s.queued = false
		tags = append(tags, s.tag)
	}
	slices.Sort(tags)
	return tags
}

func newQuietStream() *tailStream {
	return &tailStream{
		wake: make(chan struct{}, 1), room: make(chan struct{}, 1), subscriptions: map[uint64]*subscription{},
	}
}

// pass does what run does with what was told.
func (t *Tails) pass() {
	t.mu.Lock()
	commits, all := t.commits, t.all
	t.commits, t.bytes, t.all = nil, 0, false
	t.mu.Unlock()
	t.wake(commits, all)
}

// commitOf returns a commit that has changed the timelines.
func commitOf(names ...tidemark.TimelineID) *query.Commit {
	c := &query.Commit{Bytes: 1 << 10}
	for _, name := range names {
		c.Timelines = append(c.Timelines, query.Growth{Timeline: name, Last: 1})
	}
	return c
}

func TestTailsWakeWhoWaits(t *testing.T) {
	t.Parallel()
	tails, stream := NewTails(), newQuietStream()
	if tails.Follows("a") {
		t.Error("commits are wanted although nobody waits")
	}
	subscriptions := make([]*subscription, 4)
	for i, timeline := range []tidemark.TimelineID{"a", "a", "b", "a"} {
		subscriptions[i] = newSubscription(stream, uint64(i))
		tails.enter(subscriptions[i], timeline, 100)
	}
	woken := func(names ...tidemark.TimelineID) string {
		tails.Committed(commitOf(names...))
		tails.pass()
		return fmt.Sprint(stream.taken())
	}
	if got := woken("a", "c", "a"); got != "[0 1 3]" {
		t.Errorf("a woke %v", got)
	}
	tails.leave(subscriptions[0])
	if got := woken("a", "b"); got != "[1 2 3]" {
		t.Errorf("a and b woke %v", got)
	}
	for _, s := range subscriptions[1:] {
		tails.leave(s)
	}
	if len(tails.topics) != 0 || tails.subscriptions.Load() != 0 {
		t.Errorf("%d topics and %d subscriptions are left", len(tails.topics), tails.subscriptions.Load())
	}
}

// A stream is woken when everything that was committed together is in its queue.
func TestTailsWakeOnce(t *testing.T) {
	t.Parallel()
	const subscriptions, commits = 200, 100
	tails, stream := NewTails(), newQuietStream()
	var names []tidemark.TimelineID
	for i := range uint64(subscriptions) {
		names = append(names, tidemark.TimelineID(fmt.Sprint(i)))
		tails.enter(newSubscription(stream, i), names[i], subscriptions)
	}
	woken := make(chan int)
	go func() {
		for range commits {
			<-stream.wake
			woken <- len(stream.taken())
		}
	}()
	for range commits {
		tails.Committed(commitOf(names...))
		go tails.pass()
		if n := <-woken; n != subscriptions {
			t.Fatalf("the stream woke when %d of %d subscriptions were in its queue", n, subscriptions)
		}
	}
}

// Commits beyond a bound, and a state that was replaced, wake everybody.
func TestTailsWakeAll(t *testing.T) {
	t.Parallel()
	tails, stream := NewTails(), newQuietStream()
	for i := range uint64(3) {
		tails.enter(newSubscription(stream, i), tidemark.TimelineID(fmt.Sprint(i)), 100)
	}
	tails.Committed(nil)
	tails.Committed(commitOf("1"))
	tails.pass()
	if got := fmt.Sprint(stream.taken()); got != "[0 1 2]" {
		t.Errorf("a state that was replaced woke %v", got)
	}
	for range 2 * maxKeptBytes >> 10 {
		tails.Committed(commitOf("other"))
	}
	if tails.bytes > maxKeptBytes+1<<10 {
		t.Errorf("%d bytes are kept", tails.bytes)
	}
	tails.pass()
	if got := fmt.Sprint(stream.taken()); got != "[0 1 2]" {
		t.Errorf("too many commits woke %v", got)
	}
}

func TestTailsAreBounded(t *testing.T) {
	t.Parallel()
	tails, stream := NewTails(), newQuietStream()
	first := newSubscription(stream, 1)
	if !tails.enter(first, "a", 1) || tails.enter(newSubscription(stream, 2), "a", 1) {
		t.Fatal("not exactly one was let in")
	}
	tails.leave(first)
	if !tails.enter(newSubscription(stream, 3), "a", 1) {
		t.Error("what left takes room")
	}
}

// Each priority gets its share of the turns, and the turns that others leave.
func TestReadyQueueShares(t *testing.T) {
	t.Parallel()
	var q readyQueue
	push := func(p Priority, n int) {
		for range n {
			q.push(&subscription{priority: p})
		}
	}
	count := func(n int) (got [priorities]int) {
		for range n {
			if s := q.pop(); s != nil {
				got[s.priority]++
			}
		}
		return got
	}
	push(HighPriority, 100)
	push(NormalPriority, 100)
	push(LowPriority, 100)
	if got := count(42); got != [priorities]int{HighPriority: 32, NormalPriority: 8, LowPriority: 2} {
		t.Errorf("of 42 turns: %v", got)
	}
	count(1000)
	if q.pop() != nil {
		t.Error("the queue is not empty")
	}
	push(LowPriority, 50)
	if got := count(50); got[LowPriority] != 50 {
		t.Errorf("alone it got %v of 50 turns", got)
	}
}

func TestFIFO(t *testing.T) {
	t.Parallel()
	var f fifo
	next, want := uint64(0), uint64(0)
	for round := range 50 {
		for range 7 {
			next++
			f.push(&subscription{tag: next})
		}
		for range 3 + round%5 {
			if f.len() == 0 {
				break
			}
			want++
			if got := f.pop().tag; got != want {
				t.Fatalf("got %d, want %d", got, want)
			}
		}
	}
}

// An idle subscription takes less than a KiB on the server, with its timeline's name. All
// that is allocated counts, also what maps leave behind when they grow: the size of the
// heap would count what earlier tests leave to the collector, too.
func TestIdleSubscriptionIsSmall(t *testing.T) {
	const count = 50_000
	allocated := func() uint64 {
		var stats runtime.MemStats
		runtime.ReadMemStats(&stats)
		return stats.TotalAlloc
	}
	before := allocated()
	tails, stream := NewTails(), newQuietStream()
	for i := range uint64(count) {
		s := newSubscription(stream, i)
		tails.enter(s, tidemark.TimelineID(fmt.Sprintf("inbox/user-%012d", i)), count)
		stream.subscriptions[i] = s
		stream.ready(s)
	}
	stream.taken()
	each := (allocated() - before) / count
	t.Logf("at most %d bytes for each subscription", each)
	if each >= 1024 {
		t.Errorf("up to %d bytes for each subscription", each)
	}
}
