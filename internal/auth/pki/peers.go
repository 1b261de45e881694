package pki

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
)

// Peers is the mutual TLS between nodes. It implements the interface TLS of package raftnode/peer.
type Peers struct {
	acceptor      *Acceptor
	dialPlaintext bool
}

// Peers returns the TLS of the Raft port. While a cluster moves to TLS, a node may still accept or dial
// connections without it. refused is as in Port.
func (k *Keeper) Peers(acceptPlaintext, dialPlaintext bool, refused func(net.Addr, error)) *Peers {
	return &Peers{k.Acceptor(Port{OnlyNodes: true, Plaintext: acceptPlaintext, Refused: refused}), dialPlaintext}
}

// Client secures a dialed connection. It fails unless the other side is the node with the id.
func (p *Peers) Client(conn net.Conn, id string) (net.Conn, error) {
	if p.dialPlaintext {
		return conn, nil
	}
	c := &Conn{Conn: conn, keeper: p.acceptor.keeper, handshake: func() error { return nil }}
	config := c.config(x509.ExtKeyUsageServerAuth, func(peer *Identity) error {
		if peer != nil && peer.Node && peer.Name == id {
			return nil
		}
		whose := "it needs the node's URI, or the usage serverAuth and the host as a DNS name without a wildcard"
		if peer != nil && peer.Node {
			whose = fmt.Sprintf("it is that of %q", peer.Name)
		}
		return fmt.Errorf("the certificate at this address is not that of the node %q: %s", id, whose)
	})
	if err := c.secure(tls.Client(conn, config)); err != nil {
		return nil, err
	}
	return c, nil
}

// Server secures an accepted connection, and returns the id of the node at the other side. The id is
// empty only for a connection without TLS that the port lets in.
func (p *Peers) Server(conn net.Conn) (net.Conn, string, error) {
	c := p.acceptor.accept(conn)
	peer, err := c.Handshake()
	switch {
	case err != nil:
		return nil, "", err
	case peer == nil:
		return c, "", nil
	}
	return c, peer.Name, nil
}
