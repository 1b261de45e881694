package client

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"google.golang.org/grpc"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// WithSearchEndpoints names the search servers as HOST:PORT, for [Client.Search]. The client signs in to them as it
// does to the nodes. All must index the same timelines, because a search asks only one.
func WithSearchEndpoints(addresses ...string) Option {
	return func(o *options) { o.searchEndpoints = append(o.searchEndpoints, addresses...) }
}

// searchServers are no members of the cluster, so they share nothing with endpoints: no leader, and no probes.
type searchServers struct {
	all []searchServer
	// current is the index of the one to ask first.
	current atomic.Int64
}

type searchServer struct {
	address string
	conn    *grpc.ClientConn
}

var errNoSearchServer = tidemark.Invalid("WithSearchEndpoints", "must name a search server: nodes do not search")

// open connects to nothing: the first call does.
func (s *searchServers) open(addresses []string, dial []grpc.DialOption) error {
	for i, address := range addresses {
		field := fmt.Sprintf("WithSearchEndpoints[%d]", i)
		if address == "" {
			return tidemark.Invalid(field, "must not be empty")
		}
		conn, err := grpc.NewClient(target(address), dial...)
		if err != nil {
			return tidemark.Invalid(field, "%q: %v", address, err)
		}
		s.all = append(s.all, searchServer{address, conn})
	}
	return nil
}

func (s *searchServers) close() {
	for _, server := range s.all {
		_ = server.conn.Close() // fails only if it is already closed
	}
}

// Search returns one page of hits from a server of [WithSearchEndpoints]. If that server fails or is silent, Search
// asks the next one, until ctx ends. The error wraps [tidemark.ErrCorrupt] if each server has reported a damaged index.
// Use [Client.As] to search with the rights of a user.
func (c *Client) Search(ctx context.Context, request *pb.SearchRequest) (*pb.SearchResponse, error) {
	ctx, end, err := c.beginSearch(ctx)
	if err != nil {
		return nil, fmt.Errorf("Search: %w", err)
	}
	defer end()
	r := retrier{c: c, call: call{name: "Search"}}
	r.wait = backoff{base: c.options.backoffBase, limit: c.options.backoffMax}
	defer r.leaveLine()
	damaged := map[*searchServer]bool{}
	for attempt := 0; ; attempt++ {
		if err := r.awaitTurn(ctx); err != nil {
			return nil, err
		}
		at := c.search.current.Load()
		server := &c.search.all[at]
		// Each round gives the servers twice as long, so that a search that is merely slow succeeds in the end.
		patient, enough := context.WithTimeout(ctx, c.options.stallTimeout<<min(attempt/len(c.search.all), 10))
		page, err := pb.NewSearchServiceClient(server.conn).Search(patient, request)
		enough()
		if err == nil {
			return page, nil
		}
		f := understand(server.address, err)
		if err := r.conclude(ctx, nil, f); err != nil {
			return nil, err
		}
		if errors.Is(f.err, tidemark.ErrCorrupt) {
			damaged[server] = true
		}
		if len(damaged) == len(c.search.all) {
			return nil, fmt.Errorf("Search: %w", f.err)
		}
		r.keepPlace(ctx, f)
		c.search.current.CompareAndSwap(at, (at+1)%int64(len(c.search.all)))
		c.sleep(ctx, r.wait.next(f.retryAfter), nil)
	}
}

// EraseSearchIndexes returns when no file of any server of [WithSearchEndpoints] has text that was redacted, edited,
// trimmed or deleted before the call. It needs the verb admin, and can take as long as a rewrite of the indexes. It
// asks each server once, and its error names each that has failed.
func (c *Client) EraseSearchIndexes(ctx context.Context) error {
	ctx, end, err := c.beginSearch(ctx)
	if err != nil {
		return fmt.Errorf("EraseIndex: %w", err)
	}
	defer end()
	var failures []error
	for _, server := range c.search.all {
		if _, err := pb.NewSearchServiceClient(server.conn).EraseIndex(ctx, &pb.EraseIndexRequest{}); err != nil {
			failures = append(failures, fmt.Errorf("EraseIndex: %w", understand(server.address, err).err))
		}
	}
	return errors.Join(failures...)
}

// beginSearch registers a call to search servers, and returns a context that ends when Close stops waiting for it.
func (c *Client) beginSearch(ctx context.Context) (_ context.Context, end func(), err error) {
	if len(c.search.all) == 0 {
		return nil, nil, errNoSearchServer
	}
	if err := c.begin(); err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(c.ctx, cancel)
	return ctx, func() {
		stop()
		cancel()
		c.calls.Done()
	}, nil
}
