package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/localcluster"
)

// importAndKill imports the input, and kills the leader once a part of it is acknowledged. It
// returns the dead node when a new leader has acknowledged the rest.
func (d *demo) importAndKill(ctx context.Context, total int) (dead *localcluster.Node, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	// In the order of the lines.
	flight := make(chan *client.Pending, inFlight)
	go func() {
		defer close(flight)
		if err := d.send(ctx, flight); err != nil {
			cancel(err)
		}
	}()
	elected := make(chan error, 1)
	acknowledged, duplicates := 0, 0
	for pending := range flight {
		result, err := pending.Wait(ctx)
		if err != nil {
			return nil, fmt.Errorf("import: %w", errors.Join(err, context.Cause(ctx)))
		}
		if result.Duplicate {
			duplicates++
		}
		if acknowledged, err = d.sent.Acknowledge(result.Timeline, result.ID, result.SeqID); err != nil {
			return nil, err
		}
		d.position = max(d.position, result.Position.Index)
		if acknowledged == total/killAfter {
			if dead, err = d.kill(ctx, acknowledged, elected); err != nil {
				return nil, err
			}
		}
	}
	if err := context.Cause(ctx); err != nil {
		return nil, fmt.Errorf("import: %w", err)
	}
	if acknowledged != total {
		return nil, fmt.Errorf("import: %d of %d messages were acknowledged", acknowledged, total)
	}
	if err := <-elected; err != nil {
		return nil, err
	}
	d.say("all %d messages are acknowledged; %d of them were sent again and recognized", acknowledged, duplicates)
	return dead, nil
}

// send sends all messages of the input. The SDK keeps their order within each timeline.
func (d *demo) send(ctx context.Context, flight chan<- *client.Pending) error {
	for _, draft := range d.input {
		d.sent.Send(draft)
		pending, err := d.client.AppendAsync(ctx, clientDraft(&draft))
		if err != nil {
			return err
		}
		select {
		case flight <- pending:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

func clientDraft(d *tidemark.Draft) client.Draft {
	return client.Draft{
		Timeline: d.Timeline, ID: d.ID, Sender: d.Sender, Type: d.Type, Payload: d.Payload,
		Attributes: d.Attributes.Map(), ClientTime: d.ClientTime.Go(),
	}
}

// kill kills the leader, and watches in the background for the next one.
func (d *demo) kill(ctx context.Context, acknowledged int, elected chan<- error) (*localcluster.Node, error) {
	leader, err := d.leader(ctx, "")
	if err != nil {
		return nil, err
	}
	if err := leader.Kill(); err != nil {
		return nil, err
	}
	at := time.Now()
	d.say("killed the leader %s with SIGKILL after %d acknowledged messages; the import goes on", leader.ID,
		acknowledged)
	go func() {
		next, err := d.leader(ctx, leader.ID)
		if err == nil {
			d.say("%s leads, %.1f s after the kill", next.ID, time.Since(at).Seconds())
		}
		elected <- err
	}()
	return leader, nil
}

// restart starts the dead node, and waits until it has applied everything that was acknowledged.
func (d *demo) restart(ctx context.Context, dead *localcluster.Node) error {
	at := time.Now()
	if err := dead.Start(); err != nil {
		return err
	}
	if err := dead.WaitReady(ctx); err != nil {
		return err
	}
	for {
		status, err := d.status(ctx, dead)
		if err == nil && status.GetAppliedIndex() >= d.position {
			d.say("%s is back and has caught up to log index %d, %.1f s after its start", dead.ID, d.position,
				time.Since(at).Seconds())
			return nil
		}
		if err := pause(ctx); err != nil {
			return fmt.Errorf("node %s did not catch up to index %d: %w", dead.ID, d.position, err)
		}
	}
}
