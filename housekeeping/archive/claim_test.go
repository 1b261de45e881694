package archive_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/testbed/must"
)

// copied returns a node with a plain copy of the state, as changed by a function. It has no bucket yet.
func (n *node) copied(change func(*raftlog.Applied)) *node {
	snapshot := must.Get(n.store.OpenSnapshot())
	defer snapshot.Close()
	copied := install(n.t, snapshot, change)
	copied.home = n.home
	return copied
}

func (n *node) cloned() *node    { return n.copied(func(*raftlog.Applied) {}) }
func (n *node) recovered() *node { return n.copied(func(a *raftlog.Applied) { a.History.Epoch++ }) }

func (n *node) status() archive.Status { return must.Get(n.archive.Status()) }
func (n *node) name() string           { return query.OwnerName(n.status().Own) }

func (n *node) collectNow() error {
	_, err := n.archive.Collect(n.t.Context(), 0, func(archive.Collection) {})
	return err
}

func (n *node) wantFailure(part string) {
	n.t.Helper()
	if text := n.status().Failure.Text; !strings.Contains(text, part) || part == "" && text != "" {
		n.t.Errorf("the failure is %q, want %q", text, part)
	}
}

func (n *node) wantIntact() {
	n.t.Helper()
	page, problems, err := n.archive.Verify(n.t.Context(), "", query.RunPosition{})
	if len(page.Runs) == 0 || len(problems) > 0 || err != nil {
		n.t.Errorf("verify has found %v in %d runs: %v", problems, len(page.Runs), err)
	}
}

func (n *node) wantOnlyReads() {
	n.t.Helper()
	if changes := n.bucket.Count(buckettest.Put, buckettest.Delete); changes > 0 {
		n.t.Errorf("the cluster has made %d requests that change the bucket", changes)
	}
}

// successor ends a cluster, and returns one that was restored from it and has adopted it.
func (n *node) successor(id byte) *node {
	next, name := n.restored(id), n.name()
	n.stop()
	next.start(n.bucket.Bucket)
	must.Get(0, next.archive.Adopt(n.t.Context(), name))
	return next
}

func TestCopyOnlyReadsUntilItIsClaimed(t *testing.T) {
	for kind, copyOf := range map[string]func(*node) *node{
		"restored":  func(n *node) *node { return n.restored(3) },
		"recovered": (*node).recovered,
		"copied": func(n *node) *node {
			copied := n.cloned()
			copied.home = "n1/elsewhere"
			return copied
		},
		"copied to the same inode of another volume": func(n *node) *node {
			copied := n.cloned()
			copied.home, copied.born = n.home, n.born+1
			return copied
		},
	} {
		t.Run(kind, func(t *testing.T) {
			inBubble(t, func(t *testing.T, first *node) {
				first.fill("conv/1", 1, 30)
				pass(ripe)
				live := first.successor(2)
				live.home, live.born = "n1/here", 1
				live.start(first.bucket.Bucket)
				pass(2 * grace)
				drill := copyOf(live)
				drill.start(live.bucket.Bucket)
				drill.do(redaction("conv/1", 3))
				drill.fill("conv/2", 1, 30)
				live.fill("conv/3", 1, 30)
				drill.collectNow()
				pass(3 * grace)
				drill.wantOnlyReads()

				// The claim does not bring back the adoption that the copy has inherited.
				name := must.Get(drill.archive.Allow(t.Context()))
				if again := must.Get(drill.archive.Allow(t.Context())); again != name || name == live.status().Own {
					t.Errorf("the copy is %v, and then %v", name, again)
				}
				pass(3 * grace)
				must.Get(0, drill.collectNow())
				drill.wantRuns("1-28 1-28")
				drill.wantFailure("")
				live.wantRuns("1-28 1-28")
				live.wantIntact()
				live.wantFailure("")

				// Nor does a mistaken adoption take what the live cluster reads.
				must.Get(0, drill.archive.Adopt(t.Context(), first.name()))
				pass(2 * grace)
				drill.wantFailure("is alive and may need")
				live.wantIntact()
			})
		})
	}
}

// A state of feature level 14 does not say who has adopted.
func TestAdoptionWithoutAnAdopter(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.stop()
		first := n.store.Applied().History
		n.do(fsm.TendArchive{Begin: true})
		live := n.restored(2)
		live.do(fsm.TendArchive{Adopt: query.OwnerName(first)})
		early := live.restored(3)
		live.do(fsm.TendArchive{Begin: true})
		for name, cluster := range map[string]*node{
			"live": live, "early": early, "late": live.restored(4), "recovered": live.recovered(),
		} {
			cluster.do(fsm.TendArchive{Begin: true}) // as a leader of that level does unasked
			cluster.start(buckettest.Memory())
			for range 2 {
				if s := cluster.status(); s.Unclaimed || (s.State.Owner(first).Adopted != 0) != (name == "live") {
					t.Errorf("%s has the owners %+v", name, s.State.Owners)
				}
				pass(round)
			}
		}
	})
}

func TestEachRecoveryHasItsOwnName(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.fill("conv/1", 1, 30)
		pass(ripe)
		n.stop()
		rehearsal, live := n.recovered(), n.recovered()
		for _, cluster := range []*node{rehearsal, live} {
			cluster.start(n.bucket.Bucket)
			must.Get(cluster.archive.Allow(t.Context()))
		}
		live.fill("conv/2", 1, 30)
		pass(4 * grace)
		live.wantRuns("1-28 1-28")
		live.wantIntact()
		live.wantFailure("")
	})
}

