package bench

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

// TailConfig says how to measure tails.
type TailConfig struct {
	// Plan has the Rate of the appends, each to a random followed timeline, and for what Duration they start.
	measure.Plan
	// Subscriptions is the number of timelines that one stream follows.
	Subscriptions int
	// Backlog is the number of messages to catch up with.
	Backlog int
	// Payload is the size of each message, at least payloadHeader.
	Payload int
}

const (
	// payloadHeader is the size of what identifies a delivery: the index of the measured node, and
	// the number of the append.
	payloadHeader = 16
	// backlogTimelines is the number of timelines that share the backlog.
	backlogTimelines = 100
	// settle is how long deliveries may take after the last append.
	settle = 30 * time.Second
	// maxAppends bounds the appends for one node, all of which are kept in memory.
	maxAppends = 50e6
)

// TailReport is what was measured, once on the leader and once on a follower.
type TailReport struct {
	measure.Origin
	Subscriptions int     `json:"subscriptions"`
	Rate          float64 `json:"appends_per_second"`
	Payload       int     `json:"payload_bytes"`
	Backlog       int     `json:"backlog_messages"`
	// Machine is the one that makes the calls.
	Machine string       `json:"machine"`
	Nodes   []TailOnNode `json:"nodes"`
}

// TailOnNode is what was measured on one node.
type TailOnNode struct {
	Endpoint string `json:"endpoint"`
	Leads    bool   `json:"leads"`
	// CatchUp is the number of messages of the backlog delivered per second.
	CatchUp float64 `json:"catch_up_messages_per_second"`
	// Before and With are the node's memory without and with idle subscriptions. BytesEach is the
	// difference of the live memory, for each subscription.
	Before    measure.Memory `json:"before"`
	With      measure.Memory `json:"with_subscriptions"`
	BytesEach float64        `json:"live_bytes_per_subscription"`
	// Subscribed is the time until all subscriptions had caught up.
	Subscribed time.Duration `json:"subscribed_ns"`
	// Delivery is the time from the reply to an append until its delivery, or 0 if the delivery
	// came first. WholeWay is the time from when the append was due.
	Delivery load.Latency `json:"reply_to_delivery"`
	WholeWay load.Latency `json:"begin_to_delivery"`
	// Delivered is the number of messages delivered per second, Lasted how long that took, and
	// Seconds the number delivered in each second of it.
	Delivered float64       `json:"delivered_per_second"`
	Lasted    time.Duration `json:"lasted_ns"`
	Seconds   []int64       `json:"delivered_by_second"`
	// Servers is what the nodes used meanwhile, for each message appended and delivered.
	Servers measure.ServerUse `json:"servers"`
}

// Validate returns an error that names the first field that is out of range.
func (c *TailConfig) Validate() error {
	switch {
	case c.Subscriptions < 1 || c.Subscriptions > tidemark.MaxTailSubscriptions:
		return tidemark.Invalid("subscriptions", "must be 1 to %d; it is %d", tidemark.MaxTailSubscriptions,
			c.Subscriptions)
	case !(c.Rate > 0 && c.Rate <= 1e6): // also not a number
		return tidemark.Invalid("rate", "must be more than 0 and at most 1000000 a second; it is %v", c.Rate)
	case c.Duration < time.Second || c.Duration > time.Hour:
		return tidemark.Invalid("duration", "must be 1s to 1h; it is %v", c.Duration)
	case c.Rate*c.Duration.Seconds() > maxAppends:
		return tidemark.Invalid("duration", "must be short enough for at most %.0f appends at %v a second; it is %v",
			maxAppends, c.Rate, c.Duration)
	case c.Backlog < backlogTimelines || c.Backlog > 100e6:
		return tidemark.Invalid("backlog", "must be %d to 100000000 messages; it is %d", backlogTimelines, c.Backlog)
	case c.Payload < payloadHeader || c.Payload > tidemark.MaxPayloadBytes:
		return tidemark.Invalid("payload", "must be %d to %d bytes; it is %d", payloadHeader,
			tidemark.MaxPayloadBytes, c.Payload)
	}
	return nil
}

// Tail measures tails on the leader and on one follower, if there is one.
func Tail(ctx context.Context, c TailConfig) (*TailReport, error) {
	b := &tailBench{TailConfig: c, report: &TailReport{
		Subscriptions: c.Subscriptions, Rate: c.Rate, Payload: c.Payload, Backlog: c.Backlog,
		Machine: measure.Machine(),
	}}
	var err error
	if b.writer, err = c.Credentials.Client(c.Endpoints); err != nil {
		return nil, err
	}
	defer b.writer.Close()
	nodes, err := b.LeaderAndFollower(ctx, b.writer)
	if err != nil {
		return nil, err
	}
	if err := b.fill(ctx); err != nil {
		return nil, err
	}
	for turn, node := range nodes {
		if err := b.measure(ctx, turn, node); err != nil {
			return nil, fmt.Errorf("%s: %w", node.Endpoint, err)
		}
	}
	return b.report, nil
}

