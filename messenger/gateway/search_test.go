package gateway

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// Package search tests a gateway with a real search server.

// fakeIndex finds one message in the timeline that is named as its prefix. It never answers the query "hang".
type fakeIndex struct {
	pb.UnimplementedSearchServiceServer
	*grpc.Server
	prefix, url string
	// A server that is rebuilding answers first, and finds nothing.
	rebuilding bool
}

func startIndex(t *testing.T, prefix string, rebuilding bool) *fakeIndex {
	l := bubble.Listen(t)
	x := &fakeIndex{Server: grpc.NewServer(), prefix: prefix, url: "http://" + l.Addr().String(), rebuilding: rebuilding}
	pb.RegisterSearchServiceServer(x.Server, x)
	go func() { _ = x.Serve(l) }()
	t.Cleanup(x.Stop)
	return x
}

func (x *fakeIndex) Search(ctx context.Context, r *pb.SearchRequest) (*pb.SearchResponse, error) {
	if r.GetQuery() == "hang" {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	page := &pb.SearchResponse{IndexedPrefix: x.prefix, Rebuilding: x.rebuilding}
	if !x.rebuilding {
		time.Sleep(time.Second)
		page.Hits = []*pb.SearchHit{{Timeline: x.prefix, SeqId: 1}}
	}
	return page, nil
}

func TestSearchMergesPrefixesAndNeverOmitsOne(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		a, twin, b := startIndex(t, "a/", false), startIndex(t, "a/", false), startIndex(t, "b/", false)
		urls := []string{startIndex(t, "a/", true).url, a.url, twin.url, b.url}
		s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.Search = urls })
		d := s.dial(ProtobufProtocolV2)
		if !d.ask(`"hello": {"user": "u", "device": "d"}`).GetWelcome().GetSearches() {
			t.Error("the welcome offers no search")
		}
		want := func(fields, want string) {
			t.Helper()
			f := d.ask(`"search": {%s}`, fields)
			got := f.GetProblem().GetTitle()
			for _, hit := range f.GetSearch().GetHits() {
				got += hit.GetTimeline()
			}
			if got != want || strings.Contains(f.String(), strings.TrimPrefix(b.url, "http://")) {
				t.Errorf("got %v, want %s", f, want)
			}
		}
		want("", "b/a/")
		want(`"page_size": 1`, "b/")
		a.Stop()
		want("", "b/a/")
		b.Stop()
		want("", "SEARCH_UNAVAILABLE")
		want(`"timeline": "a/1"`, "a/")
		want(fmt.Sprintf(`"query": "%070000d"`, 0), "INVALID_ARGUMENT")
	})
}

func TestSlowSearchesDelayNothingElse(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		x := startIndex(t, "", false)
		s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.Search = []string{x.url} })
		d, began := s.connect(`"user": "u", "device": "d"`), time.Now()
		for i := range maxSearchesOfUser + 1 {
			d.write(`"id": %d, "search": {"query": "hang"}`, 100+i)
		}
		if f := d.next(); f.GetProblem().GetTitle() != "OVERLOADED" {
			t.Errorf("one search too many gets %v", f)
		}
		sent := d.ask(`"append": {"timeline": "a", "message_id": "m"}`)
		found := s.connect(`"user": "other", "device": "d"`).ask(`"search": {}`)
		if took := time.Since(began); sent.GetAppend() == nil || found.GetSearch() == nil || took > searchTimeout/2 {
			t.Errorf("after %v: %v and %v", took, sent, found)
		}
		for range maxSearchesOfUser {
			if p := d.next().GetProblem(); p.GetTitle() != "SEARCH_UNAVAILABLE" || p.GetRetryAfterMillis() == 0 {
				t.Errorf("a search without an answer gets %v", p)
			}
		}
		if f := d.ask(`"search": {}`); f.GetSearch() == nil {
			t.Errorf("the next search gets %v", f)
		}
	})
}

