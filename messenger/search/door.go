package search

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/api/reasons"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/rpc/web"
)

// maxRequestBytes has room for the largest valid request, also as JSON with every character escaped.
const maxRequestBytes = 64 << 10

const (
	searchPath = pb.SearchService_Search_FullMethodName
	erasePath  = pb.SearchService_EraseIndex_FullMethodName
)

// door serves SearchService by gRPC, and through the HTTP door of the nodes by Connect and gRPC-Web.
type door struct {
	pb.UnimplementedSearchServiceServer
	server *Server
	grpc   *grpc.Server
	web    *web.Door
}

func newDoor(s *Server) (d *door, err error) {
	d = &door{server: s, grpc: grpc.NewServer(grpc.MaxRecvMsgSize(maxRequestBytes))}
	pb.RegisterSearchServiceServer(d.grpc, d)
	d.web, err = web.New(web.Options{
		API: d, Origins: s.options.Origins, LocalOnly: s.options.LocalOnly, Authenticate: d.authenticate,
		Logger: s.options.Logger,
	})
	return d, err
}

// ServeHTTP implements http.Handler. gRPC needs a server that speaks HTTP/2.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, maxRequestBytes)
	kind, _, _ := strings.Cut(r.Header.Get("Content-Type"), "+")
	switch {
	case r.URL.Path != searchPath && r.URL.Path != erasePath:
		http.Error(w, "a search server answers only "+searchPath+" and "+erasePath, http.StatusNotFound)
	case kind == "application/grpc" && r.Header.Get("Origin") == "": // pages must pass the checks of the HTTP door
		s.door.grpc.ServeHTTP(w, r)
	default:
		s.door.web.ServeHTTP(w, r)
	}
}

// Search implements pb.SearchServiceServer.
func (d *door) Search(ctx context.Context, r *pb.SearchRequest) (answer *pb.SearchResponse, err error) {
	if ctx, err = d.signIn(ctx); err == nil {
		answer, err = d.server.search(ctx, r)
	}
	return answer, reasons.StatusOf(err, nil).Err()
}

// EraseIndex implements pb.SearchServiceServer.
func (d *door) EraseIndex(ctx context.Context, _ *pb.EraseIndexRequest) (*pb.EraseIndexResponse, error) {
	ctx, err := d.signIn(ctx)
	if err == nil {
		err = d.server.erase(ctx)
	}
	return &pb.EraseIndexResponse{}, reasons.StatusOf(err, nil).Err()
}

// signIn is authenticate for a call of gRPC.
func (d *door) signIn(ctx context.Context) (context.Context, error) {
	if caller, ok := peer.FromContext(ctx); ok {
		ctx = from(ctx, caller.Addr.String())
	}
	return d.server.cluster.signIn(ctx, strings.Join(metadata.ValueFromIncomingContext(ctx, "authorization"), ","))
}

func (d *door) authenticate(r *http.Request, authorization string) (context.Context, error) {
	if r.ContentLength > maxRequestBytes {
		return nil, tidemark.Invalid("body", "has %d bytes; limit is %d bytes", r.ContentLength, maxRequestBytes)
	}
	return d.server.cluster.signIn(from(r.Context(), r.RemoteAddr), authorization)
}

// Invoke implements grpc.ClientConnInterface for the HTTP door. ServeHTTP lets only two methods through.
func (d *door) Invoke(ctx context.Context, method string, request, reply any, _ ...grpc.CallOption) error {
	if method == erasePath {
		return d.server.erase(ctx)
	}
	answer, err := d.server.search(ctx, request.(*pb.SearchRequest))
	if err == nil {
		proto.Merge(reply.(proto.Message), answer)
	}
	return err
}

// NewStream implements grpc.ClientConnInterface. SearchService has no stream.
func (*door) NewStream(context.Context, *grpc.StreamDesc, string, ...grpc.CallOption) (grpc.ClientStream, error) {
	return nil, errors.ErrUnsupported
}
