package archive_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"testing"
	"testing/synctest"

	"tidemark"
	"tidemark/fsm"
	"tidemark/housekeeping/archive/bucket/buckettest"
	"tidemark/internal/query"
	"tidemark/testbed/must"
)

const level14Fixture = "testdata/level-14.json"

var writeFixture = flag.Bool("write-level-14", false, "write "+level14Fixture+" if it is missing")

// stored is a snapshot of a store, and its bucket.
type stored struct {
	Snapshot []byte
	Objects  map[string][]byte
}

// fillLevel14 leaves garbage, and a run with each kind of record.
func fillLevel14(n *node) {
	n.do(fsm.SetPolicy{Policy: tidemark.Policy{Prefix: "conv/", ArchiveAfter: age, KeepHot: 2}})
	n.fill("conv/1", 1, 3)
	silent := draft("conv/1", 4)
	silent.Attributes, silent.ClientTime = tidemark.Attributes{{Key: tidemark.SilentAttribute}}, 4711
	n.do(fsm.Append{Draft: silent, FanOut: tidemark.FanOut{Inboxes: inboxes}})
	for i := range 3 {
		n.do(fsm.Revise{Draft: draft("conv/1", 10+i), SeqID: 1})
	}
	n.do(fsm.Tidy{Timeline: "conv/1", First: 1, Last: 7, Compact: true})
	n.fill("conv/1", 20, 22)
	pass(ripe)
	n.do(redaction("conv/1", 2))
	n.fill("conv/1", 23, 24)
	pass(ripe)
}

func storedOf(n *node) []byte {
	snapshot := must.Get(n.store.OpenSnapshot())
	defer snapshot.Close()
	s := stored{Snapshot: must.Get(io.ReadAll(snapshot)), Objects: make(map[string][]byte)}
	for object := range n.bucket.List(n.t.Context(), "") {
		s.Objects[object.Name] = must.Get(io.ReadAll(must.Get(n.bucket.Get(n.t.Context(), object.Name))))
	}
	return must.Get(json.MarshalIndent(s, "", " "))
}

// What was archived at feature level 14 is read, and the same entries still make the same run: each replica hashes its
// own, whatever its version.
func TestLevel14Fixture(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		today := newNode(t, buckettest.Memory())
		fillLevel14(today)
		if _, err := os.Stat(level14Fixture); os.IsNotExist(err) && *writeFixture {
			must.Get(0, os.WriteFile(level14Fixture, storedOf(today), 0o644))
		}
		var s stored
		must.Get(0, json.Unmarshal(must.Get(os.ReadFile(level14Fixture)), &s))
		objects := buckettest.Memory()
		for name, data := range s.Objects {
			must.Get(0, objects.Put(t.Context(), name, bytes.NewReader(data), -1))
		}
		old := restore(t, bytes.NewReader(s.Snapshot), 2)
		old.start(objects)
		old.wantRuns("1-11")
		describe := func(n *node) string {
			page := must.Get(n.read("conv/1", 1, 100))
			explained := must.Get(n.reads().Explain("conv/1", 0, "m4", 10))
			return fmt.Sprintf("%s %v %x", must.Get(json.Marshal(page.Messages)), explained.Inboxes, n.runs()[0].Hash)
		}
		if got, want := describe(old), describe(today); got != want {
			t.Errorf("the fixture has\n%s\nwant\n%s", got, want)
		}
		_, problems, err := old.archive.Verify(t.Context(), "", query.RunPosition{})
		if len(problems) > 0 || err != nil {
			t.Errorf("verify: %v, %v", problems, err)
		}
		if r := old.do(fsm.Revise{Draft: draft("conv/1", 12), SeqID: 1}).(fsm.ReviseResult); !r.Duplicate {
			t.Errorf("the retry of an archived edit has %+v", r)
		}
	})
}
