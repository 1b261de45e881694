//go:build linux

package run

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"tidemark/jepsen/history"
)

func TestALongRunReplacesTwice(t *testing.T) {
	for _, c := range []struct {
		name      string
		replacing time.Duration
		at        []time.Duration
		total     time.Duration
	}{
		{"in time", 5 * time.Minute, []time.Duration{30 * time.Minute, time.Hour}, 90 * time.Minute},
		{"late", 40 * time.Minute, []time.Duration{30 * time.Minute, 70 * time.Minute}, 110 * time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			begun := time.Now()
			var at []time.Duration
			err := inThirds(90*time.Minute, func(length time.Duration) error {
				if length > roundTime {
					t.Errorf("%s: a round of %v", c.name, length)
				}
				time.Sleep(length)
				return nil
			}, func() error {
				at = append(at, time.Since(begun))
				time.Sleep(c.replacing)
				return nil
			})
			if err != nil || !slices.Equal(at, c.at) || time.Since(begun) != c.total {
				t.Errorf("%s: replaced at %v, and ended after %v: %v", c.name, at, time.Since(begun), err)
			}
		})
	}
}

func TestALongRunEndsAtTheFirstError(t *testing.T) {
	full := errors.New("the disk is full")
	err := inThirds(time.Hour, func(time.Duration) error { return full }, func() error {
		t.Error("a node was replaced after the error")
		return nil
	})
	if !errors.Is(err, full) {
		t.Errorf("the error is %v", err)
	}
}

// The load goes on during a wait, which may last long enough to fill the disk.
func TestAWaitEndsWhenTheDiskIsNearlyFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), catchUpTimeout)
		defer cancel()
		r := &run{Options: Options{Out: "/proc", Logger: slog.New(slog.DiscardHandler)}} // which has no free block
		err := r.waitCalmly(ctx, "a node", func() (bool, error) { return false, nil })
		if err == nil || !strings.Contains(err.Error(), "of the disk are free") || r.waited > catchUpPoll {
			t.Errorf("the wait ended after %v: %v", r.waited, err)
		}
	})
}

func TestCountFaults(t *testing.T) {
	h := &history.History{Faults: []history.Fault{
		{Name: "kill-one"}, {Name: "kill-all"}, {Name: "ring"}, {Name: "replace"}, {Name: "power-leader", Missed: true},
	}}
	counts, missing := countFaults(h, []string{"kill", "partition", "power", replacement})
	if want := []FaultCount{{"kill", 2}, {"partition", 1}, {"power", 0}, {"replace", 1}}; !slices.Equal(counts, want) {
		t.Errorf("the counts are %v, want %v", counts, want)
	}
	if len(missing) != 1 || missing[0].Summary != "the run had no power" {
		t.Errorf("the anomalies are %v", missing)
	}
}
