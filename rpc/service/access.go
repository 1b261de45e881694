package service

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/auth/access"
	"tidemark/internal/auth/authn"
	"tidemark/internal/failstop/pause"
	"tidemark/internal/query"
)

// AccessChanged is the outcome of ChangeAccess.
type AccessChanged struct {
	// Unconfirmed are the members that have not said that the change is in force on them.
	Unconfirmed []string
	Position    tidemark.Position
}

// ChangeAccess changes who may do what. It returns when the change is in force on all members that the leader
// reaches, or confirmWait has passed. After a revocation of credentials it also waits until new ones are accepted.
func (s *Service) ChangeAccess(ctx context.Context, c *tidemark.AccessChange) (changed AccessChanged, err error) {
	caller, err := s.guard.authorizePrincipal(ctx, s.guard.changesAccess(c))
	if err != nil {
		return changed, err
	}
	if err := c.Validate(); err != nil {
		return changed, err
	}
	if locksOut(s.options.Auth.Rules(), caller, c) {
		return changed, fmt.Errorf("%w: this is its only key; rotate the key, or create another one first",
			tidemark.ErrLastAdmin)
	}
	if c.Grant.AsUser {
		if err := s.levels.need(ctx, fsm.LevelViews); err != nil {
			return changed, err
		}
	}
	command := fsm.ChangeAccess{
		AccessChange: *c, WallTime: tidemark.Time(max(0, time.Now().UnixNano())),
		Author: fsm.Author{Principal: tidemark.Principal(caller.Name), Issued: caller.Issued, Key: caller.Hash},
	}
	if caller.IsFirstAdmin() {
		command.FirstAdmin = tidemark.Principal(caller.Name)
	}
	return onLeader(ctx, s.leader, func(ctx context.Context) (changed AccessChanged, err error) {
		w, err := proposeAct[fsm.ChangeAccessResult](ctx, s.trail, command.Encode(), c.Action.String(), c.String())
		if err := cmp.Or(err, w.Result.Err); err != nil {
			return changed, err
		}
		changed = AccessChanged{confirm(ctx, s.node, w.Position.Index), w.Position}
		isDevice := strings.Contains(string(c.Principal), "#")
		if c.Action == tidemark.RevokePrincipal && !isDevice { // a device gets no new token
			awaitNextSecond(ctx, s.options.Auth.Rules().NotBefore(c.Principal))
		}
		return changed, nil
	})
}

// changesAccess is the rule of ChangeAccess. A revocation of an end user is the only change that needs no admin.
func (g *guard) changesAccess(c *tidemark.AccessChange) rule {
	return func(p *access.Permissions) error {
		err := onCluster(tidemark.VerbAdmin)(p)
		if err == nil || c.Action != tidemark.RevokePrincipal {
			return err
		}
		return g.actsOn(tidemark.VerbSignOut, tidemark.Principal(tidemark.UserOf(string(c.Principal))))(p)
	}
}

// maxRevocationWait bounds the wait for a revocation that is dated ahead of this machine's clock.
const maxRevocationWait = 1500 * time.Millisecond

// awaitNextSecond waits until the second of a revocation is over. Tokens and certificates carry their issue time in
// whole seconds, so one that is issued later in that second would count as revoked for all its life.
func awaitNextSecond(ctx context.Context, revoked tidemark.Time) {
	over := time.Unix(0, int64(revoked)).Truncate(time.Second).Add(time.Second)
	if wait := time.Until(over); wait > 0 {
		pause.For(ctx, min(wait, maxRevocationWait)) // the revocation is in force even if ctx ends
	}
}

