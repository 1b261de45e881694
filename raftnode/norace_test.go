//go:build !race

package raftnode

import (
	"testing"

	"tidemark/testbed/bubble"
)

// withMovingMembers runs a test in which a member changes its address. See libraryrace_test.go.
func withMovingMembers(t *testing.T, test func(*testing.T)) { bubble.Run(t, test) }
