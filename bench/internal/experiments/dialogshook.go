package experiments

import (
	"context"
	"fmt"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/client"
	"tidemark/internal/testbed/load"
	"tidemark/internal/testbed/measure"
)

const messageCalls = "calls from the message until a second after its last notification"

func (d *dialogs) notifications() suite.Experiment {
	const variant = "hook"
	return suite.Experiment{
		Name: "dialogs-hook",
		Method: fmt.Sprintf("An `undelivered` hook notifies %s offline participants of one message. One node counts "+
			"all calls that end, also for %v before and after. What goes over an open stream is no call.",
			count(d.crowd), 2*d.round),
		Cluster: suite.Cluster{Nodes: 1, Secure: true}, Fill: oneGroup(d.crowd),
		Variants: []suite.Variant{{Name: variant, Load: (&hookConfig{prefix: "conv/"}).on(d.notify)}},
		Goals:    []suite.Goal{{Figure: messageCalls, Variant: variant, AtMost: 30}},
	}
}

func (d *dialogs) notify(h *hook, ctx context.Context) error {
	if err := h.serve(ctx, "--events", "undelivered", "--undelivered-after", "0s"); err != nil {
		return err
	}
	var counted float64
	// callsAfter waits, and returns the calls since it has last returned.
	callsAfter := func(wait time.Duration) (float64, error) {
		if err := sleep(ctx, wait); err != nil {
			return 0, err
		}
		metrics, err := h.Plan.ReadMetrics(ctx, h.Plan.HTTP[0])
		calls := -counted
		for _, method := range metrics["tidemark_rpc_calls_total"].GetMetric() {
			calls += method.GetCounter().GetValue()
		}
		counted += calls
		return calls, err
	}
	idle := func(when string) error {
		calls, err := callsAfter(2 * d.round)
		h.Record("calls/s while nothing changes, "+when, suite.Number, calls/(2*d.round).Seconds())
		return err
	}
	if _, err := callsAfter(time.Second); err != nil { // those of the fill and the start
		return err
	}
	if err := idle("before the message"); err != nil {
		return err
	}
	if _, err := h.SDK.Append(ctx, measure.Draft(group(0), messageBytes), client.FanOut()); err != nil {
		return err
	}
	took, err := h.awaitEvents(ctx, int64(d.crowd))
	if err != nil {
		return err
	}
	calls, err := callsAfter(time.Second)
	if err != nil {
		return err
	}
	h.Record(messageCalls, suite.Number, calls)
	h.RecordTime("time until that notification", took)
	if err := idle("after it"); err != nil {
		return err
	}
	if got := h.events.Load(); got != int64(d.crowd) {
		return fmt.Errorf("%d events have come for %d users", got, d.crowd)
	}
	return nil
}

func sleep(ctx context.Context, d time.Duration) error {
	return load.SleepUntil(ctx, time.Now().Add(d))
}