type tailBench struct {
	TailConfig
	writer *client.Client
	report *TailReport
}

func (b *tailBench) backlogTimeline(i int) tidemark.TimelineID {
	return tidemark.TimelineID(fmt.Sprintf("%s/backlog/%d", b.Prefix, i%backlogTimelines))
}

// fill writes the backlog.
func (b *tailBench) fill(ctx context.Context) error {
	b.Say("writing %d messages to catch up with", b.Backlog)
	payload := make([]byte, b.Payload)
	return b.appendAll(ctx, b.Backlog, func(i int) (client.Draft, time.Time) {
		return client.Draft{Timeline: b.backlogTimeline(i), Payload: payload}, time.Time{}
	}, func(int) {})
}

// appendAll starts n appends, each at its time or at once, and calls replied for each
// acknowledgement. It returns the first error.
func (b *tailBench) appendAll(
	ctx context.Context, n int, next func(int) (client.Draft, time.Time), replied func(int),
) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var waiting sync.WaitGroup
	for i := range n {
		draft, at := next(i)
		if err := load.SleepUntil(ctx, at); err != nil {
			break
		}
		pending, err := b.writer.AppendAsync(ctx, draft)
		if err != nil {
			cancel(err)
			break
		}
		waiting.Go(func() {
			if _, err := pending.Wait(ctx); err != nil {
				cancel(err)
				return
			}
			replied(i)
		})
	}
	waiting.Wait()
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return nil
}

// measure measures one node.
func (b *tailBench) measure(ctx context.Context, turn int, asked measure.Node) error {
	node := TailOnNode{Endpoint: asked.Endpoint, Leads: asked.Leads}
	c, err := b.Credentials.Client([]string{node.Endpoint}, client.WithoutDiscovery())
	if err != nil {
		return err
	}
	defer c.Close()
	if err := b.catchUp(ctx, c, &node); err != nil {
		return err
	}
	if node.Before, err = b.ReadMemory(ctx, asked.HTTP); err != nil {
		return err
	}
	tail, err := c.Tail()
	if err != nil {
		return err
	}
	defer tail.Close()
	b.Say("%s: opening %d subscriptions", node.Endpoint, b.Subscriptions)
	begin := time.Now()
	if err := measure.FollowAll(ctx, tail, b.Subscriptions, b.liveTimeline); err != nil {
		return err
	}
	node.Subscribed = time.Since(begin)
	if node.With, err = b.ReadMemory(ctx, asked.HTTP); err != nil {
		return err
	}
	node.BytesEach = float64(node.With.Live-node.Before.Live) / float64(b.Subscriptions)
	if err := b.live(ctx, tail, &node, turn); err != nil {
		return err
	}
	b.report.Nodes = append(b.report.Nodes, node)
	return nil
}

// catchUp follows the backlog from its beginning until all of it is delivered.
func (b *tailBench) catchUp(ctx context.Context, c *client.Client, node *TailOnNode) error {
	b.Say("%s: catching up with %d messages", node.Endpoint, b.Backlog)
	tail, err := c.Tail()
	if err != nil {
		return err
	}
	defer tail.Close()
	begin := time.Now()
	for i := range backlogTimelines {
		if _, err := tail.Follow(b.backlogTimeline(i)); err != nil {
			return err
		}
	}
	for got := 0; got < b.Backlog; {
		event, err := tail.Next(ctx)
		if err = cmp.Or(err, event.Err); err != nil {
			return fmt.Errorf("after %d of %d messages: %w", got, b.Backlog, err)
		}
		got += len(event.Messages)
	}
	node.CatchUp = float64(b.Backlog) / time.Since(begin).Seconds()
	return nil
}

func (b *tailBench) liveTimeline(i int) tidemark.TimelineID {
	return tidemark.TimelineID(fmt.Sprintf("%s/live/%d", b.Prefix, i))
}

// delivery is one append of the live phase. Times are relative to the start of the phase; 0 means
// not yet.
type delivery struct{ replied, delivered atomic.Int64 }