// locksOut reports whether the only admin revokes the key that it calls with, and has no other one. The state
// machine cannot see that: it does not know how a principal signs in.
func locksOut(rules *access.Rules, caller *authn.Caller, c *tidemark.AccessChange) bool {
	own, _ := rules.Key(caller.Hash)
	if c.Action != tidemark.RevokeKey || own == nil || own.Name != c.Name || rules.HasAdmin(own.Principal) {
		return false
	}
	now := tidemark.Time(time.Now().UnixNano())
	for record := range rules.Records(access.Prefix(access.Keys, ""), "") {
		k := record.Key
		if k.Principal == own.Principal && k.Name != own.Name && (k.Current.Expires == 0 || k.Current.Expires > now) {
			return false
		}
	}
	return true
}

const (
	// confirmWait leaves a client with the default timeouts time to get the answer. A healthy follower needs
	// milliseconds.
	confirmWait  = time.Second
	confirmPause = 5 * time.Millisecond
)

// confirm waits until the members that answer have applied an index, and returns those that have not.
func confirm(ctx context.Context, node Operator, index uint64) (unconfirmed []string) {
	for deadline := time.Now().Add(confirmWait); ; {
		waiting := false
		unconfirmed = nil
		for _, m := range node.Status(ctx).Members {
			if !m.Reachable || m.AppliedIndex < index {
				unconfirmed, waiting = append(unconfirmed, m.ID), waiting || m.Reachable
			}
		}
		if !waiting || time.Now().After(deadline) || !pause.For(ctx, confirmPause) {
			return unconfirmed
		}
	}
}

// ListAccessRequest asks for the access records of one kind.
type ListAccessRequest struct {
	Kind access.Kind
	// Owner selects the records of one subject, key or principal; empty for all.
	Owner string
	Listing
}

// AccessList is the answer to a ListAccessRequest. Doors must not show the hashes of keys.
type AccessList struct {
	Records       []tidemark.AccessRecord
	NextPageToken string
	Shown
}

// ListAccess returns one page of access records, in byte order of their owners.
func (s *Service) ListAccess(ctx context.Context, r *ListAccessRequest) (list AccessList, err error) {
	if _, err := s.guard.authorizeAdmin(ctx); err != nil {
		return list, err
	}
	prefix := access.Prefix(r.Kind, r.Owner)
	after, err := r.prepare("access "+prefix, "records")
	if err != nil {
		return list, err
	}
	_, age, err := s.guard.awaitAllowed(ctx, &r.Consistency, onCluster(tidemark.VerbAdmin))
	if err != nil {
		return list, err
	}
	for record := range s.options.Auth.Rules().Records(prefix, string(after)) {
		if n := len(list.Records); n == r.PageSize {
			list.NextPageToken = s.gate.pageToken("access "+prefix, []byte(access.NameOf(list.Records[n-1])))
			break
		}
		list.Records = append(list.Records, record)
	}
	list.Shown = s.gate.shown(&r.Consistency, s.store.Applied().Index, age)
	return list, nil
}

// Identity is the answer of WhoAmI.
type Identity struct {
	// Name is a principal, or begins with "_".
	Name   string
	Method authn.Method
	// Key is the name of the API key, if the caller has shown one.
	Key string
	// Expires is 0 for never.
	Expires tidemark.Time
	Roles   []tidemark.Role
	// Verbs are those that the caller has on the whole cluster.
	Verbs tidemark.Verbs
	// SignedOut are the caller's devices that were signed out.
	SignedOut []string
}

// WhoAmI returns who this node takes the caller for.
func (s *Service) WhoAmI(ctx context.Context) (Identity, error) {
	p, err := s.guard.permissions(ctx)
	if err != nil {
		return Identity{}, err
	}
	var credential authn.Credential
	if caller := authn.CallerOf(ctx); caller != nil {
		credential = caller.Credential
	}
	id := Identity{Name: credential.Who(), Method: credential.Method, Expires: credential.Expires, Verbs: p.OnCluster()}
	if p.Principal() != "" {
		rules := s.options.Auth.Rules()
		id.Roles = rules.Roles(p.Principal())
		id.SignedOut = rules.SignedOut(p.Principal())
		if key, version := rules.Key(credential.Hash); key != nil {
			id.Key, id.Expires = key.Name, version.Expires
		}
	}
	return id, nil
}

