package rpc

import (
	"context"

	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/auth/access"
	"tidemark/internal/auth/authn"
	"tidemark/internal/raftlog/cluster"
	"tidemark/rpc/service"
	"tidemark/rpc/tidemarkv1"
)

// ChangeAccess implements tidemarkv1.AccessServiceServer.
func (s *Server) ChangeAccess(
	ctx context.Context, req *tidemarkv1.ChangeAccessRequest,
) (*tidemarkv1.ChangeAccessResponse, error) {
	change := (*service.Service).ChangeAccess
	if rotation := req.GetRotateKey(); rotation != nil && rotation.GetLifetime() == nil {
		change = (*service.Service).RotateKeepingLifetime
	}
	return write(ctx, s, req, parseAccessChange, change, toChangeAccessResponse)
}

func parseAccessChange(req *tidemarkv1.ChangeAccessRequest) (c *tidemark.AccessChange, err error) {
	c = &tidemark.AccessChange{}
	switch change := req.GetChange().(type) {
	case *tidemarkv1.ChangeAccessRequest_Grant:
		c.Action = tidemark.GrantVerbs
		c.Grant, err = parseGrant(change.Grant)
	case *tidemarkv1.ChangeAccessRequest_Revoke:
		c.Action = tidemark.RevokeVerbs
		c.Grant, err = parseGrant(change.Revoke)
	case *tidemarkv1.ChangeAccessRequest_AssignRole:
		c.Action, c.Name = tidemark.AssignRole, change.AssignRole.GetRole()
		c.Principal = tidemark.Principal(change.AssignRole.GetPrincipal())
	case *tidemarkv1.ChangeAccessRequest_UnassignRole:
		c.Action, c.Name = tidemark.UnassignRole, change.UnassignRole.GetRole()
		c.Principal = tidemark.Principal(change.UnassignRole.GetPrincipal())
	case *tidemarkv1.ChangeAccessRequest_CreateKey:
		c.Action, c.Principal = tidemark.CreateKey, tidemark.Principal(change.CreateKey.GetPrincipal())
		err = parseSecret(change.CreateKey, c)
	case *tidemarkv1.ChangeAccessRequest_RotateKey:
		c.Action = tidemark.RotateKey
		if c.Overlap, err = parseDuration("overlap", change.RotateKey.GetOverlap()); err == nil {
			err = parseSecret(change.RotateKey, c)
		}
	case *tidemarkv1.ChangeAccessRequest_RevokeKey:
		c.Action, c.Name = tidemark.RevokeKey, change.RevokeKey
	case *tidemarkv1.ChangeAccessRequest_RevokePrincipal:
		c.Action, c.Principal = tidemark.RevokePrincipal, tidemark.Principal(change.RevokePrincipal)
	}
	return c, err
}

func parseGrant(given *tidemarkv1.Grant) (tidemark.Grant, error) {
	verbs, err := tidemark.ParseVerbs("verbs", given.GetVerbs())
	return tidemark.Grant{
		Subject: tidemark.Subject(given.GetSubject()), Verbs: verbs, Scope: given.GetScope(), Exact: given.GetExact(),
		Deny: given.GetDeny(), Participants: given.GetParticipants(), AsUser: given.GetAsUser(),
	}, err
}

// newSecret is a change that gives a key a secret.
type newSecret interface {
	GetName() string
	GetHash() []byte
	GetLifetime() *durationpb.Duration
}

func parseSecret(given newSecret, c *tidemark.AccessChange) (err error) {
	if n := len(given.GetHash()); n != len(c.Hash) {
		return tidemark.Invalid("hash", "has %d bytes; a SHA-256 has %d", n, len(c.Hash))
	}
	c.Name, c.Hash = given.GetName(), tidemark.KeyHash(given.GetHash())
	c.Lifetime, err = parseDuration("lifetime", given.GetLifetime())
	return err
}

func toChangeAccessResponse(changed service.AccessChanged) *tidemarkv1.ChangeAccessResponse {
	return &tidemarkv1.ChangeAccessResponse{UnconfirmedMembers: changed.Unconfirmed, Position: changed.Position.Token()}
}

// ListAccess implements tidemarkv1.AccessServiceServer.
func (s *Server) ListAccess(
	ctx context.Context, req *tidemarkv1.ListAccessRequest,
) (*tidemarkv1.ListAccessResponse, error) {
	return read(ctx, s, req, parseListAccess, (*service.Service).ListAccess, toListAccessResponse)
}

var accessKindOf = map[tidemarkv1.AccessKind]access.Kind{
	tidemarkv1.AccessKind_ACCESS_KIND_GRANTS:           access.Grants,
	tidemarkv1.AccessKind_ACCESS_KIND_ROLE_ASSIGNMENTS: access.Assignments,
	tidemarkv1.AccessKind_ACCESS_KIND_KEYS:             access.Keys,
	tidemarkv1.AccessKind_ACCESS_KIND_REVOCATIONS:      access.Revocations,
}

func parseListAccess(req *tidemarkv1.ListAccessRequest) (r *service.ListAccessRequest, err error) {
	r = &service.ListAccessRequest{Kind: accessKindOf[req.GetKind()], Owner: req.GetOwner()}
	if r.Kind == 0 {
		return r, tidemark.Invalid("kind", "is %d; it must be one of 1 to 4", req.GetKind())
	}
	r.Listing, err = parseListing(req)
	return r, err
}

