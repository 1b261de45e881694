package operatecmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	pb "tidemark/rpc/tidemarkv1"
)

func archiveVerifyCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use:   "verify [PREFIX]",
		Short: "Check that the archived messages are intact",
		Long: `Have a node read every archived object of the timelines whose ids begin with PREFIX, or of all, and
recompute its digest chain. It lists each run that is lost or damaged. It needs the verb audit.

The verdict is intact, damaged, or unknown if the check could not finish. The command fails unless it
is intact. --timeout bounds each step, not the whole check.`,
		Example: `  tidemark archive verify
  tidemark archive verify conv/42 -o json`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return verifyArchive(cmd.Context(), a, append(args, "")[0])
		},
	}
}

func archiveThawCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use:   "thaw PREFIX",
		Short: "Bring archived messages back into the nodes",
		Long: `Bring all archived messages of the timelines whose ids begin with PREFIX back into the store of every
node; "" is all timelines. Reads do not need this. It needs the verb admin, and room on each disk.

First take --archive-after out of the policy of these timelines. The command goes past runs that are
lost or damaged, lists them, and then fails. If it is interrupted, run it again: it skips what is done.`,
		Example: `  tidemark policy remove conv/
  tidemark archive thaw conv/`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return thawArchive(cmd.Context(), a, args[0]) },
	}
}

// walkDocument is the sum of the steps of a walk over the runs.
type walkDocument struct {
	Prefix string `json:"prefix"`
	// Verdict is only that of verify.
	Verdict  string `json:"verdict,omitempty"`
	Complete bool   `json:"complete"`
	// These count the runs that are intact, or that were thawed.
	Runs        uint64 `json:"runs,string"`
	Entries     uint64 `json:"entries,string"`
	StoredBytes uint64 `json:"stored_bytes,string"`

	Damaged []damagedDocument `json:"damaged"`
}

type damagedDocument struct {
	Timeline   tidemark.TimelineID `json:"timeline"`
	FirstSeqID uint64              `json:"first_seq_id,string"`
	LastSeqID  uint64              `json:"last_seq_id,string"`
	Object     string              `json:"object"`
	Problem    string              `json:"problem"`
}

func (d *walkDocument) add(step *pb.ArchiveStep) {
	d.Runs += step.GetRuns()
	d.Entries += step.GetEntries()
	d.StoredBytes += step.GetStoredBytes()
	for _, run := range step.GetDamaged() {
		d.Damaged = append(d.Damaged, damagedDocument{
			tidemark.TimelineID(run.GetTimeline()), run.GetFirstSeqId(), run.GetLastSeqId(), run.GetObject(),
			run.GetProblem(),
		})
	}
	d.Complete = step.GetNextPageToken() == ""
}

// archiveStepper is client.Archive.Verify or Thaw.
type archiveStepper func(a *client.Archive, ctx context.Context, prefix, pageToken string) (*pb.ArchiveStep, error)

// walkArchive takes all steps. With an error, it returns what those before have found; nil if there were none.
func walkArchive(ctx context.Context, a *kit.App, verb, prefix string, next archiveStepper) (*walkDocument, error) {
	c, err := a.Client()
	if err != nil {
		return nil, err
	}
	defer c.Close()
	bar := a.ProgressOf(verb)
	defer bar.Close()
	var d *walkDocument
	var token string
	var passed, total uint64
	for d == nil || !d.Complete {
		bounded, cancel := context.WithTimeout(ctx, a.Global.Timeout)
		step, err := next(c.Cluster().Archive(), bounded, prefix, token)
		cancel()
		if err != nil {
			return d, err
		}
		if d == nil {
			d = &walkDocument{Prefix: prefix, Damaged: []damagedDocument{}}
		}
		d.add(step)
		token = step.GetNextPageToken()
		passed += step.GetPassedRuns()
		total = max(total, step.GetTotalRuns(), 1)
		bar.SetPercent(int64(min(99, 100*passed/total)))
	}
	return d, nil
}

func verifyArchive(ctx context.Context, a *kit.App, prefix string) error {
	d, err := walkArchive(ctx, a, "verifying", prefix, (*client.Archive).Verify)
	if d == nil {
		d = &walkDocument{Prefix: prefix, Damaged: []damagedDocument{}}
	}
	switch {
	case len(d.Damaged) > 0:
		d.Verdict = "damaged"
	case d.Complete:
		d.Verdict = "intact"
	default:
		d.Verdict = "unknown"
	}
	return errors.Join(err, d.damage(), a.PrintOne(d, func(t *kit.Table) {
		t.Row("VERDICT", "INTACT RUNS", "ENTRIES", "BYTES", "DAMAGED RUNS")
		t.Row(d.Verdict, d.Runs, d.Entries, kit.ByteText(d.StoredBytes), len(d.Damaged))
		d.closingRows(t)
	}))
}

func thawArchive(ctx context.Context, a *kit.App, prefix string) error {
	d, err := walkArchive(ctx, a, "thawing", prefix, (*client.Archive).Thaw)
	if d == nil {
		return err
	}
	return errors.Join(err, d.damage(), a.PrintOne(d, func(t *kit.Table) {
		t.Row("THAWED RUNS", "ENTRIES", "ARCHIVED BYTES", "DAMAGED RUNS")
		t.Row(d.Runs, d.Entries, kit.ByteText(d.StoredBytes), len(d.Damaged))
		d.closingRows(t)
	}))
}

func (d *walkDocument) damage() error {
	if len(d.Damaged) == 0 {
		return nil
	}
	return fmt.Errorf("the archive has lost or damaged %s", kit.Counted(len(d.Damaged), "run"))
}

func (d *walkDocument) closingRows(t *kit.Table) {
	switch {
	case !d.Complete:
		t.Row("")
		t.Row("Stopped early: there may be more.")
	case d.Runs == 0 && len(d.Damaged) == 0 && d.Prefix != "":
		t.Row("")
		t.Row(fmt.Sprintf("Nothing is archived of timelines whose ids begin with %q.", d.Prefix))
	}
	if len(d.Damaged) == 0 {
		return
	}
	t.Row("")
	t.Row("TIMELINE", "FIRST", "LAST", "OBJECT", "PROBLEM")
	for _, run := range d.Damaged {
		t.Row(run.Timeline, run.FirstSeqID, run.LastSeqID, run.Object, run.Problem)
	}
	t.Row("")
	t.Row("These entries cannot be read. The nodes are intact: do not rebuild them.")
	t.Row("Put each object back under its name, from a copy of the bucket, and run the command again.")
	t.Row("Without a copy, `tidemark archive give-up OBJECT` lets its entries read as lost, and all else go on.")
}
