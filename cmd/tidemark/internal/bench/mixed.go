package bench

import (
	"cmp"
	"context"
	"fmt"

	"tidemark"
	"tidemark/testbed/imday"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

// MixedConfig says how to measure the day of an instant messenger, which package imday simulates.
type MixedConfig struct {
	measure.Plan
	// Users is the number of users, scaled down from imday.MaxUsers. Another Seed gives another
	// day.
	Users int
	Seed  uint64
	// Mix is the percentage of each kind of operation.
	Mix imday.Mix
	// History is the mean number of messages in a conversation before the measurement, and Payload
	// the size of each message.
	History, Payload int
	// Level is the consistency of reads and syncs: one of Levels.
	Level string
}

// MixedReport is what was measured.
type MixedReport struct {
	measure.Origin
	measure.Conditions
	Users   int       `json:"users"`
	Seed    uint64    `json:"seed,string"`
	Mix     imday.Mix `json:"mix"`
	History int       `json:"messages_per_conversation_before"`
	Payload int       `json:"payload_bytes"`
	Level   string    `json:"level"`
	// Direct and Groups are the numbers of conversations, Members the members of all groups
	// together, and Largest the members of the largest group.
	Direct  int            `json:"direct_conversations"`
	Groups  int            `json:"groups"`
	Members int            `json:"group_members"`
	Largest int            `json:"largest_group"`
	Runs    []MixedMeasure `json:"runs"`
}

// MixedMeasure is one run with operations of all kinds.
type MixedMeasure struct {
	measure.Run
	Kinds []MixedKind `json:"kinds"`
}

// MixedKind is what was measured of one kind of operation.
type MixedKind struct {
	Kind string `json:"kind"`
	load.Measured
	// Items is the number of items handled per second: messages appended, inbox entries, messages
	// read, cursors, or messages that were new to a device.
	Items float64 `json:"items_per_second"`
}

// itemNames says what the Items of each kind are.
var itemNames = map[string]string{
	imday.Direct.String(): "messages", imday.Group.String(): "inbox entries", imday.Read.String(): "messages",
	imday.Ack.String(): "cursors", imday.Sync.String(): "messages",
}

const maxHistory = 1000

// Validate returns an error that names the first field that is out of range.
func (c *MixedConfig) Validate() error {
	if err := c.Plan.Validate(); err != nil {
		return err
	}
	switch {
	case c.Users < imday.MinUsers || c.Users > imday.MaxUsers:
		return tidemark.Invalid("users", "must be %d to %d; it is %d", imday.MinUsers, imday.MaxUsers, c.Users)
	case c.History < 1 || c.History > maxHistory:
		return tidemark.Invalid("history", "must be 1 to %d messages; it is %d", maxHistory, c.History)
	}
	return cmp.Or(validPayload(c.Payload), validNames("consistency", []string{c.Level}, Levels()), c.Mix.Validate())
}

// Mixed creates the conversations of a day, and measures it.
func Mixed(ctx context.Context, c MixedConfig) (*MixedReport, error) {
	sdk, err := c.Credentials.Client(c.Endpoints)
	if err != nil {
		return nil, err
	}
	defer sdk.Close()
	m := newMessenger(&c, sdk)
	if err := m.prepare(ctx); err != nil {
		return nil, err
	}
	report := &MixedReport{
		Conditions: c.Conditions(), Users: c.Users, Seed: c.Seed, Mix: c.Mix, History: c.History, Payload: c.Payload,
		Direct: m.day.Direct(), Groups: m.day.Groups(), Members: m.day.Memberships(), Largest: m.day.Largest(),
		Level: c.Level,
	}
	for repeat := range c.Repeats {
		run, err := c.measure(ctx, m, repeat)
		if err != nil {
			return nil, err
		}
		run.Repeat = repeat + 1
		report.Runs = append(report.Runs, run)
		c.Say("%d of %d: %.0f operations/s", run.Repeat, c.Repeats, run.PerSecond)
	}
	return report, nil
}

func (c *MixedConfig) measure(ctx context.Context, m *messenger, repeat int) (run MixedMeasure, err error) {
	dice := make([]*imday.Dice, c.Callers)
	for caller := range dice {
		dice[caller] = m.day.NewDice(c.Mix, repeat, caller)
	}
	var items [imday.Kinds]perCall
	all, each, used, err := c.MeasureKinds(ctx, int(imday.Kinds), func(ctx context.Context, caller int) (int, error) {
		operation := dice[caller].Next()
		n, err := m.do(ctx, &operation)
		if err != nil {
			return 0, fmt.Errorf("%s: %w", operation.Kind, err)
		}
		items[operation.Kind].add(n)
		return int(operation.Kind), nil
	})
	if err != nil {
		return run, err
	}
	run.Measured, run.Servers = all, used.Per("operation", float64(all.Calls))
	for kind, measured := range each {
		if measured.Calls > 0 {
			run.Kinds = append(run.Kinds, MixedKind{
				Kind: imday.Kind(kind).String(), Measured: measured, Items: measured.PerSecond * items[kind].mean(),
			})
		}
	}
	return run, nil
}

// Tables implements Report.
func (r *MixedReport) Tables() []Table {
	show := newRuns("OPERATIONS/S", "ITEMS/S")
	for i := range r.Runs {
		run := &r.Runs[i]
		name := r.RunName("all", run.Repeat)
		show.add(name, run.Latency, wholeNumber(run.PerSecond), "")
		show.use(name, run.Servers)
		for j := range run.Kinds {
			k := &run.Kinds[j]
			show.add(r.RunName(k.Kind, run.Repeat), k.Latency, wholeNumber(k.PerSecond),
				wholeNumber(k.Items)+" "+itemNames[k.Kind])
		}
	}
	return show.tables()
}
