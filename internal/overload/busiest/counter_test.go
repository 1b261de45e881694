package busiest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
)

func TestACallCountsForAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCounter()
		for _, offset := range []time.Duration{0, periodLength - 1, time.Hour} {
			time.Sleep(offset)
			c.Count(Call{Caller: "ann", Read: []string{"a"}, Written: []string{"a", "b"}, Took: 30})
			time.Sleep(time.Minute)
			r := c.Report()
			if got := fmt.Sprint(r); got != "{{1 2 30ns} map[a:{1 1 20ns} b:{0 1 10ns}] map[ann:{1 2 30ns}]}" {
				t.Errorf("after a minute: %s", got)
			}
			time.Sleep(periodLength)
			if got := fmt.Sprint(c.Report()); got != fmt.Sprint(NewReport()) {
				t.Errorf("after 70 seconds: %s", got)
			}
		}
	})
}

// Each busy name leads in one measure only, and begins when all buckets are full.
func TestBusyNamesStandOutOfACrowd(t *testing.T) {
	c, random, truth := NewCounter(), rand.New(rand.NewPCG(1, 2)), Loads{}
	for i := range 300_000 {
		name, took := fmt.Sprint("room/", random.IntN(1e6)), time.Millisecond
		reads := random.IntN(2) == 0
		switch {
		case i < 100_000:
		case i%200 == 0:
			name, reads, took = "read", true, time.Microsecond
		case i%200 == 1:
			name, reads, took = "written", false, time.Microsecond
		case i%50_000 == 2:
			name, took = "slow", time.Second
		}
		if names := []string{name}; reads {
			c.Count(Call{Caller: name, Read: names, Took: took})
			truth.Add(name, Load{Reads: 1, Time: took})
		} else {
			c.Count(Call{Caller: name, Written: names, Took: took})
			truth.Add(name, Load{Writes: 1, Time: took})
		}
	}
	r := c.Report()
	if r.Total.Reads+r.Total.Writes != 300_000 {
		t.Errorf("the total is %v", r.Total)
	}
	for _, loads := range []Loads{r.Timelines, r.Callers} {
		if top := slices.Sorted(slices.Values(loads.Top(1))); !slices.Equal(top, []string{"read", "slow", "written"}) {
			t.Errorf("the first are %q", top)
		}
		if loads["read"].Reads < 900 || loads["written"].Writes < 900 || loads["slow"].Time != 4*time.Second {
			t.Errorf("they have %v, %v and %v", loads["read"], loads["written"], loads["slow"])
		}
		if most := int(periods) * 3 * buckets * ways; len(loads) > most {
			t.Errorf("%d names are kept; want at most %d", len(loads), most)
		}
		for name, got := range loads {
			if want := truth[name]; got.Reads > want.Reads || got.Writes > want.Writes || got.Time > want.Time {
				t.Fatalf("%s has %v, which is more than %v", name, got, want)
			}
		}
	}
}

// The busy timeline has the same places in each call, which a sample without a random start would miss or overrate.
func TestSamplesOfLargeCalls(t *testing.T) {
	c, names := NewCounter(), rooms(64)
	for i := 0; i < len(names); i += stride {
		names[i] = "busy"
	}
	const calls = 40_000
	for range calls {
		c.Count(Call{Caller: "ann", Written: names, Took: 64})
	}
	r := c.Report()
	busy := r.Timelines["busy"] // a tenth is more than seven standard deviations
	if busy.Writes < 8*calls*0.9 || busy.Writes > 8*calls*1.1 || uint64(busy.Time) != busy.Writes {
		t.Errorf("the timeline has %v; want about %d writes and nanoseconds", busy, 8*calls)
	}
	if r.Total.Writes != 64*calls || r.Callers["ann"] != r.Total {
		t.Errorf("the total is %v, and the caller has %v", r.Total, r.Callers["ann"])
	}
}

func TestNamesOfRefusedCalls(t *testing.T) {
	c := NewCounter()
	c.Count(Call{Caller: "ann", Read: []string{"", strings.Repeat("x", tidemark.MaxTimelineIDBytes+1), "a\xff"}})
	if got := fmt.Sprint(c.Report()); got != "{{3 0 0s} map[a?:{1 0 0s}] map[ann:{3 0 0s}]}" {
		t.Error(got)
	}
}

func rooms(n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprintf("conv/%07d", i))
	}
	return names
}

func TestNewNamesTakeNoMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, names := NewCounter(), rooms(200_000)
		count := func() {
			c.Count(Call{Caller: "ann", Written: names[:100_000], Took: time.Second})
			names = names[100_000:]
		}
		if allocations := testing.AllocsPerRun(1, count); allocations != 0 { // the first run fills the sketches
			t.Errorf("100,000 further names made %v allocations", allocations)
		}
	})
}

// BenchmarkCount has the cost for each append, alone and in the groups of a stream.
func BenchmarkCount(b *testing.B) {
	for _, timelines := range []int{100, 100_000} {
		for _, group := range []int{1, 100} {
			b.Run(fmt.Sprintf("timelines=%d/group=%d", timelines, group), func(b *testing.B) {
				c, names := NewCounter(), rooms(timelines)
				b.ResetTimer()
				for i := 0; i < b.N; i += group {
					c.Count(Call{Caller: "frontend", Written: names[i%timelines:][:group], Took: time.Millisecond})
				}
			})
		}
	}
}
