package operatecmd

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/audit"
	"tidemark/cmd/tidemark/internal/cli/kit"
)

// errNodesDiffer sets the exit status if nodes differ.
var errNodesDiffer = errors.New("the nodes do not hold the same")

func auditCommand(a *kit.App) *cobra.Command {
	var cfg audit.Config
	var state bool
	cmd := &cobra.Command{
		Use:   "audit",
		Short: "Compare the data of running nodes",
		Long: `Compare the digests of all timelines on all --endpoints, and report the first difference: the
timeline, the message, and what each node shows. Clients may write to the cluster meanwhile. The
exit status is 0 only if there is no difference.

With --state, compare every record of all members at one log index. This includes cursors, settings,
the indexes of message ids, senders and redactions, and the change feed. Every member must answer;
--endpoints may name any of them.`,
		Example: `  tidemark audit --state
  tidemark audit --endpoints 127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420 --cursors --settings`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if state {
				return auditState(cmd.Context(), a)
			}
			credentials, unread := a.Global.Credentials.Read()
			if unread != nil {
				return unread
			}
			cfg.Endpoints, cfg.Credentials = a.Global.Endpoints, credentials
			var report *audit.Report
			err := a.Watch(cmd.Context(), func(ctx context.Context, progress func()) (err error) {
				cfg.Progress = progress
				report, err = audit.Run(ctx, cfg)
				return err
			})
			if err != nil {
				return err
			}
			err = a.PrintOne(report, func(t *kit.Table) {
				t.Row("NODES", "TIMELINES", "MESSAGES", "CURSORS", "DIFFERENCE")
				difference := "none"
				if report.Difference != nil {
					difference = report.Difference.Error()
				}
				t.Row(len(report.Endpoints), report.Timelines, report.Messages, report.Cursors, difference)
			})
			if err == nil && report.Difference != nil {
				err = errNodesDiffer
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&state, "state", false, "compare every record, at one log index")
	cmd.Flags().StringVar(&cfg.Prefix, "prefix", "", kit.PrefixUsage)
	cmd.Flags().BoolVar(&cfg.Cursors, "cursors", false, "also compare cursors")
	cmd.Flags().BoolVar(&cfg.Settings, "settings", false, "also compare attributes, recipient sets and policies")
	for _, other := range []string{"prefix", "cursors", "settings"} {
		cmd.MarkFlagsMutuallyExclusive("state", other)
	}
	return kit.AddVerdictFile(cmd, errNodesDiffer)
}

type auditDocument struct {
	Index      uint64                   `json:"index,string"`
	Nodes      []string                 `json:"nodes"`
	Records    uint64                   `json:"records,string"`
	Bytes      uint64                   `json:"bytes,string"`
	Difference *auditDifferenceDocument `json:"difference,omitempty"`
}

type auditDifferenceDocument struct {
	After   string   `json:"after,omitempty"`
	Records []string `json:"records"`
}

func auditState(ctx context.Context, a *kit.App) error {
	var audited client.Audited
	err := a.Stream(ctx, func(ctx context.Context, c *client.Client, progress func()) (err error) {
		audited, err = c.Cluster().Audit(ctx, func(client.Audited) { progress() })
		return err
	})
	if err != nil {
		return err
	}
	document := auditDocument{
		Index: audited.Index, Nodes: audited.Nodes, Records: audited.Records, Bytes: audited.Bytes,
	}
	difference := audited.Difference
	if difference != nil {
		document.Difference = &auditDifferenceDocument{difference.After, difference.Records}
	}
	err = a.PrintOne(document, func(t *kit.Table) {
		t.Row("NODES", "LOG INDEX", "RECORDS", "BYTES", "DIFFERENCE")
		if difference == nil {
			t.Row(len(audited.Nodes), audited.Index, audited.Records, audited.Bytes, "none")
			return
		}
		t.Row(len(audited.Nodes), audited.Index, audited.Records, audited.Bytes, "behind "+difference.After)
		for i, record := range difference.Records {
			t.Row(audited.Nodes[i], "", "", "", record)
		}
	})
	if err == nil && difference != nil {
		err = errNodesDiffer
	}
	return err
}
