package recoverycmd

import (
	"context"
	"encoding/hex"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/raftnode"
)

type entryDocument struct {
	Index  uint64 `json:"index,string"`
	Term   uint64 `json:"term,string"`
	Type   string `json:"type"`
	Bytes  int    `json:"bytes"`
	SHA256 string `json:"sha256"`
}

func logCommand(a *kit.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "log",
		Short: "Print the Raft log of a stopped node",
		Long: `Print the index, term, type, size and hash of each entry in the Raft log of a stopped node, oldest
first. The command changes nothing. It reads the log as the node would at its start: it leaves out
an append that a crash cut short. If the log is damaged, it prints nothing.

Entries with the same index and term are the same on all nodes, and so are all entries before them.
The hash is the SHA-256 of the type (one byte), the size of the data (eight bytes, big-endian), the
data and the extensions.`,
		Example: `  tidemark log --data-dir /var/lib/tidemark/data --output jsonl`,
	}
	return onStoppedNode(cmd, func(_ context.Context, dataDir string) error { return printLog(a, dataDir) })
}

// printLog prints JSON lines while it reads the log. The other formats need all entries first.
func printLog(a *kit.App, dataDir string) error {
	documents := []entryDocument{}
	err := server.ReadLog(dataDir, func(e raftnode.LogEntry) error {
		d := entryDocument{e.Index, e.Term, e.Type, e.Bytes, hex.EncodeToString(e.Hash[:])}
		if a.Global.Output == kit.OutputJSONLines {
			return a.PrintJSON(d)
		}
		documents = append(documents, d)
		return nil
	})
	if err != nil {
		return err
	}
	return kit.PrintList(a, documents, documents, func(t *kit.Table) {
		t.Row("INDEX", "TERM", "TYPE", "BYTES", "SHA-256")
		for _, d := range documents {
			t.Row(d.Index, d.Term, d.Type, d.Bytes, d.SHA256)
		}
	})
}
