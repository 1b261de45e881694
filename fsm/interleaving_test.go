package fsm

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/testbed/crashfs"
	"tidemark/testbed/depth"
)

// TestModel applies random commands to a machine and to a model, with random boundaries of entries
// and calls, restarts and losses of power. It compares every result, and from time to time the
// whole state.
func TestModel(t *testing.T) {
	t.Parallel()
	for seed := range depth.Seeds(12) {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 77))
			b, m := newBench(t, crashfs.New()), newModel()
			b.machine.batchBytes = 1 + random.IntN(4000)
			index, clock := uint64(0), int64(1e18)
			for round := range 60 {
				if seed%2 == 0 && round == 20 { // so that timelines have entries of both forms
					index++
					m.level = Level
					b.mustApply(entryOf(index, RaiseLevel{Level}.Encode()))
				}
				var entries []raftlog.Entry
				var checks []func(results [][]any)
				for range 1 + random.IntN(4) {
					index++
					clock += random.Int64N(3e9) - 5e8
					commands, check := someCommands(t, generator{random}, m, tidemark.Time(clock))
					entries = append(entries, raftlog.Entry{Index: index, Term: 1, Kind: raftlog.EntryCommands, Data: AppendEntry(nil, tidemark.Time(clock).Go(), commands)})
					at := len(checks)
					checks = append(checks, func(results [][]any) { check(results[at]) })
				}
				results := b.mustApply(entries...)
				for _, check := range checks {
					check(results)
				}
				switch random.IntN(12) {
				case 0:
					b.reopen()
					b.machine.batchBytes = 1 + random.IntN(4000)
				case 1:
					if err := b.machine.Sync(); err != nil {
						t.Fatal(err)
					}
					b.crash(vfs.CrashCloneCfg{})
				}
				if random.IntN(5) == 0 {
					compare(t, b, m)
				}
			}
			compare(t, b, m)
		})
	}
}

// compare compares the whole state.
func compare(t *testing.T, b *bench, m *model) {
	t.Helper()
	if b.machine.Level() != m.level {
		t.Fatalf("level is %d, want %d", b.machine.Level(), m.level)
	}
	there := 0
	for id, line := range m.timelines {
		if line.deleted {
			if _, err := b.store.Head(id); !errors.Is(err, tidemark.ErrTimelineNotFound) {
				t.Fatalf("%s was deleted, and its head is there: %v", id, err)
			}
			continue
		}
		there++
		page, err := b.store.Read(query.Range{Timeline: id, Start: query.StartSeq, Seq: 1, Limit: 10_000, MaxBytes: 1 << 30})
		if err != nil || len(page.Messages) != len(line.messages)-line.trimmed {
			t.Fatalf("%s has %d messages, %v, want %d without the first %d", id, len(page.Messages), err, len(line.messages), line.trimmed)
		}
		digest := page.PreviousDigest
		for i := range page.Messages {
			got, want := &page.Messages[i], line.messages[i+line.trimmed]
			if want.compacted {
				if *got.Revises != (tidemark.Revises{Superseded: true, Compacted: true}) || got.Source != nil || got.ID != "" || got.ServerTime != want.time {
					t.Fatalf("%s %d was compacted, and is %+v", id, got.SeqID, got)
				}
				digest = got.ChainDigest(digest)
				continue
			}
			if source := want.source; source != nil && m.isGone(id, source) {
				if got.Source == nil || !got.Source.Gone || got.Sender != "" || got.Payload != nil {
					t.Fatalf("%s %d refers to a message that is gone, and is %+v", id, got.SeqID, got)
				}
				want = modelMessage{draft: tidemark.Draft{ID: want.draft.ID}, time: want.time, source: source}
			} else if source != nil && m.timelines[source.Timeline].messages[source.SeqID-1].compacted {
				want.draft.Sender = ""
			} else if got.Source != nil && got.Source.Gone {
				t.Fatalf("%s %d refers to %+v, which is not gone", id, got.SeqID, got.Source)
			}
			compareRevision(t, m, id, got, &want)
			sameSource := got.Source == nil && want.source == nil ||
				got.Source != nil && want.source != nil && got.Source.Timeline == want.source.Timeline && got.Source.SeqID == want.source.SeqID
			if got.ID != want.draft.ID || got.Sender != want.draft.Sender || got.ServerTime != want.time || !sameSource {
				t.Fatalf("%s %d is %+v, want %+v", id, got.SeqID, got, want)
			}
			if digest = got.ChainDigest(digest); digest != got.Digest {
				t.Fatalf("%s %d has digest %v, and the chain makes %v", id, got.SeqID, got.Digest, digest)
			}
		}
		recipients, err := b.store.Recipients(id, "", 1000)
		if err != nil || recipients.Version != line.version || !slices.Equal(recipients.Inboxes, slices.Sorted(maps.Keys(line.recipients))) {
			t.Fatalf("recipients of %s are %+v, %v, want version %d of %v", id, recipients, err, line.version, line.recipients)
		}
		compareCursors(t, b, id, line)
		compareCounts(t, b, m, id, line)
	}
	if heads := b.heads(); len(heads) != there {
		t.Fatalf("there are %d timelines, want %d", len(heads), there)
	}
}

