package operatecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
	"tidemark/rpc/tidemarkv1"
)

func statusCommand(a *kit.App) *cobra.Command {
	var members []string
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show the status of each node",
		Long: `Ask each of the --endpoints for its status. The command fails if a node does not answer or cannot
serve, or if the nodes belong to different clusters. A balancer leads to any one node: name those
that you mean in --member. It also shows the members, snapshots on their way, the leader's jobs,
the schedules of backups, settings that differ among the nodes, and credentials that expire soon.`,
		Example: `  tidemark status --endpoints 10.0.0.1:7400,10.0.0.2:7400,10.0.0.3:7400
  tidemark status --endpoints chat.internal:7400 --member n1 --member n2`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				return showStatus(ctx, a, nodesOf(c, members))
			})
		},
	}
	cmd.Flags().StringArrayVar(&members, "member", nil,
		"ask the member with this `NODE-ID` through the --endpoints; may be repeated")
	return cmd
}

// nodesOf returns the members with the ids, or the endpoints if there are no ids.
func nodesOf(c *client.Client, ids []string) (nodes []*client.Cluster) {
	for _, id := range ids {
		nodes = append(nodes, c.Cluster().AtMember(id))
	}
	if len(ids) == 0 {
		for _, endpoint := range c.Endpoints() {
			nodes = append(nodes, c.Cluster().At(endpoint))
		}
	}
	return nodes
}

// memberOrAny returns the member with the id, or any node if the id is empty.
func memberOrAny(c *client.Client, id string) *client.Cluster {
	if id == "" {
		return c.Cluster()
	}
	return c.Cluster().AtMember(id)
}

// statusTimeout is how long one node may take to answer. A slower node counts as unreachable, and
// does not delay the others.
const statusTimeout = 3 * time.Second

func showStatus(ctx context.Context, a *kit.App, nodes []*client.Cluster) error {
	ctx, cancel := context.WithTimeout(ctx, min(statusTimeout, a.Global.Timeout))
	defer cancel()
	answers := make([]*tidemarkv1.StatusResponse, len(nodes))
	failed := make([]error, len(nodes))
	var group sync.WaitGroup
	for i, node := range nodes {
		group.Go(func() {
			answers[i], failed[i] = node.Status(ctx)
			if reason := answers[i].GetNotServingReason(); reason != "" && !standsBy(answers[i]) {
				failed[i] = fmt.Errorf("node %s cannot serve: %s", answers[i].GetNodeId(), reason)
			} else if reason := answers[i].GetSparingReason(); reason != "" {
				failed[i] = fmt.Errorf("node %s takes no appends if it leads: %s", answers[i].GetNodeId(), reason)
			}
		})
	}
	group.Wait()
	replies := slices.DeleteFunc(answers, func(r *tidemarkv1.StatusResponse) bool { return r == nil })
	return errors.Join(append(failed, sameCluster(replies), printStatus(a, replies))...)
}

// sameCluster returns an error if the nodes belong to different clusters.
func sameCluster(replies []*tidemarkv1.StatusResponse) error {
	for i := 1; i < len(replies); i++ {
		one, other := replies[0], replies[i]
		if one.GetClusterId() != "" && other.GetClusterId() != "" && one.GetClusterId() != other.GetClusterId() {
			return fmt.Errorf("node %s belongs to cluster %s, and node %s to cluster %s",
				one.GetNodeId(), one.GetClusterId(), other.GetNodeId(), other.GetClusterId())
		}
	}
	return nil
}

func printStatus(a *kit.App, replies []*tidemarkv1.StatusResponse) error {
	return kit.PrintMessages(a, replies, func(t *kit.Table) {
		if len(replies) > 0 {
			statusRows(t, replies)
		}
	})
}

