//go:build sdk

package sdk

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"
)

var (
	rounds = flag.Int("rounds", 3, "how often BenchmarkAppends measures each rate")
	round  = flag.Duration("round", 3*time.Second, "how long BenchmarkAppends measures one rate")
	warmUp = flag.Duration("warm-up", 8*time.Second, "how long each load runs first, for JIT compilers")
)

// BenchmarkAppends compares each SDK with the plain unary stubs of its language, and with the Go SDK. All have 256
// appends of 256 bytes in flight. The loads take turns, and a ratio is the median of those of the rounds.
func BenchmarkAppends(b *testing.B) {
	s := newStage(b, selectedDrivers(b))
	s.start()
	s.open(nil)
	for _, d := range s.drivers {
		must(b, d.err)
		s.rate(d, false, *warmUp)
		s.rate(d, true, *warmUp)
	}
	sdk := map[string][]float64{}
	unary := map[string][]float64{}
	for range *rounds {
		for _, d := range s.drivers {
			sdk[d.name] = append(sdk[d.name], s.rate(d, false, *round))
			unary[d.name] = append(unary[d.name], s.rate(d, true, *round))
		}
	}
	b.ReportMetric(0, "ns/op")
	for _, d := range s.drivers {
		b.Logf("%s: SDK %.0f appends/s, unary stubs %.0f", d.name, sdk[d.name], unary[d.name])
		report(b, d.name+"/unary", sdk[d.name], unary[d.name], 2)
	}
	if sdk["java"] != nil && sdk["go"] != nil {
		report(b, "java/go", sdk["java"], sdk["go"], 0.6)
	}
}

func report(b *testing.B, name string, rates, baseline []float64, target float64) {
	ratios := make([]float64, len(rates))
	for i := range ratios {
		ratios[i] = rates[i] / baseline[i]
	}
	slices.Sort(ratios)
	median := ratios[len(ratios)/2]
	b.ReportMetric(median, name)
	if median < target {
		b.Errorf("%s is %.2f; the target is %v", name, median, target)
	}
}

// rate returns the appends per second of one load. The cluster must hold as many as the driver has counted.
func (s *stage) rate(d *driver, unary bool, duration time.Duration) float64 {
	prefix := fmt.Sprintf("%s%d/", d.prefix(), time.Now().UnixMilli())
	answer, err := d.call(Request{
		Op: Bench, Unary: unary, Endpoint: s.leader().Listen, Prefix: prefix,
		InFlight: 256, PayloadBytes: 256, Millis: int(duration.Milliseconds()),
	})
	must(s.tb, err)
	var stored uint64
	for timeline, err := range s.admin.Timelines(s.context(), prefix) {
		must(s.tb, err)
		stored += timeline.Count
	}
	if stored != answer.Count {
		s.tb.Fatalf("%s has counted %d appends, and the cluster holds %d", d.name, answer.Count, stored)
	}
	return float64(answer.Count) / answer.Seconds
}
