package hooks

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

// notified starts a server that has notified Bob of two messages in conv/1.
func (w *world) notified() *running {
	w.t.Helper()
	w.options.Prefix = "conv/"
	w.options.UndeliveredAfter = time.Second
	s := w.serve()
	w.chat("conv/1", "one")
	w.chat("conv/1", "two")
	w.expect("undelivered bob conv/1 from 1 2 two 2/2")
	return s
}

func (w *world) rewind(user tidemark.ReaderID, timeline tidemark.TimelineID) error {
	_, err := w.Rewind(w.ctx, user, client.RewindItem{Timeline: timeline, Read: new(tidemark.SeqID(0))})
	return err
}

func TestEventsFollowTheState(t *testing.T) {
	type step struct {
		do   func(*world)
		want string
	}
	mute := step{func(w *world) { w.mute("bob", "conv/1", "true") }, "withdrawn bob conv/1 muted 2 2/0"}
	read := step{func(w *world) { w.read("bob", "conv/1", 2) }, "withdrawn bob conv/1 read 2 0/0"}
	plain := step{func(w *world) { w.say("conv/2", "backend", "no fan-out") }, "badge bob 3"}
	for name, steps := range map[string][]step{
		"read in part": {{func(w *world) { w.read("bob", "conv/1", 1) }, "badge bob 1"}, read},
		"rewind":       {read, {func(w *world) { check(w.rewind("bob", "conv/1")) }, "badge bob 2"}},
		"clear":        {{func(w *world) { w.ack("bob", client.AckItem{Timeline: "conv/1", Floor: 3}) }, read.want}},
		"leave":        {{func(w *world) { w.leave("conv/1", "bob") }, "withdrawn bob conv/1 left 2 0/0"}},
		"trim":         {{func(w *world) { must(w.Trim(w.ctx, "conv/1", 3)) }, "withdrawn bob conv/1 trimmed 2 0/0"}},
		"unmute":       {mute, {func(w *world) { w.mute("bob", "conv/1", "false") }, "badge bob 2"}},
		"no settings":  {mute, {func(w *world) { must(w.DeleteTimeline(w.ctx, "settings/bob")) }, "badge bob 2"}},
		"recall older": {{func(w *world) { must(w.Redact(w.ctx, "conv/1", 1)) }, "badge bob 1"}},
		"recall, then read": {
			{func(w *world) { must(w.Redact(w.ctx, "conv/1", 2)) }, "withdrawn bob conv/1 recalled 2 1/1"}, read,
		},
		"timed mute": {{func(w *world) {
			until := must(tidemark.TimeOf("until", time.Now().Add(20*time.Second)))
			must(w.UpdateDialogs(w.ctx, "bob", tidemark.DialogUpdate{Timeline: "conv/1", Muted: new(true), MutedUntil: until}))
		}, mute.want}, {func(*world) {}, "badge bob 2"}},
		"import": {{func(w *world) {
			old := client.Message{Draft: client.Draft{ID: "old", Sender: "alice"}, SeqID: 1, ServerTime: time.Now()}
			must(w.Import(w.ctx, "conv/2", tidemark.Digest{}, []client.Message{old}))
		}, "badge bob 3"}},
		"leave without a notice": {
			plain, {read.do, "withdrawn bob conv/1 read 2 0/1"},
			{func(w *world) { w.leave("conv/2", "bob") }, "withdrawn bob conv/2 left 1 0/0"},
		},
		"deletion without a notice": {
			plain, {read.do, "withdrawn bob conv/1 read 2 0/1"},
			{func(w *world) { must(w.DeleteTimeline(w.ctx, "conv/2")) }, "withdrawn bob conv/2 deleted 1 0/0"},
		},
	} {
		for _, takeover := range []bool{false, true} {
			bubble.Subtest(t, fmt.Sprint(name, " takeover=", takeover), func(t *testing.T) {
				w := newChat(t)
				w.options.Lease = 3 * time.Second
				s := w.notified()
				for _, step := range steps {
					if takeover {
						s.crash()
						s = w.serve() // it stands by for a lease
					}
					step.do(w)
					w.expect(step.want)
				}
			})
		}
	}
}

func TestMuteTellsAStrangerNothing(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.join("conv/private", "alice")
		w.chat("conv/private", "secret")
		w.notified()
		w.read("bob", "conv/1", 1)
		w.expect("badge bob 1")
		w.mute("bob", "conv/private", "true")
		w.expect()
	})
}

