package sim

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/jepsen/history"
	"tidemark/jepsen/internal/scenario"
	"tidemark/rpc/service"
)

// play runs the scenarios that suit the options until stop is closed.
func (r *run) play(stop <-chan struct{}) {
	options := &r.cluster.options
	calls := &scenarioCalls{cluster: r.cluster}
	r.stage = &scenario.Stage{
		Cluster: calls, Seed: options.Seed, Now: r.recorder.Now,
		Rest: func(_ context.Context, d time.Duration) bool { return sleepUnless(stop, d) },
	}
	names := scenario.Names()
	switch {
	case options.removals:
		names = []string{scenario.Removal}
		r.stage.Guard = calls
	case options.Installs || options.backlog != "":
		names = []string{scenario.Removal}
	case !options.mixed() || options.Transfers || options.FailingSyncs || options.outages || options.fullDisks ||
		options.deposals:
		return // these runs are about one thing, and the others have the same faults
	case options.MaxAge < 24*time.Hour:
		return // a policy trims their rooms
	}
	var playing sync.WaitGroup
	for _, name := range names {
		playing.Go(func() { r.stage.Play(context.Background(), name) })
	}
	playing.Wait()
}

// finishScenarios reads their final state. Messages expire meanwhile, so the nodes must settle again.
func (r *run) finishScenarios() {
	faults := r.recorder.History().Faults
	stepped := slices.ContainsFunc(faults, func(f history.Fault) bool { return f.Name == clockStep })
	if err := r.stage.Finish(context.Background(), r.stage.Cluster.Nodes(), stepped); err != nil {
		r.cluster.noteFailure(err)
	}
}

// judgeScenarios adds what their checkers find to a result.
func (r *run) judgeScenarios(result *Result) {
	verdict := scenario.Check(&r.stage.Record, result.History.Faults)
	for _, a := range verdict.Anomalies {
		result.Failures = append(result.Failures, &Finding{a.Checker, errors.New(a.Summary)})
	}
	result.scenarios = verdict.Counts
}

// scenarioCalls implements scenario.Cluster. A write makes one attempt, through a node that answers.
type scenarioCalls struct {
	cluster *Cluster
	calls   atomic.Uint64
}

// client returns one for a single call, since a client serves one goroutine.
func (s *scenarioCalls) client() *client {
	return &client{cluster: s.cluster, rng: rand.New(rand.NewPCG(s.cluster.options.Seed, s.calls.Add(1)))}
}

func writeOnce[T any](s *scenarioCalls, do func(context.Context, *service.Service) (T, error)) (result T, err error) {
	c := s.client()
	node := c.anyNode()
	for tries := 0; node.answering() == nil && tries < len(s.cluster.Nodes); tries++ {
		node = c.anyNode()
	}
	err = c.visit(node, func(ctx context.Context, p *instance) (err error) {
		result, err = onLeader(ctx, p, do)
		return err
	})
	return result, err
}

// readAt gives up when ctx ends. It does not ask a node that joins anew: that one has only the id of its predecessor,
// and may show older data.
func (s *scenarioCalls) readAt(
	ctx context.Context, at scenario.At, do func(context.Context, *instance, service.Consistency) error,
) error {
	var consistency service.Consistency
	if at.Local {
		consistency.Kind = service.Local
	}
	return s.client().visit(s.cluster.node(at.Node), func(admitted context.Context, p *instance) error {
		admitted, cancel := context.WithCancel(admitted)
		defer cancel()
		defer context.AfterFunc(ctx, cancel)()
		if p.node.rejoining.Load() {
			return errDown
		}
		return do(admitted, p, consistency)
	})
}

func (s *scenarioCalls) Nodes() (ids []string) {
	for _, node := range s.cluster.Nodes {
		ids = append(ids, node.ID)
	}
	return ids
}

func (s *scenarioCalls) Append(
	_ context.Context, d tidemark.Draft, inboxes ...tidemark.TimelineID,
) (scenario.Appended, error) {
	w, err := writeOnce(s, func(ctx context.Context, s *service.Service) (service.Written[fsm.AppendResult], error) {
		return s.Append(ctx, &fsm.Append{Draft: d, FanOut: tidemark.FanOut{Inboxes: inboxes}})
	})
	return scenario.Appended{Seq: w.Result.SeqID, Time: w.Result.ServerTime}, err
}

func (s *scenarioCalls) Revise(
	_ context.Context, d tidemark.Draft, target tidemark.SeqID, redact bool,
) (tidemark.SeqID, error) {
	w, err := writeOnce(s, func(ctx context.Context, s *service.Service) (service.Written[fsm.ReviseResult], error) {
		return s.Revise(ctx, &fsm.Revise{Draft: d, SeqID: target, Redact: redact})
	})
	return w.Result.SeqID, err
}

func (s *scenarioCalls) Trim(_ context.Context, timeline tidemark.TimelineID, first tidemark.SeqID) error {
	_, err := writeOnce(s, func(ctx context.Context, s *service.Service) (any, error) {
		return s.Trim(ctx, &service.TrimRequest{Timeline: timeline, First: first})
	})
	return err
}

func (s *scenarioCalls) Delete(_ context.Context, timeline tidemark.TimelineID) error {
	_, err := writeOnce(s, func(ctx context.Context, s *service.Service) (any, error) {
		return s.DeleteTimeline(ctx, &fsm.DeleteTimeline{Timeline: timeline})
	})
	return err
}

func (s *scenarioCalls) SetLifetime(_ context.Context, timeline tidemark.TimelineID, lifetime time.Duration) error {
	set := map[string]string{tidemark.LifetimeAttribute: strconv.Itoa(int(lifetime / time.Second))}
	_, err := writeOnce(s, func(ctx context.Context, s *service.Service) (any, error) {
		return s.UpdateTimeline(ctx, &fsm.UpdateTimeline{Timeline: timeline, Set: tidemark.AttributesFromMap(set)})
	})
	return err
}

func (s *scenarioCalls) Read(ctx context.Context, at scenario.At, r query.Range) (scenario.Page, error) {
	if r.Tags != nil {
		r.Tags = new(*r.Tags) // the service sets its user
	}
	var page service.Page
	err := s.readAt(ctx, at, func(ctx context.Context, p *instance, consistency service.Consistency) (err error) {
		page, err = p.service.Read(ctx, &service.ReadRequest{Range: r, Consistency: consistency})
		page.Release()
		return err
	})
	return scenario.Page{
		First: page.Head.First, Last: page.Head.Last, Messages: page.Messages, Summaries: page.Summaries,
		More: page.More, Staleness: page.Staleness,
	}, err
}

func (s *scenarioCalls) Count(ctx context.Context, at scenario.At, q scenario.TagQuery) (scenario.TagCounts, error) {
	var counts service.TagCounts
	err := s.readAt(ctx, at, func(ctx context.Context, p *instance, consistency service.Consistency) (err error) {
		counts, err = p.service.CountTags(ctx, &service.CountTagsRequest{
			TagQuery:    query.TagQuery{Timeline: q.Timeline, Reader: q.Reader, Tags: q.Tags, SeqIDs: q.SeqIDs},
			Consistency: consistency,
		})
		return err
	})
	if err != nil {
		return scenario.TagCounts{}, fmt.Errorf("count tags: %w", err)
	}
	return scenario.TagCounts{Last: counts.Last, Counts: counts.Counts, Summaries: counts.Summaries}, nil
}
