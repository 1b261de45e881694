package sim

import (
	"strings"
	"testing"
	"time"

	"tidemark/raftnode"
	"tidemark/testbed/bubble"
)

// The check of elections finds one that is begun although the leader lives and is heard, and no other.
func TestFalseElectionsAreFound(t *testing.T) {
	t.Parallel()
	bubble.RunBare(t, func(t *testing.T) {
		s := startForTrap(t, Options{Seed: *first, Nodes: 3, SnapshotInterval: time.Minute, TrailingTime: time.Minute}, t.TempDir())
		defer s.stop(t)
		s.write(t, nil)
		time.Sleep(2 * calmTime)
		leader := s.leader(t)
		known, _ := leader.running().raft.Leader()
		var other *Node
		for _, n := range s.Nodes {
			if n != leader {
				other = n
			}
		}
		found := func(cause string, term uint64) bool {
			t.Helper()
			s.mu.Lock()
			s.failures = nil
			s.mu.Unlock()
			s.campaigned(raftnode.Campaign{Node: other.ID, Leader: leader.ID, Cause: cause, Term: term})
			s.mu.Lock()
			defer s.mu.Unlock()
			failures := s.failures
			s.failures = nil
			return len(failures) == 1 && strings.Contains(failures[0].Error(), leader.ID)
		}
		for cause, wrong := range map[string]bool{"dead": true, "silent": true, "leaderless": true, "resigned": true} {
			if got := found(cause, known.Term); got != wrong {
				t.Errorf("that an election (%s) beside the leader is false: %v", cause, got)
			}
		}
		if !found("silent", known.Term-1) {
			t.Error("an election against an earlier leader is not found, though there is a later one for long")
		}
		if found("silent", known.Term+1) {
			t.Error("an election of a later term is found")
		}
		leader.running().die(false)
		if found("dead", known.Term) {
			t.Error("an election against a dead leader is found")
		}
	})
}
