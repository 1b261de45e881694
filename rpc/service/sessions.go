package service

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/auth/authn"
	"tidemark/internal/query"
)

// This file admits the calls about the sessions of gateways. Each returns nil if the call is valid and allowed, and
// this node leads. The door then asks its switchboard.

// Signal is sent to those who follow one of its timelines now, and never stored.
type Signal struct {
	Timelines    []tidemark.TimelineID
	Sender, Type string
	PayloadBytes int
}

// AdmitSignal admits a signal.
func (s *Service) AdmitSignal(ctx context.Context, signal *Signal) error {
	if n := len(signal.Timelines); n == 0 || n > tidemark.MaxSignalTimelines {
		return tidemark.Invalid("timelines", "has %d timelines; limit is 1 to %d timelines",
			n, tidemark.MaxSignalTimelines)
	}
	if err := validateTimelines("timelines", signal.Timelines); err != nil {
		return err
	}
	if err := AtMost("payload", signal.PayloadBytes, tidemark.MaxSignalBytes, "bytes"); err != nil {
		return err
	}
	like := tidemark.Draft{Timeline: signal.Timelines[0], ID: "signal", Sender: signal.Sender, Type: signal.Type}
	if err := like.Validate(""); err != nil {
		return err
	}
	var p *access.Permissions
	err := s.admitOnLeader(ctx, func(present *access.Permissions) error {
		p = present
		return signal.allowed(p)
	})
	if err != nil {
		return err
	}
	return s.guard.certainly(ctx, &Consistency{}, func() error {
		return s.guard.needWriter(p, signal.Sender, signal.Timelines)
	})
}

// StreamingUser returns the caller that streams text into some timelines, or "" if it is a bot in all of them or
// has one of the verbs of a backend. A bot needs no more than append and revise. Users may have those two as well, but
// they sign in by JSON Web Tokens.
func (s *Service) StreamingUser(
	ctx context.Context, timelines []tidemark.TimelineID, backend tidemark.Verbs,
) (tidemark.Principal, error) {
	p, err := s.guard.permissions(ctx)
	if err != nil || p == access.Unrestricted {
		return "", err
	}
	caller := authn.CallerOf(ctx)
	mayBeBot := caller != nil && caller.Method != authn.Token
	for _, id := range timelines {
		verbs := p.On(id)
		isBot := mayBeBot && verbs.Has(tidemark.VerbAppend|tidemark.VerbRevise)
		if !isBot && verbs&backend == 0 {
			return p.Principal(), nil
		}
	}
	return "", nil
}

// LastRemoval returns the last SeqID of the removal trail on this node, or 0 if there is none.
func (s *Service) LastRemoval() (tidemark.SeqID, error) {
	if s.options.Auth == nil {
		return 0, nil
	}
	page, err := s.store.Read(query.Range{
		Timeline: tidemark.RemovalTrail, Seq: math.MaxUint64, Limit: 1, MaxBytes: 1,
	})
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		return 0, nil
	}
	return page.Head.Last, err
}

// AdmitPresence returns those of the users whose presence the caller may know.
func (s *Service) AdmitPresence(ctx context.Context, users []string) ([]string, error) {
	if err := AtMost("users", len(users), tidemark.MaxPresenceUsers, "users"); err != nil {
		return nil, err
	}
	for _, user := range users {
		if err := tidemark.Principal(user).Validate("users"); err != nil {
			return nil, err
		}
	}
	if err := s.admitOnLeader(ctx, anybody); err != nil {
		return nil, err
	}
	// A gateway goes by the answer until access changes again, so a new leader must have applied all changes.
	p, _, err := s.guard.awaitAllowed(ctx, &Consistency{}, anybody)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(users), func(user string) bool {
		return !p.On(tidemark.TimelineID(tidemark.PresencePrefix + user)).Has(tidemark.VerbRead)
	}), nil
}

// PresenceViewer returns the user by whom blocks judge a question about presence, or "" without authentication.
func (s *Service) PresenceViewer(ctx context.Context) (tidemark.Principal, error) {
	p, err := s.guard.permissions(ctx)
	if err != nil || p == access.Unrestricted {
		return "", err
	}
	return p.Principal(), nil
}

