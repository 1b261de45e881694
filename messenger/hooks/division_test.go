package hooks

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/wait"
)

func someUsers(n int) (users []tidemark.Principal) {
	for i := range n {
		users = append(users, tidemark.Principal(fmt.Sprint("user", i)))
	}
	return users
}

// told counts the notifications of a text for each user.
func (w *world) told(text string) map[string]int {
	counts := map[string]int{}
	for _, e := range w.backend.events() {
		if e.Type == hook.TypeUndelivered && e.Message.Body == text {
			counts[e.User]++
		}
	}
	return counts
}

func (w *world) awaitTold(text string, n int) {
	w.t.Helper()
	w.eventually(fmt.Sprint(n, " users have heard of ", text), func() bool { return len(w.told(text)) == n })
}

func (w *world) awaitWorkers(servers ...*running) {
	w.t.Helper()
	w.eventually("all servers work", func() bool {
		d := w.status().Division
		return d != nil && len(d.Seats) == len(servers) &&
			!slices.ContainsFunc(servers, func(s *running) bool { return s.metric("workers") == 0 })
	})
}

func TestServersComeAndGoWithoutLoss(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const users = 24
		w := newQuickChat(t)
		w.join("conv/all", someUsers(users)...)
		during := func(text string, change func()) {
			t.Helper()
			w.chat("conv/all", text)
			change()
			w.awaitTold(text, users)
			wait.UntilNil(t, patience, w.compareBadges)
		}
		undivided := w.serve()
		w.options.Workers = 2
		first, second := w.serve(), (*running)(nil)
		during("undivided", func() {})
		during("upgrade", undivided.stop)
		during("join", func() { second = w.serve() })
		w.awaitWorkers(first, second)
		during("divided", func() {})
		if most := slices.Max(slices.Collect(maps.Values(w.told("divided")))); most != 1 {
			t.Errorf("a user has %d owners", most)
		}
		w.eventually("each server has some of the users", func() bool {
			a, b := first.metric("notices"), second.metric("notices")
			return a > 0 && b > 0 && a+b == users
		})
		during("an assistant dies", second.crash)
		third := w.serve()
		w.awaitWorkers(first, third)
		during("the active one dies", first.crash)
		w.options.Workers = 0
		w.serve()
		during("undivided again", third.stop)
		for _, user := range someUsers(users) {
			w.read(tidemark.ReaderID(user), "conv/all", 7)
		}
		wait.UntilNil(t, patience, w.compareBadges)
	})
}

func TestHeldEventsOfAllServersAreSent(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t)
		w.options.Workers = 1
		w.join("conv/a", someUsers(8)...)
		w.join("conv/b", someUsers(8)...)
		w.awaitWorkers(w.serve(), w.serve())
		w.backend.failOnBad(http.StatusInternalServerError)
		w.chat("conv/a", "bad")
		w.chat("conv/b", "other")
		w.awaitTold("other", 8)
		w.backend.answerBy(nil)
		w.awaitTold("bad", 8)
		w.eventually("nothing is held", func() bool { return w.status().Held == 0 && !w.status().Failing })
	})
}

func TestWorkersWithdrawWhatARestoreHasLost(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t)
		w.options.Workers = 3
		w.serve().stop()
		restore := w.backUp()
		w.notified()
		restore(0)
		w.eventually("it is withdrawn after the gap", func() bool {
			got := w.backend.summaries()
			return slices.Contains(got, "withdrawn bob conv/1 lost 2 0/0") && got[0] == "gap history_changed"
		})
	})
}

// Time is virtual: the cluster takes 5 ms for each user that it is asked about, and the endpoint 10 ms for an event.
func TestFourWorkersNotifyThreeTimesAsFast(t *testing.T) {
	const users = 600
	slow := func(
		ctx context.Context, method string, in, out any, c *grpc.ClientConn, next grpc.UnaryInvoker,
		o ...grpc.CallOption,
	) error {
		request, _ := in.(*pb.GetUnreadRequest)
		time.Sleep(time.Duration(1+len(request.GetUsers())) * 5 * time.Millisecond)
		return next(ctx, method, in, out, c, o...)
	}
	bubble.Run(t, func(t *testing.T) {
		rateOf := func(workers int) float64 {
			w := newQuickChat(t)
			w.options.Workers = workers
			w.options.UndeliveredAfter = 0
			w.options.ClientOptions = append(w.options.ClientOptions,
				client.WithDialOptions(grpc.WithChainUnaryInterceptor(slow)))
			w.backend.answerBy(func(_ http.ResponseWriter, _ *http.Request, events []hook.Event) int {
				time.Sleep(time.Duration(len(events)) * 10 * time.Millisecond)
				return http.StatusNoContent
			})
			w.join("conv/all", someUsers(users)...)
			defer w.serve().stop()
			w.chat("conv/all", "hello")
			began := time.Now()
			w.awaitEvents(users)
			return users / time.Since(began).Seconds()
		}
		one, four := rateOf(1), rateOf(4)
		if t.Logf("one worker sends %.0f a second, and four %.0f: %.2f times", one, four, four/one); four < 3*one {
			t.Error("want at least 3 times")
		}
	})
}

// Each start has its own offer, and a server that is killed within a lease removes none.
func TestOffersOfDeadServersDoNotLockOutALiveOne(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newQuickChat(t)
		w.options.Workers = 1
		for i := 0; ; i++ {
			offer := map[string]string{fmt.Sprintf("%016x", i): "1 1 0 settings"}
			if _, err := w.UpdateTimeline(w.ctx, "hooks/test/servers", offer); err != nil {
				break
			}
		}
		w.serve()
		w.chat("conv/1", "hello")
		w.awaitTold("hello", 1)
	})
}
