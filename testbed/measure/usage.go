package measure

import (
	"context"
	"fmt"
	"time"
)

// ServerUse is what all nodes together used for what was measured.
type ServerUse struct {
	// Per names the unit of Processor, Written and Syncs: a message, unless a report says otherwise.
	Per string `json:"per"`
	// Processor is processor time.
	Processor time.Duration `json:"processor_ns"`
	// Written is the bytes written to the disks: data of the Raft logs, and the databases' own logs,
	// flushes and compactions.
	Written float64 `json:"written_bytes"`
	// Syncs is the number of fsyncs of the Raft logs and the votes. Nodes do not count the few of
	// flushes and compactions.
	Syncs float64 `json:"fsyncs"`
	// Memory is the resident memory of the largest node at the end.
	Memory int64 `json:"resident_bytes_of_largest_node"`
}

// Metrics of a node.
const (
	metricProcessor = "process_cpu_seconds_total"
	metricLogged    = "tidemark_raft_log_append_bytes_total"

	// MetricResident is the resident memory of a node's process.
	MetricResident = "process_resident_memory_bytes"
)

var (
	// metricsSynced are histograms of operations that take one fsync each.
	metricsSynced  = []string{"tidemark_raft_log_append_seconds", "tidemark_raft_stable_write_seconds"}
	metricsWritten = []string{
		metricLogged, "tidemark_store_wal_written_bytes_total",
		"tidemark_store_flushed_bytes_total", "tidemark_store_compacted_bytes_total",
	}
)

// Usage is what nodes have used: seconds of processors, bytes and fsyncs.
type Usage struct {
	processor, resident, syncs float64
	// Logged is the bytes that went to Raft logs, and Written those and the ones of the databases.
	Logged, Written float64
}

// Samples has what each node had used at one moment, since it was started.
type Samples []Usage

// Sample reads the metrics of all nodes.
func (t *Target) Sample(ctx context.Context) (s Samples, err error) {
	for _, address := range t.HTTP {
		node, err := t.sampleNode(ctx, address)
		if err != nil {
			return nil, err
		}
		s = append(s, node)
	}
	return s, nil
}

func (t *Target) sampleNode(ctx context.Context, address string) (u Usage, err error) {
	m, err := t.ReadMetrics(ctx, address)
	if err != nil {
		return u, err
	}
	for _, read := range []struct {
		into  *float64
		names []string
	}{
		{&u.processor, []string{metricProcessor}},
		{&u.resident, []string{MetricResident}},
		{&u.Logged, []string{metricLogged}},
		{&u.Written, metricsWritten},
		{&u.syncs, metricsSynced},
	} {
		if *read.into, err = m.sum(read.names...); err != nil {
			return u, fmt.Errorf("metrics of %s: %w", address, err)
		}
	}
	return u, nil
}

// Since is what all nodes together have used since before, and the memory of the largest.
func (s Samples) Since(before Samples) (used Usage) {
	for i := range s {
		used.processor += growth(before[i].processor, s[i].processor)
		used.Logged += growth(before[i].Logged, s[i].Logged)
		used.Written += growth(before[i].Written, s[i].Written)
		used.syncs += growth(before[i].syncs, s[i].syncs)
		used.resident = max(used.resident, s[i].resident)
	}
	return used
}

// growth is that of a counter. Counters restart at 0 with their node, and some when a snapshot is
// installed.
func growth(before, after float64) float64 {
	if after < before {
		return after
	}
	return after - before
}

// Per divides the usage among n units, such as "message".
func (u Usage) Per(unit string, n float64) ServerUse {
	return ServerUse{
		Per: unit, Processor: time.Duration(u.processor / n * float64(time.Second)),
		Written: u.Written / n, Syncs: u.syncs / n, Memory: int64(u.resident),
	}
}
