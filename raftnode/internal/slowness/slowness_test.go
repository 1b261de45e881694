package slowness

import (
	"slices"
	"testing"
	"time"
)

func TestEachPartCountsAndWritesAreRememberedForAMinute(t *testing.T) {
	var m Meter
	if m.Delay() != 0 {
		t.Errorf("an unmeasured node reports %v", m.Delay())
	}
	m.Add(Wait, 10)
	m.Add(Wait, 30)
	m.Add(Append, 300)
	m.Add(Apply, 4000)
	if delay, wrote := m.EndPeriod(); delay != 4320 || !wrote || m.Delay() != delay {
		t.Errorf("got %d and %d, %v", delay, m.Delay(), wrote)
	}
	for i := range idlePeriods {
		want := time.Duration(4300)
		if i == idlePeriods-1 {
			want = 1
		}
		if delay, wrote := m.EndPeriod(); delay != 0 || wrote || m.Delay() != want {
			t.Errorf("idle period %d: got %d and %d, %v", i, delay, m.Delay(), wrote)
		}
	}
}

func TestOnlyAMajorityThatIsFarFasterMakesANodeSlow(t *testing.T) {
	const ms = time.Millisecond
	for name, test := range map[string]struct {
		own, b, c time.Duration
		want      []string
	}{
		"one is slow":     {500 * ms, 100 * ms, ms, []string{"c", "b"}},
		"two are slow":    {500 * ms, 101 * ms, ms, nil},
		"all are slow":    {500 * ms, 400 * ms, 600 * ms, nil},
		"a little slower": {99 * ms, ms, ms, nil},
	} {
		var got []string
		if v := Judge(test.own, map[string]time.Duration{"b": test.b, "c": test.c}, 3); v != nil {
			got = v.Faster
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: %v are faster, want %v", name, got, test.want)
		}
	}
}