func TestSearchWithoutAServerNamesTheFlag(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		s := newWorld(t, 1, rpctest.Options{}).gateway(nil)
		d := s.dial(JSONProtocol)
		offered := d.ask(`"hello": {"user": "u", "device": "d"}`).GetWelcome().GetSearches()
		for _, text := range []string{
			d.ask(`"search": {}`).GetProblem().GetDetail(),
			s.want(http.StatusBadRequest, "POST "+pb.SearchService_Search_FullMethodName, "{}"),
		} {
			if offered || !strings.Contains(text, "--search") {
				t.Errorf("offered: %t; got %q", offered, text)
			}
		}
	})
}

func TestSearchNeedsNoServerOfOtherTimelines(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		other := startIndex(t, "b/", false)
		urls := []string{startIndex(t, "a/1", false).url, startIndex(t, "a/2", false).url, other.url}
		s := newWorld(t, 1, rpctest.Options{}).gateway(func(o *Options) { o.Search = urls })
		d := s.connect(`"user": "u", "device": "d"`)
		d.ask(`"search": {}`) // the gateway learns the prefixes
		other.Stop()
		if f := d.ask(`"search": {"prefix": "a/"}`); len(f.GetSearch().GetHits()) != 2 {
			t.Errorf("the two servers of a prefix find %v", f)
		} else if got := f.GetSearch().GetIndexedPrefix(); got != "a/" {
			t.Errorf("the servers of a/1 and a/2 together have the prefix %q", got)
		}
		const unanswered = `"prefix": "c/", "query": "hang"`
		for _, fields := range []string{`"prefix": "b"`, `"prefix": "b/1"`, `"timeline": "b/1"`, unanswered} {
			if f := d.ask(`"search": {%s}`, fields); f.GetProblem().GetTitle() != "SEARCH_UNAVAILABLE" {
				t.Errorf("%s: got %v", fields, f)
			}
		}
	})
}

// The token of a POST may be any text until the cluster has verified it.
func TestATokenDoesNotShareTheSearchesOfAUserWithItsText(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, x := secureWorld(t, 1), startIndex(t, "", false)
		s := w.gateway(func(o *Options) { o.Search = []string{x.url} })
		d := s.connect(fmt.Sprintf(`"device": "d", "token": %q`, w.key("a", "ann", 0)))
		for range maxSearchesOfUser {
			go func() {
				_ = s.cluster.Invoke(withToken(t.Context(), "ann"), pb.SearchService_Search_FullMethodName,
					&pb.SearchRequest{Query: "hang"}, &pb.SearchResponse{})
			}()
		}
		synctest.Wait()
		if f := d.ask(`"search": {}`); f.GetSearch() == nil {
			t.Errorf("the user gets %v", f)
		}
	})
}

func TestAUserHasOneShareOfSearchesOnAllRoutes(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, x := secureWorld(t, 1), startIndex(t, "", false)
		s := w.gateway(func(o *Options) { o.Search = []string{x.url} })
		d := s.connect(fmt.Sprintf(`"device": "d", "token": %q`, w.key("a", "ann", 0)))
		post := func(token, query string) error {
			return s.cluster.Invoke(withToken(t.Context(), token), pb.SearchService_Search_FullMethodName,
				&pb.SearchRequest{Query: query}, &pb.SearchResponse{})
		}
		second, third, other := w.key("b", "ann", 0), w.key("c", "ann", 0), w.key("d", "bob", 0)
		for range maxSearchesOfUser {
			go func() { _ = post(second, "hang") }()
		}
		if err := post(other, ""); err != nil { // it takes a second, in which the others begin
			t.Errorf("another user gets %v", err)
		}
		if f := d.ask(`"search": {}`); f.GetProblem().GetTitle() != "OVERLOADED" {
			t.Errorf("the user's session gets %v", f)
		}
		if err := post(third, ""); !errors.Is(err, errTooManySearches) {
			t.Errorf("another token of the user gets %v", err)
		}
	})
}
