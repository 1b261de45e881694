//go:build !race

package fsm

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/pebblestore"
)

// catchUp goes through an interval as cy's phone, in pages of a size, and checks the digests of each.
func (b *bench) catchUp(
	id tidemark.TimelineID, after tidemark.SeqID, asked query.CatchUp, limit, maxBytes int,
) (all []tidemark.Message, skipped bool, calls int) {
	b.t.Helper()
	wantDigest := func(seq tidemark.SeqID, digest tidemark.Digest) {
		if m, _, err := b.store.Get(id, seq); err == nil && m.Digest != digest || digest == (tidemark.Digest{}) {
			b.t.Fatalf("%s: the digest of %d is wrong", id, seq)
		}
	}
	for more := true; more; calls++ {
		page, err := b.seenBy("cy").ReadSync(query.SyncQuery{
			Reader: "cy#phone", MaxMessages: limit, MaxBytes: maxBytes,
			Positions: []query.SyncPosition{{Timeline: id, After: after, CatchUp: &asked}},
		})
		b.succeed(err)
		got := page.Timelines[0]
		if got.CaughtUp.SeqID <= after || len(got.Messages) > limit {
			b.t.Fatalf("%s after %d: %d messages up to %d", id, after, len(got.Messages), got.CaughtUp.SeqID)
		}
		wantDigest(got.CaughtUp.SeqID, got.CaughtUp.Digest)
		for i, m := range got.Messages {
			if i == 0 || got.Messages[i-1].SeqID+1 != m.SeqID {
				wantDigest(m.SeqID-1, got.CaughtUp.PreviousDigests[i])
			}
		}
		if skipped = got.CaughtUp.Skipped; skipped {
			asked.SkipAbove = new(uint64(0))
		}
		all, after, more = append(all, got.Messages...), got.CaughtUp.SeqID, got.More
	}
	return all, skipped, calls
}

func seqBelow(random *rand.Rand, end tidemark.SeqID) tidemark.SeqID {
	return tidemark.SeqID(random.Uint64N(uint64(end)))
}

// randomTalk fills the conversation with entries of all kinds. Many of its commands are refused.
func randomTalk(b *bench, random *rand.Rand, commands int) {
	for i := 2; i < commands; i++ {
		user, last := []string{"ann", "bob", "cy"}[random.IntN(3)], b.lastOf(tagged).SeqID
		target := last - seqBelow(random, min(last, 8))
		var c encoder = taggedBy(user, i, fmt.Sprintf("%sreact/%d/x", "un"[:2*random.IntN(2)], target))
		switch kind := random.IntN(24); {
		case kind < 5:
			c = Append{Draft: taggedDraft(user, i, kind == 0)}
		case kind < 13:
			c = Revise{SeqID: target, Redact: kind == 5, Draft: taggedDraft(user, i, false)}
		case kind == 13:
			c = taggedSettings(tidemark.ParticipantChange{
				QuietReactions: new(i%2 == 0),
				Add:            []tidemark.Join{{User: "cy", Role: tidemark.Writer + tidemark.ParticipantRole(i%2)}},
			})
		}
		b.next(c.Encode())
		if i == commands/2 {
			b.next(Tidy{Timeline: tagged, First: 1, Last: last, Compact: true}.Encode())
		}
	}
}

func TestCatchUpIsAFilterOfTheTimeline(t *testing.T) {
	t.Parallel()
	b, random := quietGroup(t), rand.New(rand.NewPCG(7, 9))
	randomTalk(b.bench, random, 1000)
	for round := range 200 {
		id := []tidemark.TimelineID{tagged, "inbox/cy"}[round%2]
		whole, err := b.store.Read(query.Range{Timeline: id, Limit: 1000, MaxBytes: 1 << 30})
		b.succeed(err)
		after := seqBelow(random, whole.Head.Last)
		asked := query.CatchUp{Last: after + 1 + seqBelow(random, whole.Head.Last-after), NewestStored: tidemark.NoTime}
		if round%3 == 0 {
			asked.NewestStored = whole.Messages[seqBelow(random, asked.Last)].ServerTime
		}
		want, messages := map[bool][]tidemark.SeqID{}, 0 // by whether the answer skips
		for _, m := range whole.Messages[after:asked.Last] {
			if m.IsReaction() && m.Sender != "cy" || m.Revises != nil && m.Revises.Superseded {
				continue
			}
			want[false] = append(want[false], m.SeqID)
			kept := m.Type == tidemark.ParticipationType
			if m.Revises != nil {
				target, _, err := b.store.Get(tagged, m.Revises.SeqID)
				b.succeed(err)
				kept = asked.NewestStored == tidemark.NoTime || target.ServerTime <= asked.NewestStored
			} else if !kept && !m.IsReaction() {
				messages++
			}
			if kept {
				want[true] = append(want[true], m.SeqID)
			}
		}
		above := max(1, messages-random.IntN(2))
		asked.SkipAbove = new(uint64(above))
		got, skipped, _ := b.catchUp(id, after, asked, 1+random.IntN(50), 1+random.IntN(8000))
		same := slices.EqualFunc(got, want[skipped], func(m tidemark.Message, seq tidemark.SeqID) bool { return m.SeqID == seq })
		if !same || skipped != (messages > above) {
			t.Fatalf("%s after %d with %+v: skipped %v at %d of %d, got %s, want %v",
				id, after, asked, skipped, messages, above, b.withGaps(got), want[skipped])
		}
	}
}

