package rpc

import (
	"context"
	"fmt"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/tap"

	"tidemark"
	"tidemark/internal/api/reasons"
	"tidemark/internal/api/requests"
	"tidemark/internal/overload"
	"tidemark/rpc/tidemarkv1"
)

// maxOtherBytes bounds a request of health or reflection, which name a service at most. Anybody may ask for health.
const maxOtherBytes = 4 << 10

type meteredKey struct{}

// begin runs when the headers of a call have come. It must not wait: the connection is not read meanwhile.
//
// A refusal goes into the context. If it were the result, gRPC (v1.85) would never stop the timer of the call's
// deadline, and a stranger could fill the memory with timers.
func (s *Server) begin(ctx context.Context, info *tap.Info) (context.Context, error) {
	from, _ := peer.FromContext(ctx)
	connection, method := from.AuthInfo.(connectionInfo), info.FullMethodName
	full := overload.RefusalAt(from.LocalAddr)
	if full != nil && method != tidemarkv1.ClusterService_Status_FullMethodName {
		ctx = context.WithValue(ctx, refusalKey{}, s.refuse(method, portFullError{full}))
	} else if s.options.Auth != nil {
		ctx = s.authenticate(ctx, connection, info)
	}
	kind, most := overload.Unsent, requests.MaxBytes
	if isFollowing(method) || method == tidemarkv1.ClusterService_Backup_FullMethodName {
		kind = overload.Streamed
	}
	if !isOurs(method) || refusalOf(ctx) != nil {
		most = maxOtherBytes
	}
	return context.WithValue(ctx, meteredKey{}, connection.meter.begin(kind, most)), nil
}

// portFullError has the reason of a drained node. After an overload, clients would retry on the same connection.
type portFullError struct{ cause error }

func (e portFullError) Error() string { return e.cause.Error() + "; connect to another node" }
func (portFullError) Unwrap() error   { return tidemark.ErrStopping }

// accountOf returns the account of the connection of a gRPC call, or nil.
func accountOf(ctx context.Context) *overload.Account {
	if from, ok := peer.FromContext(ctx); ok {
		if connection, ok := from.AuthInfo.(connectionInfo); ok {
			return connection.meter.account
		}
	}
	return nil
}

// meterUnary runs a unary handler once its request has room, and charges the reply.
func (s *Server) meterUnary(
	ctx context.Context, method string, decode func(any) error, handle func(decode func(any) error) (any, error),
) (any, error) {
	call := ctx.Value(meteredKey{}).(*meteredCall)
	if !call.awaitRequest(ctx) {
		return nil, s.refuse(method, s.noRoom("request"))
	}
	reply, err := handle(func(request any) error {
		defer call.handOver()
		return decode(request)
	})
	if err != nil {
		return nil, err
	}
	data, err := s.inProcess.codec.Marshal(reply)
	if err != nil {
		return nil, s.toldError(s.metrics.nameOf(method), err)
	}
	if charge := memoryOf(data); !call.queue(charge, charge > overload.Allowance && isDispensable(method)) {
		data.Free()
		return nil, s.toldError(s.metrics.nameOf(method), s.noRoom("reply"))
	}
	return &encoded{data}, nil
}

// isDispensable reports whether a reply may be dropped: its call has reserved no room, and has changed nothing.
func isDispensable(fullMethod string) bool {
	return requests.ClassOf(fullMethod) == overload.History && !strings.HasSuffix(fullMethod, "/Read")
}

// refuse counts a call that reaches no interceptor, and returns its status.
func (s *Server) refuse(fullMethod string, err error) error {
	told := reasons.StatusOf(err, s.options.Retries)
	if method := s.metrics.methods[fullMethod]; method != nil {
		s.metrics.calls.WithLabelValues(method.name, told.Code().String()).Inc()
	}
	return told.Err()
}

// noRoom counts a refusal by the account of a connection, and returns its error.
func (s *Server) noRoom(what string) error {
	return fmt.Errorf("the %s has no room: %w", what, s.service.RefuseMemory())
}

// memoryOf returns what an encoded message keeps from being freed.
func memoryOf(data mem.BufferSlice) int64 {
	size := messageBytes
	for _, buffer := range data {
		size += cap(buffer.ReadOnlyData())
	}
	return int64(size)
}

// meterStream must be the first interceptor of streams.
func (s *Server) meterStream(
	srv any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, handler grpc.StreamHandler,
) error {
	call := stream.Context().Value(meteredKey{}).(*meteredCall)
	return handler(srv, meteredStream{stream, s, call})
}

// meteredStream charges each request until the handler asks for the next one, and each response until it is written.
type meteredStream struct {
	grpc.ServerStream
	server *Server
	call   *meteredCall
}

// RecvMsg implements grpc.ServerStream. Its error wraps tidemark.ErrOverloaded if the request has no room.
func (m meteredStream) RecvMsg(request any) error {
	if !m.call.awaitRequest(m.Context()) {
		return m.server.noRoom("request")
	}
	return m.ServerStream.RecvMsg(request)
}

// SendMsg implements grpc.ServerStream. gRPC returns when it has queued a response, so a slow client would cost two.
func (m meteredStream) SendMsg(response any) error {
	data, err := m.server.inProcess.codec.Marshal(response)
	if err != nil {
		return err
	}
	charge := memoryOf(data)
	m.call.queue(charge, false)
	err = m.ServerStream.SendMsg(&encoded{data})
	if err == nil && charge > overload.Allowance && m.call.conn.budget.Tight() {
		m.call.awaitSent(m.Context())
	}
	return err
}

// memoryMetrics show what is charged to a budget.
func memoryMetrics(b *overload.Budget) []prometheus.Collector {
	all := []prometheus.Collector{
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "tidemark_rpc_memory_limit_bytes", Help: "The budget of memory for calls.",
		}, func() float64 { return float64(b.Size()) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "tidemark_rpc_slow_connections_closed_total",
			Help: "Connections that were closed because slow clients held too much memory.",
		}, func() float64 { return float64(b.Evicted()) }),
	}
	for kind, use := range overload.KindNames {
		all = append(all, prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "tidemark_rpc_memory_bytes", ConstLabels: prometheus.Labels{"use": use},
			Help: "Memory of calls, by use: unread requests, unsent replies, streamed responses, and working.",
		}, func() float64 { return float64(b.Held(overload.Kind(kind))) }))
	}
	return all
}
