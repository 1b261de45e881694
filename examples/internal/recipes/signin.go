package recipes

import (
	"context"
	"crypto/ed25519"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"tidemark"
	"tidemark/client"
)

// IssueToken returns a token for one device of a user. signedIn is when the user last entered a password there.
func IssueToken(key ed25519.PrivateKey, name, device string, signedIn time.Time) (string, error) {
	return jwt.NewWithClaims(jwt.SigningMethodEdDSA, jwt.MapClaims{
		"iss": "chat",
		"aud": "tidemark",
		"sub": name,
		"sid": device,
		"iat": signedIn.Unix(),
		"exp": time.Now().Add(15 * time.Minute).Unix(),
	}).SignedString(key)
}

// SignOutDevice makes the cluster refuse all tokens of one device, including future ones.
func SignOutDevice(ctx context.Context, c *client.Client, name, device string) error {
	_, err := c.Access().SignOut(ctx, tidemark.Principal("user:"+name), device)
	return err
}
