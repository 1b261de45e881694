package server

import (
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark/node"
)

// upkeep tells operators what gets worse with the age of a store: erasures that are late, and caches that are too
// small. It implements prometheus.Collector.
type upkeep struct {
	cfg       *Config
	parts     *node.Parts
	shortages *shortages
}

var (
	erasurePending = prometheus.NewDesc("tidemark_erasure_pending_seconds",
		"Age of the oldest removed text that a file of this node may still have; 0 if there is none.", nil, nil)
	erasureDeadline = prometheus.NewDesc("tidemark_erasure_deadline_seconds",
		"Time within which removed text is to be erased (--erase-within).", nil, nil)
	memoryLimit = prometheus.NewDesc("tidemark_store_memory_limit_bytes",
		"Memory that a flag allows a cache of the store.", []string{"flag"}, nil)
	memoryShort = prometheus.NewDesc("tidemark_store_memory_short",
		"1 if the cache that a flag bounds was too small in the last minute.", []string{"flag"}, nil)
)

// Describe implements prometheus.Collector.
func (u *upkeep) Describe(out chan<- *prometheus.Desc) {
	out <- erasurePending
	out <- erasureDeadline
	out <- memoryLimit
	out <- memoryShort
}

// Collect implements prometheus.Collector.
func (u *upkeep) Collect(out chan<- prometheus.Metric) {
	out <- prometheus.MustNewConstMetric(erasurePending, gauge, u.parts.ErasurePending().Seconds())
	out <- prometheus.MustNewConstMetric(erasureDeadline, gauge, u.cfg.eraseWithin().Seconds())
	out <- prometheus.MustNewConstMetric(memoryLimit, gauge, float64(u.cfg.StoreBuffer), "--store-buffer")
	for _, c := range caches {
		out <- prometheus.MustNewConstMetric(memoryLimit, gauge, float64(c.limit(u.cfg)), c.flag)
		out <- prometheus.MustNewConstMetric(memoryShort, gauge, oneIf(u.shortages.has(c.flag)), c.flag)
	}
}

// warnings returns the lines for the status.
func (u *upkeep) warnings() []string {
	warnings := u.shortages.warnings()
	if age := u.parts.ErasurePending(); age > u.cfg.eraseWithin() {
		warnings = append(warnings, fmt.Sprintf("text that was removed %v ago is not erased yet; --erase-within is %v",
			age.Round(time.Second), u.cfg.eraseWithin()))
	}
	return append(warnings, archiveCollector{u.parts.Archive}.warnings()...)
}