func statusRows(t *kit.Table, replies []*tidemarkv1.StatusResponse) {
	t.Row("NODE", "ROLE", "LEADER", "TERM", "APPLIED", "COMMIT", "LOG",
		"DISK USED", "DISK FREE", "UP SINCE", "VERSION", "SERVING")
	for _, r := range replies {
		serving := "yes"
		if reason := cmp.Or(r.GetNotServingReason(), r.GetSparingReason()); reason != "" {
			serving = reason
		} else if missing := unreached(r); len(missing) > 0 {
			serving = "yes, but does not reach " + strings.Join(missing, ", ")
		}
		t.Row(r.GetNodeId(), r.GetRole(), r.GetLeaderId(), r.GetTerm(), r.GetAppliedIndex(), r.GetCommitIndex(),
			fmt.Sprintf("%d-%d %s", r.GetFirstLogIndex(), r.GetLastLogIndex(), r.GetLogStore()),
			kit.ByteText(r.GetDiskUsedBytes()), kit.ByteText(r.GetDiskFreeBytes()),
			r.GetStartedAt().AsTime(), r.GetVersion(), serving)
	}
	t.Row("")
	clusterRows(t, replies)
	// The leader knows which members are reachable, and how far they have applied.
	best := replies[0]
	leads := func(r *tidemarkv1.StatusResponse) bool { return r.GetLeaderId() == r.GetNodeId() }
	for _, r := range replies {
		// A node that was cut off may still believe that it leads.
		if leads(r) && (!leads(best) || r.GetTerm() > best.GetTerm()) || best.GetLeaderId() == "" {
			best = r
		}
	}
	memberRows(t, best.GetMembers())
	alarms := slices.Concat(catchUpNotes(best.GetMembers()), jobRows(t, best), clockAlarms(best),
		lookoutRows(t, best, replies))
	warners := map[string][]string{}
	for _, r := range replies {
		for _, warning := range r.GetWarnings() {
			warners[warning] = append(warners[warning], r.GetNodeId())
		}
	}
	for _, warning := range slices.Sorted(maps.Keys(warners)) {
		alarms = append(alarms, strings.Join(warners[warning], ", ")+": "+warning)
	}
	if len(alarms) > 0 {
		t.Row("")
		for _, alarm := range alarms {
			t.Row(alarm)
		}
	}
}

// clockAlarms reports members whose clocks are wrong, and what that holds back.
func clockAlarms(r *tidemarkv1.StatusResponse) (alarms []string) {
	for _, m := range r.GetMembers() {
		if ahead := m.GetClockOffset().AsDuration(); ahead.Abs() > tidemark.MaxClockSkew {
			alarms = append(alarms, fmt.Sprintf("The clock of %s is wrong by %s: check its time service.",
				m.GetNodeId(), durationText(ahead)))
		}
	}
	if reason := r.GetRetentionHeldReason(); reason != "" && len(r.GetMembers()) > 0 {
		alarms = append(alarms, "Retention by age is held back: "+reason)
	}
	return alarms
}

// unreached returns the members that a node does not reach, with the addresses that it tries.
func unreached(r *tidemarkv1.StatusResponse) (members []string) {
	for _, m := range r.GetMembers() {
		if !m.GetReachable() && m.GetNodeId() != r.GetNodeId() {
			members = append(members, m.GetNodeId()+" at "+m.GetRaftAddress())
		}
	}
	return members
}

// clusterRows prints the cluster of the nodes, or all clusters if they belong to several.
func clusterRows(t *kit.Table, replies []*tidemarkv1.StatusResponse) {
	nodes := map[string][]string{}
	for _, r := range replies {
		id := cmp.Or(r.GetClusterId(), "without a name")
		if r.GetEpoch() > 1 {
			id = fmt.Sprintf("%s, epoch %d", id, r.GetEpoch())
		}
		if parent := r.GetParent(); parent != nil {
			id += ", restored from " + kit.PositionText(parent)
		}
		nodes[id] = append(nodes[id], r.GetNodeId())
	}
	t.Row("CLUSTER", "NODES")
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		t.Row(id, strings.Join(nodes[id], ", "))
	}
	t.Row("")
}