// Nothing tells a clone of whole disks from its original, so both stop deleting.
func TestClonesDeleteNothing(t *testing.T) {
	inBubble(t, func(t *testing.T, live *node) {
		live.fill("conv/1", 1, 30)
		pass(ripe)
		clone := live.cloned()
		clone.start(live.bucket.Bucket)
		clone.do(fsm.DeleteTimeline{Timeline: "conv/1"})
		must.Get(clone.archive.Collect(t.Context(), grace, func(archive.Collection) {})) // it renews the marker first
		pass(4 * grace)
		live.wantIntact()
		live.wantFailure("another cluster writes")
		clone.wantFailure("nothing is deleted")

		clone.stop()
		shared := live.name()
		must.Get(live.archive.Allow(t.Context()))
		must.Get(0, live.archive.Adopt(t.Context(), shared))
		live.do(redaction("conv/1", 3))
		pass(3 * grace)
		live.wantFailure("")
		live.wantTidy()
	})
}

func TestDirectoriesThatMoveOneByOneAreNoCopy(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		others := n.withFollowers(n.bucket.Bucket, n.bucket.Bucket)
		pass(round)
		for id, follower := range others {
			follower.Store(n.follower(n.bucket.Bucket, id+"/new"))
			pass(round)
		}
		n.home = "n1/new"
		n.start(n.bucket.Bucket)
		n.fill("conv/1", 1, 30)
		pass(ripe)
		n.wantRuns("1-28")
	})
}

// A stored claim may have no birth, and a file system may stop telling it.
func TestAHomeWithoutItsBirthIsNoCopy(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		for _, born := range []int64{0, 7, 0} {
			n.home, n.born = "n1/here", born
			n.start(n.bucket.Bucket)
			pass(round)
			n.wantFailure("")
		}
	})
}

func TestTheGraceFollowsTheBackups(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.keptFor = func() (time.Duration, bool) { return 4 * grace, true }
		n.start(n.bucket.Bucket)
		n.fill("conv/1", 1, 30)
		pass(ripe)
		n.do(redaction("conv/1", 3))
		pass(round)
		n.keptFor = func() (time.Duration, bool) { return 0, false } // as on a new node
		n.start(n.bucket.Bucket)
		if pass(3 * grace); len(n.bucket.Deleted()) > 0 {
			t.Errorf("backups still need %q", n.bucket.Deleted())
		}
		if pass(2 * grace); len(n.bucket.Deleted()) == 0 {
			t.Error("the garbage stays")
		}
	})
}

// A restored cluster may hear of a short schedule long before the monthly one runs again.
func TestARestoredClusterKeepsTheGraceOfItsPredecessor(t *testing.T) {
	inBubble(t, func(t *testing.T, n *node) {
		n.keptFor = func() (time.Duration, bool) { return 4 * grace, true }
		n.start(n.bucket.Bucket)
		n.fill("conv/1", 1, 30)
		pass(ripe)
		next, name := n.restored(2), n.name()
		n.stop()
		next.keptFor = func() (time.Duration, bool) { return grace, true }
		next.start(n.bucket.Bucket)
		must.Get(0, next.archive.Adopt(t.Context(), name))
		must.Get(next.archive.Allow(t.Context()))
		if pass(3 * grace); next.status().Grace != 4*grace {
			t.Errorf("the grace is %v while the predecessor's backups are kept", next.status().Grace)
		}
		if pass(2 * grace); next.status().Grace != grace {
			t.Errorf("the grace is %v after they have expired", next.status().Grace)
		}
	})
}

func TestCopyFromBeforeTheArchiveStaysOut(t *testing.T) {
	inBubble(t, func(t *testing.T, live *node) {
		live.stop()
		live = newNode(t, nil)
		drill := live.restored(2)
		live.start(buckettest.Memory())
		pass(round)
		drill.start(live.bucket.Bucket)
		pass(round)
		if drill.wantOnlyReads(); !drill.status().Unclaimed {
			t.Error("the copy does not say that it only reads")
		}
	})
}

func TestSilentOwnerIsListedAndRemoved(t *testing.T) {
	inBubble(t, func(t *testing.T, live *node) {
		live.fill("conv/1", 1, 30)
		pass(ripe)
		drill := live.restored(2)
		drill.start(live.bucket.Bucket)
		name := query.OwnerName(must.Get(drill.archive.Allow(t.Context())))
		drill.fill("conv/drill", 1, 30)
		pass(ripe)
		if err := live.archive.Adopt(t.Context(), name); !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("adopting a live owner: %v", err)
		}
		drill.stop()
		pass(2 * grace)
		if listed := live.status().Neighbors; len(listed) != 1 || !listed[0].Silent || !live.bucketHas("conv/drill") {
			t.Fatalf("the other owners are %+v", listed)
		}
		must.Get(0, live.archive.Adopt(t.Context(), name))
		pass(grace + 3*round)
		live.wantTidy()
		folders := must.Get(live.bucket.Folders(t.Context()))
		if s := live.status(); len(s.Neighbors) != 0 || len(s.State.Owners) != 1 || len(folders) != 1 {
			t.Errorf("the folders are %q, and the status is %+v", folders, s)
		}
		must.Get(live.store.Check(nil))
	})
}
