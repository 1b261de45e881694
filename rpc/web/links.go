package web

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// prefixHeader is the path below which a proxy serves the API, such as /tidemark.
const prefixHeader = "X-Forwarded-Prefix"

// validPrefix keeps a header from turning a link into one to another host, or from ending it.
var validPrefix = regexp.MustCompile(`^(/[A-Za-z0-9._~%+@:=-]+)*/?$`)

// proxyHeaders show that a request has passed a proxy.
var proxyHeaders = []string{"Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-Ip"}

// timelinePath returns the path below which a timeline is.
func timelinePath(id string) string {
	return "/v1/timelines/" + url.PathEscape(id)
}

// linkTo returns the reference to a route of a timeline, such as "messages", for the answer to r. It may change query.
//
// The reference is an absolute path if the client's view of the paths is known. Behind a proxy that does not name its
// prefix, it is relative to the request, which holds below any prefix.
func linkTo(r *http.Request, timeline, route string, query url.Values) string {
	target := timelinePath(timeline) + "/" + route
	if query.Has("timeline") || !survivesProxies(timeline) {
		query.Set("timeline", timeline)
		target = routePrefix + route
	}
	target += "?" + query.Encode()
	if prefix := r.Header.Get(prefixHeader); prefix != "" && validPrefix.MatchString(prefix) {
		return strings.TrimSuffix(prefix, "/") + target
	}
	if !isProxied(r) {
		return target
	}
	if !strings.HasPrefix(r.URL.Path, "/v1/timelines/") { // the request's path is directly below /v1/
		return strings.TrimPrefix(target, routePrefix)
	}
	// The client's path has the timeline in it. A proxy may have decoded its slashes, so its depth is not known.
	query.Del("timeline")
	return route + "?" + query.Encode()
}

// survivesProxies reports whether an id stays the same in a path that is decoded and simplified.
func survivesProxies(id string) bool {
	return !slices.ContainsFunc(strings.Split(id, "/"), func(part string) bool {
		return part == "" || part == "." || part == ".."
	})
}

// isProxied reports whether a request shows signs of a proxy. By default nginx adds no header, but speaks HTTP/1.0.
func isProxied(r *http.Request) bool {
	return !r.ProtoAtLeast(1, 1) ||
		slices.ContainsFunc(proxyHeaders, func(name string) bool { return r.Header.Get(name) != "" })
}
