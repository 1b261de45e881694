package service

import (
	"context"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"tidemark"
	"tidemark/internal/raftlog"
)

// Spans are made afterwards, from times that a proposal has anyway. So the floors below know nothing of traces,
// and a call that is not traced pays nothing there.

// traceSteps adds the steps of a proposal that was made at a time to the span of ctx, if that is recorded.
func (pr *proposer) traceSteps(ctx context.Context, proposed time.Time, p *raftlog.Proposal) {
	if pr.tracer == nil || p.Applied == 0 || !trace.SpanFromContext(ctx).IsRecording() {
		return
	}
	index := trace.WithAttributes(attribute.Int64("tidemark.log_index", int64(p.Position.Index)))
	start := proposed
	for _, step := range []struct {
		name string
		end  tidemark.Time
	}{{"queue", p.Sent}, {"replication", p.Committed}, {"apply", p.Applied}} {
		_, span := pr.tracer.Start(ctx, step.name, trace.WithTimestamp(start), index)
		start = time.Unix(0, int64(step.end))
		span.End(trace.WithTimestamp(start))
	}
}

// traceGroup makes a trace of its own for a group of appends, linked to that of its stream. A stream can last for
// days, and carries the appends of many callers.
func (a *appendStream) traceGroup(group *appendGroup, p *raftlog.Proposal) {
	tracer := a.service.proposer.tracer
	if tracer == nil || p.Applied == 0 {
		return
	}
	ctx, span := tracer.Start(a.ctx, "AppendStream group", trace.WithNewRoot(), trace.WithTimestamp(group.proposed))
	if span.IsRecording() {
		span.AddLink(trace.LinkFromContext(a.ctx))
		span.SetAttributes(attribute.Int("tidemark.appends", len(p.Results)))
		a.service.proposer.traceSteps(ctx, group.proposed, p)
	}
	span.End()
}
