//go:build !race

package fsm

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"tidemark"
	"tidemark/internal/query"
)

const reactionsFixture = "testdata/level-20-reactions.snapshot"

func taggedSettings(c tidemark.ParticipantChange) SetParticipants {
	return SetParticipants{Timeline: tagged, Change: c}
}

// quietGroup has ann, bob and cy, and one post of ann.
func quietGroup(t *testing.T) *archiveBench {
	b := newArchiveBench(t)
	b.makeRoom()
	b.raise()
	b.next(joinOf(tagged, "ann", "bob", "cy"), taggedSettings(tidemark.ParticipantChange{Messenger: true}).Encode(),
		taggedBy("ann", 1).Encode())
	return b
}

func (b *bench) seenBy(user tidemark.Principal) query.Sight {
	return b.store.SeenBy(query.Viewer{User: user, Named: true, Binding: query.InConversations.In})
}

// withGaps writes the entries of the conversation as SEQ, or with a gap as AFTER~SEQ. It checks the digests of gaps.
func (b *bench) withGaps(messages []tidemark.Message) string {
	b.t.Helper()
	var words []string
	for _, m := range messages {
		seq := m.SeqID
		if m.Source != nil {
			seq = m.Source.SeqID
		}
		switch {
		case m.Type == tidemark.ParticipationType:
			words = append(words, m.Attributes.Value("event"))
		case m.Gap == nil:
			words = append(words, fmt.Sprint(seq))
		default:
			words = append(words, fmt.Sprintf("%d~%d", m.Gap.After, seq))
			if before, _, err := b.store.Get(tagged, seq-1); err != nil || before.Digest != m.Gap.Digest {
				b.t.Errorf("the gap of %d has another digest than the entry before it: %v", seq, err)
			}
		}
	}
	return strings.Join(words, " ")
}

func (b *bench) wantGaps(user tidemark.Principal, id tidemark.TimelineID, want string) {
	b.t.Helper()
	page, err := b.seenBy(user).Read(query.Range{Timeline: id, Limit: 100, MaxBytes: 1 << 20})
	b.succeed(err)
	if got := b.withGaps(page.Messages); got != want {
		b.t.Errorf("%s sees %q in %s, want %q", user, got, id, want)
	}
}

func TestQuietReactionsLeaveGaps(t *testing.T) {
	t.Parallel()
	b := quietGroup(t)
	post := taggedBy("ann", 4)
	post.FanOut.Inboxes = []tidemark.TimelineID{"inbox/outsider"}
	b.next(taggedBy("bob#phone", 2, "react/1/x").Encode(), joinOf(tagged, "mid"))
	b.reopen()
	b.next(taggedBy("bob", 3, "unreact/1/x").Encode(), joinOf(tagged, "late"), post.Encode())
	b.wantGaps("mid", tagged, "3 2~4")
	b.wantGaps("late", tagged, "4")
	b.wantGaps("mid", "inbox/mid", "joined 2~4")
	b.next(removalOf(tagged, "mid"), taggedBy("ann", 5, "react/4/x").Encode(),
		Revise{SeqID: 4, Redact: true, Draft: taggedDraft("ann", 6, false)}.Encode(), taggedBy("cy", 7).Encode(),
		joinOf(tagged, "mid"))
	for user, want := range map[tidemark.Principal]string{
		"ann": "joined 1 2 1~3 1~4 5 4~6 7", "bob": "joined 1 2 1~3 1~4 4~6 7", "cy": "joined 1 1~4 4~6 7",
		"late": "joined 4 4~6 7", "mid": "joined 2~4 removed 6 joined", "outsider": "4 6",
	} {
		b.wantGaps(user, tidemark.InboxOf(user), want)
	}
	b.check()
}

