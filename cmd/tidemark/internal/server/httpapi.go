package server

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"

	"tidemark"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/startup"
	"tidemark/internal/auth/authn"
	"tidemark/internal/overload"
	"tidemark/rpc/web"
)

// Refused clients are told to come again at no more than retriesPerSecond, which is well below what a small node
// serves, and at most retryHorizon later than their reason needs.
const (
	retriesPerSecond = 5000
	retryHorizon     = 5 * time.Second
)

// withAPI returns a handler that serves the API, unless that is turned off, and passes all else on.
func (s *server) withAPI(others http.Handler) (http.Handler, error) {
	if !s.cfg.HTTPAPI {
		return others, nil
	}
	options := web.Options{
		API: presentAPI{s}, Origins: s.cfg.HTTPOrigins, Retries: s.retries, Logger: s.logger,
		Budget:    presentAPI{s}.budget,
		LocalOnly: s.cfg.Security.openness() != "" && startup.IsLoopback(s.cfg.HTTPListen),
		Others: map[string]func(http.ResponseWriter, *http.Request, []byte) error{
			web.ChangesRoute: web.Changes(presentAPI{s}),
		},
	}
	if s.guard.auth != nil {
		options.Authenticate = s.authenticateHTTP
	}
	door, err := web.New(options)
	if err != nil {
		return nil, exit.Usagef("--http-origins: %v", err)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if web.Serves(r) {
			door.ServeHTTP(w, withPeer(r))
		} else {
			others.ServeHTTP(w, r)
		}
	}), nil
}

// withPeer tells the API where a request comes from.
func withPeer(r *http.Request) *http.Request {
	from, _ := netip.ParseAddrPort(r.RemoteAddr)
	return r.WithContext(peer.NewContext(r.Context(), &peer.Peer{Addr: net.TCPAddrFromAddrPort(from)}))
}

func (s *server) authenticateHTTP(r *http.Request, authorization string) (context.Context, error) {
	connection, _ := proofOf(r)
	caller, err := s.guard.auth.Authenticate(connection, authn.Proof{Authorization: authorization})
	if err != nil {
		return nil, err
	}
	return authn.WithCaller(r.Context(), caller), connection.CountFor(caller)
}

// presentAPI is a connection to the API that was opened last. The HTTP port stays open while the parts close and
// open again.
type presentAPI struct{ server *server }

var errStarting = fmt.Errorf("%w: the node is starting", tidemark.ErrNotCaughtUp)

// budget is web.Options.Budget.
func (p presentAPI) budget() *overload.Budget {
	if api := p.server.api.Load(); api != nil {
		return api.Service().Memory()
	}
	return nil
}

// Invoke implements grpc.ClientConnInterface.
func (p presentAPI) Invoke(ctx context.Context, method string, request, reply any, _ ...grpc.CallOption) error {
	if api := p.server.api.Load(); api != nil {
		return api.InProcess().Invoke(ctx, method, request, reply)
	}
	return errStarting
}

// NewStream implements grpc.ClientConnInterface.
func (p presentAPI) NewStream(
	ctx context.Context, desc *grpc.StreamDesc, method string, _ ...grpc.CallOption,
) (grpc.ClientStream, error) {
	if api := p.server.api.Load(); api != nil {
		return api.InProcess().NewStream(ctx, desc, method)
	}
	return nil, errStarting
}
