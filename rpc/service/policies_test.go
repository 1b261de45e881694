package service

import (
	"testing"
	"time"

	"tidemark"
)

func TestTheTrailHasAPolicyInWords(t *testing.T) {
	t.Parallel()
	for want, p := range map[string]tidemark.Policy{
		`prefix "irc/" with max-age 2160h`: {Prefix: "irc/", MaxAge: 90 * 24 * time.Hour},
		`prefix "a b" with no policy`:      {Prefix: "a b"},
		`prefix "" with max-messages 5, acked-by-all, keep-at-least 2`: {
			MaxMessages: 5, AckedByAll: true, KeepAtLeast: 2,
		},
	} {
		if got := describePolicy(&p); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestAStoredPolicyIsNotRefused(t *testing.T) {
	t.Parallel()
	stored := []tidemark.Policy{
		{Prefix: "room-", MaxAge: time.Hour, MaxMessages: 5, AckedBy: []tidemark.ReaderID{"a", "b"}},
		{Prefix: "hooks/", MaxMessages: 5},
		{Prefix: "room/7", MaxMessages: 5, Exact: true},
	}
	for _, c := range []struct {
		given          tidemark.Policy
		refused, exact bool
	}{
		{given: stored[0]},
		{given: stored[1]},
		{given: tidemark.Policy{Prefix: "room-", MaxAge: time.Hour, MaxMessages: 5, AckedBy: []tidemark.ReaderID{"b", "a"}}},
		{given: tidemark.Policy{Prefix: "room-", MaxMessages: 6}},
		{given: tidemark.Policy{Prefix: "room-", MaxAge: time.Hour, MaxMessages: 5, KeepAtLeast: 9}},
		{given: tidemark.Policy{Prefix: "hooks/"}},
		{given: tidemark.Policy{Prefix: "room/7", MaxMessages: 6}, exact: true},
		{given: tidemark.Policy{Prefix: "room/7", MaxMessages: 6, Partial: true}},
		{given: tidemark.Policy{Prefix: "room-", MaxAge: time.Hour, MaxMessages: 6}, refused: true},
		{given: tidemark.Policy{Prefix: "room/8", MaxMessages: 6}, refused: true},
	} {
		if got, err := resolvePolicy(c.given, stored); (err != nil) != c.refused || got.Exact != c.exact {
			t.Errorf("%+v becomes %+v, %v", c.given, got, err)
		}
	}
}
