package service

import (
	"context"
	"encoding/binary"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
)

// DeletionList is the answer of ListKeptDeletions.
type DeletionList struct {
	query.DeletionPage
	NextPageToken string
	Shown
}

// ListKeptDeletions returns one page of what users have deleted of a timeline that they have left. Deletions may be
// private, so it needs the verb that shows all cursors.
func (s *Service) ListKeptDeletions(ctx context.Context, r *ListParticipantsRequest) (list DeletionList, err error) {
	if r.User != "" {
		return list, tidemark.Invalid("kept_deletions", "goes with timeline only")
	}
	if err := r.Timeline.Validate("timeline"); err != nil {
		return list, err
	}
	name := "kept deletions of " + string(r.Timeline)
	token, err := r.prepare(name, "deletions")
	if err != nil {
		return list, err
	}
	from, size := binary.Uvarint(token)
	if size != len(token) {
		return list, errNoPageToken
	}
	_, age, err := s.guard.awaitAllowed(ctx, &r.Consistency, func(p *access.Permissions) error {
		return need(p.ForUsers(), tidemark.VerbAckAny, r.Timeline)
	})
	if err != nil {
		return list, err
	}
	list.DeletionPage, err = query.KeptDeletions(s.guard.history.sight(ctx, nil), r.Timeline, from, r.PageSize)
	if err != nil {
		return list, err
	}
	if list.Next != 0 {
		list.NextPageToken = s.gate.pageToken(name, binary.AppendUvarint(nil, list.Next))
	}
	list.Shown = s.gate.shown(&r.Consistency, list.Applied, age)
	return list, nil
}