func TestCatchUpOfAnInboxServesOneWhoHasLeft(t *testing.T) {
	t.Parallel()
	b := quietGroup(t)
	revise := func(id int, redact bool) []byte {
		return Revise{SeqID: 1, Redact: redact, Draft: taggedDraft("ann", id, false)}.Encode()
	}
	b.next(taggedBy("bob", 2, "react/1/x").Encode(), revise(3, false),
		taggedSettings(tidemark.ParticipantChange{QuietReactions: new(false)}).Encode(),
		taggedBy("ann", 4, "react/1/x").Encode(), taggedBy("ann", 5).Encode(), removalOf(tagged, "cy"), revise(6, true))
	want := func(asked query.CatchUp, want string) {
		t.Helper()
		if got, _, _ := b.catchUp("inbox/cy", 0, asked, 100, 1<<20); b.withGaps(got) != want {
			t.Errorf("got %q, want %q", b.withGaps(got), want)
		}
	}
	want(query.CatchUp{}, "joined 1 1~5 removed 6")
	for _, after := range []tidemark.SeqID{3, 4} { // an earlier answer has left out the edit, and then the reaction
		if got, _, _ := b.catchUp("inbox/cy", after, query.CatchUp{}, 1, 1<<20); b.withGaps(got) != "1~5 removed 6" {
			t.Errorf("after %d it has %q", after, b.withGaps(got))
		}
	}
	b.next(Trim{Timeline: tagged, First: 7}.Encode())
	want(query.CatchUp{SkipAbove: new(uint64(0))}, "joined 3 removed 6") // what is gone may have been a recall
}

func TestSkipNeedsNoArchivedMessage(t *testing.T) {
	t.Parallel()
	b := quietGroup(t)
	for i := range 40 {
		b.next(taggedBy("bob", 2+i).Encode())
	}
	if b.archive(tagged); len(b.contents) == 0 {
		t.Fatal("nothing is archived")
	}
	b.wantOutcome(Revise{SeqID: 41, Redact: true, Draft: taggedDraft("bob", 99, false)}, nil)
	for _, id := range []tidemark.TimelineID{tagged, "inbox/cy"} {
		got, _, _ := b.catchUp(id, 1, query.CatchUp{SkipAbove: new(uint64(10)), NewestStored: tidemark.NoTime}, 9, 1<<20)
		if b.withGaps(got) != "42" {
			t.Errorf("%s has %s", id, b.withGaps(got))
		}
	}
}

func TestCatchUpBoundsTheWorkOfACall(t *testing.T) {
	t.Parallel()
	b := quietGroup(t)
	for i := range 21 {
		var likes [][]byte
		for j := range 1000 {
			likes = append(likes, taggedBy("ann", 2+1000*i+j, "unreact/1/x").Encode())
		}
		b.next(likes...)
	}
	got, skipped, calls := b.catchUp(tagged, 1, query.CatchUp{SkipAbove: new(uint64(1))}, 100, 1<<20)
	if len(got) > 0 || skipped || calls != 2 {
		t.Errorf("%d calls have %d messages, and skipped is %v", calls, len(got), skipped)
	}
}

// An author's inbox has only some of the reactions between an edit and the next post.
func TestCatchUpJoinsTheGapsAroundAReaction(t *testing.T) {
	t.Parallel()
	b := quietGroup(t)
	edit := func(id int) []byte { return Revise{SeqID: 1, Draft: taggedDraft("ann", id, false)}.Encode() }
	b.next(taggedBy("cy", 2).Encode(), edit(3), taggedBy("bob", 4, "react/1/x").Encode(),
		taggedBy("bob", 5, "react/2/x").Encode(), taggedBy("ann", 6).Encode(), edit(7), removalOf(tagged, "cy"))
	got, _, _ := b.catchUp("inbox/cy", 0, query.CatchUp{}, 100, 1<<20)
	if want := "joined 1 2 2~6 7 removed"; b.withGaps(got) != want {
		t.Errorf("got %q, want %q", b.withGaps(got), want)
	}
}