func memberRows(t *kit.Table, members []*tidemarkv1.Member) {
	t.Row("MEMBER", "VOTER", "LEADER", "RAFT", "CLIENTS", "REACHABLE", "APPLIED", "LAG", "VERSION", "CLOCK")
	for _, m := range members {
		var reachable any = m.GetReachable()
		if m.GetDrained() {
			reachable = "drained"
		} else if m.GetReachable() && m.GetBehindReason() != "" {
			reachable = "behind"
		}
		var voter any = m.GetRole() == tidemarkv1.MemberRole_MEMBER_ROLE_VOTER
		if m.GetStandby() {
			voter = "standby"
		}
		address := cmp.Or(m.GetClientAddress(), m.GetStandbyAddress())
		t.Row(m.GetNodeId(), voter, m.GetLeader(), m.GetRaftAddress(),
			address, reachable, m.GetAppliedIndex(), m.GetLag(), m.GetVersion(), clockText(m))
	}
}

// clockText says how far a member's clock is ahead of the cluster clock, and the possible error.
func clockText(m *tidemarkv1.Member) string {
	if m.GetClockError() == nil {
		return "-"
	}
	within := strings.TrimPrefix(durationText(m.GetClockError().AsDuration()), "+")
	return durationText(m.GetClockOffset().AsDuration()) + " ±" + within
}

// durationText renders a difference between clocks with its sign: in milliseconds, or in seconds
// from a minute on.
func durationText(d time.Duration) string {
	if d.Abs() < time.Minute {
		return fmt.Sprintf("%+.1fms", float64(d)/float64(time.Millisecond))
	}
	text := d.Round(time.Second).String()
	if d > 0 {
		text = "+" + text
	}
	return text
}

