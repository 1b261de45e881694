// Package depth decides how many cases a test tries. The quick depth is the default: one seed, and a sample of the
// bytes or crash points. `make test-deep` sets the deep one, which tries them all.
//
// Call this package from a test, and not while a package initializes: only then does the cache of go test tell the
// results of the two depths apart.
package depth

import (
	"fmt"
	"iter"
	"os"
	"slices"
	"testing"
)

// variable is the environment variable that sets the depth.
const variable = "TEST_TIDEMARK_DEPTH"

// stride is the number of points of which the quick depth tries one.
const stride = 16

// Deep reports whether tests try all their cases. It panics if the depth is misspelled, because a quick run would then
// pass for a deep one.
func Deep() bool {
	switch value := os.Getenv(variable); value {
	case "", "quick":
		return false
	case "deep":
		return true
	default:
		panic(fmt.Sprintf("%s is %q; set it to quick or deep", variable, value))
	}
}

// Pick returns the value for the present depth.
func Pick[T any](quick, deep T) T {
	if Deep() {
		return deep
	}
	return quick
}

// Seeds returns how many of n seeds to try: one at the quick depth.
func Seeds(n uint64) uint64 {
	return Pick(min(1, n), n)
}

// Variants is Seeds for a test whose seed also selects a variant, such as the size of the cluster. It yields the seeds
// 0 to n-1, and at the quick depth only those named.
func Variants(n uint64, quick ...uint64) iter.Seq[uint64] {
	deep := Deep()
	return func(yield func(uint64) bool) {
		for seed := range n {
			if (deep || slices.Contains(quick, seed)) && !yield(seed) {
				return
			}
		}
	}
}

// Points yields which of the bytes or crash points 0 to n-1 to try, in rising order. At the quick depth these are the
// first, the last, one of each sixteen, and the two on either side of each boundary: boundary-1 and boundary.
func Points(n int, boundaries ...int) iter.Seq[int] {
	deep := Deep()
	return func(yield func(int) bool) {
		for point := range n {
			// The sample moves on by one in each stride, or it would always hit the same byte of aligned records.
			sampled := point%stride == point/stride%stride
			atBoundary := point == n-1 || slices.Contains(boundaries, point) || slices.Contains(boundaries, point+1)
			if (deep || sampled || atBoundary) && !yield(point) {
				return
			}
		}
	}
}

// Sample returns the items at Points, in their order.
func Sample[T any](items []T) (sample []T) {
	for point := range Points(len(items)) {
		sample = append(sample, items[point])
	}
	return sample
}

// Only skips the test at the quick depth. It is for a test of a size, which has no smaller form.
func Only(t testing.TB) {
	t.Helper()
	if !Deep() {
		t.Skip("this test of a size runs in make test-deep")
	}
}
