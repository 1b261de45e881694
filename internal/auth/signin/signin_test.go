package signin

import (
	"context"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"tidemark/internal/auth/pki"
	"tidemark/testbed/must"
)

func write(t *testing.T, name string, content []byte) {
	if err := os.WriteFile(name, content, 0o600); err != nil {
		t.Fatal(err)
	}
}

// holderAddr carries the certificate of a connection to the handler of a call.
type holderAddr struct {
	net.Addr
	conn *pki.Conn
}

type holderConn struct{ *pki.Conn }

func (c holderConn) RemoteAddr() net.Addr { return holderAddr{c.Conn.RemoteAddr(), c.Conn} }

type holderListener struct{ net.Listener }

func (l holderListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return holderConn{conn.(*pki.Conn)}, nil
}

// startNode answers health checks, and tells in the header "seen" which certificate and token it has seen.
func startNode(t *testing.T, a *pki.Authority) (address string) {
	keeper := must.Get(pki.Open(pki.Options{
		Files: must.Get(a.IssueNode("n1", []string{"127.0.0.1"}, time.Hour)), NodeID: "n1",
		Logger: slog.New(slog.DiscardHandler),
	}))
	server := grpc.NewServer(grpc.UnaryInterceptor(
		func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
			from, _ := peer.FromContext(ctx)
			seen := metadata.ValueFromIncomingContext(ctx, "authorization")
			if holder, _ := from.Addr.(holderAddr).conn.Handshake(); holder != nil {
				seen = append(seen, holder.Name, holder.NotAfter.Sub(holder.NotBefore).Round(time.Minute).String())
			}
			grpc.SetHeader(ctx, metadata.Pairs("seen", strings.Join(seen, " ")))
			return next(ctx, request)
		}))
	healthpb.RegisterHealthServer(server, health.NewServer())
	listener := must.Get(net.Listen("tcp", "127.0.0.1:0"))
	go server.Serve(holderListener{keeper.Acceptor(pki.Port{Protocols: []string{"h2"}}).Listener(listener)})
	t.Cleanup(server.Stop)
	return listener.Addr().String()
}

// caller calls one node.
type caller struct {
	t    *testing.T
	conn *grpc.ClientConn
}

func dial(t *testing.T, c Credentials, address string) caller {
	conn := must.Get(c.Dial("passthrough:///" + address))
	t.Cleanup(func() { conn.Close() })
	return caller{t, conn}
}

// until repeats a call until done accepts what the node has seen, which is empty if the call failed.
func (c caller) until(what string, done func(seen string) bool) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	for tick := time.Tick(20 * time.Millisecond); ; <-tick {
		var header metadata.MD
		_, err := healthpb.NewHealthClient(c.conn).Check(ctx, &healthpb.HealthCheckRequest{}, grpc.Header(&header))
		if done(strings.Join(header["seen"], "")) {
			return
		}
		if ctx.Err() != nil {
			c.t.Fatalf("waiting for %s: %v, %v", what, header, err)
		}
	}
}

func (c caller) untilSeen(want string) {
	c.t.Helper()
	c.until(want, func(seen string) bool { return seen == want })
}

func TestAnOpenConnectionFollowsTheFiles(t *testing.T) {
	t.Parallel()
	a := must.Get(pki.NewAuthority(t.TempDir(), "chat", 24*time.Hour))
	files, token := must.Get(a.IssueClient("front", 4*time.Minute)), filepath.Join(t.TempDir(), "token")
	write(t, token, []byte("\ufeffone\r\n"))
	c := dial(t, must.Get(Open(files, token)), startNode(t, a))
	c.untilSeen("Bearer one front 4m0s")

	write(t, token, []byte("two"))
	must.Get(a.IssueClient("front", time.Hour))
	c.untilSeen("Bearer two front 1h0m0s")

	other := must.Get(a.IssueClient("other", time.Hour))
	write(t, token, nil)
	write(t, files.Cert, must.Get(os.ReadFile(other.Cert)))
	write(t, files.Key, must.Get(os.ReadFile(other.Key)))
	c.untilSeen("Bearer two other 1h0m0s")
}

func TestTLSIsNamedUntilTheFilesAreRight(t *testing.T) {
	t.Parallel()
	right := must.Get(pki.NewAuthority(t.TempDir(), "chat", 24*time.Hour))
	address, good := startNode(t, right), must.Get(right.IssueClient("front", time.Hour))
	for says, wrongOnes := range map[string]func(pki.Files) pki.Files{
		"unknown authority": func(f pki.Files) pki.Files { return pki.Files{CA: f.CA, Cert: good.Cert, Key: good.Key} },
		"remote error":      func(f pki.Files) pki.Files { return pki.Files{CA: good.CA, Cert: f.Cert, Key: f.Key} },
	} {
		wrong := must.Get(must.Get(pki.NewAuthority(t.TempDir(), "chat", time.Hour)).IssueClient("front", time.Hour))
		credentials := must.Get(Open(wrongOnes(wrong), ""))
		c := dial(t, credentials, address)
		c.until(says, func(string) bool {
			err := credentials.TLSProblem()
			return err != nil && strings.Contains(err.Error(), "TLS with "+address) &&
				strings.Contains(err.Error(), says)
		})
		write(t, wrong.CA, must.Get(os.ReadFile(good.CA)))
		write(t, wrong.Cert, must.Get(os.ReadFile(good.Cert)))
		write(t, wrong.Key, must.Get(os.ReadFile(good.Key)))
		c.untilSeen("front 1h0m0s")
	}
}

// Without the header, a node would take a device without a token for the gateway.
func TestAForwardedCallNeverHasTheServersToken(t *testing.T) {
	t.Parallel()
	type key struct{}
	b := bearer{Credentials{Token: "own"}, key{}}
	for want, ctx := range map[string]context.Context{
		"Bearer own":    t.Context(),
		"Bearer device": context.WithValue(t.Context(), key{}, "device"),
		"Bearer ":       context.WithValue(t.Context(), key{}, ""),
	} {
		if got := must.Get(b.GetRequestMetadata(ctx))["authorization"]; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