func toListAccessResponse(list service.AccessList) *tidemarkv1.ListAccessResponse {
	return &tidemarkv1.ListAccessResponse{
		Records: convertAll(list.Records, toAccessRecord), NextPageToken: list.NextPageToken,
		Position: list.Position.Token(),
	}
}

func toAccessRecord(r *tidemark.AccessRecord) *tidemarkv1.AccessRecord {
	out := &tidemarkv1.AccessRecord{}
	switch {
	case r.Grant != nil:
		out.Record = &tidemarkv1.AccessRecord_Grant{Grant: &tidemarkv1.Grant{
			Subject: string(r.Grant.Subject), Verbs: r.Grant.Verbs.Names(), Scope: r.Grant.Scope, Exact: r.Grant.Exact,
			Deny: r.Grant.Deny, Participants: r.Grant.Participants, AsUser: r.Grant.AsUser,
		}}
	case r.Assignment != nil:
		out.Record = &tidemarkv1.AccessRecord_RoleAssignment{RoleAssignment: &tidemarkv1.RoleAssignment{
			Principal: string(r.Assignment.Principal), Role: string(r.Assignment.Role),
		}}
	case r.Key != nil:
		out.Record = &tidemarkv1.AccessRecord_Key{Key: &tidemarkv1.ApiKey{
			Name: r.Key.Name, Principal: string(r.Key.Principal), IssuedAt: toTimestamp(r.Key.Current.Issued),
			ExpiresAt: timeIfAny(r.Key.Current.Expires), PreviousExpiresAt: timeIfAny(r.Key.Previous.Expires),
		}}
	case r.Revocation != nil:
		out.Record = &tidemarkv1.AccessRecord_Revocation{Revocation: &tidemarkv1.Revocation{
			Principal: string(r.Revocation.Principal), NotBefore: toTimestamp(r.Revocation.NotBefore),
		}}
	}
	return out
}

// WhoAmI implements tidemarkv1.AccessServiceServer.
func (s *Server) WhoAmI(ctx context.Context, req *tidemarkv1.WhoAmIRequest) (*tidemarkv1.WhoAmIResponse, error) {
	return read(ctx, s, req, parseNothing, whoAmI, toWhoAmIResponse)
}

func whoAmI(s *service.Service, ctx context.Context, _ struct{}) (service.Identity, error) {
	return s.WhoAmI(ctx)
}

func toWhoAmIResponse(id service.Identity) *tidemarkv1.WhoAmIResponse {
	return &tidemarkv1.WhoAmIResponse{
		Principal: id.Name, Method: id.Method.String(), Key: id.Key, ExpiresAt: timeIfAny(id.Expires),
		Verbs: id.Verbs.Names(), SignedOutDevices: id.SignedOut, Roles: namesAs[string](id.Roles),
	}
}

// Can implements tidemarkv1.AccessServiceServer.
func (s *Server) Can(ctx context.Context, req *tidemarkv1.CanRequest) (*tidemarkv1.CanResponse, error) {
	return read(ctx, s, req, parseCan, (*service.Service).Decide, toCanResponse)
}

func parseCan(req *tidemarkv1.CanRequest) (service.CanRequest, error) {
	return service.CanRequest{
		Principal: tidemark.Principal(req.GetPrincipal()), Timeline: tidemark.TimelineID(req.GetTimeline()),
		Reader: tidemark.ReaderID(req.GetReader()),
	}, nil
}

// toCanResponse keeps the verbs of participants apart. They hold only for a part of the timeline, and only until a
// removal.
func toCanResponse(d service.Decision) *tidemarkv1.CanResponse {
	reply := &tidemarkv1.CanResponse{Verbs: d.Verbs.Names(), ParticipantVerbs: d.ParticipantVerbs.Names()}
	if d.Participant.Role != 0 {
		reply.Participant = toParticipant(&d.Participant)
		reply.Subscriber = d.Conversation.IsSubscriber(d.Participant.Role)
		reply.PrivateReadMarks = d.Conversation.PrivateReadMarks || reply.Subscriber
	}
	return reply
}

// Record implements tidemarkv1.AccessServiceServer. It is not passed on: the member asks the next leader itself.
func (s *Server) Record(ctx context.Context, req *tidemarkv1.RecordRequest) (*tidemarkv1.RecordResponse, error) {
	return read(ctx, s, req, parseAct, (*service.Service).Record,
		func(struct{}) *tidemarkv1.RecordResponse { return &tidemarkv1.RecordResponse{} })
}

func parseAct(req *tidemarkv1.RecordRequest) (*fsm.Act, error) {
	return &fsm.Act{
		ID: tidemark.MessageID(req.GetMessageId()), Who: req.GetWho(), How: req.GetHow(), From: req.GetFrom(),
		Action: req.GetAction(), Detail: req.GetDetail(), Outcome: req.GetOutcome(),
	}, nil
}

// recordAt is service.Options.RecordAt.
func (s *Server) recordAt(ctx context.Context, leader cluster.Leader, act *fsm.Act) error {
	req := &tidemarkv1.RecordRequest{
		MessageId: string(act.ID), Who: act.Who, How: act.How, From: act.From, Action: act.Action, Detail: act.Detail,
		Outcome: act.Outcome,
	}
	own := authn.Credential{Method: authn.Member, Name: s.options.NodeID}
	_, err := forwardTo[tidemarkv1.RecordResponse](onBehalfOf(ctx, &own), s, leader, "Record", req)
	return err
}
