package search

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark/internal/api/reasons"
	pb "tidemark/rpc/tidemarkv1"
)

const (
	// queryTimeout is longer than an election, so a caller does not notice one.
	queryTimeout = 10 * time.Second
	// maxCandidates bounds the hits that one pass keeps for the nodes to judge.
	maxCandidates = 8192
)

// search answers a request of the holder of the token in ctx.
func (s *Server) search(ctx context.Context, r *pb.SearchRequest) (answer *pb.SearchResponse, err error) {
	defer func(began time.Time) { s.metrics.count(err, time.Since(began)) }(time.Now())
	q, err := parse(r)
	if err != nil {
		return nil, err
	}
	done, err := s.admit(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	user, leave, err := s.admitUser(ctx)
	if err != nil {
		return nil, err
	}
	defer leave()
	v, err := s.sightOf(ctx, user, r)
	if err != nil {
		return nil, err
	}
	if s.stuck.Load() != nil { // the cause names files, so only the operator learns it
		return nil, status.Errorf(codes.Unavailable, "%v, and may have text that was removed since; "+
			"the log of the search server has the cause", errIndexFails)
	}
	if known := s.lifetimes.Load(); known != nil && !r.GetTimelines() {
		q.lifetimes = *known
	}
	q.now = s.now().UnixNano()
	answer = &pb.SearchResponse{IndexedPrefix: s.options.Prefix}
	before := s.progress.Load() // the snapshot has at least this
	if since := max(before.Since, s.windowStart()); since > 0 && !r.GetTimelines() {
		q.since = max(q.since, since)
		answer.IndexedSince = timestamppb.New(time.Unix(0, since))
	}
	err = s.index.view(func(reader *snapshot) error { return q.answer(ctx, reader, v, answer) })
	if errors.Is(err, context.DeadlineExceeded) {
		timeout := reasons.StatusOf(err, nil).Proto() // which has only the text of context.DeadlineExceeded
		timeout.Message += fmt.Sprintf(": the limit of a query is %v; add words, or name a timeline", s.timeout)
		err = status.ErrorProto(timeout)
	}
	if err != nil {
		return nil, err
	}
	if answer.Rebuilding = before.Position.IsZero() || s.progress.Load().Position.IsZero(); !answer.Rebuilding {
		answer.Lag = durationpb.New(time.Since(before.Complete))
	}
	return answer, nil
}

// answer fills in the hits, the token and the total.
func (q *query) answer(ctx context.Context, reader *snapshot, v *sight, to *pb.SearchResponse) error {
	page, total, err := q.page(ctx, reader, v)
	if err != nil {
		return err
	}
	if v.complete() { // otherwise it may count what the caller may not read
		to.Total = &total
	}
	if len(page) > q.size {
		page = page[:q.size]
		to.NextPageToken = page[q.size-1].Token()
	}
	for _, r := range page {
		if err := ctx.Err(); err != nil {
			return err
		}
		hit, err := load(reader, r.ID)
		if err != nil {
			return err
		}
		hit.Score, hit.Snippet = r.Score, snippet(textOf(hit), q.shown())
		to.Hits = append(to.Hits, hit)
	}
	return nil
}

// page returns the next hits that the caller may read: one more than the size of a page if there are so many. A short
// or empty page is therefore always the last, and never a sign of hidden hits.
func (q *query) page(ctx context.Context, reader *snapshot, v *sight) ([]rank, uint64, error) {
	var page []rank
	after := q.after
	for n := q.size + 1; ; n = min(8*n, maxCandidates) {
		candidates, total, err := q.first(ctx, reader, v, after, n)
		if err != nil {
			return nil, 0, err
		}
		outdated, err := v.prepare(ctx, candidates)
		if outdated && err == nil {
			candidates, total, err = q.first(ctx, reader, v, after, n)
		}
		if err != nil {
			return nil, 0, err
		}
		for _, r := range candidates {
			timeline := timelineOf(r.ID)
			if _, known := v.judge(timeline); !known {
				if err := v.ask(ctx, timeline); err != nil {
					return nil, 0, err
				}
			}
			if !v.hides(timeline, func() string { return r.ID }) {
				if page = append(page, r); len(page) > q.size {
					return page, total, nil
				}
			}
		}
		if len(candidates) < n {
			return page, total, nil
		}
		after = &candidates[n-1]
	}
}

// first returns the first n matches after a rank, and the number of all matches. Both leave out the timelines that
// are known to be hidden.
func (q *query) first(ctx context.Context, reader *snapshot, v *sight, after *rank, n int) ([]rank, uint64, error) {
	best, total := &selection{order: q.order, after: after, size: n}, uint64(0)
	for _, segment := range reader.segments {
		m := matcher{segment: segment, ctx: ctx}
		if total += m.collect(q, v, best); !m.ok(ctx.Err()) {
			return nil, 0, m.failed
		}
	}
	return best.sorted(), total, nil
}
