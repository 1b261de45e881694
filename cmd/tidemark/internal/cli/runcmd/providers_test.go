package runcmd

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha1"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/spf13/pflag"

	"tidemark"
	"tidemark/cmd/tidemark/internal/console"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/internal/auth/access"
	"tidemark/internal/auth/authn"
	"tidemark/testbed/must"
)

type jsonObject = map[string]any

// provider is a mock of an identity provider. Paths are below the mock's address.
type provider struct {
	issuerPath, keysPath string
	method               jwt.SigningMethod
	// publish returns the document at keysPath.
	publish func(crypto.Signer) any
	// claims are those of a user's token, without the issuer and the times.
	claims    jsonObject
	principal string
	// accepted and refused have the claims in which other tokens with the same signing key differ.
	accepted, refused map[string]jsonObject
}

const (
	chatAPI = "https://chat.example.com"
	userID  = "6f1c0b0e-58a1-4c53-9d5e-0c9f4d2a7b11"
)

var providers = map[string]provider{
	"Auth0": {
		issuerPath: "/", keysPath: "/.well-known/jwks.json", method: jwt.SigningMethodRS256,
		publish: func(key crypto.Signer) any {
			der := certificateOf(key)
			// Older keys have the base64 of the thumbprint's hexadecimal form.
			thumbprint := base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, "%X", sha1.Sum(der)))
			return keySetOf(key, jsonObject{"alg": "RS256", "use": "sig", "x5c": [][]byte{der}, "x5t": thumbprint})
		},
		claims: jsonObject{
			"sub": "auth0|42", "aud": []string{chatAPI, "https://example.eu.auth0.com/userinfo"}, "azp": "APP_ID",
		},
		principal: "user:auth0|42",
		refused:   map[string]jsonObject{"an ID token": {"aud": "APP_ID"}},
	},
	"Cognito": {
		issuerPath: "/eu-west-1_EXAMPLE", keysPath: "/eu-west-1_EXAMPLE/.well-known/jwks.json",
		method: jwt.SigningMethodRS256, publish: withFields(jsonObject{"alg": "RS256", "use": "sig"}),
		claims:    jsonObject{"sub": userID, "client_id": "APP_ID", "token_use": "access", "scope": "openid email"},
		principal: "user:" + userID,
		accepted:  map[string]jsonObject{"of the console": {"client_id": "CONSOLE_ID"}},
		refused: map[string]jsonObject{
			"an ID token":    {"token_use": "id", "aud": "APP_ID", "client_id": nil},
			"of another app": {"client_id": "OTHER_ID"},
		},
	},
	"Entra ID": {
		issuerPath: "/TENANT_ID/v2.0", keysPath: "/TENANT_ID/discovery/v2.0/keys", method: jwt.SigningMethodRS256,
		publish: func(key crypto.Signer) any { // its keys name no algorithm
			return keySetOf(key, jsonObject{"use": "sig", "x5c": [][]byte{certificateOf(key)}, "issuer": "any"})
		},
		claims: jsonObject{
			"sub": "_" + strings.Repeat("x", 42), "oid": userID, "aud": "API_ID", "scp": "files chat", "ver": "2.0",
		},
		principal: "user:" + userID,
		accepted:  map[string]jsonObject{"with 200 groups": {"groups": slices.Repeat([]string{userID}, 200)}},
		refused: map[string]jsonObject{
			"for Graph":         {"aud": "00000003-0000-0000-c000-000000000000"},
			"of an application": {"scp": nil, "roles": []string{"chat"}},
			"of another tenant": {"iss": "https://login.microsoftonline.com/OTHER_ID/v2.0"},
		},
	},
	"Firebase": {
		issuerPath: "/PROJECT_ID", keysPath: "/robot/v1/metadata/x509/securetoken@system.gserviceaccount.com",
		method: jwt.SigningMethodRS256,
		publish: func(key crypto.Signer) any {
			block := &pem.Block{Type: "CERTIFICATE", Bytes: certificateOf(key)}
			return jsonObject{"k": string(pem.EncodeToMemory(block))}
		},
		claims: jsonObject{
			"sub": "Zx81", "aud": "PROJECT_ID", "firebase": jsonObject{"sign_in_provider": "password"},
		},
		principal: "user:Zx81",
		refused: map[string]jsonObject{
			"of an anonymous user": {"firebase": jsonObject{"sign_in_provider": "anonymous"}},
			"of another project":   {"aud": "OTHER_ID"},
		},
	},
	"Keycloak": {
		issuerPath: "/realms/chat", keysPath: "/realms/chat/protocol/openid-connect/certs",
		method: jwt.SigningMethodRS256,
		publish: func(key crypto.Signer) any {
			return keySetOf(key, jsonObject{"kid": "other", "alg": "RSA-OAEP", "use": "enc"},
				jsonObject{"alg": "RS256", "use": "sig"})
		},
		claims:    jsonObject{"sub": "f:1:bob", "aud": "account", "azp": "APP_ID", "typ": "Bearer"},
		principal: "user:f:1:bob",
		accepted:  map[string]jsonObject{"of the console": {"azp": "CONSOLE_ID"}},
		refused: map[string]jsonObject{
			"an ID token": {"typ": "ID", "aud": "APP_ID"}, "of another client": {"azp": "OTHER_ID"},
		},
	},
	"Logto": {
		issuerPath: "/oidc", keysPath: "/oidc/jwks",
		method: jwt.SigningMethodES384, publish: withFields(jsonObject{"alg": "ES384", "use": "sig"}),
		claims:    jsonObject{"sub": "k3x9q1", "aud": chatAPI, "client_id": "APP_ID", "scope": ""},
		principal: "user:k3x9q1",
		refused:   map[string]jsonObject{"an ID token": {"aud": "APP_ID"}},
	},
	"Supabase": {
		issuerPath: "/auth/v1", keysPath: "/auth/v1/.well-known/jwks.json", method: jwt.SigningMethodES256,
		publish:   withFields(jsonObject{"alg": "ES256", "key_ops": []string{"verify"}, "ext": true}),
		claims:    jsonObject{"sub": userID, "aud": "authenticated", "role": "authenticated", "is_anonymous": false},
		principal: "user:" + userID,
		refused:   map[string]jsonObject{"of an anonymous user": {"is_anonymous": true}},
	},
}

