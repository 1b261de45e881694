package service

import (
	"context"
	"encoding/binary"
	"fmt"

	"tidemark"
	"tidemark/internal/query"
)

const defaultThreadPage = 20

// ThreadsRequest asks for a page of a user's unread threads.
type ThreadsRequest struct {
	User   tidemark.Principal
	Prefix string
	// Timeline is empty for all conversations.
	Timeline     tidemark.TimelineID
	WithPreviews bool
	// All lists each thread of Timeline that the user follows, has left or has marked, by root and without counts.
	All bool
	// MaxBytes bounds the answer: 0 for the default, at most tidemark.MaxPageBytes.
	MaxBytes int
	Listing
}

// ThreadList is the answer to a ThreadsRequest.
type ThreadList struct {
	query.ThreadPage
	// Token is the next page token.
	Token string
	Shown
}

// ListThreads returns one page of the threads that a user follows and has not read, the latest reply first.
func (s *Service) ListThreads(ctx context.Context, r *ThreadsRequest) (list ThreadList, err error) {
	name := fmt.Sprintf("threads of %q in %q, %q, %t", r.User, r.Prefix, r.Timeline, r.All)
	q := &query.ThreadQuery{Timeline: r.Timeline, All: r.All}
	if q.After, err = r.validate(name); err != nil {
		return list, err
	}
	asDialogs := DialogsRequest{
		User: r.User, Prefix: r.Prefix, WithPreviews: r.WithPreviews, MaxBytes: r.MaxBytes, Listing: r.Listing,
	}
	dialogs, age, err := s.beginDialogs(ctx, &asDialogs, r.PageSize)
	if err != nil {
		return list, err
	}
	q.DialogQuery = *dialogs
	if list.ThreadPage, err = s.guard.history.sight(ctx, nil).Threads(q); err != nil {
		return list, err
	}
	if list.More {
		var end []byte
		end, err = binary.Append(nil, binary.BigEndian, list.End)
		list.Token = s.gate.pageToken(name, end)
	}
	list.Shown = s.gate.shown(&asDialogs.Consistency, list.Applied, age)
	return list, err
}

// validate returns where the page before has ended, or nil.
func (r *ThreadsRequest) validate(name string) (*query.ThreadPlace, error) {
	if r.All && r.Timeline == "" {
		return nil, tidemark.Invalid("all", "goes with timeline only")
	}
	if err := validateIfGiven("timeline", r.Timeline); err != nil {
		return nil, err
	}
	if err := setLimit("page_size", &r.PageSize, defaultThreadPage, tidemark.MaxThreadPage, "threads"); err != nil {
		return nil, err
	}
	end, err := r.prepare(name, "threads")
	if err != nil || end == nil {
		return nil, err
	}
	after := &query.ThreadPlace{}
	if n, err := binary.Decode(end, binary.BigEndian, after); err != nil || n != len(end) {
		return nil, errNoPageToken
	}
	return after, nil
}