// CanRequest asks what a principal may do.
type CanRequest struct {
	// Principal is empty for the caller. Only an admin may ask about another one.
	Principal tidemark.Principal
	// Timeline is empty for the whole cluster.
	Timeline tidemark.TimelineID
	// Reader is the one that the principal would name in a read of the timeline. It may be empty.
	Reader tidemark.ReaderID
}

// Decision says what a principal may do, and why.
type Decision struct {
	// Verbs hold whether or not the principal is a participant. ParticipantVerbs are those of the grants for
	// participants.
	Verbs, ParticipantVerbs tidemark.Verbs
	// Participant has a role only if there are such grants and the principal is a participant. Conversation is set
	// then.
	Participant  tidemark.Participant
	Conversation tidemark.Conversation
}

// Decide returns the verbs that the grants allow, and those of a participant.
func (s *Service) Decide(ctx context.Context, r CanRequest) (d Decision, err error) {
	if err := validateIfGiven("timeline", r.Timeline); err != nil {
		return d, err
	}
	if r.Reader != "" {
		if r.Timeline == "" {
			return d, tidemark.Invalid("reader", "goes with timeline only")
		}
		if err := r.Reader.Validate("reader"); err != nil {
			return d, err
		}
	}
	p, _, err := s.guard.awaitAllowed(ctx, &Consistency{}, anybody)
	if err != nil {
		return d, err
	}
	if r.Principal != "" && r.Principal != p.Principal() {
		if _, err := s.guard.authorizeAdmin(ctx); err != nil {
			return d, err
		}
		if err := r.Principal.Validate("principal"); err != nil {
			return d, err
		}
		p = s.options.Auth.Rules().Permissions(r.Principal)
	}
	if r.Timeline == "" {
		return Decision{Verbs: p.OnCluster()}, nil
	}
	return s.guard.decide(p, r.Reader, r.Timeline)
}

// decide says what the permissions allow in a timeline to a call with a reader, which may be empty. Gateways and search
// servers go by Verbs, so a verb that depends on a participation is never among them.
func (g *guard) decide(
	p *access.Permissions, reader tidemark.ReaderID, id tidemark.TimelineID,
) (d Decision, err error) {
	if isOthersInbox(p, reader, id) {
		return d, nil
	}
	user := p.Principal()
	if reader != "" {
		user = tidemark.Principal(reader.User())
	}
	d.Verbs = p.On(id) &^ tidemark.ClusterVerbs
	if user == p.Principal() {
		d.ParticipantVerbs = p.AsParticipant(id)
	}
	if asUser := p.ForUsers().On(id) &^ p.On(id); asUser != 0 {
		switch is, err := g.isConversation(id); {
		case err != nil:
			return d, err
		case !is:
			d.Verbs |= asUser &^ tidemark.VerbTail // no gateway would hear that the timeline has become a conversation
		case reader != "":
			d.ParticipantVerbs |= asParticipant(asUser)
		}
	}
	const byReader = tidemark.VerbRead | tidemark.VerbTail | tidemark.VerbAck | tidemark.VerbAckAny
	if namesAnother(p, reader) && d.Verbs&byReader != 0 {
		if known, err := g.limits(id, user, query.IfKnown); err != nil {
			return d, err
		} else if known {
			d.Verbs, d.ParticipantVerbs = d.Verbs&^byReader, d.ParticipantVerbs|asParticipant(d.Verbs&byReader)
		}
	}
	if d.ParticipantVerbs != 0 {
		d.Participant, d.Conversation, err = g.store.Participant(id, user)
	}
	return d, err
}

// asParticipant returns the verbs that a caller with some verbs has in the name of a participant.
func asParticipant(verbs tidemark.Verbs) tidemark.Verbs {
	if verbs.Has(tidemark.VerbAckAny) {
		verbs |= tidemark.VerbAck
	}
	return verbs & tidemark.ParticipantVerbs
}