var rsaKey = sync.OnceValue(func() crypto.Signer { return must.Get(rsa.GenerateKey(rand.Reader, 2048)) })

func keyFor(method jwt.SigningMethod) crypto.Signer {
	switch method {
	case jwt.SigningMethodES256:
		return must.Get(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	case jwt.SigningMethodES384:
		return must.Get(ecdsa.GenerateKey(elliptic.P384(), rand.Reader))
	}
	return rsaKey()
}

func certificateOf(key crypto.Signer) []byte {
	template := &x509.Certificate{NotAfter: time.Now().Add(time.Hour)}
	return must.Get(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))
}

func withFields(fields jsonObject) func(crypto.Signer) any {
	return func(key crypto.Signer) any { return keySetOf(key, fields) }
}

// keySetOf returns a JWK set that has the key once for each set of further fields.
func keySetOf(key crypto.Signer, further ...jsonObject) any {
	encode := base64.RawURLEncoding.EncodeToString
	var keys []jsonObject
	for _, fields := range further {
		var jwk jsonObject
		switch public := key.Public().(type) {
		case *rsa.PublicKey:
			jwk = jsonObject{"kty": "RSA", "n": encode(public.N.Bytes()), "e": "AQAB"}
		case *ecdsa.PublicKey:
			point := must.Get(public.Bytes())[1:]
			half := len(point) / 2
			jwk = jsonObject{
				"kty": "EC", "crv": public.Params().Name, "x": encode(point[:half]), "y": encode(point[half:]),
			}
		}
		jwk["kid"] = "k"
		maps.Copy(jwk, fields)
		keys = append(keys, jwk)
	}
	return jsonObject{"keys": keys}
}

