package rush

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"os"
	"path"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"golang.org/x/sync/errgroup"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/localcluster"
	"tidemark/testbed/measure"
)

// The roles of servers.
const (
	node    = "node"
	gateway = "gateway"
	hooks   = "hooks"
	search  = "search"
)

const metricCPU = "process_cpu_seconds_total"

// server is a process that serves metrics.
type server struct {
	name, role, address string
	// Target has the credentials for that address.
	measure.Target
}

func (d *Deployment) servers() (all []server) {
	add := func(role string, addresses []string, target measure.Target) {
		for i, address := range addresses {
			all = append(all, server{fmt.Sprint(role, i+1), role, address, target})
		}
	}
	add(node, d.HTTP, d.Target)
	add(gateway, d.GatewayHTTP, measure.Target{})
	add(hooks, d.HooksHTTP, measure.Target{})
	add(search, d.SearchHTTP, measure.Target{})
	return all
}

// profile writes a CPU profile of the next seconds.
func (s *server) profile(ctx context.Context, length time.Duration, file string) error {
	query := fmt.Sprint("/debug/pprof/profile?seconds=", int(length.Seconds()))
	status, body, err := localcluster.Get(ctx, s.Credentials.HTTPClient(nil), s.address, query)
	switch {
	case err != nil:
		return fmt.Errorf("profile of %s: %w", s.name, err)
	case status != http.StatusOK:
		return fmt.Errorf("profile of %s: %s: %s", s.name, http.StatusText(status), body)
	}
	return os.WriteFile(file, body, 0o644)
}

// counters are numbers by name.
type counters map[string]float64

// since returns how much each counter has grown, divided by n. It leaves out those that have not grown.
func (c counters) since(before counters, n float64) counters {
	grown := counters{}
	for name, value := range c {
		if value > before[name] {
			grown[name] = (value - before[name]) / n
		}
	}
	return grown
}

func (c counters) sum() (sum float64) {
	for _, value := range c {
		sum += value
	}
	return sum
}

// sample is what has been used up to a moment.
type sample struct {
	at time.Time
	// cpu is in seconds, and resident in bytes, both by server. applied is the log index of each node.
	cpu, resident, applied counters
	// calls are those of the nodes by method. requests and frames are those of the devices by kind.
	calls, requests, frames, socketFrames, bytes counters
	// events are those of a local hook, by type.
	events counters
	// lags are in seconds.
	lags    counters
	loadCPU float64
	// finished counts the messages that have reached everybody.
	finished int64
}

func takeSample(ctx context.Context, servers []server, f *fleet) (*sample, error) {
	s := &sample{
		at: time.Now(), cpu: counters{}, resident: counters{}, applied: counters{}, calls: counters{},
		requests: byName(&f.traffic.requests, &pb.DeviceFrame{}), frames: byName(&f.traffic.frames, &pb.GatewayFrame{}),
		bytes: counters{fromDevices: float64(f.traffic.up.Load()), toDevices: float64(f.traffic.down.Load())},
		socketFrames: counters{
			fromDevices: float64(f.traffic.framesUp.Load()), toDevices: float64(f.traffic.framesDown.Load()),
		},
	}
	s.finished, _ = f.checker.counts()
	all := make([]measure.Metrics, len(servers))
	var reading errgroup.Group
	for i, server := range servers {
		reading.Go(func() (err error) {
			all[i], err = server.ReadMetrics(ctx, server.address)
			return err
		})
	}
	waited, _ := f.behind()
	s.lags = counters{"devices": waited.Seconds()}
	f.receiver.take(s)
	s.loadCPU = ownCPU()
	if err := reading.Wait(); err != nil {
		return nil, err
	}
	for i, server := range servers {
		if err := s.add(server, all[i]); err != nil {
			return nil, fmt.Errorf("%s at %s: %w", server.name, server.address, err)
		}
	}
	return s, nil
}

// The names of the bytes that are counted.
const fromDevices, toDevices, raftLogs = "from_devices", "to_devices", "raft_logs"

func (s *sample) add(from server, m measure.Metrics) (err error) {
	value := func(name string) float64 {
		v, missing := m.Value(name)
		if missing != nil {
			err = fmt.Errorf("it has no metric %s", name)
		}
		return v
	}
	s.cpu[from.name] = value(metricCPU)
	s.resident[from.name] = value(measure.MetricResident)
	switch from.role {
	case node:
		s.applied[from.name] = value("tidemark_raft_applied_index")
		s.bytes[raftLogs] += value("tidemark_raft_log_append_bytes_total")
		for _, calls := range m["tidemark_rpc_calls_total"].GetMetric() {
			for _, label := range calls.GetLabel() {
				if label.GetName() == "method" {
					s.calls[path.Base(label.GetValue())] += calls.GetCounter().GetValue()
				}
			}
		}
	case hooks:
		value("tidemark_hooks_active")
		for _, stream := range m["tidemark_hooks_lag_seconds"].GetMetric() {
			s.lags[hooks] = max(s.lags[hooks], stream.GetGauge().GetValue())
		}
	case search:
		s.lags[search] = max(s.lags[search], value("tidemark_search_lag_seconds"))
	}
	return err
}

// indexes returns the lowest and the highest log index that a node has applied.
func (s *sample) indexes() (lowest, highest float64) {
	lowest = math.Inf(1)
	for _, index := range s.applied {
		lowest = min(lowest, index)
		highest = max(highest, index)
	}
	return lowest, highest
}

// ownCPU returns the CPU seconds of this process, or 0 on a system that does not tell them.
func ownCPU() float64 {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	families, _ := registry.Gather() // what it has gathered is valid
	for _, family := range families {
		if family.GetName() == metricCPU {
			return family.GetMetric()[0].GetCounter().GetValue()
		}
	}
	return 0
}
