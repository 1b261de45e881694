// Package devusers does for a local cluster what an app's backend and operator do for a real one: it signs the tokens
// of users, and gives them grants and a conversation.
package devusers

import (
	"context"
	"crypto/ed25519"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/rights"
	"tidemark/examples/chat"
)

// Lobby is the conversation that Admit puts users in.
const Lobby tidemark.TimelineID = "conv/lobby"

// Parse returns the principal of a name, which may have the prefix already.
func Parse(name string) (tidemark.Principal, error) {
	name = strings.TrimPrefix(name, chat.UserPrefix)
	if name == "" {
		return "", errors.New("the name of a user must not be empty")
	}
	user := tidemark.Principal(chat.UserPrefix + name)
	return user, user.ValidateUser("name")
}

// Admit gives all users their grants, and adds some to the Lobby. It changes nothing the second time.
func Admit(ctx context.Context, admin *client.Client, users []tidemark.Principal) error {
	grants, err := rights.Set{Name: rights.User, Scope: "conv/"}.For(tidemark.Everyone.Subject())
	if err != nil {
		return err
	}
	for _, grant := range grants {
		if _, err := admin.Access().Grant(ctx, grant); err != nil {
			return err
		}
	}
	for some := range slices.Chunk(users, tidemark.MaxParticipantChanges) {
		change := tidemark.ParticipantChange{Messenger: true}
		for _, user := range some {
			change.Add = append(change.Add, tidemark.Join{User: user, First: 1})
		}
		if _, err := admin.SetParticipants(ctx, Lobby, change); err != nil {
			return err
		}
	}
	return nil
}

// Token signs a token for a user that Parse has returned. Without a device, any device may use it.
func Token(key ed25519.PrivateKey, user tidemark.Principal, device string, expires time.Time) (string, error) {
	claims := jwt.MapClaims{
		"iss": chat.Issuer, "aud": chat.Audience, "sub": strings.TrimPrefix(string(user), chat.UserPrefix),
		"iat": time.Now().Unix(), "exp": expires.Unix(),
	}
	if device != "" {
		claims["sid"] = device
	}
	return jwt.NewWithClaims(jwt.SigningMethodEdDSA, claims).SignedString(key)
}
