package rpc

import (
	"context"
	"fmt"
	"io"
	"net"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/reasons"
	"tidemark/internal/api/wire"
	"tidemark/internal/auth/authn"
	"tidemark/internal/raftlog/cluster"
)

// A call can name the member that must answer it. Another node forwards it through the port between members, whose
// handshake proves who is there. The call therefore cannot loop.

// otherMember returns the member that a call names, or nil if this node may answer it.
func (s *Server) otherMember(ctx context.Context, fullMethod string) (*leaderAddress, error) {
	named := metadata.ValueFromIncomingContext(ctx, wire.MemberKey)
	switch {
	case len(named) == 0:
		return nil, nil
	case len(named) > 1:
		return nil, tidemark.Invalid(wire.MemberKey, "is given %d times", len(named))
	case named[0] == s.options.NodeID:
		sayAnsweredBy(ctx, named[0])
		return nil, nil
	case !isOperating(fullMethod):
		return nil, tidemark.Invalid(wire.MemberKey,
			"must name this node, %s; only the calls of operators are forwarded to a member", s.options.NodeID)
	case s.options.MemberAddress == nil || s.options.DialMember == nil:
		return nil, fmt.Errorf("%w: node %s cannot reach other members", tidemark.ErrMemberNotReady, s.options.NodeID)
	}
	address, ok := s.options.MemberAddress(named[0])
	if !ok {
		return nil, fmt.Errorf("%w: %.*q", tidemark.ErrMemberNotFound, cluster.MaxNodeIDBytes, named[0])
	}
	return &leaderAddress{named[0], address}, nil
}

func sayAnsweredBy(ctx context.Context, id string) {
	_ = grpc.SetHeader(ctx, metadata.Pairs(wire.AnsweredByKey, id)) // fails only if the client is gone
}

// askMember has another member answer a unary call.
func (s *Server) askMember(ctx context.Context, member leaderAddress, fullMethod string, req any) (any, error) {
	if err := refuseUnknownFields(req.(proto.Message)); err != nil {
		return nil, err
	}
	connection, release, err := s.members.acquire(member)
	if err != nil {
		return nil, err
	}
	defer release()
	var reply encoded
	var sentTo peer.Peer
	err = connection.conn.Invoke(s.asCaller(ctx), fullMethod, req, &reply, grpc.Peer(&sentTo))
	if err == nil || reasons.Given(status.Convert(err)) {
		sayAnsweredBy(ctx, member.id)
	}
	if err != nil {
		return nil, s.memberError(ctx, member, err, sentTo.Addr != nil)
	}
	return &reply, nil
}

// relayToMember has another member answer a call with one request and a stream of replies.
func (s *Server) relayToMember(client grpc.ServerStream, member leaderAddress, fullMethod string) error {
	var request encoded
	if err := client.RecvMsg(&request); err != nil {
		return err
	}
	connection, release, err := s.members.acquire(member)
	if err != nil {
		return err
	}
	defer release()
	ctx, cancel := context.WithCancel(s.asCaller(client.Context()))
	defer cancel()
	upstream, err := connection.conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, fullMethod)
	if err != nil {
		return s.memberError(ctx, member, err, false)
	}
	sayAnsweredBy(ctx, member.id)
	_ = upstream.SendMsg(&request) // its error comes again with the first reply
	if end := pass(upstream, client); end.err != io.EOF {
		return s.memberError(ctx, member, end.err, false)
	}
	return nil
}

// asCaller returns ctx for a call that another member judges and serves as if the caller had reached it.
func (s *Server) asCaller(ctx context.Context) context.Context {
	if caller := authn.CallerOf(ctx); caller != nil {
		ctx = onBehalfOf(ctx, &caller.Credential)
	}
	for _, key := range []string{ifHistoryOf, wire.BackupGraceKey} {
		if given := metadata.ValueFromIncomingContext(ctx, key); len(given) > 0 {
			ctx = metadata.AppendToOutgoingContext(ctx, key, given[0])
		}
	}
	return s.withTraceContext(ctx)
}

// memberError is relayError for a call that names a member.
func (s *Server) memberError(ctx context.Context, member leaderAddress, err error, sent bool) error {
	switch {
	case reasons.Given(status.Convert(err)):
		return err
	case sent:
		return fmt.Errorf("%w: member %s was asked and did not answer: %w", tidemark.ErrOutcomeUnknown, member.id, err)
	case ctx.Err() != nil:
		return ctx.Err()
	default:
		return fmt.Errorf("%w: node %s does not reach %s", tidemark.ErrMemberNotReady, s.options.NodeID, member.id)
	}
}

// memberConnections keeps one connection to each member that a call was meant for, whoever leads.
type memberConnections struct {
	// dial is Options.DialMember.
	dial func(ctx context.Context, id, raftAddress string) (net.Conn, error)

	mu     sync.Mutex
	byID   map[string]*leaderConnections
	closed bool
}

// acquire returns a connection for one call. release must follow.
func (m *memberConnections) acquire(member leaderAddress) (c *leaderConnection, release func(), err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return nil, nil, tidemark.ErrStopping
	}
	if m.byID == nil {
		m.byID = map[string]*leaderConnections{}
	}
	connections := m.byID[member.id]
	if connections == nil {
		connections = newLeaderConnections(func(ctx context.Context, to cluster.Leader) (net.Conn, error) {
			return m.dial(ctx, to.ID, to.RaftAddress)
		})
		m.byID[member.id] = connections
	}
	c, err = connections.acquire(cluster.Leader{ID: member.id, RaftAddress: member.address})
	return c, func() { connections.release(c) }, err
}

// close makes acquire fail from now on. Calls in flight keep their connections.
func (m *memberConnections) close() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.closed = true
	for _, connections := range m.byID {
		connections.close()
	}
}
