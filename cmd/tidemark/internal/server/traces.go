package server

import (
	"context"
	"fmt"
	"net/url"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracegrpc"
	"go.opentelemetry.io/otel/sdk/resource"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"

	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/overload/ratelog"
)

// Traces says where the node sends OpenTelemetry traces, and how many.
type Traces struct {
	// Endpoint is the URL of a receiver of OTLP over gRPC, with the scheme http or https; empty for no traces.
	Endpoint string
	// Ratio is the share of calls that are traced, 0 to 1, of those whose callers have not decided that.
	Ratio float64
}

func (t *Traces) check() error {
	if !(t.Ratio >= 0 && t.Ratio <= 1) {
		return exit.Usagef("--trace-ratio must be 0 to 1; it is %v", t.Ratio)
	}
	if t.Endpoint == "" {
		return nil
	}
	// The value is not quoted, because it may hold a password.
	u, err := url.Parse(t.Endpoint)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" || u.User != nil || u.RawQuery != "" {
		return exit.Usagef("--otlp-endpoint must be http://HOST:PORT or https://HOST:PORT")
	}
	return nil
}

// flushTimeout is how long the last spans can delay the end of the process.
const flushTimeout = 2 * time.Second

// openTraces sets the tracer, if the node exports traces. No call waits for the receiver: spans that do not fit
// into the exporter's queue are dropped. The returned function sends those that are left.
func (s *server) openTraces(ctx context.Context) (end func(), err error) {
	cfg := s.cfg.Traces
	if cfg.Endpoint == "" {
		return func() {}, nil
	}
	var failures ratelog.Lines[string]
	otel.SetErrorHandler(otel.ErrorHandlerFunc(func(err error) {
		failures.Warn(s.logger, "export", "cannot send traces", "error", err)
	}))
	exporter, err := otlptracegrpc.New(ctx, otlptracegrpc.WithEndpointURL(cfg.Endpoint))
	if err != nil {
		return nil, fmt.Errorf("--otlp-endpoint: %w", err)
	}
	provider := sdktrace.NewTracerProvider(
		sdktrace.WithBatcher(exporter),
		sdktrace.WithSampler(newSampler(cfg.Ratio)),
		sdktrace.WithResource(resource.NewSchemaless(
			attribute.String("service.name", "tidemark"), attribute.String("service.version", s.cfg.Version),
			attribute.String("service.instance.id", s.cfg.NodeID),
		)),
	)
	s.tracer = provider.Tracer("tidemark")
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), flushTimeout)
		defer cancel()
		if err := provider.Shutdown(ctx); err != nil {
			s.logger.Warn("cannot send the last traces", "error", err)
		}
	}, nil
}