// SessionsRequest asks for the sessions of a user, or those that follow some timelines, or any.
type SessionsRequest struct {
	User      tidemark.Principal
	Timelines []tidemark.TimelineID
	// AfterUser and AfterDevice are where the page before ended.
	AfterUser, AfterDevice string
	// Limit is at most tidemark.MaxListedSessions. AdmitSessions sets 0 to the default.
	Limit int
}

const defaultListedSessions = 100

// AdmitSessions admits a list of sessions.
func (s *Service) AdmitSessions(ctx context.Context, r *SessionsRequest) error {
	if err := validateIfGiven("user", r.User); err != nil {
		return err
	}
	if err := AtMost("timelines", len(r.Timelines), tidemark.MaxSignalTimelines, "timelines"); err != nil {
		return err
	}
	if err := validateTimelines("timelines", r.Timelines); err != nil {
		return err
	}
	if err := AtMost("after_user", len(r.AfterUser), tidemark.MaxPrincipalBytes, "bytes"); err != nil {
		return err
	}
	if err := AtMost("after_device", len(r.AfterDevice), tidemark.MaxReaderIDBytes, "bytes"); err != nil {
		return err
	}
	if err := setLimit("limit", &r.Limit, defaultListedSessions, tidemark.MaxListedSessions, "sessions"); err != nil {
		return err
	}
	return s.admitOnLeader(ctx, onCluster(tidemark.VerbAudit))
}

// CloseSession admits the closing of a session, has evict do it, and records the act.
func (s *Service) CloseSession(ctx context.Context, user tidemark.Principal, device string, evict func()) error {
	if err := user.Validate("user"); err != nil {
		return err
	}
	if err := tidemark.ReaderID(device).Validate("device"); err != nil {
		return err
	}
	if err := s.admitOnLeader(ctx, onCluster(tidemark.VerbAdmin)); err != nil {
		return err
	}
	return s.trail.recorded(ctx, "session.close", string(user)+"#"+device, func() error {
		evict()
		return nil
	})
}

// SeesAllSessions reports whether AdmitSessions would allow a request. It records no refusal.
func (s *Service) SeesAllSessions(ctx context.Context) bool {
	return s.guard.allows(ctx, onCluster(tidemark.VerbAudit))
}

// Has reports whether the caller has verbs on a timeline now.
func (s *Service) Has(ctx context.Context, verbs tidemark.Verbs, id tidemark.TimelineID) bool {
	return s.guard.allows(ctx, func(p *access.Permissions) error { return need(p, verbs, id) })
}

// IsReader reports whether the caller is the user of a reader. Without authentication anybody is.
func (s *Service) IsReader(ctx context.Context, reader tidemark.ReaderID) bool {
	p, err := s.guard.permissions(ctx)
	return err == nil && (p == access.Unrestricted || p.Principal().Owns(string(reader)))
}

// AdmitGateway admits a stream with the calls of a gateway's users. Each of those is judged by its own caller.
func (s *Service) AdmitGateway(ctx context.Context) error { return s.guard.authorize(ctx, attaches) }

// Attach runs the stream of a gateway by serve. Its context ends, with the reason as its cause, when this node leads
// no longer or stops, or when the caller may no longer attach.
func (s *Service) Attach(ctx context.Context, serve func(context.Context) error) error {
	changed := s.node.LeaderChanged()
	if err := s.admitOnLeader(ctx, attaches); err != nil {
		return err
	}
	// The gateway goes by the blocks that it is told, so a new leader must have applied all of them.
	if _, _, err := s.guard.awaitAllowed(ctx, &Consistency{}, attaches); err != nil {
		return err
	}
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	go func() { end(s.whileAttached(ctx, changed, s.guard.rechecks())) }()
	return serve(ctx)
}

func (s *Service) whileAttached(ctx context.Context, changed <-chan struct{}, recheck <-chan time.Time) error {
	for {
		select {
		case <-changed:
			if changed = s.node.LeaderChanged(); !s.node.IsLeader() {
				return tidemark.ErrNotLeader
			}
		case <-recheck:
			if err := s.guard.authorize(ctx, attaches); err != nil {
				return err
			}
		case <-s.stopping:
			return tidemark.ErrStopping
		case <-ctx.Done():
			return nil
		}
	}
}

func (s *Service) admitOnLeader(ctx context.Context, allowed rule) error {
	if err := s.guard.authorize(ctx, allowed); err != nil {
		return err
	}
	_, err := onLeader(ctx, s.leader, func(context.Context) (struct{}, error) { return struct{}{}, nil })
	return err
}
