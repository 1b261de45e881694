package node

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// A collector that hangs is left out, and not called again until it has returned. The others can be
// read.
func TestMetricsBesideOneThatHangs(t *testing.T) {
	registry := prometheus.NewRegistry()
	asked, release := make(chan struct{}, 8), make(chan struct{})
	hangs := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "hangs", Help: "h"}, func() float64 {
		asked <- struct{}{}
		<-release
		return 1
	})
	well := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "well", Help: "w"}, func() float64 { return 1 })
	Guarded(registry).MustRegister(hangs, well)
	names := func() (all []string) {
		t.Helper()
		families, err := registry.Gather()
		if err != nil {
			t.Fatal(err)
		}
		for _, family := range families {
			all = append(all, family.GetName())
		}
		return all
	}
	for range 2 {
		if got := names(); !slices.Equal(got, []string{"well"}) {
			t.Errorf("metrics are %v, want only the one that does not hang", got)
		}
	}
	if len(asked) != 1 {
		t.Errorf("what hangs was asked %d times", len(asked))
	}
	close(release)
	for len(names()) != 2 { // it takes a moment until the call that hung is over
	}
	if !Guarded(registry).Unregister(hangs) {
		t.Error("it cannot be unregistered")
	}
}

// Status does not wait for a disk that hangs.
func TestUsageOfADiskThatHangs(t *testing.T) {
	release := make(chan struct{})
	usage := withDiskTimeout(func() (uint64, uint64, error) {
		<-release
		return 1, 2, nil
	})
	for range 2 {
		if _, _, err := usage(); err == nil {
			t.Error("a disk that hangs has answered")
		}
	}
	close(release)
	for {
		if used, free, err := usage(); err == nil {
			if used != 1 || free != 2 {
				t.Errorf("got %d, %d", used, free)
			}
			return
		}
	}
}

// However many clients ask for the status, the files are counted once in a while. The time is virtual.
func TestUsageIsRemembered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var calls uint64
		usage := remembered(func() (uint64, uint64, error) {
			calls++
			return calls, 0, nil
		})
		for _, want := range []uint64{1, 1, 2} {
			if used, _, _ := usage(); used != want {
				t.Errorf("got the answer of call %d, want that of %d", used, want)
			}
			time.Sleep(usageInterval / 2)
		}
	})
}
