package housekeeping

import (
	"testing"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/pebblestore/storetest"
)

func TestKeptIDsAreForgottenAfterSevenDays(t *testing.T) {
	t.Parallel()
	n := newSoleNode(t, storetest.Open(t, nil))
	const messages = 2500 // more than one command sweeps
	var commands [][]byte
	for i := range messages {
		commands = append(commands, appendTo("log", i))
	}
	for range 3 {
		commands = append(commands, fsm.Trim{Timeline: "log", First: messages + 1}.Encode())
	}
	n.apply(commands...)
	job := New(Options{Node: n, Store: n.store}).keptIDJob()
	for _, want := range []struct {
		after time.Duration
		steps int
	}{{7 * 24 * time.Hour, 0}, {time.Second, 2}} {
		n.now = n.now.Add(want.after)
		now, steps := tidemark.Time(n.now.UnixNano()), 0
		if backlog, err := job.Pending(now); err != nil || (backlog.Items > 0) != (want.steps > 0) {
			t.Errorf("the backlog is %+v: %v", backlog, err)
		}
		for ; ; steps++ {
			more, err := job.Step(t.Context(), now)
			if err != nil {
				t.Fatal(err)
			}
			if !more {
				break
			}
		}
		retry := n.apply(appendTo("log", messages-1))[0].(fsm.AppendResult)
		if steps != want.steps || retry.Duplicate != (steps == 0) {
			t.Errorf("after %d steps, want %d, the retry gets %+v", steps, want.steps, retry)
		}
	}
}
