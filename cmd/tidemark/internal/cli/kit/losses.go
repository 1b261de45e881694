package kit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
)

// LossText says how many messages would go, and in which timelines. It is empty if none would.
func LossText(trial client.PolicyTrial) string {
	if trial.Messages == 0 {
		if trial.Truncated {
			return "an unknown number of messages, which could not be counted"
		}
		return ""
	}
	text := Counted(trial.Messages, "message") + " in " + Counted(trial.Trimmed, "timeline")
	if trial.Truncated {
		text = "at least " + text
	}
	var names []string
	for _, loss := range trial.Losses {
		names = append(names, fmt.Sprintf("%s (%d)", loss.Timeline, loss.Messages))
	}
	if len(names) > 0 {
		text += ": " + strings.Join(names, ", ")
		if more := trial.Trimmed - uint64(len(names)); more > 0 {
			text += fmt.Sprintf(" and %d more", more)
		}
	}
	if trial.Truncated {
		text += "; not all could be counted"
	}
	return text
}

// TryChanges counts what the changes of policies would remove. If the archive fails, the count is incomplete. So it is
// if the change is confirmed and the count takes too long: a policy must be settable when it is needed to free a disk.
func TryChanges(
	ctx context.Context, c *client.Client, confirmed bool, changes ...tidemark.Policy,
) (client.PolicyTrial, error) {
	limited := ctx
	if deadline, ok := ctx.Deadline(); ok && confirmed {
		var cancel context.CancelFunc
		limited, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	if len(changes) == 1 && uncovers(limited, c, changes[0]) {
		// A node of 0.6 would count nothing for a removal. It refuses to count two changes.
		changes = []tidemark.Policy{changes[0], changes[0]}
	}
	trial, err := c.TryPolicies(limited, changes[0], changes[1:]...)
	switch {
	case errors.Is(err, tidemark.ErrArchiveUnavailable), errors.Is(err, tidemark.ErrArchiveDamaged),
		err != nil && limited.Err() != nil && ctx.Err() == nil:
		return client.PolicyTrial{Truncated: true}, nil
	case errors.Is(err, tidemark.ErrInvalid) && len(changes) > 1:
		// Name the policy that is refused. If none is, the node is too old to count them together.
		for _, p := range changes {
			if _, err := c.TryPolicy(ctx, p); err != nil {
				return trial, fmt.Errorf("policy %q: %w", p.Prefix, err)
			}
		}
		return client.PolicyTrial{Truncated: true}, nil
	}
	return trial, err
}

// uncovers reports whether a change is a removal that may hand timelines to a policy that trims.
func uncovers(ctx context.Context, c *client.Client, change tidemark.Policy) bool {
	if !change.Empty() {
		return false
	}
	policies, err := c.Policies(ctx)
	return err != nil || MayMissPolicies(ctx, c) || slices.ContainsFunc(policies, func(p tidemark.Policy) bool {
		return p.Prefix != change.Prefix && strings.HasPrefix(change.Prefix, p.Prefix) && p.Trims()
	})
}

// MayMissPolicies reports whether the cluster may have policies that it does not list for the caller.
func MayMissPolicies(ctx context.Context, c *client.Client) bool {
	verbs, err := c.Access().Can(ctx, "", "")
	return err != nil || !verbs.Has(tidemark.VerbPolicy)
}
