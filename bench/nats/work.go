package nats

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tidemark/bench/system"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

const (
	// maxPending is the number of messages that may be published without an acknowledgement.
	maxPending = 4096
	// fillPending is the same limit while the timelines are filled. It is below maxPending, at
	// which a publisher gives up if there is no acknowledgement for 200 ms.
	fillPending = 1024
)

func subject(n int) string { return "tl." + strconv.Itoa(n) }

func message(n int) *nats.Msg {
	return &nats.Msg{
		Subject: subject(n), Header: nats.Header{jetstream.MsgIDHeader: {system.NewID().String()}},
		Data: measure.Payload(system.Payload),
	}
}

// Fill implements system.Cluster. Message m of timeline n is number (m-1)·work.Timelines+n+1 of
// the stream: one publisher after the other, on one connection.
func (c *cluster) Fill(ctx context.Context, work *system.Work) error {
	connection, js, err := c.connect(ctx)
	if err != nil {
		return err
	}
	defer connection.Close()
	pending := make(chan jetstream.PubAckFuture, fillPending)
	failed := make(chan error, 1)
	go func() {
		defer close(failed)
		for ack := range pending {
			if err := wait(ctx, ack); err != nil {
				failed <- err
				break
			}
		}
		for range pending { // the publisher may not notice at once
		}
	}()
	err = system.FillInBatches(ctx, work, 1, 1, func(_ context.Context, _, n, _ int) error {
		select {
		case err := <-failed:
			return err
		default:
		}
		ack, err := js.PublishMsgAsync(message(n))
		if err == nil {
			pending <- ack
		}
		return err
	})
	close(pending)
	if err != nil {
		return err
	}
	return <-failed
}

func wait(ctx context.Context, ack jetstream.PubAckFuture) error {
	select {
	case <-ack.Ok():
		return nil
	case err := <-ack.Err():
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Open implements system.Cluster.
func (c *cluster) Open(ctx context.Context, work *system.Work, way string) (*system.Driver, error) {
	connection, js, err := c.connect(ctx)
	if err != nil {
		return nil, err
	}
	d := &system.Driver{Close: connection.Close}
	switch {
	case work.Kind == system.Append:
		d.Call = func(ctx context.Context, _ int) error {
			_, err := js.PublishMsg(ctx, message(work.AnyTimeline()))
			return err
		}
	case way == wayPublish:
		d.Call = func(ctx context.Context, _ int) error {
			ack, err := js.PublishMsgAsync(message(work.AnyTimeline()))
			if err != nil {
				return err
			}
			return wait(ctx, ack)
		}
	case way == wayDirectGet:
		d.Call, err = directGet(connection, work)
	case way == wayConsumer:
		d.Call = fetch(js, work)
	case way == wayOrdered:
		d.CatchUp = func(ctx context.Context) error { return catchUp(ctx, js, work) }
	default:
		err = system.UnknownWay(work, way)
	}
	if err != nil {
		connection.Close()
		return nil, err
	}
	return d, nil
}

// batchRequest asks for the messages of one subject, starting at a sequence number of the stream.
type batchRequest struct {
	Seq     int    `json:"seq"`
	Batch   int    `json:"batch"`
	Subject string `json:"next_by_subj"`
}

// directGet reads pages by the server's batched direct get, for which nats.go has no call. Each
// caller has an inbox.
func directGet(connection *nats.Conn, work *system.Work) (func(context.Context, int) error, error) {
	inboxes := make([]*nats.Subscription, work.Callers)
	for i := range inboxes {
		var err error
		if inboxes[i], err = connection.SubscribeSync(nats.NewInbox()); err != nil {
			return nil, err
		}
	}
	return func(ctx context.Context, caller int) error {
		n, inbox := work.AnyTimeline(), inboxes[caller]
		body, err := json.Marshal(batchRequest{(work.AnyPage()-1)*work.Timelines + n + 1, system.Page, subject(n)})
		if err != nil {
			return err
		}
		if err := connection.PublishRequest("$JS.API.DIRECT.GET."+stream, inbox.Subject, body); err != nil {
			return err
		}
		for got := 0; ; got++ {
			reply, err := inbox.NextMsgWithContext(ctx)
			if err != nil {
				return err
			}
			// The end of a batch is a status without data.
			if status := reply.Header.Get("Status"); status == "204" && got == system.Page {
				return nil
			} else if status != "" {
				return fmt.Errorf("a page ends after %d messages: %s %s", got, status, reply.Header.Get("Description"))
			}
		}
	}, nil
}

const (
	// fetchTimeout bounds a fetch. inactive is how long an unused consumer exists: longer than the
	// time between two fetches, but so short that a stream does not reach its limit of 1,000 consumers.
	fetchTimeout = 10 * time.Second
	inactive     = 3 * time.Second
	// heardOf is the time that a node gets to learn of a new consumer.
	heardOf = time.Millisecond
)

// fetch reads pages through a consumer for each timeline, which is made again after the last page.
func fetch(js jetstream.JetStream, work *system.Work) func(context.Context, int) error {
	type reading struct {
		consumer jetstream.Consumer
		pages    int
	}
	readings := make([]reading, work.Callers)
	return func(ctx context.Context, caller int) error {
		r := &readings[caller]
		if r.pages == 0 {
			var err error
			r.consumer, err = js.CreateConsumer(ctx, stream, jetstream.ConsumerConfig{
				FilterSubject: subject(work.AnyTimeline()), AckPolicy: jetstream.AckNonePolicy,
				MemoryStorage: true, Replicas: 1, InactiveThreshold: inactive,
			})
			if err != nil {
				return err
			}
			r.pages = work.Backlog / system.Page
		}
		r.pages--
		err := fetchPage(r.consumer)
		// The node that we are connected to may not have heard of a new consumer yet.
		for errors.Is(err, nats.ErrNoResponders) && load.SleepUntil(ctx, time.Now().Add(heardOf)) == nil {
			err = fetchPage(r.consumer)
		}
		return err
	}
}

func fetchPage(consumer jetstream.Consumer) error {
	page, err := consumer.Fetch(system.Page, jetstream.FetchMaxWait(fetchTimeout))
	if err != nil {
		return err
	}
	got := 0
	for range page.Messages() {
		got++
	}
	if page.Error() == nil && got != system.Page {
		return fmt.Errorf("a page has %d messages", got)
	}
	return page.Error()
}

func catchUp(ctx context.Context, js jetstream.JetStream, work *system.Work) error {
	consumer, err := js.OrderedConsumer(ctx, stream, jetstream.OrderedConsumerConfig{FilterSubjects: []string{"tl.>"}})
	if err != nil {
		return err
	}
	messages, err := consumer.Messages()
	if err != nil {
		return err
	}
	defer messages.Stop()
	for range work.Timelines * work.Backlog {
		if _, err := messages.Next(jetstream.NextContext(ctx)); err != nil {
			return err
		}
	}
	return nil
}
