package chat

import (
	"context"
	"errors"
	"net"
	"net/http"
	"regexp"
	"strings"
	"time"

	"tidemark"
)

// authenticate decides whether a request comes from the user with a name.
//
// THIS IS THE ONE PLACE TO REPLACE. It believes everybody on this machine. Check a password, a passkey or the cookie
// of your site here.
func authenticate(r *http.Request, _ string) error {
	// Any site can make its own name resolve to loopback.
	if host, _, _ := net.SplitHostPort(r.Host); host != "127.0.0.1" && host != "localhost" {
		return forbidden("sign-in asks for no password, so call the chat as 127.0.0.1 or localhost")
	}
	return nil
}

var (
	userName   = regexp.MustCompile(`^[\pL\pN_.|-]{1,32}$`)
	deviceName = regexp.MustCompile(`^[\w-]{1,64}$`)
)

// principal returns that of a user's name.
func (b *Backend) principal(name string) (tidemark.Principal, error) {
	if !userName.MatchString(name) {
		return "", tidemark.Invalid("name", "must be 1 to 32 letters, digits or _.|-; it is %q", name)
	}
	user := tidemark.Principal(b.prefix + name)
	return user, user.ValidateUser("name")
}

func validateDevice(name string) error {
	if !deviceName.MatchString(name) {
		return tidemark.Invalid("device", "must be 1 to 64 of A-Z, a-z, 0-9, _ and -; it is %q", name)
	}
	return nil
}

func nameOf(user tidemark.Principal) string { return strings.TrimPrefix(string(user), UserPrefix) }

// signIn returns the principal of a user, and the session with which its device asks for tokens.
func (b *Backend) signIn(r *http.Request, body request) (any, error) {
	user, err := b.principal(body.User)
	if err != nil {
		return nil, err
	}
	if err := validateDevice(body.Device); err != nil {
		return nil, err
	}
	if err := authenticate(r, body.User); err != nil {
		return nil, err
	}
	if err := b.welcome(r.Context(), user); err != nil {
		return nil, err
	}
	session, err := b.sign(newClaims(body.User, body.Device, time.Now()), sessionAudience, sessionLifetime)
	return map[string]string{"principal": string(user), "session": session}, err
}

// renew exchanges a session for a token.
func (b *Backend) renew(r *http.Request, _ request) (any, error) {
	session, err := b.parse(bearer(r), sessionAudience)
	if err != nil {
		return nil, err
	}
	token, err := b.sign(session, Audience, tokenLifetime)
	if err != nil {
		return nil, err
	}
	// A device that was signed out learns it here, and stops asking.
	_, err = b.verify(r.Context(), token)
	return token, err
}

// welcome has a user join some groups, but only once: who has left one stays away.
func (b *Backend) welcome(ctx context.Context, user tidemark.Principal) error {
	record, err := b.attributes(ctx, userRecord(user))
	if err != nil || record["welcomed"] != "" {
		return err
	}
	for _, id := range b.config.Welcome {
		_, err := b.join(ctx, user, request{Conversation: id})
		// A group that is full is no reason to keep the user out of the chat.
		if _, refused := errors.AsType[*refusal](err); err != nil && !refused {
			return err
		}
	}
	_, err = b.cluster.UpdateTimeline(ctx, userRecord(user), map[string]string{"welcomed": "true"})
	return err
}
