package signin

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"time"

	"google.golang.org/grpc/credentials"
)

// renewing is TLS for gRPC with the files that are in force at each handshake.
type renewing struct {
	credentials.TransportCredentials
	own Credentials
}

// Clone implements credentials.TransportCredentials.
func (r renewing) Clone() credentials.TransportCredentials { return r }

// ClientHandshake implements credentials.TransportCredentials.
func (r renewing) ClientHandshake(
	ctx context.Context, address string, raw net.Conn,
) (net.Conn, credentials.AuthInfo, error) {
	f := r.own.files
	shown := f.certificate()
	secured, info, err := credentials.NewTLS(f.config(shown)).ClientHandshake(ctx, address, raw)
	if err != nil {
		f.note(address, err)
		return nil, nil, err
	}
	open, closed := context.WithCancel(context.Background())
	conn := &connection{Conn: secured, files: f, address: address, closed: closed}
	if shown != nil {
		go conn.closeWhenOutdated(open, shown)
	}
	return conn, info, nil
}

// connection is a connection to a node, above TLS.
type connection struct {
	net.Conn
	files   *files
	address string
	closed  context.CancelFunc
}

// Read notes the alert of a node that refuses the certificate. In TLS 1.3 it arrives after the client's handshake.
func (c *connection) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if err != nil {
		c.files.note(c.address, err)
	}
	return n, err
}

func (c *connection) Close() error {
	c.closed()
	return c.Conn.Close()
}

const (
	checkInterval = time.Second
	// expiryMargin allows for a node whose clock is ahead.
	expiryMargin = 5 * time.Minute
)

// closeWhenOutdated makes gRPC connect again with a new certificate. A node judges every call by the certificate of
// the handshake, and refuses all calls once that has expired.
//
// Closing interrupts the calls in flight, so a plain renewal waits until the old certificate nears its end.
func (c *connection) closeWhenOutdated(open context.Context, shown *tls.Certificate) {
	for tick := time.Tick(checkInterval); ; {
		select {
		case <-open.Done():
			return
		case <-tick:
		}
		old, next := shown.Leaf, c.files.certificate().Leaf
		if !next.Equal(old) && (time.Until(old.NotAfter) < expiryMargin || holderOf(next) != holderOf(old)) {
			_ = c.Close() // gRPC learns of it by its next read
			return
		}
	}
}

func holderOf(c *x509.Certificate) string { return fmt.Sprint(c.URIs, c.DNSNames) }
