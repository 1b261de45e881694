package cli

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/spf13/cobra"

	"tidemark/client"
)

func (a *app) eraseCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "erase",
		Short: "Erase removed text from the files of all nodes now",
		Long: `Remove what was redacted, edited, trimmed or deleted from every file of every node, and wait until
it is gone. Nodes do that by themselves within --erase-within of "tidemark serve". In a large store
it can take hours, and slows the nodes down. They go on if you interrupt the command.

It also empties the Raft log. So a node that is down needs a snapshot afterwards, and the next
backup has to be a full one. Search servers erase by themselves at each --purge-interval. Backups
and exports keep what they have.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return a.erase(cmd.Context()) },
	}
}

type erasedDocument struct {
	NodeID string `json:"node_id"`
	Erased bool   `json:"erased"`
	Error  string `json:"error,omitempty"`
}

func (a *app) erase(ctx context.Context) error {
	c, err := a.client()
	if err != nil {
		return err
	}
	defer c.Close()
	var done atomic.Int64
	bar := a.progressOf("erasing", done.Load)
	var members []client.Erased
	err = a.watch(ctx, func(ctx context.Context, progress func()) (err error) {
		said := make(map[string]bool)
		members, err = c.Cluster().Erase(ctx, func(members []client.Erased) {
			progress()
			done.Store(erasedPercent(members))
			for _, m := range members {
				if line := fmt.Sprintf("%s waits: %s", m.NodeID, m.Waits); m.Waits != "" && !said[line] {
					said[line] = true
					bar.say(line)
				}
			}
		})
		return err
	})
	bar.close()
	if len(members) == 0 {
		return err
	}
	documents := make([]erasedDocument, len(members))
	for i, m := range members {
		documents[i] = erasedDocument{NodeID: m.NodeID, Erased: m.Done}
		if m.Err != nil {
			documents[i].Error = m.Err.Error()
		}
	}
	return errors.Join(err, a.printOne(map[string]any{"nodes": documents}, func(t *table) {
		t.row("NODE", "ERASED")
		for _, d := range documents {
			t.row(d.NodeID, map[bool]string{true: "yes", false: "no"}[d.Erased])
		}
	}))
}

// erasedPercent returns how far the slowest member is.
func erasedPercent(members []client.Erased) int64 {
	least := uint64(100)
	for _, m := range members {
		if !m.Done && m.Err == nil {
			least = min(least, 99*m.DoneBytes/max(m.TotalBytes, 1))
		}
	}
	return int64(least)
}
