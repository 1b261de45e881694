package backup

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"tidemark"
)

var cluster = tidemark.History{Cluster: tidemark.ClusterID{1}, Epoch: 1}

// at returns backups whose index n has the time of n seconds.
func at(name string, after, to uint64) File {
	return File{Name: name, Full: after == 0, History: cluster, After: after, To: to, Time: tidemark.Time(to * 1e9)}
}

func names(files []File) string {
	var list []string
	for _, f := range files {
		list = append(list, f.Name)
	}
	return strings.Join(list, " ")
}

func TestChain(t *testing.T) {
	t.Parallel()
	// The increments continue across the second full backup, so every moment can be restored.
	daily := []File{at("F1", 0, 100), at("a", 100, 150), at("b", 150, 250), at("F2", 0, 200), at("c", 250, 300), at("d", 300, 300), at("old", 20, 90)}
	broken := []File{at("F1", 0, 100), at("a", 100, 150), at("c", 250, 300)}
	for _, c := range []struct {
		files []File
		until Until
		want  string
	}{
		{daily, Until{}, "F2 b c"},
		{daily, Until{Index: 300}, "F2 b c"},
		{daily, Until{Index: 200}, "F2"},
		{daily, Until{Index: 199}, "F1 a b"},
		{daily, Until{Index: 150}, "F1 a"},
		{daily, Until{Index: 100}, "F1"},
		{daily, Until{Index: 99}, "the first full backup, F1, ends at index 100"},
		{daily, Until{Index: 301}, "the backups end at index 300"},
		{daily, Until{Time: 160e9}, "F1 a b"},
		{daily, Until{Time: 200e9}, "F2 b"},
		{daily, Until{Time: 300e9}, "F2 b c"},
		{daily, Until{Time: 300e9 + 1}, "stamped 1970-01-01T00:05:00Z"},
		{daily, Until{Time: 300e9 - 1, Span: 999}, "F2 b c"},
		{daily, Until{Time: 100e9 - 1, Span: 999}, "F1 a"},
		{daily, Until{Time: 99e9}, "add an earlier one"},
		{[]File{at("F1", 0, 100), at("F2", 0, 200)}, Until{}, "F2"},
		{[]File{at("F1", 0, 100), at("F2", 0, 200)}, Until{Index: 150}, "none continues from index 100, where F1 ends; the next one is F2"},
		{broken, Until{}, "none continues from index 150, where a ends; the next one is c"},
		{broken, Until{Index: 140}, "F1 a"},
		{broken[1:], Until{}, "there is no full backup"},
		{nil, Until{}, "there are no backups"},
		{append([]File{{Name: "foreign", Full: true, To: 7}}, daily...), Until{}, "name the files of one"},
	} {
		chain, err := Chain(c.files, c.until)
		if got := names(chain); got != c.want && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s until %v: %s, %v; want %s", names(c.files), c.until, got, err, c.want)
		}
	}
}

// For any set of files, a chain has no gap and reaches its target, and there is one if the files
// allow it.
func TestChainsOfRandomFiles(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		var files []File
		for i := range 1 + rng.IntN(6) {
			to := 1 + rng.Uint64N(12)
			files = append(files, at(fmt.Sprint(i), rng.Uint64N(2)*rng.Uint64N(to+1), to))
		}
		until := Until{Index: 1 + rng.Uint64N(12)}
		chain, err := Chain(files, until)
		if reaches := reachable(files, until.Index); (err == nil) != reaches {
			t.Fatalf("%+v until %v: %s, %v; a search says %t", files, until, names(chain), err, reaches)
		}
		if err != nil {
			continue
		}
		for i, f := range chain {
			if f.Full != (i == 0) || i > 0 && (f.After > chain[i-1].To || f.To <= chain[i-1].To) {
				t.Fatalf("%+v until %v: %+v", files, until, chain)
			}
		}
		if chain[0].To > until.Index || chain[len(chain)-1].To < until.Index {
			t.Fatalf("%+v until %v: %+v", files, until, chain)
		}
	}
}

// reachable tries every full backup and every increment.
func reachable(files []File, index uint64) bool {
	held := map[uint64]bool{}
	for range files {
		for _, f := range files {
			if f.Full && f.To <= index {
				held[f.To] = true
			}
			for from := range held {
				if !f.Full && f.After <= from && f.To > from {
					held[f.To] = true
				}
			}
		}
	}
	for to := range held {
		if to >= index {
			return true
		}
	}
	return false
}
