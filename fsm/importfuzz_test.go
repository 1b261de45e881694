package fsm

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore"
	"tidemark/testbed/depth"
)

// Whatever an import claims, the commands after it stop no machine, every read is answered, the store stays sound, and
// its export can be imported.
func FuzzCommandsAfterAnImport(f *testing.F) {
	for seed := range depth.Seeds(20) {
		random := rand.New(rand.NewPCG(seed, 18))
		choices := make([]byte, 500)
		for i := range choices {
			choices[i] = byte(random.Uint32())
		}
		f.Add(choices)
	}
	f.Fuzz(func(t *testing.T, choices []byte) {
		t.Parallel()
		s := &script{archiveBench: newArchiveBench(t), choices: choices[:min(len(choices), 2000)]}
		s.do(RaiseLevel{Level: pick(s, LevelArchive, Level, Level)}.Encode(),
			NameCluster{ID: tidemark.ClusterID{1}}.Encode(), TendArchive{Begin: true}.Encode())
		s.importSome()
		for len(s.choices) > 0 {
			s.step()
			s.readAll()
		}
		s.check()
		for object, content := range s.contents {
			s.do(Thaw{Object: object.String(), Content: content}.Encode())
		}
		if head := s.head(); !head.Deleted && head.Last > 0 {
			target := benchAt(t, Level)
			target.mustImport(exportOf(t, s.bench))
			if got := target.page().Head; got.Last != head.Last || got.Digest != head.Digest {
				t.Errorf("the copy is %+v; want %+v", got, head)
			}
		}
	})
}

// script makes commands from choices. It has few names, so that the commands meet.
type script struct {
	*archiveBench
	choices []byte
}

// below returns the next choice, and 0 after the last one.
func (s *script) below(n int) int {
	if len(s.choices) == 0 {
		return 0
	}
	choice := int(s.choices[0]) % n
	s.choices = s.choices[1:]
	return choice
}

func pick[T any](s *script, options ...T) T { return options[s.below(len(options))] }

// head also returns what is left of a deleted timeline.
func (s *script) head() tidemark.Head {
	batch := s.store.NewBatch()
	defer batch.Discard()
	head, _, err := batch.AnyHead(moved)
	if err != nil {
		s.t.Fatal(err)
	}
	return head
}

// near returns one of the SeqIDs up to last.
func (s *script) near(last tidemark.SeqID) tidemark.SeqID {
	return last - min(last, tidemark.SeqID(s.below(6)))
}

func (s *script) draft() tidemark.Draft {
	d := draft(moved, fmt.Sprint("m", s.below(24)), pick(s, "", "text"))
	switch s.below(6) {
	case 0:
		d.Sender = "ann#phone"
	case 1:
		d.Sender, d.Attributes = "bob", tidemark.Attributes{{Key: tidemark.SilentAttribute}}
	case 2, 3:
		tag := fmt.Sprintf(pick(s, "thread/%d", "react/%d/x", "unreact/%d/x", "@all\n%d"), s.below(4))
		d.Sender = "bob"
		d.Attributes = tidemark.Attributes{{Key: tidemark.SilentAttribute}, {Key: tidemark.TagsAttribute, Value: tag}}
	}
	return d
}

func (s *script) step() {
	head := s.head()
	seq := s.near(head.Last + 1)
	var command encoder
	switch kind := s.below(22); {
	case kind < 5:
		s.importSome()
		return
	case kind < 8:
		command = Append{Draft: s.draft(), FanOut: tidemark.FanOut{Recipients: s.below(2) == 0}}
	case kind < 12:
		command = s.revision(seq)
	case kind < 13:
		command = Trim{Timeline: moved, First: seq}
	case kind < 15:
		id := pick[tidemark.TimelineID](s, moved, moved, "inbox/bob")
		command = Tidy{Timeline: id, First: pick(s, head.First, 1), Last: head.First + 900, Compact: true}
	case kind < 17:
		s.archive(moved)
		return
	case kind < 18:
		command = SetParticipants{Timeline: moved, Change: pick(s,
			tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob", First: seq}}},
			tidemark.ParticipantChange{Remove: []tidemark.Principal{"bob"}})}
	case kind < 19:
		command = Ack{Reader: "bob", Items: []AckItem{{Timeline: moved, Read: &seq}}}
	case kind < 21:
		s.tendRuns()
		return
	default:
		// After two hours, an append may take the id of an archived message.
		s.mustApply(entryOf(s.machine.Applied().Index+7200, Noop{}.Encode()))
		command = pick[encoder](s, DeleteTimeline{Timeline: moved}, RaiseLevel{Level: Level}, Noop{})
	}
	s.thawing(command.Encode())
}

// tendRuns gives a run up, and has the references to those of a deleted timeline marked.
func (s *script) tendRuns() {
	page, err := s.store.Archive().Runs("", query.RunPosition{}, 10)
	if err != nil {
		s.t.Fatal(err)
	}
	if len(page.Runs) > 0 && s.store.Level() >= LevelLostRuns {
		s.do(Thaw{Object: pick(s, page.Runs...).Object.String(), Lost: true}.Encode())
	}
	for _, run := range s.remains().Runs {
		references, err := s.store.ReferencesTo(s.Content(&run))
		if err != nil {
			s.t.Fatal(err)
		}
		s.do(CleanUp{Number: run.Object.Number, References: references, Run: run.Object.Last}.Encode())
	}
}

func (b *bench) remains() query.Remains {
	b.t.Helper()
	left, err := b.store.Remains()
	if err != nil {
		b.t.Fatal(err)
	}
	return left
}

