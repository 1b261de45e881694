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
// previous policy of the same prefix. A policy without any condition removes that one.
//
// It is idempotent. Like [Client.UpdateTimeline], it can take effect late after a failed attempt.
func (c *Client) SetPolicy(ctx context.Context, policy tidemark.Policy) error {
	_, err := c.setPolicy(ctx, policy, false)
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
}

// TryPolicy returns what a policy would trim now. It changes nothing.
func (c *Client) TryPolicy(ctx context.Context, policy tidemark.Policy) (PolicyTrial, error) {
	reply, err := c.setPolicy(ctx, policy, true)
	return PolicyTrial{
		Seen:      reply.GetTimelinesSeen(),
		Trimmed:   reply.GetTimelinesTrimmed(),
		Messages:  reply.GetMessagesTrimmed(),
		Truncated: reply.GetTruncated(),
	}, err
}

func (c *Client) setPolicy(ctx context.Context, p tidemark.Policy, dryRun bool) (*pb.SetPolicyResponse, error) {
	if err := p.Validate(); err != nil {
		return nil, err
	}
	policy := &pb.Policy{
		Prefix:                p.Prefix,
		MaxAge:                optionalDuration(p.MaxAge),
		MaxMessages:           p.MaxMessages,
		MaxBytes:              p.MaxBytes,
		AckedByAll:            p.AckedByAll,
		KeepAtLeast:           p.KeepAtLeast,
		CursorMaxIdle:         optionalDuration(p.CursorMaxIdle),
		CompactRevisionsAfter: optionalDuration(p.CompactRevisionsAfter),
		ArchiveAfter:          optionalDuration(p.ArchiveAfter),
		KeepHot:               p.KeepHot,
	}
	for _, reader := range p.AckedBy {
		policy.AckedBy = append(policy.AckedBy, string(reader))
	}
	kind := call{name: "SetPolicy", write: !dryRun, repeatable: true}
	return ask(ctx, c, kind, pb.TimelineServiceClient.SetPolicy, &pb.SetPolicyRequest{Policy: policy, DryRun: dryRun})
}

// Policies returns all retention policies, in byte order of their prefixes.
func (c *Client) Policies(ctx context.Context, consistency ...Consistency) ([]tidemark.Policy, error) {
	request := &pb.ListPoliciesRequest{Consistency: c.requestConsistency(consistency...)}
	reply, err := ask(ctx, c, call{name: "ListPolicies"}, pb.TimelineServiceClient.ListPolicies, request)
	var policies []tidemark.Policy
	for _, p := range reply.GetPolicies() {
		policies = append(policies, policyOf(p))
	}
	return policies, err
}

func policyOf(p *pb.Policy) tidemark.Policy {
	policy := tidemark.Policy{
		Prefix:                p.GetPrefix(),
		MaxAge:                durationOf(p.GetMaxAge()),
		MaxMessages:           p.GetMaxMessages(),
		MaxBytes:              p.GetMaxBytes(),
		AckedByAll:            p.GetAckedByAll(),
		KeepAtLeast:           p.GetKeepAtLeast(),
		CursorMaxIdle:         durationOf(p.GetCursorMaxIdle()),
		CompactRevisionsAfter: durationOf(p.GetCompactRevisionsAfter()),
		ArchiveAfter:          durationOf(p.GetArchiveAfter()),
		KeepHot:               p.GetKeepHot(),
	}
	for _, reader := range p.GetAckedBy() {
		policy.AckedBy = append(policy.AckedBy, tidemark.ReaderID(reader))
	}
	return policy
}

// durationOf truncates to milliseconds, the precision of a policy.
func durationOf(d *durationpb.Duration) time.Duration {
	return d.AsDuration().Truncate(time.Millisecond)
}
