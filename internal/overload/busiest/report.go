package busiest

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Load is what the calls of a timeline or of a caller add up to.
type Load struct {
	Reads, Writes uint64
	Time          time.Duration
}

// Add adds another load to l.
func (l *Load) Add(other Load) {
	l.Reads += other.Reads
	l.Writes += other.Writes
	l.Time += other.Time
}

// Loads has a load for each name.
type Loads map[string]Load

// Add adds to the load of a name.
func (l Loads) Add(name string, load Load) {
	load.Add(l[name])
	l[name] = load
}

// Top returns the names that are among the first n by reads, by writes or by time. The most time comes first.
func (l Loads) Top(n int) []string {
	type ranked struct {
		name string
		Load
	}
	all := make([]ranked, 0, len(l))
	for name, load := range l {
		all = append(all, ranked{name, load})
	}
	chosen := map[string]bool{}
	for _, measure := range []func(Load) uint64{
		func(l Load) uint64 { return l.Reads },
		func(l Load) uint64 { return l.Writes },
		func(l Load) uint64 { return uint64(l.Time) },
	} {
		slices.SortFunc(all, func(a, b ranked) int {
			return cmp.Or(cmp.Compare(measure(b.Load), measure(a.Load)), cmp.Compare(a.name, b.name))
		})
		for _, r := range all[:min(n, len(all))] {
			if measure(r.Load) > 0 {
				chosen[r.name] = true
			}
		}
	}
	return slices.SortedFunc(maps.Keys(chosen), func(a, b string) int {
		return cmp.Or(cmp.Compare(l[b].Time, l[a].Time), cmp.Compare(a, b))
	})
}

// Report is the load of one node, or the sum of several.
type Report struct {
	Total              Load
	Timelines, Callers Loads
}

// NewReport returns a report without any load.
func NewReport() Report { return Report{Timelines: Loads{}, Callers: Loads{}} }
