package rpc

import (
	"context"

	"go.opentelemetry.io/otel/attribute"
	otelcodes "go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// tracing returns the options of a server that traces its calls. They go before all others, so a span has the
// whole call and the status that its caller is told. Without a tracer, no call passes here.
func (s *Server) tracing() []grpc.ServerOption {
	if s.options.Tracer == nil {
		return nil
	}
	return []grpc.ServerOption{grpc.ChainUnaryInterceptor(s.traceUnary), grpc.ChainStreamInterceptor(s.traceStream)}
}

func (s *Server) traceUnary(
	ctx context.Context, req any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler,
) (reply any, err error) {
	if !isOurs(info.FullMethod) {
		return handler(ctx, req)
	}
	ctx, span := s.startSpan(ctx, info.FullMethod)
	defer func() { endSpan(span, err) }()
	return handler(ctx, req)
}

func (s *Server) traceStream(
	srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler,
) (err error) {
	// Strangers must not be able to fill the traces.
	if !isOurs(info.FullMethod) || refusalOf(stream.Context()) != nil {
		return handler(srv, stream)
	}
	ctx, span := s.startSpan(stream.Context(), info.FullMethod)
	defer func() { endSpan(span, err) }()
	return handler(srv, clientStream{stream, ctx})
}

// startSpan continues the caller's trace, if its call has a W3C trace context.
func (s *Server) startSpan(ctx context.Context, fullMethod string) (context.Context, trace.Span) {
	if parent := metadata.ValueFromIncomingContext(ctx, "traceparent"); len(parent) == 1 {
		headers := propagation.MapCarrier{"traceparent": parent[0]}
		if state := metadata.ValueFromIncomingContext(ctx, "tracestate"); len(state) == 1 {
			headers["tracestate"] = state[0]
		}
		ctx = propagation.TraceContext{}.Extract(ctx, headers)
	}
	return s.options.Tracer.Start(ctx, fullMethod[1:], trace.WithSpanKind(trace.SpanKindServer))
}

// endSpan leaves out the text of an error, which can name timelines and users.
func endSpan(span trace.Span, err error) {
	if span.IsRecording() {
		code := status.Code(err)
		span.SetAttributes(attribute.String("rpc.system", "grpc"), attribute.Int("rpc.grpc.status_code", int(code)))
		if err != nil {
			span.SetStatus(otelcodes.Error, code.String())
		}
	}
	span.End()
}

// withTraceContext returns ctx for a call to the leader that continues the trace of ctx.
func (s *Server) withTraceContext(ctx context.Context) context.Context {
	if s.options.Tracer == nil {
		return ctx
	}
	headers := propagation.MapCarrier{}
	propagation.TraceContext{}.Inject(ctx, headers)
	for key, value := range headers {
		ctx = metadata.AppendToOutgoingContext(ctx, key, value)
	}
	return ctx
}
