package service

import (
	"context"
	"reflect"
	"slices"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// ParticipantsSet is the outcome of SetParticipants.
type ParticipantsSet struct {
	Written[fsm.SetParticipantsResult]
	// Left says that the caller has removed itself. It then learns nothing of the conversation.
	Left bool
}

// SetParticipants changes the participants of a timeline. The command's message must have no timeline and no fan-out.
func (s *Service) SetParticipants(ctx context.Context, c *fsm.SetParticipants) (set ParticipantsSet, err error) {
	if err := prepareParticipants(c); err != nil {
		return set, err
	}
	err = s.guard.authorize(ctx, func(p *access.Permissions) error {
		set.Left = leaves(p, &c.Change) && !p.On(c.Timeline).Has(tidemark.VerbRecipients)
		c.Actor = p.Principal()
		return setsParticipants(p, c, set.Left)
	})
	if err == nil && c.KeepLimit { // below that level, a change replaces both limits
		c.KeepLimit, err = s.hasLevel(ctx, fsm.LevelPartialEdits)
	}
	if err != nil {
		return set, err
	}
	set.Written, err = onLeader(ctx, s.leader, func(
		ctx context.Context,
	) (w Written[fsm.SetParticipantsResult], err error) {
		if w, err = propose[fsm.SetParticipantsResult](ctx, s.proposer, c.Encode()); err == nil {
			err = s.guard.counted(ctx, w.Result.Err)
		}
		return w, err
	})
	return set, err
}

// prepareParticipants validates a command, and addresses its message to the participants.
func prepareParticipants(c *fsm.SetParticipants) error {
	if err := c.Change.Validate(c.Timeline); err != nil || c.Message == nil {
		return err
	}
	m := c.Message
	switch {
	case m.Draft.Timeline != "" && m.Draft.Timeline != c.Timeline:
		return tidemark.Invalid("message.timeline", "must be empty, or the timeline of the call")
	case !m.FanOut.None() || m.AdvanceSender:
		return tidemark.Invalid("message", "must not have fan_out or advance_sender_cursor")
	}
	m.Draft.Timeline = c.Timeline
	m.FanOut.Recipients = true
	if err := validateAppend(m); err != nil {
		return Within("message", err)
	}
	const actorBytes = tidemark.MaxPrincipalBytes + 4
	if size, limit := len(c.Encode())+actorBytes, raftlog.MaxEntryBytes-entryOverhead; size > limit {
		return tidemark.Invalid("message", "and the users take %d bytes when encoded; limit is %d bytes", size, limit)
	}
	return nil
}

// leaves reports whether a change removes the caller, and does nothing else.
func leaves(p *access.Permissions, c *tidemark.ParticipantChange) bool {
	if !slices.Equal(c.Remove, []tidemark.Principal{p.Principal()}) || len(c.Add) > 0 {
		return false
	}
	rest := *c
	rest.Add = nil
	rest.Remove = nil
	rest.AddedBy = "" // it concerns only the users of Add
	return reflect.ValueOf(rest).IsZero()
}

// setsParticipants is the rule of SetParticipants. Anybody may leave.
func setsParticipants(p *access.Permissions, c *fsm.SetParticipants, leaving bool) error {
	verbs := tidemark.VerbRecipients
	if leaving {
		verbs = 0
	}
	if err := needToWrite(p, verbs, "timeline", c.Timeline); err != nil || c.Message == nil {
		return err
	}
	return appends(c.Message)(p.ForUsers()) // its sender may be the user who leaves, or nobody
}

// ListParticipantsRequest asks for the participations of a User, or else the participants of a Timeline.
type ListParticipantsRequest struct {
	Timeline tidemark.TimelineID
	User     tidemark.Principal
	Listing
}

// ParticipantList is the answer to a ListParticipantsRequest.
type ParticipantList struct {
	query.ParticipantPage
	NextPageToken string
	Shown
}

// rosterVerbs each show who takes part in a timeline.
const rosterVerbs = tidemark.VerbRead | tidemark.VerbInspect | tidemark.VerbRecipients

// name is what page tokens of the listing are bound to.
func (r *ListParticipantsRequest) name() string {
	if r.User != "" {
		return "participations of " + string(r.User)
	}
	return "participants of " + string(r.Timeline)
}

func (r *ListParticipantsRequest) allowed(p *access.Permissions) error {
	switch {
	case r.User == "" && p.On(r.Timeline)&rosterVerbs == 0:
		return needOrParticipate(p, tidemark.VerbRead, r.Timeline)
	case r.User != "" && r.User != p.Principal() && p.Somewhere()&(rosterVerbs&^tidemark.VerbRead) == 0:
		return lacks(tidemark.VerbRecipients, "or inspect for a user other than the caller")
	}
	return nil
}

// ListParticipants returns one page of participants.
func (s *Service) ListParticipants(ctx context.Context, r *ListParticipantsRequest) (list ParticipantList, err error) {
	if r.User != "" {
		err = r.User.Validate("user")
	} else {
		err = r.Timeline.Validate("timeline")
	}
	if err != nil {
		return list, err
	}
	after, err := r.prepareAfter(r.name(), "participants")
	if err != nil {
		return list, err
	}
	p, age, err := s.guard.awaitAllowed(ctx, &r.Consistency, r.allowed)
	if err != nil {
		return list, err
	}
	if r.User != "" {
		list.ParticipantPage, err = s.pager.participations(ctx, p, r.User, after, r.PageSize)
	} else {
		sight := s.guard.sight(ctx, p, rosterVerbs)
		list.ParticipantPage, err = sight.Participants(r.Timeline, tidemark.Principal(after), r.PageSize)
	}
	if err != nil {
		return list, s.guard.refusal(ctx, err)
	}
	if list.More {
		last := &list.Participants[len(list.Participants)-1]
		end := string(last.User)
		if r.User != "" {
			end = string(last.Timeline)
		}
		list.NextPageToken = s.gate.pageToken(r.name(), []byte(end))
	}
	list.Shown = s.gate.shown(&r.Consistency, list.Applied, age)
	return list, nil
}

// participations returns up to limit records of a user that the caller may see. The page ends with one of them, so its
// token tells nothing of the others.
func (pg *pager) participations(
	ctx context.Context, p *access.Permissions, user tidemark.Principal, after tidemark.TimelineID, limit int,
) (page query.ParticipantPage, err error) {
	for more := true; more && ctx.Err() == nil; {
		part, err := pg.store.Participations(user, "", after, max(limit+1, tidemark.DefaultListItems))
		if err != nil {
			return page, err
		}
		more = part.More
		page.Applied = part.Applied
		for _, one := range part.Participants {
			after = one.Timeline
			verbs := p.ForUsers().On(after)
			if user == p.Principal() {
				verbs = mayHave(p, after)
			}
			if verbs&rosterVerbs == 0 {
				continue
			}
			if page.More = len(page.Participants) == limit; page.More {
				return page, nil
			}
			page.Participants = append(page.Participants, one)
		}
	}
	return page, ctx.Err()
}
