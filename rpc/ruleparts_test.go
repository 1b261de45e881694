package rpc_test

import (
	"strings"
	"testing"

	"tidemark/testbed/bubble"
)

// partRule is a callRule for a part of an answer. The call itself may need less, and then leaves the part out.
type partRule struct {
	callRule
	// part is a text that only this part of the answer has.
	part string
}

var partRules = []partRule{
	{callRule{"ListTimelines", `{}`, "read"}, "conv/1"},
	{callRule{"ListTimelines", `{"without_content": true}`, "read|inspect"}, "conv/1"},
	{callRule{"ListPolicies", `{}`, "policy@conv/secret/"}, "conv/secret/"},
	{callRule{"Sync", `{"reader": "ME"}`, "read"}, "conv/1"},
	{callRule{"Sync", `{"reader": "bob"}`, "read ack-any"}, `"conv/1"`},
	{callRule{"ListCursors", `{"reader": "ME"}`, "read"}, "conv/1"},
	{callRule{"ListCursors", `{"reader": "bob"}`, "read ack-any"}, "conv/1"},
	{callRule{"ListCursors", `{"reader": "bob", "order": "CURSOR_ORDER_ACTIVITY"}`, "read ack-any"}, "conv/1"},
	{callRule{"ListCursors", `{"reader": "bob", "timelines": ["conv/1"], "with_previews": true}`, "read ack-any"},
		"secret"},
	{callRule{"ListDialogs", `{"user": "ME"}`, "read"}, "conv/1"},
	{callRule{"ListDialogs", `{"user": "bob"}`, "read ack-any"}, "conv/1"},
	{callRule{"SyncDialogs", `{"user": "ME"}`, "read"}, "conv/1"},
	{callRule{"SyncDialogs", `{"user": "bob"}`, "read ack-any"}, "conv/1"},
	{callRule{"GetUnread", `{"users": [{"user": "ME", "timelines": ["conv/1"]}]}`, "read"}, "lastSeqId"},
	{callRule{"GetUnread", `{"users": [{"user": "bob", "timelines": ["conv/1"]}]}`, "read ack-any"}, "lastSeqId"},
	{callRule{"ListThreads", `{"user": "bob"}`, "read ack-any"}, "conv/1"},
	{callRule{"ListParticipants", `{"user": "ME"}`, "read|inspect|recipients"}, "conv/1"},
	{callRule{"ListParticipants", `{"user": "bob"}`, "recipients|inspect@* read|inspect|recipients"}, "conv/1"},
	{callRule{"SetParticipants", `{"timeline": "conv/group", "remove": ["ME"]}`, "recipients@conv/group"}, "count"},
	{callRule{"Explain", `{"timeline": "conv/1", "seq_id": 1}`, "read read@inbox/bob"}, `"inbox":"inbox/bob"`},
	{callRule{"Explain", `{"timeline": "conv/1", "seq_id": 1, "without_content": true}`,
		"read|inspect read|inspect@inbox/bob"}, `"inbox":"inbox/bob"`},
	{callRule{"Changes", `{"prefix": "conv/", "with_inboxes": true}`, "changes@conv/ read@inbox/bob"}, "inbox/bob"},
	{callRule{"Changes", `{"prefix": "conv/", "with_dialogs": true}`, "changes@conv/ read"},
		`"timeline":"conv/1","dialog"`},
	{callRule{"GetPresence", `{"users": ["bob"]}`, "read@presence/bob"}, "bob"},
	{callRule{"Can", `{"timeline": "conv/1"}`, "trim"}, "trim"},
	{callRule{"Status", `{}`, "backup|audit|member|admin"}, "secret-key"},
}

// fillParts adds what only partRules ask for.
func (c *ruleCluster) fillParts() {
	c.do("SetParticipants", `{"timeline": "conv/1", "collapsed_threads": true}`)
	c.do("UpdateDialogs", `{"user": "bob", "updates": [{"timeline": "conv/1", "follow_threads": [1], "pinned": true}]}`)
	c.do("Append", `{"timeline": "conv/1", "message_id": "reply", "sender": "secret-member",
		"attributes": {"tidemark.tags": "thread/1"}}`)
}

// joinForParts gives a caller a dialog, a cursor and an unread message in conv/1, if the rule asks for its own. That
// allows nothing without a grant for participants.
func (c *ruleCluster) joinForParts(caller *ruleCaller, rule partRule) {
	if strings.Contains(rule.request, "ME") {
		c.do("SetParticipants", `{"timeline": "conv/1", "add": [{"user": "`+caller.name+`", "first_seq_id": 1}]}`)
	}
}

// shows reports whether an answer has the part. protojson adds spaces at random.
func (r partRule) shows(answer ruleAnswer) bool {
	return answer.err == nil && strings.Contains(strings.ReplaceAll(answer.text, " ", ""), r.part)
}

func TestEachPartOfAnAnswerHasItsRule(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startRuleCluster(t)
		c.fill()
		c.fillParts()
		for _, rule := range partRules {
			check := func(caller *ruleCaller, want bool) {
				c.joinForParts(caller, rule)
				answer := c.ask(caller, rule.callRule)
				if rule.shows(answer) != want || answer.err != nil && answer.verdict != refusedCall {
					t.Errorf("%s\nwant %s in it: %t", answer, rule.part, want)
				}
			}
			for _, grants := range rule.exactGrants(t) {
				check(c.callerWith(grants...), true)
			}
			for _, n := range rule.parseNeeds(t) {
				for _, grants := range rule.grantsWithout(t, n) {
					check(c.callerWith(grants...), false)
				}
			}
		}
	})
}
