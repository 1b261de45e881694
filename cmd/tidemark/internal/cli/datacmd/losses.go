package datacmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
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

// ConfirmLoss shows what would go, and the doubts. It then needs yes or a confirmation, unless it had nothing to show.
func ConfirmLoss(a *kit.App, trial client.PolicyTrial, yes bool, doubts ...string) error {
	if text := kit.LossText(trial); text != "" {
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

// Leaving names the readers that are about to lose their cursors in some timelines.
type Leaving struct {
	Timelines []tidemark.TimelineID
	Has       func(tidemark.ReaderID) bool
	// Revokes says that they lose their access too. A policy that the caller cannot see then does not hold that up.
	Revokes bool
}

// Confirm asks if a policy that waits for all readers would trim more once these have left. A policy that names one of
// them keeps waiting for it.
func (l Leaving) Confirm(ctx context.Context, a *kit.App, yes bool) error {
	var trial client.PolicyTrial
	err := a.Call(ctx, func(ctx context.Context, c *client.Client) error {
		policies, err := c.Policies(ctx)
		if err != nil {
			return err
		}
		hidden := !l.Revokes && kit.MayMissPolicies(ctx, c)
		for _, id := range l.Timelines {
			var one client.PolicyTrial
			var next []tidemark.ReaderID
			switch p := query.PolicyOf(policies, id); {
			case p == nil && hidden:
				next, err = l.successors(ctx, c, id, 0)
				one.Truncated = next != nil
			case p != nil && p.AckedByAll && !slices.ContainsFunc(p.AckedBy, l.Has):
				if next, err = l.successors(ctx, c, id, p.CursorMaxIdle); next != nil {
					one, err = tryWith(ctx, c, *p, id, next)
				}
			default:
				continue
			}
			add(&trial, id, one.Messages)
			failed := err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound)
			trial.Truncated = trial.Truncated || one.Truncated || failed
		}
		return nil
	})
	if err != nil && !errors.Is(err, tidemark.ErrPermissionDenied) {
		return err
	}
	return ConfirmLoss(a, trial, yes)
}

// successors returns the slowest and the fastest of the readers that stay, or nil if the others hold nothing back.
func (l Leaving) successors(
	ctx context.Context, c *client.Client, id tidemark.TimelineID, maxIdle time.Duration,
) ([]tidemark.ReaderID, error) {
	has := func(c client.Cursor) tidemark.SeqID { return max(c.Delivered+1, c.From) }
	held := tidemark.SeqID(math.MaxUint64)
	var others []client.Cursor
	floors := map[string]tidemark.SeqID{} // A participant waits for nothing below its floor, on any device.
	for cursor, err := range c.TimelineCursors(ctx, id) {
		switch {
		case err != nil:
			return nil, err
		case strings.HasSuffix(string(cursor.Reader), "#"+tidemark.HiddenDevice):
		case l.Has(cursor.Reader):
			held = min(held, has(cursor))
		default:
			others = append(others, cursor)
			floors[cursor.Reader.User()] = max(floors[cursor.Reader.User()], cursor.Floor)
		}
	}
	if len(others) == 0 {
		return nil, nil
	}
	for i := range others {
		others[i].From = max(others[i].From, floors[others[i].Reader.User()])
	}
	// The fastest reader shows that somebody has received the messages, which a late joiner does not.
	fastest := slices.MaxFunc(others, func(a, b client.Cursor) int { return cmp.Compare(a.Delivered, b.Delivered) })
	slowest := fastest
	for _, other := range others {
		idle := maxIdle > 0 && time.Since(other.UpdatedTime) > maxIdle
		if !idle && has(other) < has(slowest) {
			slowest = other
		}
	}
	if has(slowest) <= held {
		return nil, nil
	}
	return []tidemark.ReaderID{slowest.Reader, fastest.Reader}, nil
}

// tryWith tries a policy on one timeline, and names some readers in place of all readers.
func tryWith(
	ctx context.Context, c *client.Client, p tidemark.Policy, id tidemark.TimelineID, readers []tidemark.ReaderID,
) (trial client.PolicyTrial, err error) {
	p.AckedBy = slices.Clone(p.AckedBy)
	for _, other := range readers {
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
