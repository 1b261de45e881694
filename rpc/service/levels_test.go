package service

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/fsm"
)

// electingNode has no leader before a time.
type electingNode struct {
	Node
	elected time.Time
}

func (n electingNode) Ready() error {
	if time.Now().Before(n.elected) {
		return tidemark.ErrNoLeader
	}
	return nil
}

// risingStore is below the base level before a time.
type risingStore struct {
	Store
	raised time.Time
}

func (s risingStore) Level() uint32 {
	if time.Now().Before(s.raised) {
		return fsm.BaseLevel - 1
	}
	return fsm.BaseLevel
}

// UPGRADE_INCOMPLETE is final, so a caller that repeats while a cluster forms must never get it.
func TestTheGateWaitsForALeaderThatIsElectedLate(t *testing.T) {
	for election := time.Duration(0); election < 3*baseLevelWait; election += baseLevelWait / 4 {
		synctest.Test(t, func(t *testing.T) {
			elected := time.Now().Add(election)
			gate := levelGate{
				node: electingNode{elected: elected}, store: risingStore{raised: elected.Add(2 * time.Second)},
			}
			err := gate.admit(t.Context(), Call{})
			for ; errors.Is(err, tidemark.ErrNoLeader); err = gate.admit(t.Context(), Call{}) {
				time.Sleep(50 * time.Millisecond)
			}
			if err != nil {
				t.Errorf("with an election after %v: %v", election, err)
			}
		})
	}
}

func TestTheGateRefusesAtOnceAfterAWaitInVain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		gate := levelGate{node: electingNode{}, store: risingStore{raised: time.Now().Add(time.Hour)}}
		for _, want := range []time.Duration{baseLevelWait, 0} {
			began := time.Now()
			err := gate.admit(t.Context(), Call{})
			if took := time.Since(began); !errors.Is(err, tidemark.ErrUpgradeIncomplete) || took != want {
				t.Errorf("after %v, want %v: %v", took, want, err)
			}
		}
	})
}
