package plot

import (
	"math"
	"strconv"
	"time"
)

// Axis places values between the ends of a chart, and labels some of them. The zero value has
// no labels, and no place for any value: use the functions that return one.
type Axis struct {
	// Title says what the values are. It may be empty.
	Title string

	ticks []tick
	// share is where a value is: 0 at the low end, 1 at the high one.
	share func(float64) float64
}

// tick is a labelled value.
type tick struct {
	value float64
	text  string
}

// at is where a value is, at an end if it is beyond.
func (a *Axis) at(value float64) float64 { return min(max(a.share(value), 0), 1) }

// ticksWanted is about how many values a linear axis labels.
const ticksWanted = 4

// Linear is an axis on which equal differences have equal lengths. It reaches from low to high,
// or further to the next labelled values.
func Linear(low, high float64, text func(float64) string) Axis {
	if high <= low {
		high = low + 1
	}
	step := niceStep((high - low) / ticksWanted)
	first, last := math.Floor(low/step), math.Ceil(high/step)
	var a Axis
	for i := first; i <= last; i++ {
		a.ticks = append(a.ticks, tick{i * step, text(i * step)})
	}
	a.share = func(value float64) float64 { return (value/step - first) / (last - first) }
	return a
}

// Log is an axis on which equal ratios have equal lengths. It reaches from the power of ten below
// low, which is more than 0, to the one above high.
func Log(low, high float64, text func(float64) string) Axis {
	const rounding = 1e-9 // the logarithm of a power of ten may be a little more or less
	first, last := math.Floor(math.Log10(low)+rounding), math.Ceil(math.Log10(high)-rounding)
	last = max(last, first+1)
	var a Axis
	for power := first; power <= last; power++ {
		value := math.Pow(10, power)
		a.ticks = append(a.ticks, tick{value, text(value)})
	}
	a.share = func(value float64) float64 {
		return (math.Log10(max(value, math.SmallestNonzeroFloat64)) - first) / (last - first)
	}
	return a
}

// steep is the ratio of the largest to the smallest value above which Fit takes a logarithmic axis.
const steep = 40

// Fit returns a linear axis from 0 on, where twice as much is twice as high, or a logarithmic one
// if the values differ by more than a factor of 40. Values that are not positive do not count.
func Fit(values []float64, text func(float64) string) Axis {
	least, most := math.Inf(1), 0.0
	for _, value := range values {
		if value > 0 {
			least, most = min(least, value), max(most, value)
		}
	}
	if most > steep*least {
		return Log(least, most, text)
	}
	return Linear(0, most, text)
}

// Percentiles is an axis on which each further nine has the same length. It ends at 99.99.
func Percentiles() Axis {
	const nines = 4
	var a Axis
	for _, percentile := range []float64{0, 50, 90, 99, 99.9, 99.99} {
		a.ticks = append(a.ticks, tick{percentile, strconv.FormatFloat(percentile, 'g', -1, 64) + " %"})
	}
	a.share = func(percentile float64) float64 { return ninesOf(percentile) / nines }
	return a
}

// ninesOf is 0 for 0, 1 for 90 and 2 for 99. It is finite for 100.
func ninesOf(percentile float64) float64 { return -math.Log10(max(1-percentile/100, 1e-12)) }

// Steps is an axis that has the labels at the values 0, 1, 2 and so on.
func Steps(labels []string) Axis {
	var a Axis
	for i, label := range labels {
		a.ticks = append(a.ticks, tick{float64(i), label})
	}
	a.share = func(value float64) float64 { return value / float64(max(len(labels)-1, 1)) }
	return a
}

// Time is an axis of durations since a start, in nanoseconds.
func Time(until time.Duration) Axis {
	var a Axis
	step := timeStep(until)
	for at := time.Duration(0); at <= until; at += step {
		a.ticks = append(a.ticks, tick{float64(at), Seconds(at)})
	}
	a.share = func(value float64) float64 { return value / float64(max(until, 1)) }
	return a
}

// timeStep is the distance between labelled times: at most ten are labelled.
func timeStep(until time.Duration) time.Duration {
	for _, step := range []time.Duration{
		100 * time.Millisecond, time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second, 30 * time.Second,
		time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute, 30 * time.Minute,
	} {
		if until/step <= 9 {
			return step
		}
	}
	return (until / 10).Truncate(time.Hour) + time.Hour
}

// niceStep is the smallest of …, 0.5, 1, 2, 5, 10, 20, … that is at least raw, or 1 if raw is 0.
func niceStep(raw float64) float64 {
	if raw <= 0 {
		return 1
	}
	power := math.Pow(10, math.Floor(math.Log10(raw)))
	for _, factor := range []float64{1, 2, 5} {
		if power*factor >= raw*0.999 {
			return power * factor
		}
	}
	return power * 10
}
