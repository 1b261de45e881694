package service

import (
	"context"
	"slices"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog/cluster"
)

// ExplainRequest asks what became of a message, by its SeqID or else by its ID.
type ExplainRequest struct {
	Timeline tidemark.TimelineID
	SeqID    tidemark.SeqID
	ID       tidemark.MessageID
	// MaxItems bounds the listed inboxes, and the listed cursors; 0 for query.DefaultExplained, at
	// most query.MaxExplained. MaxBytes bounds the answer; 0 for the default, at most
	// tidemark.MaxPageBytes.
	MaxItems, MaxBytes int
	// WithoutContent is as in ReadRequest.
	WithoutContent bool
	// WithoutReplicas asks no other member.
	WithoutReplicas bool
	// User, unless it is empty, asks why that user has or lacks the message.
	User tidemark.Principal
}

// Explanation is the answer to an ExplainRequest.
type Explanation struct {
	query.Explained
	// User is nil unless the request names one.
	User *query.ExplainedUser
	// Replicas are the members, with whether each has the message.
	Replicas []Replica
	// Truncated says that there are more inboxes or cursors than are listed.
	Truncated bool
	// Room is how many bytes of MaxBytes are left.
	Room int
	Shown
}

// Replica is a member and whether it has a message.
type Replica struct {
	cluster.Member
	HasMessage bool
}

// Explain says what became of a message.
func (s *Service) Explain(ctx context.Context, r *ExplainRequest) (e Explanation, err error) {
	if err := r.validate(); err != nil {
		return e, err
	}
	p, _, err := s.guard.awaitAllowed(ctx, &Consistency{}, sees(r.Timeline, "", r.WithoutContent))
	if err != nil {
		return e, err
	}
	// An operator keeps its own view, or it could not ask about a message that is hidden from the user.
	var reader tidemark.ReaderID
	if onlyAsUser(p, tidemark.VerbRead, r.Timeline) || (p.ForUsers() != p && isInbox(r.Timeline)) {
		reader = tidemark.ReaderID(r.User)
	}
	hides := func(inbox tidemark.TimelineID) bool {
		ofAnother := reader != "" && query.OwnerOf(inbox) != string(reader)
		return ofAnother || p.ForUsers().On(inbox)&either(tidemark.VerbRead, r.WithoutContent) == 0
	}
	viewer := viewerOfMessages(p, reader, r.WithoutContent)
	if e.Explained, e.User, err = s.explain(ctx, r, viewer, !hides(tidemark.InboxOf(r.User))); err != nil {
		return e, s.guard.refusal(ctx, err)
	}
	e.Inboxes = slices.DeleteFunc(e.Inboxes, func(entry tidemark.InboxEntry) bool { return hides(entry.Inbox) })
	if r.WithoutContent {
		e.Message, e.Head = envelopeOf(&e.Message), outlineOf(&e.Head)
	}
	e.Shown = s.gate.shown(&Consistency{}, e.Applied, 0)
	if !r.WithoutReplicas {
		e.Replicas = replicas(s.node.Status(ctx).Members, e.Index, e.Applied)
	}
	e.shorten(r.MaxBytes)
	return e, nil
}

// explain asks the store. Unless the caller sees the inbox of the request's user, the answer does not depend on that
// inbox, whose deliveries could tell whom the user has blocked.
func (s *Service) explain(
	ctx context.Context, r *ExplainRequest, viewer *query.Viewer, seesInbox bool,
) (query.Explained, *query.ExplainedUser, error) {
	sight := s.guard.history.sight(forEnvelopes(ctx, r.WithoutContent), viewer)
	if r.User == "" {
		e, err := sight.Explain(r.Timeline, r.SeqID, r.ID, r.MaxItems)
		return e, nil, err
	}
	e, err := sight.Explain(r.Timeline, r.SeqID, r.ID, maxCallInboxes+tidemark.MaxTags) // all inboxes of a message
	if err != nil {
		return e, nil, err
	}
	var inbox *tidemark.InboxEntry
	isUsers := func(entry tidemark.InboxEntry) bool { return entry.Inbox == tidemark.InboxOf(r.User) }
	if at := slices.IndexFunc(e.Inboxes, isUsers); at >= 0 && seesInbox {
		inbox = new(e.Inboxes[at])
	}
	e.Inboxes = e.Inboxes[:min(len(e.Inboxes), r.MaxItems)]
	e.Cursors = e.Cursors[:min(len(e.Cursors), r.MaxItems)]
	user, err := s.guard.history.stored(viewer).ExplainUser(r.Timeline, e.Message.SeqID, r.User, inbox)
	if user.Reach == tidemark.ReachNotInInbox && !seesInbox {
		user.Reach = tidemark.ReachNotFetched
	}
	return e, &user, err
}

// ReceiptsFrom returns the From of a cursor that has just moved. If the store cannot tell, the marks are no receipt.
func (s *Service) ReceiptsFrom(c *tidemark.Cursor) tidemark.SeqID {
	if !c.Timeline.HasDialogs() {
		return 0
	}
	from, err := s.store.ReceiptsFrom(c.Timeline, tidemark.Principal(c.Reader.User()))
	if err != nil {
		return c.Delivered + 1
	}
	return from
}

func (r *ExplainRequest) validate() error {
	if err := validateIfGiven("user", r.User); err != nil {
		return err
	}
	if err := r.Timeline.Validate("timeline"); err != nil {
		return err
	}
	if err := setLimit("max_bytes", &r.MaxBytes, defaultPageBytes, tidemark.MaxPageBytes, "bytes"); err != nil {
		return err
	}
	switch {
	case r.SeqID == 0 && r.ID == "":
		return tidemark.Invalid("seq_id", "or message_id must be given")
	case r.SeqID != 0 && r.ID != "":
		return tidemark.Invalid("message_id", "must not be given beside seq_id")
	case r.ID != "":
		if err := r.ID.Validate("message_id"); err != nil {
			return err
		}
	}
	if r.MaxItems == 0 {
		r.MaxItems = query.DefaultExplained
	}
	if r.MaxItems > query.MaxExplained {
		return tidemark.Invalid("max_items", "is %d; limit is %d", r.MaxItems, query.MaxExplained)
	}
	return nil
}

// replicas says which members have applied the log up to index or, if that is 0, up to what the
// answering node has applied, which is enough.
func replicas(members []cluster.Member, index, applied uint64) []Replica {
	if index == 0 {
		index = applied
	}
	replicas := make([]Replica, len(members))
	for i, m := range members {
		replicas[i] = Replica{m, m.Reachable && m.AppliedIndex >= index}
	}
	return replicas
}

// shorten cuts the lists to what the budget has room for: half of it for inboxes, and what they
// leave for cursors.
func (e *Explanation) shorten(maxBytes int) {
	const perMember = 512 // ids and addresses
	room := roomFor(maxBytes - e.Message.ReplyBytes() - perMember*len(e.Replicas))
	if e.User != nil && e.User.Inbox != nil {
		room -= inboxBytes(e.User.Inbox)
	}
	half := room / 2
	for i := range e.Inboxes {
		size := inboxBytes(&e.Inboxes[i])
		if size > half {
			e.Inboxes = e.Inboxes[:i]
			break
		}
		half, room = half-size, room-size
	}
	for i := range e.Cursors {
		if room -= cursorBytes(&e.Cursors[i]); room < 0 {
			e.Cursors = e.Cursors[:i]
			break
		}
	}
	e.Room = room
	e.Truncated = len(e.Inboxes) < e.InboxCount || uint64(len(e.Cursors)) < e.DeliveredCount
}
