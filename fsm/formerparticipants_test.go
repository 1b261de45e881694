package fsm

import (
	"fmt"
	"testing"

	"tidemark"
	"tidemark/testbed/crashfs"
	"tidemark/testbed/depth"
)

// A command tells a bounded number of inboxes. The removal of a user whom it leaves out says so.
func TestARemovalSaysWhichRedactionsTheInboxLacks(t *testing.T) {
	depth.Only(t)
	t.Parallel()
	b := newBench(t, crashfs.New())
	b.next(RaiseLevel{Level: LevelRecallReach}.Encode())
	change := func(c tidemark.ParticipantChange) {
		t.Helper()
		c.FanOut = new(false)
		result := b.next(SetParticipants{Timeline: "conv/1", Change: c}.Encode())[0].(SetParticipantsResult)
		if result.Err != nil {
			t.Fatal(result.Err)
		}
	}
	redact := func(seq tidemark.SeqID, inboxes int) {
		t.Helper()
		c := Revise{Draft: tidemark.Draft{Timeline: "conv/1", ID: tidemark.MessageID(fmt.Sprint("r", seq))}}
		c.Draft.ClientTime = tidemark.NoTime
		c.SeqID, c.Redact = seq, true
		if got := b.next(c.Encode())[0].(ReviseResult); got.Err != nil || got.Inboxes != inboxes {
			t.Fatalf("the redaction of %d has the result %+v, want %d inboxes", seq, got, inboxes)
		}
	}
	wantRemoval := func(user tidemark.Principal, key, value string) {
		t.Helper()
		m := b.lastOf(tidemark.InboxOf(user))
		if got := m.Attributes.Map(); got["event"] != tidemark.EventRemoved || got[key] != value {
			t.Errorf("%s is told %v, want %s=%s", user, got, key, value)
		}
	}
	var batches [][]tidemark.Principal
	for n := range rule15Formers / rule13ParticipantChanges {
		var joins []tidemark.Join
		batches = append(batches, nil)
		for i := range rule13ParticipantChanges {
			joins = append(joins, tidemark.Join{User: tidemark.Principal(fmt.Sprint("u", n, "-", i))})
			batches[n] = append(batches[n], joins[i].User)
		}
		change(tidemark.ParticipantChange{Add: joins})
	}
	change(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}, {User: "eve"}}})
	b.next(appendOf("conv/1", "m1", "one"), appendOf("conv/1", "m2", "two"))
	redact(1, 0)
	for _, users := range batches {
		change(tidemark.ParticipantChange{Remove: users})
	}
	wantRemoval("u0-0", "missed_seq_id", "3")
	change(tidemark.ParticipantChange{Remove: []tidemark.Principal{"bob"}})
	wantRemoval("bob", "recalls", "none")
	redact(2, rule15Formers+1)

	b.next(Trim{Timeline: "conv/1", First: 4}.Encode())
	change(tidemark.ParticipantChange{Remove: []tidemark.Principal{"eve"}})
	wantRemoval("eve", "recalls", "")
	b.check()
}

func (b *bench) lastOf(id tidemark.TimelineID) tidemark.Message {
	b.t.Helper()
	head, err := b.store.Head(id)
	if err != nil {
		b.t.Fatal(err)
	}
	m, _, err := b.store.Get(id, head.Last)
	if err != nil {
		b.t.Fatal(err)
	}
	return m
}
