package growth

import (
	"slices"
	"testing"
)

func TestOnlyAStepWithAFillShowsTheSizeOfTheStore(t *testing.T) {
	d := measured(Tails, 0)
	d.Steps[0].Fill.Messages = 1000
	d.Steps[0].Space.StorePerMessage = 93
	d.Steps[1].Space.StorePerMessage = 34
	table := d.space()
	column := slices.Index(table.Head, "STORE/MESSAGE")
	if filled, other := table.Rows[0][column], table.Rows[1][column]; filled != "93 bytes" || other != "" {
		t.Errorf("the cells are %q and %q; want only the first", filled, other)
	}
}
