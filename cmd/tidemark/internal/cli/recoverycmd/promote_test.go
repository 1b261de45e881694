package recoverycmd

import (
	"net"
	"strings"
	"testing"
	"time"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/server"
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

func TestARefusalOffersNoStartToAHalfPromotedStandby(t *testing.T) {
	for unfinished, want := range map[bool]string{false: "start the standby again", true: "tidemark rebuild"} {
		plan := raftnode.Promotion{Answering: []raftnode.Peer{{ID: "n1"}}, Unfinished: unfinished}
		if err := server.RefuseAnswering(plan); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// While the old site is silent, the half-promoted standby may be the only copy of the data.
func TestADryRunOffersToFinishAPromotion(t *testing.T) {
	for _, unfinished := range []bool{false, true} {
		var out strings.Builder
		a := &kit.App{}
		a.Out = &out
		err := promotion{dryRun: true}.approve(a, raftnode.Promotion{Unfinished: unfinished})
		if err != errDryRun || strings.Contains(out.String(), "without --dry-run") != unfinished {
			t.Errorf("unfinished %t: got %q and %v", unfinished, &out, err)
		}
	}
}
