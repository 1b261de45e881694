package rush

import "math"

const (
	// precision ends a search when the rate that failed is no more than this times the one that was sustained.
	precision = 1.1
	// A search that finds nothing goes down to the first rate divided by lowestDivisor.
	lowestDivisor = 8
)

// searchRate tries rates until it knows the highest one that is sustained. It doubles or halves the rate until the
// outcome changes, and then bisects.
func searchRate(first, most int, sustains func(rate int) (bool, error)) error {
	good, bad := 0, 0
	for rate := min(first, most); ; {
		ok, err := sustains(rate)
		if err != nil {
			return err
		}
		if ok {
			good = rate
		} else {
			bad = rate
		}
		switch {
		case bad == 0:
			rate = min(2*good, most)
		case good == 0:
			rate = max(bad/2, min(first, most)/lowestDivisor, 1)
		case float64(bad) <= precision*float64(good):
			return nil
		default:
			rate = int(math.Round(math.Sqrt(float64(good) * float64(bad))))
		}
		if rate == good || rate == bad {
			return nil
		}
	}
}
