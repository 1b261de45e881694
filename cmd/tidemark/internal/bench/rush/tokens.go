package rush

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"tidemark/internal/files/textfile"
)

// Issuer says how the tokens of the users are made. The zero value is for a cluster without certificates.
type Issuer struct {
	// KeyFile has a private key as PEM, whose public key the nodes accept. KeyID is its name there, or empty.
	KeyFile, KeyID string
	// These are what the nodes have as --jwt-issuer, --jwt-audience and --jwt-principal-prefix.
	Name, Audience, PrincipalPrefix string
}

// tokenLife is that of the tokens in the manual's messenger.
const tokenLife = 15 * time.Minute

// signer returns a new token of a user.
type signer func(user string) (string, error)

func (i Issuer) signer() (signer, error) {
	if i.KeyFile == "" {
		return func(string) (string, error) { return "", nil }, nil
	}
	text, err := textfile.Read(i.KeyFile)
	if err != nil {
		return nil, fmt.Errorf("--signing-key: %w", err)
	}
	key, method, err := parseKey(text)
	if err != nil {
		return nil, fmt.Errorf("--signing-key: %s %w", i.KeyFile, err)
	}
	return func(user string) (string, error) {
		now := time.Now()
		token := jwt.NewWithClaims(method, jwt.MapClaims{
			"iss": i.Name, "aud": i.Audience, "sub": strings.TrimPrefix(user, i.PrincipalPrefix), "sid": deviceName,
			"iat": now.Unix(), "exp": now.Add(tokenLife).Unix(),
		})
		if i.KeyID != "" {
			token.Header["kid"] = i.KeyID
		}
		return token.SignedString(key)
	}, nil
}

func parseKey(text []byte) (key any, _ jwt.SigningMethod, _ error) {
	if key, err := jwt.ParseEdPrivateKeyFromPEM(text); err == nil {
		return key, jwt.SigningMethodEdDSA, nil
	}
	if key, err := jwt.ParseRSAPrivateKeyFromPEM(text); err == nil {
		return key, jwt.SigningMethodRS256, nil
	}
	if key, err := jwt.ParseECPrivateKeyFromPEM(text); err == nil && key.Params().BitSize == 256 {
		return key, jwt.SigningMethodES256, nil
	}
	return nil, nil, errors.New("has no private key of Ed25519, P-256 or RSA as PEM")
}

// writeKeys writes a new pair of keys as PEM.
func writeKeys(privateFile, publicFile string) error {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return err
	}
	privateBytes, privateErr := x509.MarshalPKCS8PrivateKey(private)
	publicBytes, publicErr := x509.MarshalPKIXPublicKey(public)
	return errors.Join(privateErr, publicErr,
		os.WriteFile(privateFile, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: privateBytes}), 0o600),
		os.WriteFile(publicFile, pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: publicBytes}), 0o600))
}
