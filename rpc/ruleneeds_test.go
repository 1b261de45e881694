package rpc_test

import (
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
)

// need is one thing that a call needs: any of the verbs, in a place.
type need struct {
	verbs tidemark.Verbs
	// place is a timeline, all timelines with a prefix that ends with "/", a user, anyScope, or "" for the cluster.
	place string
}

const anyScope = "*"

// parseNeeds returns the needs of a rule. One without verbs stands for "-".
func (r callRule) parseNeeds(t *testing.T) (needs []need) {
	t.Helper()
	if r.needs == "-" {
		return []need{{}}
	}
	for field := range strings.FieldsSeq(r.needs) {
		names, place, _ := strings.Cut(field, "@")
		verbs := must(tidemark.ParseVerbs("needs", strings.Split(names, "|")))(t)
		if place == "" && verbs&tidemark.ClusterVerbs == 0 {
			place = "conv/1"
		}
		needs = append(needs, need{verbs, strings.ReplaceAll(place, "ME", tidemark.CallerPlaceholder)})
	}
	return needs
}

func (r callRule) isMet(t *testing.T, has func(need) bool) bool {
	return !slices.ContainsFunc(r.parseNeeds(t), func(n need) bool { return !has(n) })
}

func (r callRule) readsTheTrail() bool {
	return strings.Contains(r.request, string(tidemark.AuditTrail))
}

func (n need) isPrefix() bool { return strings.HasSuffix(n.place, "/") }

// leastGrants returns the narrowest grant for each of the verbs.
func (n need) leastGrants() (grants []tidemark.Grant) {
	for verb := tidemark.Verbs(1); verb <= n.verbs; verb <<= 1 {
		switch {
		case !n.verbs.Has(verb):
		case verb&tidemark.ClusterVerbs != 0:
			grants = append(grants, tidemark.Grant{Verbs: verb})
		case n.place == anyScope:
			grants = append(grants, tidemark.Grant{Verbs: verb, Scope: "elsewhere", Exact: true})
		default:
			grants = append(grants, tidemark.Grant{Verbs: verb, Scope: n.place, Exact: !n.isPrefix()})
		}
	}
	return grants
}

// exactGrants returns each way to have what a rule needs, and nothing more.
func (r callRule) exactGrants(t *testing.T) [][]tidemark.Grant {
	ways := [][]tidemark.Grant{nil}
	for _, n := range r.parseNeeds(t) {
		var longer [][]tidemark.Grant
		for _, way := range ways {
			for _, g := range n.leastGrants() {
				longer = append(longer, append(slices.Clone(way), g))
			}
		}
		ways = longer
	}
	return ways
}

// grantsWithout returns two ways to lack only one need of a rule. The first has all other verbs everywhere, and no
// denial. The second has all verbs, and a denial on one name.
func (r callRule) grantsWithout(t *testing.T, n need) [][]tidemark.Grant {
	const all = tidemark.AllVerbs | tidemark.VerbModerate
	if n.verbs == 0 {
		return [][]tidemark.Grant{{{Verbs: all}, onUsers}}
	}
	others := []tidemark.Grant{
		{Verbs: all &^ tidemark.VerbAdmin &^ n.verbs}, {Verbs: tidemark.UserVerbs &^ n.verbs, Scope: onUsers.Scope},
	}
	for _, other := range r.parseNeeds(t) {
		if other != n && n.verbs.Has(other.verbs) {
			others = append(others, other.leastGrants()[0])
		}
	}
	denial := tidemark.Grant{Verbs: n.verbs, Deny: true, Scope: n.place, Exact: true}
	switch {
	case n.place == "" || n.place == anyScope:
		denial.Scope, denial.Exact = "", false
	case n.isPrefix() && r.method == "Changes": // it leaves out a single timeline
		denial.Exact = false
	case n.isPrefix():
		denial.Scope += "one"
	}
	if denial.Scope != "" { // the verbs below the place do not help
		below := strings.TrimSuffix(n.place, "/") + "/below"
		others = append(others, tidemark.Grant{Verbs: n.verbs, Scope: below, Exact: true})
	}
	everything := tidemark.Grant{Verbs: all}
	if n.verbs == tidemark.VerbSignOut { // an admin makes any change of access, whatever is denied
		everything.Verbs &^= tidemark.VerbAdmin
	}
	return [][]tidemark.Grant{others, {everything, onUsers, denial}}
}

