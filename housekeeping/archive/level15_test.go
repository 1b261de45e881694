package archive_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive"
	"tidemark/housekeeping/archive/bucket"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/testbed/must"
)

const (
	level15Fixture = "testdata/level-15.json"
	// level15Time is how long fillLevel15 takes.
	level15Time = 2*ripe + grace + round
)

var writeLevel15 = flag.Bool("write-level-15", false, "write "+level15Fixture+" if it is missing")

// The two owners in the fixture. The second was restored from the first.
var (
	level15First  = tidemark.History{Cluster: tidemark.ClusterID{2}, Epoch: 1}
	level15Second = tidemark.History{Cluster: tidemark.ClusterID{3}, Epoch: 1}
)

// fillLevel15 leaves the markers of a silent owner and of one that reads its objects, and the word of a twin.
func fillLevel15(t *testing.T) *node {
	seed := newNode(t, nil)
	seed.stop()
	first := seed.restored(2)
	first.do(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "conv/", ArchiveAfter: age, KeepHot: 2}})
	first.start(buckettest.Memory())
	first.fill("conv/1", 1, 30)
	pass(ripe)
	first.stop()
	twin := first.restored(3)
	twin.start(first.bucket.Bucket)
	must.Get(twin.archive.Allow(t.Context()))
	twin.fill("conv/2", 1, 30)
	pass(ripe + grace)
	second := twin.cloned()
	second.start(first.bucket.Bucket)
	must.Get(0, second.collectNow())
	pass(round)
	twin.stop()
	second.stop()
	return second
}

// withLevel15 runs a test on the fixture, at the time at which that was written.
func withLevel15(t *testing.T, test func(t *testing.T, snapshot []byte, objects bucket.Bucket)) {
	synctest.Test(t, func(t *testing.T) {
		if _, err := os.Stat(level15Fixture); os.IsNotExist(err) && *writeLevel15 {
			must.Get(0, os.WriteFile(level15Fixture, storedOf(fillLevel15(t)), 0o644))
		} else {
			time.Sleep(level15Time)
		}
		var s stored
		must.Get(0, json.Unmarshal(must.Get(os.ReadFile(level15Fixture)), &s))
		objects := buckettest.Memory()
		for name, data := range s.Objects {
			must.Get(0, objects.Put(t.Context(), name, bytes.NewReader(data), -1))
		}
		test(t, s.Snapshot, objects)
	})
}

// The owner knows its location by the seal, also in the copy of a marker, and heeds the word of its twin.
func TestLevel15FixtureForItsOwner(t *testing.T) {
	t.Parallel()
	withLevel15(t, func(t *testing.T, snapshot []byte, objects bucket.Bucket) {
		n := install(t, bytes.NewReader(snapshot), func(*raftlog.Applied) {})
		n.start(objects)
		pass(round)
		n.wantIntact()
		n.wantFailure("a clone of this cluster has used its name")
		own := query.OwnerPrefix(level15Second)
		for _, name := range []string{own + "disputed/owner.json", own + "owner.json"} {
			must.Get(0, objects.Delete(t.Context(), name))
			pass(round)
			n.wantFailure("")
		}
		n.fill("conv/3", 1, 30)
		pass(ripe)
		n.wantRuns("1-28 1-28 1-28")
	})
}

// Another cluster has only the markers to tell who is alive, and whose objects that one reads.
func TestLevel15FixtureForAStranger(t *testing.T) {
	t.Parallel()
	withLevel15(t, func(t *testing.T, _ []byte, objects bucket.Bucket) {
		n := newNode(t, objects)
		pass(round)
		owners := map[tidemark.History]archive.Neighbor{}
		for _, owner := range n.status().Neighbors {
			owners[owner.History] = owner
		}
		first, second := owners[level15First], owners[level15Second]
		if len(owners) != 2 || !first.Silent || second.Silent || time.Since(second.Written) != 2*round {
			t.Errorf("the other owners are %+v", owners)
		}
		must.Get(0, n.archive.Adopt(t.Context(), query.OwnerName(level15First)))
		pass(round)
		n.wantFailure("is alive and may need")
	})
}
