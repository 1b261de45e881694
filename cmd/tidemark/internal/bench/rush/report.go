package rush

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"tidemark/cmd/tidemark/internal/bench"
	"tidemark/testbed/load"
	"tidemark/testbed/measure"
)

// Report is what was measured.
type Report struct {
	measure.Origin
	// Machine is the one that played the devices.
	Machine string `json:"machine"`
	Shape   Shape  `json:"shape"`
	Pace    Pace   `json:"pace"`
	// Results has the baseline first, if there is one.
	Results []*Result `json:"results"`
	// Ratios are figures of the last result divided by those of the baseline. One that lacks a figure is left out.
	// The baseline of Blocks is Plain.
	Ratios map[string]float64 `json:"ratios,omitempty"`
}

// Result is what was measured of one set of servers.
type Result struct {
	// Name is "baseline" or "measured". Binary is empty for a deployment.
	Name    string `json:"name"`
	Binary  string `json:"binary,omitempty"`
	Version string `json:"version"`
	// Filled is how long it took to create the conversations.
	Filled time.Duration `json:"filled_ns"`
	// BareAppend is the CPU time of all nodes for an append of the SDK without fan-out.
	BareAppend time.Duration `json:"bare_append_cpu_ns"`
	// Idle is the CPU time of all servers in a second, after the fill and without devices.
	Idle         time.Duration            `json:"idle_cpu_per_second_ns"`
	IdleByServer map[string]time.Duration `json:"idle_cpu_per_second_by_server_ns"`
	// DeviceMemory is the live memory that an idle device adds to its gateway. It is 0 for a deployment.
	DeviceMemory int64 `json:"gateway_bytes_per_idle_device"`
	// Receipts are the frames that Watchers devices get together for a message that all of them watch and read.
	Receipts float64 `json:"receipt_frames_per_message"`
	Watchers int     `json:"watchers"`
	Modes    []*Mode `json:"modes"`
	// FullOverPlain divides the sustained rates of the two modes. It is 0 unless both have one.
	FullOverPlain float64 `json:"full_over_plain_rate,omitempty"`
	// LargePost is the median time of a post to the large group, while the cluster does nothing else.
	LargePost time.Duration `json:"large_post_ns,omitempty"`
}

// Mode has the steps of one mode, by their rates.
type Mode struct {
	Name string `json:"name"`
	// Sustained is the highest rate that was sustained, or 0.
	Sustained int    `json:"sustained_rate"`
	Steps     []Step `json:"steps"`
	// Overloaded divides what was carried at Pace.Overload by the most that was carried.
	Overloaded float64 `json:"overloaded_over_most_carried,omitempty"`
}

// baseline returns the mode that another one is compared with.
func (r *Report) baseline(name string) *Mode {
	if name == Released || name == Blocks {
		name = Plain
	}
	return r.Results[0].mode(name)
}

// mode returns an empty one if the result lacks it.
func (r *Result) mode(name string) *Mode {
	if at := slices.IndexFunc(r.Modes, func(m *Mode) bool { return m.Name == name }); at >= 0 {
		return r.Modes[at]
	}
	return &Mode{}
}

// at returns an empty step if the rate was not measured.
func (m *Mode) at(rate int) Step {
	if at := slices.IndexFunc(m.Steps, func(s Step) bool { return s.Rate == rate }); at >= 0 {
		return m.Steps[at]
	}
	return Step{}
}

// busiest returns the step that has carried the most messages in a second: the servers' saturation.
func (m *Mode) busiest() (busiest Step) {
	for _, s := range m.Steps {
		if s.Carried > busiest.Carried {
			busiest = s
		}
	}
	return busiest
}

