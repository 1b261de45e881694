package datacmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

func policyCommand(a *kit.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "policy",
		Short: "Manage retention policies",
		Long: `A retention policy lets the leader trim the oldest messages of one timeline, or of all with a prefix.
--max-age, --max-messages and --max-bytes are upper limits. --keep-at-least, --acked-by and
--acked-by-all protect messages from every limit. Revision entries and reactions do not count.
A policy can also remove the cursors of inactive readers, compact superseded revision entries, and
move old messages to the archive.
If several prefixes match a timeline, only the policy with the longest one applies.`,
	}
	cmd.AddCommand(policySetCommand(a), policyListCommand(a), policyRemoveCommand(a))
	return cmd
}

func policySetCommand(a *kit.App) *cobra.Command {
	var given tidemark.Policy
	var readers []string
	var dryRun, yes bool
	cmd := &cobra.Command{
		Use:   "set PREFIX",
		Short: "Set the retention policy of a prefix",
		Long: `Set the retention policy of all timelines whose ids begin with PREFIX. A prefix has no wildcards.
A new prefix that does not end in "/" needs --exact or --partial.

If the prefix has a policy, the command changes only the conditions that you give. Remove one with 0,
--acked-by-all=false or --acked-by="". If stored messages would go, the command shows them and asks.

--archive-after moves old messages to the nodes' --archive. They are read as before, only more slowly,
and not while the object store fails.`,
		Example: `  tidemark policy set conv/ --max-age 90d --keep-at-least 100 --dry-run
  tidemark policy set room/7 --exact --max-age 1y --max-messages 10000 --first-limit
  tidemark policy set inbox/ --max-messages 10000 --acked-by-all --yes
  tidemark policy set conv/ --archive-after 30d --keep-hot 50`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			given.Prefix = args[0]
			var p tidemark.Policy
			var old *tidemark.Policy
			var trial client.PolicyTrial
			err := a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) (err error) {
				if old, err = storedPolicy(ctx, c, given.Prefix); err != nil {
					return err
				}
				if p, err = mergePolicy(given, readers, old, cmd.Flags().Changed); err != nil {
					return err
				}
				if err := refuseWildcard(ctx, a, c, p.Prefix); err != nil {
					return err
				}
				if dryRun || old == nil || !p.Replacing(old).Equal(*old) {
					trial, err = kit.TryChanges(ctx, c, yes && !dryRun, p)
				}
				return err
			})
			if err != nil {
				return err
			}
			if dryRun {
				return printTrial(a, trial, p)
			}
			if err := ConfirmLoss(a, trial, yes, minutesIn(cmd.Flags(), "max-age", "cursor-max-idle")...); err != nil {
				return err
			}
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				return setPolicy(ctx, a, c, p, old)
			})
		},
	}
	RegisterConditions(cmd.Flags(), &given, &readers)
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show what the policy would trim now, and change nothing")
	cmd.Flags().BoolVar(&yes, "yes", false, yesUsage)
	return cmd
}

// storedPolicy returns nil if the prefix has no policy that the caller may set.
func storedPolicy(ctx context.Context, c *client.Client, prefix string) (*tidemark.Policy, error) {
	policies, err := c.Policies(ctx)
	if i := slices.IndexFunc(policies, func(p tidemark.Policy) bool { return p.Prefix == prefix }); i >= 0 {
		return &policies[i], nil
	}
	return nil, err
}

// mergePolicy completes p with those conditions of old whose flags are not given. The node adds the kind of match.
func mergePolicy(
	p tidemark.Policy, readers []string, old *tidemark.Policy, given func(flag string) bool,
) (tidemark.Policy, error) {
	if old != nil {
		keep(given("max-age"), &p.MaxAge, old.MaxAge)
		keep(given("max-messages"), &p.MaxMessages, old.MaxMessages)
		keep(given("max-bytes"), &p.MaxBytes, old.MaxBytes)
		keep(given("first-limit"), &p.FirstLimit, old.FirstLimit)
		keep(given("acked-by-all"), &p.AckedByAll, old.AckedByAll)
		keep(given("acked-by"), &p.AckedBy, old.AckedBy)
		keep(given("keep-at-least"), &p.KeepAtLeast, old.KeepAtLeast)
		keep(given("cursor-max-idle"), &p.CursorMaxIdle, old.CursorMaxIdle)
		keep(given("compact-revisions-after"), &p.CompactRevisionsAfter, old.CompactRevisionsAfter)
		keep(given("archive-after"), &p.ArchiveAfter, old.ArchiveAfter)
		keep(given("keep-hot") || p.ArchiveAfter == 0, &p.KeepHot, old.KeepHot)
		if slices.Equal(readers, []string{""}) {
			readers = nil
		}
	}
	err := CompletePolicy(&p, readers)
	if old != nil && p.Empty() {
		err = exit.Usagef("the policy would have no condition left; use `tidemark policy remove`")
	}
	return p, err
}

func keep[T any](given bool, value *T, old T) {
	if !given {
		*value = old
	}
}

