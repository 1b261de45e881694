package recoverycmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/cmd/tidemark/internal/server"
	"tidemark/internal/exchange"
	"tidemark/internal/files/textfile"
	"tidemark/raftnode"
)

const recoverHelp = `With --standby, promote a stopped standby to a cluster of one, after its voters are lost. The
command refuses while another member answers. It says which writes may be lost, and asks before it
changes anything. Start the node as usual afterwards. A node of the old site stops for good within
ten seconds of reaching the new cluster or its archive.

With --address, give a stopped node the new Raft addresses of members. This is for when so many
members moved at once that they cannot find each other. No data is lost, and no member leaves.
Run it on each node with the same list, then start the nodes. A single member can move without it.

With --peers, start a new cluster from one node of a cluster that lost its majority FOR GOOD.
Writes that only the lost nodes had acknowledged are lost. The command refuses while a member
runs, and asks whether the others are lost.

Stop every remaining node. Choose the one whose last log entry has the highest term and, among
equals, the highest index; ` + "`tidemark check`" + ` prints both. Write the members of the new
cluster to a file, usually that node alone:

    [{"id": "n1", "address": "10.0.0.1:7401"}]

Run recover on that node, start it as usual, and join new nodes with empty directories.`

func recoverCommand(a *kit.App) *cobra.Command {
	var dataDir, peersFile string
	var addresses []string
	var standby bool
	var promote promotion
	cmd := &cobra.Command{
		Use:   "recover",
		Short: "Recover from a lost majority or site, or change the members' addresses",
		Long:  recoverHelp,
		Example: `  tidemark recover --data-dir /var/lib/tidemark/data \
      --address n1=10.1.0.1:7401,n2=10.1.0.2:7401,n3=10.1.0.3:7401
  tidemark recover --data-dir /var/lib/tidemark/data --peers peers.json
  tidemark recover --data-dir /var/lib/tidemark/data --standby`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case dataDir == "" || !standby && (peersFile == "") == (len(addresses) == 0):
				return exit.Usagef("--data-dir must be given, and either --peers or --address, or --standby")
			case standby && (peersFile != "" || len(addresses) > 0):
				return exit.Usagef("--standby excludes --peers and --address")
			case standby:
				return promote.run(cmd.Context(), a, dataDir)
			case promote.dryRun:
				return exit.Usagef("--dry-run needs --standby")
			case promote.yes && peersFile == "":
				return exit.Usagef("--yes needs --standby or --peers")
			case len(addresses) > 0:
				return relocate(a, dataDir, addresses)
			}
			return recoverPeers(cmd.Context(), a, dataDir, peersFile, promote.yes)
		},
	}
	cmd.Flags().StringVar(&dataDir, "data-dir", "", "`directory` of the stopped node")
	cmd.Flags().StringVar(&peersFile, "peers", "", "JSON `file` with the members of the new cluster")
	cmd.Flags().StringSliceVar(&addresses, "address", nil, "new Raft addresses of members, `NODE-ID=HOST:PORT`,…")
	cmd.Flags().BoolVar(&standby, "standby", false, "promote this standby to a cluster of one")
	cmd.Flags().BoolVar(&promote.dryRun, "dry-run", false, "with --standby, only say who answers and what may be lost")
	cmd.Flags().BoolVar(&promote.yes, "yes", false, "with --standby or --peers, do not ask for confirmation")
	return cmd
}

func recoverPeers(ctx context.Context, a *kit.App, dataDir, peersFile string, yes bool) error {
	peers, err := readPeers(peersFile)
	if err != nil {
		return err
	}
	logger, err := a.Logger()
	if err != nil {
		return err
	}
	report, err := server.Recover(ctx, dataDir, peers, logger, func(others []raftnode.Probed) error {
		for _, m := range others {
			state := "accepts connections, as a proxy or a frozen node does"
			if m.Err != nil {
				state = fmt.Sprint("does not answer: ", m.Err)
			}
			fmt.Fprintln(a.Out, kit.Printable(fmt.Sprintf("%s at %s %s", m.ID, m.Address, state)))
		}
		if yes {
			return nil
		}
		const question = "A node that is only cut off is silent too. Are these members down, and will they stay down?"
		if err := a.Confirm(question); err != nil {
			return fmt.Errorf("%w. In a script, add --yes", err)
		}
		return nil
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(a.Out, "recovered node %s at log index %d; start it as usual\n", report.NodeID, report.Index)
	printInherited(a, report.Archived)
	return nil
}

func relocate(a *kit.App, dataDir string, items []string) error {
	addresses, err := server.ParseMembers("--address", items)
	if err != nil {
		return err
	}
	nodeID, err := server.Relocate(dataDir, addresses)
	if err != nil {
		return err
	}
	fmt.Fprintf(a.Out, "changed the addresses of %d members on node %s; start it as usual\n", len(addresses), nodeID)
	return nil
}

// readPeers reads a JSON list of {"id", "address", "non_voter"}.
func readPeers(name string) ([]raftnode.Peer, error) {
	text, err := textfile.Read(name)
	if err != nil {
		return nil, err
	}
	var entries []struct {
		ID       string `json:"id"`
		Address  string `json:"address"`
		NonVoter bool   `json:"non_voter"`
	}
	if err := exchange.Unmarshal(text, &entries); err != nil {
		return nil, exit.Usagef("--peers %s: %w", name, err)
	}
	peers := make([]raftnode.Peer, len(entries))
	for i, entry := range entries {
		if entry.ID == "" || entry.Address == "" {
			return nil, exit.Usagef("--peers %s: entry %d needs an id and an address", name, i+1)
		}
		peers[i] = raftnode.Peer{ID: entry.ID, Address: entry.Address, NonVoter: entry.NonVoter}
	}
	if len(peers) == 0 {
		return nil, exit.Usagef("--peers %s names no member", name)
	}
	return peers, nil
}
