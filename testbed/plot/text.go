package plot

import (
	"fmt"
	"math"
	"strconv"
	"time"
)

// Seconds writes a time since a start: 2.5s, or 1m40s from there on.
func Seconds(d time.Duration) string {
	if d < 100*time.Second {
		return fmt.Sprintf("%.4gs", math.Round(d.Seconds()*10)/10)
	}
	return d.Round(time.Second).String()
}

// Duration writes nanoseconds with three digits: 12.3ms.
func Duration(nanoseconds float64) string {
	d, unit := time.Duration(math.Round(nanoseconds)), time.Nanosecond
	for d/unit >= 1000 {
		unit *= 10
	}
	return d.Round(unit).String()
}

// Count writes a whole number with commas between its thousands: 12,300. Others have four digits.
func Count(n float64) string {
	if n != math.Trunc(n) {
		return strconv.FormatFloat(n, 'g', 4, 64)
	}
	text := strconv.FormatFloat(n, 'f', 0, 64)
	for i := len(text) - 3; i > 0 && text[i-1] != '-'; i -= 3 {
		text = text[:i] + "," + text[i:]
	}
	return text
}

// Short writes a number with three digits: 12.3k, or 10M.
func Short(n float64) string {
	for _, unit := range []struct {
		size float64
		name string
	}{{1e9, "G"}, {1e6, "M"}, {1e3, "k"}} {
		if n >= unit.size {
			return strconv.FormatFloat(n/unit.size, 'g', 3, 64) + unit.name
		}
	}
	return strconv.FormatFloat(n, 'g', 3, 64)
}