// CompletePolicy adds the readers of --acked-by, and refuses a policy that would do nothing.
func CompletePolicy(p *tidemark.Policy, readers []string) error {
	p.AckedBy = append(p.AckedBy, kit.Names[tidemark.ReaderID](readers)...)
	if p.KeepHot > 0 && p.ArchiveAfter == 0 {
		return exit.Usagef("--keep-hot needs --archive-after")
	}
	if p.Empty() {
		return exit.Usagef("one of these must be given: --max-age, --max-messages, --max-bytes, " +
			"--acked-by-all, --acked-by, --cursor-max-idle, --compact-revisions-after or --archive-after")
	}
	return nil
}

// RegisterConditions adds the flags of a policy. Call CompletePolicy when they are set.
func RegisterConditions(flags *pflag.FlagSet, p *tidemark.Policy, readers *[]string) {
	flags.BoolVar(&p.Exact, "exact", false, "apply the policy only to the timeline whose id is the prefix")
	flags.BoolVar(&p.Partial, "partial", false, "let the prefix end inside a part of an id, as room- does")
	flags.BoolVar(&p.FirstLimit, "first-limit", false, "with several limits, trim what is beyond any one of them")
	flags.DurationVar(&p.MaxAge, "max-age", 0, "trim messages older than this, such as 30d")
	flags.Uint64Var(&p.MaxMessages, "max-messages", 0, "trim all but the newest `N` messages")
	flags.Uint64Var(&p.MaxBytes, "max-bytes", 0, "trim the oldest messages beyond this size in `bytes`, such as 1GiB")
	flags.BoolVar(&p.AckedByAll, "acked-by-all", false,
		"trim messages that were delivered to every reader with a cursor")
	flags.StringArrayVar(readers, "acked-by", nil,
		"trim messages that were delivered to this `reader`; may be repeated")
	flags.Uint64Var(&p.KeepAtLeast, "keep-at-least", 0, "always keep the newest `N` messages")
	flags.DurationVar(&p.CursorMaxIdle, "cursor-max-idle", 0,
		"remove cursors of readers that acknowledged nothing for this long despite new messages, such as 90d")
	flags.DurationVar(&p.CompactRevisionsAfter, "compact-revisions-after", 0,
		"compact superseded revision entries older than this, such as 24h")
	flags.DurationVar(&p.ArchiveAfter, "archive-after", 0, "move messages older than this to the archive, such as 30d")
	flags.Uint64Var(&p.KeepHot, "keep-hot", 0,
		fmt.Sprintf("keep the newest `N` messages out of the archive; 0 is %d", tidemark.DefaultKeepHot))
}

// refuseWildcard rejects a prefix such as conv/*, unless timelines have that very character in their ids. Such a
// policy would never trim anything.
func refuseWildcard(ctx context.Context, a *kit.App, c *client.Client, prefix string) error {
	if !strings.Contains(prefix, "*") {
		return nil
	}
	count, err := c.CountTimelines(ctx, prefix)
	switch {
	case errors.Is(err, tidemark.ErrPermissionDenied):
		a.Warnf("%s", kit.NoWildcards(prefix))
		return nil
	case err == nil && count == 0:
		return exit.Usagef("no timeline matches, and %s", kit.NoWildcards(prefix))
	}
	return err
}

func setPolicy(ctx context.Context, a *kit.App, c *client.Client, p tidemark.Policy, old *tidemark.Policy) error {
	if err := c.SetPolicy(ctx, p); err != nil {
		return err
	}
	p = p.Replacing(old)
	if err := printPolicies(a, []tidemark.Policy{p}); err != nil || a.Global.Output != kit.OutputTable || p.Exact {
		return err
	}
	count, err := c.CountTimelines(ctx, p.Prefix)
	if err != nil {
		return nil // The policy is set. The count needs another grant, and only informs.
	}
	_, err = fmt.Fprintf(a.Out, "\nThe prefix matches %s now.\n", kit.Counted(count, "timeline"))
	return err
}