// dependsOnTheMessage reports whether a need follows from the message that a call changes. A caller who may revise in a
// timeline learns whether that message exists.
func (r callRule) dependsOnTheMessage(n need) bool {
	return r.method == "Revise" && !n.verbs.Has(tidemark.VerbRevise) && strings.Contains(r.request, `"sender": "ME"`)
}

func TestExactlyWhatACallNeedsIsEnough(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startRuleCluster(t)
		c.fill()
		for _, rule := range callRules {
			for _, grants := range rule.exactGrants(t) {
				if answer := c.ask(c.callerWith(grants...), rule); answer.verdict != allowedCall {
					t.Error(answer)
				}
			}
		}
	})
}

// A refusal names the missing verb. It is the same with and without timelines, participants and the grants of
// others, so it tells nothing of them.
func TestACallerThatLacksOneThingIsRefusedAndLearnsNothing(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startRuleCluster(t)
		refusals := func(ofMessages bool) (answers []ruleAnswer) {
			for _, rule := range callRules {
				for _, n := range rule.parseNeeds(t) {
					if rule.dependsOnTheMessage(n) == ofMessages {
						answers = append(answers, c.wantRefusedWithout(rule, n)...)
					}
				}
			}
			return answers
		}
		before := refusals(false)
		if n := must(c.admin.CountTimelines(within(t), ""))(t); n != 0 {
			t.Errorf("refused calls have created %d timelines", n)
		}
		c.fill()
		c.wantSameWhenFilled(before)
		for _, answer := range refusals(true) {
			if strings.Contains(answer.text, "secret") {
				t.Error(answer)
			}
		}
	})
}

func (c *ruleCluster) wantRefusedWithout(rule callRule, n need) (answers []ruleAnswer) {
	for _, grants := range rule.grantsWithout(c.t, n) {
		answer := c.ask(c.callerWith(grants...), rule)
		named := slices.ContainsFunc(n.verbs.Names(), func(verb string) bool {
			return strings.Contains(answer.text, verb)
		})
		// On the trail, a refusal names the verb that audit would give.
		if answer.verdict != refusedCall || !named && n.verbs != 0 && !rule.readsTheTrail() {
			c.t.Errorf("%s, want a refusal that names %v", answer, n.verbs)
		}
		answers = append(answers, answer)
	}
	return answers
}

func TestCallsThatNeedNothingShowNothing(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startRuleCluster(t)
		var before []ruleAnswer
		for _, rule := range callRules {
			// A status describes the node, and a sync token has a position.
			if rule.needs == "" && !strings.HasSuffix(rule.method, "Status") && rule.method != "SyncDialogs" {
				before = append(before, c.ask(c.callerWith(), rule))
			}
		}
		c.fill()
		c.wantSameWhenFilled(before)
	})
}

// An edit needs no verb on a user's inbox that its message has listed, so callRules cannot say this.
func TestOnlyADenialInAnInboxStopsAnEdit(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startRuleCluster(t)
		c.fill()
		const request = `{"timeline": "conv/own/ME", "seq_id": 3, "sender": "ME", `
		edit := callRule{method: "Revise", request: request + `"message_id": "edit", "content": {"type": ""}}`}
		recall := callRule{method: "Revise", request: request + `"message_id": "recall", "redact": true}`}
		if answer := c.ask(c.callerWith(tidemark.Grant{Verbs: tidemark.VerbRevise}), edit); answer.err != nil {
			t.Error(answer)
		}
		denied := c.callerWith(tidemark.Grant{Verbs: tidemark.VerbAdmin},
			tidemark.Grant{Verbs: tidemark.VerbAppend, Scope: "inbox/bob", Deny: true})
		if answer := c.ask(denied, edit); answer.verdict != refusedCall {
			t.Error(answer)
		}
		if answer := c.ask(denied, recall); answer.err != nil {
			t.Error(answer)
		}
	})
}

// A refusal on a trail names no grant that would not help.
func TestARefusalOnATrailNamesWhatHelps(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		bob, denied := c.client(c.signIn("bob")), tidemark.ErrPermissionDenied
		wantRefusal(t, errorOf(bob.Read(ctx, tidemark.AuditTrail)), denied, "needs audit on the cluster")
		for _, who := range []*client.Client{bob, c.admin} {
			for _, err := range who.Recipients(ctx, tidemark.AuditTrail) {
				wantRefusal(t, err, denied, "no grant allows recipients on a trail")
			}
		}
	})
}
