package web

import (
	"context"
	"encoding/base64"
	"encoding/binary"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

func TestHeadIsGetWithoutABody(t *testing.T) {
	t.Parallel()
	s := alone(t)
	s.append("a", "1")
	for _, path := range []string{"/v1/timelines", "/v1/timelines/a/messages", openAPIPage, errorsPage} {
		get, head := s.do("GET "+path, ""), s.do("HEAD "+path, "").want(http.StatusOK, nil)
		if head.body != "" || head.ContentLength != get.ContentLength ||
			head.Header.Get("ETag") != get.Header.Get("ETag") {
			t.Errorf("%s: got %v, want %v", path, head.Header, get.Header)
		}
	}
	if a := s.do("HEAD /v1/timelines/a/events", "").want(200, nil); a.Header.Get("Content-Type") != EventsType {
		t.Errorf("got %v", a.Header)
	}
	s.do("HEAD /v1/timelines/a/events?after_seq_id=2", "").want(http.StatusConflict, nil)
	s.do("HEAD /v1/timelines/b/messages", "").want(http.StatusNotFound, nil)
}

func TestAWrongMethodNamesTheRightOnes(t *testing.T) {
	t.Parallel()
	s := serve(t, Options{Others: map[string]func(http.ResponseWriter, *http.Request, []byte) error{
		ChangesRoute: Changes(nil),
	}})
	for line, want := range map[string]string{
		"GET /v1/changes": "POST", "HEAD /v1/sync": "POST", "POST " + openAPIPage: "GET, HEAD",
		"PUT /v1/timelines/a/messages": "POST, GET, HEAD",
	} {
		if a := s.do(line, ""); a.StatusCode != http.StatusMethodNotAllowed || a.Header.Get("Allow") != want {
			t.Errorf("%s: got %s and %q, want %q", line, a.Status, a.Header.Get("Allow"), want)
		}
	}
}

func TestThePasswordOfAProxyDoesNotHideTheCookie(t *testing.T) {
	t.Parallel()
	s := serve(t, Options{Authenticate: func(_ *http.Request, authorization string) (context.Context, error) {
		return nil, tidemark.Invalid("seen", "%s", authorization)
	}})
	for _, c := range []struct{ line, header, want string }{
		{"GET /v1/timelines", "Basic eDp5", "Bearer cookie"},
		{"GET /v1/timelines", "Negotiate eDp5", "Bearer cookie"},
		{"GET /v1/timelines", "bearer header", "bearer header"},
		{"POST /v1/sync", "Basic eDp5", "Basic eDp5"},
	} {
		a := s.do(c.line, "", "Authorization: "+c.header, "Cookie: "+tokenCookie+"=cookie")
		if got := a.problem(400, "INVALID_ARGUMENT").GetDetail(); got != "seen "+c.want {
			t.Errorf("%s with %s: got %q, want %q", c.line, c.header, got, c.want)
		}
	}
}

func TestGRPCWebAsText(t *testing.T) {
	t.Parallel()
	s := alone(t)
	s.append("abc", "1")
	const line, asWebText = "POST " + pb.TimelineService_GetTimeline_FullMethodName, "application/grpc-web-text"
	encode := base64.StdEncoding.EncodeToString
	header, request := []byte("\x00\x00\x00\x00\x05"), []byte("\x0a\x03abc")
	for _, body := range []string{encode(append(header, request...)), encode(header) + encode(request)} {
		a := s.do(line, body, "Content-Type: "+asWebText).want(http.StatusOK, nil)
		frames, err := base64.StdEncoding.DecodeString(a.body)
		if err != nil || len(frames) < 5 || !strings.HasPrefix(a.Header.Get("Content-Type"), asWebText) {
			t.Fatalf("got %q with %v: %v", a.body, a.Header, err)
		}
		end, reply := 5+binary.BigEndian.Uint32(frames[1:]), &pb.GetTimelineResponse{}
		if proto.Unmarshal(frames[5:end], reply) != nil || reply.GetTimeline().GetLastSeqId() != 1 ||
			!strings.Contains(string(frames[end:]), "grpc-status: 0") {
			t.Errorf("got %q", frames)
		}
	}
	for body, code := range map[string]string{"not base64!": "3", encode(header) + encode([]byte("\x0a\x03xyz")): "5"} {
		a := s.do(line, body, "Content-Type: "+asWebText+"+proto").want(http.StatusOK, nil)
		trailers, _ := base64.StdEncoding.DecodeString(a.body)
		if a.Header.Get("Grpc-Status") != code && !strings.Contains(string(trailers), "grpc-status: "+code) {
			t.Errorf("%q: got %v and %q, want the code %s", body, a.Header, trailers, code)
		}
	}
}

func TestErrorsOfJSONAreShortAndNameBase64(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("é", 1<<20)
	for _, payload := range []string{`"hello, world"`, `"` + long + `"`, `17`} {
		err := FromJSON([]byte(`{"payload": `+payload+`}`), &pb.AppendRequest{})
		if err == nil || !strings.Contains(err.Error(), "base64") || len(err.Error()) > 400 {
			t.Errorf("%.20s: got %.500v", payload, err)
		}
	}
}

// behindProxy returns the site as a proxy serves it below /tm. Like nginx, the proxy decodes and simplifies paths.
func (s *site) behindProxy(prefixHeader string) *site {
	proxy := httptest.NewServer(http.StripPrefix("/tm", &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL = &url.URL{
				Scheme: "http", Host: s.Listener.Addr().String(), Path: path.Clean(r.In.URL.Path),
				RawQuery: r.In.URL.RawQuery,
			}
			r.SetXForwarded()
			r.Out.Header.Set("X-Forwarded-Prefix", prefixHeader)
		},
	}))
	s.t.Cleanup(proxy.Close)
	return &site{Server: proxy, t: s.t}
}

