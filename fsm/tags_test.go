//go:build !race

package fsm

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/testbed/bare"
)

const (
	tagged         = "conv/tags"
	level19Fixture = "testdata/level-19.snapshot"
)

var writeLevel19 = flag.Bool("write-level-19", false, "write "+level19Fixture+" if it is missing")

func taggedDraft(sender string, id int, silent bool, tags ...string) tidemark.Draft {
	d := tidemark.Draft{Timeline: tagged, ID: tidemark.MessageID(fmt.Sprint("m", id)), Sender: sender, ClientTime: tidemark.NoTime}
	if silent {
		d.Attributes = tidemark.Attributes{{Key: tidemark.SilentAttribute}}
	}
	if len(tags) > 0 {
		d.Attributes = append(d.Attributes, tidemark.Attribute{Key: tidemark.TagsAttribute, Value: strings.Join(tags, "\n")})
	}
	return d
}

// taggedBy returns the append of a participant, which is silent if it reacts.
func taggedBy(sender string, id int, tags ...string) Append {
	return Append{Draft: taggedDraft(sender, id, strings.Contains(fmt.Sprint(tags), "react/"), tags...), Participant: true}
}

func (b *bench) wantTags(want string, user tidemark.Principal, tags ...string) {
	b.t.Helper()
	c, err := b.store.CountTags(&query.TagQuery{Timeline: tagged, User: user, Tags: tags, SeqIDs: []tidemark.SeqID{1}})
	b.succeed(err)
	if got := fmt.Sprint(c.Counts, c.Summaries); got != want {
		b.t.Errorf("the counts are %s, want %s", got, want)
	}
}

// channel has the moderator ann, the writer bob and the reader cy.
func channel(strict bool) []byte {
	return SetParticipants{Timeline: tagged, Change: bare.Change(tidemark.ParticipantChange{
		Add:          []tidemark.Join{{User: "ann", Role: tidemark.Moderator}, {User: "bob"}, {User: "cy", Role: tidemark.Reader}},
		ReadersReact: new(!strict), ModeratorsMentionAll: new(strict),
	})}.Encode()
}

func refusalIn(result any) error {
	switch r := result.(type) {
	case AppendResult:
		return r.Err
	case AppendBatchResult:
		return r.Err
	case ReviseResult:
		return r.Err
	case ImportResult:
		return r.Err
	}
	return result.(AckResult).Err
}

