package rpc_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/auth/authn"
	"tidemark/rpc"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// The conversations of callRules in which a caller may take part.
var ruleConversations = []string{"conv/1", "conv/2", "conv/own/" + tidemark.CallerPlaceholder}

func forParticipants(verbs tidemark.Verbs) tidemark.Grant {
	return tidemark.Grant{Verbs: verbs, Scope: "conv/", Participants: true}
}

// ruleParticipant is a caller whose only grant is one for participants.
type ruleParticipant struct {
	verbs tidemark.Verbs
	role  tidemark.ParticipantRole
	in    []string
}

// joinAs makes a caller a participant who sees the whole history.
func (c *ruleCluster) joinAs(caller *ruleCaller, role tidemark.ParticipantRole, conversations ...string) {
	c.fillOwn(caller)
	for _, id := range conversations {
		c.do("SetParticipants", fmt.Sprintf(`{"timeline": %q, "add": [{"user": %q, "role": %d, "first_seq_id": 1}]}`,
			strings.ReplaceAll(id, tidemark.CallerPlaceholder, caller.name), caller.name, role))
	}
}

// may reports whether the participant may make a call.
func (p ruleParticipant) may(t *testing.T, rule callRule) bool {
	verbs := p.verbs & p.role.Verbs()
	switch {
	case rule.request == takedown && p.role == tidemark.Moderator && verbs.Has(tidemark.VerbRevise):
		verbs |= tidemark.VerbModerate
	case strings.Contains(rule.request, `"inboxes"`), rule.method == "Revise" && strings.Contains(rule.needs, "append@"):
		return false // a participant writes to no listed timeline
	case rule.method == "DeleteCursors": // a user may drop what is left of its own
		return rule.isMet(t, func(n need) bool { return p.verbs&n.verbs != 0 })
	}
	return rule.isMet(t, func(n need) bool { return verbs&n.verbs != 0 && slices.Contains(p.in, n.place) })
}

// Every call is made by participants of each role, with each verb alone, with all but each one, and in all
// conversations but each one.
func TestAParticipantNeedsTheVerbTheRoleAndTheParticipation(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		const all = tidemark.ParticipantVerbs
		participants := []ruleParticipant{
			{all, tidemark.Reader, ruleConversations},
			{all, tidemark.Writer, ruleConversations},
			{all, tidemark.Moderator, ruleConversations},
		}
		for _, g := range (need{verbs: all}).leastGrants() {
			participants = append(participants, ruleParticipant{g.Verbs, tidemark.Writer, ruleConversations},
				ruleParticipant{all &^ g.Verbs, tidemark.Moderator, ruleConversations})
		}
		for i := range ruleConversations {
			others := slices.Delete(slices.Clone(ruleConversations), i, i+1)
			participants = append(participants, ruleParticipant{all, tidemark.Moderator, others})
		}
		c := startRuleCluster(t)
		c.fill()
		for _, p := range participants {
			caller := c.newCaller(forParticipants(p.verbs))
			c.joinAs(caller, p.role, p.in...)
			for _, rule := range callRules {
				answer, want := c.ask(caller, rule), verdictIf(p.may(t, rule))
				if answer.verdict != want || want == refusedCall && strings.Contains(answer.text, "secret") {
					t.Errorf("%v in %v: %s, want %s", p.role, p.in, answer, want)
				}
			}
		}
	})
}

// The store or the state machine refuses this caller, and both know what exists.
func TestACallerThatLacksOnlyTheParticipationLearnsNothing(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startRuleCluster(t)
		outsider := ruleParticipant{verbs: tidemark.ParticipantVerbs}
		caller := c.callerWith(forParticipants(outsider.verbs))
		var before []ruleAnswer
		for _, rule := range callRules {
			if rule.needs == "" {
				continue
			}
			answer := c.ask(caller, rule)
			if want := verdictIf(outsider.may(t, rule)); answer.verdict != want {
				t.Errorf("%s, want %s", answer, want)
			}
			before = append(before, answer)
		}
		c.fill()
		c.wantSameWhenFilled(before)

		c.joinAs(caller, tidemark.Moderator, "conv/1")
		c.do("SetParticipants", `{"timeline": "conv/1", "remove": ["`+caller.name+`"]}`)
		c.wantSameWhenFilled(before)
	})
}

// A participant cannot see the messages from before its join, even if they have its name.
func TestARefusedEditTellsNothingOfAHiddenMessage(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		c.say("conv/1", "ann", "hidden", client.FanOutTo("report/1"))
		c.join("conv/1", "ann")
		c.say("conv/1", "ann", "shown", client.FanOutTo("report/1"))
		ann := c.asUser("ann")
		edit := func(seq tidemark.SeqID) error {
			return errorOf(ann.Revise(ctx, "conv/1", seq, saying("edited"), client.RevisedBy("ann")))
		}
		wantError(t, "a hidden message", edit(1), tidemark.ErrMessageNotFound)
		wantError(t, "a missing message", edit(9), tidemark.ErrMessageNotFound)
		wantRefusal(t, edit(2), tidemark.ErrPermissionDenied, "report/1")
		c.wantTexts("conv/1", "hidden shown")
	})
}

// The audit trail and the metrics report this count. Only the state machine refuses this edit.
func TestAParticipantsEditOfAnotherSendersMessageCountsAsOneRefusal(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		var auth *authn.Authenticator
		c := startSecureWith(t, 1, rpctest.Options{Server: func(_ string, o *rpc.Options) { auth = o.Auth }})
		ann := c.client(c.signIn("ann", forParticipants(tidemark.ParticipantVerbs)))
		c.join("conv/1", "ann", "bob")
		c.say("conv/1", "bob", "text")
		_, err := ann.Revise(within(t), "conv/1", 1, saying("edited"), client.RevisedBy("ann"))
		wantError(t, "the edit", err, tidemark.ErrPermissionDenied)
		if got := auth.Refusals.Tallies()[authn.Denied]; got.Count != 1 {
			t.Errorf("the refusals are %+v, want one", got)
		}
	})
}

// An error of the archive would tell that the message exists.
func TestAnOutsidersEditTellsNothingWhileTheArchiveFails(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startOperatedArchive(t, 1)
		ann := c.client(c.signIn("ann", forParticipants(tidemark.ParticipantVerbs)))
		bob := c.client(c.signIn("bob", forParticipants(tidemark.ParticipantVerbs)))
		change := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob", First: 1}}}
		must(c.admin.SetParticipants(within(t), "conv/00", change))(t)
		c.bucket.Set(buckettest.Fail, buckettest.Get)
		_, archived := ann.Revise(within(t), "conv/00", 1, saying("edited"), client.RevisedBy("ann"))
		_, missing := ann.Revise(within(t), "conv/00", 9, saying("edited"), client.RevisedBy("ann"))
		if !errors.Is(archived, tidemark.ErrPermissionDenied) || !proto.Equal(sentStatus(archived), sentStatus(missing)) {
			t.Errorf("an archived message gives %v, and a missing one %v", archived, missing)
		}
		_, err := bob.Revise(within(t), "conv/00", 1, saying("edited"), client.RevisedBy("bob"))
		wantError(t, "the edit of a participant", err, tidemark.ErrArchiveUnavailable)
	})
}

// sentStatus returns what a node has sent for an error of the SDK. The error's own text also names that node, and two
// calls may reach different ones.
func sentStatus(err error) proto.Message {
	var sent interface{ GRPCStatus() *status.Status }
	if !errors.As(err, &sent) {
		return nil
	}
	return sent.GRPCStatus().Proto()
}
