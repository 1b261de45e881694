package datacmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

// errTimelineDiffers sets the exit status if a timeline is not the same on all nodes.
var errTimelineDiffers = errors.New("the timeline differs from what was read")

func verifyCommand(a *kit.App) *cobra.Command {
	var consistency ConsistencyFlags
	cmd := &cobra.Command{
		Use:   "verify TIMELINE",
		Short: "Verify that nodes hold the same timeline",
		Long: `Read a whole timeline from the first of --endpoints, recompute the digest of each message from its
contents, and ask each endpoint whether its digests are the same. The exit status is 0 only if all are.

The endpoints may be of different clusters, in any order. One that lacks the oldest or the newest
messages of another differs from it.`,
		Example: "  tidemark verify conv/42 --endpoints 127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return verifyTimeline(cmd.Context(), a, tidemark.TimelineID(args[0]), consistency.Chosen)
		},
	}
	consistency.Register(cmd)
	return kit.AddVerdictFile(cmd, errTimelineDiffers)
}

// verifyDocument is the answer of one node.
type verifyDocument struct {
	Endpoint       string `json:"endpoint"`
	Equal          bool   `json:"equal"`
	EqualToSeqID   uint64 `json:"equal_to_seq_id,string"`
	DiffersAtSeqID uint64 `json:"differs_at_seq_id,omitempty,string"`
	Messages       uint64 `json:"messages,string"`
}

func verifyTimeline(
	ctx context.Context, a *kit.App, timeline tidemark.TimelineID, consistency client.Consistency,
) error {
	// Each page is read at the position of the one before, which a node of another cluster would refuse.
	first := a.Global.Endpoints[:min(1, len(a.Global.Endpoints))]
	c, err := a.ClientOf(first, client.WithoutDiscovery(), client.WithWithheld())
	if err != nil {
		return err
	}
	defer c.Close()
	asking, cancel := context.WithTimeout(ctx, a.Global.Timeout)
	defer cancel()
	head, err := c.Timeline(asking, timeline, consistency)
	if err != nil {
		return err
	}
	points, count, err := recompute(ctx, a, c, head, consistency)
	if err != nil {
		return err
	}
	var documents []verifyDocument
	differs := false
	if len(points) == 0 {
		return exit.Usagef("%s never had a message: nothing to verify", timeline)
	}
	for _, endpoint := range a.Global.Endpoints {
		verified, err := compareWithFirst(ctx, a, endpoint, head, points, c.Position())
		if err != nil {
			return fmt.Errorf("%s: %w", endpoint, err)
		}
		differs = differs || !verified.Equal
		documents = append(documents, verifyDocument{
			Endpoint: endpoint, Equal: verified.Equal, EqualToSeqID: uint64(verified.EqualTo),
			DiffersAtSeqID: uint64(verified.DiffersAt), Messages: count,
		})
	}
	err = kit.PrintList(a, documents, documents, func(t *kit.Table) {
		t.Row("ENDPOINT", "EQUAL", "UP TO", "DIFFERS AT OR BEFORE")
		for _, d := range documents {
			differs := any("")
			if !d.Equal {
				differs = d.DiffersAtSeqID
			}
			t.Row(d.Endpoint, d.Equal, d.EqualToSeqID, differs)
		}
	})
	if err == nil && differs {
		err = errTimelineDiffers
	}
	return err
}

// recompute reads the timeline and computes its digests from the contents. It returns at most
// tidemark.MaxVerifyPoints of them, evenly spread and with the last one.
func recompute(
	ctx context.Context, a *kit.App, c *client.Client, head client.Timeline, consistency client.Consistency,
) (points []client.Digest, count uint64, err error) {
	step, last := tidemark.SeqID(1), client.Digest{SeqID: head.First - 1, Digest: tidemark.InitialDigest(head.ID)}
	if head.First > 1 {
		last.Digest = head.TrimmedDigest
	}
	err = a.Watch(ctx, func(ctx context.Context, progress func()) error {
		for m, err := range c.Messages(ctx, head.ID, client.PageSize(tidemark.MaxPageMessages), consistency) {
			if err != nil {
				return err
			}
			progress()
			if m.SeqID != last.SeqID+1 {
				return fmt.Errorf("messages %d to %d were trimmed during the read; run verify again",
					last.SeqID+1, m.SeqID-1)
			}
			digest, err := m.NextDigest(last.Digest)
			if err != nil {
				return err
			}
			last = client.Digest{SeqID: m.SeqID, Digest: digest}
			count++
			if m.SeqID%step == 0 {
				points = append(points, last)
			}
			if len(points) == tidemark.MaxVerifyPoints {
				step *= 2
				points = everySecond(points)
			}
		}
		return nil
	})
	if n := len(points); err == nil && last.SeqID > 0 && (n == 0 || points[n-1].SeqID != last.SeqID) {
		points = append(points, last)
	}
	return points, count, err
}

// everySecond keeps the second point, the fourth, and so on.
func everySecond(points []client.Digest) []client.Digest {
	kept := points[:0]
	for i := 1; i < len(points); i += 2 {
		kept = append(kept, points[i])
	}
	return kept
}

// compareWithFirst compares an endpoint with the first one, which had head before points were read from it. Appends
// and trims may go on meanwhile, so an endpoint with other ends is equal if the first one has reached those ends since.
func compareWithFirst(
	ctx context.Context, a *kit.App, endpoint string, head client.Timeline, points []client.Digest,
	position tidemark.Position,
) (client.Verified, error) {
	verified, position, err := verifyAt(ctx, a, endpoint, head.ID, points, position)
	theirs := verified.Timeline
	if err != nil || !verified.Equal || (theirs.First == head.First && theirs.Last == points[len(points)-1].SeqID) {
		return verified, err
	}
	end := []client.Digest{{SeqID: theirs.Last, Digest: theirs.Digest}}
	again, _, err := verifyAt(ctx, a, a.Global.Endpoints[0], head.ID, end, position)
	switch {
	case err != nil:
		return verified, fmt.Errorf("compare its last message with %s: %w", a.Global.Endpoints[0], err)
	case theirs.First < head.First || theirs.First > again.Timeline.First:
		return client.Verified{DiffersAt: max(theirs.First, head.First) - 1}, nil
	case !again.Equal:
		return client.Verified{EqualTo: verified.EqualTo, DiffersAt: theirs.Last}, nil
	}
	return verified, nil
}

// verifyAt asks one node, which must have applied position, and returns the position of its answer. A node of another
// cluster, as after an import, answers with its current state.
func verifyAt(
	ctx context.Context, a *kit.App, endpoint string, timeline tidemark.TimelineID, points []client.Digest,
	position tidemark.Position,
) (client.Verified, tidemark.Position, error) {
	c, err := a.ClientOf([]string{endpoint}, client.WithoutDiscovery())
	if err != nil {
		return client.Verified{}, position, err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, a.Global.Timeout)
	defer cancel()
	verified, err := c.VerifyDigests(ctx, timeline, points, client.SessionAt(position))
	if errors.Is(err, tidemark.ErrHistoryChanged) {
		verified, err = c.VerifyDigests(ctx, timeline, points, client.Linearizable())
	}
	return verified, c.Position(), err
}