func TestRefusedTagsChangeNothing(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, Level)
	b.next(channel(true), taggedBy("bob", 1).Encode(), taggedBy("ann", 2, "@all").Encode(),
		Revise{SeqID: 2, Redact: true, Draft: taggedDraft("ann", 3, false)}.Encode(), joinOf(tagged, "late"))
	for i := range tidemark.MaxReactionKeys - 1 {
		b.succeed(refusalIn(b.next(taggedBy("bob", 4+i, fmt.Sprint("react/1/", i)).Encode())[0]))
	}
	edit := func(seq tidemark.SeqID, tag string) Revise {
		return Revise{SeqID: seq, Draft: taggedBy("bob", 99, tag).Draft, Participant: true}
	}
	imported := func(tags ...string) Import {
		c := Import{Timeline: tagged, First: 35}
		for i, tag := range tags {
			c.Items = append(c.Items, ImportItem{Draft: taggedBy("bob", 90+i, tag).Draft, ServerTime: 1 << 62})
		}
		return c
	}
	batch := func(first, second string) AppendBatch {
		return AppendBatch{Items: []Append{taggedBy("ann", 98, first), taggedBy("ann", 99, second)}}
	}
	refuses := func(c encoder, is error, says string) {
		t.Helper()
		if err := refusalIn(b.next(c.Encode())[0]); !errors.Is(err, is) || !strings.Contains(fmt.Sprint(err), says) {
			t.Errorf("got %v, want %v with %q", err, is, says)
		}
	}
	before, invalid, denied := b.dump(), tidemark.ErrInvalid, tidemark.ErrPermissionDenied
	refuses(taggedBy("bob", 99, strings.Split("abcdefghijklmnopq", "")...), invalid, "17 tags")
	refuses(taggedBy("bob", 99, strings.Repeat("x", 129)), invalid, "129 bytes")
	refuses(taggedBy("bob", 99, "a", ""), invalid, "0 bytes")
	refuses(taggedBy("bob", 99, "a\r", "b"), invalid, "control")
	refuses(taggedBy("bob", 99, "a", "a"), invalid, "twice")
	refuses(taggedBy("bob", 99, "thread/01"), invalid, "thread/SEQ")
	refuses(taggedBy("bob", 99, "thread/1", "thread/2"), invalid, "two threads")
	refuses(taggedBy("bob", 99, "thread/35"), invalid, "no earlier")
	refuses(taggedBy("bob", 99, "react/1/"), invalid, "SEQ/KEY")
	refuses(taggedBy("bob", 99, "react/1/x", "@ann"), invalid, "only tag")
	refuses(Append{Draft: taggedDraft("bob", 99, false, "react/1/x")}, invalid, tidemark.SilentAttribute)
	refuses(Append{Draft: taggedDraft("", 99, true, "react/1/x")}, invalid, "sender")
	refuses(taggedBy("bob", 99, "react/2/x"), tidemark.ErrRedacted, "message 2")
	refuses(taggedBy("bob", 99, "react/3/x"), invalid, "revision entry")
	refuses(taggedBy("bob", 99, "react/4/x"), invalid, "is a reaction")
	refuses(taggedBy("bob", 99, "react/35/x"), tidemark.ErrMessageNotFound, "35")
	refuses(taggedBy("late", 99, "react/2/x"), tidemark.ErrMessageNotFound, "2")
	refuses(taggedBy("cy", 99, "react/1/x"), denied, "reader")
	refuses(taggedBy("bob", 99, "@all"), denied, "moderators")
	refuses(edit(1, "@all"), denied, "moderators")
	refuses(edit(1, "thread/1"), invalid, "no earlier")
	refuses(edit(4, "react/1/x"), invalid, "edited")
	refuses(batch("react/1/x", "react/1/y"), invalid, "items[1].tags")
	refuses(batch("react/1/x", "react/35/y"), invalid, "is a reaction")
	refuses(imported("react/1/x", "react/1/y"), invalid, "33 distinct")
	refuses(imported("thread/35"), invalid, "no earlier")
	refuses(UpdateDialogs{User: "bob", Items: []DialogItem{{DialogUpdate: tidemark.DialogUpdate{
		Timeline: tagged, ReadTags: []tidemark.TagMark{{Tag: "x", Read: 35}},
	}}}}, invalid, "beyond")
	if !sameButApplied(before, b.dump()) {
		t.Error("a refused command has changed the store")
	}

	b.next(channel(false))
	post := taggedBy("cy", 99, "react/1/x")
	post.Draft.Payload = []byte("spam")
	refuses(post, denied, "no payload")
	refuses(taggedBy("cy", 99, "thread/1"), denied, "reader")
	refuses(taggedBy("stranger", 99, "react/1/x"), denied, "no participant")
	refuses(taggedBy("cy", 50, "react/1/x"), nil, "")
	refuses(taggedBy("bob", 51, "@all"), nil, "")
	refuses(taggedBy("ann", 52, "react/1/y"), invalid, "33 distinct")
	refuses(taggedBy("cy", 53, "unreact/1/x"), nil, "")
	refuses(taggedBy("ann", 52, "react/1/y"), nil, "")
}

func TestALateRetryDoesNotBringAReactionBack(t *testing.T) {
	t.Parallel()
	b, tablet := newDialogBench(t, Level), taggedBy("bob#tablet", 3, "react/1/x").Encode()
	b.next(channel(false), taggedBy("ann", 1).Encode(), taggedBy("bob#phone", 2, "react/1/x").Encode(), tablet)
	b.wantTags("[] [{1 [{x 1 true}] { 0 0 0 0 0} false}]", "bob")
	b.next(taggedBy("bob#phone", 4, "unreact/1/x").Encode(), tablet)
	b.wantTags("[] []", "bob")
}

