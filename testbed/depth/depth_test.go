package depth

import (
	"slices"
	"testing"
)

func TestEachDepthHasItsCases(t *testing.T) {
	all := make([]int, 40)
	for i := range all {
		all[i] = i
	}
	for value, want := range map[string]struct {
		points, sample []int
		seeds          uint64
		variants       []uint64
		sizes          bool
	}{
		"":     {points: []int{0, 9, 10, 17, 34, 39}, sample: []int{0, 17, 34, 39}, seeds: 1, variants: []uint64{1}},
		"deep": {points: all, sample: all, seeds: 5, variants: []uint64{0, 1, 2}, sizes: true},
	} {
		t.Setenv(variable, value)
		if got := slices.Collect(Points(len(all), 10)); !slices.Equal(got, want.points) {
			t.Errorf("depth %q has the points %v, want %v", value, got, want.points)
		}
		if got := Sample(all); !slices.Equal(got, want.sample) {
			t.Errorf("depth %q has the sample %v, want %v", value, got, want.sample)
		}
		if got := Seeds(5); got != want.seeds {
			t.Errorf("depth %q has %d seeds, want %d", value, got, want.seeds)
		}
		if got := slices.Collect(Variants(3, 1)); !slices.Equal(got, want.variants) {
			t.Errorf("depth %q has the variants %v, want %v", value, got, want.variants)
		}
		ran := false
		t.Run("size", func(t *testing.T) {
			Only(t)
			ran = true
		})
		if ran != want.sizes {
			t.Errorf("that depth %q runs a test of a size is %v", value, ran)
		}
	}
}

func TestAMisspelledDepthIsRefused(t *testing.T) {
	t.Setenv(variable, "depe")
	defer func() {
		if recover() == nil {
			t.Error("it passes for the quick depth")
		}
	}()
	Deep()
}
