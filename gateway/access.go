package gateway

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/time/rate"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/authn"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// unverifiedBodyBytes is the largest body that is read before the cluster has confirmed the token.
	unverifiedBodyBytes = 16 << 10
	// recheckRate bounds the calls in a second with which all sessions are checked after a change of access.
	recheckRate = 2000
)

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
	g := s.gateway
	if device == "" || len(device) > tidemark.MaxDeviceBytes {
		return nil, tidemark.Invalid("device", "must be 1 to %d bytes", tidemark.MaxDeviceBytes)
	}
	if !validVersion.MatchString(appVersion) {
		return nil, tidemark.Invalid("app_version", "must match %v", validVersion)
	}
	defer s.doubtIfChanged(g.accessChanges.Load())
	who, err := g.identify(s.token, claimed)
	if err != nil {
		return nil, err
	}
	g.register(s, who.GetPrincipal(), device, appVersion)
	return s.welcome(who), nil
}

// renew replaces the token. After an error the old one stays.
func (s *session) renew(token string) (*pb.Welcome, error) {
	who, err := s.gateway.identify(token, s.user)
	if err != nil {
		return nil, err
	}
	s.token = token
	// The node that has answered may not have applied the latest revocations.
	s.doubt()
	return s.welcome(who), nil
}

// identify returns the holder of a token, who must be the claimed user unless that is empty.
func (g *Gateway) identify(token, claimed string) (*pb.WhoAmIResponse, error) {
	if !g.cluster.secure {
		return &pb.WhoAmIResponse{Principal: claimed}, tidemark.Principal(claimed).Validate("user")
	}
	if err := checkToken(token); err != nil {
		return nil, err
	}
	who, err := g.cluster.whoIs(g.ctx, token)
	if err == nil && claimed != "" && claimed != who.GetPrincipal() {
		return nil, fmt.Errorf("%w: the token is that of another user", tidemark.ErrPermissionDenied)
	}
	return who, err
}

// welcome has the session end when its token expires.
func (s *session) welcome(who *pb.WhoAmIResponse) *pb.Welcome {
	g := s.gateway
	welcome := &pb.Welcome{User: who.GetPrincipal(), HeartbeatMillis: uint32(g.options.Heartbeat.Milliseconds())}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.signedIn, s.key = true, who.GetKey(); s.expiry != nil {
		s.expiry.Stop()
	}
	if who.GetExpiresAt() != nil && !s.closed {
		left := max(0, time.Until(who.GetExpiresAt().AsTime()))
		welcome.ExpiresInMillis = new(uint64(left.Milliseconds()))
		s.expiry = time.AfterFunc(left, func() { s.close(g.goodbyeOf(tidemark.ErrCredentialsEnded)) })
	}
	return welcome
}

// doubt has the worker ask the cluster again what the device may follow. It returns how many calls that takes.
func (s *session) doubt() (calls int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.doubted = s.signedIn && s.gateway.cluster.secure; s.doubted {
		s.startWorker()
	}
	wish := s.wish.Load()
	return 1 + len(s.subscriptions) + len(wish.GetReceipts()) + min(1, len(wish.GetPresence()))
}

// doubtIfChanged follows a question to the cluster. A change of access may have come between the answer and its
// use, when the check of all sessions could not see what it concerns.
func (s *session) doubtIfChanged(changesBefore uint64) {
	if s.gateway.accessChanges.Load() != changesBefore {
		s.doubt()
	}
}

// recheck ends what the device may no longer have. If the cluster does not say, that is the whole session.
func (s *session) recheck() {
	g := s.gateway
	s.mu.Lock()
	subscriptions := slices.Clone(s.subscriptions)
	s.mu.Unlock()
	err := g.cluster.may(g.ctx, s.token, 0, "")
	if err == nil { // a rotation with an overlap brings the end of a key nearer
		var who *pb.WhoAmIResponse
		if who, err = g.cluster.whoIs(g.ctx, s.token); err == nil {
			s.welcome(who)
		}
	}
	for i := 0; err == nil && i < len(subscriptions); i++ {
		sub := subscriptions[i]
		if err = g.cluster.may(g.ctx, s.token, tidemark.VerbTail, sub.timeline); isRefusal(err) {
			g.hub.end(sub)
			s.ended(sub, err)
			err = nil
		}
	}
	if wish := s.wish.Load(); err == nil && wish != nil {
		err = s.watch(wish)
	}
	if err != nil {
		s.close(g.goodbyeOf(err))
	}
}

// watchAccess follows the audit trail, which has each change of access in the same log entry as the change. It
// returns when no change can be missed any more.
func (g *Gateway) watchAccess(ctx context.Context) error {
	if !g.cluster.secure {
		return nil
	}
	trail, err := g.cluster.own.Tail()
	if err == nil {
		_, err = trail.Follow(tidemark.AuditTrail, client.FromNow())
	}
	next := func(ctx context.Context) ([]client.Message, error) {
		event, err := trail.Next(ctx)
		if err = errors.Join(err, event.Err); err != nil {
			err = fmt.Errorf("cannot follow the audit trail for revocations, which needs the verb audit: %w", err)
		}
		if event.Trimmed != 0 { // anything may have been in there
			event.Messages = []client.Message{{Draft: client.Draft{Type: tidemark.RevokeVerbs.String()}}}
		}
		return event.Messages, err
	}
	if err == nil {
		_, err = next(ctx)
	}
	if err != nil {
		return err
	}
	changed := make(chan struct{}, 1)
	g.background.Go(func() { g.recheckAll(changed) })
	g.background.Go(func() {
		for {
			acts, err := next(g.ctx)
			if err != nil {
				g.stop(err)
				return
			}
			for i := range acts {
				g.hear(&acts[i], changed)
			}
		}
	})
	return nil
}

// hear has the sessions of the users that an act names checked at once, and all others in their turn. It goes by
// the words of the act, which only decide who comes first.
func (g *Gateway) hear(act *client.Message, changed chan<- struct{}) {
	if strings.HasPrefix(act.Type, "refused.") || act.Type == tidemark.CreateKey.String() {
		return // strangers must not cause checks, and a new key takes nothing away
	}
	g.accessChanges.Add(1)
	words := strings.Fields(string(act.Payload))
	var named []*session
	g.mu.Lock()
	for i := range words {
		words[i] = strings.TrimRight(words[i], ",:")
		named = append(named, g.users[words[i]]...)
	}
	g.mu.Unlock()
	if strings.HasPrefix(act.Type, "key.") { // it names the key, and not its user
		named = slices.DeleteFunc(g.allSessions(), func(s *session) bool {
			s.mu.Lock()
			defer s.mu.Unlock()
			return !slices.Contains(words, s.key)
		})
	}
	for _, s := range named {
		s.doubt()
	}
	select {
	case changed <- struct{}{}:
	default:
	}
}

// recheckAll goes through all sessions after each signal, at a pace that the cluster can bear.
func (g *Gateway) recheckAll(changed <-chan struct{}) {
	pace := rate.NewLimiter(recheckRate, 3+maxSubscriptions+maxReceipts)
	for {
		select {
		case <-changed:
		case <-g.ctx.Done():
			return
		}
		for _, s := range g.allSessions() {
			if pace.WaitN(g.ctx, 1+s.doubt()) != nil {
				return
			}
		}
	}
}