// compareRevision compares the revision of a message, or of the message that a reference points to.
func compareRevision(t *testing.T, m *model, id tidemark.TimelineID, got *tidemark.Message, want *modelMessage) {
	t.Helper()
	line, at := m.timelines[id], want
	if want.source != nil && (got.Source == nil || !got.Source.Gone) {
		line = m.timelines[want.source.Timeline]
		at = &line.messages[want.source.SeqID-1]
	}
	content := at.content
	if at.compacted {
		if got.Revises == nil || *got.Revises != (tidemark.Revises{Superseded: true, Compacted: true}) {
			t.Fatalf("%s %d refers to a compacted entry, and is %+v", id, got.SeqID, got)
		}
		content = ""
	} else if at.revises != nil {
		wanted := *at.revises
		target := &line.messages[wanted.SeqID-1]
		wanted.Gone = int(wanted.SeqID) <= line.trimmed
		wanted.Superseded = !wanted.Gone && target.revision.Number > wanted.Number
		content = ""
		if !wanted.Gone && !wanted.Superseded {
			content = target.content
		}
		if got.Revises != nil {
			wanted.Content = got.Revises.Content // the digest chain checks it
		}
		if got.Revises == nil || *got.Revises != wanted {
			t.Fatalf("%s %d revises %+v, want %+v", id, got.SeqID, got.Revises, wanted)
		}
	} else if got.Revises != nil {
		t.Fatalf("%s %d revises %+v, and is no revision entry", id, got.SeqID, got.Revises)
	}
	if number := at.revision.Number; (got.Revision != nil) != (number > 0) || number > 0 &&
		(got.Revision.Number != number || got.Revision.SeqID != at.revision.SeqID || got.Revision.Time != at.revision.Time || got.Revision.Redacted != at.revision.Redacted) {
		t.Fatalf("%s %d has revision %+v, want %+v", id, got.SeqID, got.Revision, at.revision)
	}
	if string(got.Payload) != content {
		t.Fatalf("%s %d is %+v, want payload %q", id, got.SeqID, got, content)
	}
}

// compareCounts compares the counts of all messages and of the newest ones.
func compareCounts(t *testing.T, b *bench, m *model, id tidemark.TimelineID, line *modelTimeline) {
	t.Helper()
	var messages []tidemark.SeqID // the newest first
	for i := len(line.messages) - 1; i >= line.trimmed; i-- {
		if message := &line.messages[i]; !message.gone && !m.isRevision(message) {
			messages = append(messages, tidemark.SeqID(i+1))
		}
	}
	head, err := b.store.Head(id)
	if err != nil || head.Count() != uint64(len(messages)) {
		t.Fatalf("%s has %d messages (%+v), %v, want %d", id, head.Count(), head, err, len(messages))
	}
	for keep := 1; keep < len(messages)+2; keep++ {
		want, point := query.TrimPoint{First: head.Last + 1}, query.TrimPoint{}
		if kept := min(keep, len(messages)); kept > 0 {
			want = query.TrimPoint{First: messages[kept-1], Messages: uint64(len(messages) - kept)}
		}
		if point, err = b.store.TrimPoint(id, &tidemark.Policy{MaxMessages: uint64(keep)}, 0); err != nil || point.First != want.First || point.Messages != want.Messages {
			t.Fatalf("the newest %d messages of %s, which has %v, begin at %+v, %v", keep, id, messages, point, err)
		}
	}
}

func compareCursors(t *testing.T, b *bench, id tidemark.TimelineID, line *modelTimeline) {
	t.Helper()
	if count, _, err := b.store.CountCursors(id, 0); err != nil || count != uint64(len(line.cursors)) {
		t.Fatalf("%s has %d cursors, %v, want %d", id, count, err, len(line.cursors))
	}
	for reader, want := range line.cursors {
		got, found, err := b.store.Cursor(id, reader)
		if want.UpdatedTime = got.UpdatedTime; err != nil || !found || got != want {
			t.Fatalf("cursor of %s in %s is %+v, %t, %v, want %+v", reader, id, got, found, err, want)
		}
		unread := uint64(0)
		for i, message := range line.messages {
			seq := tidemark.SeqID(i + 1)
			if i >= line.trimmed && seq > want.Read && seq >= want.Floor && !message.uncounted && !message.gone && tidemark.UserOf(message.draft.Sender) != reader.User() {
				unread++
			}
		}
		page, err := b.store.Conversations(reader, nil, 1000)
		at := slices.IndexFunc(page.Cursors, func(c tidemark.Cursor) bool { return c.Timeline == id })
		if err != nil || at < 0 || page.Unread[at] != unread {
			t.Fatalf("%s has %+v unread in %s, %v, want %d", reader, page, id, err, unread)
		}
		if !slices.IsSortedFunc(page.Heads, func(a, b tidemark.Head) int { return int(b.LastTime - a.LastTime) }) {
			t.Fatalf("conversations of %s are not by activity: %+v", reader, page.Heads)
		}
		from, err := b.store.Read(query.Range{Timeline: id, Reader: reader, Start: query.StartSeq, Seq: 1, Limit: 1, MaxBytes: 1 << 30})
		first := max(want.Floor, tidemark.SeqID(line.trimmed+1))
		if err != nil || len(from.Messages) > 0 && from.Messages[0].SeqID != first || len(from.Messages) == 0 && int(first) <= len(line.messages) {
			t.Fatalf("%s sees %s from %+v on, %v; its floor is %d", reader, id, from.Messages, err, want.Floor)
		}
	}
}