func catchUpQuery(id tidemark.TimelineID, after tidemark.SeqID, asked query.CatchUp) query.SyncQuery {
	return query.SyncQuery{
		MaxMessages: 100, MaxBytes: 1 << 20,
		Positions: []query.SyncPosition{{Timeline: id, After: after, CatchUp: &asked}},
	}
}

// firstRun is the query.Held of a call that has fetched one run, and should end before the next.
type firstRun struct{ *archiveBench }

func (firstRun) Short() bool { return true }

func (b firstRun) Content(run *query.Run) *query.RunContent {
	if run.First > 1 {
		return nil
	}
	content, err := pebblestore.ParseRun(run, b.contents[run.Object])
	b.succeed(err)
	return content
}

// Otherwise a skip over a long archive needs all of its runs in one call.
func TestCatchUpEndsBeforeARunWithoutAMessage(t *testing.T) {
	t.Parallel()
	b := quietGroup(t)
	skip := query.CatchUp{SkipAbove: new(uint64(0)), NewestStored: b.lastOf(tagged).ServerTime - 1}
	for _, post := range []int{2, 5} {
		edit := Revise{SeqID: tidemark.SeqID(post), Draft: taggedDraft("ann", post+1, false)}
		b.next(taggedBy("ann", post).Encode(), edit.Encode(), taggedBy("ann", post+2).Encode())
		b.archive(tagged)
	}
	reads := b.store.Archive().Reads(nil, firstRun{b})
	for id, edit := range map[tidemark.TimelineID]tidemark.SeqID{tagged: 3, "inbox/cy": 4} {
		m, _, err := reads.Get(id, edit)
		b.succeed(err)
		page, err := reads.ReadSync(catchUpQuery(id, 1, skip))
		b.succeed(err)
		got := page.Timelines[0]
		if len(got.Messages) > 0 || !got.More || got.CaughtUp.Point != (query.Point{SeqID: edit, Digest: m.Digest}) {
			t.Errorf("got %+v", got)
		}
		if _, err := reads.ReadSync(catchUpQuery(id, edit, skip)); !errors.Is(err, tidemark.ErrArchiveUnavailable) {
			t.Errorf("%s: a call without progress has %v", id, err)
		}
	}
}

func TestCatchUpKeepsALostRecall(t *testing.T) {
	t.Parallel()
	b := quietGroup(t)
	b.next(Revise{SeqID: 1, Redact: true, Draft: taggedDraft("ann", 2, false)}.Encode(), taggedBy("ann", 3).Encode())
	b.archive(tagged)
	for object := range b.contents {
		b.do(Thaw{Object: object.String(), Lost: true}.Encode())
	}
	for want, asked := range map[string]query.CatchUp{"2 3": {}, "2": {SkipAbove: new(uint64(0))}} {
		if got, _, _ := b.catchUp(tagged, 1, asked, 9, 1<<20); b.withGaps(got) != want || !got[0].Revises.Lost {
			t.Errorf("the conversation has %+v, want %s", got, want)
		}
		if got, _, _ := b.catchUp("inbox/cy", 2, asked, 9, 1<<20); b.withGaps(got) != want || !got[0].Source.Gone {
			t.Errorf("the inbox has %+v, want %s", got, want)
		}
	}
}

func TestCatchUpWithholdsExpiredContent(t *testing.T) {
	t.Parallel()
	b := quietGroup(t)
	post, edit := taggedBy("ann", 2), Revise{SeqID: 2, Draft: taggedDraft("ann", 3, false)}
	post.Draft.Timer = tidemark.Timer{Seconds: 1, Given: true}
	edit.Draft.Payload = []byte("secret")
	b.next(post.Encode(), edit.Encode())
	shown := func(m tidemark.Message) bool { return m.Withheld == nil || len(m.Payload) > 0 }
	for id, after := range map[tidemark.TimelineID]tidemark.SeqID{tagged: 1, "inbox/cy": 2} {
		for want, above := range map[string]uint64{"2 3": 9, "3": 0} {
			read := func(accepted bool) (query.SyncPage, error) {
				late := query.Viewer{Withholding: &query.Withholding{Now: 1 << 62, Accepted: accepted}}
				asked := query.CatchUp{SkipAbove: &above, NewestStored: tidemark.NoTime}
				return b.store.SeenBy(late).ReadSync(catchUpQuery(id, after, asked))
			}
			if _, err := read(false); !errors.Is(err, tidemark.ErrWithheld) {
				t.Errorf("%s: a reader that takes no withheld entries gets %v", id, err)
			}
			page, err := read(true)
			b.succeed(err)
			if got := page.Timelines[0].Messages; b.withGaps(got) != want || slices.ContainsFunc(got, shown) {
				t.Errorf("%s has %+v, want %s without content", id, got, want)
			}
		}
	}
}
