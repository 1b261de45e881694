package runcmd

import (
	"os"
	"os/exec"
	"runtime"
	"runtime/metrics"
	"testing"
	"time"
)

func TestGrowthPercent(t *testing.T) {
	t.Parallel()
	const mib = 1 << 20
	for _, c := range []struct {
		name          string
		live, scanned uint64
		want          int
	}{
		{"before the first collection", 0, 0, 50},
		{"a small heap", 40 * mib, 5 * mib, 50},
		{"full caches", 160 * mib, 5 * mib, 20},
		{"large caches", 4000 * mib, 50 * mib, 10},
		{"caches and some subscriptions", 1000 * mib, 300 * mib, 30},
		{"mostly subscriptions", 1000 * mib, 900 * mib, 50},
	} {
		if got := growthPercent(c.live, c.scanned); got != c.want {
			t.Errorf("%s: %d percent; want %d", c.name, got, c.want)
		}
	}
}

// It runs in a process of its own, because the collector is that of the whole process.
func TestCollectorFollowsTheHeap(t *testing.T) {
	t.Parallel()
	const inChild = "TIDEMARK_TEST_COLLECTOR"
	if os.Getenv(inChild) == "" {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), inChild+"=1", "GOGC=")
		if out, err := child.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	await := func(want uint64) {
		percent := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		for hangs := time.Now().Add(time.Minute); time.Now().Before(hangs); runtime.GC() {
			if metrics.Read(percent); percent[0].Value.Uint64() == want {
				return
			}
		}
		t.Fatalf("the collector stays at %d percent; want %d", percent[0].Value.Uint64(), want)
	}
	collectEarly()
	await(mostGrowth)
	cache := make([]byte, 320<<20)
	await(leastGrowth)
	runtime.KeepAlive(cache)
	await(mostGrowth)
}
