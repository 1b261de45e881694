//go:build !race

package fsm

import (
	"testing"

	"tidemark"
	"tidemark/internal/query"
)

func rewindOf(reader tidemark.ReaderID, id tidemark.TimelineID, to tidemark.SeqID) []byte {
	return Ack{Reader: reader, Rewind: true, Items: []AckItem{{Timeline: id, Read: &to}}}.Encode()
}

// previewOf returns that of a user's first dialog.
func (b *bench) previewOf(user tidemark.Principal) query.Preview {
	q := dialogsOf(user, 1)
	q.WithPreviews = true
	page, err := b.store.Dialogs(q, nil, true)
	b.succeed(err)
	return page.Previews[0]
}

func TestADialogCountsChoicesAndRewinds(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelTerms)
	b.next(joinOf(tagged, "ann", "bob"),
		SetParticipants{Timeline: tagged, Change: tidemark.ParticipantChange{Messenger: true}}.Encode(),
		taggedBy("ann", 1).Encode(), taggedBy("ann", 2).Encode())
	type change = tidemark.DialogUpdate
	update := func(u change) []byte {
		u.Timeline = tagged
		return updateOf("bob", u)
	}
	joined, root := b.previewOf("bob").Joined, []tidemark.SeqID{1}
	soon := joined + 2e9 // each entry takes a second
	for _, step := range []struct {
		name              string
		command           []byte
		settings, rewinds uint64
	}{
		{"three settings", update(change{Pinned: new(true), Muted: new(true), MutedUntil: soon, FollowThreads: root}), 1, 0},
		{"the end of the mute", TendDialogs{EndMutes: soon}.Encode(), 1, 0},
		{"what is set already", update(change{Pinned: new(true), Muted: new(false), FollowThreads: root}), 1, 0},
		{"a mute by a message", settingOf("bob", tagged, "m", true), 2, 0},
		{"leaving a thread", update(change{LeaveThreads: root}), 3, 0},
		{"a mention", taggedBy("ann", 3, "thread/1", "@bob").Encode(), 3, 0},
		{"an attribute", update(change{SetAttributes: tidemark.Attributes{{Key: "k", Value: "v"}}}), 4, 0},
		{"a reminder", update(change{MarkedUnread: new(true)}), 5, 0},
		{"marks", update(change{Read: 2, HideBefore: 2}), 5, 0},
		{"a rewind", rewindOf("bob", tagged, 1), 5, 1},
		{"the same rewind", rewindOf("bob", tagged, 1), 5, 1},
		{"the rewind of a device", rewindOf("bob#phone", tagged, 0), 5, 1},
		{"a repeated join", joinOf(tagged, "bob"), 5, 1},
	} {
		b.next(step.command)
		want := query.DialogCounts{Settings: step.settings, Rewinds: step.rewinds}
		if got := b.previewOf("bob"); got.Counts != want || got.Joined != joined {
			t.Fatalf("after %s: %+v since %d, want %+v since %d", step.name, got.Counts, got.Joined, want, joined)
		}
	}
	b.next(update(change{Pinned: new(false)}), update(change{Pinned: new(true)}))
	if got := b.previewOf("bob").Counts.Settings; got != 7 {
		t.Errorf("two updates in one entry lead to %d, want 7", got)
	}
	b.next(removalOf(tagged, "bob"), joinOf(tagged, "bob"))
	if got := b.previewOf("bob"); got.Joined <= joined || got.Counts != (query.DialogCounts{}) {
		t.Errorf("a new participation has %+v since %d", got.Counts, got.Joined)
	}
}

// Nodes of lower levels cannot read a record with counts.
func TestDialogsCountNothingBelowTheirLevel(t *testing.T) {
	t.Parallel()
	b := newDialogBench(t, LevelTags)
	b.next(joinOf("c", "bob"), fanOutTo("c", "m"),
		updateOf("bob", tidemark.DialogUpdate{Timeline: "c", Read: 1, Pinned: new(true), Muted: new(true)}),
		rewindOf("bob", "c", 0))
	if got := b.previewOf("bob").Counts; got != (query.DialogCounts{}) {
		t.Errorf("got %+v", got)
	}
}
