package datacmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

// trimRequest keeps the entries from first on if byFirst is set, and otherwise the newest keep messages.
type trimRequest struct {
	timeline    tidemark.TimelineID
	byFirst     bool
	first, keep uint64
}

func trimCommand(a *kit.App) *cobra.Command {
	var r trimRequest
	var yes bool
	cmd := &cobra.Command{
		Use:   "trim TIMELINE --first N | --keep N",
		Short: "Trim the oldest messages of a timeline",
		Long: `Remove the messages before a SeqId, or all but the newest ones, for good. Their message ids hold
for at least seven days. Readers that have not read them yet learn where the timeline begins now.

If the trim would leave no message, and standard input and standard error are a terminal, the
command asks first. --yes skips the question.`,
		Example: "  tidemark trim conv/42 --keep 10000",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			r.timeline = tidemark.TimelineID(args[0])
			r.byFirst = cmd.Flags().Changed("first")
			ctx, err := bound(cmd)
			if err != nil {
				return err
			}
			if a.Interactive && !yes && (r.byFirst || r.keep == 0) {
				if err := confirmTrim(cmd.Context(), a, &r); err != nil {
					return err
				}
			}
			return applyChange(ctx, a, func(ctx context.Context, c *client.Client) (client.Timeline, error) {
				if r.byFirst {
					return c.Trim(ctx, r.timeline, tidemark.SeqID(r.first))
				}
				return c.TrimToNewest(ctx, r.timeline, r.keep)
			})
		},
	}
	cmd.Flags().Uint64Var(&r.first, "first", 0, "first `SeqId` to keep")
	cmd.Flags().Uint64Var(&r.keep, "keep", 0, "keep only the newest `N` messages")
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask before removing all messages")
	addIfHistoryOf(cmd)
	cmd.MarkFlagsOneRequired("first", "keep")
	cmd.MarkFlagsMutuallyExclusive("first", "keep")
	return cmd
}

// confirmTrim asks if the trim would leave no message. It then limits the request to the messages that the
// question has counted, so that those appended meanwhile stay.
func confirmTrim(ctx context.Context, a *kit.App, r *trimRequest) error {
	var head client.Timeline
	var spares bool
	err := a.Call(ctx, func(ctx context.Context, c *client.Client) (err error) {
		if head, err = c.Timeline(ctx, r.timeline); err == nil && r.byFirst {
			spares, err = sparesMessage(ctx, c, head, tidemark.SeqID(r.first))
		}
		return err
	})
	switch {
	case errors.Is(err, tidemark.ErrPermissionDenied):
		return a.Confirm(fmt.Sprintf("This may remove all messages of %s for good; you may not read it to check. "+
			"Continue?", r.timeline))
	case err != nil || spares:
		return err
	}
	if !r.byFirst {
		r.byFirst = true
		r.first = uint64(head.Last + 1)
	}
	if head.Count == 0 {
		return nil
	}
	return a.Confirm(fmt.Sprintf("This empties %s: it removes %s for good. Continue?",
		r.timeline, kit.Counted(head.Count, "message")))
}

// sparesMessage reports whether a trim to first leaves a message. Revision entries do not count.
func sparesMessage(ctx context.Context, c *client.Client, head client.Timeline, first tidemark.SeqID) (bool, error) {
	if first <= head.First || first > head.Last+1 { // The trim does nothing, or the cluster refuses it.
		return true, nil
	}
	for message, err := range c.Messages(ctx, head.ID, client.From(first)) {
		if err != nil || message.Revises == nil {
			return err == nil, err
		}
	}
	return false, nil
}
