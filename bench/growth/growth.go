package growth

import (
	"context"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/internal/testbed/measure"
)

// The dimensions: what can grow while everything else stays the same.
const (
	// Messages adds messages and timelines to one cluster.
	Messages = "messages"
	// Timelines spreads the same number of messages over more timelines.
	Timelines = "timelines"
	// Payloads puts the same number of bytes into larger messages.
	Payloads = "payloads"
	// Tails adds subscriptions to a follower.
	Tails = "tails"
)

// Dimensions returns all of them, in the order in which they are measured.
func Dimensions() []string {
	return []string{Messages, Timelines, Payloads, Tails}
}

// Config says what grows, and how far. The Target is not used: each dimension has clusters of its
// own, because nodes are stopped, killed and added.
type Config struct {
	measure.Plan
	// Binary runs as Nodes nodes, with ServeFlags after the flags that every node needs. Their data
	// is in a new directory below Dir, or below the system's temporary directory if Dir is empty.
	Binary     string
	Nodes      int
	ServeFlags []string
	Dir        string
	// Dimensions are the ones to measure. The lists of the same names hold the steps of each.
	Dimensions                           []string
	Messages, Timelines, Payloads, Tails []int
	// Payload is the size of each message, except while payloads grow. FixedMessages is the number
	// of messages while timelines grow, and FixedBytes their total size while payloads grow.
	Payload, FixedMessages, FixedBytes int
	// Page is the number of messages that a read asks for. If a timeline has fewer at some step, or
	// a page would exceed pageBytes, reads ask for that smaller number at every step of the
	// dimension, so that all steps compare.
	Page int
	// Burst is the number of messages that a node misses before it catches up, and that come just
	// before it is killed. Large messages are fewer: burstBytes together.
	Burst int
	// Measured receives each dimension once it is measured.
	Measured func(Dimension) error
}

const (
	// pageBytes bounds a page: each caller holds one in memory.
	pageBytes = 256 << 10
	// burstBytes fits into the log that nodes keep.
	burstBytes = 16 << 20
	// logBytes bounds that log, so that a node that joins a large cluster receives a snapshot.
	logBytes = "64MiB"
	// payloadTimelines is the number of timelines while payloads grow. They have fewestOfPayload to
	// mostOfPayload messages together.
	payloadTimelines               = 100
	fewestOfPayload, mostOfPayload = 1000, 100_000
	// tailTimelines are appended to and read while tails follow other timelines. They have at most
	// tailMessages each.
	tailTimelines, tailMessages = 1000, 100
)

// Dimension is what was measured while one thing grew.
type Dimension struct {
	Name string `json:"name"`
	measure.Conditions
	Nodes      int      `json:"nodes"`
	ServeFlags []string `json:"serve_flags,omitempty"`
	PageSize   int      `json:"page"`
	Steps      []Step   `json:"steps"`
}

// Validate returns an error that names the first field that is out of range.
func (c *Config) Validate() error {
	if err := c.Load.Validate(); err != nil {
		return err
	}
	for _, name := range c.Dimensions {
		if !slices.Contains(Dimensions(), name) {
			return tidemark.Invalid("dimensions", "must be of %v; %q is not", Dimensions(), name)
		}
	}
	for _, list := range []struct {
		field       string
		values      []int
		least, most int
	}{
		{"nodes", []int{c.Nodes}, 3, 5}, {"payload", []int{c.Payload}, 1, tidemark.MaxPayloadBytes},
		{"page", []int{c.Page}, 1, tidemark.MaxPageMessages}, {"burst", []int{c.Burst}, 1, 1_000_000},
		{"fixed-messages", []int{c.FixedMessages}, 1, 1_000_000_000}, {"fixed-bytes", []int{c.FixedBytes}, 1, 1 << 40},
		{"messages", c.Messages, 1, 1_000_000_000}, {"timelines", c.Timelines, 1, 10_000_000},
		{"payloads", c.Payloads, 1, tidemark.MaxPayloadBytes}, {"tails", c.Tails, 0, tidemark.MaxTailSubscriptions},
	} {
		if err := validSteps(list.field, list.values, list.least, list.most); err != nil {
			return err
		}
	}
	if c.Timeout <= 0 {
		return tidemark.Invalid("timeout", "must be more than 0; it is %v", c.Timeout)
	}
	return nil
}

