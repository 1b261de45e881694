package search

import (
	"cmp"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/internal/auth/signin"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
)

// post sends a request as JSON, with one further header.
func post(t *testing.T, address, body, header, value string) (status int, answer string, _ http.Header) {
	r := must(http.NewRequestWithContext(t.Context(), http.MethodPost,
		"http://"+address+pb.SearchService_Search_FullMethodName, strings.NewReader(body)))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set(header, value)
	r.Host = cmp.Or(r.Header.Get("Host"), r.Host)
	response := must(http.DefaultClient.Do(r))
	defer response.Body.Close()
	return response.StatusCode, string(must(io.ReadAll(response.Body))), response.Header
}

func dialSearch(t *testing.T, address string) pb.SearchServiceClient {
	conn := must(signin.Credentials{}.Dial(address))
	t.Cleanup(func() { conn.Close() })
	return pb.NewSearchServiceClient(conn)
}

func TestDoors(t *testing.T) {
	t.Parallel()
	const page = "https://chat.example.com"
	w := newWorld(t, 1, rpctest.Options{})
	w.say("c", "hello")
	o := w.options()
	o.Origins, o.LocalOnly = []string{page}, true
	s := w.open(o)
	address := listen(t, s)
	for _, c := range []struct {
		body, header, value string
		status              int
		says                string
	}{
		{`{"query": "hello"}`, "Origin", page, 200, `"seq_id"`},
		{`{}`, "Origin", "https://other.example.com", 403, "origin"},
		{`{}`, "Host", "rebound.example.com", 403, "localhost"},
		{`{"page_size": 101}`, "Accept", "*/*", 400, "limit is 100"},
		{`{"sendr": "bob"}`, "Accept", "*/*", 400, "sendr"},
		{strings.Repeat(" ", maxRequestBytes+1), "Accept", "*/*", 400, "limit is 65536"},
	} {
		got, body, header := post(t, address, c.body, c.header, c.value)
		if got != c.status || !strings.Contains(body, c.says) ||
			(header.Get("Access-Control-Allow-Origin") == page) != (c.value == page) {
			t.Errorf("%.20s with %s: %d %s %v", c.body, c.value, got, body, header)
		}
	}
	service := dialSearch(t, address)
	if answer := must(service.Search(w.ctx, words("hello"))); answer.GetTotal() != 1 {
		t.Errorf("by gRPC: %v", answer)
	}
	for range maxNetworkQueries {
		must(s.admit(from(w.ctx, "127.0.0.2:1")))
	}
	if _, err := service.Search(w.ctx, words("hello")); status.Code(err) != codes.ResourceExhausted {
		t.Errorf("by gRPC with too many queries: %v", err)
	}
	if _, body, _ := post(t, address, "{}", "Accept", "*/*"); !strings.Contains(body, "from this network") {
		t.Errorf("by HTTP with too many queries: %s", body)
	}
}

func TestEachCallerHasAShare(t *testing.T) {
	t.Parallel()
	s := &Server{cluster: &cluster{secure: true}, queries: newQueryPool()}
	var running []func()
	expect := func(token, address string, want int, refusal string) {
		t.Helper()
		ctx, before := must(s.cluster.signIn(from(t.Context(), address), "Bearer "+token)), len(running)
		done, err := s.admit(ctx)
		for ; err == nil; done, err = s.admit(ctx) {
			running = append(running, done)
		}
		got := len(running) - before
		if got != want || !errors.Is(err, tidemark.ErrOverloaded) || !strings.HasSuffix(err.Error(), refusal) {
			t.Errorf("%s at %s runs %d queries, want %d; then: %v", token, address, got, want, err)
		}
	}
	expect("a", "10.0.1.1:1", 16, "16 queries with this token")
	expect("a", "10.0.2.1:1", 0, "16 queries with this token")
	expect("b", "10.0.1.2:1", 16, "16 queries with this token")
	expect("c", "10.0.1.3:1", 0, "32 queries from this network")
	expect("c", "10.0.2.1:1", 16, "16 queries with this token")
	expect("d", "10.0.3.1:1", 16, "64 queries")
	running[0]()
	expect("a", "10.0.1.1:1", 1, "64 queries")
}

func TestAUserHasOneShareWithAllItsTokens(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, rpctest.Options{Secure: true})
	s := w.open(w.restricted())
	first := w.signedIn(s, "alice")
	second := must(s.cluster.signIn(w.ctx, "Bearer "+must(w.Access().CreateKey(w.ctx, "second", "alice", 0)).Key))
	var leave func()
	for range maxUserQueries {
		var err error
		_, leave, err = s.admitUser(first)
		check(err)
	}
	if _, err := s.search(second, words("")); !errors.Is(err, tidemark.ErrOverloaded) {
		t.Errorf("another token of the user gets %v", err)
	}
	must(s.search(w.signedIn(s, "bob"), words("")))
	leave()
	must(s.search(second, words("")))
}
