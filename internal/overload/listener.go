package overload

import (
	"errors"
	"net"
	"sync"
)

// Listener returns a listener whose connections each take 1 of a pool. A connection that gets nothing is closed at
// once, so that its client tries elsewhere, and refused is told why.
func Listener(l net.Listener, connections *Pool, refused func(error)) net.Listener {
	return &listener{l, connections, refused}
}

type listener struct {
	net.Listener
	connections *Pool
	refused     func(error)
}

func (l *listener) Accept() (net.Conn, error) {
	for {
		accepted, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		c := &conn{Conn: accepted, connections: l.connections}
		if err = l.connections.TryTake(c.client(), 1); err == nil {
			return c, nil
		}
		l.refused(err)
		accepted.Close()
	}
}

type conn struct {
	net.Conn
	connections *Pool
	released    sync.Once
}

func (c *conn) client() Client { return Client{Network: NetworkOfAddr(c.RemoteAddr())} }

func (c *conn) Close() error {
	c.released.Do(func() { c.connections.Release(c.client(), 1) })
	return c.Conn.Close()
}

// NetConn returns the connection that was accepted.
func (c *conn) NetConn() net.Conn { return c.Conn }

// CloseWrite is that of a TCP connection.
func (c *conn) CloseWrite() error {
	if half, ok := c.Conn.(*net.TCPConn); ok {
		return half.CloseWrite()
	}
	return errors.ErrUnsupported
}
