//go:build !race

package fsm

import (
	"testing"

	"tidemark"
)

func TestRefusedParticipants(t *testing.T) {
	t.Parallel()
	type change = tidemark.ParticipantChange
	join := roomJoin("otto", 0)
	joinIn := func(id tidemark.TimelineID) SetParticipants {
		return varied(join, func(c *SetParticipants) { c.Timeline = id })
	}
	telling := func(a Append) SetParticipants { return varied(join, func(c *SetParticipants) { c.Message = &a }) }
	removing := func(n int) SetParticipants {
		return varied(join, func(c *SetParticipants) { c.Change.Remove = numbered[tidemark.Principal]("u", n) })
	}
	expecting := func(version uint64) SetParticipants {
		return varied(join, func(c *SetParticipants) { c.Change.ExpectedVersion = &version })
	}
	limiting := func(l tidemark.ReactionLimits) SetParticipants { return roomChange(change{ReactionLimits: &l}) }
	runRefusals(t, []refusalCase{
		{
			name: "an inbox", command: joinIn("inbox/x"), twin: joinIn("inbox"), invalid: "timeline", says: "must not be an inbox",
		}, {
			name: "a timeline of the cluster", command: joinIn(tidemark.AuditTrail), twin: joinIn("audit"),
			invalid: "timeline", says: "belong to the cluster",
		}, {
			name: "an unknown role", command: roomJoin("otto", tidemark.Moderator+1), twin: roomJoin("otto", tidemark.Moderator),
			invalid: "add", says: "unknown role",
		}, {
			name: "too many users", command: removing(1000), twin: removing(999), invalid: "add", says: "limit is 1000",
		}, {
			name: "a device", command: roomJoin("otto#phone", 0), twin: join, invalid: "user", says: `no "#"`,
		}, {
			name: "a user with a slash", command: roomJoin("otto/phone", 0), twin: join, invalid: "user", says: `no "/"`,
		}, {
			name:    "a user twice",
			command: roomChange(change{Add: joinsOf("otto"), Remove: []tidemark.Principal{"otto"}}), twin: removing(1),
			invalid: "user", says: "named once",
		}, {
			name: "a first message beyond the next", in: inGroup, command: roomHistory("otto", 6), twin: roomHistory("otto", 5),
			invalid: "add[0].first_seq_id", says: "next sequence id 5",
		}, {
			name: "another version", in: inGroup, command: expecting(1), twin: expecting(2),
			kind: tidemark.ErrRecipientsConflict, says: "is 1, but the version is 2",
		}, {
			name: "a message for another timeline", command: telling(plainPost("other", "m")), twin: telling(plainPost(sceneRoom, "m")),
			invalid: "message", says: "the timeline of the change",
		}, {
			name: "a message that moves a cursor", in: inGroup,
			command: telling(varied(postBy("walt", "new"), func(a *Append) { a.AdvanceSender = true })), twin: telling(postBy("walt", "new")),
			invalid: "message", says: "move no cursor",
		}, {
			name: "a message without an id", command: telling(plainPost(sceneRoom, "")), twin: telling(plainPost(sceneRoom, "m")),
			invalid: "message_id", says: "must not be empty",
		}, {
			name: "a message by the user who joins", in: inGroup, command: telling(postBy("otto", "new")), twin: telling(postBy("walt", "new")),
			kind: tidemark.ErrPermissionDenied, says: "is no participant", alsoIn: withoutRoom,
		}, {
			name: "a message with the id of a hidden one", in: inGroup, command: telling(postBy("lars", "m2")), twin: telling(postBy("lars", "new")),
			kind: tidemark.ErrMessageIDConflict, hides: "2", alike: []encoder{telling(postBy("lars", "m1"))},
		}, {
			name: "always a fan-out, and none", in: inGroup.then(roomChange(change{FanOut: new(false)})),
			command: roomChange(change{AlwaysFanOut: new(true)}), once: roomChange(change{FanOut: new(true), AlwaysFanOut: new(false)}),
			invalid: "always_fan_out", says: "needs fan_out",
		}, {
			name: "a third user in a direct conversation", in: inDirect, command: join, once: roomRemoval("mona"),
			invalid: "direct", says: "there would be 3",
		}, {
			name:    "a channel that is too large for a group",
			in:      inGroup.then(roomChange(change{FanOut: new(false), ChannelAbove: new(uint64(4))})),
			command: roomChange(change{FanOut: new(true)}), once: roomRemoval("hugo"), invalid: "fan_out", says: "channel_above is 4",
		}, {
			name:    "a channel above the limit of a group",
			command: roomChange(change{ChannelAbove: new(uint64(10_001))}), twin: roomChange(change{ChannelAbove: new(uint64(10_000))}),
			invalid: "channel_above", says: "limit is 10000",
		}, {
			name:    "too many reactions for each user",
			command: limiting(tidemark.ReactionLimits{PerUser: 33}), twin: limiting(tidemark.ReactionLimits{PerUser: 32}),
			invalid: "reaction_limits.per_user", says: "limit is 32",
		}, {
			name:    "a long key of a reaction",
			command: limiting(tidemark.ReactionLimits{Keys: textOfSize(65)}), twin: limiting(tidemark.ReactionLimits{Keys: textOfSize(64)}),
			invalid: "reaction_limits.keys", says: "1 to 64 bytes",
		},
	})
}

