package recoverycmd

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/pebblestore"
)

// checkReportInterval is how often a long check reports its progress.
const checkReportInterval = 5 * time.Second

type findingDocument struct {
	Part   string `json:"part"`
	Sound  bool   `json:"sound"`
	Detail string `json:"detail,omitempty"`
	Error  string `json:"error,omitempty"`
}

func checkCommand(a *kit.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "check",
		Short: "Check the data of a stopped node",
		Long: `Check the data directory of a stopped node: every message, digest, cursor and message id in
the store, every entry of the Raft log, and each small file that a start or a recovery reads. The
command fails if it finds damage, and names the damaged file. It also fails after an unfinished
"tidemark recover". It changes nothing, and works on a read-only mount: its scratch files go to
$TMPDIR. It does not read the archive: "tidemark archive verify" does.`,
		Example: `  tidemark check --data-dir /var/lib/tidemark/data`,
	}
	return onStoppedNode(cmd, func(_ context.Context, dataDir string) error { return checkStore(a, dataDir) })
}

func checkStore(a *kit.App, dataDir string) error {
	// The findings are printed. What the store and the log report about their work is not needed.
	a.Global.LogLevel = "error"
	logger, err := a.Logger()
	if err != nil {
		return err
	}
	reported := time.Now()
	owner, findings, err := server.Check(dataDir, logger, func(p pebblestore.CheckProgress) {
		if time.Since(reported) > checkReportInterval {
			fmt.Fprintf(a.Err, "checking %s: %d of %d\n", p.Step, p.Done, p.Total)
			reported = time.Now()
		}
	})
	if err != nil {
		return err
	}
	documents := make([]findingDocument, len(findings))
	var failed error
	for i, finding := range findings {
		documents[i] = findingDocument{Part: finding.Part, Sound: finding.Err == nil, Detail: finding.Detail}
		if finding.Err != nil {
			documents[i].Error = finding.Err.Error()
			if failed == nil {
				failed = fmt.Errorf("%s of node %s in %s: %w", finding.Part, owner.NodeID, dataDir, finding.Err)
			}
		}
	}
	err = kit.PrintList(a, documents, documents, func(t *kit.Table) {
		t.Row("PART", "SOUND", "DETAIL")
		for _, d := range documents {
			detail := d.Detail
			if d.Error != "" {
				detail = d.Error
			}
			t.Row(d.Part, d.Sound, detail)
		}
	})
	if failed != nil {
		return failed
	}
	return err
}

func rebuildCommand(a *kit.App) *cobra.Command {
	var nodeID string
	cmd := &cobra.Command{
		Use:   "rebuild",
		Short: "Prepare to rebuild a damaged node from the others",
		Long: `Remove a stopped node from its cluster, and rename its data directory to DIR.damaged-TIME.
Then start the node with --join HOST:PORT instead of --initial-cluster: it copies all data from
the other members. A standby also needs --standby.

The command deletes nothing. Delete the renamed directory when the node has caught up again.`,
		Example: `  tidemark rebuild --data-dir /var/lib/tidemark/data --endpoints 10.0.0.2:7400,10.0.0.3:7400`,
	}
	cmd.Flags().StringVar(&nodeID, "node-id", "", "`name` of the node; needed only if its directory no longer says it")
	return onStoppedNode(cmd, func(ctx context.Context, dataDir string) error {
		return a.Call(ctx, func(ctx context.Context, c *client.Client) error {
			return rebuildNode(ctx, a, c, dataDir, nodeID)
		})
	})
}

func rebuildNode(ctx context.Context, a *kit.App, c *client.Client, dataDir, nodeID string) error {
	if nodeID == "" {
		owner, err := server.ReadOwner(dataDir)
		if err != nil {
			return fmt.Errorf("%w; if you know which node the directory belongs to, give --node-id", err)
		}
		nodeID = owner.NodeID
	}
	moved, err := server.Rebuild(ctx, dataDir, nodeID, c, time.Now())
	if err != nil {
		return err
	}
	document := struct {
		NodeID  string `json:"node_id"`
		MovedTo string `json:"moved_to"`
	}{nodeID, moved}
	return a.PrintOne(document, func(t *kit.Table) {
		t.Row(fmt.Sprintf("%s is no longer a member, and its data is in %s.", nodeID, moved))
		t.Row("Start it with --join HOST:PORT instead of --initial-cluster; it copies all data from the other members.")
		t.Row("A standby also needs --standby, or it joins as a voter.")
	})
}
