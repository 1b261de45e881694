//go:build !race

package fsm

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/testbed/crashfs"
	"tidemark/testbed/depth"
)

const level17Fixture = "testdata/level-17.snapshot"

var (
	writeLevel17 = flag.Bool("write-level-17", false, "write "+level17Fixture+" if it is missing")
	leanSeeds    = flag.Uint64("lean.seeds", 0, "how many seeds TestLeanFormsChangeNoResult runs; 0 follows the depth")

	leanTimelines = []tidemark.TimelineID{"conv/pair", "conv/group", "inbox/ann"}
	leanUsers     = []string{"ann", "a user with a long name", "bob", "a user with a long name, too", "eve"}
)

// leanTwins get the same commands. Only one of them reaches LevelLean.
type leanTwins struct {
	*rand.Rand
	old, lean *archiveBench
	sent      []tidemark.Draft
	thaws     int
}

func TestLeanFormsChangeNoResult(t *testing.T) {
	t.Parallel()
	for seed := range cmp.Or(*leanSeeds, depth.Seeds(3)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			w := &leanTwins{Rand: rand.New(rand.NewPCG(seed, 17)), old: newArchiveBench(t), lean: newArchiveBench(t)}
			w.both(RaiseLevel{LevelDialogs})
			w.both(NameCluster{ID: tidemark.ClusterID{1}})
			w.both(TendArchive{Begin: true})
			for step := range depth.Pick(600, 1200) {
				if step == depth.Pick(200, 200*int(seed%3)) {
					w.old.do(RaiseLevel{LevelDialogs}.Encode())
					w.lean.do(RaiseLevel{LevelLean}.Encode())
				}
				w.step(leanTimelines[w.IntN(2)])
				if step%depth.Pick(149, 25) == 0 {
					w.compare()
				}
			}
			// A replica with other batches, which often forgets what it has in memory.
			log, follower := w.lean.log, newBench(t, crashfs.New())
			for applied := 0; applied < len(log); applied = int(follower.machine.Applied().Index) {
				follower.mustApply(log[applied:min(applied+1+w.IntN(200), len(log))]...)
				if w.IntN(3) > 0 {
					follower.succeed(follower.store.Sync())
				}
				follower.crash(vfs.CrashCloneCfg{})
			}
			if w.thaws < 5 || follower.dump() != w.lean.dump() {
				t.Errorf("the replicas differ, or %d thaws were too few", w.thaws)
			}
		})
	}
}

func (w *leanTwins) both(c encoder) {
	w.same(c, func(b *archiveBench) any {
		result, thaws := b.thawing(c.Encode())
		w.thaws += thaws
		return result
	})
}

func (w *leanTwins) same(what any, ask func(*archiveBench) any) {
	if got, want := ask(w.lean), ask(w.old); !reflect.DeepEqual(got, want) {
		w.lean.t.Fatalf("%+v:\n%+v\nwant\n%+v", what, got, want)
	}
}

func (w *leanTwins) someSeq(id tidemark.TimelineID) (tidemark.Head, tidemark.SeqID) {
	head, _ := w.old.store.Head(id)
	return head, head.First + tidemark.SeqID(w.Uint64N(head.Entries()+1))
}

