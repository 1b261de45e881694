package service

import (
	"context"
	"encoding/binary"
	"fmt"
	"time"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
)

// DialogsRequest asks for a page of a user's dialogs.
type DialogsRequest struct {
	User         tidemark.Principal
	Prefix       string
	WithPreviews bool
	// MaxBytes bounds the answer: 0 for the default, at most tidemark.MaxPageBytes.
	MaxBytes int
	// WithHidden and the Listing's page are for ListDialogs, and SyncToken is for SyncDialogs.
	WithHidden bool
	SyncToken  string
	Listing
}

// DialogList is the answer to a DialogsRequest.
type DialogList struct {
	query.DialogPage
	// Token is the next page token, or the next sync token.
	Token string
	Shown
	// BlocksVersion is nil unless the user itself has called SyncDialogs, and the cluster knows blocks.
	BlocksVersion *uint64
}

// ListDialogs returns one page of a user's dialogs by activity.
func (s *Service) ListDialogs(ctx context.Context, r *DialogsRequest) (list DialogList, err error) {
	name := fmt.Sprintf("dialogs of %q in %q, %t", r.User, r.Prefix, r.WithHidden)
	end, err := r.prepare(name, "dialogs")
	if err != nil {
		return list, err
	}
	var after *query.DialogPlace
	if end != nil {
		after = &query.DialogPlace{}
		if n, err := binary.Decode(end, binary.BigEndian, after); err != nil || n != len(end) {
			return list, errNoPageToken
		}
	}
	q, age, err := s.beginDialogs(ctx, r, r.PageSize)
	if err != nil {
		return list, err
	}
	if list.DialogPage, err = s.guard.history.sight(ctx, nil).Dialogs(q, after, r.WithHidden); err != nil {
		return list, err
	}
	if list.More {
		end, err = binary.Append(nil, binary.BigEndian, list.End)
		list.Token = s.gate.pageToken(name, end)
	}
	list.Shown = s.gate.shown(&r.Consistency, list.Applied, age)
	return list, err
}

// SyncDialogs returns what has changed in a user's dialogs since the request's token.
func (s *Service) SyncDialogs(ctx context.Context, r *DialogsRequest) (list DialogList, err error) {
	token, err := parseSyncToken(r.SyncToken)
	if err != nil {
		return list, err
	}
	q, age, err := s.beginDialogs(ctx, r, tidemark.MaxListItems)
	if err != nil {
		return list, err
	}
	if scope := syncScopeOf(s.store.Applied().History, &q.DialogScope); token.scope != scope {
		token = syncToken{scope: scope}
	}
	if list.DialogPage, err = s.guard.history.sight(ctx, nil).SyncDialogs(q, token.DialogSync); err != nil {
		return list, err
	}
	p, err := s.guard.permissions(ctx)
	if err != nil {
		return list, err
	}
	if p == access.Unrestricted || p.Principal() == r.User {
		list.BlocksVersion = new(list.Blocks)
	}
	token.DialogSync = list.Sync
	list.Token = token.String()
	list.Shown = s.gate.shown(&r.Consistency, list.Applied, age)
	return list, nil
}

// beginDialogs validates what both calls have, and waits until this node may answer.
func (s *Service) beginDialogs(
	ctx context.Context, r *DialogsRequest, limit int,
) (*query.DialogQuery, time.Duration, error) {
	if err := r.User.Validate("user"); err != nil {
		return nil, 0, err
	}
	if err := setLimit("max_bytes", &r.MaxBytes, defaultPageBytes, tidemark.MaxPageBytes, "bytes"); err != nil {
		return nil, 0, err
	}
	scopes, age, err := s.awaitDialogs(ctx, &r.Consistency, r.Prefix, r.User)
	if err != nil {
		return nil, 0, err
	}
	return &query.DialogQuery{
		DialogScope: scopes.of(r.User), Limit: limit, MaxBytes: roomFor(r.MaxBytes), WithPreviews: r.WithPreviews,
	}, age, nil
}