// live appends at the rate, and waits until everything is delivered.
func (b *tailBench) live(ctx context.Context, tail *client.Tail, node *TailOnNode, turn int) error {
	n := max(int(b.Rate*b.Duration.Seconds()), 1)
	b.Say("%s: appending %d messages at %.0f a second", node.Endpoint, n, b.Rate)
	ctx, cancel := context.WithTimeout(ctx, b.Duration+settle)
	defer cancel()
	before, err := b.Sample(ctx)
	if err != nil {
		return err
	}
	deliveries := make([]delivery, n)
	begin := time.Now()
	appended := make(chan error, 1)
	go func() {
		err := b.appendLive(ctx, deliveries, uint64(turn), begin)
		if err != nil {
			cancel() // so that nobody waits for what will not come
		}
		appended <- err
	}()
	if err := b.receive(ctx, tail, begin, deliveries, uint64(turn)); err != nil {
		cancel()
		return errors.Join(err, <-appended)
	}
	took := time.Since(begin)
	if err := <-appended; err != nil {
		return err
	}
	after, err := b.Sample(ctx)
	if err != nil {
		return err
	}
	node.Servers = after.Since(before).Per("message", float64(n))
	node.Lasted, node.Delivered = took, float64(n)/took.Seconds()
	b.sumUp(node, deliveries)
	return nil
}

// planned is the time at which an append is due, relative to the start of the phase.
func (b *tailBench) planned(i int) time.Duration {
	return time.Duration(float64(i) / b.Rate * float64(time.Second))
}

// appendLive makes the appends for one node.
func (b *tailBench) appendLive(ctx context.Context, deliveries []delivery, turn uint64, begin time.Time) error {
	payload := make([]byte, b.Payload)
	binary.BigEndian.PutUint64(payload, turn)
	return b.appendAll(ctx, len(deliveries), func(i int) (client.Draft, time.Time) {
		binary.BigEndian.PutUint64(payload[8:], uint64(i))
		timeline := b.liveTimeline(rand.IntN(b.Subscriptions))
		return client.Draft{Timeline: timeline, Payload: payload}, begin.Add(b.planned(i))
	}, func(i int) { deliveries[i].replied.Store(int64(time.Since(begin))) })
}

// sumUp computes the latencies, and the deliveries in each second.
func (b *tailBench) sumUp(node *TailOnNode, deliveries []delivery) {
	delivery, wholeWay := load.NewHistogram(), load.NewHistogram()
	node.Seconds = make([]int64, node.Lasted/time.Second+1)
	for i := range deliveries {
		at := time.Duration(deliveries[i].delivered.Load())
		delivery.Record(at - time.Duration(deliveries[i].replied.Load()))
		wholeWay.Record(at - b.planned(i))
		node.Seconds[at/time.Second]++
	}
	node.Delivery, node.WholeWay = delivery.Latency(), wholeWay.Latency()
}

// receive records the time of each delivery with the mark, and returns an error if one comes twice.
// Messages for the node measured before may come too, if this node was behind.
func (b *tailBench) receive(
	ctx context.Context, tail *client.Tail, begin time.Time, deliveries []delivery, mark uint64,
) error {
	for got := 0; got < len(deliveries); {
		event, err := tail.Next(ctx)
		if err = cmp.Or(err, event.Err); err != nil {
			return fmt.Errorf("after %d of %d deliveries: %w", got, len(deliveries), err)
		}
		now := int64(time.Since(begin))
		for i := range event.Messages {
			m := &event.Messages[i]
			if len(m.Payload) < payloadHeader || !strings.HasPrefix(string(m.Timeline), b.Prefix) {
				return fmt.Errorf("a message came that was not sent: %s %d", m.Timeline, m.SeqID)
			}
			if binary.BigEndian.Uint64(m.Payload) != mark {
				continue
			}
			number := binary.BigEndian.Uint64(m.Payload[8:])
			if number >= uint64(len(deliveries)) || !deliveries[number].delivered.CompareAndSwap(0, now) {
				return fmt.Errorf("message %d of %s came twice, or was not sent", m.SeqID, m.Timeline)
			}
			got++
		}
	}
	return nil
}

// Tables implements Report.
func (r *TailReport) Tables() []Table {
	show := newRuns("DELIVERED/S")
	subscriptions := Table{Head: []string{"NODE", "ROLE", "CATCH-UP/S", "BYTES EACH", "SUBSCRIBED IN"}}
	for i := range r.Nodes {
		n := &r.Nodes[i]
		role := measure.Node{Leads: n.Leads}.Role()
		subscriptions.Rows = append(subscriptions.Rows, []string{
			n.Endpoint, role, wholeNumber(n.CatchUp), wholeNumber(n.BytesEach),
			n.Subscribed.Round(time.Millisecond).String(),
		})
		show.add(role+", reply to delivery", n.Delivery, wholeNumber(n.Delivered))
		show.add(role+", begin to delivery", n.WholeWay, wholeNumber(n.Delivered))
		show.use(role, n.Servers)
	}
	return append([]Table{subscriptions}, show.tables()...)
}
