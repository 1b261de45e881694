package client

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// SetPolicy sets the retention policy for the timelines whose ids begin with the policy's prefix:
// which messages the leader may trim, when it removes the cursors of inactive readers, when it
// compacts superseded revision entries, and when it moves entries to the archive. It replaces the
// whole previous policy of the same prefix. A policy without any condition removes that one.
// [Client.TryPolicy] counts the messages that either change would remove.
//
// It is idempotent. Like [Client.UpdateTimeline], it can take effect late after a failed attempt.
func (c *Client) SetPolicy(ctx context.Context, policy tidemark.Policy) error {
	_, err := c.setPolicy(ctx, false, policy)
	return err
}

// optionalDuration returns nil for 0, which stands for no condition.
func optionalDuration(d time.Duration) *durationpb.Duration {
	if d == 0 {
		return nil
	}
	return durationpb.New(d)
}

// PolicyTrial is what a policy would trim.
type PolicyTrial struct {
	// Seen is how many timelines with the prefix were examined, at most 10,000. Trimmed is how many
	// of them would lose messages.
	Seen, Trimmed uint64
	// Messages is how many messages would be trimmed. For a condition on bytes, it counts at most
	// 1,000 messages of each timeline.
	Messages uint64
	// Truncated reports whether there is more to examine or to trim than was counted.
	Truncated bool
	// Losses has the 20 timelines that would lose the most, of those that the caller may list.
	Losses []Loss
}

// Loss is how many messages a timeline would lose.
type Loss struct {
	Timeline tidemark.TimelineID
	Messages uint64
}

// TryPolicy returns what would be trimmed now if the policy were set, given the other policies. For
// a policy without a condition, that is what a shorter prefix would trim after the removal. It
// changes nothing.
func (c *Client) TryPolicy(ctx context.Context, policy tidemark.Policy) (PolicyTrial, error) {
	return c.TryPolicies(ctx, policy)
}

// TryPolicies is [Client.TryPolicy] for several changes, which it counts together.
func (c *Client) TryPolicies(
	ctx context.Context, policy tidemark.Policy, more ...tidemark.Policy,
) (PolicyTrial, error) {
	reply, err := c.setPolicy(ctx, true, policy, more...)
	trial := PolicyTrial{
		Seen:      reply.GetTimelinesSeen(),
		Trimmed:   reply.GetTimelinesTrimmed(),
		Messages:  reply.GetMessagesTrimmed(),
		Truncated: reply.GetTruncated(),
	}
	for _, loss := range reply.GetLosses() {
		trial.Losses = append(trial.Losses, Loss{tidemark.TimelineID(loss.GetTimeline()), loss.GetMessages()})
	}
	return trial, err
}

func (c *Client) setPolicy(
	ctx context.Context, dryRun bool, p tidemark.Policy, more ...tidemark.Policy,
) (*pb.SetPolicyResponse, error) {
	if err := p.Validate(); err != nil {
		return nil, err
	}
	request := &pb.SetPolicyRequest{Policy: toPolicy(p), DryRun: dryRun, TogetherWith: convert(more, toPolicy)}
	kind := call{name: "SetPolicy", write: !dryRun, repeatable: true}
	return ask(ctx, c, kind, pb.TimelineServiceClient.SetPolicy, request)
}

func toPolicy(p tidemark.Policy) *pb.Policy {
	return &pb.Policy{
		Prefix:                p.Prefix,
		Exact:                 p.Exact,
		Partial:               p.Partial,
		FirstLimit:            p.FirstLimit,
		MaxAge:                optionalDuration(p.MaxAge),
		MaxMessages:           p.MaxMessages,
		MaxBytes:              p.MaxBytes,
		AckedByAll:            p.AckedByAll,
		KeepAtLeast:           p.KeepAtLeast,
		CursorMaxIdle:         optionalDuration(p.CursorMaxIdle),
		CompactRevisionsAfter: optionalDuration(p.CompactRevisionsAfter),
		ArchiveAfter:          optionalDuration(p.ArchiveAfter),
		KeepHot:               p.KeepHot,
		AckedBy:               names(p.AckedBy),
	}
}

// Policies returns all retention policies, in byte order of their prefixes.
func (c *Client) Policies(ctx context.Context, consistency ...Consistency) ([]tidemark.Policy, error) {
	request := &pb.ListPoliciesRequest{Consistency: c.requestConsistency(consistency...)}
	reply, err := ask(ctx, c, call{name: "ListPolicies"}, pb.TimelineServiceClient.ListPolicies, request)
	return convert(reply.GetPolicies(), policyOf), err
}

func policyOf(p *pb.Policy) tidemark.Policy {
	return tidemark.Policy{
		Prefix:                p.GetPrefix(),
		Exact:                 p.GetExact(),
		Partial:               p.GetPartial(),
		FirstLimit:            p.GetFirstLimit(),
		MaxAge:                durationOf(p.GetMaxAge()),
		MaxMessages:           p.GetMaxMessages(),
		MaxBytes:              p.GetMaxBytes(),
		AckedByAll:            p.GetAckedByAll(),
		KeepAtLeast:           p.GetKeepAtLeast(),
		CursorMaxIdle:         durationOf(p.GetCursorMaxIdle()),
		CompactRevisionsAfter: durationOf(p.GetCompactRevisionsAfter()),
		ArchiveAfter:          durationOf(p.GetArchiveAfter()),
		KeepHot:               p.GetKeepHot(),
		AckedBy:               ids[tidemark.ReaderID](p.GetAckedBy()),
	}
}

// durationOf truncates to milliseconds, the precision of a policy.
func durationOf(d *durationpb.Duration) time.Duration {
	return d.AsDuration().Truncate(time.Millisecond)
}
