package checker

import (
	"runtime"
	"testing"
	"time"
	"weak"

	"tidemark/jepsen/history"
)

// quiet is a history of three nodes, in which an append is acknowledged every 100 ms for
// a minute, but for the time from one second to another.
func quiet(from, to int, faults ...history.Fault) *history.History {
	h := &history.History{
		Meta:   history.Meta{Nodes: []string{"n1", "n2", "n3"}, Formed: 3, SilenceBound: 3 * time.Second},
		Faults: faults,
	}
	for at := time.Duration(0); at <= time.Minute; at += 100 * time.Millisecond {
		if at > seconds(from) && at < seconds(to) {
			continue
		}
		h.Operations = append(h.Operations, history.Operation{
			ID: int64(len(h.Operations) + 1), Kind: history.KindAppend, Outcome: history.OK, Invoked: at, Completed: at, Items: make([]history.Item, 1),
		})
	}
	return h
}

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }

func harmed(from, to int, whole ...[]string) history.Fault {
	return history.Fault{Name: "x", From: seconds(from), To: seconds(to), Whole: whole}
}

func turn(what history.What, node string, at int) history.Event {
	return history.Event{What: what, Node: node, At: seconds(at)}
}

func TestSilenceCountsWhileAMajorityLives(t *testing.T) {
	restarted := quiet(10, 30, harmed(10, 15, []string{"n1"}))
	restarted.Events = []history.Event{
		// n2 serves at 19, n3 never does; another life of n2, before and after, does not matter.
		turn(history.Starts, "n2", 1), turn(history.Serves, "n2", 2),
		turn(history.Starts, "n2", 15), turn(history.Starts, "n3", 16), turn(history.Serves, "n2", 19), turn(history.Starts, "n2", 50), turn(history.Serves, "n2", 51),
	}
	slowStart := quiet(10, 30, history.Fault{Name: "kill-majority", Target: "n2 n3", From: seconds(10), To: seconds(15), Whole: [][]string{{"n1"}}})
	slowStart.Events = []history.Event{
		turn(history.Starts, "n2", 19), turn(history.Starts, "n3", 19), turn(history.Serves, "n2", 20), turn(history.Serves, "n3", 20),
		turn(history.Starts, "n1", 50), turn(history.Serves, "n1", 51),
	}
	ended := quiet(50, 59)
	ended.Meta.LoadEnded = seconds(51)
	stalled := quiet(50, 61)
	stalled.Meta.LoadEnded = seconds(59)
	for _, c := range []struct {
		name    string
		of      *history.History
		longest time.Duration
	}{
		{"the load has ended", ended, seconds(1)},
		{"until the load ends", stalled, seconds(9)},
		{"without faults", quiet(10, 15), seconds(5)},
		{"the leader is killed", quiet(10, 15, harmed(10, 20, []string{"n2", "n3"})), seconds(5)},
		{"no majority is up, and 2 s after that", quiet(10, 30, harmed(10, 20, []string{"n3"})), seconds(8)},
		{"nobody can tell", quiet(10, 30, harmed(10, 27)), seconds(1)},
		{"all stand alone", quiet(10, 30, harmed(10, 27, []string{"n1"}, []string{"n2"}, []string{"n3"})), seconds(1)},
		{"a bridge", quiet(10, 15, harmed(10, 27, []string{"n1", "n2"}, []string{"n2", "n3"})), seconds(5)},
		{"never healed", quiet(10, 30, history.Fault{From: seconds(10), To: history.NeverHealed}), 100 * time.Millisecond},
		{"two faults of two nodes overlap", quiet(10, 30, harmed(12, 25, []string{"n1", "n2"}), harmed(5, 20, []string{"n2", "n3"})), seconds(8)},
		{"a majority after the other", quiet(10, 30, harmed(5, 15, []string{"n1", "n2"}), harmed(20, 40, []string{"n2", "n3"})), seconds(20)},
		{"a cut and a kill leave no pair", quiet(10, 30, harmed(5, 20, []string{"n1", "n2"}, []string{"n3"}), harmed(5, 20, []string{"n2", "n3"})), seconds(8)},
		{"a node counts 2 s after it serves", restarted, seconds(9)},
		{"also if the host has run it late", slowStart, seconds(8)},
	} {
		s, _ := longestSilence(c.of)
		if s.Longest != c.longest {
			t.Errorf("%s: the longest silence is %+v, want %v", c.name, s, c.longest)
		}
		found := direct{"silence", silence}.Check(c.of)
		if wrong := len(found) == 1 && len(found[0].Operations) == 1; wrong != (c.longest > 3*time.Second) {
			t.Errorf("%s: anomalies are %+v", c.name, found)
		}
	}
}

// What cannot be judged is not, and says so.
func TestSilenceIsNotJudgedBlindly(t *testing.T) {
	changed := quiet(10, 30)
	changed.Meta.Nodes = append(changed.Meta.Nodes, "n4")
	unbound := quiet(10, 30)
	unbound.Meta.SilenceBound = 0
	for name, h := range map[string]*history.History{"members changed": changed, "no bound": unbound, "nothing done": {Meta: changed.Meta}} {
		if found := (direct{"silence", silence}).Check(h); len(found) > 0 {
			t.Errorf("%s: anomalies are %+v", name, found)
		}
	}
	if s, _ := longestSilence(changed); s.String() != "–" {
		t.Errorf("with other members the silence is %q", s)
	}
	if s, _ := longestSilence(unbound); s.String() != "20.00 s" || s.Judged != time.Minute {
		t.Errorf("without a bound the silence is %q of %v", s, s.Judged)
	}
}

// A series of runs keeps the silence of each, and not the histories: with them it would need ever more memory.
func TestSilenceKeepsNoHistory(t *testing.T) {
	h := quiet(10, 15)
	kept, operations := Judge(h, nil).Silence, weak.Make(&h.Operations[0])
	h = nil
	runtime.GC()
	if operations.Value() != nil {
		t.Error("the operations of the history are kept")
	}
	runtime.KeepAlive(kept)
}
