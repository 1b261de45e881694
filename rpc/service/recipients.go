package service

import (
	"cmp"
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
)

// SetRecipients changes the recipient set of a timeline.
func (s *Service) SetRecipients(
	ctx context.Context, command *fsm.SetRecipients,
) (w Written[fsm.SetRecipientsResult], err error) {
	if err := command.Timeline.Validate("timeline"); err != nil {
		return w, err
	}
	if err := command.Change.Validate(command.Timeline); err != nil {
		return w, err
	}
	p, err := s.guard.permissions(ctx)
	if err == nil {
		err = s.guard.refusal(ctx, setsRecipients(command)(p))
	}
	if err == nil {
		err = s.guard.needPlain(ctx, p, command.Change.Add)
	}
	if err != nil {
		return w, err
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (w Written[fsm.SetRecipientsResult], err error) {
		w, err = propose[fsm.SetRecipientsResult](ctx, s.proposer, command.Encode())
		return w, cmp.Or(err, w.Result.Err)
	})
}

// ListRecipientsRequest asks for the recipient set of a timeline.
type ListRecipientsRequest struct {
	Timeline tidemark.TimelineID
	Listing
}

// RecipientList is the answer to a ListRecipientsRequest.
type RecipientList struct {
	query.RecipientPage
	NextPageToken string
	Shown
}

// name is what page tokens of the listing are bound to.
func (r *ListRecipientsRequest) name() string { return "recipients of " + string(r.Timeline) }

// ListRecipients returns one page of a recipient set.
func (s *Service) ListRecipients(ctx context.Context, r *ListRecipientsRequest) (list RecipientList, err error) {
	if err := r.Timeline.Validate("timeline"); err != nil {
		return list, err
	}
	after, err := r.prepareAfter(r.name(), "inboxes")
	if err != nil {
		return list, err
	}
	_, age, err := s.guard.awaitAllowed(ctx, &r.Consistency, r.allowed)
	if err != nil {
		return list, err
	}
	if list.RecipientPage, err = s.store.Recipients(r.Timeline, after, r.PageSize); err != nil {
		return list, err
	}
	if n := len(list.Inboxes); list.More && n > 0 {
		list.NextPageToken = s.gate.pageToken(r.name(), []byte(list.Inboxes[n-1]))
	}
	list.Shown = s.gate.shown(&r.Consistency, list.Applied, age)
	return list, nil
}
