package rpctest

import (
	"context"
	"net"
	"time"

	"google.golang.org/grpc"

	"tidemark/internal/auth/access"
	"tidemark/internal/auth/authn"
	"tidemark/internal/auth/pki"
	"tidemark/internal/auth/signin"
	"tidemark/pebblestore"
	"tidemark/raftnode"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
	"tidemark/testbed/localcluster"
)

// secure gives a node that is about to open its certificates. It returns the listener for clients, and what
// makes their authenticator once the store is open.
func (n *Node) secure(cfg *raftnode.Config) (net.Listener, func(*pebblestore.Store) *authn.Authenticator) {
	c := n.cluster
	if c.Certificates == nil {
		return n.listener, func(*pebblestore.Store) *authn.Authenticator { return nil }
	}
	files, err := c.Certificates.IssueNode(n.ID, []string{"127.0.0.1"}, time.Hour)
	if err != nil {
		c.tb.Fatal(err)
	}
	keeper, err := pki.Open(pki.Options{
		Files: files, NodeID: n.ID, Members: func() map[string]string { return nil }, Logger: cfg.Logger,
	})
	if err != nil {
		c.tb.Fatal(err)
	}
	cfg.TLS = func(func() map[string]string) peer.TLS { return keeper.Peers(false, false, nil) }
	return keeper.Acceptor(pki.Port{Protocols: []string{"h2"}}).Listener(n.listener), n.authenticator
}

func (n *Node) authenticator(store *pebblestore.Store) *authn.Authenticator {
	options := authn.Options{Rules: func() *access.Rules { return store.Access() }, FirstAdmin: localcluster.Admin}
	if change := n.cluster.options.Auth; change != nil {
		change(n.ID, &options)
	}
	return authn.New(options)
}

// Dial returns a connection to the node's API that signs in with the credentials. It ends with the test.
func (n *Node) Dial(c signin.Credentials, options ...grpc.DialOption) *grpc.ClientConn {
	tb := n.cluster.tb
	tb.Helper()
	options = append([]grpc.DialOption{bubble.DialOption(tb)}, options...)
	conn, err := c.Dial("passthrough:///"+n.Address,
		append(options, grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(16<<20)))...)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { conn.Close() })
	return conn
}

// DialAsMember returns a connection to the leader's API through the port between members, as this node
// makes one to pass calls on.
func (n *Node) DialAsMember() *grpc.ClientConn {
	leader, _ := n.Raft.Leader()
	return n.Dial(signin.Credentials{}, grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
		return n.Raft.DialLeader(ctx, leader)
	}))
}
