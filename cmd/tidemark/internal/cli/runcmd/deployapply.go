package runcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/deployment"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/internal/auth/signin"
)

type applyFlags struct{ yes, dryRun, replace, prune bool }

// lacks returns the flag that an action needs, unless it is given.
func (f applyFlags) lacks(action deployment.Action) string {
	switch {
	case action == deployment.Replace && !f.replace:
		return "--replace"
	case action == deployment.Remove && !f.prune:
		return "--prune"
	}
	return ""
}

func deployApplyCommand(a *kit.App, tree CommandTree) *cobra.Command {
	var flags applyFlags
	cmd := &cobra.Command{
		Use: "apply FILE", Short: "Bring the grants, keys and policies of a cluster to what the file says",
		Long: `Show how the cluster differs from FILE, ask, and add what it lacks. Nothing is replaced without
--replace, or removed without --prune. The difference counts the stored messages that would go.

The command signs in with the admin's certificate in the directory. It calls the nodes of FILE,
unless --endpoints is on the command line.`,
		Example: "  tidemark deploy apply chat.yaml --dry-run\n  tidemark deploy apply chat.yaml --prune --yes",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			d, path, err := readDeployment(cmd, tree, args[0])
			if err != nil {
				return err
			}
			if err := d.Check(); err != nil {
				return inFile(args[0], err)
			}
			return applyDeployment(cmd.Context(), a, d, path, flags)
		},
	}
	cmd.Flags().BoolVar(&flags.yes, "yes", false, "make the changes without asking")
	cmd.Flags().BoolVar(&flags.dryRun, "dry-run", false, "only show the difference")
	cmd.Flags().BoolVar(&flags.replace, "replace", false, "also replace policies that differ from those of FILE")
	cmd.Flags().BoolVar(&flags.prune, "prune", false,
		"also remove all grants, keys and policies that FILE lacks, including those of other commands")
	return cmd
}

func applyDeployment(ctx context.Context, a *kit.App, d *deployment.Deployment, path string, flags applyFlags) error {
	dir, err := deployment.Open(path)
	if err != nil {
		return err
	}
	defer dir.Close()
	// The environment may be set for another cluster.
	credentials, err := signin.Open(dir.Admin(), "")
	if err != nil {
		return fmt.Errorf("%w; run `tidemark deploy write` first", err)
	}
	endpoints := d.Endpoints()
	if a.OnCommandLine("endpoints") {
		endpoints = a.Global.Endpoints
	}
	cluster, err := credentials.Client(endpoints)
	if err != nil {
		return err
	}
	defer cluster.Close()
	reading, cancel := context.WithTimeout(ctx, a.Global.Timeout)
	defer cancel()
	plan, err := d.Compare(reading, dir, cluster)
	if err != nil {
		return err
	}
	if err := noteLoss(reading, cluster, plan, flags); err != nil {
		return err
	}
	if err := printPlan(a, plan, flags); err != nil {
		return err
	}
	if len(plan.Unusable) > 0 {
		return errors.New("nothing was changed:\n" + strings.Join(plan.Unusable, "\n"))
	}
	if flags.dryRun {
		return nil
	}
	return makeChanges(ctx, a, plan, flags)
}

// noteLoss adds to the plan what its changes of policies would remove. It fails if the cluster would refuse one.
func noteLoss(ctx context.Context, cluster *client.Client, plan *deployment.Plan, flags applyFlags) error {
	var policies []tidemark.Policy
	for _, c := range plan.Changes {
		if c.Policy != nil && flags.lacks(c.Action) == "" {
			policies = append(policies, *c.Policy)
		}
	}
	if len(policies) == 0 {
		return nil
	}
	trial, err := kit.TryChanges(ctx, cluster, flags.yes, policies...)
	if err != nil {
		return fmt.Errorf("nothing was changed: try the policies: %w", err)
	}
	if text := kit.LossText(trial); text != "" {
		plan.Notes = append(plan.Notes, "The changes of policies remove, for good, "+text+".")
	}
	return nil
}

func printPlan(a *kit.App, plan *deployment.Plan, flags applyFlags) error {
	type change struct {
		deployment.Change
		Needs string `json:"needs,omitempty"`
	}
	document := struct {
		Changes []change `json:"changes"`
		Notes   []string `json:"notes,omitempty"`
	}{[]change{}, plan.Notes}
	for _, c := range plan.Changes {
		document.Changes = append(document.Changes, change{c, flags.lacks(c.Action)})
	}
	return a.PrintOne(document, func(t *kit.Table) {
		for _, c := range document.Changes {
			action := string(c.Action)
			if c.Needs != "" {
				action += " only with " + c.Needs
			}
			t.Row(action, c.Kind, c.What)
		}
		if len(plan.Changes)+len(plan.Unusable) == 0 {
			t.Row("The cluster has the grants, keys and policies of the file.")
		}
		for _, note := range plan.Notes {
			t.Row(note)
		}
	})
}

func makeChanges(ctx context.Context, a *kit.App, plan *deployment.Plan, flags applyFlags) error {
	changes := slices.DeleteFunc(plan.Changes, func(c deployment.Change) bool { return flags.lacks(c.Action) != "" })
	count := kit.Counted(uint64(len(changes)), "change")
	if len(changes) > 0 && !flags.yes {
		if !a.Interactive {
			return exit.Usagef("nothing was changed; confirm %s with --yes", count)
		}
		if err := a.Confirm("Make " + count + "?"); err != nil {
			return err
		}
	}
	if err := plan.Begin(); err != nil || len(changes) == 0 {
		return err
	}
	var behind []string
	for i, change := range changes {
		call, cancel := context.WithTimeout(ctx, a.Global.Timeout)
		changed, err := change.Make(call)
		cancel()
		if err != nil {
			return fmt.Errorf("made %d of %s, and the same command makes the rest: %s %s %s: %w",
				i, count, change.Action, change.Kind, change.What, err)
		}
		behind = append(behind, changed.Unconfirmed...)
	}
	slices.Sort(behind)
	kit.WarnUnconfirmed(a, slices.Compact(behind))
	if a.Global.Output != kit.OutputTable {
		return nil
	}
	_, err := fmt.Fprintf(a.Out, "Made %s.\n", count)
	return err
}
