package fsm

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/testbed/crashfs"
)

const someObject = "01000000-0000-0000-0000-000000000000.1/3/7-1000-00000000000000ff"

var (
	someArchive = Archive{Object: someObject, First: 1, Hash: [32]byte{1, 31: 2}, Stored: 4711, Referenced: true}
	someThaw    = Thaw{Object: someObject, Content: []byte("content")}
	someTending = TendArchive{
		Begin: true, Adopt: "a", Orphans: []string{someObject}, Swept: 2, SweptOwner: "b",
		Collected: []string{"c", "d"},
	}
	someClaim = TendArchive{
		Claim: "a", Homes: []string{"b/1", "c/2"}, Grace: 3e9, Intend: 4, Seal: 5, Location: 6, Foreign: true,
		Listed: 7, ComparedIn: 8, Missing: 9, Remove: "d",
	}
	someArchiving = SetPolicy{Policy: tidemark.Policy{Prefix: "conv/", ArchiveAfter: 720 * 3600e9, KeepHot: 50}}
)

// archiveBench keeps the log that it applies, and the contents of the runs that it has made.
type archiveBench struct {
	*bench
	log      []raftlog.Entry
	contents map[query.Object][]byte
}

func newArchiveBench(t *testing.T) *archiveBench {
	return &archiveBench{bench: newBench(t, crashfs.New()), contents: make(map[query.Object][]byte)}
}

func (b *archiveBench) do(commands ...[]byte) any {
	b.log = append(b.log, entryOf(b.machine.Applied().Index+1, commands...))
	return b.mustApply(b.log[len(b.log)-1])[0][0]
}

func (b *archiveBench) raise() { b.raiseTo(Level) }

func (b *archiveBench) raiseTo(level uint32) {
	b.do(RaiseLevel{level}.Encode(), NameCluster{ID: tidemark.ClusterID{1}}.Encode(), TendArchive{Begin: true}.Encode())
}

// archive archives the next run of a timeline, if there is one.
func (b *archiveBench) archive(id tidemark.TimelineID) {
	b.t.Helper()
	plan, err := b.store.Archive().Plan(id, &tidemark.Policy{ArchiveAfter: 1, KeepHot: 1}, 1<<60, 0)
	if err != nil {
		b.t.Fatal(err)
	}
	if plan.Content == nil {
		return
	}
	o := plan.Run.Object
	o.Owner, o.Generation, o.Random = b.machine.Applied().History, 1, uint64(len(b.log))
	b.contents[o] = plan.Content
	c := Archive{Object: o.String(), First: plan.Run.First, Hash: plan.Run.Hash, Referenced: plan.Referenced}
	if r := b.do(c.Encode()); r != (ArchiveResult{}) {
		b.t.Fatalf("archive: %+v", r)
	}
}

// thawing applies a command, after the thaws that it asks for.
func (b *archiveBench) thawing(command []byte) (result any, thaws int) {
	for ; ; thaws++ {
		result = b.do(command)
		needed, ok := result.(ArchivedResult)
		if !ok {
			return result, thaws
		}
		b.do(Thaw{Object: needed.Run.Object.String(), Content: b.contents[needed.Run.Object]}.Encode())
	}
}

// A replica that gets the log in other batches, and loses power on the way, ends with the same bytes.
func TestSameLogSameBytesWithRuns(t *testing.T) {
	t.Parallel()
	random, leader, thawed := rand.New(rand.NewPCG(1, 2)), newArchiveBench(t), 0
	leader.raise()
	for i := range 400 {
		id := tidemark.TimelineID(fmt.Sprint("conv/", random.IntN(2)))
		head, _ := leader.store.Head(id)
		seq := head.First + tidemark.SeqID(random.Uint64N(head.Entries()+1))
		d := draft(string(id), fmt.Sprint(random.IntN(300)), "text")
		command := Append{Draft: d, FanOut: tidemark.FanOut{Inboxes: []tidemark.TimelineID{"inbox"}[:i%2]}}.Encode()
		switch kind := random.IntN(40); {
		case kind < 6:
			leader.archive(id)
		case kind < 10:
			command = Revise{Draft: d, SeqID: seq}.Encode()
		case kind < 12:
			command = Tidy{Timeline: id, First: head.First, Last: head.Last, Compact: true}.Encode()
		case kind < 13:
			command = Trim{Timeline: id, First: seq}.Encode()
		case i%200 == 199:
			command = DeleteTimeline{Timeline: id}.Encode()
		}
		_, thaws := leader.thawing(command)
		thawed += thaws
	}
	follower := newBench(t, crashfs.New())
	for applied := 0; applied < len(leader.log); applied = int(follower.machine.Applied().Index) {
		follower.mustApply(leader.log[applied:min(applied+1+random.IntN(60), len(leader.log))]...)
		switch random.IntN(4) {
		case 0:
			follower.crash(vfs.CrashCloneCfg{})
		case 1, 2:
			follower.reopen()
		}
	}
	if thawed < 10 || follower.dump() != leader.dump() {
		t.Errorf("the replicas differ, or %d thaws were too few", thawed)
	}
}

// The audit trail must not have an act whose command is still to be proposed again.
func TestActThatNeedsARunIsNotRecorded(t *testing.T) {
	t.Parallel()
	b := newArchiveBench(t)
	b.raise()
	b.do(appendOf("conv", "a", ""), appendOf("conv", "b", ""), appendOf("conv", "c", ""))
	b.archive("conv")
	act := Act{ID: "act", Who: "ann", Action: "trim", Command: Trim{Timeline: "conv", First: 2}.Encode()}
	result, thaws := b.thawing(act.Encode())
	trail, _ := b.store.Head(tidemark.AuditTrail)
	if thaws != 1 || result.(TrimResult).Trimmed != 1 || trail.Last != 1 {
		t.Errorf("%+v after %d thaws, with %d acts", result, thaws, trail.Last)
	}
}

// The head of a timeline from before LevelSummaries gets its greatest id before that leaves the store.
func TestRetryOfAnArchivedMessageFromBeforeSummaries(t *testing.T) {
	t.Parallel()
	b := newArchiveBench(t)
	b.do(RaiseLevel{LevelInspect}.Encode(), appendOf("conv", "z", ""), appendOf("conv", "a", ""))
	b.raise()
	b.archive("conv")
	b.do(appendOf("conv", "b", ""))
	if result, thaws := b.thawing(appendOf("conv", "z", "")); thaws != 1 || !result.(AppendResult).Duplicate {
		t.Errorf("%+v after %d thaws", result, thaws)
	}
}

// The store has no record before that of the compacted entries, whose key is that of the last one.
func TestPageBackwardFromAmongTheFirstCompactedEntries(t *testing.T) {
	t.Parallel()
	b := newArchiveBench(t)
	b.raise()
	b.do(appendOf("conv", "m", "text"))
	for i := range 5 {
		b.do(Revise{Draft: draft("conv", fmt.Sprint(i), "edit"), SeqID: 1}.Encode())
	}
	b.do(Tidy{Timeline: "conv", First: 1, Last: 6, Compact: true}.Encode(), Trim{Timeline: "conv", First: 2}.Encode())
	before := query.Range{Timeline: "conv", Start: query.StartBefore, Seq: 4, Limit: 9, MaxBytes: 1 << 20}
	page, err := b.store.Read(before)
	if err != nil || len(page.Messages) != 2 {
		t.Errorf("the page has %d entries: %v", len(page.Messages), err)
	}
}