func clockCommand(a *kit.App) *cobra.Command {
	cmd := &cobra.Command{Use: "clock", Short: "Reset the cluster clock"}
	var yes bool
	reset := &cobra.Command{
		Use: "reset", Short: "Set the cluster clock to the members' clocks at once", Args: cobra.NoArgs,
		Long: `Set the cluster clock to the median of the members' clocks at once. By itself it follows them
slowly: it takes four hours to correct one.

Retention may remove what is old by the new time, so first compare each member's clock with one that
you trust. "tidemark status" shows how far each is from the cluster clock.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if !yes {
				return exit.Usagef("--yes must be given: with wrong clocks, retention removes messages too early; " +
					"check the members' clocks first")
			}
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				reply, err := c.Cluster().ResetClock(ctx)
				if err != nil {
					return err
				}
				return kit.PrintMessage(a, reply, func(t *kit.Table) {
					t.Row("MOVED", "CLUSTER TIME", "RETENTION BY AGE")
					t.Row(durationText(reply.GetMoved().AsDuration()), reply.GetClusterTime().AsTime(),
						cmp.Or(reply.GetRetentionHeldReason(), "goes on"))
				})
			})
		},
	}
	reset.Flags().BoolVar(&yes, "yes", false, "confirm that the members' clocks are right")
	cmd.AddCommand(reset)
	return cmd
}

type memberList = []*tidemarkv1.Member

// callMembers returns a command's function that makes a call, and prints the members that it returns.
func callMembers(
	a *kit.App, call func(ctx context.Context, c *client.Cluster, args []string) (memberList, error),
) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
			list, err := call(ctx, c.Cluster(), args)
			if err != nil {
				return err
			}
			return printMembers(a, list)
		})
	}
}

func memberCommand(a *kit.App) *cobra.Command {
	cmd := &cobra.Command{Use: "member", Short: "List and change members"}
	cmd.AddCommand(
		&cobra.Command{
			Use: "list", Short: "List the members", Args: cobra.NoArgs,
			RunE: callMembers(a, func(ctx context.Context, c *client.Cluster, _ []string) (memberList, error) {
				return c.Members(ctx)
			}),
		},
		&cobra.Command{
			Use: "add NODE-ID RAFT-HOST:PORT", Short: "Add a node as a non-voter", Args: cobra.ExactArgs(2),
			Long:    `Add a node as a member without a vote. "tidemark serve --join" does this by itself.`,
			Example: "  tidemark member add n4 10.0.0.4:7401",
			RunE: callMembers(a, func(ctx context.Context, c *client.Cluster, args []string) (memberList, error) {
				return c.AddMember(ctx, args[0], args[1])
			}),
		},
		&cobra.Command{
			Use: "promote NODE-ID", Short: "Promote a non-voter to a voter", Args: cobra.ExactArgs(1),
			Long: `Give a member a vote. It must have caught up. "tidemark serve --join" does this by itself.`,
			RunE: callMembers(a, func(ctx context.Context, c *client.Cluster, args []string) (memberList, error) {
				return c.PromoteMember(ctx, args[0])
			}),
		},
		&cobra.Command{
			Use: "remove NODE-ID", Short: "Remove a member for good", Args: cobra.ExactArgs(1),
			Long: `Remove a member for good. Its data directory cannot come back; the node can join again with an
empty one.`,
			Example: "  tidemark member remove n4",
			RunE: callMembers(a, func(ctx context.Context, c *client.Cluster, args []string) (memberList, error) {
				return c.RemoveMember(ctx, args[0])
			}),
		},
		&cobra.Command{
			Use: "drain NODE-ID", Short: "Move leadership and clients away from a member", Args: cobra.ExactArgs(1),
			Long: `Prepare a member for a stop. It gives up leadership, is not ready, and sends its clients to other
nodes. It keeps its vote, and follows the log. "tidemark member resume" or a restart undoes it.`,
			RunE: callMembers(a, func(ctx context.Context, c *client.Cluster, args []string) (memberList, error) {
				if _, err := c.Drain(ctx, args[0]); err != nil {
					return nil, err
				}
				return c.Members(ctx)
			}),
		},
		&cobra.Command{
			Use: "resume NODE-ID", Short: "Let a drained member serve clients again", Args: cobra.ExactArgs(1),
			RunE: callMembers(a, func(ctx context.Context, c *client.Cluster, args []string) (memberList, error) {
				if err := c.Resume(ctx, args[0]); err != nil {
					return nil, err
				}
				return c.Members(ctx)
			}),
		},
	)
	return cmd
}

func printMembers(a *kit.App, members []*tidemarkv1.Member) error {
	rows := func(t *kit.Table) { memberRows(t, members) }
	if a.Global.Output == kit.OutputJSON {
		return kit.PrintMessage(a, &tidemarkv1.AddMemberResponse{Members: members}, rows)
	}
	return kit.PrintMessages(a, members, rows)
}

func leaderCommand(a *kit.App) *cobra.Command {
	cmd := &cobra.Command{Use: "leader", Short: "Transfer leadership"}
	cmd.AddCommand(&cobra.Command{
		Use: "transfer [NODE-ID]", Short: "Transfer leadership to another member", Args: cobra.MaximumNArgs(1),
		Long:    "Transfer leadership to the named member or, without a name, to the one that is best caught up.",
		Example: "  tidemark leader transfer n2",
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				var to string
				if len(args) > 0 {
					to = args[0]
				}
				leader, err := c.Cluster().TransferLeadership(ctx, to)
				if err != nil {
					return err
				}
				reply := &tidemarkv1.TransferLeadershipResponse{LeaderId: leader}
				return kit.PrintMessage(a, reply, func(t *kit.Table) { t.Row("leader", leader) })
			})
		},
	})
	return cmd
}

func snapshotCommand(a *kit.App) *cobra.Command {
	var member string
	cmd := &cobra.Command{
		Use:   "snapshot",
		Short: "Take a snapshot of a node now",
		Long: `Make the state of a node durable, and shorten its Raft log. The first of the --endpoints that answers
does it, or the one that --member names. Nodes also do it by themselves when their log is to be cut.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				index, term, err := memberOrAny(c, member).TakeSnapshot(ctx)
				if err != nil {
					return err
				}
				taken := &tidemarkv1.TakeSnapshotResponse{Index: index, Term: term}
				return kit.PrintMessage(a, taken, func(t *kit.Table) {
					t.Row("INDEX", "TERM")
					t.Row(index, term)
				})
			})
		},
	}
	cmd.Flags().StringVar(&member, "member", "", "`NODE-ID` of the member that takes the snapshot")
	return cmd
}
