//go:build !race

package fsm

import (
	"fmt"
	"testing"

	"tidemark"
)

func TestRefusedDrafts(t *testing.T) {
	t.Parallel()
	post := plainPost(sceneRoom, "m")
	sized := func(n int) Append { return Append{Draft: draft(sceneRoom, "m", textOfSize(n))} }
	having := func(attributes ...tidemark.Attribute) Append {
		return varied(post, func(a *Append) { a.Draft.Attributes = attributes })
	}
	listing := func(n int) Append {
		return varied(post, func(a *Append) { a.FanOut.Inboxes = numbered[tidemark.TimelineID]("inbox/", n) })
	}
	timed := func(timeline string, timer tidemark.Timer) Append {
		return varied(plainPost(timeline, "m"), func(a *Append) { a.Draft.Timer = timer })
	}
	a, b, minute := tidemark.Attribute{Key: "a"}, tidemark.Attribute{Key: "b"}, tidemark.Timer{Given: true, Seconds: 60}
	runRefusals(t, []refusalCase{
		{
			name: "a large payload", command: sized(tidemark.MaxPayloadBytes + 1), twin: sized(tidemark.MaxPayloadBytes),
			invalid: "payload", says: "limit is 262144",
		}, {
			name: "large attributes", command: having(attributesOfSize("a", 4097)...), twin: having(attributesOfSize("a", 4096)...),
			invalid: "attributes", says: "limit is 4096",
		}, {
			name: "an empty key", command: having(tidemark.Attribute{Value: "v"}), twin: having(tidemark.Attribute{Key: "a", Value: "v"}),
			invalid: "attributes", says: "empty key",
		}, {
			name: "keys out of order", command: having(b, a), twin: having(a, b),
			invalid: "attributes", says: "rising order",
		}, {
			name: "a key twice", command: having(a, a), twin: having(a, b),
			invalid: "attributes", says: "unique",
		}, {
			name: "a key that is no UTF-8", command: having(tidemark.Attribute{Key: "\xff"}), twin: having(a),
			invalid: "attributes", says: "UTF-8",
		}, {
			name: "a value that is no UTF-8", command: having(tidemark.Attribute{Key: "a", Value: "\xff"}), twin: having(a),
			invalid: "attributes", says: "UTF-8",
		}, {
			name: "too many inboxes", command: listing(1001), twin: listing(1000),
			invalid: "fan_out.inboxes", says: "limit is 1000",
		}, {
			name: "a fan-out to itself", command: deliveredTo(sceneRoom, post), twin: deliveredTo("inbox/walt", post),
			invalid: "fan_out.inboxes", says: "the timeline itself",
		}, {
			name: "a timer before its level", level: LevelTerms - 1, command: timed(sceneRoom, minute), once: RaiseLevel{LevelTerms},
			kind: tidemark.ErrUpgradeIncomplete, says: "timers need",
		}, {
			name: "a timer outside a conversation", command: timed("inbox/walt", minute), twin: timed(sceneRoom, minute),
			invalid: "timer_seconds", says: "for conversations",
		}, {
			name:    "an expiry that has come",
			command: timed(sceneRoom, tidemark.Timer{At: sceneTime}), twin: timed(sceneRoom, tidemark.Timer{At: sceneTime + 1}),
			kind: tidemark.ErrRedacted, says: "has passed",
		},
	})
}

