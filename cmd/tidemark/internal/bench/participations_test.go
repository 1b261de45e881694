//go:build e2e

package bench

import (
	"context"
	"flag"
	"fmt"
	"iter"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/testbed/load"
	"tidemark/internal/testbed/measure"
)

var (
	participations = flag.Int("participations", 10_000_000, "how many BenchmarkParticipations stores")
	keptStore      = flag.String("store", "", "`directory` in which BenchmarkParticipations keeps its store")
)

const (
	// busyUser has one direct chat for each 500 participations. It has joined each after the first message.
	busyUser, chatMessages = "busy", 20
	groupSize              = 100
)

func chat(n int) tidemark.TimelineID { return tidemark.TimelineID(fmt.Sprint("conv/chat", n)) }

func joins(n int, user func(int) int) (change tidemark.ParticipantChange) {
	for i := range n {
		change.Add = append(change.Add, tidemark.Join{User: tidemark.Principal(fmt.Sprint("u", user(i)))})
	}
	return change
}

// fill puts a tenth of the participations into one channel, and the others into groups. The chats lie between these,
// so their records share no blocks. It can be repeated after an interruption.
func (c *messengerCluster) fill(chats int) {
	users, groups := *participations/100, *participations*9/10/groupSize
	c.each(groups, 16, func(ctx context.Context, n int) error {
		group := joins(groupSize, func(i int) int { return (n*groupSize + i) % users })
		_, err := c.sdk.SetParticipants(ctx, tidemark.TimelineID(fmt.Sprint("conv/group", n)), group)
		if next := n * chats / groups; err == nil && next != (n+1)*chats/groups {
			_, err = c.sdk.SetParticipants(ctx, chat(next), joins(1, func(int) int { return next % users }),
				client.Announce(client.Draft{ID: "hidden"}))
		}
		return err
	})
	c.each(*participations/10/tidemark.MaxParticipantChanges, 2, func(ctx context.Context, n int) error {
		change := joins(tidemark.MaxParticipantChanges, func(i int) int { return n*tidemark.MaxParticipantChanges + i })
		change.FanOut = new(false)
		_, err := c.sdk.SetParticipants(ctx, "conv/channel", change)
		return err
	})
	c.each(chats, 64, func(ctx context.Context, n int) error {
		_, err := c.sdk.SetParticipants(ctx, chat(n), tidemark.ParticipantChange{Add: []tidemark.Join{{User: busyUser}}})
		drafts := make([]client.Draft, chatMessages)
		for i := range drafts {
			drafts[i] = measure.Draft(chat(n), devicePayload)
		}
		if err == nil {
			_, err = c.sdk.AppendBatch(ctx, drafts, client.Atomic())
		}
		return err
	})
}

// BenchmarkParticipations compares a participant with the holder of a prefix grant, and lists what is large.
func BenchmarkParticipations(b *testing.B) {
	dir := b.TempDir()
	if *keptStore != "" {
		dir = filepath.Join(*keptStore, fmt.Sprint(*participations))
	}
	c, chats, began := startMessenger(b, dir, 1), *participations/500, time.Now()
	filled := filepath.Join(dir, "filled")
	if _, err := os.Stat(filled); err != nil {
		c.fill(chats)
		c.check(os.WriteFile(filled, nil, 0o600))
		b.Logf("%d participations were stored in %v", *participations, time.Since(began).Round(time.Second))
	}
	busy, service := c.client(c.token(busyUser)), c.client(c.token("service"))
	appends := func(ctx context.Context, sdk *client.Client, user string) error {
		draft := measure.Draft(chat(rand.IntN(chats)), devicePayload)
		draft.Sender = user
		_, err := sdk.Append(ctx, draft, client.FanOut())
		return err
	}
	pages := func(ctx context.Context, sdk *client.Client, _ string) error {
		page, err := sdk.Read(ctx, chat(rand.IntN(chats)), client.Newest(chatMessages))
		if err == nil && len(page.Messages) != chatMessages {
			return fmt.Errorf("a page has %d messages", len(page.Messages))
		}
		return err
	}
	compare := func(name string, call func(context.Context, *client.Client, string) error) {
		rate := func(sdk *client.Client, user string) func() float64 {
			return func() float64 {
				l := load.Load{Callers: deviceCallers, Duration: 3 * time.Second}
				calls, err := l.Run(b.Context(), func(ctx context.Context, _ int) error { return call(ctx, sdk, user) },
					nil, nil)
				c.check(err)
				return calls.PerSecond
			}
		}
		b.ReportMetric(medianRatio(b, name+"/s", 7, rate(busy, busyUser), rate(service, "service")), name+"-ratio")
	}
	compare("pages", pages)
	compare("appends", appends)
	list(c, "conversations", chats, busy.Conversations(b.Context(), busyUser, client.WithPreviews()))
	list(c, "participations", chats, busy.Participations(b.Context(), busyUser))
	list(c, "participants", *participations/10, c.client(c.token("u0")).Participants(b.Context(), "conv/channel"))
}

// list reports how long a listing takes, and how much more memory the node has in use halfway through it.
func list[T any](c *messengerCluster, name string, want int, items iter.Seq2[T, error]) {
	live := func() int64 {
		memory, err := (&measure.Target{Credentials: c.admin}).ReadMemory(c.b.Context(), c.Nodes[0].HTTPListen)
		c.check(err)
		return memory.Live
	}
	before, began, listed := live(), time.Now(), 0
	for _, err := range items {
		c.check(err)
		if listed++; listed == want/2 {
			paused := time.Now()
			c.b.ReportMetric(float64(live()-before)/(1<<20), name+"-MiB")
			began = began.Add(time.Since(paused))
		}
	}
	if listed != want {
		c.b.Errorf("%d %s were listed, of %d", listed, name, want)
	}
	c.b.ReportMetric(time.Since(began).Seconds(), name+"-s")
}
