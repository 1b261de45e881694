package operatecmd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	pb "tidemark/rpc/tidemarkv1"
)

func eraseCommand(a *kit.App) *cobra.Command {
	var urls []string
	cmd := &cobra.Command{
		Use:   "erase",
		Short: "Erase removed text from the files of all nodes now",
		Long: `Remove what was redacted, edited, trimmed or deleted from every file of every node, and wait until
it is gone. Nodes do that by themselves within --erase-within of "tidemark serve". In a large store
it can take hours, and slows the nodes down. They go on if you interrupt the command.

The cluster does not know its search servers, so name each of them in --search-url. Backups and
exports keep what they have. Archived copies of the text are garbage, which is deleted only after
--archive-grace, or by "tidemark archive collect". The command warns while there is any.

It also empties the Raft log. So a node that is down needs a snapshot afterwards, and the next
backup has to be a full one.`,
		Example: `  tidemark erase
  tidemark erase --search-url http://127.0.0.1:7407`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return runErase(cmd.Context(), a, urls) },
	}
	cmd.Flags().StringSliceVar(&urls, "search-url", nil, "search servers that erase too, `URL`,…")
	return cmd
}

// erasedDocument has either NodeID or URL.
type erasedDocument struct {
	NodeID string `json:"node_id,omitempty"`
	URL    string `json:"url,omitempty"`
	Erased bool   `json:"erased"`
	Error  string `json:"error,omitempty"`
}

func erased(d erasedDocument, err error) erasedDocument {
	if err != nil {
		d.Error = err.Error()
	}
	return d
}

func runErase(ctx context.Context, a *kit.App, urls []string) error {
	credentials, err := a.Global.Credentials.Read()
	if err != nil {
		return err
	}
	servers := make([]pb.SearchServiceClient, len(urls))
	for i, address := range urls {
		conn, err := kit.DialSearch(address, credentials)
		if err != nil {
			return err
		}
		defer conn.Close()
		servers[i] = pb.NewSearchServiceClient(conn)
	}
	nodes, err := eraseNodes(ctx, a)
	if len(nodes) == 0 {
		return err
	}
	indexes := make([]erasedDocument, len(urls))
	bar := a.ProgressOf("erasing indexes")
	for i, server := range servers {
		_, failed := server.EraseIndex(ctx, &pb.EraseIndexRequest{})
		if failed != nil {
			failed = kit.SearchError(urls[i], credentials, failed)
		}
		indexes[i] = erased(erasedDocument{URL: urls[i], Erased: failed == nil}, failed)
		err = errors.Join(err, failed)
		bar.SetPercent(int64(100 * (i + 1) / len(servers)))
	}
	bar.Close()
	document := map[string]any{"nodes": nodes, "search_servers": indexes}
	if garbage := warnOfGarbage(ctx, a); garbage > 0 {
		document["archive_garbage_objects"] = fmt.Sprint(garbage)
	}
	return errors.Join(err, a.PrintOne(document, func(t *kit.Table) {
		t.Row("SERVER", "ERASED")
		for _, d := range slices.Concat(nodes, indexes) {
			t.Row(d.NodeID+d.URL, map[bool]string{true: "yes", false: "no"}[d.Erased])
		}
	}))
}

// eraseNodes returns no documents if the erasure could not begin.
func eraseNodes(ctx context.Context, a *kit.App) ([]erasedDocument, error) {
	bar := a.ProgressOf("erasing")
	var members []client.Erased
	err := a.Stream(ctx, func(ctx context.Context, c *client.Client, progress func()) (err error) {
		said := make(map[string]bool)
		members, err = c.Cluster().Erase(ctx, func(members []client.Erased) {
			progress()
			bar.SetPercent(erasedPercent(members))
			for _, m := range members {
				if line := fmt.Sprintf("%s waits: %s", m.NodeID, m.Waits); m.Waits != "" && !said[line] {
					said[line] = true
					bar.Say(line)
				}
			}
		})
		return err
	})
	bar.Close()
	documents := make([]erasedDocument, len(members))
	for i, m := range members {
		documents[i] = erased(erasedDocument{NodeID: m.NodeID, Erased: m.Done}, m.Err)
	}
	return documents, err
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