func TestRefusedAppends(t *testing.T) {
	t.Parallel()
	expecting := func(last tidemark.SeqID, a Append) Append {
		a.Expected = &last
		return a
	}
	// guess takes an id for another message.
	guess := func(user, id string, change func(*tidemark.Draft)) Append {
		a := postBy(user, id)
		change(&a.Draft)
		return a
	}
	otherText := func(d *tidemark.Draft) { d.Payload = []byte("other") }
	otherTime := func(d *tidemark.Draft) { d.ClientTime++ }
	otherType := func(d *tidemark.Draft) { d.Type = "other" }
	otherAttributes := func(d *tidemark.Draft) { d.Attributes = attributesOfSize("a", 2) }
	const conflict = "message id is taken by other content"
	runRefusals(t, []refusalCase{
		{
			name: "no participant", in: inGroup, command: postBy("otto", "new"), once: roomJoin("otto", tidemark.Writer),
			kind: tidemark.ErrPermissionDenied, says: "is no participant", alsoIn: withoutRoom,
			alike: []encoder{
				postBy("otto", "m1"), expecting(3, postBy("otto", "new")), postBy("otto", "new", "react/1/x"),
				postBy("otto", "new", "react/9/x"), postBy("otto", "new", "thread/9"),
			},
		}, {
			name: "no participant, in a batch", in: inGroup,
			command: postsOf(plainPost("other", "m"), postBy("otto", "new")), once: roomJoin("otto", tidemark.Writer),
			kind: tidemark.ErrPermissionDenied, says: "items[1]: ", alsoIn: withoutRoom,
		}, {
			name: "a former participant", in: inGroup.then(roomRemoval("walt")),
			command: postBy("walt#phone", "new"), once: roomJoin("walt", tidemark.Writer),
			kind: tidemark.ErrPermissionDenied, says: "is no participant", alsoIn: []scene{{}},
			alike: []encoder{postBy("walt#phone", "m4")},
		}, {
			name: "a reader", in: inGroup, command: postBy("rita", "new"), once: roomJoin("rita", tidemark.Writer),
			kind: tidemark.ErrPermissionDenied, says: "has the role reader",
		}, {
			name: "the id of a hidden message", in: inGroup, command: postBy("lars", "m1"), twin: postBy("lars", "new"),
			kind: tidemark.ErrMessageIDConflict, says: conflict, hides: "1",
			alike: []encoder{postBy("lars", "m2"), guess("lars", "m1", otherTime), guess("lars", "m1", otherText)},
		}, {
			name: "the id of a hidden message, in a batch", in: inGroup,
			command: postsOf(postBy("lars", "m2")), twin: postsOf(postBy("lars", "new")),
			kind: tidemark.ErrMessageIDConflict, says: conflict, hides: "2",
			alike: []encoder{postsOf(postBy("lars", "m1")), postsOf(guess("lars", "m2", otherTime))},
		}, {
			name: "the id of an own message from before a second join", in: inGroup.then(roomRemoval("walt"), roomJoin("walt", 0)),
			command: guess("walt", "m2", otherText), twin: guess("walt", "new", otherText),
			kind: tidemark.ErrMessageIDConflict, says: conflict, hides: "2", alike: []encoder{postBy("walt", "m1")},
		}, {
			// It is the first message that lars may see. Whether he has guessed its content stays open all the same.
			name: "the id of another sender's message", in: inGroup, command: postBy("lars", "m3"), twin: postBy("lars", "new"),
			kind: tidemark.ErrMessageIDConflict, says: "message 3 differs in sender",
			alike: []encoder{guess("lars", "m3", otherText), guess("lars", "m3", otherType), guess("lars", "m3", otherAttributes)},
		}, {
			name: "a retry with another payload", in: inGroup, command: guess("walt", "m3", otherText), twin: postBy("walt", "m3"), idle: true,
			kind: tidemark.ErrMessageIDConflict, says: "message 3 differs in payload",
		}, {
			name: "a retry with another type", in: inGroup, command: guess("walt", "m3", otherType), twin: postBy("walt", "m3"), idle: true,
			kind: tidemark.ErrMessageIDConflict, says: "message 3 differs in type",
		}, {
			name: "a retry with other attributes", in: inGroup, command: guess("walt", "m3", otherAttributes), twin: postBy("walt", "m3"), idle: true,
			kind: tidemark.ErrMessageIDConflict, says: "message 3 differs in attributes",
		}, {
			name: "a retry with another time", in: inGroup, command: guess("walt", "m3", otherTime), twin: postBy("walt", "m3"), idle: true,
			kind: tidemark.ErrMessageIDConflict, says: "message 3 differs in client_time",
		}, {
			name: "the id of a redacted message", in: inGroup.then(redactionBy("walt", "r", 3)),
			command: guess("walt", "m3", otherTime), twin: guess("walt", "m3", otherText), idle: true,
			kind: tidemark.ErrMessageIDConflict, says: "message 3 differs in client_time",
			alike: []encoder{guess("walt", "m3", func(d *tidemark.Draft) { otherTime(d); otherText(d) })},
		}, {
			name: "the id of a revision of a hidden message", in: inGroup.then(editBy("hugo", "r", 1)),
			command: postBy("lars", "r"), twin: postBy("lars", "new"),
			kind: tidemark.ErrMessageIDConflict, says: "that of message 5", alsoIn: []scene{inGroup.then(redactionBy("walt", "r", 2))},
		}, {
			name: "the id of an earlier item", in: inGroup,
			command: postsOf(postBy("walt", "a"), postBy("lars", "a")), twin: postsOf(postBy("walt", "a"), postBy("lars", "b")),
			kind: tidemark.ErrMessageIDConflict, says: "items[1]: " + conflict + ": that of an earlier item",
		}, {
			name: "an earlier last SeqID", in: inGroup, command: expecting(3, postBy("walt", "new")), twin: expecting(4, postBy("walt", "new")),
			kind: tidemark.ErrSequenceConflict, says: "is 3, but the last sequence id is 4",
		}, {
			name: "a later last SeqID", in: inGroup, command: expecting(5, postBy("walt", "new")), once: postBy("mona", "m5"),
			kind: tidemark.ErrSequenceConflict, says: "is 5, but the last sequence id is 4",
		}, {
			name: "the last SeqID from before an earlier item", in: inGroup,
			command: postsOf(postBy("walt", "a"), expecting(4, postBy("walt", "b"))),
			twin:    postsOf(postBy("walt", "a"), expecting(5, postBy("walt", "b"))),
			kind:    tidemark.ErrSequenceConflict, says: "items[1]: expected_last_seq_id is 4",
		}, {
			name: "the id of another act", in: scene{Act{ID: "a", Who: "mona", Outcome: Done}},
			command: Act{ID: "a", Who: "walt", Outcome: Done}, twin: Act{ID: "b", Who: "walt", Outcome: Done},
			kind: tidemark.ErrMessageIDConflict, says: "differs in sender",
		},
	})
}

