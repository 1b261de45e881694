//go:build !race

package fsm

import (
	"errors"
	"fmt"
	"io"
	"testing"

	"tidemark"
)

func blockOf(user tidemark.Principal, others ...tidemark.Principal) UpdateBlocks {
	return UpdateBlocks{User: user, BlockChange: tidemark.BlockChange{Block: others}}
}

func TestWhatABlockRefuses(t *testing.T) {
	t.Parallel()
	for _, fanOut := range []bool{true, false} {
		b, denied := newDialogBench(t, Level), tidemark.ErrPermissionDenied
		both := []tidemark.Join{{User: "ann"}, {User: "bob"}}
		b.wantOutcome(SetParticipants{Timeline: tagged, Change: tidemark.ParticipantChange{Add: both, FanOut: &fanOut}}, nil)
		b.wantOutcome(blockOf("ann", "bob"), nil)
		b.wantOutcome(taggedBy("bob", 1), nil) // it is still a group
		b.wantOutcome(SetParticipants{Timeline: tagged, Change: tidemark.ParticipantChange{Direct: new(true)}}, nil)
		to := func(id tidemark.TimelineID) *Append {
			a := Append{Draft: taggedDraft("bob#phone", 2, false)}
			a.Draft.Timeline = id
			return &a
		}
		before := b.dump()
		b.wantOutcome(taggedBy("bob", 1), nil) // a retry
		for _, c := range []encoder{
			taggedBy("bob", 2), taggedBy("bob", 2, "react/1/x"), to(tagged), to("inbox/ann"), to("inbox/ann/phone"),
			AppendBatch{Items: []Append{taggedBy("ann", 3), taggedBy("bob", 2)}},
			Revise{SeqID: 1, Draft: taggedDraft("bob", 2, false)},
			SetParticipants{Timeline: "conv/2", Change: tidemark.ParticipantChange{Add: both, AddedBy: "bob"}},
			SetParticipants{Timeline: "conv/2", Change: tidemark.ParticipantChange{Add: both, Direct: new(true)}, Message: to("conv/2")},
		} {
			b.wantOutcome(c, denied)
		}
		if !sameButApplied(before, b.dump()) {
			t.Error("a refused command has changed the store")
		}
		push := to("push")
		push.FanOut.Inboxes = []tidemark.TimelineID{"inbox/ann", "inbox/cy"}
		b.wantOutcome(push, nil)
		if b.lastOf("inbox/ann").ID == push.Draft.ID || b.lastOf("inbox/cy").ID != push.Draft.ID {
			t.Error("a push has reached other inboxes than that of cy")
		}
		b.wantOutcome(Revise{SeqID: 1, Redact: true, Draft: taggedDraft("bob", 2, false)}, nil)
		b.wantOutcome(taggedBy("ann", 3), nil)
		b.wantOutcome(UpdateBlocks{User: "ann", BlockChange: tidemark.BlockChange{Unblock: []tidemark.Principal{"bob"}}}, nil)
		b.wantOutcome(taggedBy("bob", 4), nil)
		b.check()
	}
}

func TestBlocksAreBoundedAndErased(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, Level)
	for i := range tidemark.MaxBlocks / tidemark.MaxBlockChanges {
		c := blockOf("ann")
		for j := range tidemark.MaxBlockChanges {
			c.Block = append(c.Block, tidemark.Principal(fmt.Sprint(i, "-", j)))
		}
		b.wantOutcome(c, nil)
	}
	before := b.dump()
	b.wantOutcome(blockOf("ann", "0-0"), nil)
	b.wantOutcome(blockOf("ann", "one more"), tidemark.ErrInvalid)
	b.wantOutcome(blockOf("bob", "bob"), tidemark.ErrInvalid)
	b.wantOutcome(blockOf("bob", ""), tidemark.ErrInvalid)
	if blocks, _, _ := b.store.Blocks("ann"); len(blocks.Users) != tidemark.MaxBlocks || !sameButApplied(before, b.dump()) {
		t.Errorf("the store has changed, and has %d blocks", len(blocks.Users))
	}
	b.check()
	b.next(EraseUser{User: "ann"}.Encode())
	if blocks, _, err := b.store.Blocks("ann"); err != nil || blocks.Version != 0 {
		t.Errorf("an erased user has %d blocks, %v", len(blocks.Users), err)
	}
}

// A node that has installed a snapshot does not know which keys its sender has still to purge.
func TestErasedBlocksLeaveTheFilesOfASnapshot(t *testing.T) {
	t.Parallel()
	const secret = "qZ7wXk2Vj9Ry4"
	from, to := newDialogBench(t, Level), newDialogBench(t, Level)
	if from.wantOutcome(blockOf("ann", secret), nil); !from.filesHave(secret) {
		t.Fatal("no file has the block")
	}
	from.next(EraseUser{User: "ann"}.Encode())
	snapshot, err := from.machine.OpenSnapshot()
	from.succeed(err)
	incoming, err := to.machine.ReceiveSnapshot()
	to.succeed(err)
	_, err = io.Copy(incoming, snapshot)
	to.succeed(errors.Join(err, snapshot.Close()))
	_, err = incoming.Finish()
	to.succeed(err)
	if to.succeed(to.machine.InstallSnapshot(incoming)); to.filesHave(secret) {
		t.Error("a file has the block after a purge")
	}
}