// resolve returns the request for a reference in the answer, which must stay at the same host.
func (a answer) resolve(reference string) string {
	a.t.Helper()
	target, err := a.Request.URL.Parse(reference)
	if err != nil || target.Host != a.Request.URL.Host {
		a.t.Fatalf("%q leads to %v: %v", reference, target, err)
	}
	return "GET " + target.RequestURI()
}

func TestLinksHoldBehindAProxy(t *testing.T) {
	t.Parallel()
	for _, prefix := range []string{"", "/tm", "/tm/", "//evil.example"} {
		s := open(t, rpctest.Start(t, 1, rpctest.Options{}).Leader(), Options{}).behindProxy(prefix)
		for timeline, route := range map[string]string{
			"conv/1": "/tm/v1/timelines/conv%2F1/messages?", "sub//x": "/tm/v1/messages?timeline=sub%2F%2Fx&",
			"..": "/tm/v1/messages?timeline=..&",
		} {
			for _, id := range []string{"1", "2"} {
				a := s.do("POST "+route+"sender=a", id, asText, KeyHeader+": "+id).want(http.StatusCreated, nil)
				got := &pb.GetResponse{}
				s.do(a.resolve(a.Header.Get("Location")), "").want(http.StatusOK, got)
				if m := got.GetMessage(); m.GetTimeline() != timeline || m.GetMessageId() != id {
					t.Errorf("prefix %q, %s: got %v", prefix, timeline, m)
				}
			}
			first, page := s.do("GET "+route+"limit=1", "").want(http.StatusOK, nil), &pb.MessagePage{}
			next, _, _ := strings.Cut(strings.TrimPrefix(first.Header.Get("Link"), "<"), ">")
			if s.do(first.resolve(next), "").want(http.StatusOK, page); page.GetFirstSeqId() != 2 {
				t.Errorf("prefix %q, %s: got %v", prefix, timeline, page)
			}
		}
	}
}
