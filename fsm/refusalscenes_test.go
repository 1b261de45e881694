//go:build !race

package fsm

import (
	"fmt"
	"strings"

	"tidemark"
	"tidemark/testbed/bare"
)

const (
	sceneRoom = "conv/room"
	// scenePayload begins the payload of each message.
	scenePayload = "words of "
)

// sceneUsers have names that are no part of any error's own text.
var sceneUsers = []string{"mona", "walt", "rita", "hugo", "lars", "otto"}

// inGroup has the moderator mona, the reader rita, and the writers walt, hugo and lars. The messages 1 and 2 are hidden
// from lars, who has joined after them. otto takes no part.
var inGroup = scene{
	roomChange(bare.Change(tidemark.ParticipantChange{Add: []tidemark.Join{
		{User: "mona", Role: tidemark.Moderator}, {User: "rita", Role: tidemark.Reader}, {User: "walt"}, {User: "hugo"},
	}})),
	postBy("hugo", "m1"),
	postBy("walt", "m2"),
	roomJoin("lars", tidemark.Writer),
	postBy("walt", "m3"),
	postBy("lars", "m4"),
}

// withoutRoom are states that somebody who takes no part must not tell from inGroup: there never was a conversation,
// it was deleted, it has no participants, and it has other ones.
var withoutRoom = []scene{
	{},
	inGroup.then(DeleteTimeline{Timeline: sceneRoom}),
	{plainPost(sceneRoom, "m1")},
	{roomJoin("mona", tidemark.Writer)},
}

// varied returns a command after a change. The change must not write to memory that the command refers to.
func varied[T any](command T, change func(*T)) T {
	change(&command)
	return command
}

// numbered returns n distinct names.
func numbered[T ~string](prefix string, n int) []T {
	names := make([]T, n)
	for i := range names {
		names[i] = T(fmt.Sprintf("%s%05d", prefix, i))
	}
	return names
}

// repeated returns a command for each number below n.
func repeated(n int, command func(int) encoder) (s scene) {
	for i := range n {
		s = append(s, command(i))
	}
	return s
}

func textOfSize(n int) string { return strings.Repeat("x", n) }

// attributesOfSize returns one attribute with n bytes of key and value.
func attributesOfSize(key string, n int) tidemark.Attributes {
	return tidemark.Attributes{{Key: key, Value: textOfSize(n - len(key))}}
}

// plainPost is the append of a backend.
func plainPost(timeline, id string) Append {
	return Append{Draft: draft(timeline, id, scenePayload+id)}
}

// postBy is the append of a participant. A reaction is silent, and has no payload.
func postBy(user, id string, tags ...string) Append {
	reacts := strings.Contains(fmt.Sprint(tags), "react/")
	d := taggedDraft(user, 0, reacts, tags...)
	d.Timeline, d.ID, d.ClientTime = sceneRoom, tidemark.MessageID(id), sceneTime
	if !reacts {
		d.Payload = []byte(scenePayload + id)
	}
	return Append{Draft: d, Participant: true}
}

func postsOf(items ...Append) AppendBatch { return AppendBatch{Items: items} }

// editBy is the edit of a participant.
func editBy(user, id string, seq tidemark.SeqID, tags ...string) Revise {
	d := postBy(user, id, tags...).Draft
	d.ClientTime = tidemark.NoTime
	return Revise{Draft: d, SeqID: seq, Participant: true}
}

func redactionBy(user, id string, seq tidemark.SeqID) Revise {
	c := editBy(user, id, seq)
	c.Draft.Payload, c.Redact = nil, true
	return c
}

func roomChange(change tidemark.ParticipantChange) SetParticipants {
	return SetParticipants{Timeline: sceneRoom, Change: change}
}

// roomJoin adds a user, or changes its role.
func roomJoin(user tidemark.Principal, role tidemark.ParticipantRole) SetParticipants {
	return roomChange(tidemark.ParticipantChange{Add: []tidemark.Join{{User: user, Role: role}}})
}

// roomHistory shows a user the messages from first on.
func roomHistory(user tidemark.Principal, first tidemark.SeqID) SetParticipants {
	return roomChange(tidemark.ParticipantChange{Add: []tidemark.Join{{User: user, First: first}}})
}

func roomRemoval(users ...tidemark.Principal) SetParticipants {
	return roomChange(tidemark.ParticipantChange{Remove: users})
}

func joinsOf(users ...tidemark.Principal) (joins []tidemark.Join) {
	for _, user := range users {
		joins = append(joins, tidemark.Join{User: user})
	}
	return joins
}
