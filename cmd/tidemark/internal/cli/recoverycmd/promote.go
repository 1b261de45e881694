package recoverycmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/raftnode"
)

// promotion is what `recover --standby` was asked to do.
type promotion struct {
	dryRun, yes bool
}

// errDryRun ends a promotion before its first change.
var errDryRun = errors.New("dry run")

const afterPromotion = `Repeat the removals that may be lost, and only then send clients to this node.
It is the only copy of the data: let two more nodes join it, and begin a new series of backups.
`

// ofTheOldSite follows afterPromotion, unless the directory is a copy.
const ofTheOldSite = `Turn the old site off if you can.
Once this node runs, an old node stops when it reaches this cluster or its archive, also if you
revoke its certificate. One that reaches neither goes on serving.
Keep the old data directories. This command saves the messages that only one of them has:
  tidemark export --only-in OLD-DATA-DIR lost.jsonl
`

// ofACopy is said before the question.
const ofACopy = `This directory is a copy of the standby's. Its promotion leaves no notice for the old site, which
stops only if it finds this node at the standby's address. In an emergency, promote the original
directory, and move it afterwards. Otherwise turn the old site off yourself.
`

// run promotes the stopped standby in dataDir.
func (p promotion) run(ctx context.Context, a *kit.App, dataDir string) error {
	logger, err := a.Logger()
	if err != nil {
		return err
	}
	var copied bool
	report, err := server.Promote(ctx, dataDir, logger, func(plan raftnode.Promotion) error {
		copied = plan.Copy
		fmt.Fprint(a.Out, describePromotion(plan, time.Now()))
		return p.approve(a, plan)
	})
	if errors.Is(err, errDryRun) {
		return nil
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(a.Out, "promoted the standby %s at log index %d; start it as usual\n", report.NodeID, report.Index)
	fmt.Fprint(a.Out, afterPromotion)
	if !copied {
		fmt.Fprint(a.Out, ofTheOldSite)
	}
	printInherited(a, report.Archived)
	return nil
}

func (p promotion) approve(a *kit.App, plan raftnode.Promotion) error {
	if p.dryRun {
		next := server.WayBack(plan)
		if plan.Unfinished {
			next = "if the old site stays down, run the command without --dry-run. Otherwise " + next
		}
		fmt.Fprintln(a.Out, "dry run: nothing was changed;", next)
		return errDryRun
	}
	if err := server.RefuseAnswering(plan); err != nil || p.yes {
		return err
	}
	return a.Confirm("A site that is only cut off is silent too. Is the old site down, and will it stay down?")
}

// describePromotion says who answers, and how much may be lost.
func describePromotion(plan raftnode.Promotion, now time.Time) string {
	const layout = "2006-01-02T15:04:05.000Z"
	var text strings.Builder
	for _, m := range plan.Answering {
		fmt.Fprintf(&text, "%s answers at %s\n", kit.Printable(m.ID), kit.Printable(m.Address))
	}
	for _, m := range plan.Silent {
		silent := fmt.Sprintf("%s does not answer at %s: %v", m.ID, m.Address, plan.Causes[m.ID])
		fmt.Fprintln(&text, kit.Printable(silent))
	}
	fmt.Fprintf(&text, "%s has every write that was acknowledged before %s (%s ago). Later ones may be lost.\n",
		plan.Self.ID, plan.Complete.UTC().Format(layout), max(0, now.Sub(plan.Complete)).Round(time.Second))
	if !plan.Heard.IsZero() {
		fmt.Fprintf(&text, "It last heard a leader %s later. If the old site failed then, "+
			"about that much is lost, plus the delay of the link.\n",
			plan.Heard.Sub(plan.Complete).Round(time.Millisecond))
	}
	for _, damage := range plan.Damage {
		fmt.Fprintln(&text, kit.Printable(fmt.Sprintf("The promotion does without a file: %v", damage)))
	}
	if plan.Copy {
		text.WriteString(ofACopy)
	}
	return text.String()
}
