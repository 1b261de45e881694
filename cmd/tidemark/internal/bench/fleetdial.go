package bench

import (
	"bufio"
	"context"
	"net"
	"time"

	"github.com/gobwas/ws"

	"tidemark/messenger/gateway"
)

// attempt is a WebSocket that is ready to connect: it has computed the first bytes that it will send. With TLS they
// hold new keys. Real devices compute those at the same time, and one process takes many seconds for all of them.
type attempt struct {
	// Conn is nil until release is closed.
	net.Conn
	ready, release, done chan struct{}
	// socket, early and err are those of ws.Dialer.Dial, once done is closed.
	socket net.Conn
	early  *bufio.Reader
	err    error
}

// prepare returns when the attempt is ready.
func (f *Fleet) prepare(d *connected) *attempt {
	a := &attempt{ready: make(chan struct{}), release: make(chan struct{}), done: make(chan struct{})}
	dialer := ws.Dialer{
		Protocols: []string{gateway.ProtobufProtocol}, TLSConfig: d.tls,
		NetDial: func(context.Context, string, string) (net.Conn, error) { return a, nil },
	}
	go func() {
		defer close(a.done)
		a.socket, a.early, _, a.err = dialer.Dial(context.Background(), f.url)
	}()
	select {
	case <-a.ready:
	case <-a.done:
	}
	return a
}

// Write waits for the connection the first time.
func (a *attempt) Write(p []byte) (int, error) {
	select {
	case <-a.ready:
	default:
		close(a.ready)
		<-a.release
	}
	if a.Conn == nil {
		return 0, net.ErrClosed
	}
	return a.Conn.Write(p)
}

// SetDeadline does nothing: the dialer calls it before there is a connection, to set none.
func (a *attempt) SetDeadline(time.Time) error { return nil }

// Close implements net.Conn.
func (a *attempt) Close() error {
	if a.Conn == nil {
		return nil
	}
	return a.Conn.Close()
}

// dial opens a WebSocket, with the attempt that the device has prepared if there is one.
func (f *Fleet) dial(d *connected) (socket net.Conn, early *bufio.Reader, err error) {
	f.dropping.RLock()
	a := d.prepared.Swap(nil)
	f.dropping.RUnlock()
	if a == nil {
		a = f.prepare(d)
	}
	if conn, err := (&net.Dialer{LocalAddr: d.from}).DialContext(f.ctx, "tcp", f.address); err == nil {
		a.Conn = conn
		d.conn.Store(conn.(*net.TCPConn))
		_ = conn.(*net.TCPConn).SetLinger(0) // or its port would stay taken
	}
	close(a.release)
	<-a.done
	return a.socket, a.early, a.err
}
