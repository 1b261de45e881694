package overload

import (
	"testing"
	"time"
)

// run has a client keep its pool full for some windows. A call takes as long as the server needs for all in flight.
func (c *Congestion) run(now *time.Time, windows int, base, each time.Duration) (least, last int64) {
	least = c.Pool.Size()
	for range windows {
		size := c.Pool.Size()
		if c.Pool.TryTake(Client{}, size) != nil {
			panic("the pool is not empty")
		}
		*now = now.Add(congestionWindow)
		c.Ended(*now, base+time.Duration(size)*each)
		c.Pool.Release(Client{}, size)
		least = min(least, c.Pool.Size())
	}
	return least, c.Pool.Size()
}

func TestCongestionFollowsTheServer(t *testing.T) {
	const ms = time.Millisecond
	c := &Congestion{Pool: NewPool(1000, Caps{}), Least: 10, Most: 1000, Standing: 50 * ms}
	now := time.Now()
	if least, _ := c.run(&now, 10, 200*ms, 0); least != 1000 {
		t.Errorf("a distant server makes the limit %d", least)
	}
	c.run(&now, 1, 5*ms, 0)
	c.run(&now, 1, 2000*ms, 0)
	if least, _ := c.run(&now, 1, 5*ms, 0); least != 1000 {
		t.Errorf("an election makes the limit %d", least)
	}
	if least, _ := c.run(&now, 4, 5*ms, ms); least != c.Least || c.Measuring() != nil {
		t.Errorf("the first queue is measured with a limit of %d, or for too long", least)
	}
	if least, last := c.run(&now, 100, 5*ms, ms); least < 30 || last > 70 {
		t.Errorf("a server that does 50 calls in the standing time gets %d, and at least %d", last, least)
	}
	if _, last := c.run(&now, 60, 300*ms, 0); last != 1000 {
		t.Errorf("a disk that has become slow leaves the limit at %d", last)
	}
}

func TestAFewSlowCallsAreNoQueue(t *testing.T) {
	c := &Congestion{Pool: NewPool(1000, Caps{}), Least: 10, Most: 1000, Standing: 50 * time.Millisecond}
	now := time.Now()
	for _, millis := range []time.Duration{5, 120, 120, 120} {
		now = now.Add(congestionWindow)
		if c.Ended(now, millis*time.Millisecond); c.Pool.Size() != 1000 {
			t.Fatalf("one call at a time makes the limit %d", c.Pool.Size())
		}
	}
}

// Long reads may keep the pool from draining. Appends must not wait for them.
func TestMeasurementEndsIfThePoolDoesNotDrain(t *testing.T) {
	c := &Congestion{Pool: NewPool(1000, Caps{}), Least: 10, Most: 1000, Standing: 50 * time.Millisecond}
	if err := c.Pool.TryTake(Client{}, 500); err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	for _, millis := range []time.Duration{5, 100, 100} {
		now = now.Add(congestionWindow)
		c.Ended(now, millis*time.Millisecond)
	}
	measuring := c.Measuring()
	if measuring == nil {
		t.Fatal("slow calls start no measurement")
	}
	if c.Ended(now.Add(time.Second), 0); measuring.Err() == nil || c.Pool.Size() != 400 {
		t.Errorf("after a second the limit is %d, and the measurement: %v", c.Pool.Size(), measuring.Err())
	}
}
