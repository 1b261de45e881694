package rpc

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/experimental"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/reflection"

	"tidemark"
	"tidemark/housekeeping/jobs"
	"tidemark/internal/api/multiplex/multiplexpb"
	"tidemark/internal/api/requests"
	"tidemark/internal/api/wire"
	"tidemark/internal/overload/ratelog"
	"tidemark/internal/overload/retryafter"
	"tidemark/internal/raftlog/cluster"
	"tidemark/rpc/service"
	"tidemark/rpc/switchboard"
	"tidemark/rpc/tidemarkv1"
)

// Options are what a Server is made of.
type Options struct {
	// Options are those of the service behind the door. The server sets its Remote, RecordAt, OnAck, Meter
	// and Recovered. With Auth, listeners for clients should be those of package pki.
	service.Options
	// Registerer takes the metrics; nil leaves them unregistered.
	Registerer prometheus.Registerer

	// SettleTime is that of the switchboard; 0 for the default.
	SettleTime time.Duration
	// Retries spreads the times at which refused callers are told to come again; nil tells all the same.
	Retries *retryafter.Scheduler

	// HandOver is called by Shutdown after new calls are refused and before calls in flight are waited
	// for: the place to hand leadership over. May be nil.
	HandOver func(context.Context) error
	// DialLeader connects to the API of a leader, as a member does; nil refuses what only the leader can
	// do.
	DialLeader func(context.Context, cluster.Leader) (net.Conn, error)
	// MemberAddress returns the Raft address of a member, and DialMember connects to the API of that very member.
	// Nil refuses the calls that name another member.
	MemberAddress func(id string) (raftAddress string, ok bool)
	DialMember    func(ctx context.Context, id, raftAddress string) (net.Conn, error)

	// Disk returns the bytes used by the data directory and the bytes free on its disk, for Status; nil
	// or an error leaves them 0.
	Disk func() (used, free uint64, err error)
	// StoreFormat is the format version of the store, for Status.
	StoreFormat uint32
	// Warnings returns what Status says about the security of the node; may be nil.
	Warnings func() []string
	// Jobs returns the leader's jobs for Status, or an error that anybody may see; may be nil.
	Jobs func(context.Context) ([]jobs.Status, error)

	// ServerOptions come after the server's own. Chained interceptors run inside the server's own. With any,
	// gateways make a call for each request of a device, which is slower than their shared stream.
	ServerOptions []grpc.ServerOption
}

// Server serves the API of one node.
type Server struct {
	tidemarkv1.UnimplementedTimelineServiceServer
	tidemarkv1.UnimplementedClusterServiceServer
	tidemarkv1.UnimplementedAccessServiceServer
	tidemarkv1.UnimplementedSessionServiceServer
	archiveServer

	options Options
	service *service.Service
	grpc    *grpc.Server
	metrics *metrics
	leader  *leaderConnections
	members *memberConnections
	board   *switchboard.Board
	news    dialogNews

	inProcess *inProcess

	health     *healthServer
	healthDone chan struct{}
	followers  followerStreams
	departures departures

	// failures are log lines about what this node cannot do, which may come with every call.
	failures ratelog.Lines[string]

	// draining is closed when Shutdown has handed leadership over.
	draining chan struct{}
	stopOnce sync.Once
	stopped  error
}

