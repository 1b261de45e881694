//go:build !race

package fsm

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/fsm/fsmpb"
)

// seeded applies a command in an entry with a seed. If a rehearsal knows the result, that must be the same.
func (b *bench) seeded(c encoder) any {
	b.t.Helper()
	rehearsal := b.rehearse(c.Encode())
	e := entryOf(b.machine.Applied().Index+1, c.Encode())
	e.Data = AppendSeed(e.Data, Seed{1, byte(e.Index)})
	result := b.mustApply(e)[0][0]
	if got, want := fmt.Sprint(rehearsal.Result), fmt.Sprint(result); !rehearsal.Writes && got != want {
		b.t.Errorf("the rehearsal says %s, and the result is %s", got, want)
	}
	return result
}

// wantSeeded compares the outcome of an append or a revision: "new", "duplicate", or the fields that differ.
func (b *bench) wantSeeded(c encoder, want string) {
	b.t.Helper()
	result := b.seeded(c)
	got := "new"
	if conflict, ok := errors.AsType[*tidemark.MessageIDConflictError](refusalIn(result)); ok {
		got = fmt.Sprint(conflict.Fields)
	} else if err := refusalIn(result); err != nil {
		got = err.Error()
	} else if isRetry(result) {
		got = "duplicate"
	}
	if got != want {
		b.t.Errorf("got %s, want %s", got, want)
	}
}

func (b *bench) saltAt(seq tidemark.SeqID) string {
	b.t.Helper()
	m, _, err := b.store.Get(tagged, seq)
	b.succeed(err)
	return m.Attributes.Value(tidemark.SaltAttribute)
}

func saltBench(t *testing.T) *bench {
	b := newDialogBench(t, Level)
	b.next(channel(false))
	return b
}

// bobSays returns a draft with attributes, which are given as keys and values.
func bobSays(id, text string, attributes ...string) tidemark.Draft {
	d := draft(string(tagged), id, text)
	d.Sender = "bob"
	for pair := range slices.Chunk(attributes, 2) {
		d.Attributes = append(d.Attributes, tidemark.Attribute{Key: pair[0], Value: pair[1]})
	}
	return d
}

func TestEachWayIntoAConversationGetsASalt(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, Level)
	creation := SetParticipants{
		Timeline: tagged, Message: &Append{Draft: bobSays("created", "x")},
		Change: tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}},
	}
	b.seeded(creation)
	if again := b.seeded(creation); !isRetry(again) {
		t.Errorf("the retry gets %+v", again)
	}
	b.next(channel(false))
	b.wantSeeded(Append{Draft: bobSays("sorted", "x", "a", "1", "z", "2")}, "new")
	twice := Append{Draft: bobSays("twice", "x")}
	batch := AppendBatch{Items: []Append{twice, twice, {Draft: bobSays("once", "x")}}}
	b.wantSeeded(batch, "new")
	b.wantSeeded(batch, "duplicate")
	reaction := taggedBy("cy", 1, "react/2/x")
	reaction.Draft.Type = strings.Repeat("t", rule19ReaderBytes) // the cluster's salt does not count
	b.wantSeeded(reaction, "new")
	b.wantSeeded(reaction, "duplicate")
	b.wantSeeded(Revise{SeqID: 1, Draft: bobSays("edit", "y")}, "new")

	seen := map[string]bool{}
	for seq := tidemark.SeqID(1); seq <= 5; seq++ {
		salt := b.saltAt(seq)
		if raw, err := base64.RawURLEncoding.DecodeString(salt); err != nil || len(raw) != 16 || seen[salt] {
			t.Errorf("message %d has the salt %q", seq, salt)
		}
		seen[salt] = true
	}
	m, _, err := b.store.Get(tagged, 2)
	b.succeed(cmp.Or(err, m.Attributes.Validate("attributes")))
}