// inDirect is a direct conversation of mona and walt, with a message of walt.
var inDirect = scene{
	roomChange(tidemark.ParticipantChange{Add: joinsOf("mona", "walt"), Direct: new(true)}),
	postBy("walt", "m1"),
}

func unblockOf(user tidemark.Principal, others ...tidemark.Principal) UpdateBlocks {
	return UpdateBlocks{User: user, BlockChange: tidemark.BlockChange{Unblock: others}}
}

// In each case mona has blocked walt. He must not learn that, nor whom else she has blocked.
func TestRefusedByABlock(t *testing.T) {
	t.Parallel()
	type change = tidemark.ParticipantChange
	toInbox := func(id string) Append {
		return varied(plainPost(id, "new"), func(a *Append) { a.Draft.Sender = "walt" })
	}
	first := toInbox(sceneRoom)
	cases := []refusalCase{
		{name: "a message", in: inDirect, command: postBy("walt#phone", "new")},
		{name: "a message without fan-out", in: inDirect.then(roomChange(change{FanOut: new(false)})), command: postBy("walt", "new")},
		{name: "a message in a batch", in: inDirect, command: postsOf(plainPost("other", "m"), postBy("walt", "new"))},
		{name: "a reaction", in: inDirect, command: postBy("walt", "new", "react/1/x")},
		{name: "an edit", in: inDirect, command: editBy("walt", "r", 1)},
		{name: "a change of the settings", in: inDirect, command: roomChange(change{AddedBy: "walt", PrivateReadMarks: new(true)})},
		{name: "a message to the inbox", command: toInbox("inbox/mona")},
		{name: "a message to the inbox of a device", command: toInbox("inbox/mona/phone")},
		{name: "a join for a user", command: roomChange(change{Add: joinsOf("mona"), AddedBy: "walt"})},
		{name: "a join by an actor", command: varied(roomJoin("mona", 0), func(c *SetParticipants) { c.Actor = "walt" })},
		{name: "a first message", command: SetParticipants{
			Timeline: sceneRoom, Change: change{Add: joinsOf("mona", "walt"), Direct: new(true)}, Message: &first,
		}},
	}
	for i := range cases {
		c := &cases[i]
		c.alsoIn = []scene{c.in.then(blockOf("mona", "walt"))}
		c.in = c.in.then(blockOf("mona", "hugo", "walt"), blockOf("otto", "walt"))
		c.once = unblockOf("mona", "walt")
		c.kind, c.says, c.hides = tidemark.ErrPermissionDenied, "cannot be delivered", "block"
	}
	runRefusals(t, cases)
}

func TestRefusedBlocks(t *testing.T) {
	t.Parallel()
	users := numbered[tidemark.Principal]("u", 1000)
	unblocking := func(n int) UpdateBlocks {
		return varied(blockOf("mona", "walt"), func(c *UpdateBlocks) { c.Unblock = users[:n] })
	}
	runRefusals(t, []refusalCase{
		{
			name: "before their level", level: LevelBlocks - 1, command: blockOf("mona", "walt"), once: RaiseLevel{LevelBlocks},
			kind: tidemark.ErrUpgradeIncomplete, says: "blocks need",
		}, {
			name: "too many changes", command: unblocking(100), twin: unblocking(99), invalid: "block", says: "limit is 100 users",
		}, {
			name: "the user itself", command: blockOf("mona", "mona"), twin: blockOf("mona", "walt"), invalid: "block", says: "the user itself",
		}, {
			name: "too many blocks", in: repeated(10, func(i int) encoder { return blockOf("mona", users[100*i:][:100]...) }),
			command: blockOf("mona", "walt"), once: unblockOf("mona", users[0]), invalid: "block", says: "limit is 1000 users",
		},
	})
}