// revision is often the request whose hash a message claims.
func (s *script) revision(seq tidemark.SeqID) Revise {
	c := Revise{Draft: s.draft(), SeqID: seq, Redact: s.below(3) == 0}
	if m, _, err := s.store.Get(moved, seq); err == nil && m.ID != "" && s.below(4) == 0 {
		c.Draft, c.Redact = draft(moved, string(m.ID), ""), true
	}
	if c.Redact {
		c.Draft.Payload, c.Draft.Attributes = nil, nil
	}
	return c
}

func (s *script) importSome() {
	head := s.head()
	next := head.Last + 1
	c := Import{Timeline: moved, First: pick(s, next, next, next, next, max(1, s.near(next)), next+1021)}
	if c.First > next {
		c.Previous = pick(s, tidemark.Digest{7}, tidemark.Digest{})
	}
	at := head.LastTime
	if head.Last == 0 {
		at = pick(s, tidemark.Time(tidemark.MinTime.UnixNano()), 0, 3600e9)
	}
	previous := head.Digest
	for i := range s.below(5) {
		at += pick[tidemark.Time](s, 0, 1e9)
		seq := c.First + tidemark.SeqID(i)
		item := s.item(seq)
		item.ServerTime = at
		message := item.message(seq)
		if previous = message.digestAfter(previous); s.below(3) == 0 && c.First == next && next > 1 {
			item.Digest = previous
		}
		c.Items = append(c.Items, item)
	}
	if len(c.Items) == 0 {
		c.Previous, c.PreviousTime = pick(s, head.Digest, tidemark.Digest{7}), at
		if c.Previous == (tidemark.Digest{}) {
			return // package rpc refuses it
		}
	}
	s.thawing(c.Encode())
}

func (s *script) item(seq tidemark.SeqID) ImportItem {
	item := ImportItem{Draft: s.draft()}
	d, number, redacted := &item.Draft, uint64(1+s.below(3)), s.below(4) == 0
	d.Timeline = ""
	switch s.below(6) {
	case 0:
		return compactedItem(0, tidemark.Digest{1, byte(seq)})
	case 1:
		request := tidemark.RevisionRequestHash(seq, true, &tidemark.Draft{ClientTime: tidemark.NoTime})
		item.Revision = &tidemark.Revision{
			Number: number, Redacted: redacted, Time: pick[tidemark.Time](s, 0, 1<<62),
			Original: pick(s, request, d.Hash(tidemark.HashPayload(nil)), tidemark.ContentHash{}),
		}
	case 2, 3:
		item.Revises = &tidemark.Revises{
			SeqID: s.near(seq - 1), Number: number, Redacted: redacted, Superseded: !redacted && s.below(3) == 0,
		}
		if !redacted {
			item.Revises.Content = d.Hash(tidemark.HashPayload(d.Payload)) // right if the message has this sender
		}
	default:
		return item
	}
	if redacted || item.Revises != nil && item.Revises.Superseded {
		d.Payload, d.Attributes = nil, nil
	}
	return item
}

// Content implements query.Held.
func (s *script) Content(run *query.Run) *query.RunContent {
	content, err := pebblestore.ParseRun(run, s.contents[run.Object])
	if err != nil {
		s.t.Fatal(err)
	}
	return content
}

func (s *script) Short() bool { return false }

// readAll fails for any error but those that a client can cause.
func (s *script) readAll() {
	s.t.Helper()
	answered := func(_ any, err error) {
		s.t.Helper()
		if err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) && !errors.Is(err, tidemark.ErrMessageNotFound) {
			s.t.Fatalf("after entry %d: %v", s.machine.Applied().Index, err)
		}
	}
	reads, head := s.store.Archive().Reads(nil, s), s.head()
	policy := tidemark.Policy{MaxAge: 1, MaxMessages: 1, MaxBytes: 1, CursorMaxIdle: 1, CompactRevisionsAfter: 1}
	timelines := []tidemark.TimelineID{moved, "inbox/bob"}
	for _, id := range timelines {
		for _, start := range []query.Start{query.StartSeq, query.StartNewest, query.StartTime} {
			answered(reads.Read(query.Range{Timeline: id, Start: start, Limit: 1000, MaxBytes: 1 << 20, Count: true}))
		}
		answered(reads.Explain(id, 0, "m1", 10))
		answered(reads.TrimPoint(id, &policy, math.MaxInt64))
		answered(s.store.IdleCursors(id, math.MaxInt64, 10))
		_, _, err := s.store.Superseded(id, 0, tidemark.NoTime, math.MaxInt64)
		answered(nil, err)
		_, _, _, err = s.store.Unmarked(id, 0)
		answered(nil, err)
		_, _, _, err = s.store.NextDue(id, &policy, 0)
		answered(nil, err)
	}
	answered(reads.ReadSync(query.SyncQuery{
		Reader: "bob", MaxMessages: 100, MaxBytes: 1 << 20,
		Positions: []query.SyncPosition{{Timeline: moved, After: head.Last / 2}, {Timeline: "inbox/bob"}},
	}))
	cursors, err := reads.CursorsIn("bob", timelines)
	answered(nil, err)
	answered(reads.Previews(&cursors, 1<<20))
	answered(reads.Conversations("bob", nil, 10))
	answered(reads.Traces("ann", query.TracePosition{}))
	answered(reads.Feed(query.ChangesQuery{MaxChanges: 1000, MaxBytes: 1 << 20}))
}
