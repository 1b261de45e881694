package bench

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/measure"
)

// The modes of a read.
const (
	// ReadForward reads a page from a random SeqID.
	ReadForward = "forward"
	// ReadNewest reads the last page.
	ReadNewest = "newest"
	// ReadTime reads a page from a random server time.
	ReadTime = "time"
)

// ReadModes returns all modes, in the order in which they are measured.
func ReadModes() []string { return []string{ReadForward, ReadNewest, ReadTime} }

// levels has each consistency by its name.
var levels = map[string]func() client.Consistency{
	"linearizable": client.Linearizable,
	"session":      client.Session,
	"local":        func() client.Consistency { return client.Local(0) },
}

// Levels returns the names of all consistencies.
func Levels() []string { return []string{"linearizable", "session", "local"} }

// ReadConfig says how to measure reads.
type ReadConfig struct {
	measure.Plan
	// Modes and Levels are measured in every combination, on the leader and on a follower.
	Modes, Levels []string
	// Timelines get Messages each, of Payload bytes, before the measurement. A read asks for Page
	// messages.
	Timelines, Messages, Payload, Page int
}

// ReadReport is what was measured.
type ReadReport struct {
	measure.Origin
	measure.Conditions
	Timelines int           `json:"timelines"`
	Messages  int           `json:"messages_per_timeline"`
	Payload   int           `json:"payload_bytes"`
	PageSize  int           `json:"page"`
	Runs      []ReadMeasure `json:"runs"`
}

// ReadMeasure is one run. A call reads a page.
type ReadMeasure struct {
	Mode  string `json:"mode"`
	Level string `json:"level"`
	// Role is that of the node that answers: leader or follower.
	Role string `json:"role"`
	measure.Run
	// Messages is the number of messages read per second.
	Messages float64 `json:"messages_per_second"`
}

// Validate returns an error that names the first field that is out of range.
func (c *ReadConfig) Validate() error {
	err := cmp.Or(
		c.Plan.Validate(),
		validNames("modes", c.Modes, ReadModes()),
		validNames("levels", c.Levels, Levels()),
		validHistory(c.Timelines, c.Messages),
	)
	if err != nil {
		return err
	}
	if c.Page < 1 || c.Page > tidemark.MaxPageMessages {
		return tidemark.Invalid("page", "must be 1 to %d messages; it is %d", tidemark.MaxPageMessages, c.Page)
	}
	return validPayload(c.Payload)
}

// validHistory bounds the messages that are written before the measurement.
func validHistory(timelines, messages int) error {
	switch {
	case timelines < 1 || timelines > 100_000:
		return tidemark.Invalid("timelines", "must be 1 to 100000; it is %d", timelines)
	case messages < 1 || messages > 1_000_000:
		return tidemark.Invalid("messages", "must be 1 to 1000000; it is %d", messages)
	}
	return nil
}

// Read fills the timelines and measures every combination.
func Read(ctx context.Context, c ReadConfig) (*ReadReport, error) {
	b := &readBench{ReadConfig: c}
	if err := b.prepare(ctx); err != nil {
		return nil, err
	}
	report := &ReadReport{
		Conditions: c.Conditions(), Timelines: c.Timelines, Messages: c.Messages, Payload: c.Payload,
		PageSize: c.Page,
	}
	for repeat := range c.Repeats {
		for _, m := range b.combinations() {
			if err := b.measure(ctx, &m.ReadMeasure, m.node); err != nil {
				return nil, fmt.Errorf("%s: %w", m.name(), err)
			}
			m.Repeat = repeat + 1
			report.Runs = append(report.Runs, m.ReadMeasure)
			c.Say("%s: %.0f messages/s", report.RunName(m.name(), m.Repeat), m.Messages)
		}
	}
	return report, nil
}

func (m *ReadMeasure) name() string { return m.Mode + ", " + m.Level + ", " + m.Role }

type readBench struct {
	ReadConfig
	nodes []measure.Node
	// begun and ended are server times. From each time between them, every timeline has a message
	// to read.
	begun, ended time.Time
}

// combination is a run to be measured, and its node.
type combination struct {
	ReadMeasure
	node measure.Node
}

func (b *readBench) combinations() (all []combination) {
	for _, mode := range b.Modes {
		for _, level := range b.Levels {
			for _, node := range b.nodes {
				all = append(all, combination{ReadMeasure{Mode: mode, Level: level, Role: node.Role()}, node})
			}
		}
	}
	return all
}

// prepare appends all messages, and sets begun and ended.
func (b *readBench) prepare(ctx context.Context) (err error) {
	if b.nodes, err = b.FillAll(ctx, b.Timelines, b.Messages, b.Payload); err != nil {
		return err
	}
	c, err := b.Reader(ctx, b.nodes[0], b.Timelines)
	if err != nil {
		return err
	}
	defer c.Close()
	for timeline, err := range c.Timelines(ctx, b.Prefix) {
		if err != nil {
			return err
		}
		if b.begun.IsZero() || timeline.CreatedTime.Before(b.begun) {
			b.begun = timeline.CreatedTime
		}
		if b.ended.IsZero() || timeline.LastTime.Before(b.ended) {
			b.ended = timeline.LastTime
		}
	}
	return nil
}

func (b *readBench) measure(ctx context.Context, m *ReadMeasure, node measure.Node) error {
	c, err := b.Reader(ctx, node, b.Timelines)
	if err != nil {
		return err
	}
	defer c.Close()
	level := levels[m.Level]()
	var read perCall
	var used measure.Usage
	m.Measured, used, err = b.Measure(ctx, func(ctx context.Context, _ int) error {
		page, err := c.Read(ctx, b.Timeline(rand.IntN(b.Timelines)), b.place(m.Mode), client.Limit(b.Page), level)
		if err == nil && len(page.Messages) == 0 {
			err = fmt.Errorf("a page of %s is empty", page.Timeline.ID)
		}
		if err == nil {
			read.add(len(page.Messages))
		}
		return err
	})
	if err != nil {
		return err
	}
	// Pages near the end are shorter.
	m.Messages = m.PerSecond * read.mean()
	m.Servers = used.Per("message", float64(m.Calls)*read.mean())
	return nil
}

// perCall computes the mean number of items that a call returns.
type perCall struct{ calls, sum atomic.Int64 }

func (c *perCall) add(n int) {
	c.calls.Add(1)
	c.sum.Add(int64(n))
}

func (c *perCall) mean() float64 { return float64(c.sum.Load()) / float64(max(c.calls.Load(), 1)) }

// place is the start of a page.
func (b *readBench) place(mode string) client.ReadOption {
	switch mode {
	case ReadNewest:
		return client.Newest(b.Page)
	case ReadTime:
		return client.FromTime(b.begun.Add(time.Duration(rand.Int64N(int64(max(b.ended.Sub(b.begun), 1))))))
	default:
		return client.From(tidemark.SeqID(1 + rand.IntN(max(b.Messages-b.Page, 0)+1)))
	}
}

// Tables implements Report.
func (r *ReadReport) Tables() []Table {
	show := newRuns("PAGES/S", "MESSAGES/S")
	for i := range r.Runs {
		m := &r.Runs[i]
		name := r.RunName(m.name(), m.Repeat)
		show.add(name, m.Latency, wholeNumber(m.PerSecond), wholeNumber(m.Messages))
		show.use(name, m.Servers)
	}
	return show.tables()
}
