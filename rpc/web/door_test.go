package web

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
	"connectrpc.com/connect/v2/connectproto"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"tidemark"
	"tidemark/internal/api/requests"
	"tidemark/internal/overload"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

func reasonOf(err error) string {
	if told, ok := errors.AsType[*connect.Error](err); ok {
		for _, detail := range told.Details() {
			decoded, _ := connectproto.UnmarshalErrorDetail(detail)
			if info, ok := decoded.(*errdetails.ErrorInfo); ok {
				return told.Code().String() + " " + info.GetReason()
			}
		}
	}
	return "no reason"
}

func TestEachProtocol(t *testing.T) { bubble.Run(t, testEachProtocol) }
func testEachProtocol(t *testing.T) {
	s := open(t, rpctest.Start(t, 3, rpctest.Options{}).Followers()[0], Options{})
	closed := serve(t, Options{Authenticate: func(*http.Request, string) (context.Context, error) {
		return nil, tidemark.ErrUnauthenticated
	}})
	for name, options := range map[string][]connecthttp.Option{
		"connect": nil, "json": {connecthttp.WithProtoJSON()}, "grpc-web": {connecthttp.WithGRPCWeb()},
	} {
		call := func(s *site, path string, request, reply any) error {
			client := connect.NewClient(connecthttp.NewTransport(s.Client(), s.URL, options...))
			return client.CallUnary(t.Context(), connect.Spec{Procedure: path}, request, reply)
		}
		const appends, reads = pb.TimelineService_Append_FullMethodName, pb.TimelineService_Read_FullMethodName
		request, page := &pb.AppendRequest{Timeline: name, MessageId: "m", Payload: []byte{0, 255}}, &pb.ReadResponse{}
		err := errors.Join(
			call(s, appends, request, &pb.AppendResponse{}), call(s, reads, &pb.ReadRequest{Timeline: name}, page))
		if err != nil || len(page.GetMessages()) != 1 || string(page.GetMessages()[0].GetPayload()) != "\x00\xff" {
			t.Errorf("%s: got %v, %v", name, page, err)
		}
		request.Payload = nil
		reply := &pb.AppendResponse{}
		if err := call(s, appends, request, reply); reasonOf(err) != "already_exists MESSAGE_ID_CONFLICT" {
			t.Errorf("%s: got %v with %s", name, err, reasonOf(err))
		}
		if err := call(closed, appends, request, reply); reasonOf(err) != "unauthenticated UNAUTHENTICATED" {
			t.Errorf("%s: a stranger gets %v with %s", name, err, reasonOf(err))
		}
	}
	for body, contentType := range map[string]string{
		`{"timeline": "a", "new": 1}`: asJSON, "": asJSON, "\x0a\x01a\xf8\x07\x01": "Content-Type: application/proto",
		"\x0a\x01\xff": "Content-Type: application/proto",
	} {
		a := s.do("POST "+pb.TimelineService_GetTimeline_FullMethodName, body, contentType).want(400, nil)
		if !strings.Contains(a.body, "INVALID_ARGUMENT") {
			t.Errorf("%q: got %s", body, a.body)
		}
	}
}

// recorder is an API that notes the metadata of its calls, and does nothing.
type recorder struct {
	grpc.ClientConnInterface
	calls chan metadata.MD
}

func (r recorder) Invoke(ctx context.Context, _ string, _, _ any, _ ...grpc.CallOption) error {
	given, _ := metadata.FromOutgoingContext(ctx)
	r.calls <- given
	return nil
}

func TestOnlyNamedHeadersReachTheAPI(t *testing.T) {
	bubble.Run(t, testOnlyNamedHeadersReachTheAPI)
}

func testOnlyNamedHeadersReachTheAPI(t *testing.T) {
	api := recorder{calls: make(chan metadata.MD, 1)}
	serve(t, Options{API: api}).do("POST /v1/acks", "{}", asJSON, "Tidemark-Forwarded: n1", "Tidemark-Caller-Bin: AA",
		"Authorization: Bearer x", "Traceparent: 00", "Tracestate: é", HistoryHeader+": YQ==").want(200, nil)
	if got := <-api.calls; len(got) != 2 || got["traceparent"][0] != "00" || got.Get(HistoryHeader)[0] != "a" {
		t.Errorf("the API got %v", got)
	}
}

func TestPagesOfOtherSites(t *testing.T) { bubble.Run(t, testPagesOfOtherSites) }
func testPagesOfOtherSites(t *testing.T) {
	api := recorder{calls: make(chan metadata.MD, 10)}
	s := serve(t, Options{API: api, Origins: []string{"https://app.example"}, LocalOnly: true})
	const post, allows = "POST /v1/timelines/a/messages", "Access-Control-Allow-Origin"
	for _, headers := range [][]string{
		{"Origin: https://evil.example"}, {"Origin: null"}, {"Origin: https://app.example.evil.example"},
		{"Origin: http://127.0.0.1:1", "Sec-Fetch-Site: same-site"},
		{"Host: evil.example", "Origin: http://evil.example", "Sec-Fetch-Site: same-origin"},
	} {
		a := s.do(post, "x", append(headers, asText, KeyHeader+": m")...)
		preflight := s.do("OPTIONS /v1/acks", "", append(headers, "Access-Control-Request-Method: POST")...)
		if a.problem(403, "PERMISSION_DENIED"); a.Header.Get(allows)+preflight.Header.Get(allows) != "" {
			t.Errorf("%q may read %v and %v", headers, a.Header, preflight.Header)
		}
	}
	s.do("GET /v1/timelines", "", "Host: evil.example:7402").problem(403, "PERMISSION_DENIED")
	if len(api.calls) > 0 {
		t.Errorf("%d calls were made", len(api.calls))
	}
	const app = "Origin: https://app.example"
	for _, a := range []answer{
		s.do(post, "x", app, "Sec-Fetch-Site: cross-site", "Host: localhost:1", asText, KeyHeader+": m").want(201, nil),
		s.do("OPTIONS /v1/acks", "", app, "Access-Control-Request-Method: POST",
			"Access-Control-Request-Headers: authorization,idempotency-key").want(http.StatusNoContent, nil),
	} {
		if a.Header.Get(allows) != "https://app.example" {
			t.Errorf("the allowed site gets %v", a.Header)
		}
	}
	for _, origin := range []string{"*", "https://*.example", "app.example", "https://app.example/", "https://App"} {
		if _, err := New(Options{Origins: []string{origin}}); err == nil {
			t.Errorf("%q is taken for an origin", origin)
		}
	}
}

