package datacmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/query"
)

// This file counts the stored messages that a change of a rule would remove, and asks before the change.

const yesUsage = "do not ask before stored messages are removed"

// LossText says how many messages would go, and in which timelines. It is empty if none would.
func LossText(trial client.PolicyTrial) string {
	if trial.Messages == 0 && !trial.Truncated {
		return ""
	}
	text := kit.Counted(trial.Messages, "message") + " in " + kit.Counted(trial.Trimmed, "timeline")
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

// ConfirmLoss shows what would go, and the doubts. It then needs yes or a confirmation, unless it had nothing to show.
func ConfirmLoss(a *kit.App, trial client.PolicyTrial, yes bool, doubts ...string) error {
	if text := LossText(trial); text != "" {
		doubts = append(doubts, "this removes, for good, "+text)
	}
	danger := strings.Join(doubts, "; ")
	switch {
	case danger == "":
		return nil
	case yes:
		a.Warnf("%s", danger)
		return nil
	case !a.Interactive:
		return exit.Usagef("nothing was changed, and --yes must be given: %s", danger)
	}
	return a.Confirm(strings.ToUpper(danger[:1]) + danger[1:] + ". Continue?")
}

var bareMinutes = regexp.MustCompile(`^[1-9][0-9]*m$`)

// minutesIn returns a doubt for each of the flags that has a value such as 6m, which is easily meant as months.
func minutesIn(flags *pflag.FlagSet, names ...string) (doubts []string) {
	for _, name := range names {
		value, ok := flags.Lookup(name).Value.(interface{ Given() string })
		if ok && bareMinutes.MatchString(value.Given()) {
			doubts = append(doubts, fmt.Sprintf("--%s %s is in minutes, not months (write %[2]s0s for minutes, "+
				"or 30d for each month)", name, value.Given()))
		}
	}
	return doubts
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

// add adds the loss of one timeline to a trial.
func add(trial *client.PolicyTrial, id tidemark.TimelineID, messages uint64) {
	if messages > 0 {
		trial.Trimmed++
		trial.Messages += messages
		trial.Losses = append(trial.Losses, client.Loss{Timeline: id, Messages: messages})
	}
}

// confirmLifetime asks if the timeline has messages that are older than its new lifetime.
func confirmLifetime(cmd *cobra.Command, a *kit.App, id tidemark.TimelineID, lifetime time.Duration, yes bool) error {
	if lifetime == 0 {
		return nil // The change sets no lifetime, or one that the cluster refuses.
	}
	var trial client.PolicyTrial
	err := a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
		const maxCounted = 10_000
		var count uint64
		defer func() { add(&trial, id, count) }()
		for m, err := range c.Messages(ctx, id, client.ToTime(time.Now().Add(-lifetime))) {
			if trial.Truncated = count == maxCounted; err != nil || trial.Truncated {
				return err
			}
			if m.Revises == nil {
				count++
			}
		}
		return nil
	})
	if errors.Is(err, tidemark.ErrPermissionDenied) || errors.Is(err, tidemark.ErrArchiveUnavailable) ||
		errors.Is(err, tidemark.ErrArchiveDamaged) || (err != nil && trial.Messages > 0) {
		trial.Truncated = true
	} else if err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) {
		return err
	}
	return ConfirmLoss(a, trial, yes, minutesIn(cmd.Flags(), "lifetime")...)
}

// confirmLeave asks if a policy that waits for all readers would trim more once a reader has left. A policy that names
// the reader keeps waiting for it.
func confirmLeave(
	ctx context.Context, a *kit.App, reader tidemark.ReaderID, timelines []tidemark.TimelineID, yes bool,
) error {
	var trial client.PolicyTrial
	err := a.Call(ctx, func(ctx context.Context, c *client.Client) error {
		policies, err := c.Policies(ctx)
		for _, id := range timelines {
			p := query.PolicyOf(policies, id)
			if p == nil || !p.AckedByAll || slices.Contains(p.AckedBy, reader) {
				continue
			}
			one, err := tryWithout(ctx, c, *p, id, reader)
			if err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) {
				one.Truncated = true
			}
			add(&trial, id, one.Messages)
			trial.Truncated = trial.Truncated || one.Truncated
		}
		return err
	})
	if err != nil && !errors.Is(err, tidemark.ErrPermissionDenied) {
		return err
	}
	return ConfirmLoss(a, trial, yes)
}

// tryWithout tries a policy on one timeline, and names the slowest of the other readers in place of all readers.
func tryWithout(
	ctx context.Context, c *client.Client, p tidemark.Policy, id tidemark.TimelineID, reader tidemark.ReaderID,
) (trial client.PolicyTrial, err error) {
	has := func(c client.Cursor) tidemark.SeqID { return max(c.Delivered+1, c.From) }
	var own *client.Cursor
	var others []client.Cursor
	for cursor, err := range c.TimelineCursors(ctx, id) {
		if err != nil {
			return trial, err
		}
		if cursor.Reader == reader {
			own = &cursor
		} else if !strings.HasSuffix(string(cursor.Reader), "#"+tidemark.HiddenDevice) {
			others = append(others, cursor)
		}
	}
	if own == nil || len(others) == 0 {
		return trial, nil
	}
	// The fastest reader shows that somebody has received the messages, which a late joiner does not.
	fastest := slices.MaxFunc(others, func(a, b client.Cursor) int { return cmp.Compare(a.Delivered, b.Delivered) })
	slowest := fastest
	for _, other := range others {
		idle := p.CursorMaxIdle > 0 && time.Since(other.UpdatedTime) > p.CursorMaxIdle
		if !idle && has(other) < has(slowest) {
			slowest = other
		}
	}
	if has(slowest) <= has(*own) {
		return trial, nil
	}
	p.AckedBy = slices.Clone(p.AckedBy)
	for _, other := range []tidemark.ReaderID{slowest.Reader, fastest.Reader} {
		if !slices.Contains(p.AckedBy, other) {
			p.AckedBy = append(p.AckedBy, other)
		}
	}
	p.Prefix, p.Exact, p.Partial, p.AckedByAll = string(id), true, false, false
	trial, err = c.TryPolicy(ctx, p)
	// The trial may count neighbours too, if it narrows a partial policy with this id as its prefix.
	if i := slices.IndexFunc(trial.Losses, func(l client.Loss) bool { return l.Timeline == id }); i >= 0 {
		trial.Messages = trial.Losses[i].Messages
	}
	return trial, err
}
