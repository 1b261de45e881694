package pebblestore

import (
	"strconv"
	"testing"
)

func TestNoRowMovesMostOfTheOthers(t *testing.T) {
	t.Parallel()
	const rows = 100_000
	c := newResident[int](1 << 30)
	for i := range rows {
		before := c.young.slots
		*c.add(strconv.Itoa(i)) = i
		if moved := c.young.slots - before; moved > rows/10 {
			t.Fatalf("row %d has moved %d slots", i, moved)
		}
	}
	for i := range rows {
		if row := c.find(strconv.Itoa(i)); row == nil || *row != i {
			t.Fatalf("row %d is lost", i)
		}
	}
}
