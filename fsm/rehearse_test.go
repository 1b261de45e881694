//go:build !race

package fsm

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/testbed/crashfs"
	"tidemark/testbed/depth"
)

// rehearse rehearses a command at the time of the next entry.
func (b *bench) rehearse(command []byte) raftlog.Rehearsal {
	return b.machine.Rehearse(command, tidemark.Time((b.machine.Applied().Index+1)*1e9).Go())
}

// A rehearsal finds every refusal and every retry, and gives the result that the command then gets. A second machine
// rehearses nothing, and skips the commands that were said to change nothing. Both end with the same data.
func TestARehearsalForetellsTheResult(t *testing.T) {
	t.Parallel()
	for seed := range depth.Seeds(20) {
		g, b, twin := generator{rand.New(rand.NewPCG(seed, 7))}, newBench(t, crashfs.New()), newBench(t, crashfs.New())
		b.next(RaiseLevel{Level: Level}.Encode())
		twin.next(RaiseLevel{Level: Level}.Encode())
		refused, known := 0, 0
		var command []byte
		for step := range 1500 {
			if step == 0 || g.IntN(8) > 0 { // otherwise a retry
				command = [][]byte{g.command(), g.amongParticipants(), g.aboutDialogs(b, true)}[g.IntN(3)]
			}
			r := b.rehearse(command)
			result := b.next(command)[0]
			err := reflect.ValueOf(result).FieldByName("Err")
			fails := err.IsValid() && !err.IsNil()
			if r.Writes && (fails || isRetry(result)) || !r.Writes && !reflect.DeepEqual(r.Result, result) {
				t.Fatalf("seed %d, step %d: the rehearsal is %+v, and the result %#v", seed, step, r, result)
			}
			if r.Writes {
				twin.next(command)
			} else {
				twin.next(Noop{}.Encode())
			}
			if fails {
				refused++
			} else if r.Known {
				known++
			}
		}
		if refused < 100 || known < 10 || b.dump() != twin.dump() {
			t.Errorf("seed %d: the data differs, or only %d commands were refused and %d known", seed, refused, known)
		}
	}
}

func TestARehearsalOfARefusedActLeavesItsRecord(t *testing.T) {
	t.Parallel()
	b, twin := newDialogBench(t, Level), newDialogBench(t, Level)
	deletion := DeleteTimeline{Timeline: "conv/1", Expected: new(tidemark.SeqID(7))}
	act := Act{ID: "a", Who: "admin", Action: "delete", Command: deletion.Encode()}.Encode()
	b.next(appendOf("conv/1", "1", "hello"))
	twin.next(appendOf("conv/1", "1", "hello"))
	r := b.rehearse(act)
	if result := twin.next(act)[0]; r.Writes || r.Record == nil || !reflect.DeepEqual(r.Result, result) {
		t.Fatalf("the rehearsal is %+v, and the result %+v", r, result)
	}
	if b.next(r.Record); b.dump() != twin.dump() {
		t.Error("the record differs from that of the act")
	}
}

func TestTheWeightOfBlocksFollowsTheirSize(t *testing.T) {
	t.Parallel()
	b, random := newDialogBench(t, Level), rand.New(rand.NewPCG(1, 1))
	names := func(most int) (users []tidemark.Principal) {
		for range random.IntN(most) {
			users = append(users, tidemark.Principal(fmt.Sprint(random.IntN(900), strings.Repeat("x", 200))))
		}
		return users
	}
	want := map[tidemark.Principal]bool{}
	for range 40 {
		change := UpdateBlocks{User: "ann", BlockChange: tidemark.BlockChange{Block: names(80), Unblock: names(20)}}
		for _, user := range change.Block {
			want[user] = true
		}
		for _, user := range change.Unblock {
			delete(want, user)
		}
		load := b.machine.Weigh(change.Encode())
		least := len(want) * 200 / deliveredBytes
		if writes := b.writesOf(change.Encode()); writes > load.Weight || load.Weight < least {
			t.Fatalf("with %d blocks a change weighs %d, and writes %d", len(want), load.Weight, writes)
		}
		got, _, err := b.store.Blocks("ann")
		if err != nil || !slices.Equal(got.Users, slices.Sorted(maps.Keys(want))) {
			t.Fatalf("got %d blocks, want %d: %v", len(got.Users), len(want), err)
		}
	}
	if load := b.machine.Weigh(blockOf("bob", "ann").Encode()); load.Weight > raftlog.LightWeight {
		t.Errorf("a first block weighs %d", load.Weight)
	}
}
