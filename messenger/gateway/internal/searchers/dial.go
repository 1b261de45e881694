package searchers

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"

	"tidemark/internal/api/gatewayname"
	"tidemark/internal/auth/signin"
)

// Options say how to reach the servers.
type Options struct {
	URLs []string
	// Authorities verify the servers. If it is nil, those of Cluster do, or else those of the system.
	Authorities func() *x509.CertPool
	Cluster     signin.Credentials
	DialOptions []grpc.DialOption
	Logger      *slog.Logger
}

// Dial checks the URLs. The first search connects, so a gateway starts without its search servers.
func Dial(o Options) (*Servers, error) {
	s := &Servers{options: o}
	for _, url := range o.URLs {
		one, err := o.dial(url)
		if err != nil {
			s.Close()
			return nil, err
		}
		s.all = append(s.all, one)
	}
	return s, nil
}

func (o *Options) dial(url string) (*server, error) {
	address, secure, err := gatewayname.SearchServer(url)
	if err != nil {
		return nil, err
	}
	retries := backoff.DefaultConfig
	retries.MaxDelay = retries.BaseDelay // by default, a server that is back could stay unused for two minutes
	options := []grpc.DialOption{
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: retries, MinConnectTimeout: 5 * time.Second}),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 5 * time.Second}),
	}
	var trust signin.Credentials
	switch {
	case !secure:
	case o.Authorities != nil:
		options = append(options, grpc.WithTransportCredentials(renewing{credentials.NewTLS(nil), o.Authorities}))
	case o.Cluster.TLS != nil:
		trust = o.Cluster
		trust.Token = "" // the gateway's own would find the messages of all users
	default:
		trust.TLS = &tls.Config{}
	}
	conn, err := trust.Dial("passthrough:///"+address, append(options, o.DialOptions...)...)
	return &server{address: address, conn: conn}, err
}

// Close disconnects.
func (s *Servers) Close() {
	for _, one := range s.all {
		_ = one.conn.Close() // fails only if it is closed already
	}
}

// renewing verifies each new connection by the authorities of that moment.
type renewing struct {
	credentials.TransportCredentials
	authorities func() *x509.CertPool
}

func (r renewing) Clone() credentials.TransportCredentials { return r }

func (r renewing) ClientHandshake(
	ctx context.Context, address string, raw net.Conn,
) (net.Conn, credentials.AuthInfo, error) {
	return credentials.NewTLS(&tls.Config{RootCAs: r.authorities()}).ClientHandshake(ctx, address, raw)
}