// New makes a server and the service behind it, and starts to watch the node's health. It serves nothing
// until Serve is called, and must be shut down even if that never happens.
func New(o Options) (*Server, error) {
	if o.DialLeader == nil {
		o.DialLeader = func(context.Context, cluster.Leader) (net.Conn, error) { return nil, tidemark.ErrNoLeader }
	}
	s := &Server{
		options:    o,
		metrics:    newMetrics(),
		leader:     newLeaderConnections(o.DialLeader),
		members:    &memberConnections{dial: o.DialMember},
		board:      switchboard.New(o.SettleTime),
		health:     &healthServer{Server: health.NewServer()},
		healthDone: make(chan struct{}),
		draining:   make(chan struct{}),
	}
	s.archiveServer.server = s
	s.inProcess = newInProcess(s)
	inner := o.Options
	inner.Remote, inner.RecordAt, inner.Meter, inner.Recovered = remote{s}, s.recordAt, s.metrics, s.recovered
	inner.OnAck = s.acked
	var err error
	if s.service, err = service.New(inner); err != nil {
		return nil, err
	}
	s.departures.draining = s.service.Draining
	if s.options.Logger == nil {
		s.options.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Registerer != nil {
		all := slices.Concat(s.metrics.collectors(), inFlight(s.service), memoryMetrics(s.service.Memory()))
		if err := register(o.Registerer, all); err != nil {
			s.service.Stop()
			return nil, err
		}
	}
	s.grpc = grpc.NewServer(slices.Concat(s.authenticating(), s.tracing(), s.serverOptions(), o.ServerOptions)...)
	tidemarkv1.RegisterTimelineServiceServer(guarded{s}, s)
	tidemarkv1.RegisterClusterServiceServer(guarded{s}, s)
	tidemarkv1.RegisterAccessServiceServer(guarded{s}, s)
	tidemarkv1.RegisterSessionServiceServer(guarded{s}, s)
	tidemarkv1.RegisterArchiveServiceServer(guarded{s}, s)
	if len(o.ServerOptions) == 0 { // their interceptors would not see the calls on such a stream
		multiplexpb.RegisterMultiplexServiceServer(s.grpc, &multiplexServer{server: s})
	}
	grpc_health_v1.RegisterHealthServer(guarded{s}, s.health)
	reflection.Register(s.grpc)
	s.setHealth(o.Node.Ready())
	go s.watchHealth()
	return s, nil
}

// Service returns the service behind the door, for other doors of the node.
func (s *Server) Service() *service.Service { return s.service }

// streamWindow and connectionWindow are how much is sent to this node before it is read: less than a
// stream may hold, and enough for 20 MB/s over a link of 50 ms. They are set because gRPC measures what
// it would choose itself with a ping for nearly every message that comes alone, and each ping wakes both
// sides up.
const (
	streamWindow     = 1 << 20
	connectionWindow = 4 << 20
)

// handshakeTimeout bounds the time from connecting to the first frames, TLS included.
const handshakeTimeout = 10 * time.Second

const (
	// writeBufferBytes lets one or several pages leave by one system call.
	writeBufferBytes = 128 << 10
	// callWorkers is how many goroutines are kept for calls. A call needs a stack that a new goroutine
	// has to grow to, in several steps. Calls beyond them get goroutines of their own.
	callWorkers = 256
	// maxConnectionCalls bounds the calls in flight on one connection. It is above what one frontend has in flight, and
	// below what one may take from the others.
	maxConnectionCalls = 4096
	// A connection is pinged after keepaliveTime of silence, and closed if the answer takes keepaliveTimeout. That
	// finds a dead peer in half a minute, and keeps most NATs awake.
	keepaliveTime, keepaliveTimeout = 20 * time.Second, 10 * time.Second
	// keepaliveMin is the shortest interval at which a client may ping. One that pings more often is cut off.
	keepaliveMin = 5 * time.Second
)

func (s *Server) serverOptions() []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.ChainUnaryInterceptor(s.callUnary),
		grpc.ChainStreamInterceptor(s.callStream),
		grpc.ForceServerCodecV2(newCodec()),
		experimental.BufferPool(wire.Buffers),
		grpc.WriteBufferSize(writeBufferBytes),
		grpc.NumStreamWorkers(callWorkers),
		grpc.MaxRecvMsgSize(requests.MaxBytes),
		grpc.MaxHeaderListSize(maxHeaderBytes),
		grpc.MaxConcurrentStreams(maxConnectionCalls),
		grpc.StaticStreamWindowSize(streamWindow),
		grpc.StaticConnWindowSize(connectionWindow),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: keepaliveTime, Timeout: keepaliveTimeout}),
		// A client begins at once. One that connects and is silent holds a file descriptor.
		grpc.ConnectionTimeout(handshakeTimeout),
		// Pings on an idle connection are welcome: by them a client finds out that the node is gone
		// before it needs it.
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: keepaliveMin, PermitWithoutStream: true}),
		// Stop must not return while a handler still uses the store.
		grpc.WaitForHandlers(true),
	}
}

// Serve accepts connections from l until Shutdown, and returns nil then. It may be called for several
// listeners, and closes each.
func (s *Server) Serve(l net.Listener) error {
	if err := s.grpc.Serve(l); err != nil && !errors.Is(err, grpc.ErrServerStopped) {
		return err
	}
	return nil
}

// Shutdown ends the server in order: health turns to NOT_SERVING, new calls and connections are refused
// and streams answer what they have proposed, leadership is handed over, calls in flight are waited for.
// When ctx ends, what is left is cut off and the error of ctx returned. After it no handler runs. It is
// idempotent: later calls wait for the first, and return what it returned.
func (s *Server) Shutdown(ctx context.Context) error {
	s.stopOnce.Do(func() { s.stopped = s.shutdown(ctx) })
	return s.stopped
}

func (s *Server) shutdown(ctx context.Context) error {
	s.service.Stop()
	<-s.healthDone
	drained := make(chan struct{})
	go func() {
		defer close(drained)
		s.grpc.GracefulStop()
		s.inProcess.drain()
	}()
	var handedOver error
	if s.options.HandOver != nil {
		handedOver = s.options.HandOver(ctx)
	}
	close(s.draining)
	go s.followers.cutWhenAlone(s, drained)
	var cut error
	select {
	case <-drained:
	case <-ctx.Done():
		cut = fmt.Errorf("rpc: calls in flight were cut off: %w", ctx.Err())
		s.inProcess.cutOff()
		s.grpc.Stop()
		<-drained
	}
	s.news.running.Wait()
	s.service.Archive.Close()
	s.leader.close()
	s.members.close()
	return errors.Join(handedOver, cut)
}
