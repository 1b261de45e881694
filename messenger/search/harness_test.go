package search

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/auth/signin"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/rpctest"
	"tidemark/testbed/wait"
)

// patience is how long a test waits for what must happen.
const patience = time.Minute

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	wait.Until(t, patience, what, holds)
}

// world is a cluster, and a client that may do everything.
type world struct {
	*client.Client
	t       *testing.T
	ctx     context.Context
	cluster *rpctest.Cluster
	admin   signin.Credentials
}

func newWorld(t *testing.T, nodes int, o rpctest.Options) *world {
	ctx, cancel := context.WithTimeout(t.Context(), 10*patience)
	t.Cleanup(cancel)
	w := &world{t: t, ctx: ctx, cluster: rpctest.Start(t, nodes, o)}
	if o.Secure {
		w.admin = w.cluster.Certificates.AsAdmin
	}
	w.Client = must(w.admin.Client(w.cluster.Addresses()))
	t.Cleanup(func() { w.Close() })
	return w
}

func (w *world) say(timeline tidemark.TimelineID, texts ...string) {
	var drafts []client.Draft
	for _, text := range texts {
		drafts = append(drafts, client.Draft{Timeline: timeline, Sender: "alice", Type: "text", Payload: []byte(text)})
	}
	must(w.AppendBatch(w.ctx, drafts))
}

func (w *world) options() Options {
	o := DefaultOptions()
	o.Endpoints, o.Credentials, o.Dir, o.StartTimeout = w.cluster.Addresses(), w.admin, w.t.TempDir(), patience
	return o
}

// open returns a server that is up to date, and follows only when the test calls update.
func (w *world) open(o Options) *Server {
	s := must(Open(w.ctx, o))
	w.t.Cleanup(func() { s.Close() })
	w.update(s)
	return s
}

func (w *world) update(s *Server) {
	check(s.keepUp(w.ctx))
	check(s.readAttributes(w.ctx))
}

// run has a server follow until stop is called, or the test ends.
func (w *world) run(s *Server) (stop func()) {
	ctx, cancel := context.WithCancel(w.ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := s.Run(ctx); err != nil {
			w.t.Error(err)
		}
	}()
	stop = func() { cancel(); <-ended }
	w.t.Cleanup(stop)
	return stop
}

// listen serves HTTP/1 and HTTP/2 without TLS, and returns the address.
func listen(t *testing.T, s *Server) string {
	server := httptest.NewUnstartedServer(s)
	server.Config.Protocols = &http.Protocols{}
	server.Config.Protocols.SetHTTP1(true)
	server.Config.Protocols.SetUnencryptedHTTP2(true)
	server.Start()
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// pages returns all pages of a request, merged from the servers.
func pages(ctx context.Context, r *pb.SearchRequest, servers ...*Server) (all []*pb.SearchResponse) {
	for r = proto.CloneOf(r); ; {
		var answers []*pb.SearchResponse
		for _, s := range servers {
			answers = append(answers, must(s.search(ctx, r)))
		}
		all = append(all, Merge(r, answers...))
		if r.PageToken = all[len(all)-1].GetNextPageToken(); r.PageToken == "" {
			return all
		}
	}
}

// names returns the hits of pages as "timeline:seq".
func names(pages []*pb.SearchResponse) (all []string) {
	for _, page := range pages {
		for _, hit := range page.GetHits() {
			all = append(all, fmt.Sprintf("%s:%d", hit.GetTimeline(), hit.GetSeqId()))
		}
	}
	return all
}

// expect checks the hits of a request, in their order.
func (w *world) expect(s *Server, r *pb.SearchRequest, want string) {
	w.t.Helper()
	if got := names(pages(w.ctx, r, s)); !slices.Equal(got, strings.Fields(want)) {
		w.t.Errorf("{%v} finds %v, want [%s]", r, got, want)
	}
}

func words(query string) *pb.SearchRequest { return &pb.SearchRequest{Query: query} }
