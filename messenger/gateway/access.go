package gateway

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/internal/api/affinity"
	"tidemark/internal/auth/authn"
	pb "tidemark/rpc/tidemarkv1"
)

// unverifiedBodyBytes is the largest body that is read before the cluster has confirmed the token.
const unverifiedBodyBytes = 16 << 10

// isRefusal reports whether an error is about one subscription, and not about the session or the cluster.
func isRefusal(err error) bool { return errors.Is(err, tidemark.ErrPermissionDenied) }

// checkToken refuses what cannot be a token, or be sent as one.
func checkToken(token string) error {
	if token == "" || len(token) > authn.MaxTokenBytes ||
		strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return tidemark.ErrUnauthenticated
	}
	return nil
}

// authenticate is web.Options.Authenticate. It only notes the token: the cluster verifies it with each call.
func (g *Gateway) authenticate(r *http.Request, authorization string) (context.Context, error) {
	scheme, token, _ := strings.Cut(authorization, " ")
	if !g.cluster.secure || !strings.EqualFold(scheme, "Bearer") {
		token = ""
	}
	var err error
	if g.cluster.secure && (r.URL.Path != connectPath || r.ContentLength != 0) { // a hello may have the token
		if err = checkToken(token); err == nil && (r.ContentLength < 0 || r.ContentLength > unverifiedBodyBytes) {
			_, err = g.cluster.whoIs(r.Context(), token)
		}
	}
	return withToken(r.Context(), token), err
}

// signIn finds out who the user is, and makes the session one of that user's devices.
func (s *session) signIn(claimed, device, appVersion string) (*pb.Welcome, error) {
	if err := checkDevice("device", device); err != nil {
		return nil, err
	}
	changes := s.changes()
	who, err := s.gateway.identify(s.credentials.currentToken(), claimed)
	if err != nil {
		return nil, err
	}
	return s.enter(who, device, appVersion, changes)
}

// takeHello takes the token of a hello, which may be nil, and refuses one about which the cluster need not be asked.
func (s *session) takeHello(hello *pb.Hello) error {
	if hello == nil {
		return tidemark.Invalid("frame", "must be a hello first")
	}
	s.announces.Store(hello.GetAnnounceLarge())
	if hello.GetToken() != "" {
		s.credentials.setToken(hello.GetToken())
	}
	if err := checkDevice("device", hello.GetDevice()); err != nil {
		return err
	}
	if !s.gateway.cluster.secure {
		return tidemark.Principal(hello.GetUser()).Validate("user")
	}
	return checkToken(s.credentials.currentToken())
}

// enter makes the session one of a user's devices. changes is what session.changes returned before the cluster was
// asked.
func (s *session) enter(who *pb.WhoAmIResponse, device, appVersion string, changes uint64) (*pb.Welcome, error) {
	if err := checkSignedIn(who, device); err != nil {
		return nil, err
	}
	s.gateway.register(s, who.GetPrincipal(), device, versionLabel(appVersion))
	welcome := s.welcome(who, s.credentials.currentToken())
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.missedChange(changes) {
		s.doubts.credentials = true
		s.startChecker()
	}
	return welcome, nil
}

// checkSignedIn refuses a device that was signed out, whatever its token says.
func checkSignedIn(who *pb.WhoAmIResponse, device string) error {
	if slices.Contains(who.GetSignedOutDevices(), device) {
		return fmt.Errorf("%w: this device was signed out", tidemark.ErrPermissionDenied)
	}
	return nil
}

// checkDevice refuses a name that cannot be part of a reader's id, or be given to CloseSession.
func checkDevice(field, device string) error {
	if device == "" || len(device) > tidemark.MaxDeviceBytes {
		return tidemark.Invalid(field, "must be 1 to %d bytes", tidemark.MaxDeviceBytes)
	}
	return tidemark.ReaderID(device).Validate(field)
}

// renew replaces the token. After an error the old one stays.
func (s *session) renew(token string) (*pb.Welcome, error) {
	who, err := s.gateway.identify(token, s.user)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	s.credentials.setToken(token)
	// The node that has answered may not have applied the latest revocations.
	s.doubts.credentials = s.gateway.cluster.secure
	s.startChecker()
	s.mu.Unlock()
	return s.welcome(who, token), nil
}

// identify returns the holder of a token, who must be the claimed user unless that is empty.
func (g *Gateway) identify(token, claimed string) (*pb.WhoAmIResponse, error) {
	if !g.cluster.secure {
		return &pb.WhoAmIResponse{Principal: claimed}, tidemark.Principal(claimed).Validate("user")
	}
	if err := checkToken(token); err != nil {
		return nil, err
	}
	who, err := g.cluster.whoIs(affinity.With(g.ctx, cmp.Or(claimed, token)), token)
	if err != nil {
		return nil, err
	}
	return who, checkHolder(who, claimed)
}

func checkHolder(who *pb.WhoAmIResponse, claimed string) error {
	if claimed != "" && claimed != who.GetPrincipal() {
		return fmt.Errorf("%w: the token is that of another user: it signs in %q, and the device says %.256q",
			tidemark.ErrPermissionDenied, who.GetPrincipal(), claimed)
	}
	return nil
}

// welcome has the session end when a token expires, unless the session has another token by now.
func (s *session) welcome(who *pb.WhoAmIResponse, token string) *pb.Welcome {
	g := s.gateway
	welcome := &pb.Welcome{
		User: who.GetPrincipal(), HeartbeatMillis: uint32(g.options.Heartbeat.Milliseconds()), MergesReceipts: true,
		KnowsDialogs: true, KnowsTags: true, KnowsWithheld: true, KnowsTerms: true, Searches: len(g.options.Search) > 0,
	}
	var left *time.Duration
	if who.GetExpiresAt() != nil {
		left = new(max(0, time.Until(who.GetExpiresAt().AsTime())))
	}
	expire := func() { s.close(g.goodbyeOf(tidemark.ErrCredentialsEnded)) }
	if s.credentials.confirm(token, who.GetKey(), left, expire) && left != nil {
		welcome.ExpiresInMillis = new(uint64(left.Milliseconds()))
	}
	return welcome
}