func (r *Report) compare() {
	for _, result := range r.Results {
		if plain := result.mode(Plain).Sustained; plain > 0 {
			result.FullOverPlain = float64(result.mode(Full).Sustained) / float64(plain)
		}
	}
	with, without := r.Results[0].mode(Blocks).at(r.Pace.firstRate()), r.baseline(Blocks).at(r.Pace.firstRate())
	if with.CPU > 0 && without.CPU > 0 {
		r.Ratios = map[string]float64{"blocks_cpu_per_message_at_first_rate": float64(with.CPU) / float64(without.CPU)}
	}
	if len(r.Results) < 2 {
		return
	}
	old, now := r.Results[0], r.Results[1]
	r.Ratios = map[string]float64{}
	ratio := func(name string, now, old float64) {
		if now > 0 && old > 0 {
			r.Ratios[name] = now / old
		}
	}
	ratio("bare_append_cpu", now.BareAppend.Seconds(), old.BareAppend.Seconds())
	ratio("idle_cpu", now.Idle.Seconds(), old.Idle.Seconds())
	ratio("gateway_bytes_per_idle_device", float64(now.DeviceMemory), float64(old.DeviceMemory))
	ratio("receipt_frames", now.Receipts, old.Receipts)
	for _, m := range now.Modes {
		was := r.baseline(m.Name)
		ratio(m.Name+"_sustained_rate", float64(m.Sustained), float64(was.Sustained))
		ratio(m.Name+"_cpu_per_message_when_busiest", m.busiest().CPU.Seconds(), was.busiest().CPU.Seconds())
		ratio(m.Name+"_p99_at_baseline_rate",
			m.at(was.Sustained).Latency.P99.Seconds(), was.at(was.Sustained).Latency.P99.Seconds())
		a, b := m.at(r.Pace.firstRate()), was.at(r.Pace.firstRate())
		ratio(m.Name+"_p50_at_first_rate", a.Latency.P50.Seconds(), b.Latency.P50.Seconds())
		ratio(m.Name+"_device_bytes_at_first_rate",
			a.Bytes[fromDevices]+a.Bytes[toDevices], b.Bytes[fromDevices]+b.Bytes[toDevices])
	}
}

// Tables implements bench.Report.
func (r *Report) Tables() []bench.Table {
	steps := bench.Table{
		Head: head("RUN,RATE,CARRIED,DELIVERIES/MESSAGE,P50,P99,MAX,P99 OF APP START,LAG GREW,OUTCOME"),
	}
	costs := bench.Table{Head: head("RUN,RATE,CPU/MESSAGE,BY SERVER,CALLS,REQUESTS,BYTES UP,DOWN,LOGGED,EVENTS")}
	frames := bench.Table{Head: head("RUN,RATE,FRAMES/MESSAGE,UP,DOWN,PARTS IN THEM,P99 UNTIL DELIVERED,UNTIL READ")}
	byKind := bench.Table{Head: head("RUN,AT THE FIRST RATE,FOR A MESSAGE")}
	modes := bench.Table{
		Head: head("RUN,SUSTAINED RATE,CPU/MESSAGE WHEN BUSIEST,ACKS IN IT,IN BARE APPENDS,RATE/PLAIN,OVERLOADED/MOST"),
	}
	others := bench.Table{Head: head("SERVERS,VERSION,CPU/BARE APPEND,IDLE CPU/SECOND,MEMORY/DEVICE,RECEIPTS/MESSAGE")}
	for _, result := range r.Results {
		for _, m := range result.Modes {
			name := r.runName(result, m)
			for _, s := range m.Steps {
				steps.Rows = append(steps.Rows, s.latencyRow(name))
				costs.Rows = append(costs.Rows, s.costRow(name))
				frames.Rows = append(frames.Rows, s.frameRow(name))
			}
			if first := m.at(r.Pace.firstRate()); first.Rate > 0 {
				byKind.Rows = append(byKind.Rows, kindRow(name, "parts up", first.Requests),
					kindRow(name, "parts down", first.Frames), kindRow(name, "calls", first.Calls))
			}
			modes.Rows = append(modes.Rows, r.modeRow(result, m))
		}
		memory := "-"
		if result.DeviceMemory > 0 {
			memory = fmt.Sprint(result.DeviceMemory, " bytes")
		}
		others.Rows = append(others.Rows, []string{
			result.Name, result.Version, measure.Rounded(result.BareAppend), measure.Rounded(result.Idle), memory,
			fmt.Sprintf("%.0f to %d devices", result.Receipts, result.Watchers),
		})
	}
	tables := []bench.Table{steps, costs, frames, byKind, others, modes}
	if last := r.Results[len(r.Results)-1]; last.LargePost > 0 {
		p99 := func(mode string) string { return measure.Rounded(last.mode(mode).busiest().Direct.P99) }
		tables = append(tables, bench.Table{
			Head: head("P99 OF DIRECT MESSAGES,BESIDE BUSY LARGE CONVERSATIONS,ONE POST TO THE GROUP"),
			Rows: [][]string{{p99(largeIdle), p99(largeBusy), measure.Rounded(last.LargePost)}},
		})
	}
	if len(r.Ratios) > 0 {
		ratios := bench.Table{Head: head("FIGURE,MEASURED/BASELINE")}
		for _, name := range slices.Sorted(maps.Keys(r.Ratios)) {
			ratios.Rows = append(ratios.Rows, []string{strings.ReplaceAll(name, "_", " "), decimals(r.Ratios[name], 2)})
		}
		tables = append(tables, ratios)
	}
	return tables
}