func TestOwnerOfAnInboxNeedNotBeAPrincipal(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.serve()
		w.say("tickets", "alice", "help", client.FanOutTo("inbox/role:support"))
		w.expect("undelivered role:support tickets from 1 1 help 0/0")
		w.say("tickets", "alice", "more", client.FanOutTo("inbox/eve#1234"))
		w.expect("undelivered eve#1234 tickets from 2 2 more 0/0")
	})
}

func TestAnotherPrefixChangesTheBadge(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.join("other", "bob")
		w.chat("other", "not counted yet")
		w.notified().stop()
		w.options.Prefix = ""
		w.serve()
		w.expect("badge bob 3")
	})
}

func TestRestoreCorrectsBadges(t *testing.T) {
	for last, restart := range map[string]bool{"badge bob 0": true, "withdrawn bob conv/1 lost 2 0/0": false} {
		bubble.Subtest(t, last, func(t *testing.T) {
			w := newChat(t)
			w.options.Prefix = "conv/"
			w.serve().stop()
			restore := w.backUp()
			s := w.notified()
			if restart {
				s.stop()
			}
			restore(0)
			if restart {
				w.serve()
			}
			w.expect("gap history_changed", "badge alice 0", last)
		})
	}
}

// The endpoint may have the first attempt, and then drops the second one with its newer badge.
func TestRepeatedNotificationIsFollowedByItsBadge(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.serve()
		w.backend.answerAll(http.StatusTooManyRequests)
		w.chat("conv/1", "one")
		w.eventually("an attempt has failed", func() bool { return len(w.backend.tried()) > 0 })
		w.say("conv/2", "backend", "no fan-out")
		w.backend.answerBy(nil)
		w.expect("undelivered bob conv/1 from 1 1 one 1/2", "badge bob 2")
	})
}

func TestKeptNotificationFollowsTheState(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newChat(t)
		w.serve()
		w.backend.answerAll(http.StatusUnprocessableEntity)
		w.chat("conv/1", "one")
		w.eventually("it is refused", func() bool { return w.status().Refused == 1 })
		w.backend.answerBy(nil)
		w.leave("conv/1", "bob")
		w.expect("withdrawn bob conv/1 left 1 0/0")
		must(Resend(w.ctx, w.Client, "test"))
		w.expect("badge bob 0")
		w.eventually("it is settled", func() bool { return w.status().Refused == 0 })

		w.backend.answerAll(http.StatusUnprocessableEntity)
		w.chat("conv/2", "two")
		w.eventually("it is refused", func() bool { return w.status().Refused == 1 })
		w.backend.answerBy(nil)
		w.say("conv/2", "backend", "no fan-out")
		w.expect("badge bob 2")
		must(Resend(w.ctx, w.Client, "test"))
		w.expect("undelivered bob conv/2 from 1 1 two 2/2", "badge bob 2")
	})
}

// act does something at random that may change a badge. The cluster refuses some of it.
func (w *world) act(random *rand.Rand) {
	id := tidemark.TimelineID(fmt.Sprint("conv/", random.IntN(3)))
	user := fmt.Sprint("user", random.IntN(6))
	reader := tidemark.ReaderID(user)
	last := must(hook.HeadOf(w.ctx, w.Client, id)).Last
	switch random.IntN(16) {
	case 0, 1, 2:
		_, _ = w.Ack(w.ctx, reader, client.AckItem{Timeline: id, Read: last})
	case 3:
		_, _ = w.Ack(w.ctx, reader+"#laptop", client.AckItem{Timeline: id, Delivered: last})
	case 4:
		_ = w.rewind(reader, id)
	case 5, 6:
		w.mute(user, string(id), fmt.Sprint(random.IntN(2) == 0))
	case 7:
		w.leave(id, tidemark.Principal(user))
		w.join(id, tidemark.Principal(user))
	case 8:
		_, _ = w.Redact(w.ctx, id, last-tidemark.SeqID(random.IntN(2)))
	case 9:
		_, _ = w.TrimToNewest(w.ctx, id, 2)
	case 10:
		w.say(id, user, "no fan-out")
	default:
		w.say(id, user, "text", client.FanOut())
	}
}

