package workload

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/query"
	"tidemark/jepsen/internal/scenario"
	pb "tidemark/rpc/tidemarkv1"
)

// shared is the scenario with a name, which the simulation plays too. It has its own threads, pace and record.
func shared(name string) Workload {
	return Workload{name, 1, func(ctx context.Context, t *Thread) {
		if t.Stage != nil {
			t.Stage.Play(ctx, name)
		}
	}}
}

// SetStage prepares Stage. The doors of a secure cluster must have Unsigned.
func (e *Environment) SetStage(secure bool) {
	calls := scenarioCalls{e}
	e.Stage = &scenario.Stage{Cluster: calls, Seed: e.Seed, Now: e.Recorder.Now, Rest: e.rest}
	if secure {
		e.Stage.Guard = calls
	}
}

// scenarioCalls implements scenario.Cluster and scenario.Guard with the doors.
type scenarioCalls struct{ env *Environment }

var errNoDoor = errors.New("the node was removed")

// door returns the door to a node, or one that leads anywhere for "".
func (s scenarioCalls) door(node string) (*Door, error) {
	for _, door := range s.env.Doors() {
		if door.Node == node {
			return door, nil
		}
	}
	return nil, fmt.Errorf("%s: %w", node, errNoDoor)
}

// anywhere relies on the promise of SetDoors that such a door is always open.
func (s scenarioCalls) anywhere() *client.Client {
	door, _ := s.door("")
	return door.SDK
}

func (s scenarioCalls) Nodes() (ids []string) {
	for _, door := range s.env.Doors() {
		if door.Node != "" {
			ids = append(ids, door.Node)
		}
	}
	return ids
}

func (s scenarioCalls) Append(
	ctx context.Context, d tidemark.Draft, inboxes ...tidemark.TimelineID,
) (scenario.Appended, error) {
	var options []client.AppendOption
	if len(inboxes) > 0 {
		options = append(options, client.FanOutTo(inboxes...))
	}
	result, err := s.anywhere().Append(ctx, client.Draft{
		Timeline: d.Timeline, ID: d.ID, Sender: d.Sender, Payload: d.Payload, Attributes: d.Attributes.Map(),
	}, options...)
	if err != nil {
		return scenario.Appended{}, err
	}
	return scenario.Appended{Seq: result.SeqID, Time: tidemark.Time(result.ServerTime.UnixNano())}, nil
}

func (s scenarioCalls) Revise(
	ctx context.Context, d tidemark.Draft, target tidemark.SeqID, redact bool,
) (tidemark.SeqID, error) {
	options := []client.ReviseOption{client.RevisionID(d.ID), client.RevisedBy(d.Sender)}
	if redact {
		result, err := s.anywhere().Redact(ctx, d.Timeline, target, options...)
		return result.SeqID, err
	}
	content := client.Content{Payload: d.Payload, Attributes: d.Attributes.Map()}
	result, err := s.anywhere().Revise(ctx, d.Timeline, target, content, append(options, client.ReplaceContent())...)
	return result.SeqID, err
}

func (s scenarioCalls) Trim(ctx context.Context, timeline tidemark.TimelineID, first tidemark.SeqID) error {
	_, err := s.anywhere().Trim(ctx, timeline, first)
	return err
}

func (s scenarioCalls) Delete(ctx context.Context, timeline tidemark.TimelineID) error {
	_, err := s.anywhere().DeleteTimeline(ctx, timeline)
	return err
}

func (s scenarioCalls) SetLifetime(ctx context.Context, timeline tidemark.TimelineID, lifetime time.Duration) error {
	_, err := s.anywhere().SetLifetime(ctx, timeline, lifetime)
	return err
}

func consistencyAt(at scenario.At) client.Consistency {
	if at.Local {
		return client.Local(0)
	}
	return client.Linearizable()
}

func readOptionsOf(r *query.Range) []client.ReadOption {
	options := []client.ReadOption{client.Newest(0), client.Limit(r.Limit)}
	if r.Start == query.StartSeq {
		options[0] = client.From(r.Seq)
	}
	if r.Tags == nil {
		return options
	}
	options = append(options, client.As(r.Reader), client.Tagged(r.Tags.Tags...))
	if r.Tags.WithSummaries {
		options = append(options, client.WithSummaries())
	}
	if r.Tags.WithoutReactions {
		options = append(options, client.WithoutReactions())
	}
	if r.Tags.WithoutReplies {
		options = append(options, client.WithoutReplies())
	}
	return options
}

func (s scenarioCalls) Read(ctx context.Context, at scenario.At, r query.Range) (scenario.Page, error) {
	door, err := s.door(at.Node)
	if err != nil {
		return scenario.Page{}, err
	}
	page, err := door.SDK.Read(ctx, r.Timeline, append(readOptionsOf(&r), consistencyAt(at))...)
	if err != nil {
		return scenario.Page{}, err
	}
	seen := scenario.Page{
		First: page.Timeline.First, Last: page.Timeline.Last, More: page.More, Staleness: page.Staleness,
	}
	for _, m := range page.Messages {
		seen.Messages = append(seen.Messages, tidemark.Message{
			Draft: tidemark.Draft{ID: m.ID, Payload: m.Payload},
			SeqID: m.SeqID, Source: m.Source, Revision: m.Revision, Revises: m.Revises,
		})
		if m.Summary != nil {
			seen.Summaries = append(seen.Summaries, *m.Summary)
		}
	}
	return seen, nil
}

func (s scenarioCalls) Count(ctx context.Context, at scenario.At, q scenario.TagQuery) (scenario.TagCounts, error) {
	door, err := s.door(at.Node)
	if err != nil {
		return scenario.TagCounts{}, err
	}
	asked := client.TagQuery{Tags: q.Tags, SeqIDs: q.SeqIDs, Reader: q.Reader}
	counts, err := door.SDK.CountTags(ctx, q.Timeline, asked, consistencyAt(at))
	return scenario.TagCounts{Last: counts.Last, Counts: counts.Counts, Summaries: counts.Summaries}, err
}

func (s scenarioCalls) CreateKey(ctx context.Context, name string, user tidemark.Principal) (string, error) {
	created, err := s.anywhere().Access().CreateKey(ctx, name, user, 0)
	return created.Key, err
}

func (s scenarioCalls) RevokeKey(ctx context.Context, name string) error {
	_, err := s.anywhere().Access().RevokeKey(ctx, name)
	return err
}

func (s scenarioCalls) SetGrant(ctx context.Context, g tidemark.Grant, given bool) error {
	change := s.anywhere().Access().Revoke
	if given {
		change = s.anywhere().Access().Grant
	}
	_, err := change(ctx, g)
	return err
}

func (s scenarioCalls) SetParticipants(
	ctx context.Context, timeline tidemark.TimelineID, change tidemark.ParticipantChange,
) error {
	_, err := s.anywhere().SetParticipants(ctx, timeline, change)
	return err
}

func (s scenarioCalls) Admits(ctx context.Context, node, key string, timeline tidemark.TimelineID) (bool, error) {
	door, err := s.door(node)
	if err != nil {
		return false, err
	}
	local := &pb.Consistency{Level: &pb.Consistency_Local_{Local: &pb.Consistency_Local{}}}
	_, err = door.Unsigned.Read(metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+key),
		&pb.ReadRequest{Timeline: string(timeline), Limit: 1, Consistency: local})
	if code := status.Code(err); code == codes.Unauthenticated || code == codes.PermissionDenied {
		return false, nil
	}
	return err == nil, err
}
