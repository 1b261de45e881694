//go:build !race

package fsm

import (
	"math/rand/v2"
	"slices"
	"testing"

	"tidemark"
	"tidemark/internal/query"
)

// A policy of level 21 trims nothing at level 22 that it kept before, and it counts the messages that are not silent.
func TestStoredPoliciesDeleteNoMore(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(5, 22))
	for round := range 12 {
		b := newDialogBench(t, LevelMoves)
		var messages, aloud []tidemark.SeqID
		for seq := tidemark.SeqID(1); seq <= 30; seq++ {
			if len(aloud) > 0 && random.IntN(6) == 0 {
				b.wantOutcome(Revise{SeqID: aloud[0], Draft: taggedDraft("ann", int(seq), false)}, nil)
				continue
			}
			silent := random.IntN(3) < round%4 // from none to all
			b.next(Append{Draft: taggedDraft("ann", int(seq), silent)}.Encode())
			if messages = append(messages, seq); !silent {
				aloud = append(aloud, seq)
			}
		}
		if len(aloud) == 0 {
			aloud = messages
		}
		for n := 1; n <= 31; n++ {
			// The prefix ends inside a part of the id. Every message is beyond the age.
			p := tidemark.Policy{Prefix: tagged[:len(tagged)-1], MaxAge: 1, MaxMessages: uint64(n)}
			if n%2 == 0 {
				p.MaxMessages, p.KeepAtLeast = 1, uint64(n)
			}
			b.next(SetPolicy{p}.Encode())
			if n == 31 {
				b.next(RaiseLevel{Level: LevelViews}.Encode())
			}
			stored, _, err := b.store.Policies()
			b.succeed(err)
			point, err := b.store.TrimPoint(tagged, query.PolicyOf(stored, tagged), 1<<62)
			b.succeed(err)
			before, want := messages[max(0, len(messages)-n)], messages[0]
			if n <= len(aloud) {
				want = aloud[len(aloud)-n]
			}
			if point.First > before || point.First != want || int(point.Messages) != slices.Index(messages, want) {
				t.Fatalf("round %d: %+v trims to %d, want %d; it once trimmed to %d", round, p, point.First, want, before)
			}
		}
	}
}

func TestWhatAPolicyMatches(t *testing.T) {
	t.Parallel()
	policies := []tidemark.Policy{
		{}, {Prefix: "hooks/"}, {Prefix: "s"}, {Prefix: "settings/a"}, {Prefix: "room-"}, {Prefix: "room/7", Exact: true},
	}
	for id, want := range map[tidemark.TimelineID]*tidemark.Policy{
		"hooks/backend/refused": nil, "settings/bob": nil, "settings/ann": &policies[3], "shop": &policies[2],
		"room-1": &policies[4], "room/7": &policies[5], "room/70": &policies[0], "room/7/x": &policies[0],
	} {
		if got := query.PolicyOf(policies, id); got != want {
			t.Errorf("%s has the policy %+v, want %+v", id, got, want)
		}
	}
}
