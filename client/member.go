package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
)

// AtMember returns the operations on the member with the id. The calls name the member, and the node that receives
// them forwards them. They therefore work through a balancer, and for a member that the client cannot reach.
//
// No answer of another node is taken for that of the member. If the receiving node cannot forward a call, the client
// uses the address that the member advertises. The error wraps [ErrMemberUnreachable] if that address is not the
// member's alone, and [tidemark.ErrMemberNotFound] if there is no such member.
func (s *Cluster) AtMember(nodeID string) *Cluster { return s.atMember(nodeID, nil) }

// atMember is AtMember for a caller that knows the members.
func (s *Cluster) atMember(nodeID string, members []*pb.Member) *Cluster {
	return &Cluster{c: s.c, endpoint: s.endpoint, member: &member{id: nodeID, all: members}}
}

// anyMember returns s without its member.
func (s *Cluster) anyMember() *Cluster { return &Cluster{c: s.c, endpoint: s.endpoint} }

// member is the only node that may answer the calls of a Cluster.
type member struct {
	id string
	// all are the members of its cluster, or nil if the client has yet to ask.
	all []*pb.Member
	// direct is its advertised address, once that has worked where forwarding did not.
	direct atomic.Pointer[string]
}

// doAtMember is do for the member that s is bound to.
func doAtMember[T any](
	ctx context.Context, s *Cluster, call call, attempt func(context.Context, *endpoint) (T, error),
) (result T, err error) {
	m := s.member
	call.named = true
	if direct := m.direct.Load(); direct != nil {
		return doFor(ctx, s.c.Cluster().At(*direct), addressee{id: m.id, own: true}, call, attempt)
	}
	result, err = doFor(ctx, s.anyMember(), addressee{id: m.id}, call, attempt)
	if !errors.Is(err, ErrMemberUnreachable) {
		return result, err
	}
	address, err := s.ownAddress(ctx, err)
	if err != nil {
		return result, err
	}
	result, err = doFor(ctx, s.c.Cluster().At(address), addressee{id: m.id, own: true}, call, attempt)
	if err == nil {
		m.direct.Store(&address)
	}
	return result, err
}

// doFor is doAt for a call that names a member. The error wraps ErrMemberUnreachable if another node has answered.
func doFor[T any](
	ctx context.Context, s *Cluster, to addressee, call call, attempt func(context.Context, *endpoint) (T, error),
) (none T, err error) {
	result, err := doAt(context.WithValue(ctx, addresseeKey{}, &to), s, call, attempt)
	if err == nil && to.missed != nil {
		return none, fmt.Errorf("%s: %w: %w", call.name, ErrMemberUnreachable, to.missed)
	}
	return result, err
}

// ownAddress returns the address that the member of s advertises, if no other member does. missed is why the call
// was not forwarded.
func (s *Cluster) ownAddress(ctx context.Context, missed error) (string, error) {
	id, members := s.member.id, s.member.all
	if members == nil {
		status, err := s.anyMember().Status(ctx)
		if err != nil {
			return "", err
		}
		members = status.GetMembers()
	}
	i := slices.IndexFunc(members, func(m *pb.Member) bool { return m.GetNodeId() == id })
	if i < 0 {
		return "", fmt.Errorf("%w: %s", tidemark.ErrMemberNotFound, id)
	}
	address := cmp.Or(members[i].GetClientAddress(), members[i].GetStandbyAddress())
	if address == "" {
		return "", missed
	}
	for _, other := range members {
		if other.GetNodeId() != id && other.GetClientAddress() == address {
			return "", fmt.Errorf("%w; and %s advertises the same address as %s, %s",
				missed, id, other.GetNodeId(), address)
		}
	}
	return address, nil
}

// addressee is the member that a call names. The context of the call has it.
type addressee struct {
	id string
	// own says that the call goes to an address that only this member advertises.
	own bool
	// missed is why the last reply is not the member's, or nil.
	missed error
}

type addresseeKey struct{}

func addresseeOf(ctx context.Context) *addressee {
	to, _ := ctx.Value(addresseeKey{}).(*addressee)
	return to
}

// invoke makes a unary call that names the member. It sets missed and returns nil if another node has answered: that
// node is healthy, and a retry would not help.
func (to *addressee) invoke(
	ctx context.Context, l *link, method string, request, reply any, options []grpc.CallOption,
) error {
	var header metadata.MD
	options = append(slices.Clip(options), grpc.Header(&header))
	err := l.Invoke(metadata.AppendToOutgoingContext(ctx, wire.MemberKey, to.id), method, request, reply, options...)
	to.missed = nil
	if answeredBy(header, to.id) {
		return err
	}
	if err != nil {
		f := understand("", err)
		if to.own || f.verdict != final || errors.Is(f.err, tidemark.ErrUnauthenticated) {
			return err
		}
		to.missed = f.err
		return nil
	}
	to.missed = errNotForwarded
	return nil
}

var errNotForwarded = errors.New("the answer does not name the member, so a proxy may have dropped metadata")

// answeredBy reports whether the header of a reply says that it is from the member with the id.
func answeredBy(header metadata.MD, id string) bool {
	return slices.Equal(header.Get(wire.AnsweredByKey), []string{id})
}