// A browser sends a cookie without being asked, so it signs no write in.
func TestCookieSignsOnlyReadsIn(t *testing.T) { bubble.Run(t, testCookieSignsOnlyReadsIn) }
func testCookieSignsOnlyReadsIn(t *testing.T) {
	s := serve(t, Options{API: recorder{calls: make(chan metadata.MD, 10)},
		Authenticate: func(r *http.Request, authorization string) (context.Context, error) {
			if authorization != "Bearer good" {
				return nil, tidemark.ErrUnauthenticated
			}
			return r.Context(), nil
		}})
	const cookie, good = "Cookie: " + tokenCookie + "=good", "Authorization: Bearer good"
	s.do("GET /v1/timelines", "", cookie).want(http.StatusOK, nil)
	s.do("GET /v1/timelines", "", cookie, "Authorization: Bearer bad").problem(401, "UNAUTHENTICATED")
	s.do("GET /v1/timelines", "", good, good).problem(401, "UNAUTHENTICATED")
	if a := s.do("POST /v1/acks", "{}", asJSON, cookie).want(401, nil); a.Header.Get("WWW-Authenticate") != "Bearer" {
		t.Errorf("the headers are %v", a.Header)
	}
}

// Many empty items are refused before they are decoded, in either encoding and at either door.
func TestRequestsOfTooManyParts(t *testing.T) { bubble.Run(t, testRequestsOfTooManyParts) }
func testRequestsOfTooManyParts(t *testing.T) {
	node := rpctest.Start(t, 1, rpctest.Options{}).Leader()
	s, many := open(t, node, Options{}), requests.MaxRequestParts+1
	for contentType, body := range map[string]string{
		asJSON: `{"items": [` + strings.Repeat("{},", many) + "{}]}",

		"Content-Type: application/proto": strings.Repeat("\x0a\x00", many),
	} {
		a := s.do("POST "+pb.TimelineService_AppendBatch_FullMethodName, body, contentType).want(400, nil)
		if !strings.Contains(a.body, "messages in it") {
			t.Errorf("%s: got %s", contentType, a.body)
		}
	}
	nested := &pb.SyncRequest{Have: []*pb.SyncPosition{{Digests: slices.Repeat([]*pb.VerifyPoint{{}}, many)}}}
	_, err := pb.NewTimelineServiceClient(node.Conn()).Sync(t.Context(), nested)
	if err == nil || !strings.Contains(err.Error(), "messages in it") {
		t.Errorf("gRPC: got %v", err)
	}
}

// Once too much waits for slow clients, one that does not read is cut off.
func TestUnreadAnswersAreBounded(t *testing.T) { bubble.Run(t, testUnreadAnswersAreBounded) }
func testUnreadAnswersAreBounded(t *testing.T) {
	d := &Door{budget: overload.NewBudget(64<<20, overload.Shares{})}
	written := make(chan error, 1)
	server := bubble.StartHTTP(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, err := meteredWriter{w, d.openAccount(w)}.Write(make([]byte, 32<<20))
		written <- err
	}), nil)
	defer (&site{Server: server, t: t}).begin("GET /", "").Body.Close()
	if err := <-written; !errors.Is(err, os.ErrDeadlineExceeded) || d.budget.Charged() != 0 {
		t.Errorf("got %v, and %d bytes stay counted", err, d.budget.Charged())
	}
}

type endless struct{}

func (endless) Read(p []byte) (int, error) { return len(p), nil }

func TestBodiesAreBounded(t *testing.T) {
	t.Parallel()
	d := &Door{budget: overload.NewBudget(overload.DefaultBudget, overload.Shares{})}
	read := func(length int64, from io.Reader) (*meteredReader, int32) {
		metered := &meteredReader{from: from, account: d.openAccount(nil)}
		if _, err := readBody(&http.Request{Method: http.MethodPost, ContentLength: length}, metered); err != nil {
			p, _ := d.problemOf(err)
			return metered, p.GetStatus()
		}
		return metered, http.StatusOK
	}
	for _, length := range []int64{-1, maxBodyBytes + 1} {
		metered, status := read(length, endless{})
		if metered.account.Close(); status != http.StatusRequestEntityTooLarge || d.budget.Charged() != 0 {
			t.Errorf("length %d: got %d, and %d bytes stay counted", length, status, d.budget.Charged())
		}
	}
	// A body gets a quarter of what is left of five eighths, so this leaves room for one and not for two.
	d.openAccount(nil).Add(overload.Working, overload.DefaultBudget/8*5-11*maxBodyBytes)
	for _, want := range []int32{http.StatusOK, http.StatusTooManyRequests} {
		if _, status := read(maxBodyBytes, io.LimitReader(endless{}, maxBodyBytes)); status != want {
			t.Errorf("got %d, want %d", status, want)
		}
	}
}
