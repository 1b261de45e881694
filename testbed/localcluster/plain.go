package localcluster

import (
	"crypto/tls"
	"io"
	"net"

	"tidemark/internal/auth/pki"
)

// ServePlain relays connections without TLS to a gateway of a secure cluster, whose authority no browser trusts. The
// relay presents no certificate, so callers still have to sign in. It ends when the gateway exits. If listen is in
// use, it takes any free port.
func (c *Cluster) ServePlain(g *Gateway, listen string) error {
	trust, err := pki.Files{CA: c.Certificates.Files().CA}.ClientConfig()
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", listen)
	if err != nil {
		// A Reservation for ten or more gateways holds some of these ports itself.
		listener, err = net.Listen("tcp", loopback(0))
	}
	if err != nil {
		return err
	}
	g.PlainListen = listener.Addr().String()
	go func() {
		<-g.Exited()
		listener.Close()
	}()
	go func() {
		for {
			caller, err := listener.Accept()
			if err != nil {
				return
			}
			go relay(caller, g.Listen, trust)
		}
	}()
	return nil
}

// relay reports every failure by closing the caller's connection, as a server that is down would.
func relay(caller net.Conn, address string, trust *tls.Config) {
	defer caller.Close()
	server, err := tls.Dial("tcp", address, trust)
	if err != nil {
		return
	}
	go func() {
		defer server.Close()
		_, _ = io.Copy(server, caller)
	}()
	_, _ = io.Copy(caller, server)
}