func TestTagsLeaveWithRunsAndTimelines(t *testing.T) {
	t.Parallel()
	for _, how := range []string{"trimmed", "lost", "deleted"} {
		b := newArchiveBench(t)
		b.raise()
		b.do(channel(false), taggedBy("ann", 1, "a").Encode(), taggedBy("bob", 2, "react/1/x").Encode(),
			taggedBy("ann", 3).Encode())
		b.archive(tagged)
		b.wantTags("[{a 1 1 0 0 0}] [{1 [{x 1 false}] { 0 0 0 0 0} false}]", "", "a")
		for object := range b.contents {
			b.do(map[string]encoder{
				"trimmed": Trim{tagged, 3}, "lost": Thaw{Object: object.String(), Lost: true},
				"deleted": DeleteTimeline{Timeline: tagged},
			}[how].Encode(), appendOf(tagged, "next", ""))
		}
		b.wantTags("[{a 0 0 0 0 0} {react/1/x 0 0 0 0 0}] []", "", "a", "react/1/x")
	}
}

// filesHave reports whether a file of the store has the middle of a text, which no compression changes.
func (b *bench) filesHave(text string) bool {
	// A small flush is one table, which any purge would rewrite as a whole.
	for i := range 24 {
		b.next(appendOf("ballast", fmt.Sprint(b.machine.Applied().Index, i), strings.Repeat("x", 250_000)))
	}
	b.succeed(b.store.Erase(b.t.Context()))
	b.close()
	defer b.open()
	dir := generationDir(b.t, b.fs)
	names, err := b.fs.List(dir)
	b.succeed(err)
	for _, name := range names {
		file, err := b.fs.Open(b.fs.PathJoin(dir, name))
		b.succeed(err)
		content, err := io.ReadAll(file)
		b.succeed(errors.Join(err, file.Close()))
		if strings.Contains(string(content), text[2:len(text)-2]) {
			return true
		}
	}
	return false
}

func TestRemovedTagsLeaveEveryFile(t *testing.T) {
	t.Parallel()
	const secret = "qZ7wXk2Vj9Ry4"
	recall := Revise{SeqID: 2, Redact: true, Draft: taggedDraft("bob", 4, false)}
	for _, tag := range []string{secret, "react/1/" + secret} {
		for _, removal := range []encoder{recall, Trim{tagged, 3}, DeleteTimeline{Timeline: tagged}} {
			b := newDialogBench(t, Level)
			b.next(channel(false), taggedBy("ann", 1).Encode(), taggedBy("bob", 2, tag).Encode(),
				taggedBy("bob", 3, "react/1/x").Encode())
			before := b.filesHave(secret)
			b.next(removal.Encode())
			if after := b.filesHave(secret); !before || after {
				t.Errorf("%s is in a file before a %T: %t, and after it: %t", tag, removal, before, after)
			}
		}
	}
}

func TestLevel19Fixture(t *testing.T) {
	t.Parallel()
	today := newDialogBench(t, 18)
	today.next(joinOf(tagged, "ann"), taggedBy("ann", 1, "old").Encode(), taggedBy("ann", 2, "thread/x").Encode())
	commands := [][]byte{RaiseLevel{Level: 19}.Encode(), channel(false), Append{Draft: taggedDraft("cy", 3, true, "react/1/x")}.Encode()}
	for id := 4; id <= 1024; id++ { // the last one completes a block
		commands = append(commands, taggedBy("ann", id, []string{"thread/1"}[:id/980]...).Encode())
	}
	today.next(append(commands,
		UpdateTimeline{Timeline: tagged, Set: tidemark.Attributes{{Key: tidemark.LifetimeAttribute, Value: "60"}}}.Encode(),
		updateOf("bob", tidemark.DialogUpdate{Timeline: tagged, ReadTags: []tidemark.TagMark{{Tag: "thread/1", Read: 1000}}}))...)
	b := storedIn(t, level19Fixture, *writeLevel19, today)
	if !sameButApplied(b.dump(), today.dump()) {
		t.Error("the stored records differ from today's")
	}
	b.wantTags("[{old 0 0 0 0 0}] [{1 [{x 1 false}] { 45 1024 1000 1001 24} false}]", "bob", "old")
	if due, err := b.store.Expiries(query.Expiry{}, 1<<62, 2); err != nil || len(due) != 1 {
		t.Errorf("the queue of lifetimes is %v, %v", due, err)
	}
}
