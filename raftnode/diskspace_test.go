package raftnode

import (
	"errors"
	"strings"
	"testing"

	"tidemark"
	"tidemark/raftnode/logstore"
	"tidemark/testbed/bubble"
)

// A cluster has disk space as long as a majority has, without the members that do not answer.
func TestDiskSpaceOfAMajority(t *testing.T) { bubble.Run(t, testDiskSpaceOfAMajority) }

func testDiskSpaceOfAMajority(t *testing.T) {
	c := newCluster(t, logstore.WAL, 3, func(cfg *Config) { cfg.PromoteMaxLag = 1 }) // less than the log has
	c.propose("a")
	c.agree()
	check := func(short ...string) {
		t.Helper()
		for id, node := range c.nodes {
			if node.Node == nil {
				continue
			}
			err := node.CheckDiskSpace(testContext(t))
			if errors.Is(err, tidemark.ErrDiskFull) != (len(short) > 0) {
				t.Errorf("%s says %v, and %v are short", id, err, short)
			}
			for _, name := range short {
				if !strings.Contains(err.Error(), name) {
					t.Errorf("%s says %v, which does not name %s", id, err, name)
				}
			}
		}
	}
	check()
	c.nodes["n1"].SetDiskLow(true)
	check()
	c.nodes["n2"].SetDiskLow(true)
	check("n1", "n2")
	c.nodes["n2"].SetDiskLow(false)
	check()
	c.stop("n3")
	check("n1")
	c.nodes["n1"].SetDiskLow(false)
	check()
}
