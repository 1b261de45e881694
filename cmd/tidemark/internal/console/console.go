// Package console serves the page that shows a cluster to its operators. docs/operate/console.md describes it.
//
// The page is static. It calls the HTTP API with the credentials of whoever has opened it, so this package decides
// nothing about who may do what. page/console.js is built from src by `make fix-console`.
package console

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"time"

	"tidemark/docs"
)

// Path is where the page is served.
const Path = "/console/"

//go:embed page
var files embed.FS

// Options name the other servers that the page may call, or link to. All are optional.
type Options struct {
	// SearchURLs are the HTTP ports of search servers whose prefixes do not overlap. The page sends each of them the
	// caller's key or token.
	SearchURLs []string `json:"search_urls"`
	// TraceURL is the template of a link to the traces of a message. The page replaces {log_index}, and {from} and
	// {to} by milliseconds since 1970.
	TraceURL string `json:"trace_url"`
	// Issuer and ClientID turn on signing in by OpenID Connect.
	Issuer   string `json:"oidc_issuer"`
	ClientID string `json:"oidc_client_id"`
	SignIn
}

// policy returns the Content-Security-Policy. With Trusted Types and no policy for them, the browser refuses to
// take any text for HTML.
func (o Options) policy() (string, error) {
	if (o.Issuer == "") != (o.ClientID == "") {
		return "", errors.New("--oidc-issuer and --oidc-client-id must be given together")
	}
	if err := o.SignIn.validate(o.Issuer); err != nil {
		return "", err
	}
	connect, others := "'self'", [][2]string{{"--oidc-issuer", o.Issuer}}
	for _, search := range o.SearchURLs {
		others = append(others, [2]string{"--search-url", search})
	}
	for _, origin := range o.Origins {
		others = append(others, [2]string{"--oidc-origins", origin})
	}
	for _, other := range others {
		if other[1] == "" {
			continue
		}
		address, err := parseURL(other[0], other[1])
		if err != nil {
			return "", err
		}
		connect += " " + address.Scheme + "://" + address.Host
	}
	return "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src " + connect +
		"; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'" +
		"; trusted-types 'none'", nil
}

// plainHost has nothing that means something in a Content-Security-Policy.
var plainHost = regexp.MustCompile(`^[\w.:\[\]-]+$`)

func parseURL(flag, text string) (*url.URL, error) {
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || !plainHost.MatchString(u.Host) || u.User != nil ||
		strings.ContainsAny(text, "?#") {
		return nil, fmt.Errorf("%s must be http://HOST[:PORT][/PATH], or the same with https", flag)
	}
	return u, nil
}

// checkTraceURL refuses a link that could run a script, or show a password to whoever loads the page's settings.
func checkTraceURL(template string) error {
	origin := template[:strings.IndexAny(template+"?", "?#")]
	if _, err := parseURL("--trace-url", origin); template != "" &&
		(err != nil || !strings.Contains(template, "{log_index}")) {
		return errors.New("--trace-url must begin with http://HOST or https://HOST, and contain {log_index}")
	}
	return nil
}

// Mount serves the page at Path, for a node that serves the API and its metrics on the same port. The error
// names the flag of an option that is not valid.
func Mount(mux *http.ServeMux, o Options) error { return mount(mux, o, []string{""}, nil) }

// mount tells the page the path below which it reaches each node. addresses has those of the nodes, and is nil if the
// node itself serves the page.
func mount(mux *http.ServeMux, o Options, nodes, addresses []string) error {
	policy, err := o.policy()
	if err = errors.Join(err, checkTraceURL(o.TraceURL)); err != nil {
		return err
	}
	settings, err := json.Marshal(struct {
		Options
		Nodes     []string `json:"nodes"`
		Addresses []string `json:"node_addresses,omitempty"`
	}{o, nodes, addresses})
	if err != nil {
		return err
	}
	mux.Handle("GET "+Path+"settings.json", file("settings.json", settings, policy))
	mux.Handle("GET "+Path+"runbooks.md", file("runbooks.md", []byte(docs.Runbooks), policy))
	mux.HandleFunc("GET "+strings.TrimSuffix(Path, "/"), Redirect)
	entries, err := fs.ReadDir(files, "page")
	if err != nil {
		return err
	}
	for _, entry := range entries {
		content, err := files.ReadFile("page/" + entry.Name())
		if err != nil {
			return err
		}
		mux.Handle("GET "+Path+strings.Replace(entry.Name(), "index.html", "{$}", 1),
			file(entry.Name(), content, policy))
	}
	return nil
}

// Redirect leads from "/" or "/console" to the page. The location is relative, unlike that of http.Redirect, so it
// holds below the path of a proxy too.
func Redirect(w http.ResponseWriter, r *http.Request) {
	to := url.URL{Path: strings.TrimPrefix(Path, "/"), RawQuery: r.URL.RawQuery}
	w.Header().Set("Location", to.String())
	w.WriteHeader(http.StatusTemporaryRedirect)
}

// file lets a browser keep the content, but has it ask each time: an upgrade changes it under the same name. It
// compresses the script, which is most of what a new tab loads.
func file(name string, content []byte, policy string) http.Handler {
	tag := fmt.Sprintf(`W/"%x"`, sha256.Sum256(content)) // weak, since both encodings have it
	compressed := sync.OnceValue(func() []byte {
		var buffer bytes.Buffer
		w := gzip.NewWriter(&buffer)
		_, _ = w.Write(content) // a buffer takes everything
		_ = w.Close()
		return buffer.Bytes()
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Security-Policy", policy)
		header.Set("X-Content-Type-Options", "nosniff")
		header.Set("Referrer-Policy", "no-referrer")
		header.Set("Cache-Control", "no-cache")
		header.Set("ETag", tag)
		header.Set("Vary", "Accept-Encoding")
		body := content
		if strings.HasSuffix(name, ".js") && strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
			header.Set("Content-Encoding", "gzip")
			body = compressed()
		}
		http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(body))
	})
}
