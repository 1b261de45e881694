package suite

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"tidemark/testbed/plot"
)

// spread is the median, the least and the greatest of some values.
type spread struct{ median, least, most float64 }

// spread returns false if the series is empty.
func (s series) spread() (spread, bool) {
	if len(s) == 0 {
		return spread{}, false
	}
	v := slices.Sorted(maps.Values(s))
	return spread{median: (v[(len(v)-1)/2] + v[len(v)/2]) / 2, least: v[0], most: v[len(v)-1]}, true
}

// over returns the spread of the ratios within single rounds, which a drift of the machine does not move. It returns
// false if there is nothing to divide by.
func (s series) over(divisor series) (spread, bool) {
	ratios := series{}
	for round, value := range s {
		if divisor[round] != 0 {
			ratios[round] = value / divisor[round]
		}
	}
	return ratios.spread()
}

// text leaves out a range that the unit's digits do not show.
func (s spread) text(u Unit) string {
	if u.text(s.least) == u.text(s.most) {
		return u.text(s.median)
	}
	return fmt.Sprintf("%s (%s–%s)", u.text(s.median), u.text(s.least), u.text(s.most))
}

// text writes a value with about three digits.
func (u Unit) text(value float64) string {
	size := math.Abs(value)
	switch no, yes, isChoice := strings.Cut(string(u), "|"); {
	case isChoice && value > 0.5:
		return yes
	case isChoice:
		return no
	case u == Rate && size >= 1000:
		step := min(math.Pow(10, math.Floor(math.Log10(size))-2), 1000)
		return plot.Count(math.Round(value/step) * step)
	case u == Nanoseconds:
		return plot.Duration(value)
	case u == Bytes && size >= 1<<20:
		return Number.text(value/(1<<20)) + " MiB"
	case u == Bytes:
		return Number.text(value) + " B"
	case size >= 100 || value == math.Trunc(value):
		return plot.Count(math.Round(value))
	case size >= 10:
		return fmt.Sprintf("%.1f", value)
	}
	return fmt.Sprintf("%.2f", value)
}
