//go:build e2e

package bench

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/testbed/load"
	"tidemark/internal/testbed/localcluster"
	"tidemark/internal/testbed/measure"
)

var churnDevices = flag.Int("devices", 18_000, "how many BenchmarkChurn connects")

const (
	churnGroupSize = 10
	// churnAppends reach 1,000 devices a second.
	churnAppends, churnChanges = 100, 100
	churnRound                 = 10 * time.Second
)

// churn is groups of users who are all online.
type churn struct {
	*messengerCluster
	fleet  *fleetProcess
	groups int
	// changes counts the joins and removals so far.
	changes atomic.Int64
}

func churnGroup(n int) tidemark.TimelineID { return tidemark.TimelineID(fmt.Sprint("conv/", n)) }

// BenchmarkChurn compares the time from an append to a device while users join and leave with that while none do.
func BenchmarkChurn(b *testing.B) {
	c := &churn{messengerCluster: startMessenger(b, b.TempDir(), 3), groups: *churnDevices / churnGroupSize}
	c.each(c.groups, 16, func(ctx context.Context, n int) error {
		change := joins(churnGroupSize, func(i int) int { return n*churnGroupSize + i })
		_, err := c.sdk.SetParticipants(ctx, churnGroup(n), change)
		return err
	})
	addresses, err := localcluster.FreeAddresses(2)
	c.check(err)
	gateway, err := c.StartGateway(b.Context(), addresses[0], addresses[1])
	c.check(err)
	c.fleet, err = startFleet(c.binary)
	c.check(err)
	defer c.fleet.kill()
	c.check(c.fleet.call(b.Context(), "Aim", Site{gateway.Listen, c.Certificates.Files().CA}, nil))
	devices := make([]Device, c.groups*churnGroupSize)
	for i := range devices {
		user := fmt.Sprint("u", i)
		devices[i] = Device{User: user, Name: "phone", Token: c.token(user)}
	}
	c.check(c.fleet.call(b.Context(), "Add", devices, nil))
	c.round(false) // it warms up
	with, without := func() float64 { return c.round(true) }, func() float64 { return c.round(false) }
	b.ReportMetric(medianRatio(b, "p99 in ms", 7, with, without), "p99-ratio")
}

// round returns the p99 in milliseconds. It fails unless each message reaches each of its inboxes' devices once.
func (c *churn) round(changing bool) float64 {
	var delivered atomic.Int64
	loads, ctx := errgroup.WithContext(c.b.Context())
	run := func(rate float64, call func(context.Context, int) error) {
		loads.Go(func() error {
			_, err := (&load.Load{Callers: deviceCallers, Rate: rate, Duration: churnRound}).Run(ctx, call, nil, nil)
			return err
		})
	}
	run(churnAppends, func(ctx context.Context, _ int) error {
		draft := measure.Draft(churnGroup(rand.IntN(c.groups)), devicePayload)
		draft.ClientTime = time.Now()
		appended, err := c.sdk.Append(ctx, draft, client.FanOut())
		if err == nil {
			delivered.Add(int64(appended.Inboxes))
		}
		return err
	})
	if changing {
		run(churnChanges, func(ctx context.Context, caller int) error {
			// Both loads keep the same beat, so each change would begin in the very moment of an append.
			if err := load.SleepUntil(ctx, time.Now().Add(rand.N(time.Second/churnChanges))); err != nil {
				return err
			}
			return c.change(ctx, caller)
		})
	}
	c.check(loads.Wait())
	var arrivals []Arrival
	c.check(c.fleet.call(c.b.Context(), "Take", int(delivered.Load()), &arrivals))
	latencies := load.NewHistogram()
	for _, a := range arrivals {
		latencies.Record(time.Duration(a.At - a.Sent))
	}
	return latencies.Latency().P99.Seconds() * 1000
}

// change has a user visit the next group, or ends the visit that began a second ago.
func (c *churn) change(ctx context.Context, _ int) error {
	n := int(c.changes.Add(1))
	group := n / 2 % c.groups
	if n%2 == 1 {
		group = (group + c.groups - churnChanges/2%c.groups) % c.groups
	}
	change := joins(1, func(int) int { return (group + 1) % c.groups * churnGroupSize })
	if n%2 == 1 {
		change = tidemark.ParticipantChange{Remove: []tidemark.Principal{change.Add[0].User}}
	}
	_, err := c.sdk.SetParticipants(ctx, churnGroup(group), change)
	return err
}