func (w *leanTwins) step(id tidemark.TimelineID) {
	d := draft(string(id), spellingOf(len(w.sent)), "text")
	d.Sender = leanUsers[w.IntN(2)]
	if id == "conv/group" {
		d.Sender = leanUsers[w.IntN(len(leanUsers))]
		d.Attributes = tidemark.Attributes{{Key: tidemark.SilentAttribute}}[:w.IntN(9)/8]
	}
	w.sent = append(w.sent, d)
	earlier := w.sent[w.IntN(len(w.sent))]
	head, seq := w.someSeq(id)
	switch kind := w.IntN(1000); {
	case kind < 20:
		w.old.archive(id)
		w.lean.archive(id)
	case kind < 60:
		w.both(Revise{Draft: d, SeqID: seq &^ 7})
	case kind < 80:
		d.Payload, d.Attributes = nil, nil
		w.both(Revise{Draft: d, SeqID: seq, Redact: true})
	case kind < 90:
		w.both(Tidy{Timeline: id, First: head.First, Last: head.Last, Compact: true})
	case kind < 105:
		head, seq = w.someSeq(leanTimelines[w.IntN(3)])
		w.both(Trim{Timeline: head.Timeline, First: (head.First + seq) / 2})
	case kind < 106:
		w.both(DeleteTimeline{Timeline: id})
	case kind < 140: // an export in which an id was given again
		earlier.Timeline = ""
		content := earlier.Hash(tidemark.HashPayload(earlier.Payload))
		digest := tidemark.NextDigest(head.Digest, head.Last+1, head.LastTime, earlier.ID, content)
		w.both(Import{Timeline: id, First: head.Last + 1, Items: []ImportItem{{Draft: earlier, ServerTime: head.LastTime, Digest: digest}}})
	case kind < 260:
		earlier.Payload = earlier.Payload[w.IntN(2):]
		w.both(Append{Draft: earlier})
	default:
		w.both(Append{Draft: d, FanOut: tidemark.FanOut{Inboxes: leanTimelines[2 : 2+w.IntN(2)]}})
	}
}

func (w *leanTwins) compare() {
	w.lean.check()
	w.same("heads", func(b *archiveBench) any { return b.heads() })
	for _, user := range leanUsers {
		ack := Ack{Reader: tidemark.ReaderID(user), Rewind: true, Partial: true}
		for _, id := range leanTimelines {
			_, seq := w.someSeq(id)
			ack.Items = append(ack.Items, AckItem{Timeline: id, Read: new(max(seq, 1) - 1)})
		}
		w.both(ack)
		w.same(ack, func(b *archiveBench) any { return outcome(b.store.Conversations(ack.Reader, nil, 10)) })
		w.same(user, func(b *archiveBench) any {
			return outcome(b.store.Traces(tidemark.Principal(user), query.TracePosition{}))
		})
		d := w.sent[w.IntN(len(w.sent))]
		w.same(d, func(b *archiveBench) any {
			m, _, err := b.store.GetByID(d.Timeline, d.ID)
			return outcome(m, err)
		})
	}
	for _, id := range leanTimelines {
		w.same(id, func(b *archiveBench) any {
			return outcome(b.store.Read(query.Range{Timeline: id, Start: query.StartNewest, Limit: 50, MaxBytes: 1 << 20, Count: true}))
		})
	}
}

// outcome leaves out the fields of an error, because the runs of the twins have other sizes and hashes.
func outcome(value any, err error) any { return []any{value, fmt.Sprint(err)} }

func leanAppend(n int) []byte {
	d := draft("conv", spellingOf(n), "text")
	d.Sender = leanUsers[n/2%3]
	return Append{Draft: d, FanOut: tidemark.FanOut{Inboxes: leanTimelines[2:]}}.Encode()
}

// What was stored at feature level 17 opens, and the same log still makes the same records. Ids that differ only in
// case or hyphens are different ones, in both forms and across them.
func TestLevel17Fixture(t *testing.T) {
	t.Parallel()
	const messages = 20
	today := newDialogBench(t, 16)
	for n := range messages {
		if n == 7 {
			today.next(RaiseLevel{Level: 17}.Encode())
		}
		today.next(leanAppend(n))
	}
	today.next(Revise{Draft: draft("conv", spellingOf(30), "edit"), SeqID: 1}.Encode(), readUpTo("ann", "conv", 1))
	b := storedIn(t, level17Fixture, *writeLevel17, today)
	_, got := splitApplied(b.dump())
	if _, want := splitApplied(today.dump()); got != want {
		t.Errorf("the stored records are\n%s\nand today's\n%s", got, want)
	}
	for n := range messages {
		if r := b.next(leanAppend(n))[0].(AppendResult); !r.Duplicate || int(r.SeqID) != n+1 {
			t.Errorf("the retry of %s gives %+v", spellingOf(n), r)
		}
	}
	if page, err := b.store.Conversations("ann", nil, 1); err != nil || page.Unread[0] != 12 {
		t.Errorf("ann has %+v, %v", page, err)
	}
}
