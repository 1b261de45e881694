package election

import (
	"testing"
	"testing/synctest"
	"time"

	"tidemark/raftnode/peer"
)

func TestCanvassSupportsOneCandidateAtATime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := &Canvass{self: "n3"}
		own := peer.Candidate{ID: "n3", LastTerm: 2, LastIndex: 10}
		a := peer.Candidate{ID: "n1", LastTerm: 2, LastIndex: 10}
		b := peer.Candidate{ID: "n2", LastTerm: 3, LastIndex: 9}
		support := func(candidate peer.Candidate) bool {
			ok, reason := c.Support(candidate, own)
			if !ok && reason == "" {
				t.Error("no reason")
			}
			return ok
		}
		for _, shorter := range []peer.Candidate{{ID: "n1", LastTerm: 2, LastIndex: 9}, {ID: "n1", LastTerm: 1, LastIndex: 99}} {
			if support(shorter) {
				t.Errorf("supports %+v, whose log is shorter", shorter)
			}
		}
		for range 2 {
			if !support(a) {
				t.Error("does not support the first candidate, or not twice")
			}
		}
		if support(b) || c.Begin(own, 0) {
			t.Error("supports another one, or itself, at the same time")
		}
		time.Sleep(supportTime)
		if !support(b) || support(a) {
			t.Error("does not support another candidate when the promise has ended, or then both")
		}
	})
}

// If two nodes ask each other at the same moment, the one that ranks lower yields, unless it
// already has its majority.
func TestCanvassYieldsToTheBetterCandidate(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		better, worse := peer.Candidate{ID: "n1", LastTerm: 2, LastIndex: 10}, peer.Candidate{ID: "n2", LastTerm: 2, LastIndex: 10}
		one, two := &Canvass{self: "n1"}, &Canvass{self: "n2"}
		if !one.Begin(better, 0) || !two.Begin(worse, 0) {
			t.Fatal("cannot begin")
		}
		if ok, _ := one.Support(worse, better); ok {
			t.Error("the better candidate yields")
		}
		if ok, reason := two.Support(better, worse); !ok {
			t.Errorf("the worse one does not: %s", reason)
		}
		if !one.Decide() || two.Decide() {
			t.Error("not just the better one decides to stand")
		}
		time.Sleep(supportTime)
		if ok, _ := one.Support(peer.Candidate{ID: "n3", LastTerm: 9}, better); ok {
			t.Error("one that decided to stand supports another candidate")
		}
		time.Sleep(ElectionSupportTime)
		if !two.Begin(worse, 0) {
			t.Error("cannot begin anew when the election is over")
		}
		two.withdraw()
		if ok, reason := two.Support(peer.Candidate{ID: "n3", LastTerm: 2, LastIndex: 10}, worse); !ok {
			t.Errorf("one that withdrew supports nobody: %s", reason)
		}
	})
}

// Two of five voters without a leader ask at the same moment. The worse candidate, n2, has the
// support of n3 and n4 and then yields. These two are soon free to support the better one, and wait
// for its election once it has started.
func TestSupportOfACandidateThatYieldsIsShort(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		better, worse, own := peer.Candidate{ID: "n1", LastIndex: 10}, peer.Candidate{ID: "n2", LastIndex: 10}, peer.Candidate{LastIndex: 10}
		yields, voter := &Canvass{self: "n2"}, &Canvass{self: "n3"}
		yields.Begin(worse, 0)
		if ok, _ := voter.Support(worse, own); !ok {
			t.Fatal("no support for the first one")
		}
		if ok, _ := yields.Support(better, worse); !ok || yields.Decide() {
			t.Fatal("the worse one does not yield")
		}
		if ok, _ := voter.Support(better, own); ok {
			t.Error("support for two at the same time")
		}
		time.Sleep(supportTime)
		if ok, reason := voter.Support(better, own); !ok {
			t.Errorf("no support for the better one: %s", reason)
		}
		if voter.Extend("n2") || !voter.Extend("n1") {
			t.Error("another one stands than it supports")
		}
		time.Sleep(ElectionSupportTime - time.Millisecond)
		if ok, _ := voter.Support(worse, own); ok {
			t.Error("support for another one during the election")
		}
		time.Sleep(time.Millisecond)
		if voter.Extend("n1") {
			t.Error("support that has ended is prolonged")
		}
	})
}

func TestPollBindsNoVoter(t *testing.T) {
	t.Parallel()
	c, own := &Canvass{self: "n3"}, peer.Candidate{ID: "n3", LastIndex: 10}
	support := func(candidate peer.Candidate) bool {
		ok, _ := c.Support(candidate, own)
		return ok
	}
	if support(peer.Candidate{ID: "n1", LastIndex: 9, Poll: true}) {
		t.Error("would support a shorter log")
	}
	if !support(peer.Candidate{ID: "n1", LastIndex: 10, Poll: true}) {
		t.Error("would not support the first candidate")
	}
	if c.defers() || !support(peer.Candidate{ID: "n2", LastIndex: 10}) {
		t.Error("the poll has bound the voter")
	}
}

func TestSupportedCandidateHasAHeadStart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		better, worse := peer.Candidate{ID: "n1"}, peer.Candidate{ID: "n2"}
		one, two := &Canvass{self: "n1"}, &Canvass{self: "n2"}
		one.Begin(better, 0)
		two.Support(better, worse)
		one.withdraw()
		time.Sleep(supportTime)
		if one.defers() || !two.defers() {
			t.Error("not just the candidate asks again when the support has ended")
		}
		time.Sleep(headStart)
		if two.defers() {
			t.Error("the voter still defers to a candidate that has not asked again")
		}
	})
}