func TestRefusedTagsAndReactions(t *testing.T) {
	t.Parallel()
	readersReact := roomChange(tidemark.ParticipantChange{ReadersReact: new(true)})
	limited := func(limits tidemark.ReactionLimits) scene {
		return inGroup.then(roomChange(tidemark.ParticipantChange{ReactionLimits: &limits}))
	}
	// react gives the key as the id, too.
	react := func(user string, seq int, key string) Append {
		return postBy(user, key, fmt.Sprintf("react/%d/%s", seq, key))
	}
	withKeys := func(n int) scene {
		return inGroup.then(repeated(n, func(i int) encoder { return react("walt", 3, fmt.Sprint(i)) })...)
	}
	ritas := func(kind, payload string) Append {
		return varied(react("rita", 3, "x"), func(a *Append) { a.Draft.Type, a.Draft.Payload = kind, []byte(payload) })
	}
	runRefusals(t, []refusalCase{
		{
			name: "a malformed tag", in: inGroup, command: postBy("walt", "new", "thread/01"), twin: postBy("walt", "new", "thread/1"),
			invalid: "tags", says: "a thread's tag is",
		}, {
			name: "a reply to itself", in: inGroup, command: postBy("walt", "new", "thread/5"), twin: postBy("walt", "new", "thread/4"),
			invalid: "tags", says: "no earlier message",
		}, {
			name: "a writer mentions all", in: inGroup.then(roomChange(tidemark.ParticipantChange{ModeratorsMentionAll: new(true)})),
			command: postBy("walt", "new", "@all"), twin: postBy("mona", "new", "@all"),
			kind: tidemark.ErrPermissionDenied, says: "only moderators",
		}, {
			name: "a reader reacts", in: inGroup, command: react("rita", 3, "x"), once: readersReact,
			kind: tidemark.ErrPermissionDenied, says: "has the role reader",
		}, {
			name: "a reader posts where readers react", in: inGroup.then(readersReact),
			command: silently(varied(postBy("rita", "x"), func(a *Append) { a.Draft.Payload = nil })), twin: react("rita", 3, "x"),
			kind: tidemark.ErrPermissionDenied, says: "has the role reader",
		}, {
			name: "no participant reacts where readers react", in: inGroup.then(readersReact),
			command: react("otto", 3, "x"), twin: react("rita", 3, "x"),
			kind: tidemark.ErrPermissionDenied, says: "is no participant", alsoIn: withoutRoom,
		}, {
			name: "a reader's reaction with a payload", in: inGroup.then(readersReact), command: ritas("", "x"), twin: ritas("", ""),
			kind: tidemark.ErrPermissionDenied, says: "a reader's reaction",
		}, {
			name: "a reader's reaction with a long type", in: inGroup.then(readersReact),
			command: ritas(textOfSize(65), ""), twin: ritas(textOfSize(64), ""),
			kind: tidemark.ErrPermissionDenied, says: "a reader's reaction",
		}, {
			name: "a reaction that is not silent", in: inGroup,
			command: varied(react("walt", 3, "x"), func(a *Append) { a.Draft.Attributes = a.Draft.Attributes[1:] }),
			twin:    react("walt", 3, "x"), invalid: "tags", says: tidemark.SilentAttribute,
		}, {
			name: "a reaction to a hidden message", in: inGroup, command: react("lars", 2, "x"), once: roomHistory("lars", 2),
			kind: tidemark.ErrMessageNotFound, says: "no message 2",
			alsoIn: []scene{
				{roomJoin("lars", 0)}, inGroup.then(redactionBy("walt", "r", 2)),
				{roomJoin("walt", 0), postBy("walt", "m1"), react("walt", 1, "y"), roomJoin("lars", 0)},
			},
		}, {
			name: "a reaction to a trimmed message", in: inGroup.then(Trim{sceneRoom, 3}),
			command: react("walt", 2, "x"), twin: react("walt", 3, "x"), kind: tidemark.ErrMessageNotFound, says: "no message 2",
		}, {
			name: "a reaction to itself", in: inGroup, command: react("walt", 5, "x"), twin: react("walt", 4, "x"),
			kind: tidemark.ErrMessageNotFound, says: "no message 5",
		}, {
			name: "a reaction to a reaction", in: withKeys(1), command: react("walt", 5, "x"), twin: react("walt", 4, "x"),
			invalid: "tags", says: "is a reaction or a revision entry",
		}, {
			name: "a reaction to an earlier item's reaction", in: inGroup,
			command: postsOf(react("walt", 3, "x"), react("walt", 5, "y")), twin: postsOf(postBy("walt", "x"), react("walt", 5, "y")),
			invalid: "items[1].tags", says: "is a reaction or a revision entry",
		}, {
			name: "a reaction to a redacted message", in: inGroup.then(redactionBy("walt", "r", 3)),
			command: react("walt", 3, "x"), twin: react("walt", 2, "x"), kind: tidemark.ErrRedacted, says: "takes no reactions",
		}, {
			name: "one key too many", in: withKeys(32), command: react("lars", 3, "x"), twin: postBy("lars", "x", "react/3/0"),
			invalid: "tags", says: "33 distinct reactions",
		}, {
			name: "one key too many with an earlier item", in: withKeys(31),
			command: postsOf(react("lars", 3, "x"), react("mona", 3, "y")),
			twin:    postsOf(react("lars", 3, "x"), postBy("mona", "y", "react/3/x")),
			invalid: "items[1].tags", says: "33 distinct reactions",
		}, {
			name: "a key that the conversation lacks", in: limited(tidemark.ReactionLimits{Keys: "x"}),
			command: react("walt", 3, "y"), twin: react("walt", 3, "x"), invalid: "tags", says: "allows only",
		}, {
			name: "a second reaction of one user", in: limited(tidemark.ReactionLimits{PerUser: 1}).then(react("walt#phone", 3, "x")),
			command: react("walt", 3, "y"), once: postBy("walt", "back", "unreact/3/x"), invalid: "tags", says: "take one back",
		}, {
			name: "a second reaction with an earlier item", in: limited(tidemark.ReactionLimits{PerUser: 1}),
			command: postsOf(react("walt", 3, "x"), react("walt", 3, "y")), twin: postsOf(react("lars", 3, "x"), react("walt", 3, "y")),
			invalid: "items[1].tags", says: "take one back",
		},
	})
}