func TestWhatGetsNoSalt(t *testing.T) {
	t.Parallel()
	b := saltBench(t)
	room := rule1AttributesBytes - len("k") - len(tidemark.SaltAttribute) - rule22SaltBytes
	b.wantSeeded(Append{Draft: bobSays("fits", "x", "k", strings.Repeat("v", room))}, "new")
	b.wantSeeded(Append{Draft: bobSays("full", "x", "k", strings.Repeat("v", room+1))}, "new")
	b.wantSeeded(Append{Draft: bobSays("own", "x", tidemark.SaltAttribute, "mine")}, "new")
	b.next(Append{Draft: bobSays("without a seed", "x")}.Encode())
	item := ImportItem{Draft: bobSays("imported", "x"), ServerTime: 1e18}
	b.succeed(b.seeded(Import{Timeline: tagged, First: 5, Items: []ImportItem{item}}).(ImportResult).Err)
	if got := fmt.Sprint(len(b.saltAt(1)), b.saltAt(2), b.saltAt(3), b.saltAt(4), b.saltAt(5)); got != "22mine" {
		t.Errorf("the salts are %s", got)
	}
	b.wantSeeded(Append{Draft: bobSays("own", "x")}, "[attributes]")

	b.wantSeeded(Append{Draft: draft("plain", "m", "x")}, "new")
	b.wantSeeded(Revise{SeqID: 1, Draft: draft("plain", "e", "y")}, "new")
	if m := b.lastOf("plain"); len(m.Attributes) > 0 {
		t.Errorf("a plain timeline has %v", m.Attributes)
	}
	b.wantSeeded(Append{Draft: draft("plain", "m", "other")}, "[]")
}

func TestARetryIsComparedByItsSaltWhileThatExists(t *testing.T) {
	t.Parallel()
	b := saltBench(t)
	sent, other := Append{Draft: bobSays("m", "1234")}, Append{Draft: bobSays("m", "1235")}
	first := b.seeded(sent).(AppendResult)
	if again := b.seeded(sent).(AppendResult); !again.Duplicate || again.Digest != first.Digest {
		t.Errorf("got %+v after %+v", again, first)
	}
	b.wantSeeded(Append{Draft: bobSays("m", "1234", tidemark.SaltAttribute, b.saltAt(1))}, "duplicate")
	b.wantSeeded(Append{Draft: bobSays("m", "1234", tidemark.SaltAttribute, "mine")}, "[attributes]")
	b.wantSeeded(other, "[payload]")

	edit, otherEdit := Revise{SeqID: 1, Draft: bobSays("e", "5678")}, Revise{SeqID: 1, Draft: bobSays("e", "5679")}
	b.wantSeeded(edit, "new")
	b.wantSeeded(edit, "duplicate")
	b.wantSeeded(otherEdit, "[content]")

	b.wantSeeded(Revise{SeqID: 1, Redact: true, Draft: bobSays("r", "")}, "new")
	for _, guess := range []encoder{sent, other, edit, otherEdit} { // the answer confirms no guess
		b.wantSeeded(guess, "duplicate")
	}
	stranger, later := sent, sent
	stranger.Draft.Sender, later.Draft.ClientTime = "ann", 5
	b.wantSeeded(stranger, "[sender]")
	b.wantSeeded(later, "[client_time]")
	b.wantSeeded(Append{Draft: edit.Draft}, "[]")
	b.wantSeeded(Revise{SeqID: 1, Draft: sent.Draft}, "[]")
	b.wantSeeded(Revise{SeqID: 1, Draft: bobSays("r", "x")}, "[redact]")
	b.wantSeeded(Revise{SeqID: 2, Draft: edit.Draft}, "[seq_id]")
	otherEdit.Draft.Sender = "ann"
	b.wantSeeded(otherEdit, "[sender]")

	b.next(Trim{Timeline: tagged, First: 2}.Encode())
	b.wantSeeded(edit, "duplicate")
}