// removePolicy succeeds if the prefix has no policy, so that it can be repeated.
func removePolicy(ctx context.Context, a *kit.App, prefix string, yes bool) error {
	removal := tidemark.Policy{Prefix: prefix}
	var trial client.PolicyTrial
	err := a.Call(ctx, func(ctx context.Context, c *client.Client) error {
		old, err := storedPolicy(ctx, c, prefix)
		if old != nil {
			trial, err = kit.TryChanges(ctx, c, yes, removal)
		} else if err == nil {
			a.Warnf("the prefix %q has no policy; `tidemark policy list` shows those that have one", prefix)
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := ConfirmLoss(a, trial, yes); err != nil {
		return err
	}
	return a.Call(ctx, func(ctx context.Context, c *client.Client) error { return c.SetPolicy(ctx, removal) })
}

func printTrial(a *kit.App, trial client.PolicyTrial, p tidemark.Policy) error {
	type loss struct {
		Timeline tidemark.TimelineID `json:"timeline"`
		Messages uint64              `json:"messages,string"`
	}
	var losses []loss
	for _, l := range trial.Losses {
		losses = append(losses, loss(l))
	}
	return a.PrintOne(struct {
		Seen     uint64 `json:"timelines_seen,string"`
		Trimmed  uint64 `json:"timelines_trimmed,string"`
		Messages uint64 `json:"messages_trimmed,string"`

		Truncated bool   `json:"truncated,omitempty"`
		Losses    []loss `json:"losses,omitempty"`
	}{trial.Seen, trial.Trimmed, trial.Messages, trial.Truncated, losses}, func(t *kit.Table) {
		t.Row("TIMELINES SEEN", "TIMELINES TRIMMED", "MESSAGES TRIMMED")
		t.Row(trial.Seen, trial.Trimmed, trial.Messages)
		if text := kit.LossText(trial); text != "" {
			t.Row("")
			t.Row("It would remove " + text + ".")
		}
		if p.ArchiveAfter > 0 {
			t.Row("")
			t.Row("What the policy would archive is not counted: it stays readable.")
		}
	})
}

func policyListCommand(a *kit.App) *cobra.Command {
	var consistency ConsistencyFlags
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the retention policies",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				policies, err := c.Policies(ctx, consistency.Chosen)
				if err != nil {
					return err
				}
				return printPolicies(a, policies)
			})
		},
	}
	consistency.Register(cmd)
	return cmd
}

func policyRemoveCommand(a *kit.App) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "remove PREFIX",
		Short: "Remove the retention policy of a prefix",
		Long: `Remove the retention policy of PREFIX. A policy with a shorter prefix may then apply. If that one
would trim stored messages, the command shows them and asks.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return removePolicy(cmd.Context(), a, args[0], yes) },
	}
	cmd.Flags().BoolVar(&yes, "yes", false, yesUsage)
	return cmd
}

type policyDocument struct {
	Prefix      string              `json:"prefix"`
	MaxAge      string              `json:"max_age,omitempty"`
	MaxMessages uint64              `json:"max_messages,omitempty,string"`
	MaxBytes    uint64              `json:"max_bytes,omitempty,string"`
	AckedByAll  bool                `json:"acked_by_all,omitempty"`
	AckedBy     []tidemark.ReaderID `json:"acked_by,omitempty"`
	KeepAtLeast uint64              `json:"keep_at_least,omitempty,string"`

	CursorMaxIdle         string `json:"cursor_max_idle,omitempty"`
	CompactRevisionsAfter string `json:"compact_revisions_after,omitempty"`
	ArchiveAfter          string `json:"archive_after,omitempty"`
	KeepHot               uint64 `json:"keep_hot,omitempty,string"`

	Exact      bool `json:"exact,omitempty"`
	FirstLimit bool `json:"first_limit,omitempty"`
}

func printPolicies(a *kit.App, policies []tidemark.Policy) error {
	documents := make([]policyDocument, len(policies))
	for i, p := range policies {
		documents[i] = policyDocument{
			p.Prefix, ageText(p.MaxAge), p.MaxMessages, p.MaxBytes, p.AckedByAll, p.AckedBy, p.KeepAtLeast,
			ageText(p.CursorMaxIdle), ageText(p.CompactRevisionsAfter), ageText(p.ArchiveAfter), p.KeepHot,
			p.Exact, p.FirstLimit,
		}
	}
	archives := slices.ContainsFunc(policies, func(p tidemark.Policy) bool { return p.ArchiveAfter > 0 })
	return kit.PrintList(a, documents, documents, func(t *kit.Table) {
		// The table is wide already, so it has the two columns of the archive only where they say something.
		row := t.RowsWith(2, archives)
		row("PREFIX", "MAX AGE", "MAX MESSAGES", "MAX BYTES", "ACKED BY ALL", "ACKED BY", "KEEP AT LEAST",
			"CURSOR MAX IDLE", "COMPACT REVISIONS AFTER", "ARCHIVE AFTER", "KEEP HOT")
		for i, d := range documents {
			if d.ArchiveAfter != "" {
				d.KeepHot = cmp.Or(d.KeepHot, tidemark.DefaultKeepHot)
			}
			row(d.Prefix+kindText(&policies[i]), d.MaxAge, d.MaxMessages, d.MaxBytes, d.AckedByAll, d.AckedBy,
				d.KeepAtLeast, d.CursorMaxIdle, d.CompactRevisionsAfter, d.ArchiveAfter, d.KeepHot)
		}
	})
}

// kindText says how a policy matches and how its limits combine, where that could be in doubt.
func kindText(p *tidemark.Policy) string {
	var kinds []string
	if p.NeedsMatch() {
		kinds = append(kinds, map[bool]string{true: "exact", false: "partial"}[p.Exact])
	}
	if p.Limits() > 1 {
		kinds = append(kinds, map[bool]string{true: "first limit", false: "beyond all limits"}[p.FirstLimit])
	}
	if len(kinds) == 0 {
		return ""
	}
	return " (" + strings.Join(kinds, ", ") + ")"
}

// ageText returns an empty text for an age that is not set.
func ageText(age time.Duration) string {
	if age == 0 {
		return ""
	}
	return age.String()
}
