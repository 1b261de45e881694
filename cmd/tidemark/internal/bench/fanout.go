package bench

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

// FanOutConfig says how to measure fan-outs.
type FanOutConfig struct {
	measure.Plan
	// Sets are the sizes of the recipient sets, measured one after the other.
	Sets []int
	// Groups is the number of sets of each size. Each has inboxes of its own.
	Groups int
	// Payload is the size of each message.
	Payload int
}

// FanOutReport is what was measured.
type FanOutReport struct {
	measure.Origin
	measure.Conditions
	Payload int           `json:"payload_bytes"`
	Sets    []FanOutOfSet `json:"sets"`
}

// FanOutOfSet is what was measured with one size of recipient set. A call appends one message.
type FanOutOfSet struct {
	Inboxes int `json:"inboxes"`
	measure.Run
	// Entries is the number of inbox entries written per second.
	Entries float64 `json:"entries_per_second"`
	// LogBytes is the growth of one node's Raft log per message.
	LogBytes float64 `json:"log_bytes_per_message"`
	// Singles is the number of entries per second that single appends to each inbox write,
	// pipelined by the SDK. Ratio is Entries divided by Singles.
	Singles float64 `json:"single_appends_per_second"`
	Ratio   float64 `json:"ratio"`
}

// Validate returns an error that names the first field that is out of range.
func (c *FanOutConfig) Validate() error {
	if err := c.Plan.Validate(); err != nil {
		return err
	}
	if len(c.Sets) == 0 || slices.Min(c.Sets) < 1 || slices.Max(c.Sets) > tidemark.MaxRecipients {
		return tidemark.Invalid("sets", "must be 1 to %d; they are %v", tidemark.MaxRecipients, c.Sets)
	}
	return cmp.Or(validCount("groups", c.Groups), validPayload(c.Payload))
}

// FanOut measures fan-outs and, for comparison, single appends with each size of recipient set.
func FanOut(ctx context.Context, c FanOutConfig) (*FanOutReport, error) {
	writer, err := c.Credentials.Client(c.Endpoints)
	if err != nil {
		return nil, err
	}
	defer writer.Close()
	b := &fanOutBench{FanOutConfig: c, writer: writer}
	report := &FanOutReport{Conditions: c.Conditions(), Payload: c.Payload}
	for repeat := range c.Repeats {
		for _, size := range c.Sets {
			m, err := b.measure(ctx, size)
			if err != nil {
				return nil, fmt.Errorf("a set of %d: %w", size, err)
			}
			m.Repeat = repeat + 1
			report.Sets = append(report.Sets, m)
		}
	}
	return report, nil
}

type fanOutBench struct {
	FanOutConfig
	writer *client.Client
}

func (b *fanOutBench) measure(ctx context.Context, size int) (m FanOutOfSet, err error) {
	m.Inboxes = size
	groups, inboxes := make([]tidemark.TimelineID, b.Groups), make([]tidemark.TimelineID, b.Groups*size)
	for i := range inboxes {
		inboxes[i] = tidemark.TimelineID(fmt.Sprintf("%s/inbox-%d-%05d", b.Prefix, size, i))
	}
	for i := range groups {
		groups[i] = tidemark.TimelineID(fmt.Sprintf("%s/group-%d-%d", b.Prefix, size, i))
		if err := addRecipients(ctx, b.writer, groups[i], inboxes[i*size:][:size]); err != nil {
			return m, err
		}
	}
	b.Say("set of %d: fan-out", size)
	var used measure.Usage
	if m.Measured, used, err = b.fanOuts(ctx, groups, size); err != nil {
		return m, err
	}
	m.Entries = m.PerSecond * float64(size)
	m.LogBytes = used.Logged / float64(m.Calls) / float64(len(b.HTTP))
	m.Servers = used.Per("message", float64(m.Calls))
	b.Say("set of %d: single appends", size)
	singles, err := b.singles(ctx, inboxes)
	if err != nil {
		return m, err
	}
	m.Singles = singles.PerSecond
	m.Ratio = m.Entries / m.Singles
	return m, nil
}

// addRecipients adds inboxes to the recipient set of a timeline.
func addRecipients(
	ctx context.Context, writer *client.Client, timeline tidemark.TimelineID, inboxes []tidemark.TimelineID,
) error {
	for part := range slices.Chunk(inboxes, tidemark.MaxRecipientChanges) {
		if _, err := writer.SetRecipients(ctx, timeline, tidemark.RecipientChange{Add: part}); err != nil {
			return err
		}
	}
	return nil
}

func (b *fanOutBench) fanOuts(
	ctx context.Context, groups []tidemark.TimelineID, size int,
) (load.Measured, measure.Usage, error) {
	return b.Measure(ctx, func(ctx context.Context, _ int) error {
		result, err := b.writer.Append(ctx, measure.Draft(groups[rand.N(len(groups))], b.Payload), client.FanOut())
		if err == nil && result.Inboxes != size && !result.Duplicate {
			err = fmt.Errorf("%d inboxes were reached", result.Inboxes)
		}
		return err
	})
}

// singleCallers is enough to keep the pipeline of single appends full.
const singleCallers = 256

// singles appends to one inbox after the other, in a closed loop.
func (b *fanOutBench) singles(ctx context.Context, inboxes []tidemark.TimelineID) (load.Measured, error) {
	plan := b.Plan
	plan.Callers, plan.Rate = max(b.Callers, singleCallers), 0
	var next atomic.Int64
	m, _, err := plan.Measure(ctx, func(ctx context.Context, _ int) error {
		inbox := inboxes[int(next.Add(1)-1)%len(inboxes)]
		_, err := b.writer.Append(ctx, measure.Draft(inbox, b.Payload))
		return err
	})
	return m, err
}

// Tables implements Report.
func (r *FanOutReport) Tables() []Table {
	show := newRuns("MESSAGES/S", "ENTRIES/S", "SINGLE APPENDS/S", "RATIO", "LOG BYTES/MESSAGE")
	for i := range r.Sets {
		s := &r.Sets[i]
		name := r.RunName(fmt.Sprintf("%d inboxes", s.Inboxes), s.Repeat)
		show.add(name, s.Latency, wholeNumber(s.PerSecond), wholeNumber(s.Entries), wholeNumber(s.Singles),
			fmt.Sprintf("%.1f", s.Ratio), wholeNumber(s.LogBytes))
		show.use(name, s.Servers)
	}
	return show.tables()
}
