package turns

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

const patience = 10 * time.Second

// line is a queue that notes who has begun, and who has stalled.
type line struct {
	*Queue
	t *testing.T

	mu    sync.Mutex
	story []string
	turns map[string]Turn
}

// newLine returns a queue whose places are held by "0", "1" and so on.
func newLine(t *testing.T, window int) *line {
	l := &line{Queue: New(func() int { return window }, patience), t: t, turns: map[string]Turn{}}
	for i := range window {
		turn, ok := l.Try()
		if !ok {
			t.Fatalf("place %d is not free", i)
		}
		l.turns[fmt.Sprint(i)] = turn
	}
	if _, ok := l.Try(); ok {
		t.Fatal("there is a place beyond the window")
	}
	return l
}

func (l *line) wait(lane string, names ...string) *Party {
	p := &Party{}
	for _, name := range names {
		l.Wait(p, lane, func(turn Turn, err error) {
			l.mu.Lock()
			defer l.mu.Unlock()
			if err != nil {
				l.story = append(l.story, name+" stalls")
				return
			}
			l.story = append(l.story, name)
			l.turns[name] = turn
		})
	}
	return p
}

func (l *line) turn(name string) Turn {
	synctest.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	turn, begun := l.turns[name]
	if !begun {
		l.t.Fatalf("%s has not begun: %v", name, l.story)
	}
	return turn
}

func (l *line) end(names ...string) {
	for _, name := range names {
		l.turn(name).End(true)
	}
}

func (l *line) want(story string) {
	l.t.Helper()
	synctest.Wait()
	l.mu.Lock()
	defer l.mu.Unlock()
	if got := strings.Join(l.story, ", "); got != story {
		l.t.Errorf("got %q, want %q", got, story)
	}
	l.story = nil
}

func TestLanesTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLine(t, 1)
		l.wait("crowd", "a", "b", "c", "d")
		l.wait("pair", "x", "y")
		l.want("")
		l.end("0", "a", "x", "b", "y", "c", "d")
		l.want("a, x, b, y, c, d")
		if l.Waiting()+l.Begun()+len(l.lanes)+l.rotation.Len() > 0 {
			t.Errorf("something is left: %+v", l.Queue)
		}
	})
}

func TestThoseWhoMoveUpHaveAReserveAndStarveNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLine(t, reserveShare)
		l.wait("crowd", "a")
		second, third := l.wait("crowd", "b", "c"), l.wait("crowd", "d", "e")
		l.MoveUp(third)
		l.MoveUp(third)
		l.MoveUp(second)
		l.want("d")
		l.end("0")
		l.want("a")
		l.end("1") // b has kept its place in the lane
		l.want("b")
		l.end("d", "e")
		l.want("e, c")
	})
}

func TestAWaitLastsWhileOthersSucceed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLine(t, 1)
		l.wait("crowd", "a", "b", "c")
		l.EndParty(l.wait("crowd", "gone"))
		for _, name := range []string{"0", "a", "b"} {
			time.Sleep(patience - 2*sweepInterval)
			l.end(name)
		}
		l.want("a, gone stalls, b, c")
		if left := time.Until(l.turn("c").Deadline); left != patience {
			t.Errorf("the last turn has %v", left)
		}
	})
}

func TestAWaitEndsWhenNothingSucceeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLine(t, 1)
		l.wait("crowd", "a", "b")
		time.Sleep(patience / 2)
		l.wait("crowd", "later")
		l.turn("0").End(false)
		if left := time.Until(l.turn("a").Deadline); left != patience/2 {
			t.Errorf("a turn after half of the patience has %v", left)
		}
		time.Sleep(patience / 2)
		l.want("a, b stalls")
		time.Sleep(patience / 2)
		l.want("later stalls")
	})
}

func TestTheWindowMayChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLine(t, 3)
		l.window = func() int { return 2 }
		l.wait("crowd", "a", "b", "c")
		l.end("0")
		l.want("")
		l.window = func() int { return 4 }
		l.end("1")
		l.want("a, b, c")
	})
}

func TestACrowdWaitsWithoutGoroutines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const crowd = 10_000
		l, before := newLine(t, 1), runtime.NumGoroutine()
		var order []int
		for i := range crowd {
			l.Wait(&Party{}, "crowd", func(turn Turn, _ error) {
				order = append(order, i)
				turn.End(true)
			})
		}
		if more := runtime.NumGoroutine() - before; more > 0 {
			t.Errorf("%d goroutines wait", more)
		}
		l.end("0")
		synctest.Wait()
		if len(order) != crowd || !slices.IsSorted(order) {
			t.Errorf("%d have begun, or in another order", len(order))
		}
	})
}
