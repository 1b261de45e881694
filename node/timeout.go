package node

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/proto"
)

// diskTimeout is how long status and metrics wait for the disk. A node whose disk hangs must still
// be able to say so.
const diskTimeout = time.Second

// hangGuard runs functions that can hang, and waits at most diskTimeout for each. While one hangs,
// it starts no other.
type hangGuard struct{ hanging atomic.Int64 }

// run reports whether f has returned in time. Otherwise f continues in the background.
func (g *hangGuard) run(f func()) bool {
	if g.hanging.Load() > 0 {
		return false
	}
	done := make(chan struct{})
	go func() {
		f()
		close(done)
	}()
	limit := time.NewTimer(diskTimeout)
	defer limit.Stop()
	select {
	case <-done:
		return true
	case <-limit.C:
	}
	g.hanging.Add(1)
	go func() {
		<-done
		g.hanging.Add(-1)
	}()
	return false
}

// usageInterval is how often the files of a node are counted, at most. After the loss of a leader, all clients
// ask all nodes for their status at once.
const usageInterval = 5 * time.Second

// diskUsage returns the used and the free bytes of a disk.
type diskUsage func() (used, free uint64, err error)

// remembered wraps usage to return the last answer for usageInterval.
func remembered(usage diskUsage) diskUsage {
	var (
		mu         sync.Mutex
		asked      time.Time
		used, free uint64
		err        error
	)
	return func() (uint64, uint64, error) {
		mu.Lock()
		defer mu.Unlock()
		if asked.IsZero() || time.Since(asked) >= usageInterval {
			used, free, err = usage()
			asked = time.Now()
		}
		return used, free, err
	}
}

// withDiskTimeout wraps usage to return an error after diskTimeout.
func withDiskTimeout(usage diskUsage) diskUsage {
	var guard hangGuard
	return func() (uint64, uint64, error) {
		type answer struct {
			used, free uint64
			err        error
		}
		answers := make(chan answer, 1)
		if !guard.run(func() {
			used, free, err := usage()
			answers <- answer{used, free, err}
		}) {
			return 0, 0, fmt.Errorf("the disk did not answer within %v", diskTimeout)
		}
		a := <-answers
		return a.used, a.free, a.err
	}
}

// Guarded returns a registerer for collectors that can hang with the disk. Their metrics are left out while
// they hang, so that the others can be read.
func Guarded(r prometheus.Registerer) prometheus.Registerer { return guardedRegisterer{r} }

type guardedRegisterer struct{ prometheus.Registerer }

// Register implements prometheus.Registerer.
func (r guardedRegisterer) Register(c prometheus.Collector) error {
	return r.Registerer.Register(&guardedCollector{Collector: c})
}

// MustRegister implements prometheus.Registerer.
func (r guardedRegisterer) MustRegister(all ...prometheus.Collector) {
	for _, c := range all {
		r.Registerer.MustRegister(&guardedCollector{Collector: c})
	}
}

type guardedCollector struct {
	prometheus.Collector
	guard hangGuard
}

// Collect implements prometheus.Collector.
func (c *guardedCollector) Collect(out chan<- prometheus.Metric) {
	collected := make(chan []prometheus.Metric, 1)
	if c.guard.run(func() { collected <- collect(c.Collector) }) {
		for _, metric := range <-collected {
			out <- metric
		}
	}
}

func collect(c prometheus.Collector) (all []prometheus.Metric) {
	metrics := make(chan prometheus.Metric)
	go func() {
		c.Collect(metrics)
		close(metrics)
	}()
	for metric := range metrics {
		read := readMetric{Metric: metric}
		read.err = metric.Write(&read.value)
		all = append(all, &read)
	}
	return all
}

// readMetric is a metric that was already read. Write reads a metric that is a function, and can
// hang.
type readMetric struct {
	prometheus.Metric
	value dto.Metric
	err   error
}

// Write implements prometheus.Metric.
func (m *readMetric) Write(out *dto.Metric) error {
	proto.Merge(out, &m.value)
	return m.err
}
