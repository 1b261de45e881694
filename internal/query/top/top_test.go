package top

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestListKeepsTheFirst(t *testing.T) {
	for n := 1; n < 20; n++ {
		list, all := New(n, cmp.Compare[int]), []int(nil)
		for range rand.IntN(200) {
			all = append(all, rand.IntN(100))
			if list.Add(all[len(all)-1]); len(list.items) >= 2*n {
				t.Fatalf("a list for %d keeps %d", n, len(list.items))
			}
		}
		want := slices.Sorted(slices.Values(all))[:min(n, len(all))]
		if got := list.Sorted(); !slices.Equal(got, want) {
			t.Errorf("of %v: got %v, want %v", all, got, want)
		}
	}
}
