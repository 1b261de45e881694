package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"

	"tidemark"
	"tidemark/internal/auth/authn"
	"tidemark/internal/auth/pki"
	"tidemark/internal/overload"
)

type connectionKey struct{}

// withConnection is http.Server.ConnContext. The handshake is over when a handler asks for the connection.
func withConnection(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, connectionKey{}, sync.OnceValue(func() *authn.Connection {
		c := &authn.Connection{From: conn.RemoteAddr().String(), Claim: overload.ClaimOf(conn)}
		if secured, ok := conn.(*pki.Conn); ok {
			c.Certificate, _ = secured.Handshake() // after a failure, no request would have come
		}
		return c
	}))
}

func proofOf(r *http.Request) (*authn.Connection, authn.Proof) {
	return r.Context().Value(connectionKey{}).(func() *authn.Connection)(),
		authn.Proof{Authorization: strings.Join(r.Header.Values("Authorization"), ",")}
}

// isKnown reports whether a request would pass signedIn. One without credentials does not count as refused.
func (s *server) isKnown(r *http.Request) bool {
	connection, proof := proofOf(r)
	if s.guard.auth == nil || connection.Certificate == nil && proof == (authn.Proof{}) {
		return s.cfg.Security.openness() != ""
	}
	_, err := s.guard.auth.Authenticate(connection, proof)
	return err == nil
}

// signedIn serves every caller that is authenticated.
func (s *server) signedIn(next http.HandlerFunc) http.HandlerFunc { return s.needing(0, next) }

func (s *server) adminOnly(next http.HandlerFunc) http.HandlerFunc {
	return s.needing(tidemark.VerbAdmin, next)
}

func (s *server) needing(verbs tidemark.Verbs, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch err := s.authorizeHTTP(r, verbs); {
		case err == nil:
			next(w, r)
		case errors.Is(err, tidemark.ErrPermissionDenied):
			http.Error(w, err.Error(), http.StatusForbidden)
		case errors.Is(err, tidemark.ErrNotCaughtUp):
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		default:
			w.Header().Set("WWW-Authenticate", "Bearer")
			http.Error(w, err.Error(), http.StatusUnauthorized)
		}
	}
}

func (s *server) authorizeHTTP(r *http.Request, verbs tidemark.Verbs) error {
	auth := s.guard.auth
	if auth == nil {
		return nil
	}
	caller, err := auth.Authenticate(proofOf(r))
	if err != nil {
		return err
	}
	p, err := caller.Permissions()
	if err != nil || p.OnCluster().Has(verbs) {
		return err
	}
	err = fmt.Errorf("%w: it needs %v on the cluster", tidemark.ErrPermissionDenied, verbs)
	auth.Refusals.Add(authn.Denied, caller.From, fmt.Errorf("%s: %w", caller.Who(), err))
	return err
}
