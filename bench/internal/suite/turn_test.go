package suite

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
)

func TestMeasureCallsMakesExactlySoMany(t *testing.T) {
	var made atomic.Int64
	m, _, err := new(Turn).MeasureCalls(t.Context(), 1000, 7, func(context.Context) error {
		made.Add(1)
		return nil
	})
	if err != nil || made.Load() != 1000 || m.Latency.Count != 1000 {
		t.Errorf("%d calls were made and %d measured: %v", made.Load(), m.Latency.Count, err)
	}
	refused := errors.New("refused")
	_, _, err = new(Turn).MeasureCalls(t.Context(), 1000, 7, func(context.Context) error { return refused })
	if !errors.Is(err, refused) {
		t.Errorf("got %v; want the error of the call", err)
	}
}
