//go:build !race

package fsm

import (
	"fmt"
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/raftlog"
)

// textEdit changes the payload of a message, or keeps it if the text is empty.
func textEdit(seq tidemark.SeqID, id, text string, attributes ...string) Revise {
	d := bobSays(id, text, attributes...)
	d.Type = ""
	return Revise{SeqID: seq, Draft: d, Partial: &PartialEdit{KeepType: true, KeepPayload: text == ""}}
}

func removal(seq tidemark.SeqID, id string, keys ...string) Revise {
	edit := textEdit(seq, id, "")
	edit.Partial.Remove = keys
	return edit
}

func (b *bench) wantContent(seq tidemark.SeqID, want string) {
	b.t.Helper()
	m, _, err := b.store.Get(tagged, seq)
	b.succeed(err)
	attributes := m.Attributes.Map()
	delete(attributes, tidemark.SaltAttribute)
	if got := fmt.Sprintf("%s|%s|%v", m.Type, m.Payload, attributes); got != want {
		b.t.Errorf("entry %d has %s, want %s", seq, got, want)
	}
}

func (b *bench) wantEditRefused(edit Revise, words string) {
	b.t.Helper()
	if err := refusalIn(b.seeded(edit)); err == nil || !strings.Contains(err.Error(), words) {
		b.t.Errorf("got %v, want a refusal with %q", err, words)
	}
}

func TestAPartialEditChangesWhatItNames(t *testing.T) {
	t.Parallel()
	b := saltBench(t)
	b.wantSeeded(Append{Draft: bobSays("root", "root")}, "new")
	file := bobSays("m", "teh", "file", "f", tidemark.TagsAttribute, "thread/1")
	file.Type = "file"
	b.wantSeeded(Append{Draft: file}, "new")
	salt := b.saltAt(2)

	b.wantSeeded(textEdit(2, "e1", "the"), "new")
	b.wantContent(2, "file|the|map[file:f tidemark.tags:thread/1]")
	b.wantContent(3, "file|the|map[file:f tidemark.tags:thread/1]")
	if now := b.saltAt(2); now == salt || now == "" {
		t.Errorf("the salt was %q, and is %q", salt, now)
	}
	b.wantSeeded(textEdit(2, "e2", "", "alt", "", tidemark.TagsAttribute, "link"), "new")
	b.wantContent(2, "file|the|map[alt: file:f tidemark.tags:link\nthread/1]")
	b.wantSeeded(removal(2, "e3", "absent", "file", tidemark.TagsAttribute), "new")
	b.wantContent(2, "file|the|map[alt: tidemark.tags:thread/1]")
	empty := textEdit(2, "e4", "")
	empty.Partial = &PartialEdit{}
	b.wantSeeded(empty, "new")
	b.wantContent(2, "||map[alt: tidemark.tags:thread/1]")

	b.wantSeeded(textEdit(1, "e5", "", tidemark.TagsAttribute, "link"), "new")
	b.wantSeeded(textEdit(1, "e6", "x", tidemark.TagsAttribute, ""), "new")
	if m, _, _ := b.store.Get(tagged, 1); hasAttribute(m.Attributes, tidemark.TagsAttribute) {
		t.Errorf("the message has %v", m.Attributes)
	}
}

func TestAPartialEditIsJudgedAsMerged(t *testing.T) {
	t.Parallel()
	b := saltBench(t)
	half := strings.Repeat("x", rule1AttributesBytes/2)
	b.wantSeeded(Append{Draft: bobSays("m", "x", "a", half, tidemark.SilentAttribute, "")}, "new")
	b.wantSeeded(Append{Draft: bobSays("r", "", tidemark.SilentAttribute, "", tidemark.TagsAttribute, "react/1/+")}, "new")
	b.wantEditRefused(textEdit(1, "e", ""), "names nothing")
	b.wantEditRefused(textEdit(1, "e", "", "b", half), "with those that the message keeps")
	b.wantEditRefused(removal(1, "e", tidemark.SilentAttribute), tidemark.SilentAttribute)
	b.wantEditRefused(removal(1, "e", ""), "empty key")
	b.wantEditRefused(removal(1, "e", half, half+"y"), "more than 4096 bytes")
	b.wantEditRefused(textEdit(2, "e", "x"), "of a reaction")
	both := textEdit(1, "e", "", "b", half)
	both.Partial.Remove = []string{"b"}
	b.wantEditRefused(both, "which attributes sets")
	recall := removal(1, "e", "a")
	recall.Redact = true
	b.wantEditRefused(recall, "together with content")
	both.Partial.Remove = []string{"a"}
	b.wantSeeded(both, "new") // and silent, without saying so
}

func TestAPartialEditIsRetriedByItsRequest(t *testing.T) {
	t.Parallel()
	for _, timeline := range []tidemark.TimelineID{tagged, "plain"} {
		b := saltBench(t)
		in := func(r Revise) Revise { r.Draft.Timeline = timeline; return r }
		first := bobSays("m", "x", "a", "1", "b", "2", tidemark.SaltAttribute, "the sender's")
		first.Timeline = timeline
		b.wantSeeded(Append{Draft: first}, "new")
		edit, clears := in(removal(1, "e", "a")), in(removal(1, "e", "a"))
		clears.Partial.KeepPayload = false
		b.wantSeeded(edit, "new")
		b.wantSeeded(edit, "duplicate")
		b.wantSeeded(clears, "[content]")
		b.wantSeeded(in(removal(1, "e", "b")), "[content]")
		// Without a salt, the hash of the revision would give the kept payload away.
		if m, _, _ := b.store.Get(timeline, 1); !tidemark.IsClusterSalt(m.Attributes.Value(tidemark.SaltAttribute)) {
			t.Errorf("the message in %s has %v", timeline, m.Attributes)
		}

		late := in(textEdit(1, "late", "y")) // its first attempt came before the level was raised
		b.wantSeeded(Revise{SeqID: 1, Draft: late.Draft}, "new")
		b.wantSeeded(late, "duplicate")
		b.wantSeeded(edit, "duplicate")
	}
}

func TestAPartialEditWeighsWhatItKeeps(t *testing.T) {
	t.Parallel()
	b := saltBench(t)
	b.wantSeeded(Append{Draft: bobSays("m", "x")}, "new")
	text := textEdit(1, "e", "y")
	whole := b.machine.Weigh(Revise{SeqID: 1, Draft: text.Draft}.Encode()).Weight
	if got := b.machine.Weigh(text.Encode()).Weight; got != whole+tidemark.MaxTags {
		t.Errorf("an edit that keeps the mentions weighs %d, and a whole one %d", got, whole)
	}
	perEntry := raftlog.MaxEntryWeight / b.machine.Weigh(removal(1, "e", "a").Encode()).Weight
	if perEntry*tidemark.MaxPayloadBytes > 16<<20 {
		t.Errorf("a log entry holds %d edits that keep their payload", perEntry)
	}
}
