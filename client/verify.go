package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Digest is the digest of a timeline up to the message with the SeqID.
type Digest struct {
	SeqID  tidemark.SeqID
	Digest tidemark.Digest
}

func (d Digest) compare(seq tidemark.SeqID) int { return cmp.Compare(d.SeqID, seq) }

// Verified is the result of a comparison of digests with those of the cluster.
type Verified struct {
	// Equal reports whether all digests match. Everything up to the last of them is then equal too.
	Equal bool
	// EqualTo is the last SeqID up to which everything is equal, or 0 for none. Unless Equal is
	// set, the first difference is after EqualTo and not after DiffersAt.
	EqualTo, DiffersAt tidemark.SeqID
	// Digest is the digest of the cluster at DiffersAt, or zero if the timeline ends before that.
	Digest tidemark.Digest
	// Timeline is the head of the timeline in the same view of the state.
	Timeline Timeline
}

// verifyPoints converts digests for a request.
func verifyPoints(digests []Digest) []*pb.VerifyPoint {
	converted := make([]*pb.VerifyPoint, len(digests))
	for i := range digests {
		converted[i] = &pb.VerifyPoint{SeqId: uint64(digests[i].SeqID), Digest: digests[i].Digest[:]}
	}
	return converted
}

// VerifyDigests compares 1 to 1,024 digests, in ascending order of SeqID, with those of the
// timeline. It skips digests of messages that were trimmed. If all of them were, the error wraps
// [tidemark.ErrMessageNotFound]. Pass at most one consistency; the default is that of the client.
func (c *Client) VerifyDigests(
	ctx context.Context, timeline tidemark.TimelineID, digests []Digest, consistency ...Consistency,
) (Verified, error) {
	request := &pb.VerifyRequest{
		Timeline: string(timeline), Consistency: c.requestConsistency(consistency...), Points: verifyPoints(digests),
	}
	reply, err := ask(ctx, c, call{name: "Verify"}, pb.TimelineServiceClient.Verify, request)
	return Verified{
		Equal:     reply.GetEqual(),
		EqualTo:   tidemark.SeqID(reply.GetEqualToSeqId()),
		DiffersAt: tidemark.SeqID(reply.GetDiffersAtSeqId()),
		Digest:    digestOf(reply.GetDigest()),
		Timeline:  timelineOf(reply.GetTimeline()),
	}, err
}

// LastEqual returns the last SeqID among digests up to which the timeline equals what the device
// has, or 0 for none. Later messages on the device belong to another history and should be deleted
// there. digests are in ascending order of SeqID.
//
// Each call to the cluster compares up to 1,024 digests, evenly spread, and the next call those
// around the first difference. A million digests take two calls. Pass at most one consistency; the
// default is that of the client.
func (c *Client) LastEqual(
	ctx context.Context, timeline tidemark.TimelineID, digests []Digest, consistency ...Consistency,
) (last tidemark.SeqID, err error) {
	for len(digests) > 0 {
		step := (len(digests) + tidemark.MaxVerifyPoints - 1) / tidemark.MaxVerifyPoints
		var some []Digest
		for i := len(digests) - 1; i >= 0; i -= step {
			some = append(some, digests[i])
		}
		slices.Reverse(some)
		verified, err := c.VerifyDigests(ctx, timeline, some, consistency...)
		if errors.Is(err, tidemark.ErrTimelineNotFound) || errors.Is(err, tidemark.ErrMessageNotFound) {
			return last, nil // nothing is left that could be equal
		}
		if err != nil {
			return 0, err
		}
		last = max(last, verified.EqualTo)
		if verified.Equal {
			return last, nil
		}
		from, _ := slices.BinarySearchFunc(digests, last+1, Digest.compare)
		to, _ := slices.BinarySearchFunc(digests, verified.DiffersAt, Digest.compare)
		digests = digests[from:to]
	}
	return last, nil
}

// Verify checks that the cluster has the same messages, and the same history before them. messages
// is a contiguous run of one timeline, and previous is the digest before it, as in
// [Page.PreviousDigest].
//
// Verify computes the digests from the contents of the messages, so it trusts nothing that a node
// has sent except the original content of compacted revision entries. Then it compares up to 1,024
// of the digests with those of the cluster. They are evenly spread, so that a difference is located
// within a part of the run.
//
// The error wraps [tidemark.ErrCorrupt] if a message does not match the digest that it carries: the
// message was damaged in transit or wherever it was stored.
func (c *Client) Verify(
	ctx context.Context, previous tidemark.Digest, messages []Message, consistency ...Consistency,
) (Verified, error) {
	if len(messages) == 0 {
		return Verified{}, tidemark.Invalid("messages", "must not be empty")
	}
	digest := previous
	if messages[0].SeqID == 1 {
		digest = tidemark.InitialDigest(messages[0].Timeline)
	}
	step := (len(messages) + tidemark.MaxVerifyPoints - 1) / tidemark.MaxVerifyPoints
	var points []Digest
	for i := range messages {
		m := &messages[i]
		if m.Timeline != messages[0].Timeline || m.SeqID != messages[0].SeqID+tidemark.SeqID(i) {
			return Verified{}, tidemark.Invalid(fmt.Sprintf("messages[%d]", i),
				"is message %d of %s, not the next one of %s", m.SeqID, m.Timeline, messages[0].Timeline)
		}
		var err error
		if digest, err = m.NextDigest(digest); err != nil {
			return Verified{}, err
		}
		if digest != m.Digest {
			return Verified{}, fmt.Errorf("%w: message %d of %s has the digest %s, but its content results in %s",
				tidemark.ErrCorrupt, m.SeqID, m.Timeline, m.Digest, digest)
		}
		if (i+1)%step == 0 || i == len(messages)-1 {
			points = append(points, Digest{m.SeqID, digest})
		}
	}
	return c.VerifyDigests(ctx, messages[0].Timeline, points, consistency...)
}

// NextDigest computes the digest of the message from its content and the digest of the message
// before it, which is [tidemark.InitialDigest] for the first. docs/reference/format.md defines the digest.
// The error wraps [tidemark.ErrInvalid] if a time is out of range.
func (m *Message) NextDigest(previous tidemark.Digest) (tidemark.Digest, error) {
	draft, err := m.Tidemark()
	if err != nil {
		return tidemark.Digest{}, err
	}
	serverTime, err := tidemark.TimeOf("server_time", m.ServerTime)
	if err != nil {
		return tidemark.Digest{}, err
	}
	message := tidemark.Message{
		Draft: draft, SeqID: m.SeqID, ServerTime: serverTime, Digest: m.Digest,
		Source: m.Source, Revision: m.Revision, Revises: m.Revises, Withheld: m.Withheld,
	}
	return message.ChainDigest(previous), nil
}