func head(columns string) []string { return strings.Split(columns, ",") }

func decimals(n float64, digits int) string { return strconv.FormatFloat(n, 'f', digits, 64) }

func (r *Report) runName(result *Result, m *Mode) string {
	if len(r.Results) > 1 {
		return result.Name + " " + m.Name
	}
	return m.Name
}

func (m *Step) latencyRow(name string) []string {
	return []string{
		name, strconv.Itoa(m.Rate), decimals(m.Carried, 0), decimals(m.Deliveries, 1), measure.Rounded(m.Latency.P50),
		measure.Rounded(m.Latency.P99), measure.Rounded(m.Latency.Max), measure.Rounded(m.Starts.P99),
		measure.Rounded(m.LagGrowth), m.verdict(),
	}
}

func (m *Step) costRow(name string) []string {
	var each []string
	for _, server := range slices.Sorted(maps.Keys(m.CPUByServer)) {
		each = append(each, server+" "+measure.Rounded(m.CPUByServer[server]))
	}
	return []string{
		name, strconv.Itoa(m.Rate), measure.Rounded(m.CPU), cmp.Or(strings.Join(each, ", "), "-"),
		decimals(counters(m.Calls).sum(), 1), decimals(counters(m.Requests).sum(), 1),
		decimals(m.Bytes[fromDevices], 0), decimals(m.Bytes[toDevices], 0), decimals(m.Bytes[raftLogs], 0),
		decimals(counters(m.Events).sum(), 1),
	}
}

func (m *Step) frameRow(name string) []string {
	up, down := m.SocketFrames[fromDevices], m.SocketFrames[toDevices]
	p99 := func(l load.Latency) string { return fmt.Sprintf("%s of %d", measure.Rounded(l.P99), l.Count) }
	return []string{
		name, strconv.Itoa(m.Rate), decimals(up+down, 1), decimals(up, 1), decimals(down, 1),
		decimals(counters(m.Requests).sum()+counters(m.Frames).sum(), 1), p99(m.Delivered), p99(m.Read),
	}
}

func kindRow(name, what string, counts counters) []string {
	var each []string
	for _, kind := range slices.Sorted(maps.Keys(counts)) {
		each = append(each, kind+" "+decimals(counts[kind], 2))
	}
	return []string{name, what, cmp.Or(strings.Join(each, ", "), "-")}
}

func (r *Report) modeRow(result *Result, m *Mode) []string {
	sustained, cpu, appends := fmt.Sprint(m.Sustained, "/s"), m.busiest().CPU, "-"
	switch {
	case m.Sustained == 0:
		sustained = "none of those tried"
	case m.Sustained == m.Steps[len(m.Steps)-1].Rate:
		sustained = "at least " + sustained
	}
	if result.BareAppend > 0 {
		appends = decimals(cpu.Seconds()/result.BareAppend.Seconds(), 1)
	}
	requests := m.busiest().Requests
	acks := decimals(requests["ack"]+requests["report"], 1) // under overload, one has the marks of several messages
	ratio, overloaded := "-", "-"
	if m.Overloaded > 0 {
		overloaded = decimals(m.Overloaded, 2)
	}
	if m.Name == Full && result.FullOverPlain > 0 {
		ratio = decimals(result.FullOverPlain, 2)
	}
	return []string{r.runName(result, m), sustained, measure.Rounded(cpu), acks, appends, ratio, overloaded}
}