// awaitDialogs authorizes a read of the dialogs of some users, and waits until this node may answer it.
func (s *Service) awaitDialogs(
	ctx context.Context, c *Consistency, prefix string, users ...tidemark.Principal,
) (*dialogScopes, time.Duration, error) {
	if err := validateIfGiven("prefix", tidemark.TimelineID(prefix)); err != nil {
		return nil, 0, err
	}
	p, age, err := s.guard.awaitAllowed(ctx, c, func(p *access.Permissions) (err error) {
		for i := 0; i < len(users) && err == nil; i++ {
			err = needReader(p, tidemark.ReaderID(users[i]))
		}
		return err
	})
	return &dialogScopes{permissions: p, prefix: prefix}, age, err
}

// dialogScopes says which dialogs one caller sees.
type dialogScopes struct {
	permissions *access.Permissions
	prefix      string
	// last is the scope that was made last, for lastVerbs. All users but the caller itself have the same rights,
	// except those of a frontend: each has its own inbox.
	last      query.DialogScope
	lastVerbs tidemark.Verbs
}

func (s *dialogScopes) of(user tidemark.Principal) query.DialogScope {
	p := s.permissions
	if verbs := toRead(p, tidemark.ReaderID(user)); verbs != s.lastVerbs || p.ForUsers() != p {
		own := user == p.Principal()
		s.lastVerbs = verbs
		s.last = query.DialogScope{
			Prefix: s.prefix, Rights: fmt.Sprint(own) + p.Fingerprint(verbs, s.prefix),
			Binding: func(id tidemark.TimelineID) query.Binding {
				if !mayHaveFor(p, tidemark.ReaderID(user), id).Has(verbs) {
					return query.Never
				}
				return bindingOf(p, tidemark.VerbRead, tidemark.ReaderID(user), id)
			},
		}
	}
	s.last.User = user
	return s.last
}

// UnreadRequest asks for the unread totals of some users, in the timelines with a prefix.
type UnreadRequest struct {
	Users       []tidemark.UnreadQuery
	Prefix      string
	Consistency Consistency
}

// UnreadList is the answer to an UnreadRequest, in its order.
type UnreadList struct {
	Users []tidemark.UserUnread
	Shown
}

// GetUnread returns the unread totals of many users.
func (s *Service) GetUnread(ctx context.Context, r *UnreadRequest) (list UnreadList, err error) {
	users, err := r.validate()
	if err != nil {
		return list, err
	}
	scopes, age, err := s.awaitDialogs(ctx, &r.Consistency, r.Prefix, users...)
	if err != nil {
		return list, err
	}
	var applied uint64
	list.Users, applied, err = s.store.Unread(ctx, r.Users, scopes.of)
	list.Shown = s.gate.shown(&r.Consistency, applied, age)
	return list, err
}

// validate returns the users. They need not be principals: a backend asks for whatever an inbox names.
func (r *UnreadRequest) validate() (users []tidemark.Principal, err error) {
	if n := len(r.Users); n == 0 || n > tidemark.MaxUnreadUsers {
		return nil, tidemark.Invalid("users", "has %d items; limit is 1 to %d items", n, tidemark.MaxUnreadUsers)
	}
	timelines := 0
	for i, q := range r.Users {
		timelines += len(q.Timelines) + len(q.Messages)
		err = tidemark.ReaderID(q.User).Validate("user")
		for j := 0; j < len(q.Timelines) && err == nil; j++ {
			err = q.Timelines[j].Validate("timelines")
		}
		for j := 0; j < len(q.Messages) && err == nil; j++ {
			if err = q.Messages[j].Timeline.Validate("messages"); q.Messages[j].SeqID == 0 {
				err = tidemark.Invalid("messages", "has the SeqId 0; the first message has 1")
			}
		}
		if err != nil {
			return nil, Within(fmt.Sprintf("users[%d]", i), err)
		}
		users = append(users, q.User)
	}
	return users, AtMost("users", timelines, tidemark.MaxUnreadTimelines, "timelines")
}
