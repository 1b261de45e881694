package server

import (
	"math/rand/v2"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"

	"tidemark/internal/auth/access"
	"tidemark/internal/auth/authn"
)

// newSampler traces a share of the calls. A call with a trace context decides for itself, unless a device makes it.
func newSampler(ratio float64) sdktrace.Sampler {
	return sdktrace.ParentBased(sdktrace.TraceIDRatioBased(ratio),
		sdktrace.WithRemoteParentSampled(askedSampler{ratio}))
}

// askedSampler decides for calls that ask to be traced. Any user could otherwise fill the operator's trace store.
type askedSampler struct{ ratio float64 }

// ShouldSample implements sdktrace.Sampler. It draws at random, because a device chooses its own trace id.
func (s askedSampler) ShouldSample(p sdktrace.SamplingParameters) sdktrace.SamplingResult {
	result := sdktrace.SamplingResult{Tracestate: trace.SpanContextFromContext(p.ParentContext).TraceState()}
	if !isDevice(authn.CallerOf(p.ParentContext)) || rand.Float64() < s.ratio {
		result.Decision = sdktrace.RecordAndSample
	}
	return result
}

// Description implements sdktrace.Sampler.
func (askedSampler) Description() string { return "AlwaysOnExceptForDevices" }

// isDevice reports whether a caller has a JSON Web Token and only the verbs of an end user. For a forwarded call, the
// node that received it has decided already.
func isDevice(caller *authn.Caller) bool {
	if caller == nil || caller.Method != authn.Token || caller.Forwarded {
		return false
	}
	p, err := caller.Permissions()
	return err != nil || p.Somewhere()&access.BackendVerbs == 0
}
