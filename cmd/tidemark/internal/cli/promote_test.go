package cli

import (
	"net"
	"strings"
	"testing"
	"time"

	"tidemark/raftnode"
)

// A broken resolver at the second site makes a living voter look dead. Only the cause tells the operator.
func TestAPromotionSaysWhyAMemberIsSilent(t *testing.T) {
	plan := raftnode.Promotion{
		Silent: []raftnode.Peer{{ID: "n1", Address: "n1.example:7401"}},
		Causes: map[string]error{"n1": &net.DNSError{Name: "n1.example", Err: "no such host"}},
	}
	const want = "n1 does not answer at n1.example:7401: lookup n1.example: no such host\n"
	if got := describePromotion(plan, time.Now()); !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want it to begin with %q", got, want)
	}
}
