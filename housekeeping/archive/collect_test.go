package archive_test

import (
	"errors"
	"strings"
	"testing"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/query"
	"tidemark/testbed/must"
)

func TestRemovedTextLeavesAfterTheGrace(t *testing.T) {
	for name, c := range map[string]command{
		"redaction":     redaction("conv/1", 3),
		"edit":          fsm.Revise{Draft: draft("conv/1", 100), SeqID: 3},
		"trim in a run": fsm.Trim{Timeline: "conv/1", First: 4},
		"trim of a run": fsm.Trim{Timeline: "conv/1", First: 29},
		"deletion":      fsm.DeleteTimeline{Timeline: "conv/1"},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, n *node) {
				n.fill("conv/1", 1, 30)
				pass(ripe)
				backup := n.restored(2)
				n.do(c)
				pass(grace - round)
				backup.start(n.bucket.Bucket)
				m, _, err := backup.reads().Get("conv/1", 3)
				if err != nil || string(m.Payload) != "<text 3 of conv/1>" {
					t.Errorf("within the grace the backup has %q: %v", m.Payload, err)
				}
				pass(2 * round)
				if n.bucketHas("<text 3 ") {
					t.Error("an object has the text")
				}
			})
		})
	}
}

func TestLateCommandsAreFencedOff(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("late", 1, 30)
		pass(ripe)
		now := tidemark.Time(n.store.Applied().Time) + tidemark.Time(ripe)
		plan := must.Get(n.archive.Plan("late", &tidemark.Policy{ArchiveAfter: age}, now, 0))
		object := plan.Run.Object
		object.Owner, object.Generation = n.store.Applied().History, must.Get(n.archive.Status()).State.Generation
		late := fsm.Archive{Object: object.String(), First: 1, Hash: plan.Run.Hash}
		// While it may still become a run, it is no orphan.
		n.do(fsm.TendArchive{Orphans: []string{late.Object}})
		if garbage := must.Get(n.archive.Status()).State.Garbage; garbage != 0 {
			t.Errorf("there are %d objects of garbage", garbage)
		}
		n.do(fsm.TendArchive{Begin: true})
		if r := n.do(late).(fsm.ArchiveResult); !r.Stale {
			t.Errorf("in the next generation: %+v", r)
		}
		object.Generation++
		late.Object = object.String()
		n.do(late)
		n.do(fsm.TendArchive{Begin: true, Orphans: []string{late.Object}})
		n.wantRuns("1-10")
		if r := n.do(fsm.Thaw{Object: late.Object, Content: []byte("other")}).(fsm.ArchiveResult); r.Err == nil {
			t.Error("another content was thawed")
		}
	})
}

func TestSweepListsOnlyTheLastGenerations(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		pass(ripe + 2*grace)
		old := n.runs()[0].Object
		n.bucket.Observe(func(op buckettest.Op, prefix string) {
			if op == buckettest.List && strings.HasPrefix(old.String(), prefix) {
				t.Errorf("%q was listed again", prefix)
			}
		})
		old.Random++
		for _, name := range []string{old.String(), query.OwnerPrefix(old.Owner) + "notes.txt"} {
			must.Get(0, n.bucket.Put(t.Context(), name, strings.NewReader("x"), 1))
		}
		pass(2 * grace)
		n.bucket.Observe(func(buckettest.Op, string) {})
		done, err := n.archive.Collect(t.Context(), 0, func(archive.Collection) {})
		if want := (archive.Collection{Listed: 4, Orphans: 1, Deleted: 1}); done != want || err != nil {
			t.Errorf("an operator's collection has %+v, %v; want %+v", done, err, want)
		}
		n.wantTidy()
	})
}

func TestRestoredCopyDeletesNothingOfALiveCluster(t *testing.T) {
	inBubble(t, func(t *testing.T, live *node) {
		live.fill("conv/1", 1, 30)
		pass(ripe)
		copied, owner := live.restored(2), query.OwnerPrefix(live.store.Applied().History)
		copied.start(live.bucket.Bucket)
		live.fill("conv/2", 1, 30)
		copied.do(redaction("conv/1", 3))
		for _, adopted := range []bool{false, true} {
			if adopted {
				must.Get(0, copied.archive.Adopt(t.Context(), owner))
			}
			copied.archive.Collect(t.Context(), 0, func(archive.Collection) {})
			pass(3 * grace)
			live.wantRuns("1-28 1-28")
			must.Get(live.read("conv/1", 1, 30))
			must.Get(live.read("conv/2", 1, 30))
		}
		if failure := must.Get(copied.archive.Status()).Failure.Text; !strings.Contains(failure, "since it was adopted") {
			t.Errorf("the copy's failure is %q", failure)
		}
		live.stop()
		must.Get(0, copied.archive.Adopt(t.Context(), owner))
		pass(3 * grace)
		copied.wantRuns("1-28")
		copied.wantTidy()
		if copied.bucketHas("<text 3 ") {
			t.Error("an object has the text")
		}
		stranger := query.OwnerPrefix(tidemark.History{Cluster: tidemark.ClusterID{9}, Epoch: 1})
		if err := copied.archive.Adopt(t.Context(), stranger); !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("adopting a stranger: %v", err)
		}
	})
}
