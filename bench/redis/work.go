package redis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"

	"github.com/redis/rueidis"

	"tidemark/bench/system"
	"tidemark/testbed/measure"
)

func key(n int) string { return "tl:" + strconv.Itoa(n) }

// add returns the command that appends a message. id is its id in the stream, or * for the next
// one.
func add(client rueidis.CoreClient, n int, id string) rueidis.Completed {
	return client.B().Xadd().Key(key(n)).Id(id).FieldValue().
		FieldValue("id", system.NewID().String()).
		FieldValue("payload", rueidis.BinaryString(measure.Payload(system.Payload))).Build()
}

// fillBatch is the number of messages in a pipeline that fills timelines.
const fillBatch = 1000

// Fill implements system.Cluster. The ids are the numbers of messages in their timelines.
func (c *cluster) Fill(ctx context.Context, work *system.Work) error {
	client, err := connect(c.primary, 1)
	if err != nil {
		return err
	}
	defer client.Close()
	// Each pipeline writes to each stream once, and they run one after the other, because ids must
	// grow.
	return system.FillInBatches(ctx, work, fillBatch, 1, func(ctx context.Context, message, first, last int) error {
		commands := make(rueidis.Commands, 0, last-first+1)
		for n := first; n <= last; n++ {
			commands = append(commands, add(client, n, strconv.Itoa(message)))
		}
		for _, result := range client.DoMulti(ctx, commands...) {
			if err := result.Error(); err != nil {
				return err
			}
		}
		return nil
	})
}

// Open implements system.Cluster.
func (c *cluster) Open(ctx context.Context, work *system.Work, way string) (*system.Driver, error) {
	client, err := connect(c.primary, work.Callers)
	if err != nil {
		return nil, err
	}
	switch {
	case work.Kind == system.Steady && len(c.Group) > 1:
		return publish(ctx, client, work), nil
	case way == wayXAdd && len(c.Group) > 1:
		return addAndWait(client, work), nil
	case way == wayXAdd:
		return &system.Driver{Call: func(ctx context.Context, _ int) error {
			return client.Do(ctx, add(client, work.AnyTimeline(), "*")).Error()
		}, Close: client.Close}, nil
	case way == wayXRange:
		return &system.Driver{Call: func(ctx context.Context, _ int) error {
			page, err := client.Do(ctx, client.B().Xrange().Key(key(work.AnyTimeline())).
				Start(strconv.Itoa(work.AnyPage())).End("+").Count(system.Page).Build()).AsXRange()
			if err == nil && len(page) != system.Page {
				err = fmt.Errorf("a page has %d messages", len(page))
			}
			return err
		}, Close: client.Close}, nil
	default:
		client.Close()
		return nil, system.UnknownWay(work, way)
	}
}

var errNoReplica = errors.New("no replica has the message")

// addAndWait uses one connection for each caller.
func addAndWait(client rueidis.Client, work *system.Work) *system.Driver {
	connections := make([]rueidis.DedicatedClient, work.Callers)
	for i := range connections {
		connections[i], _ = client.Dedicate()
	}
	return &system.Driver{Call: func(ctx context.Context, caller int) error {
		return addAll(ctx, connections[caller], work, 1)[0]
	}, Close: func() {
		for _, connection := range connections {
			connection.Close()
		}
		client.Close()
	}}
}

// addAll appends n messages in one pipeline, and waits until a replica has them. It returns an error
// or nil for each.
func addAll(ctx context.Context, connection rueidis.DedicatedClient, work *system.Work, n int) []error {
	commands := make(rueidis.Commands, 0, n+1)
	for range n {
		commands = append(commands, add(connection, work.AnyTimeline(), "*"))
	}
	results := connection.DoMulti(ctx, append(commands, connection.B().Wait().Numreplicas(1).Timeout(0).Build())...)
	replicas, lost := results[n].AsInt64()
	if lost == nil && replicas < 1 {
		lost = errNoReplica
	}
	errs := make([]error, n)
	for i := range errs {
		errs[i] = cmp.Or(results[i].Error(), lost)
	}
	return errs
}

const (
	// pipelines is the number of connections of a publisher, and pipelineMessages the largest number
	// of messages for which it waits together.
	pipelines        = 4
	pipelineMessages = 512
)

// publish returns a driver for one publisher. Messages that are due while its connections wait for
// replicas share the next pipeline and its WAIT. A connection for each message in flight is
// slower: the primary is then busy with connections.
func publish(ctx context.Context, client rueidis.Client, work *system.Work) *system.Driver {
	due := make(chan chan<- error, work.Callers)
	var publishing sync.WaitGroup
	for range pipelines {
		publishing.Go(func() {
			connection, release := client.Dedicate()
			defer release()
			for first := range due {
				together := append([]chan<- error{first}, waiting(due, pipelineMessages-1)...)
				for i, err := range addAll(ctx, connection, work, len(together)) {
					together[i] <- err
				}
			}
		})
	}
	return &system.Driver{Call: func(context.Context, int) error {
		done := make(chan error, 1)
		due <- done
		return <-done
	}, Close: func() {
		close(due)
		publishing.Wait()
		client.Close()
	}}
}

// waiting receives what is in the channel, up to a limit.
func waiting[T any](channel <-chan T, limit int) (all []T) {
	for len(all) < limit {
		select {
		case next, ok := <-channel:
			if !ok {
				return all
			}
			all = append(all, next)
		default:
			return all
		}
	}
	return all
}
