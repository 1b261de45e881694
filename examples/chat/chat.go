// Package chat is the page and the backend of a messenger. `tidemark dev --chat --secure` serves it, and so does the
// command in the directory server. docs/start/messenger.md explains it.
//
// The backend issues tokens, and decides who is in which conversation. Messages, receipts and presence pass between
// the page and the gateways, where the cluster judges them by the grants of [Setup].
//
// Sign-in asks for no password: replace the function authenticate before others can reach the backend.
package chat

import (
	"context"
	"crypto/ed25519"
	"embed"
	"errors"
	"io/fs"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"tidemark"
	"tidemark/client"
)

// page has the bundle chat.js, which `make fix-chat` builds from src.
//
//go:embed page
var page embed.FS

// Config is what a backend is made of.
type Config struct {
	// Cluster signs in as [Service], which is no admin.
	Cluster *client.Client
	// Callers comes from [NewCallers]. It is nil for a cluster without certificates, which has no [UserPrefix] and
	// enforces nothing.
	Callers *client.Client
	// Key signs the tokens. The nodes need its public half.
	Key ed25519.PrivateKey
	// Gateways are URLs such as ws://127.0.0.1:7405, or paths of the page's own server. They must allow the origin of
	// the page. The page searches through them if they have a search server.
	Gateways []string
	// SearchURL is the search server that the page asks otherwise, or empty. It must allow the origin too.
	SearchURL string
	// Welcome are the groups that a user joins at its first sign-in.
	Welcome []tidemark.TimelineID
	// Presign returns a URL with which anybody can GET or PUT one object of a store for some minutes. Without it there
	// are no attachments.
	Presign func(ctx context.Context, method, object string) (*url.URL, error)
}

// Backend is an [http.Handler] for the page and its API. It keeps nothing in memory, so any number can run.
type Backend struct {
	config  Config
	cluster *client.Client
	// prefix turns a user's name into its principal.
	prefix  string
	handler http.Handler
}

// New gives a cluster without certificates its first conversations, unless it has them, and returns a backend whose
// tokens end with it. gateways and searchURL are those of [Config].
func New(ctx context.Context, cluster *client.Client, gateways []string, searchURL string) (*Backend, error) {
	welcome, err := Seed(ctx, cluster, "")
	if err != nil {
		return nil, err
	}
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, err
	}
	return Open(Config{Cluster: cluster, Key: key, Gateways: gateways, SearchURL: searchURL, Welcome: welcome})
}

// Open returns a backend. It does not call the cluster.
func Open(c Config) (*Backend, error) {
	if c.Cluster == nil || len(c.Key) != ed25519.PrivateKeySize {
		return nil, errors.New("the chat needs a cluster and a key")
	}
	files, err := fs.Sub(page, "page")
	if err != nil {
		return nil, err
	}
	b := &Backend{config: c, cluster: c.Cluster}
	if c.Callers != nil {
		b.prefix = UserPrefix
	}
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(files))
	mux.HandleFunc("GET /api/gateways", func(w http.ResponseWriter, _ *http.Request) { reply(w, c.Gateways) })
	mux.HandleFunc("GET /api/search-server", func(w http.ResponseWriter, _ *http.Request) { reply(w, c.SearchURL) })
	mux.Handle("POST /api/sign-in", call(b.signIn))
	mux.Handle("POST /api/token", call(b.renew))
	mux.Handle("POST /api/sign-out", b.signedIn(b.signOut))
	mux.Handle("POST /api/delete-account", b.signedIn(b.deleteAccount))
	mux.Handle("POST /api/conversations", b.signedIn(b.create))
	mux.Handle("POST /api/open-groups", b.signedIn(b.openGroups))
	mux.Handle("POST /api/join", b.signedIn(b.join))
	mux.Handle("POST /api/leave", b.signedIn(b.leave))
	mux.Handle("POST /api/members", b.signedIn(b.add))
	mux.Handle("POST /api/remove", b.signedIn(b.remove))
	mux.Handle("POST /api/rename", b.signedIn(b.rename))
	mux.Handle("POST /api/timer", b.signedIn(b.setTimer))
	mux.Handle("POST /api/permissions", b.signedIn(b.setPermissions))
	mux.Handle("POST /api/ask", b.signedIn(b.ask))
	mux.Handle("POST /api/push-key", b.signedIn(b.pushKey))
	mux.Handle("POST /api/subscription", call(b.subscribe))
	if c.Presign != nil {
		mux.Handle("POST /api/upload", b.signedIn(b.upload))
		mux.Handle("POST /api/download", b.signedIn(b.download))
	}
	b.handler = withPolicy(c, http.NewCrossOriginProtection().Handler(mux))
	return b, nil
}

func (b *Backend) ServeHTTP(w http.ResponseWriter, r *http.Request) { b.handler.ServeHTTP(w, r) }

// withPolicy lets the page load only its own files, and connect only to the gateways and the search server.
func withPolicy(c Config, next http.Handler) http.Handler {
	policy := "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; base-uri 'none'; " +
		"form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; connect-src 'self'"
	for _, address := range strings.Fields(strings.Join(c.Gateways, " ") + " " + c.SearchURL) {
		if u, err := url.Parse(address); err == nil && u.Host != "" {
			// A gateway serves WebSockets and Server-Sent Events at one address.
			for _, scheme := range slices.Compact([]string{strings.Replace(u.Scheme, "ws", "http", 1), u.Scheme}) {
				policy += " " + scheme + "://" + u.Host
			}
		}
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", policy)
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-cache")
		next.ServeHTTP(w, r)
	})
}
