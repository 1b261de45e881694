package gateway

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/overload"
	"tidemark/messenger/gateway/internal/searchers"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// maxSearches may wait or run, and maxSearchesOfUser of them for one user, on all routes together.
	maxSearches, maxSearchesOfUser = 1024, 8
	// maxRunningSearches is half of what a search server takes from one network.
	maxRunningSearches = 16
	// searchTimeout is above a search server's own, whose error says how to narrow the query.
	searchTimeout = 11 * time.Second
	// maxSearchBytes is what a search server reads, without the header of gRPC.
	maxSearchBytes = 64<<10 - 5
)

var (
	errNoSearch        = tidemark.Invalid("search", "needs a search server: start the gateway with --search")
	errTooManySearches = fmt.Errorf("%w: too many searches are in flight at this gateway; one user may have %d",
		tidemark.ErrOverloaded, maxSearchesOfUser)
)

// searches admits the searches of devices. They have their own room, so a slow search server delays no message.
type searches struct {
	// servers is nil if there are none.
	servers           *searchers.Servers
	admitted, running *overload.Pool
}

func newSearches(o Options) (s searches, err error) {
	if len(o.Search) == 0 {
		return s, nil
	}
	s.admitted = overload.NewPool(maxSearches, overload.Caps{Principal: maxSearchesOfUser})
	s.running = overload.NewEvenPool(maxRunningSearches)
	s.servers, err = searchers.Dial(searchers.Options{
		URLs: o.Search, Authorities: o.SearchAuthorities, Cluster: o.Credentials, DialOptions: o.DialOptions,
		Logger: o.Logger,
	})
	return s, err
}

func (s searches) close() {
	if s.servers != nil {
		s.servers.Close()
	}
}

// do searches with the token of ctx, within the share of a user.
func (s searches) do(ctx context.Context, user string, r *pb.SearchRequest) (*pb.SearchResponse, error) {
	caller := overload.Client{Principal: user}
	switch size := proto.Size(r); {
	case s.servers == nil:
		return nil, errNoSearch
	case size > maxSearchBytes:
		return nil, tidemark.Invalid("search", "has %d bytes; limit is %d bytes", size, maxSearchBytes)
	case s.admitted.TryTake(caller, 1) != nil:
		return nil, errTooManySearches
	}
	defer s.admitted.Release(caller, 1)
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	if s.running.Take(ctx, caller, 1) != nil {
		return nil, errTooManySearches
	}
	defer s.running.Release(caller, 1)
	page, err := s.servers.Search(ctx, tokenOf(ctx), r)
	if errors.Is(err, searchers.ErrUnavailable) {
		retry := time.Second + rand.N(2*time.Second)
		return nil, &refusal{code: codes.Unavailable, reason: "SEARCH_UNAVAILABLE", text: err.Error(), retry: retry}
	}
	return page, err
}

// invoke does a call of SearchService that has come over HTTP. userOf is asked only if there are search servers.
func (s searches) invoke(ctx context.Context, userOf func(context.Context) (string, error), request, reply any) error {
	r, ok := request.(*pb.SearchRequest)
	if !ok {
		return tidemark.Invalid("method", "is EraseIndex, which gateways do not pass on; call each search server")
	}
	if s.servers == nil {
		return errNoSearch
	}
	user, err := userOf(ctx)
	if err != nil {
		return err
	}
	page, err := s.do(ctx, user, r)
	if err == nil {
		proto.Merge(reply.(proto.Message), page)
	}
	return err
}

// searcher returns the holder of the token of ctx, as the cluster confirms it. Without certificates it is empty.
func (c *cluster) searcher(ctx context.Context) (user string, err error) {
	if !c.secure {
		return "", nil
	}
	err = c.admit(ctx, pb.AccessService_WhoAmI_FullMethodName, func(ctx context.Context) error {
		who, err := c.whoIs(ctx, tokenOf(ctx))
		user = who.GetPrincipal()
		return err
	})
	return user, err
}

// search answers a search. It runs beside the worker, so later requests do not wait for it.
func (s *session) search(r *pb.DeviceFrame) {
	page, err := s.gateway.cluster.searches.do(s.callContext(), s.user, r.GetSearch())
	s.send(s.gateway.answerFrame(&pb.GatewayFrame{Id: r.GetId(), Content: &pb.GatewayFrame_Search{Search: page}}, err))
}