// validSteps returns an error unless the values rise within the bounds.
func validSteps(field string, values []int, least, most int) error {
	if len(values) == 0 {
		return tidemark.Invalid(field, "must not be empty")
	}
	for i, value := range values {
		if value < least || value > most {
			return tidemark.Invalid(field, "must be %d to %d; it is %d", least, most, value)
		}
		if i > 0 && value <= values[i-1] {
			return tidemark.Invalid(field, "must rise; %d follows on %d", value, values[i-1])
		}
	}
	return nil
}

// Measure measures each of the dimensions, with clusters of its own.
func Measure(ctx context.Context, c Config) error {
	if err := c.Validate(); err != nil {
		return err
	}
	for _, name := range Dimensions() {
		if !slices.Contains(c.Dimensions, name) {
			continue
		}
		d, err := c.dimension(ctx, name)
		if err == nil {
			err = c.Measured(d)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// dimension measures one dimension.
func (c *Config) dimension(ctx context.Context, name string) (Dimension, error) {
	d := Dimension{Name: name, Conditions: c.Plan.Conditions(), Nodes: c.Nodes, ServeFlags: c.ServeFlags}
	clusters := c.clusters(name)
	d.PageSize = c.Page
	for _, sizes := range clusters {
		for _, size := range sizes {
			d.PageSize = min(d.PageSize, size.each, max(pageBytes/size.payload, 1))
		}
	}
	for _, sizes := range clusters {
		err := c.onCluster(ctx, func(g *growing) error {
			for _, size := range sizes {
				size.page = d.PageSize
				step, err := g.step(ctx, size)
				if err != nil {
					return fmt.Errorf("%+v: %w", size, err)
				}
				d.Steps = append(d.Steps, step)
			}
			return nil
		})
		if err != nil {
			return d, err
		}
	}
	return d, nil
}

// size is a size that a cluster grows to.
type size struct {
	// timelines have each messages of payload bytes.
	timelines, each, payload int
	// tails is the number of further timelines that a tail follows.
	tails int
	// page is the number of messages that a read asks for.
	page int
	// long also measures what takes long: starts, snapshots, catching up.
	long bool
}

// clusters returns the sizes of each cluster of a dimension.
func (c *Config) clusters(dimension string) (clusters [][]size) {
	switch dimension {
	case Messages:
		// The most messages are in the most timelines. Fewer messages are in proportionally fewer
		// timelines.
		each := max(c.Messages[len(c.Messages)-1]/c.Timelines[len(c.Timelines)-1], 1)
		var sizes []size
		for _, messages := range c.Messages {
			sizes = append(sizes,
				size{timelines: (messages + each - 1) / each, each: each, payload: c.Payload, long: true})
		}
		return [][]size{sizes}
	case Timelines:
		for _, timelines := range c.Timelines {
			each := max(c.FixedMessages/timelines, 1)
			clusters = append(clusters, []size{{timelines: timelines, each: each, payload: c.Payload, long: true}})
		}
	case Payloads:
		for _, payload := range c.Payloads {
			messages := min(max(c.FixedBytes/payload, fewestOfPayload), mostOfPayload)
			each := messages / payloadTimelines
			clusters = append(clusters, []size{{timelines: payloadTimelines, each: each, payload: payload, long: true}})
		}
	case Tails:
		var sizes []size
		each := min(max(c.FixedMessages/tailTimelines, 1), tailMessages)
		for _, tails := range c.Tails {
			sizes = append(sizes, size{timelines: tailTimelines, each: each, payload: c.Payload, tails: tails})
		}
		return [][]size{sizes}
	}
	return clusters
}