func TestQuietReactionChangesNoDialog(t *testing.T) {
	t.Parallel()
	for _, fanOut := range []bool{true, false} {
		b := quietGroup(t)
		b.wantOutcome(taggedSettings(tidemark.ParticipantChange{FanOut: &fanOut, AlwaysFanOut: &fanOut}), nil)
		b.store.WatchDialogs(func(news []query.DialogNews) { t.Errorf("a like announces %+v", news) })
		cy := b.copyOf("cy")
		like := taggedBy("bob", 2, "react/1/x")
		like.FanOut.Recipients, like.AdvanceSender = true, true
		if r := b.next(like.Encode())[0].(AppendResult); r.Err != nil || r.Inboxes != 2 {
			t.Errorf("a like has %+v", r)
		}
		if unread := b.totalsOf("bob").Unread; unread != 1 {
			t.Errorf("its sender has %d unread messages", unread)
		}
		if changed := cy.sync(b.bench); changed != 0 {
			t.Errorf("another member gets %d dialogs", changed)
		}
	}
}

func TestQuietReactionFindsItsAuthor(t *testing.T) {
	t.Parallel()
	b := quietGroup(t)
	reaches := func(like Append, want int) {
		t.Helper()
		if r, _ := b.next(like.Encode())[0].(AppendResult); r.Err != nil || r.Inboxes != want {
			t.Errorf("%s has %+v, want %d inboxes", like.Draft.ID, r, want)
		}
	}
	// The inbox has the join, both posts and the like.
	note := Append{Draft: draft("inbox/cy", "note", ""), Expected: new(tidemark.SeqID(4))}
	b.wantOutcome(AppendBatch{Items: []Append{taggedBy("cy", 2), taggedBy("bob", 3, "react/2/x"), note}}, nil)
	for i := range 40 {
		b.next(taggedBy("bob", 100+i).Encode())
	}
	if b.archive(tagged); len(b.contents) == 0 {
		t.Fatal("nothing is archived")
	}
	reaches(taggedBy("bob", 4, "react/1/archived"), 2)
	b.next(removalOf(tagged, "ann"), blockOf("cy", "bob").Encode())
	reaches(taggedBy("bob", 5, "react/1/removed"), 1)
	b.next(joinOf(tagged, "ann"))
	reaches(taggedBy("bob", 6, "react/1/hidden"), 1)
	reaches(taggedBy("bob", 7, "react/2/blocked"), 1)
	b.next(taggedSettings(tidemark.ParticipantChange{QuietReactions: new(false)}).Encode())
	reaches(taggedBy("bob", 8, "react/2/loud"), 3)
}

// Any device that has read the conversation may have stored the reaction.
func TestRedactionOfQuietReactionReachesItsReaders(t *testing.T) {
	t.Parallel()
	b := quietGroup(t)
	b.next(taggedBy("bob", 2, "react/1/x").Encode(), removalOf(tagged, "cy"),
		Revise{SeqID: 2, Redact: true, Draft: taggedDraft("bob", 3, false)}.Encode())
	b.wantGaps("cy", "inbox/cy", "joined 1 removed 3")
}

func TestOnlyAWriterRedactsAReactionAndThatIsHeavy(t *testing.T) {
	t.Parallel()
	b := quietGroup(t)
	role := func(role tidemark.ParticipantRole) []byte {
		return taggedSettings(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "cy", Role: role}}}).Encode()
	}
	b.next(joinOf(tagged, manyUsers(300)...), role(tidemark.Reader), taggedBy("cy", 2, "react/1/x").Encode())
	recall := Revise{SeqID: 2, Redact: true, Draft: taggedDraft("cy", 3, false), Participant: true}
	b.wantOutcome(recall, tidemark.ErrPermissionDenied)
	b.next(role(tidemark.Writer))
	weight := b.machine.Weigh(recall.Encode()).Weight
	if writes := b.writesOf(recall.Encode()); writes < 300 || writes > weight {
		t.Errorf("it weighs %d, and writes %d records", weight, writes)
	}
}

