// Package chat is the page and the backend of the chat that `tidemark dev --chat` serves.
//
// The backend only decides who is in which conversation. Messages, receipts and presence pass between the page and the
// gateways. It believes whatever a caller says, so it must listen on loopback only.
package chat

import (
	"context"
	"embed"
	"encoding/json"
	"errors"
	"io/fs"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
)

// page has the bundle chat.js, which `make fix-chat` builds from src.
//
//go:embed page
var page embed.FS

const (
	maxRequestBytes = 16 << 10
	// requestTimeout outlasts the election of a leader.
	requestTimeout = 15 * time.Second
)

// Backend is an [http.Handler] for the page and its API.
type Backend struct {
	cluster *client.Client
	handler http.Handler
	// policy lets the page load only its own files, and connect only to the gateways and the search server.
	policy string
	// openGroups are those that everybody joins at sign-in.
	openGroups []tidemark.TimelineID
	// joining keeps one change of the members from overwriting another.
	joining sync.Mutex
}

// New gives a cluster its first conversations, unless it has them, and returns the backend. gateways are URLs such as
// ws://127.0.0.1:7405, and must allow the origin of the page. So must the search server at searchURL, which may be
// empty.
func New(ctx context.Context, cluster *client.Client, gateways []string, searchURL string) (*Backend, error) {
	b := &Backend{
		cluster: cluster,
		policy: "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; base-uri 'none'; " +
			"form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; " +
			strings.TrimSpace("connect-src 'self' "+strings.Join(gateways, " ")+" "+searchURL),
	}
	files, err := fs.Sub(page, "page")
	if err != nil {
		return nil, err
	}
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(files))
	mux.HandleFunc("GET /api/gateways", func(w http.ResponseWriter, _ *http.Request) { reply(w, gateways) })
	mux.HandleFunc("GET /api/search-server", func(w http.ResponseWriter, _ *http.Request) { reply(w, searchURL) })
	mux.Handle("POST /api/sign-in", call(b.signIn))
	mux.Handle("POST /api/conversations", call(func(ctx context.Context, r request) (any, error) {
		return b.create(ctx, newAbout(r.Title, r.Members))
	}))
	mux.Handle("POST /api/members", call(func(ctx context.Context, r request) (any, error) {
		return r.Conversation, b.join(ctx, r.Conversation, r.Members...)
	}))
	b.handler = http.NewCrossOriginProtection().Handler(mux)
	return b, b.plantAll(ctx)
}

func (b *Backend) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	// Any site can make its own name resolve to loopback.
	if host, _, _ := net.SplitHostPort(r.Host); host != "127.0.0.1" && host != "localhost" {
		http.Error(w, "call the chat as 127.0.0.1 or localhost", http.StatusForbidden)
		return
	}
	w.Header().Set("Content-Security-Policy", b.policy)
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-cache")
	b.handler.ServeHTTP(w, r)
}

// signIn is where a real backend checks a password, and issues a token.
func (b *Backend) signIn(ctx context.Context, r request) (any, error) {
	for _, group := range b.openGroups {
		if err := b.join(ctx, group, r.User); err != nil {
			return nil, err
		}
	}
	return r.User, nil
}

// request is the body of any call.
type request struct {
	about
	User         string              `json:"user"`
	Conversation tidemark.TimelineID `json:"conversation"`
}

// call serves a function as JSON. An error is plain text, which the page shows.
func call(do func(context.Context, request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var body request
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxRequestBytes)).Decode(&body); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
		defer cancel()
		switch result, err := do(ctx, body); {
		case errors.Is(err, tidemark.ErrInvalid):
			http.Error(w, err.Error(), http.StatusBadRequest)
		case errors.Is(err, tidemark.ErrTimelineNotFound):
			http.Error(w, err.Error(), http.StatusNotFound)
		case err != nil:
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		default:
			reply(w, result)
		}
	}
}

func reply(w http.ResponseWriter, result any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(result) // the caller has gone
}
