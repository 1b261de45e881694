package notify

import (
	"fmt"
	"maps"
	"reflect"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	"tidemark/messenger/hooks/internal/delivery"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// newNotifier returns one that has a cluster, and no endpoint.
func newNotifier(t *testing.T) *Notifier {
	o := hook.DefaultOptions()
	o.Name = "test"
	o.Endpoints = rpctest.Start(t, 1, rpctest.Options{}).Addresses()
	o.ClientOptions = []client.Option{client.WithDialOptions(bubble.DialOption(t))}
	s := New(&delivery.Link{Options: &o, Logger: o.Logger, Metrics: hook.NewMetrics(&o, nil)})
	check(s.Connect(s))
	t.Cleanup(func() { s.Close() })
	return s
}

func TestCompactionKeepsTheLedger(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := newNotifier(t)
		j := must(loadJournal(t.Context(), s, everybody))
		const users, rounds = 1500, 40
		for seq := range tidemark.SeqID(rounds) {
			for i := min(int(seq), 1) * users / 2; i < users; i++ { // half of them are in the first record only
				a := j.account(fmt.Sprint("user", i))
				n := j.notice(a, mainLine(tidemark.TimelineID("inbox/"+a.user), "conv/1"))
				n.show(shown{seq: seq + 1, inboxSeq: seq + 1})
				j.intend(a, totals{badge: uint64(seq)}, j.last+1, n.place)
			}
			check(j.save(t.Context()))
			check(j.compact(t.Context()))
		}
		loaded := must(loadJournal(t.Context(), s, everybody))
		if !reflect.DeepEqual(loaded.accounts, j.accounts) || loaded.partial || loaded.rows > users*rounds/3 {
			t.Errorf("%d accounts are loaded from %d rows, with %+v", len(loaded.accounts), loaded.rows, loaded.header)
		}
		if got := j.accounts["user1000"].notices[0].shown; len(got) != maxShown || got[maxShown-1].seq != rounds {
			t.Errorf("a notice has %v", got)
		}
	})
}

func TestWorkersShareAJournal(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s, ctx := newNotifier(t), t.Context()
		busy, idle := must(loadJournal(ctx, s, shareOf(0, 2))), must(loadJournal(ctx, s, shareOf(1, 2)))
		idle.sweep = true
		for round := range uint64(60) {
			for _, j := range []*journal{idle, busy} {
				for i := 0; i < 1000 && (j == busy || round == 0); i++ {
					if user := fmt.Sprint("user", i); j.owns(user) {
						j.intend(j.account(user), totals{badge: round}, j.nextStamp(), place{})
					}
				}
				check(j.save(ctx))
				if j == busy || round > 50 {
					check(j.catchUp(ctx, func(user string) { t.Errorf("%s has two writers", user) }))
					check(j.compact(ctx))
				}
			}
			if round == 50 && must(s.Cluster.Timeline(ctx, busy.id)).First > 1 {
				t.Fatal("the rows of the idle worker were trimmed")
			}
		}
		all := must(loadJournal(ctx, s, everybody))
		maps.Copy(busy.accounts, idle.accounts)
		if !reflect.DeepEqual(all.accounts, busy.accounts) || all.partial || !all.sweep || all.base == 1 {
			t.Errorf("%d accounts are loaded, with %+v", len(all.accounts), all.header)
		}
	})
}

func TestFormatOfAShare(t *testing.T) {
	if got := shareOf(1, 4).attributes(header{copied: 7})["share"]; got != "256-512 7" || slotOf("bob") != 0x81b6%1024 {
		t.Errorf("the attribute is %q, and the slot of bob %d", got, slotOf("bob"))
	}
}
