//go:build linux

package host

import (
	"errors"
	"net"
	"net/http"
)

// Local is an HTTP server in this process that all nodes reach at one address on loopback, also those in namespaces.
// No fault of a link affects it: a node that is cut off from the others still reaches it.
type Local struct {
	// Address is its HOST:PORT.
	Address string
	server  *http.Server
}

// ServeLocal starts a server on a free port. The caller must close it.
func ServeLocal(handler http.Handler) (*Local, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	l := &Local{Address: listener.Addr().String(), server: &http.Server{Handler: handler}}
	go l.server.Serve(listener)
	return l, nil
}

// Close ends the server and all its connections.
func (l *Local) Close() error { return l.server.Close() }

// reach lets a node reach the server. A namespace has a loopback of its own, so the server listens there too.
func (l *Local) reach(n network, id NodeID) error {
	s, ok := n.(*spaces)
	if l == nil || !ok {
		return nil
	}
	var listener net.Listener
	err := within(s.member(id).ns, func() (err error) {
		listener, err = net.Listen("tcp", l.Address)
		return err
	})
	if err != nil {
		return errors.Join(err, n.leave(id))
	}
	go l.server.Serve(listener)
	return nil
}
