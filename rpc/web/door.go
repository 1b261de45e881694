// Package web is the HTTP door: every unary call as Connect and gRPC-Web, a few routes that are easy to type,
// and Server-Sent Events. docs/reference/http.md describes it.
//
// It only translates. Each request becomes a call of the gRPC API, which validates, authorizes and admits it.
// The door itself bounds what it reads, and keeps other sites' pages out.
package web

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/docs"
	"tidemark/internal/api/problem"
	"tidemark/internal/overload"
	"tidemark/internal/overload/retryafter"
)

// Options are what a Door is made of. API is required.
type Options struct {
	// API does the calls.
	API grpc.ClientConnInterface
	// Authenticate returns the context for the calls of a request, given the value of its Authorization header.
	// It runs before the body is read. Nil lets every request through to API.
	Authenticate func(r *http.Request, authorization string) (context.Context, error)
	// Origins are those of other sites whose pages may call, such as https://chat.example.com.
	Origins []string
	// LocalOnly refuses requests that name the host by other than an IP address or localhost. Set it if only
	// loopback protects the API: any site can make its own name resolve to 127.0.0.1 (DNS rebinding).
	LocalOnly bool
	// Budget returns the budget for bodies and answers. If it is nil or returns nil, the door uses one of its own.
	Budget func() *overload.Budget
	// Retries says when refused clients should come again; may be nil.
	Retries *retryafter.Scheduler
	// Logger hears of pages that were refused, because a browser does not tell them why; may be nil.
	Logger *slog.Logger

	// Events serves the event streams in place of a Tail of API; may be nil. It also gets the parameters of a
	// session. Others serves more routes, each by its method and path, as in "POST /v1/push". Both run after the
	// door's checks. They answer, or return an error for a problem without having written anything. Events also
	// gets HEAD requests, and must begin no stream for them. One of Others that streams closes the body of its request
	// when it is done with the bytes, which then no longer count as in flight.
	Events func(http.ResponseWriter, *http.Request, Subscriptions) error
	Others map[string]func(w http.ResponseWriter, r *http.Request, body []byte) error
}

const (
	// maxBodyBytes has room for the largest batch as JSON, whose payloads are in base64.
	maxBodyBytes = 2 * tidemark.MaxBatchBytes
	// tokenCookie signs a GET in. A browser's EventSource cannot send a header, and an address ends up in logs.
	tokenCookie = "tidemark_token"
	// HistoryHeader binds a call to the history of a position, as the gRPC metadata of that name does.
	HistoryHeader = "Tidemark-If-History-Of-Bin"
	// acceptHeader asks for withheld messages instead of an error, as the gRPC metadata of that name does.
	acceptHeader = "Tidemark-Accept"

	routePrefix   = "/v1/"
	connectPrefix = "/tidemark.v1."
	errorsPage    = problem.Page
	openAPIPage   = routePrefix + "openapi.json"
)

// Door is the http.Handler of the API.
type Door struct {
	options Options
	browser *browserGuard
	connect *connectHandler
	budget  *overload.Budget
	// streams counts the open event streams.
	streams atomic.Int64
}

// New returns a door. The error names an origin that is not valid.
func New(o Options) (*Door, error) {
	browser, err := newBrowserGuard(o.Origins, o.LocalOnly, o.Logger)
	if err != nil {
		return nil, err
	}
	d := &Door{options: o, browser: browser, budget: overload.NewBudget(overload.DefaultBudget, overload.Shares{})}
	d.connect = newConnectHandler(d)
	return d, nil
}

// Serves reports whether a request is for a door. Do not let an http.ServeMux decide that: it redirects a path with
// "//" or "..", which may be parts of a timeline's id, to another timeline.
func Serves(r *http.Request) bool {
	path := r.URL.Path
	return strings.HasPrefix(path, routePrefix) || strings.HasPrefix(path, connectPrefix) || path == errorsPage
}

// ServeHTTP implements http.Handler.
func (d *Door) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	account := d.openAccount(w)
	defer account.Close()
	d.browser.cors.ServeHTTP(meteredWriter{w, account}, r, func(w http.ResponseWriter, r *http.Request) {
		if binary := asBinaryGRPCWeb(r); binary != nil {
			text := &textWriter{ResponseWriter: w}
			defer text.finish()
			w = text
			r = binary
		}
		switch err := d.serve(w, r, account); {
		case err == nil:
		case strings.HasPrefix(r.URL.Path, connectPrefix):
			d.connect.refuse(w, r, err)
		default:
			d.refuse(w, r, err)
		}
	})
}

// serve answers a request, or returns why not without having written anything.
func (d *Door) serve(w http.ResponseWriter, r *http.Request, account *overload.Account) error {
	if err := PortFull(r); err != nil && !d.beginsSession(r) { // a session says so in its own protocol
		return err
	}
	if err := d.browser.check(r, d.beginsSession(r)); err != nil {
		return err
	}
	switch methodOf(r) + " " + r.URL.Path {
	case "GET " + errorsPage:
		write(w, http.StatusOK, "text/plain; charset=utf-8", []byte(docs.Errors))
		return nil
	case "GET " + openAPIPage:
		write(w, http.StatusOK, jsonType, []byte(docs.OpenAPI))
		return nil
	}
	ctx, err := d.callContext(r)
	if err != nil {
		return err
	}
	metered := &meteredReader{from: r.Body, account: account}
	body, err := readBody(r, metered)
	if _, isText := w.(*textWriter); isText && err == nil {
		body, err = decodeText(body)
		r.ContentLength = int64(len(body))
	}
	if err != nil {
		return err
	}
	account.Set(overload.Unread, 0)
	account.Set(overload.Working, copies*metered.own)
	r = r.WithContext(overload.WithAccount(ctx, account))
	if other := d.options.Others[r.Method+" "+r.URL.Path]; other != nil {
		r.Body = metered
		return other(w, r, body)
	}
	if !strings.HasPrefix(r.URL.Path, connectPrefix) {
		return d.route(w, r, body)
	}
	return d.connect.serve(w, r, body)
}

