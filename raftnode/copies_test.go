package raftnode

import (
	"testing"

	"tidemark/raftnode/internal/datadir"
	"tidemark/raftnode/internal/standby"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

func TestACopyWithTheSameInodeIsACopy(t *testing.T) {
	dir := must.Get(datadir.Claim(t.TempDir(), "far", logstore.WAL))
	defer dir.Close()
	here := standby.ContactOf(dir)
	if isCopy(dir, here) || isCopy(dir, standby.Contact{Home: here.Home}) {
		t.Error("the original counts as a copy")
	}
	if here.Born != 0 && !isCopy(dir, standby.Contact{Home: here.Home, Born: here.Born - 1}) {
		t.Error("the copy counts as the original")
	}
}

func TestASiteThatRemovedItsStandbyDoesNotDismissTheNotice(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := newSecuredSites(t)
		s.stop("far")
		leader := s.leader()
		must.Get(0, leader.RemoveMember(testContext(t), "far"))
		for _, id := range siteVoters {
			eventually(t, id+" forgets the standby", func() bool {
				_, replaceable := s.nodes[id].Fence().Replaceable()
				return !replaceable
			})
		}
		s.recoverAlone(s.far)
		_, notice := s.restart("far").Fence().Notice()
		s.wantVotersToGoOn("without a standby")
		if err := leader.Fence().Heed(t.Context(), notice); err != nil || notice == nil {
			t.Fatalf("the notice %q gives %v", notice, err)
		}
		if leader.Fence().Dismisses(t.Context(), notice) || leader.Fence().Dismisses(t.Context(), []byte("{")) {
			t.Error("the old site may delete in the archive")
		}
	})
}