func TestReactionLimits(t *testing.T) {
	t.Parallel()
	b := quietGroup(t)
	limit := func(l tidemark.ReactionLimits) SetParticipants {
		return taggedSettings(tidemark.ParticipantChange{ReactionLimits: &l})
	}
	refuses := func(c encoder, says string) {
		t.Helper()
		before := b.dump()
		err := refusalIn(b.next(c.Encode())[0])
		if !errors.Is(err, tidemark.ErrInvalid) || !strings.Contains(err.Error(), says) || !sameButApplied(before, b.dump()) {
			t.Errorf("got %v, want no change and %q", err, says)
		}
	}
	for i := range 8 {
		b.wantOutcome(taggedBy("bob", 2+i, fmt.Sprint("react/1/", i)), nil)
	}
	refuses(taggedBy("bob#phone", 10, "react/1/a"), "limit is 8")
	b.wantOutcome(limit(tidemark.ReactionLimits{Keys: "a\nb", PerUser: 1}), nil)
	b.wantOutcome(taggedSettings(tidemark.ParticipantChange{Messenger: true}), nil)
	b.wantOutcome(taggedBy("bob", 10, "react/1/0"), nil)
	b.wantOutcome(taggedBy("bob", 11, "unreact/1/0"), nil)
	refuses(taggedBy("cy", 12, "react/1/1"), `allows only ["a" "b"]`)
	refuses(AppendBatch{Items: []Append{taggedBy("cy", 12, "react/1/a"), taggedBy("cy", 13, "react/1/b")}}, "items[1]")
	b.wantOutcome(taggedBy("cy", 12, "react/1/a"), nil)
	b.wantOutcome(AppendBatch{Items: []Append{taggedBy("cy", 13, "unreact/1/a"), taggedBy("cy", 14, "react/1/b")}}, nil)
	b.wantOutcome(taggedBy("cy", 12, "react/1/a"), nil) // a retry
	b.mustImport(Import{Timeline: tagged, First: 15, Items: []ImportItem{
		{Draft: taggedBy("cy", 15, "react/1/z").Draft, ServerTime: b.lastOf(tagged).ServerTime},
	}})
	for _, bad := range []tidemark.ReactionLimits{
		{PerUser: 33}, {Keys: "a\n"}, {Keys: "a\na"}, {Keys: "\t"}, {Keys: strings.Repeat("x", 65)},
		{Keys: strings.Join(strings.Split("abcdefghijklmnopqrstuvwxyz0123456", ""), "\n")},
	} {
		b.wantOutcome(limit(bad), tidemark.ErrInvalid)
	}
	b.wantOutcome(taggedSettings(tidemark.ParticipantChange{ChannelAbove: new(uint64(10_001))}), tidemark.ErrInvalid)
	b.check()
}

func TestLikeCostsTheSameInAnyGroup(t *testing.T) {
	t.Parallel()
	var costs []string
	for _, size := range []int{10, 500} {
		b := quietGroup(t)
		var users []tidemark.Principal
		for i := range size {
			users = append(users, tidemark.Principal(fmt.Sprint("u", i)))
		}
		b.next(joinOf(tagged, users...))
		like := taggedBy("bob", 2, "react/1/x").Encode()
		costs = append(costs, fmt.Sprint(b.machine.Weigh(like).Weight, b.writesOf(like)))
	}
	if costs[0] != costs[1] {
		t.Errorf("the weights and writes are %q", costs)
	}
}

func TestLevel20FixtureOfReactions(t *testing.T) {
	t.Parallel()
	today := quietGroup(t)
	today.next(taggedSettings(tidemark.ParticipantChange{ReactionLimits: &tidemark.ReactionLimits{Keys: "x"}}).Encode(),
		taggedBy("bob", 2, "react/1/x").Encode(), taggedBy("ann", 3).Encode(), taggedBy("bob", 4, "react/3/x").Encode())
	b := storedIn(t, reactionsFixture, *writeLevel20, today.bench)
	b.wantOutcome(taggedBy("bob", 5, "react/3/y"), tidemark.ErrInvalid)
	b.next(taggedBy("ann", 5, "react/3/x").Encode(), taggedBy("ann", 6).Encode())
	b.wantGaps("cy", "inbox/cy", "joined 1 1~3 3~6")
	b.check()
}
