package housekeeping

import (
	"context"
	"errors"
	"testing"

	"tidemark"
	"tidemark/internal/query"
)

// endlessStore has one inbox, in which it never comes to an end.
type endlessStore struct {
	Store
	looked func()
}

func (s endlessStore) Timelines(string, tidemark.TimelineID, int) (query.TimelinePage, error) {
	return query.TimelinePage{Timelines: []query.TimelineInfo{{Head: tidemark.Head{Timeline: "inbox"}}}}, nil
}

func (s endlessStore) Unmarked(
	_ tidemark.TimelineID, from tidemark.SeqID,
) (first, last, next tidemark.SeqID, err error) {
	s.looked()
	return 0, 0, from + 1, nil
}

// A node that stops does not wait until a large inbox was looked through.
func TestStopsWithinAnInbox(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	looks := 0
	k := New(Options{Node: &fakeNode{}, Store: endlessStore{looked: func() {
		if looks++; looks == 3 {
			cancel()
		}
	}}})
	if _, err := (&searcher{Keeper: k}).searchOn(ctx, &query.Search{}); !errors.Is(err, context.Canceled) || looks != 3 {
		t.Errorf("it looked %d times and ended with %v", looks, err)
	}
}
