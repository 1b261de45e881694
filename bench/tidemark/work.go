package tidemark

import (
	"context"
	"fmt"
	"strconv"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	words "tidemark"
	"tidemark/bench/system"
	"tidemark/client"
	"tidemark/rpc/tidemarkv1"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

func timeline(n int) words.TimelineID { return words.TimelineID("tl/" + strconv.Itoa(n)) }

func draft(n int) client.Draft {
	return measure.Draft(timeline(n), system.Payload)
}

const (
	// fillers is the number of batches in flight while the timelines are filled, and fillBatch the
	// number of messages in each.
	fillers   = 4
	fillBatch = 1000
)

// Fill implements system.Servers.
func (c *Servers) Fill(ctx context.Context, work *system.Work) error {
	sdk, err := client.New(c.Endpoints())
	if err != nil {
		return err
	}
	defer sdk.Close()
	return system.FillInBatches(ctx, work, fillBatch, fillers, func(ctx context.Context, _, first, last int) error {
		var drafts []client.Draft
		for n := first; n <= last; n++ {
			drafts = append(drafts, draft(n))
		}
		_, err := sdk.AppendBatch(ctx, drafts)
		return err
	})
}

// Open implements system.Servers.
func (c *Servers) Open(ctx context.Context, work *system.Work, way string) (*system.Driver, error) {
	sdk, err := client.New(c.Endpoints())
	if err != nil {
		return nil, err
	}
	d := &system.Driver{Close: func() { _ = sdk.Close() }} // what was measured is measured
	switch {
	case way == wayUnary:
		defer d.Close()
		return openUnary(ctx, work, sdk)
	case way == wayLinearizable:
		d.Call = readPage(work, sdk, client.Linearizable())
	case way == wayLocal:
		d.Call = readPage(work, sdk, client.Local(0))
	case way != WaySDK:
		err = system.UnknownWay(work, way)
	case work.Kind == system.Tail:
		d.CatchUp = func(ctx context.Context) error { return catchUp(ctx, work, sdk) }
	case work.Kind == system.FanOut:
		d.Call, err = fanOut(ctx, sdk)
	case work.Kind == system.Day:
		d.Simulate = func(ctx context.Context, l load.Load) (measure.Run, error) { return c.day(ctx, work.Users, l) }
	default:
		d.Call = func(ctx context.Context, _ int) error {
			_, err := sdk.Append(ctx, draft(work.AnyTimeline()))
			return err
		}
	}
	if err != nil {
		d.Close()
		return nil, err
	}
	return d, nil
}

// openUnary returns a driver that appends by the generated API, on one connection to the current
// leader.
func openUnary(ctx context.Context, work *system.Work, sdk *client.Client) (*system.Driver, error) {
	status, err := sdk.Cluster().Status(ctx)
	if err != nil {
		return nil, err
	}
	connection, err := grpc.NewClient(status.GetLeaderClientAddress(),
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return nil, err
	}
	connection.Connect()
	api := tidemarkv1.NewTimelineServiceClient(connection)
	return &system.Driver{Call: func(ctx context.Context, _ int) error {
		_, err := api.Append(ctx, &tidemarkv1.AppendRequest{
			Timeline: string(timeline(work.AnyTimeline())), MessageId: system.NewID().String(),
			Sender: measure.Sender, Payload: measure.Payload(system.Payload),
		}, grpc.WaitForReady(true))
		return err
	}, Close: func() { _ = connection.Close() }}, nil
}

func readPage(work *system.Work, sdk *client.Client, level client.Consistency) func(context.Context, int) error {
	return func(ctx context.Context, _ int) error {
		page, err := sdk.Read(ctx, timeline(work.AnyTimeline()), client.From(words.SeqID(work.AnyPage())),
			client.Limit(system.Page), level)
		if err == nil && len(page.Messages) != system.Page {
			err = fmt.Errorf("a page has %d messages", len(page.Messages))
		}
		return err
	}
}

// catchUp follows all timelines from their beginning until it has received all messages.
func catchUp(ctx context.Context, work *system.Work, sdk *client.Client) error {
	tail, err := sdk.Tail()
	if err != nil {
		return err
	}
	defer tail.Close()
	for n := range work.Timelines {
		if _, err := tail.Follow(timeline(n)); err != nil {
			return err
		}
	}
	for missing := work.Timelines * work.Backlog; missing > 0; {
		event, err := tail.Next(ctx)
		if err == nil {
			err = event.Err
		}
		if err != nil {
			return err
		}
		missing -= len(event.Messages)
	}
	return nil
}

// fanOut makes a recipient set, and returns a call that appends a message for it.
func fanOut(ctx context.Context, sdk *client.Client) (func(context.Context, int) error, error) {
	const group = "group"
	inboxes := make([]words.TimelineID, system.Recipients)
	for n := range inboxes {
		inboxes[n] = words.TimelineID("inbox/" + strconv.Itoa(n))
	}
	if _, err := sdk.SetRecipients(ctx, group, words.RecipientChange{Add: inboxes}); err != nil {
		return nil, err
	}
	return func(ctx context.Context, _ int) error {
		result, err := sdk.Append(ctx, measure.Draft(group, system.Payload), client.FanOut())
		if err == nil && result.Inboxes != system.Recipients && !result.Duplicate {
			err = fmt.Errorf("%d inboxes were reached", result.Inboxes)
		}
		return err
	}, nil
}
