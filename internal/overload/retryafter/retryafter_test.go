package retryafter

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestStampedeIsSpread(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(100, 10*time.Second)
		var bySecond [11]int
		for range 1000 {
			bySecond[s.Next(0)/time.Second]++
		}
		if bySecond != [11]int{100, 100, 100, 100, 100, 100, 100, 100, 100, 100} {
			t.Errorf("clients return at %v a second", bySecond)
		}
		for range 10_000 {
			bySecond[s.Next(0)/time.Second]++
		}
		for second, n := range bySecond[:10] {
			if n < 800 || n > 1400 {
				t.Errorf("beyond the horizon, %d of 11,000 clients return in second %d", n, second)
			}
		}
		time.Sleep(11 * time.Second)
		if wait := s.Next(time.Second); wait < time.Second || wait > 1500*time.Millisecond {
			t.Errorf("after the stampede, a client that needs 1s waits %v", wait)
		}
	})
}
