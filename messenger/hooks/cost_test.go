package hooks

import (
	"context"
	"fmt"
	"net/http"
	"path"
	"slices"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
)

// countCalls returns a function that counts the calls of the world's servers while something happens.
func (w *world) countCalls() func(during func()) (total int, byMethod map[string]int) {
	var mu sync.Mutex
	var calls []string
	note := func(method string) {
		mu.Lock()
		defer mu.Unlock()
		calls = append(calls, path.Base(method))
	}
	taken := func() []string {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(calls)
	}
	unary := func(
		ctx context.Context, method string, in, out any, c *grpc.ClientConn, next grpc.UnaryInvoker, o ...grpc.CallOption,
	) error {
		note(method)
		return next(ctx, method, in, out, c, o...)
	}
	stream := func(
		ctx context.Context, d *grpc.StreamDesc, c *grpc.ClientConn, method string, next grpc.Streamer, o ...grpc.CallOption,
	) (grpc.ClientStream, error) {
		note(method)
		return next(ctx, d, c, method, o...)
	}
	w.options.ClientOptions = append(w.options.ClientOptions,
		client.WithDialOptions(grpc.WithChainUnaryInterceptor(unary), grpc.WithChainStreamInterceptor(stream)))
	return func(during func()) (total int, byMethod map[string]int) {
		before := len(taken())
		during()
		byMethod = map[string]int{}
		for _, method := range taken()[before:] {
			byMethod[method]++
			total++
		}
		return total, byMethod
	}
}

// newCrowd is newChat without a delay, and with 1,000 users in conv/crowd.
func newCrowd(t *testing.T) *world {
	w := newChat(t)
	w.options.Prefix = "conv/"
	w.options.UndeliveredAfter = 0
	users := make([]tidemark.Principal, 1000)
	for i := range users {
		users[i] = tidemark.Principal(fmt.Sprint("user", i))
	}
	w.join("conv/crowd", users...)
	w.join("conv/crowd", "alice")
	return w
}

func (w *world) awaitEvents(n int) {
	w.t.Helper()
	w.eventually(fmt.Sprint(n, " events"), func() bool { return len(w.backend.events()) >= n })
}

func TestCallsForALargeGroup(t *testing.T) {
	depth.Only(t)
	bubble.Run(t, func(t *testing.T) {
		w := newCrowd(t)
		count := w.countCalls()
		w.serve()
		idle := func() { time.Sleep(20 * time.Second) }
		empty, _ := count(idle)
		for i := range 2 {
			total, calls := count(func() {
				w.chat("conv/crowd", "hello")
				w.awaitEvents(1000 * (i + 1))
				time.Sleep(2 * tick)
			})
			if t.Logf("a message takes %d calls: %v", total, calls); total > 30 {
				t.Error("want at most 30")
			}
		}
		total, calls := count(idle)
		if t.Logf("20 idle seconds take %d calls: %v", total, calls); total > empty+2 || calls["GetUnread"] > 0 {
			t.Errorf("without users they took %d", empty)
		}
		w.say("conv/crowd", "alice", "no fan-out, so its users are listed in two pages")
		w.awaitEvents(3000)
	})
}

func TestDirectMessageOvertakesALargeGroup(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newCrowd(t)
		w.serve()
		var once sync.Once
		w.backend.answerBy(func(_ http.ResponseWriter, _ *http.Request, events []hook.Event) int {
			if events[len(events)-1].Timeline == "conv/crowd" {
				once.Do(func() { w.chat("conv/2", "during the group's first request") })
			}
			time.Sleep(time.Duration(len(events)) * time.Millisecond)
			return http.StatusNoContent
		})
		w.chat("conv/crowd", "hello")
		w.chat("conv/1", "just after")
		w.awaitEvents(1002)
		for id, most := range map[tidemark.TimelineID]int{"conv/1": 0, "conv/2": itemsAtOnce + 1} {
			if at := slices.IndexFunc(w.backend.events(), func(e hook.Event) bool { return e.Timeline == id }); at > most {
				t.Errorf("%d events came before that of %s", at, id)
			}
		}
	})
}

func TestFullQueueDelaysNoWithdrawal(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.notified().stop()
		w.options.UndeliveredAfter = 10 * time.Second
		w.options.MaxWaiting = 1
		w.serve()
		w.chat("conv/2", "fills the queue")
		time.Sleep(time.Second)
		w.chat("conv/1", "waits in the feed")
		w.read("bob", "conv/1", 2)
		w.expect("withdrawn bob conv/1 read 2 1/2", "undelivered bob conv/2 from 1 1 fills the queue 1/2",
			"undelivered bob conv/1 from 3 3 waits in the feed 1/2")
	})
}
