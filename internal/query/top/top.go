// Package top keeps the first few of many items, in memory that does not grow with their number.
package top

import "slices"

// List keeps the first n of the items that are added. It is not safe for concurrent use.
type List[T any] struct {
	n       int
	compare func(a, b T) int
	// items has up to 2n. Once cut is set, the first n of them are sorted, and no later item beyond those counts.
	items []T
	cut   bool
}

// New returns a list for n items; n must be positive. compare is negative if a comes before b.
func New[T any](n int, compare func(a, b T) int) *List[T] { return &List[T]{n: n, compare: compare} }

// Admits returns false only if the item cannot be among the first n.
func (l *List[T]) Admits(item T) bool { return !l.cut || l.compare(item, l.items[l.n-1]) < 0 }

// Add takes O(log n) comparisons on average, in whatever order the items come.
func (l *List[T]) Add(item T) {
	if !l.Admits(item) {
		return
	}
	if l.items = append(l.items, item); len(l.items) == 2*l.n {
		l.items, l.cut = l.Sorted(), true
	}
}

// Sorted returns the first n items. The slice is valid until the next Add.
func (l *List[T]) Sorted() []T {
	slices.SortFunc(l.items, l.compare)
	return l.items[:min(l.n, len(l.items))]
}
