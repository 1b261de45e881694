package console

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"strings"
)

// Remote returns a handler for a port on loopback. It serves the page, and passes its calls on to the HTTP ports of
// nodes. trust verifies the nodes, and may be nil.
//
// It adds no credentials, not even a certificate that trust has: every user of this machine can reach the port.
func Remote(o Options, nodes []string, trust *tls.Config) (http.Handler, error) {
	if len(nodes) == 0 {
		return nil, errors.New("--nodes must be given")
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	if trust != nil {
		transport.TLSClientConfig = trust.Clone()
		transport.TLSClientConfig.Certificates, transport.TLSClientConfig.GetClientCertificate = nil, nil
	}
	mux, paths, addresses := http.NewServeMux(), make([]string, len(nodes)), make([]string, len(nodes))
	for i, node := range nodes {
		address, err := parseURL("--nodes", node)
		if err != nil {
			return nil, err
		}
		paths[i] = fmt.Sprint("/nodes/", i)
		addresses[i] = address.Host + strings.TrimSuffix(address.Path, "/")
		mux.Handle(paths[i]+"/", http.StripPrefix(paths[i], proxy(address, transport)))
	}
	mux.HandleFunc("GET /{$}", Redirect)
	return localOnly(http.NewCrossOriginProtection().Handler(mux)), mount(mux, o, paths, addresses)
}

// proxy passes on only what the page asks for, and no cookies: those of localhost belong to other programs.
func proxy(node *url.URL, transport http.RoundTripper) http.Handler {
	reverse := &httputil.ReverseProxy{
		Transport: transport,
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(node)
			if r.Out.ContentLength > 0 {
				// The transport reads once more after the last byte. If the answer has begun by then, the server has
				// closed the body, and the transport would take that error for a reason to cut the answer off.
				r.Out.Body = io.NopCloser(io.LimitReader(r.Out.Body, r.Out.ContentLength))
			}
			r.Out.Header = http.Header{}
			for _, name := range []string{"Authorization", "Content-Type", "Accept-Encoding"} {
				r.Out.Header[name] = r.In.Header[name]
			}
			if node.Scheme != "https" { // a node without TLS asks for no key, and others could read it on the way
				r.Out.Header.Del("Authorization")
			}
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			http.Error(w, fmt.Sprintf("%s does not answer: %v", node, err), http.StatusBadGateway)
		},
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// What a node answers must not run as a page of this origin.
		w.Header().Set("Content-Security-Policy", "sandbox; default-src 'none'")
		if path := r.URL.Path; path == "/metrics" || path == "/v1/changes" || strings.HasPrefix(path, "/tidemark.v1.") {
			reverse.ServeHTTP(w, r)
		} else {
			http.NotFound(w, r)
		}
	})
}

// localOnly refuses host names, because any site can make its own name resolve to 127.0.0.1.
func localOnly(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host, _, err := net.SplitHostPort(r.Host)
		if err != nil {
			host = strings.Trim(r.Host, "[]")
		}
		if _, err := netip.ParseAddr(host); err != nil && host != "localhost" {
			http.Error(w, "call the console by its IP address or as localhost", http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}