// start serves the provider's keys and discovery document, and returns its address.
func (p provider) start(t *testing.T, key crypto.Signer) string {
	mock := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch self := "http://" + r.Host; r.URL.Path {
		case p.keysPath:
			json.NewEncoder(w).Encode(p.publish(key))
		case strings.TrimSuffix(p.issuerPath, "/") + "/.well-known/openid-configuration":
			json.NewEncoder(w).Encode(jsonObject{"issuer": self + p.issuerPath, "jwks_uri": self + p.keysPath})
		default:
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(mock.Close)
	return mock.URL
}

// recipeOf parses the flags of a provider in docs/reference/identity-providers.md. The addresses that a node fetches
// lead to the mock.
func recipeOf(t *testing.T, name, mock string) authn.TokenOptions {
	page := string(must.Get(os.ReadFile("../../../../../docs/reference/identity-providers.md")))
	_, section, found := strings.Cut(page, "\n### "+name+"\n")
	if !found {
		t.Fatalf("docs/reference/identity-providers.md has no recipe for %s", name)
	}
	section, _, _ = strings.Cut(section, "\n#")
	line := strings.Join(regexp.MustCompile(`(?m)^--.*`).FindAllString(section, -1), " ")
	line = regexp.MustCompile(`(--jwt-(?:issuer|keys)) https://[^/\s]+`).ReplaceAllString(line, "$1 "+mock)
	cfg, flags := server.DefaultConfig(), pflag.NewFlagSet(name, pflag.ContinueOnError)
	registerTokens(flags, &cfg.Security.Tokens)
	registerConsole(flags, &cfg.Console)
	if err := flags.Parse(strings.Fields(strings.ReplaceAll(line, "'", ""))); err != nil || flags.NArg() > 0 {
		t.Fatalf("the flags %s: %v", line, err)
	}
	if err := console.Mount(http.NewServeMux(), cfg.Console); err != nil {
		t.Fatal(err)
	}
	tokens := cfg.Security.Tokens
	if !strings.HasPrefix(tokens.Issuer, mock) || tokens.Keys != "" && !strings.HasPrefix(tokens.Keys, mock) {
		t.Fatalf("the flags %s do not lead to the mock", line)
	}
	tokens.Logger = slog.New(slog.DiscardHandler)
	return tokens
}

func TestRecipesOfIdentityProviders(t *testing.T) {
	t.Parallel()
	for name, p := range providers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			key := keyFor(p.method)
			mock := p.start(t, key)
			verifier := must.Get(authn.NewVerifier(recipeOf(t, name, mock)))
			if err := verifier.Reload(t.Context()); err != nil || len(verifier.Warnings()) > 0 {
				t.Fatalf("the keys: %v %v", err, verifier.Warnings())
			}
			auth := authn.New(authn.Options{Rules: func() *access.Rules { return nil }, Tokens: verifier})
			signIn := func(changed jsonObject) (*authn.Caller, error) {
				now := time.Now().Unix()
				claims := jwt.MapClaims{"iss": mock + p.issuerPath, "iat": now, "exp": now + 3600}
				maps.Copy(claims, p.claims)
				maps.Copy(claims, changed)
				maps.DeleteFunc(claims, func(_ string, value any) bool { return value == nil })
				token := jwt.NewWithClaims(p.method, claims)
				token.Header["kid"] = "k"
				proof := authn.Proof{Authorization: "Bearer " + must.Get(token.SignedString(key))}
				return auth.Authenticate(&authn.Connection{}, proof)
			}
			accepted := map[string]jsonObject{"of a user": nil}
			maps.Copy(accepted, p.accepted)
			for what, changed := range accepted {
				if caller, err := signIn(changed); err != nil || caller.Name != p.principal {
					t.Errorf("a token %s: %+v, %v: %v", what, caller, err, auth.Refusals.Tallies())
				}
			}
			for what, changed := range p.refused {
				if _, err := signIn(changed); err != tidemark.ErrUnauthenticated {
					t.Errorf("the token %s: %v", what, err)
				}
			}
		})
	}
}
