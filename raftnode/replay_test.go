package raftnode

import (
	"slices"
	"testing"

	"tidemark/raftnode/logstore"
)

func TestANodeAloneReplaysUpToItsLastRemoval(t *testing.T) {
	bothLogStores(t, func(t *testing.T, kind logstore.Kind) {
		c := newCluster(t, kind, 3, recalls)
		for i := range maxAppendEntries + 3 {
			c.propose(string(rune('A' + i)))
		}
		c.propose("recall")
		c.propose("plain")
		shown := c.agree()
		for id := range c.nodes {
			c.stop(id)
		}
		for id, node := range c.nodes {
			node.machine.crash()
			c.restart(id)
			// The plain command has cost no sync, so only a leader can say that it is committed.
			if got, want := node.machine.commands(), shown[:len(shown)-1]; !slices.Equal(got, want) {
				t.Errorf("%s starts alone with %q, want %q", id, got, want)
			}
			c.stop(id)
			node.machine.crash()
		}
		for id := range c.nodes {
			c.restart(id)
		}
		c.propose("later")
		if got, want := c.agree(), append(shown, "later"); !slices.Equal(got, want) {
			t.Errorf("the cluster has %q, want %q", got, want)
		}
	})
}
