//go:build !race

package fsm

import (
	"testing"

	"tidemark"
)

// A run counts its revision entries under the empty name, which is also the sender that the index of tags has for a
// message without tags.
func TestAnArchivedRevisionHidesNoSender(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	root := b.say("ann")
	b.do(Revise{Draft: draft(team, "recall", ""), SeqID: b.say("bob"), Redact: true}.Encode())
	for range 3 {
		b.say("cy")
	}
	b.archive(team)
	if _, _, err := b.store.Get(team, root+2); err == nil {
		t.Fatal("the revision entry is not archived")
	}
	b.do(UpdateBlocks{"bob", tidemark.BlockChange{Block: []tidemark.Principal{"ann"}}}.Encode())
	if got := b.unreadOf("bob", root).Messages[0]; got != tidemark.AttentionNone {
		t.Errorf("the message of a blocked sender has the attention %d", got)
	}
	b.say("cy", tidemark.ThreadTag(root))
	if threads := b.threadsOf("ann"); len(threads) != 1 {
		t.Errorf("the author of the root has the threads %+v", threads)
	}
}
