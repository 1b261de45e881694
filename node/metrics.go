package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"tidemark/internal/diskbudget"
)

// DiskCollector returns the metrics of the disk space, which exist whether the node serves or not.
func (n *Node) DiskCollector() prometheus.Collector { return &diskCollector{n.disk, n.budget} }

// diskCollector exports the disk space.
type diskCollector struct {
	disk   *disk
	budget *diskbudget.Budget
}

var (
	diskFree = prometheus.NewDesc("tidemark_disk_free_bytes",
		"Bytes free on the file system of the data directory.", nil, nil)
	diskSize = prometheus.NewDesc("tidemark_disk_size_bytes",
		"Bytes used and free on the file system of the data directory.", nil, nil)
	diskNearlyFull = prometheus.NewDesc("tidemark_disk_nearly_full_bytes",
		"Free space below which the disk counts as nearly full.", nil, nil)
	diskReserve = prometheus.NewDesc("tidemark_disk_reserve_bytes",
		"Free bytes below which the node stops serving.", nil, nil)
	diskGivenUp = prometheus.NewDesc("tidemark_disk_given_up_total",
		"Times that the node gave up log, a snapshot, a backup or a comparison to keep space for writes.", nil, nil)
)

// Describe implements prometheus.Collector.
func (c *diskCollector) Describe(out chan<- *prometheus.Desc) {
	out <- diskFree
	out <- diskSize
	out <- diskReserve
	out <- diskNearlyFull
	out <- diskGivenUp
}

// Collect implements prometheus.Collector.
func (c *diskCollector) Collect(out chan<- prometheus.Metric) {
	if free, err := c.disk.Free(); err == nil {
		out <- prometheus.MustNewConstMetric(diskFree, prometheus.GaugeValue, float64(free))
	}
	if space, err := spaceOf(c.disk.dir); err == nil {
		out <- prometheus.MustNewConstMetric(diskSize, prometheus.GaugeValue, float64(space.Size))
	}
	out <- prometheus.MustNewConstMetric(diskReserve, prometheus.GaugeValue, float64(c.disk.reserve))
	out <- prometheus.MustNewConstMetric(diskNearlyFull, prometheus.GaugeValue, float64(c.disk.nearlyFull()))
	out <- prometheus.MustNewConstMetric(diskGivenUp, prometheus.CounterValue, float64(c.budget.Ended()))
}
