//go:build !race

package fsm

import (
	"errors"
	"slices"
	"testing"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/testbed/depth"
)

// recount makes the record of sceneRoom claim more or fewer participants. A million real ones would take minutes.
func (b *bench) recount(t *testing.T, more int) {
	t.Helper()
	batch := b.store.NewBatch()
	defer batch.Discard()
	head, _, errHead := batch.Head(sceneRoom)
	c, errConversation := batch.Conversation(head.Number)
	c.Count += uint64(more)
	batch.PutConversation(head.Number, &c)
	batch.SetApplied(b.store.Applied())
	if err := errors.Join(errHead, errConversation, batch.Commit()); err != nil {
		t.Fatal(err)
	}
}

func TestRefusedForTheNumberOfParticipants(t *testing.T) {
	t.Parallel()
	const joined = 5 // the participants of inGroup
	inChannel := inGroup.then(roomChange(tidemark.ParticipantChange{FanOut: new(false)}))
	for _, c := range []struct {
		participants int
		refusalCase
	}{
		{1_000_000, refusalCase{name: "a join", command: roomJoin("otto", 0), invalid: "add", says: "1000001 participants"}},
		{10_001, refusalCase{
			name: "a fan-out", command: roomChange(tidemark.ParticipantChange{FanOut: new(true)}), invalid: "fan_out", says: "10001 inboxes",
		}},
		{10_001, refusalCase{name: "a deletion", command: DeleteTimeline{Timeline: sceneRoom}, invalid: "timeline", says: "at most 10000"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := benchIn(t, Level, inChannel)
			b.recount(t, c.participants-joined)
			c.once = roomRemoval("hugo")
			b.wantRefusal(t, c.refusalCase)
			if _, err := b.store.Head(sceneRoom); err == nil { // the final check of the store counts them
				b.recount(t, joined-c.participants)
			}
		})
	}
}

func TestRefusedForTheNumberOfFollowers(t *testing.T) {
	t.Parallel()
	depth.Only(t)
	follow := func(user tidemark.Principal) encoder {
		return dialogChange(user, tidemark.DialogUpdate{FollowThreads: []tidemark.SeqID{3}})
	}
	b := benchIn(t, Level, inGroup.then(roomChange(tidemark.ParticipantChange{FanOut: new(false), CollapsedThreads: new(true)})))
	b.makeRoom()
	users := numbered[tidemark.Principal]("u", tidemark.MaxThreadFollowers)
	for some := range slices.Chunk(users, tidemark.MaxParticipantChanges) {
		b.play(t, roomChange(tidemark.ParticipantChange{Add: joinsOf(some...)}))
		b.play(t, repeated(len(some), func(i int) encoder { return follow(some[i]) })...)
	}
	b.wantRefusal(t, refusalCase{
		command: follow("rita"), twin: dialogChange("rita", tidemark.DialogUpdate{FollowThreads: []tidemark.SeqID{2}}),
		invalid: "follow_threads", says: "limit of 10000 followers",
	})
}

// The test asks planAccess, which writes nothing, because a store with that many records would take minutes.
func TestRefusedForTheNumberOfAccessRecords(t *testing.T) {
	t.Parallel()
	depth.Only(t)
	records := []tidemark.AccessRecord{
		{Grant: &tidemark.Grant{Subject: "mona", Verbs: tidemark.VerbAdmin}},
		{Grant: &tidemark.Grant{Subject: "hugo", Verbs: tidemark.VerbSignOut}},
	}
	for _, user := range numbered[tidemark.Principal]("u", tidemark.MaxAccessRecords-len(records)) {
		records = append(records, tidemark.AccessRecord{Revocation: &tidemark.Revocation{Principal: user, NotBefore: 1}})
	}
	for _, limit := range []struct {
		author  tidemark.Principal
		records int
		says    string
	}{{"hugo", 900_000, "only an admin may"}, {"mona", 1_000_000, "more than 1000000 access records"}} {
		full := access.NewRules(records[:limit.records]...)
		change := varied(signOutOf("walt"), func(c *ChangeAccess) { c.Author = Author{Principal: limit.author, Issued: 1} })
		edits, err := planAccess(full, &change, sceneTime)
		if err == nil || len(edits) > 0 {
			t.Fatalf("%s makes the edits %v: %v", limit.author, edits, err)
		}
		c := refusalCase{command: change, invalid: "change", says: limit.says}
		c.wantKind(t, err)
		c.wantDiscretion(t, err)
		if _, err := planAccess(full.Without(records[2]), &change, sceneTime); err != nil {
			t.Errorf("%s is refused with one record less: %v", limit.author, err)
		}
		change.Principal = records[2].Revocation.Principal
		if _, err := planAccess(full, &change, sceneTime); err != nil {
			t.Errorf("%s is refused a change that adds no record: %v", limit.author, err)
		}
	}
}
