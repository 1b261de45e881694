// Package searchers asks the search servers of a gateway in the name of a user, and merges their answers.
package searchers

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"tidemark/messenger/internal/searchrank"
	pb "tidemark/rpc/tidemarkv1"
)

// ErrUnavailable is returned when a server that may have hits does not answer. The log has its address and the cause.
var ErrUnavailable = errors.New("a search server does not answer")

// Servers are safe for concurrent use.
type Servers struct {
	options Options
	all     []*server
}

type server struct {
	address string
	conn    *grpc.ClientConn
	// prefix is the string that the server has last said it indexes. Until then it may have any timeline.
	prefix atomic.Value
	// failing keeps the log to one line for each outage.
	failing atomic.Bool
}

// Search asks all servers with a token, which is empty in a cluster without any. It returns as soon as the others can
// add nothing, so a server with the same prefix stands in for one that is slow or down. It fails rather than leave the
// hits of a server out.
func (s *Servers) Search(ctx context.Context, token string, r *pb.SearchRequest) (*pb.SearchResponse, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if token != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+token)
	}
	type outcome struct {
		page *pb.SearchResponse
		err  error
	}
	outcomes := make(chan outcome, len(s.all))
	for _, one := range s.all {
		go func() {
			page, err := s.ask(ctx, one, r)
			outcomes <- outcome{page, err}
		}()
	}
	var pages []*pb.SearchResponse
	failure := ErrUnavailable
	for range s.all {
		switch o := <-outcomes; {
		case o.err == nil:
			pages = withPage(pages, o.page)
		case !errors.Is(o.err, ErrUnavailable):
			failure = o.err
		}
		if s.complete(r, pages) && !slices.ContainsFunc(pages, (*pb.SearchResponse).GetRebuilding) {
			break
		}
	}
	if !s.complete(r, pages) {
		return nil, failure
	}
	return searchrank.Merge(r, pages...), nil
}

// ask returns the server's own refusal as it is. Other errors have addresses, which are not for devices.
func (s *Servers) ask(ctx context.Context, one *server, r *pb.SearchRequest) (*pb.SearchResponse, error) {
	page, err := pb.NewSearchServiceClient(one.conn).Search(ctx, r)
	switch {
	case err == nil:
		one.prefix.Store(page.GetIndexedPrefix())
		one.failing.Store(false)
		return page, nil
	case len(status.Convert(err).Details()) > 0:
		return nil, err
	case !errors.Is(ctx.Err(), context.Canceled) && !one.failing.Swap(true):
		s.options.Logger.Warn("a search server does not answer", "address", one.address, "error", err)
	}
	return nil, ErrUnavailable
}

// complete reports whether the pages cover all timelines of a request that some server may have.
func (s *Servers) complete(r *pb.SearchRequest, pages []*pb.SearchResponse) bool {
	wanted := cmp.Or(r.GetTimeline(), r.GetPrefix())
	if covers(pages, wanted) {
		return true
	}
	for _, one := range s.all {
		prefix, _ := one.prefix.Load().(string)
		overlaps := strings.HasPrefix(prefix, wanted) || strings.HasPrefix(wanted, prefix)
		if overlaps && !covers(pages, prefix) {
			return false
		}
	}
	return len(pages) > 0 // some server must have checked the token and the request
}

func covers(pages []*pb.SearchResponse, prefix string) bool {
	return slices.ContainsFunc(pages, func(p *pb.SearchResponse) bool {
		return strings.HasPrefix(prefix, p.GetIndexedPrefix())
	})
}

// withPage adds a page so that no timeline is in two. Of two with one prefix, it prefers that of a finished index.
func withPage(pages []*pb.SearchResponse, page *pb.SearchResponse) []*pb.SearchResponse {
	prefix := page.GetIndexedPrefix()
	pages = slices.DeleteFunc(pages, func(p *pb.SearchResponse) bool {
		return strings.HasPrefix(p.GetIndexedPrefix(), prefix) && (p.GetIndexedPrefix() != prefix || p.GetRebuilding())
	})
	if covers(pages, prefix) {
		return pages
	}
	return append(pages, page)
}
