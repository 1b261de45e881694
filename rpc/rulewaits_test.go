package rpc_test

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"tidemark"
	"tidemark/internal/auth/authn"
	"tidemark/rpc"
	"tidemark/rpc/service"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// readsWithoutAChoice always wait, although their requests have no consistency.
var readsWithoutAChoice = []string{
	"Explain", "FindUser", "GetUserErasure", "ListUserErasures", "VerifyArchive", "Backup", "Can",
	"GetPresence", "Attach",
}

// writesThatWait are judged when they arrive, as every write is.
var writesThatWait = []string{"Revise", "ThawArchive", "GiveUpRun"}

// interruptedNode runs a function while a call waits for the log.
type interruptedNode struct {
	service.Node
	meanwhile *atomic.Pointer[func()]
}

func (n interruptedNode) WaitApplied(ctx context.Context, index uint64) error {
	if authn.CallerOf(ctx) != nil {
		if meanwhile := n.meanwhile.Swap(nil); meanwhile != nil {
			(*meanwhile)()
		}
	}
	return n.Node.WaitApplied(ctx, index)
}

// waitingCluster is a ruleCluster whose calls can be interrupted.
type waitingCluster struct {
	*ruleCluster
	meanwhile atomic.Pointer[func()]
}

func startWaitingCluster(t *testing.T) *waitingCluster {
	c := &waitingCluster{}
	c.ruleCluster = startRuleClusterWith(t, 1, rpctest.Options{
		Server: func(_ string, o *rpc.Options) { o.Node = interruptedNode{o.Node, &c.meanwhile} },
	})
	c.fill()
	c.fillParts()
	return c
}

// reads returns all rules but those of writesThatWait. A rule for the whole answer has no part. A request that has a
// consistency is there once for each kind that waits.
func (c *waitingCluster) reads() (reads []partRule) {
	rules := slices.Clone(partRules)
	for _, rule := range callRules {
		rules = append(rules, partRule{callRule: rule})
	}
	for _, rule := range rules {
		switch {
		case slices.Contains(writesThatWait, rule.method) || rule.needs == "-":
		case !c.hasConsistency(rule):
			reads = append(reads, rule)
		default:
			for _, level := range []string{`"linearizable": {}`, `"session": {"position": "SEEN"}`} {
				read := rule
				read.request = strings.Replace(`{"consistency": {`+level+`}, `+rule.request[1:], ", }", "}", 1)
				reads = append(reads, read)
			}
		}
	}
	return reads
}

func (c *waitingCluster) hasConsistency(rule partRule) bool {
	return c.methods[rule.method].Input().Fields().ByName("consistency") != nil
}

// wantNothingAfter makes a call that is allowed, and withdraws its right while it waits. It reports whether the call
// has waited.
func (c *waitingCluster) wantNothingAfter(caller *ruleCaller, rule partRule, withdraw func() error) (waited bool) {
	c.t.Helper()
	synctest.Wait() // the stream of an earlier call may still run
	c.meanwhile.Store(new(func() {
		if err := withdraw(); err != nil {
			c.t.Error(err)
		}
	}))
	answer := c.ask(caller, rule.callRule)
	waited = c.meanwhile.Swap(nil) == nil
	switch {
	case !waited:
		if c.hasConsistency(rule) || slices.Contains(readsWithoutAChoice, rule.method) {
			c.t.Errorf("%s, and has not waited", answer)
		}
	case rule.part != "":
		if rule.shows(answer) {
			c.t.Errorf("%s, with %s", answer, rule.part)
		}
	case strings.Contains(rule.request, `"ack`): // the acknowledgement came first, so the call cannot be refused
		if reason(answer.err) != "OUTCOME_UNKNOWN" || strings.Contains(answer.text, "secret") {
			c.t.Errorf("%s, want an unknown outcome", answer)
		}
	case answer.verdict != refusedCall || strings.Contains(answer.text, "secret"):
		c.t.Errorf("%s, want a refusal", answer)
	}
	return waited
}

// A read shows what its node has applied at the end of the wait, so it must obey the grants of that moment.
func TestAGrantThatIsWithdrawnDuringAWaitDoesNotServe(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startWaitingCluster(t)
		for _, rule := range c.reads() {
			grants := rule.exactGrants(t)[0]
			for _, g := range grants {
				if g.Verbs == tidemark.VerbAck { // it is used before the wait
					continue
				}
				caller := c.callerWith(grants...)
				if rule.part != "" {
					c.joinForParts(caller, rule)
				}
				g.Subject = tidemark.Subject(caller.name)
				revoke := func() error { return errorOf(c.admin.Access().Revoke(within(t), g)) }
				if c.wantNothingAfter(caller, rule, revoke) {
					c.grant(g)
				}
			}
		}
	})
}

func TestAParticipationThatEndsDuringAWaitDoesNotServe(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startWaitingCluster(t)
		p := ruleParticipant{tidemark.ParticipantVerbs, tidemark.Writer, ruleConversations}
		caller := c.callerWith(forParticipants(p.verbs))
		c.joinAs(caller, p.role, p.in...)
		remove := func() error {
			change := tidemark.ParticipantChange{Remove: []tidemark.Principal{tidemark.Principal(caller.name)}}
			return errorOf(c.admin.SetParticipants(within(t), "conv/1", change))
		}
		for _, rule := range c.reads() {
			if strings.HasPrefix(rule.needs, "read") && p.may(t, rule.callRule) {
				c.wantNothingAfter(caller, rule, remove)
				c.joinAs(caller, p.role, "conv/1")
			}
		}
	})
}

func TestAGatewayThatLosesOneVerbIsDetached(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startRuleCluster(t)
		grants := need{tidemark.VerbAppend | tidemark.VerbAppendAs, tidemark.PresencePrefix}.leastGrants()
		for _, lost := range grants {
			gateway := c.newCaller(grants...)
			stream := must(pb.NewSessionServiceClient(gateway.conn).Attach(within(t)))(t)
			must(0, stream.Send(&pb.AttachRequest{Gateway: "g", MaxDevices: 1, Instance: 1}))(t)
			must(stream.Recv())(t)
			lost.Subject = tidemark.Subject(gateway.name)
			must(c.admin.Access().Revoke(within(t), lost))(t)
			var err error
			for err == nil {
				_, err = stream.Recv()
			}
			if reason(err) != refusedCall {
				t.Errorf("without %v, the stream ends with %v", lost.Verbs, err)
			}
		}
	})
}
