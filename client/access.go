package client

import (
	"context"
	"errors"
	"iter"
	"math"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Access has the operations on grants, roles and API keys. All but WhoAmI and Can need the verb admin.
//
// A change is repeated only after an attempt that certainly changed nothing, because a late one could undo
// what came after it. After any other failed attempt the error wraps [tidemark.ErrOutcomeUnknown], and
// [Access.Records] shows whether it took effect. A change that would lock the last admin out fails with
// [tidemark.ErrLastAdmin].
type Access struct{ c *Client }

// Access returns the operations on who may do what.
func (c *Client) Access() *Access { return &Access{c} }

// AccessChanged is the outcome of a change of access.
type AccessChanged struct {
	// Unconfirmed are the ids of the members that are down, cut off or behind. Each goes by its old rules
	// until it has caught up. On all others the change is in force.
	Unconfirmed []string
	// Key is the new API key, of CreateKey and RotateKey. Nobody can show it again. It is also set if the
	// outcome is unknown.
	Key string
}

// Grant adds the verbs of g to the grant with the same subject, scope and effect.
func (a *Access) Grant(ctx context.Context, g tidemark.Grant) (AccessChanged, error) {
	if err := g.Validate(); err != nil {
		return AccessChanged{}, err
	}
	return a.change(ctx, &pb.ChangeAccessRequest{Change: &pb.ChangeAccessRequest_Grant{Grant: grantMessage(&g)}})
}

// Revoke undoes Grant. Its error wraps [tidemark.ErrAccessRecordNotFound] unless that grant has all the verbs.
func (a *Access) Revoke(ctx context.Context, g tidemark.Grant) (AccessChanged, error) {
	if err := g.Validate(); err != nil {
		return AccessChanged{}, err
	}
	return a.change(ctx, &pb.ChangeAccessRequest{Change: &pb.ChangeAccessRequest_Revoke{Revoke: grantMessage(&g)}})
}

func grantMessage(g *tidemark.Grant) *pb.Grant {
	return &pb.Grant{
		Subject: string(g.Subject), Verbs: g.Verbs.Names(), Scope: g.Scope, Exact: g.Exact, Deny: g.Deny,
		Participants: g.Participants, AsUser: g.AsUser,
	}
}

// AssignRole gives a principal the grants of a role.
func (a *Access) AssignRole(ctx context.Context, p tidemark.Principal, role tidemark.Role) (AccessChanged, error) {
	assignment := &pb.RoleAssignment{Principal: string(p), Role: string(role)}
	return a.change(ctx, &pb.ChangeAccessRequest{Change: &pb.ChangeAccessRequest_AssignRole{AssignRole: assignment}})
}

// UnassignRole undoes AssignRole. Its error wraps [tidemark.ErrAccessRecordNotFound] if there is nothing to undo.
func (a *Access) UnassignRole(ctx context.Context, p tidemark.Principal, role tidemark.Role) (AccessChanged, error) {
	assignment := &pb.RoleAssignment{Principal: string(p), Role: string(role)}
	change := &pb.ChangeAccessRequest_UnassignRole{UnassignRole: assignment}
	return a.change(ctx, &pb.ChangeAccessRequest{Change: change})
}

// CreateKey makes an API key for a principal, which is valid for lifetime, or for ever if that is 0. The key
// is made in this process, and the cluster gets only its hash. The error wraps [tidemark.ErrKeyExists] if
// the name is taken.
func (a *Access) CreateKey(
	ctx context.Context, name string, p tidemark.Principal, lifetime time.Duration,
) (AccessChanged, error) {
	return a.changeSecret(ctx, func(hash []byte) *pb.ChangeAccessRequest {
		key := &pb.CreateKey{Name: name, Principal: string(p), Hash: hash, Lifetime: optionalDuration(lifetime)}
		return &pb.ChangeAccessRequest{Change: &pb.ChangeAccessRequest_CreateKey{CreateKey: key}}
	})
}

// KeepLifetime is the lifetime with which [Access.RotateKey] makes the new secret last as long as the old one did.
const KeepLifetime time.Duration = math.MinInt64

// RotateKey gives a key a new secret, which is valid for lifetime: [KeepLifetime], a duration, or 0 for ever. The old
// secret works for overlap. One that is older still stops working at once.
func (a *Access) RotateKey(ctx context.Context, name string, lifetime, overlap time.Duration) (AccessChanged, error) {
	return a.changeSecret(ctx, func(hash []byte) *pb.ChangeAccessRequest {
		key := &pb.RotateKey{Name: name, Hash: hash, Overlap: optionalDuration(overlap)}
		if lifetime != KeepLifetime {
			key.Lifetime = durationpb.New(lifetime)
		}
		return &pb.ChangeAccessRequest{Change: &pb.ChangeAccessRequest_RotateKey{RotateKey: key}}
	})
}

// RevokeKey removes a key. Streams that use it end.
func (a *Access) RevokeKey(ctx context.Context, name string) (AccessChanged, error) {
	return a.change(ctx, &pb.ChangeAccessRequest{Change: &pb.ChangeAccessRequest_RevokeKey{RevokeKey: name}})
}

// RevokePrincipal refuses all certificates, keys and tokens that were issued to a principal so far, and ends
// their streams. Its grants stay, and so do credentials that it gets later. For an end user, this and
// [Access.SignOut] need only the verb sign-out.
func (a *Access) RevokePrincipal(ctx context.Context, p tidemark.Principal) (AccessChanged, error) {
	change := &pb.ChangeAccessRequest_RevokePrincipal{RevokePrincipal: string(p)}
	return a.change(ctx, &pb.ChangeAccessRequest{Change: change})
}

// SignOut signs one device of a user out for good. Nodes refuse the tokens that name it in the claim of
// --jwt-device-claim, and gateways give a device of that name no session. The user's other devices go on.
func (a *Access) SignOut(ctx context.Context, user tidemark.Principal, device string) (AccessChanged, error) {
	if err := user.Validate("user"); err != nil {
		return AccessChanged{}, err
	}
	return a.RevokePrincipal(ctx, user+"#"+tidemark.Principal(device))
}

func (a *Access) changeSecret(
	ctx context.Context, request func(hash []byte) *pb.ChangeAccessRequest,
) (AccessChanged, error) {
	key := tidemark.NewAPIKey()
	hash := tidemark.HashAPIKey(key)
	changed, err := a.change(ctx, request(hash[:]))
	if err == nil || errors.Is(err, tidemark.ErrOutcomeUnknown) {
		changed.Key = key
	}
	return changed, err
}

func (a *Access) change(ctx context.Context, request *pb.ChangeAccessRequest) (AccessChanged, error) {
	reply, err := do(ctx, a.c, call{name: "ChangeAccess", write: true},
		func(ctx context.Context, node *endpoint) (*pb.ChangeAccessResponse, error) {
			return node.access.ChangeAccess(ctx, request)
		})
	return AccessChanged{Unconfirmed: reply.GetUnconfirmedMembers()}, err
}

// Records yields the records of a kind, as messages of the generated API. If owner is not empty, it yields only
// the grants of that subject, the key with that name, or the records of that principal. An error ends the
// sequence.
func (a *Access) Records(ctx context.Context, kind pb.AccessKind, owner string) iter.Seq2[*pb.AccessRecord, error] {
	return paged(Linearizable(), func(token string, _ Consistency) (listPage[*pb.AccessRecord], error) {
		request := &pb.ListAccessRequest{Kind: kind, Owner: owner, PageSize: tidemark.MaxListItems, PageToken: token}
		reply, err := do(ctx, a.c, call{name: "ListAccess", request: request},
			func(ctx context.Context, node *endpoint) (*pb.ListAccessResponse, error) {
				return node.access.ListAccess(ctx, request)
			})
		return listPage[*pb.AccessRecord]{items: reply.GetRecords(), next: reply.GetNextPageToken()}, err
	})
}

// WhoAmI returns who the cluster takes this client for.
func (a *Access) WhoAmI(ctx context.Context) (*pb.WhoAmIResponse, error) {
	kind := call{name: "WhoAmI", request: (*pb.WhoAmIRequest)(nil)}
	return do(ctx, a.c, kind, func(ctx context.Context, node *endpoint) (*pb.WhoAmIResponse, error) {
		return node.access.WhoAmI(ctx, &pb.WhoAmIRequest{})
	})
}

// Can returns the verbs that a principal has on a timeline, with those that it has as a participant. An empty
// principal is this client's own, and only an admin may ask about another one. An empty timeline stands for the
// whole cluster.
func (a *Access) Can(ctx context.Context, p tidemark.Principal, id tidemark.TimelineID) (tidemark.Verbs, error) {
	d, err := a.Decide(ctx, p, id)
	return d.Allowed(), err
}

// Decision says what a principal may do on a timeline, and why.
type Decision struct {
	// Verbs hold whether or not the principal is a participant. ParticipantVerbs are those of the grants for
	// participants.
	Verbs, ParticipantVerbs tidemark.Verbs
	// Participant has a role only if there are such grants and the principal is a participant.
	Participant tidemark.Participant
	// PrivateReadMarks reports that the participant may see only its own cursors.
	PrivateReadMarks bool
	// Subscriber reports that the participant is a reader in a channel, and must learn nothing about the others.
	Subscriber bool
}

// Allowed returns all verbs that hold.
func (d *Decision) Allowed() tidemark.Verbs {
	return d.Verbs | d.ParticipantVerbs&d.Participant.Role.Verbs()
}

// First returns the first SeqID that a verb reaches: 1, or the first one of the participant. It is 0 if the verb
// does not hold.
func (d *Decision) First(verb tidemark.Verbs) tidemark.SeqID {
	switch {
	case d.Verbs.Has(verb):
		return 1
	case d.Allowed().Has(verb):
		return d.Participant.First
	}
	return 0
}

// Decide is [Access.Can] with the reasons.
func (a *Access) Decide(ctx context.Context, p tidemark.Principal, id tidemark.TimelineID) (Decision, error) {
	return a.DecideAs(ctx, "", p, id)
}

// DecideAs is [Access.Decide] for the calls in which the principal names a reader. In a conversation, the decision has
// the participation of the reader's user.
func (a *Access) DecideAs(
	ctx context.Context, reader tidemark.ReaderID, p tidemark.Principal, id tidemark.TimelineID,
) (Decision, error) {
	request := &pb.CanRequest{Principal: string(p), Timeline: string(id), Reader: string(reader)}
	kind := call{name: "Can", request: request}
	reply, err := do(ctx, a.c, kind, func(ctx context.Context, node *endpoint) (*pb.CanResponse, error) {
		return node.access.Can(ctx, request)
	})
	return Decision{
		Verbs: verbsOf(reply.GetVerbs()), ParticipantVerbs: verbsOf(reply.GetParticipantVerbs()),
		Participant: participantOf(reply.GetParticipant()), PrivateReadMarks: reply.GetPrivateReadMarks(),
		Subscriber: reply.GetSubscriber(),
	}, err
}

func verbsOf(names []string) (verbs tidemark.Verbs) {
	for _, name := range names {
		verb, _ := tidemark.ParseVerbs("verbs", []string{name}) // 0 for a verb of a newer version
		verbs |= verb
	}
	return verbs
}