// An app that forwards a message copies its attributes, and so does the import of another site's messages.
func TestACopyGetsASaltOfItsOwn(t *testing.T) {
	t.Parallel()
	b := saltBench(t)
	b.wantSeeded(Append{Draft: bobSays("m1", "1234")}, "new")
	b.wantSeeded(Append{Draft: bobSays("m2", "other", tidemark.SaltAttribute, b.saltAt(1))}, "new")
	if b.saltAt(2) == b.saltAt(1) {
		t.Error("the copy shows the salt of its original")
	}
	b.wantSeeded(Append{Draft: bobSays("m1", "1234", tidemark.SaltAttribute, b.saltAt(2))}, "duplicate")
	b.wantSeeded(Append{Draft: bobSays("m1", "4321", tidemark.SaltAttribute, b.saltAt(2))}, "[payload]")
}

func TestAnEditInheritsNoSalt(t *testing.T) {
	t.Parallel()
	b := saltBench(t)
	b.wantSeeded(Append{Draft: bobSays("root", "x")}, "new")
	b.wantSeeded(Append{Draft: bobSays("m", "x", tidemark.TagsAttribute, "thread/1")}, "new")
	appended, own := b.saltAt(2), tidemark.NewSalt()
	seen := map[string]bool{appended: true}
	for i, given := range []string{"", appended, appended, own, own} {
		edit := Revise{SeqID: 2, Draft: bobSays(fmt.Sprint(i), "y")} // the cluster also adds the tag of the thread
		if given != "" {
			edit.Draft.Attributes = tidemark.Attributes{{Key: tidemark.SaltAttribute, Value: given}}
		}
		b.wantSeeded(edit, "new")
		b.wantSeeded(edit, "duplicate")
		salt := b.saltAt(2)
		if len(salt) != rule22SaltBytes || seen[salt] || (i == 3) != (salt == own) {
			t.Errorf("edit %d brings the salt %q, and has %q", i, given, salt)
		}
		seen[salt] = true
	}
}

func TestNoRecordHasAHashWithoutItsSalt(t *testing.T) {
	t.Parallel()
	b := saltBench(t)
	sent, edit := bobSays("m", "1234"), bobSays("e", "5678")
	b.wantSeeded(Append{Draft: sent}, "new")
	salts := b.saltAt(1)
	b.wantSeeded(Revise{SeqID: 1, Draft: edit}, "new")
	salts += " " + b.saltAt(1)
	b.wantSeeded(Revise{SeqID: 1, Redact: true, Draft: bobSays("r", "")}, "new")
	stored := b.dump()
	for name, hash := range map[string]tidemark.ContentHash{
		"message": contentOf(&sent), "edit": contentOf(&edit), "request": tidemark.RevisionRequestHash(1, false, &edit),
	} {
		if strings.Contains(stored, fmt.Sprintf("%x", hash[:8])) {
			t.Errorf("the store confirms a guess of the %s", name)
		}
	}
	for salt := range strings.FieldsSeq(salts) {
		if strings.Contains(stored, fmt.Sprintf("%x", salt)) {
			t.Errorf("the store keeps the salt %s", salt)
		}
	}
}

// Each replica, and each later version, must find the same salt in the same entry.
func TestGoldenSeed(t *testing.T) {
	t.Parallel()
	seed := Seed([]byte("0123456789abcdef"))
	encoded := AppendSeed(AppendEntry(nil, goldenTime, [][]byte{Noop{}.Encode()}), seed)
	data := readGolden(t, "entry-with-seed", encoded)
	decoded, err := decodeEntry(data, nil)
	var message fsmpb.Entry
	if err := errors.Join(err, proto.Unmarshal(data, &message)); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(encoded, data) || decoded.seed != seed || !bytes.Equal(message.GetSeed(), seed[:]) {
		t.Errorf("%x is encoded as %x, and decoded as %x and %x", data, encoded, decoded.seed, message.GetSeed())
	}
	if got := seed.saltOf(&tidemark.Head{Number: 7, Last: 41}); got != "8Xr2E5j25QUd9mGoBST0kB" {
		t.Errorf("the salt is %s", got)
	}
}
