package experiments

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"strings"
	"time"

	"tidemark/bench/internal/suite"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

// commands has the flags of the experiments whose load is a command of "tidemark bench".
type commands struct {
	duration          time.Duration
	devices, messages int
}

// Commands measures security and HTTP, a standby, a gateway and a search server.
func Commands(set *flag.FlagSet) func() ([]suite.Experiment, error) {
	c := &commands{}
	set.DurationVar(&c.duration, "load", 10*time.Second, "how long each load of \"tidemark bench\" lasts")
	set.IntVar(&c.devices, "devices", 18_000, "devices of the gateway")
	set.IntVar(&c.messages, "search-messages", 1_000_000, "messages in the index of the search server")
	return func() ([]suite.Experiment, error) {
		return []suite.Experiment{c.security(), c.standby(), c.gateway(), c.search()}, cmp.Or(
			suite.Within("load", c.duration, time.Second, time.Hour),
			suite.Within("devices", c.devices, 10, most),
			suite.Within("search-messages", c.messages, 1000, most))
	}
}

func (c *commands) security() suite.Experiment {
	appends := func(mode string) suite.Work {
		return func(ctx context.Context, t *suite.Turn) error {
			var report struct{ Runs []measure.Run }
			err := t.Bench(ctx, t.Driver, &report,
				"append", "--modes", mode, "--callers", "256", "--duration", c.duration.String())
			for _, run := range report.Runs {
				t.Record("appends/s", suite.Number, run.PerSecond)
				t.RecordTime("p99", run.Latency.P99)
				t.RecordTime("CPU of all nodes for a message", run.Servers.Processor)
			}
			return err
		}
	}
	return suite.Experiment{
		Name:    "security",
		Method:  fmt.Sprintf("`tidemark bench append` runs with 256 callers for %v on three new nodes.", c.duration),
		Cluster: suite.Cluster{Nodes: 3},
		Variants: []suite.Variant{
			{Name: "SDK", Load: appends("sdk")},
			{Name: "TLS and a key", Load: appends("sdk"), Cluster: &suite.Cluster{Nodes: 3, Secure: true}},
			{Name: "HTTP", Load: appends("http")},
		},
		Reference: "SDK", Rounds: 3,
	}
}

// namedRun is a run in the reports of devices and search.
type namedRun struct {
	Name      string
	PerSecond float64 `json:"per_second"`
	Latency   load.Latency
}

func (c *commands) gateway() suite.Experiment {
	devices := func(tls bool) suite.Work {
		return func(ctx context.Context, t *suite.Turn) error { return c.measureGateway(ctx, t, tls) }
	}
	return suite.Experiment{
		Name: "gateway",
		Method: fmt.Sprintf("`tidemark bench devices` connects %s devices to one gateway of three new nodes. Each "+
			"load lasts %v. In a stampede, all devices are dropped at once. An acknowledged broadcast lasts until the "+
			"cluster has stored the acknowledgement of each device.", count(c.devices), c.duration),
		Cluster:   suite.Cluster{Nodes: 3},
		Variants:  []suite.Variant{{Name: "plain", Load: devices(false)}, {Name: "TLS", Load: devices(true)}},
		Reference: "plain",
	}
}

func (c *commands) measureGateway(ctx context.Context, t *suite.Turn, tls bool) error {
	var report struct {
		Memory  []measure.Memory
		Runs    []namedRun
		Back    time.Duration `json:"back_ns"`
		Online  []float64     `json:"online_by_second"`
		Refused int           `json:"refused_acks"`
	}
	err := t.Bench(ctx, t.Build.Path, &report, "devices", fmt.Sprint("--devices=", c.devices),
		fmt.Sprint("--device-tls=", tls), "--duration", c.duration.String())
	if err != nil {
		return err
	}
	steps := len(report.Memory) - 1
	if steps < 1 {
		return fmt.Errorf("tidemark bench devices reports the memory %d times", len(report.Memory))
	}
	grown := report.Memory[steps].Resident - report.Memory[0].Resident
	t.Record("resident memory for an idle device", suite.Bytes, float64(grown)/float64(c.devices))
	for _, run := range report.Runs {
		t.Record(run.Name+": per second", suite.Number, run.PerSecond)
		t.RecordTime(run.Name+": p99", run.Latency.P99)
	}
	t.RecordTime("until all devices are back", report.Back)
	t.Record("refused acknowledgements", suite.Number, float64(report.Refused))
	memory := suite.Curve{Title: "Resident memory of the gateway, by idle devices", X: suite.Number, Y: suite.Bytes}
	for i, m := range report.Memory {
		memory.Add(float64(i*c.devices/steps), float64(m.Resident))
	}
	online := suite.Curve{Title: "Devices online in a stampede", X: suite.Nanoseconds, Y: suite.Number}
	for i, devices := range report.Online {
		online.Add(float64(time.Duration(i+1)*time.Second), devices)
	}
	t.Draw(memory, online)
	return nil
}

func (c *commands) search() suite.Experiment {
	load := func(ctx context.Context, t *suite.Turn) error {
		var report struct {
			Documents float64 `json:"documents_per_second"`
			Bytes     float64 `json:"index_bytes_per_message"`
			Runs      []namedRun
		}
		err := t.Bench(ctx, t.Build.Path, &report,
			"search", chatSample, fmt.Sprint("--messages=", c.messages), "--duration", c.duration.String())
		if err != nil {
			return err
		}
		t.Record("documents/s while the index is built", suite.Number, report.Documents)
		t.Record("index, for a message", suite.Bytes, report.Bytes)
		for _, run := range report.Runs {
			// The name of the lag has the measured rate, which differs between turns.
			name, _, _ := strings.Cut(run.Name, " at ")
			t.RecordTime(name+": p99", run.Latency.P99)
		}
		return nil
	}
	return suite.Experiment{
		Name: "search",
		Method: fmt.Sprintf("`tidemark bench search` indexes %s messages of the chat sample, and makes each kind of "+
			"query for %v. The lag is the time until a query finds a message, at 1,000 appends a second.",
			count(c.messages), c.duration),
		Cluster:  suite.Cluster{Nodes: 3},
		Variants: []suite.Variant{{Name: "search server", Load: load}},
	}
}
