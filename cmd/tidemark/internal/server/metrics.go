package server

import (
	"github.com/prometheus/client_golang/prometheus"

	"tidemark/pebblestore"
)

// storeCollector exports the metrics of a store.
type storeCollector struct{ store *pebblestore.Store }

// storeMetric is one number of a store.
type storeMetric struct {
	desc  *prometheus.Desc
	kind  prometheus.ValueType
	value func(*pebblestore.Metrics) float64
}

func storeNumber(kind prometheus.ValueType, name, help string, value func(*pebblestore.Metrics) float64) storeMetric {
	return storeMetric{prometheus.NewDesc("tidemark_store_"+name, help, nil, nil), kind, value}
}

const (
	gauge   = prometheus.GaugeValue
	counter = prometheus.CounterValue
)

// oneIf returns the value of a gauge that says yes or no.
func oneIf(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
}

// Counters "since a snapshot was installed" start again with the next one.
var storeMetrics = []storeMetric{
	storeNumber(gauge, "disk_bytes", "Bytes that the database occupies on the disk, including its log.",
		func(m *pebblestore.Metrics) float64 { return float64(m.DiskBytes) }),
	storeNumber(gauge, "memtable_bytes", "Bytes in memory that are not flushed to tables yet.",
		func(m *pebblestore.Metrics) float64 { return float64(m.MemtableBytes) }),
	storeNumber(gauge, "memtables", "Memtables that take writes or are being flushed to tables.",
		func(m *pebblestore.Metrics) float64 { return float64(m.MemTables) }),
	storeNumber(gauge, "block_cache_bytes", "Bytes in the block cache.",
		func(m *pebblestore.Metrics) float64 { return float64(m.BlockCacheBytes) }),
	storeNumber(counter, "block_cache_hits_total", "Blocks found in the block cache, since a snapshot was installed.",
		func(m *pebblestore.Metrics) float64 { return float64(m.BlockCacheHits) }),
	storeNumber(counter, "block_cache_misses_total", "Blocks read from the disk, since a snapshot was installed.",
		func(m *pebblestore.Metrics) float64 { return float64(m.BlockCacheMisses) }),
	storeNumber(counter, "filter_hits_total", "Look-ups answered by a filter, since a snapshot was installed.",
		func(m *pebblestore.Metrics) float64 { return float64(m.FilterHits) }),
	storeNumber(counter, "filter_misses_total", "Look-ups that no filter could answer, since a snapshot was installed.",
		func(m *pebblestore.Metrics) float64 { return float64(m.FilterMisses) }),
	storeNumber(counter, "flushes_total", "Memtables flushed to tables, since a snapshot was installed.",
		func(m *pebblestore.Metrics) float64 { return float64(m.Flushes) }),
	storeNumber(counter, "flushed_bytes_total", "Bytes written to tables by flushes, since a snapshot was installed.",
		func(m *pebblestore.Metrics) float64 { return float64(m.FlushedBytes) }),
	storeNumber(counter, "compactions_total", "Finished compactions, since a snapshot was installed.",
		func(m *pebblestore.Metrics) float64 { return float64(m.Compactions) }),
	storeNumber(counter, "compacted_bytes_total", "Bytes rewritten by compactions, since a snapshot was installed.",
		func(m *pebblestore.Metrics) float64 { return float64(m.CompactedBytes) }),
	storeNumber(gauge, "compactions_running", "Compactions in progress.",
		func(m *pebblestore.Metrics) float64 { return float64(m.CompactionsRunning) }),
	storeNumber(gauge, "filters_loading",
		"Filters of names that are being loaded. Calls are slower meanwhile, and after a start writes wait.",
		func(m *pebblestore.Metrics) float64 { return float64(m.FiltersLoading) }),
	storeNumber(gauge, "compaction_debt_bytes", "Estimated bytes that compactions still have to rewrite.",
		func(m *pebblestore.Metrics) float64 { return float64(m.CompactionDebtBytes) }),
	storeNumber(gauge, "tables", "Tables in use.",
		func(m *pebblestore.Metrics) float64 { return float64(m.Tables) }),
	storeNumber(gauge, "table_bytes", "Bytes of the tables in use.",
		func(m *pebblestore.Metrics) float64 { return float64(m.TableBytes) }),
	storeNumber(gauge, "l0_tables", "Tables in level 0, which are not merged yet.",
		func(m *pebblestore.Metrics) float64 { return float64(m.L0Tables) }),
	storeNumber(gauge, "read_amplification", "Tables that one look-up may have to read.",
		func(m *pebblestore.Metrics) float64 { return float64(m.ReadAmplification) }),
	storeNumber(gauge, "wal_bytes", "Bytes of the database's own write-ahead log.",
		func(m *pebblestore.Metrics) float64 { return float64(m.LogBytes) }),
	storeNumber(counter, "wal_written_bytes_total",
		"Bytes written to the write-ahead log, since a snapshot was installed.",
		func(m *pebblestore.Metrics) float64 { return float64(m.LogBytesWritten) }),
	storeNumber(counter, "background_errors_total", "Flushes and compactions that failed and were retried.",
		func(m *pebblestore.Metrics) float64 { return float64(m.BackgroundErrors) }),
	storeNumber(counter, "corruptions_total", "Damaged blocks that were found.",
		func(m *pebblestore.Metrics) float64 { return float64(m.Corruptions) }),
	storeNumber(counter, "write_stalls_total", "Times that writes waited for flushes or compactions.",
		func(m *pebblestore.Metrics) float64 { return float64(m.WriteStalls) }),
	storeNumber(counter, "write_stalled_seconds_total", "Seconds that writes waited for flushes or compactions.",
		func(m *pebblestore.Metrics) float64 { return m.WriteStalled.Seconds() }),
	storeNumber(counter, "write_slowed_seconds_total", "Seconds that writes rested so that compactions keep up.",
		func(m *pebblestore.Metrics) float64 { return m.WriteSlowed.Seconds() }),
	storeNumber(counter, "disk_slow_total", "Disk operations that took longer than two seconds.",
		func(m *pebblestore.Metrics) float64 { return float64(m.DiskSlow) }),
	storeNumber(gauge, "open_snapshots", "Open snapshots, which keep files from being deleted.",
		func(m *pebblestore.Metrics) float64 { return float64(m.OpenSnapshots) }),
	storeNumber(gauge, "applied_index", "Last log index that the state machine has applied.",
		func(m *pebblestore.Metrics) float64 { return float64(m.Index) }),
	storeNumber(gauge, "durable_index", "Last log index whose effect on the state machine survives a power loss.",
		func(m *pebblestore.Metrics) float64 { return float64(m.DurableIndex) }),
}

// Describe implements prometheus.Collector.
func (c *storeCollector) Describe(out chan<- *prometheus.Desc) {
	for _, metric := range storeMetrics {
		out <- metric.desc
	}
}

// Collect implements prometheus.Collector.
func (c *storeCollector) Collect(out chan<- prometheus.Metric) {
	numbers := c.store.Metrics()
	for _, metric := range storeMetrics {
		out <- prometheus.MustNewConstMetric(metric.desc, metric.kind, metric.value(&numbers))
	}
}