// PortFull returns the refusal of a request whose connection is beyond the limit of its port, or nil.
func PortFull(r *http.Request) error {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	if full := overload.RefusalAt(local); full != nil {
		return fmt.Errorf("%w: %v", tidemark.ErrOverloaded, full)
	}
	return nil
}

// methodOf returns GET for HEAD. The HTTP server leaves the body of such an answer out.
func methodOf(r *http.Request) string {
	if r.Method == http.MethodHead {
		return http.MethodGet
	}
	return r.Method
}

// authorizationOf returns the credentials of a request. A GET may have them in a cookie, which counts unless the
// header has a token: a proxy may ask for a password of its own, and a browser then sends that with each request.
func authorizationOf(r *http.Request) string {
	// A header that is given twice becomes one that is not valid.
	header := strings.Join(r.Header.Values("Authorization"), ",")
	scheme, _, _ := strings.Cut(header, " ")
	cookie, err := r.Cookie(tokenCookie)
	if err != nil || methodOf(r) != http.MethodGet || strings.EqualFold(scheme, "Bearer") {
		return header
	}
	return "Bearer " + cookie.Value
}

// beginsSession reports whether a GET has an effect, or an answer that CORS does not guard.
func (d *Door) beginsSession(r *http.Request) bool {
	return r.Header.Get("Upgrade") != "" || d.options.Events != nil && strings.HasSuffix(r.URL.Path, "/events")
}

// callContext authenticates a request, and turns its headers into metadata. It passes on only those that it names,
// so no client can pose as a node.
func (d *Door) callContext(r *http.Request) (ctx context.Context, err error) {
	ctx = r.Context()
	if d.options.Authenticate != nil {
		if ctx, err = d.options.Authenticate(r, authorizationOf(r)); err != nil {
			return nil, err
		}
	}
	for _, name := range []string{"Traceparent", "Tracestate", acceptHeader, HistoryHeader} {
		for _, value := range r.Header[name] {
			if name == HistoryHeader {
				position, err := parseBytes(name, value)
				if err != nil {
					return nil, err
				}
				value = string(position)
			} else if strings.ContainsFunc(value, func(r rune) bool { return r < ' ' || r > '~' }) {
				continue // gRPC would not send it, and a broken trace context fails no call
			}
			ctx = metadata.AppendToOutgoingContext(ctx, name, value)
		}
	}
	return ctx, nil
}

// parseBytes reads base64 of either alphabet, with or without padding. A space is a "+" that was not escaped.
func parseBytes(name, text string) ([]byte, error) {
	standard := strings.NewReplacer("-", "+", " ", "+", "_", "/").Replace(strings.TrimRight(text, "="))
	decoded, err := base64.RawStdEncoding.DecodeString(standard)
	if err != nil {
		return nil, tidemark.Invalid(name, "must be base64")
	}
	return decoded, nil
}

var errBodyTooLarge = withStatus{
	http.StatusRequestEntityTooLarge, tidemark.Invalid("body", "must be at most %d bytes", maxBodyBytes),
}

func readBody(r *http.Request, from io.Reader) ([]byte, error) {
	switch encoding := r.Header.Get("Content-Encoding"); {
	case r.ContentLength == 0:
		return nil, nil
	case r.Method != http.MethodPost: // that of an event stream would stay counted
		return nil, tidemark.Invalid("body", "must be empty unless the method is POST")
	case r.ContentLength > maxBodyBytes:
		return nil, errBodyTooLarge
	case encoding != "" && encoding != "identity":
		return nil, withStatus{
			http.StatusUnsupportedMediaType, tidemark.Invalid("Content-Encoding", "must not be given"),
		}
	}
	return io.ReadAll(from)
}

// meteredReader counts bytes when they arrive. If it went by Content-Length, a few clients that announce much and
// send nothing would take all the room.
type meteredReader struct {
	from    io.Reader
	account *overload.Account
	own     int64
}

func (m *meteredReader) Read(p []byte) (int, error) {
	n, err := m.from.Read(p)
	m.own += int64(n)
	switch {
	case m.own > maxBodyBytes:
		return n, errBodyTooLarge
	case !m.account.Take(overload.Unread, copies*int64(n)):
		return n, fmt.Errorf("%w: the body has no room in the memory for calls", tidemark.ErrOverloaded)
	case err != nil && err != io.EOF:
		return n, withStatus{http.StatusRequestTimeout, tidemark.Invalid("body", "did not arrive whole and in time")}
	}
	return n, err
}

// Close stops counting what was read. The HTTP server closes the body itself.
func (m *meteredReader) Close() error {
	m.account.Set(overload.Working, 0)
	return nil
}
