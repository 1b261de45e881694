package chat

import (
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	"google.golang.org/grpc"

	"tidemark"
	"tidemark/client"
)

// The nodes need these as --jwt-issuer, --jwt-audience and --jwt-principal-prefix.
const (
	Issuer   = "chat"
	Audience = "tidemark"
	// UserPrefix keeps a user who calls itself admin from being one. It also keeps the backend from making itself one.
	UserPrefix = "user:"
)

const (
	tokenLifetime = 15 * time.Minute
	// A session is what a device keeps. Its audience makes it worthless at the cluster.
	sessionAudience = "chat-session"
	sessionLifetime = 30 * 24 * time.Hour
)

// claims are those of sessions and of tokens.
type claims struct {
	jwt.RegisteredClaims
	// Device lets `tidemark revoke --device` sign one device out.
	Device string `json:"sid"`
}

// newClaims returns those of a session. Its tokens keep the time of the sign-in as their time of issue, so
// `tidemark revoke --credentials` ends the session too.
func newClaims(name, device string, now time.Time) claims {
	return claims{jwt.RegisteredClaims{Issuer: Issuer, Subject: name, IssuedAt: jwt.NewNumericDate(now)}, device}
}

func (b *Backend) sign(c claims, audience string, lifetime time.Duration) (string, error) {
	c.Audience = jwt.ClaimStrings{audience}
	c.ExpiresAt = jwt.NewNumericDate(time.Now().Add(lifetime))
	return jwt.NewWithClaims(jwt.SigningMethodEdDSA, c).SignedString(b.config.Key)
}

var errSignedOut = &refusal{http.StatusUnauthorized, "this device is signed out"}

func (b *Backend) parse(token, audience string) (c claims, err error) {
	key := func(*jwt.Token) (any, error) { return b.config.Key.Public(), nil }
	_, err = jwt.ParseWithClaims(token, &c, key, jwt.WithValidMethods([]string{"EdDSA"}), jwt.WithIssuer(Issuer),
		jwt.WithAudience(audience), jwt.WithExpirationRequired())
	if err != nil {
		return claims{}, errSignedOut
	}
	return c, nil
}

// verify returns whose token it is. Only the cluster knows whether it was revoked.
func (b *Backend) verify(ctx context.Context, token string) (tidemark.Principal, error) {
	c, err := b.parse(token, Audience)
	if err != nil {
		return "", err
	}
	user := tidemark.Principal(b.prefix + c.Subject)
	if b.config.Callers == nil {
		record, err := b.attributes(ctx, deviceRecord(user, c.Device))
		if record["revoked"] != "" {
			return "", errSignedOut
		}
		return user, err
	}
	who, err := b.config.Callers.Access().WhoAmI(context.WithValue(ctx, callerToken{}, token))
	switch {
	case errors.Is(err, tidemark.ErrUnauthenticated), errors.Is(err, tidemark.ErrCredentialsEnded):
		return "", errSignedOut
	case err != nil:
		return "", err
	case who.GetPrincipal() != string(user):
		return "", fmt.Errorf("the nodes need --jwt-principal-prefix %s", UserPrefix)
	}
	return user, nil
}

// NewCallers returns a client that has no rights of its own. It shows the cluster the tokens of the backend's callers.
// trust has the cluster's authority.
func NewCallers(endpoints []string, trust *tls.Config) (*client.Client, error) {
	return client.New(endpoints, client.WithTLS(trust), client.WithoutDiscovery(),
		client.WithDialOptions(grpc.WithPerRPCCredentials(callerToken{})))
}

// callerToken is the key of a token in a context, and sends that token with each call.
type callerToken struct{}

func (callerToken) RequireTransportSecurity() bool { return true }

func (callerToken) GetRequestMetadata(ctx context.Context, _ ...string) (map[string]string, error) {
	token, _ := ctx.Value(callerToken{}).(string)
	return map[string]string{"authorization": "Bearer " + token}, nil
}

// ReadKey returns the Ed25519 key in a PEM file.
func ReadKey(path string) (ed25519.PrivateKey, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	text, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), text) // for files that Windows has saved
	key, err := jwt.ParseEdPrivateKeyFromPEM(text)
	if err != nil {
		return nil, fmt.Errorf("%s has no private Ed25519 key: %w", path, err)
	}
	return key.(ed25519.PrivateKey), nil
}
