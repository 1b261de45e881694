package rush

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

// Step is what was measured at one rate. What it has for a message includes all that users did beside writing.
type Step struct {
	// Rate is how many messages were due in a second, and Carried how many reached everybody in a second.
	Rate    int     `json:"rate"`
	Carried float64 `json:"carried_per_second"`
	// Reason says why the rate was not sustained. A search may then have ended the step early.
	Sustained bool          `json:"sustained"`
	Reason    string        `json:"reason,omitempty"`
	Lasted    time.Duration `json:"lasted_ns"`
	Messages  int64         `json:"messages"`
	// Inboxes are those that a message went to, and Deliveries the devices other than its sender's that it reached.
	Inboxes    float64 `json:"inboxes_per_message"`
	Deliveries float64 `json:"deliveries_per_message"`
	// Latency is from when a message was due until another device had it. Starts is from the start of an app until it
	// had its list of conversations.
	Latency load.Latency `json:"latency"`
	Starts  load.Latency `json:"app_starts"`
	// Direct is Latency for the conversations of two users.
	Direct load.Latency `json:"direct_latency"`
	// Delivered and Read are from when a direct message was due until its sender saw that on the open screen.
	Delivered load.Latency `json:"seen_delivered"`
	Read      load.Latency `json:"seen_read"`
	// CPU is that of all servers together. LoadCPU is that of the devices, which is not in it.
	CPU         time.Duration            `json:"cpu_per_message_ns"`
	CPUByServer map[string]time.Duration `json:"cpu_per_message_by_server_ns"`
	LoadCPU     time.Duration            `json:"load_cpu_per_message_ns"`
	// Calls are those that ended at the nodes, by method. Requests and Frames are what devices sent and got, by kind.
	Calls      map[string]float64 `json:"calls_per_message"`
	Requests   map[string]float64 `json:"requests_per_message"`
	Frames     map[string]float64 `json:"frames_per_message"`
	Bytes      map[string]float64 `json:"bytes_per_message"`
	LogEntries float64            `json:"log_entries_per_message"`
	// SocketFrames are the WebSocket messages in each direction. One may carry several Requests or Frames.
	SocketFrames map[string]float64 `json:"socket_frames_per_message"`
	// Events are those that a local hook has posted, by type.
	Events map[string]float64 `json:"events_per_message,omitempty"`
	// Resident is the most memory that each server had.
	Resident map[string]int64 `json:"resident_bytes"`
	Lags     map[string]Lag   `json:"lags"`
	// LagGrowth is the most by which any of them has grown, or 0.
	LagGrowth time.Duration `json:"lag_growth_ns"`
}

// Lag is how far something was behind in the first and in the last third of a step. Each is the least value there,
// because work in batches makes a lag rise and fall.
type Lag struct {
	First time.Duration `json:"first_ns"`
	Last  time.Duration `json:"last_ns"`
}

// lagTolerance is the growth of a lag that counts as noise.
const lagTolerance = time.Second

// seconds converts a number of them. A search server that builds its index is infinitely far behind.
func seconds(s float64) time.Duration {
	return time.Duration(min(s, maxTime.Seconds()) * float64(time.Second))
}

func durations(c counters) map[string]time.Duration {
	all := map[string]time.Duration{}
	for name, s := range c {
		all[name] = seconds(s)
	}
	return all
}

// summary is called when all messages have arrived.
func (s *step) summary(gaveUp bool) Step {
	first, last := s.samples[0], s.samples[len(s.samples)-1]
	carried := float64(last.finished - first.finished)
	n, written := max(carried, 1), float64(max(s.tally.messages, 1))
	_, from := first.indexes()
	_, to := last.indexes()
	cpu := last.cpu.since(first.cpu, n)
	m := Step{
		Rate: s.rate, Lasted: last.at.Sub(first.at), Messages: s.tally.messages,
		Inboxes: float64(s.tally.inboxes) / written, Deliveries: float64(s.tally.deliveries) / written,
		Latency: s.tally.latencies.Latency(), Direct: s.tally.direct.Latency(), Starts: s.fleet.takeStarts(),
		CPU: seconds(cpu.sum()), CPUByServer: durations(cpu), LoadCPU: seconds((last.loadCPU - first.loadCPU) / n),
		Calls: last.calls.since(first.calls, n), Requests: last.requests.since(first.requests, n),
		Frames: last.frames.since(first.frames, n), Bytes: last.bytes.since(first.bytes, n),
		LogEntries: (to - from) / n, Events: last.events.since(first.events, n), Resident: map[string]int64{},
		SocketFrames: last.socketFrames.since(first.socketFrames, n),
	}
	m.Delivered, m.Read = s.fleet.checker.ticksOf(&s.tally)
	m.Carried = carried / m.Lasted.Seconds()
	var lags []counters
	for _, taken := range s.samples {
		lowest, highest := taken.indexes()
		taken.lags["followers"] = (highest - lowest) / max(to-from, 1) * m.Lasted.Seconds()
		lags = append(lags, taken.lags)
		for name, bytes := range taken.resident {
			m.Resident[name] = max(m.Resident[name], int64(bytes))
		}
	}
	m.Lags = lagsOf(lags)
	for _, lag := range m.Lags {
		m.LagGrowth = max(m.LagGrowth, lag.Last-lag.First)
	}
	if m.Reason = m.fault(s.Limit); m.Reason == "" && gaveUp {
		m.Reason = "messages fell behind"
	}
	m.Sustained = m.Reason == ""
	return m
}

// lagsOf takes the samples of a step in their order.
func lagsOf(samples []counters) map[string]Lag {
	least := func(name string, part []counters) time.Duration {
		value := math.Inf(1)
		for _, lags := range part {
			value = min(value, lags[name])
		}
		return seconds(value)
	}
	lags, third := map[string]Lag{}, max(len(samples)/3, 1)
	for name := range samples[len(samples)-1] {
		lags[name] = Lag{least(name, samples[:third]), least(name, samples[len(samples)-third:])}
	}
	return lags
}

const (
	// maxRefused is how many requests, subscriptions and sessions may be refused for each message.
	maxRefused = 0.01
	// maxDeviceLag keeps servers from passing by doing messages alone.
	maxDeviceLag = time.Second
)

// fault returns why the rate was not sustained, or "".
func (m *Step) fault(limit time.Duration) string {
	if m.Latency.Count == 0 {
		return "no message was for another device"
	}
	if m.Latency.P99 > limit {
		return fmt.Sprint("p99 above ", limit)
	}
	refused := m.Frames["problem"] + m.Frames["ended"] + m.Frames["goodbye"] + m.Frames["report_failed"]
	if refused > maxRefused {
		return fmt.Sprintf("%.2f requests were refused for each message", refused)
	}
	if lag := m.Lags["devices"].Last; lag > maxDeviceLag {
		return fmt.Sprint("requests of devices wait ", measure.Rounded(lag))
	}
	for _, name := range slices.Sorted(maps.Keys(m.Lags)) {
		if lag := m.Lags[name]; lag.Last > lag.First+lagTolerance {
			return fmt.Sprintf("lag of %s grew by %s", name, measure.Rounded(lag.Last-lag.First))
		}
	}
	return ""
}

func (m *Step) verdict() string {
	if m.Sustained {
		return "sustained"
	}
	return m.Reason
}

func (m *Step) line() string {
	return fmt.Sprintf("p99 %s, %s of CPU for a message: %s",
		measure.Rounded(m.Latency.P99), measure.Rounded(m.CPU), m.verdict())
}
