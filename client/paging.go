package client

import (
	"iter"

	"tidemark"
)

// listPage is one page of a listing. next is empty on the last page.
type listPage[T any] struct {
	items    []T
	next     string
	position tidemark.Position
}

// listReply is a reply from ask that has a page.
type listReply interface {
	positioned
	GetNextPageToken() string
}

func listPageOf[T any](reply listReply, items []T) listPage[T] {
	return listPage[T]{items, reply.GetNextPageToken(), positionOf(reply)}
}

// paged yields the items of all pages. fetch returns the page for a token, which is empty at first. An error ends the
// sequence, after the items that fetch returns with it.
//
// The first page has the given consistency. The listing began there, so each later page need only show as much as the
// page before it, and the leader is not asked again.
func paged[T any](first Consistency, fetch func(string, Consistency) (listPage[T], error)) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for token, at := "", first; ; {
			page, err := fetch(token, at)
			for _, item := range page.items {
				if !yield(item, nil) {
					return
				}
			}
			if err != nil {
				yield(*new(T), err)
			}
			if err != nil || page.next == "" {
				return
			}
			token, at = page.next, SessionAt(page.position)
		}
	}
}
