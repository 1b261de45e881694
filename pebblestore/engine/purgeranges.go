package engine

import (
	"bytes"
	"slices"
)

// joinRanges sorts ranges, and joins those that overlap or touch.
func joinRanges(ranges []Range) []Range {
	slices.SortFunc(ranges, func(a, b Range) int { return bytes.Compare(a.Start, b.Start) })
	joined := ranges[:0]
	for _, r := range ranges {
		last := len(joined) - 1
		switch {
		case last < 0 || bytes.Compare(joined[last].End, r.Start) < 0:
			joined = append(joined, r)
		case bytes.Compare(joined[last].End, r.End) < 0:
			joined[last].End = r.End
		}
	}
	return joined
}

// widenRanges closes the narrower half of the gaps between two or more joined ranges. A gap counts as narrow if its
// ends have a long common prefix. So gaps within a series go first, and those between tables last.
func widenRanges(ranges []Range) []Range {
	shared := make([]int, len(ranges)-1)
	gaps := make([]int, len(shared))
	for i := range gaps {
		gaps[i] = i
		from, to := ranges[i].End, ranges[i+1].Start
		for shared[i] < min(len(from), len(to)) && from[shared[i]] == to[shared[i]] {
			shared[i]++
		}
	}
	slices.SortFunc(gaps, func(a, b int) int { return shared[b] - shared[a] })
	for _, i := range gaps[:len(ranges)/2] {
		ranges[i].End = ranges[i+1].Start
	}
	return joinRanges(ranges)
}