// lastBadges are those of an endpoint that acts on every request, also if it then fails, and drops repeated events.
func (b *backend) lastBadges() map[string]uint64 {
	seen, last := map[string]bool{}, map[string]hook.Event{}
	badges := map[string]uint64{}
	for _, attempt := range b.tried() {
		for _, e := range attempt.events {
			if seen[e.ID] {
				continue
			}
			if before := last[e.User]; *e.Badge != badges[e.User] && e.BadgeVersion <= before.BadgeVersion {
				b.t.Fatalf("the version has not risen from %+v to %+v", before, e)
			}
			seen[e.ID] = true
			last[e.User] = e
			badges[e.User] = *e.Badge
		}
	}
	return badges
}

func TestLastBadgeBecomesTrue(t *testing.T) {
	for seed := range depth.Pick[uint64](3, 6) {
		bubble.Subtest(t, fmt.Sprint(seed), func(t *testing.T) {
			w := newWorld(t, 1, rpctest.Options{})
			w.options.Events = []string{hook.TypeUndelivered}
			w.options.UndeliveredAfter = time.Second
			w.options.Lease = 2 * time.Second
			w.options.MaxNotices = []int{100, 5}[seed%2]
			w.options.Workers = []int{0, 0, 3}[seed%3]
			for _, id := range []tidemark.TimelineID{"conv/0", "conv/1", "conv/2"} {
				w.join(id, "user0", "user1", "user2", "user3", "user4", "user5")
			}
			s, random := w.serve(), rand.New(rand.NewPCG(seed, 0))
			for range 10 {
				for range 12 {
					w.backend.answerAll([]int{204, 204, 429}[random.IntN(3)])
					w.act(random)
					time.Sleep(time.Duration(random.IntN(600)) * time.Millisecond)
					if random.IntN(25) == 0 {
						s.crash()
						s = w.serve()
					}
				}
				w.backend.answerBy(nil)
				wait.UntilNil(t, patience, w.compareBadges)
			}
			if n := len(w.backend.lastBadges()); n != 6 {
				t.Errorf("only %d users were notified", n)
			}
		})
	}
}

func (w *world) compareBadges() error {
	got, want := w.backend.lastBadges(), map[string]uint64{}
	for user := range got {
		want[user] = must(w.GetUnread(w.ctx, []tidemark.UnreadQuery{{User: tidemark.Principal(user)}}))[0].Totals.Badge
	}
	if !maps.Equal(got, want) {
		return fmt.Errorf("the last badges are %v; want %v", got, want)
	}
	return nil
}

// An endpoint drops an event whose id it knows, and with it the badge.
func TestRepeatOfAForgottenNoticeIsFollowedByItsBadge(t *testing.T) {
	bubble.Subtest(t, "after its user was forgotten", func(t *testing.T) {
		w := newChat(t)
		w.options.UndeliveredAfter = time.Minute
		w.options.MaxNotices = 1
		w.serve()
		w.chat("conv/1", "one")
		time.Sleep(50 * time.Second)
		w.chat("conv/1", "two")
		w.eventually("both are shown", func() bool { return w.backend.lastBadges()["bob"] == 2 })
		w.say("conv/2", "backend", "no fan-out")
		w.eventually("bob has an account again", func() bool { return w.backend.lastBadges()["bob"] == 3 })
		w.chat("conv/2", "not due yet")
		w.eventually("the second is due", func() bool { return len(w.backend.tried()) >= 3 })
		if err := w.compareBadges(); err != nil {
			t.Error(err)
		}
	})
	bubble.Subtest(t, "after a takeover", func(t *testing.T) {
		w := newChat(t)
		w.options.UndeliveredAfter = time.Second
		w.options.Lease = 10 * time.Minute // the position is not stored before the crash
		w.options.NotifyUnread = true
		s := w.serve()
		w.chat("conv/1", "one")
		w.expect("undelivered bob conv/1 from 1 1 one 1/1")
		must(w.Ack(w.ctx, "bob", client.AckItem{Timeline: "conv/1", Read: 1}))
		w.expect("withdrawn bob conv/1 read 1 0/0")
		s.crash()
		if err := w.rewind("bob", "conv/1"); err != nil {
			t.Fatal(err)
		}
		w.serve()
		time.Sleep(w.options.Lease)
		wait.UntilNil(t, patience, w.compareBadges)
	})
}
