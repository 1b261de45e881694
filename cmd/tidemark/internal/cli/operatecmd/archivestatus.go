package operatecmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	pb "tidemark/rpc/tidemarkv1"
)

func archiveStatusCommand(a *kit.App) *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Show what is archived, and whether the archive works for each node",
		Long: `Show what is archived, what waits, when garbage is deleted, and all owners in the location. Each
member says whether it has an archive, where, and what fails since when. That makes no request to the
object store. Locations and the store's errors need the verb admin, audit or member.

The command fails if a member does not answer, if the archive fails for one, or if one has no archive
although the cluster uses it. It also fails if the last comparison has missed objects.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			view, err := viewArchive(cmd.Context(), a)
			if err != nil {
				return err
			}
			document, err := view.document()
			if err != nil {
				return err
			}
			return errors.Join(view.problems(), a.PrintOne(document, view.rows))
		},
	}
}

// archiveView is what all members say about the archive.
type archiveView struct {
	// The status is that of the leader if it has answered.
	*pb.GetArchiveStatusResponse
	members []client.MemberArchive
}

func viewArchive(ctx context.Context, a *kit.App) (view archiveView, err error) {
	view.members, err = a.Ask(ctx, func(ctx context.Context, c *client.Client) ([]client.MemberArchive, error) {
		return c.Cluster().Archive().Members(ctx)
	})
	for _, m := range view.members {
		if view.GetArchiveStatusResponse == nil || m.Status.GetNode().GetLeader() {
			view.GetArchiveStatusResponse = m.Status
		}
	}
	if err == nil && view.GetArchiveStatusResponse == nil {
		err = fmt.Errorf("%w: no member answers", client.ErrMemberUnreachable)
	}
	return view, err
}

func (v archiveView) inUse() bool {
	return v.GetRuns()+v.GetGarbageObjects() > 0 || v.GetPolicies() > 0
}

func (v archiveView) longestGrace() (grace time.Duration) {
	for _, m := range v.members {
		grace = max(grace, m.Status.GetNode().GetGrace().AsDuration())
	}
	return grace
}

// problemOf says what is wrong with a member, or nothing.
func (v archiveView) problemOf(m client.MemberArchive) string {
	switch node := m.Status.GetNode(); {
	case m.Err != nil:
		return "does not answer: " + m.Err.Error()
	case !node.GetConfigured() && v.inUse():
		return "has no archive, so it cannot serve archived messages: restart it with --archive"
	case node.GetConfigured() && node.GetFailingSince() != nil:
		return fmt.Sprintf("fails since %s, last at %s: %s", kit.CellText(node.GetFailingSince().AsTime()),
			kit.CellText(node.GetLastFailedAt().AsTime()), cmp.Or(node.GetFailure(), "its log says why"))
	}
	return ""
}

func (v archiveView) problems() (err error) {
	for _, m := range v.members {
		if problem := v.problemOf(m); problem != "" {
			err = errors.Join(err, fmt.Errorf("node %s %s", m.NodeID, problem))
		}
	}
	if missing := v.GetMissingObjects(); missing > 0 {
		err = errors.Join(err, fmt.Errorf("the last comparison has missed %s: `tidemark archive verify` lists them, "+
			"and `tidemark archive collect` compares again", kit.Counted(missing, "object")))
	}
	return err
}

// differ reports whether the members that have an archive differ in a setting.
func (v archiveView) differ(setting func(*pb.ArchiveNode) string) bool {
	seen := make(map[string]bool)
	for _, m := range v.members {
		if node := m.Status.GetNode(); node.GetConfigured() {
			seen[setting(node)] = true
		}
	}
	return len(seen) > 1
}

func graceOf(node *pb.ArchiveNode) string { return kit.SpanText(node.GetGrace().AsDuration()) }

// notes say what an operator should know or do, beside the problems.
func (v archiveView) notes() []string {
	notes := []string{}
	note := func(applies bool, format string, values ...any) {
		if applies {
			notes = append(notes, fmt.Sprintf(format, values...))
		}
	}
	note(v.differ((*pb.ArchiveNode).GetLocation),
		"The nodes have different locations. Unless these lead to the same objects, give all the same --archive.")
	note(v.differ(graceOf), "The nodes have different graces, and that of the leader holds. "+
		"Give all the same --archive-grace.")
	for _, m := range v.members {
		node := m.Status.GetNode()
		note(node.GetDamagedReads() > 0, "Node %s has met lost or damaged objects since its start. "+
			"`tidemark archive verify` lists those that still are.", m.NodeID)
		note(m.Err == nil && !node.GetConfigured() && !v.inUse() && v.longestGrace() > 0,
			"Node %s has no archive. Restart it with --archive before you set a policy.", m.NodeID)
	}
	note(v.GetUnclaimed(), "This cluster was restored or recovered, so it only reads the archive. "+
		"Unless it is a copy for a test, run `tidemark archive claim`.")
	for _, owner := range v.GetOwners() {
		note(owner.GetForeign() && owner.GetSilent() && owner.GetAdoptedAt() == nil && !v.GetUnclaimed(),
			"The foreign owner %s is silent, and erasing does not reach its objects. If that cluster is gone for "+
				"good, and so are its backups, `tidemark archive adopt %[1]s` removes them.", owner.GetId())
		note(!owner.GetOwn() && !owner.GetForeign() && owner.GetAdoptedAt() == nil,
			"No object of the former owner %s is ever deleted, erased text included. If that cluster is gone for "+
				"good, and this one is no copy for a test, run `tidemark archive adopt %[1]s`.", owner.GetId())
	}
	note(!v.inUse() && v.longestGrace() == 0, "No node has an archive. See --archive of `tidemark serve`.")
	note(v.GetPolicies() == 0 && v.longestGrace() > 0,
		"No policy archives. See --archive-after of `tidemark policy set`.")
	return notes
}

// document has the fields of the API's status, with all nodes in place of one.
func (v archiveView) document() (map[string]any, error) {
	document, err := fieldsOf(v.GetArchiveStatusResponse)
	if err != nil {
		return nil, err
	}
	nodes := make([]map[string]any, len(v.members))
	for i, m := range v.members {
		if m.Err != nil {
			nodes[i] = map[string]any{"node_id": m.NodeID}
		} else if nodes[i], err = fieldsOf(m.Status.GetNode()); err != nil {
			return nil, err
		}
		nodes[i]["problem"] = v.problemOf(m)
	}
	delete(document, "node")
	document["nodes"] = nodes
	document["notes"] = v.notes()
	return document, nil
}

func fieldsOf(message proto.Message) (fields map[string]any, err error) {
	encoded, err := kit.JSONOf(message)
	if err == nil {
		err = json.Unmarshal(encoded, &fields)
	}
	return fields, err
}

func (v archiveView) rows(t *kit.Table) {
	t.Row("archived", fmt.Sprintf("%s, %d entries, %s", kit.Counted(v.GetRuns(), "run"), v.GetEntries(),
		kit.ByteText(v.GetStoredBytes())))
	if node := v.GetNode(); node.GetLeader() {
		t.Row("waiting", kit.Counted(node.GetWaitingTimelines(), "timeline")+" that the leader has yet to look at")
	} else {
		t.Row("waiting", "unknown: no leader has answered, and only a leader archives and deletes")
	}
	t.Row("garbage", v.garbageText())
	if at := v.GetComparedAt(); at != nil {
		t.Row("compared", kit.CellText(at.AsTime())+", "+kit.Counted(v.GetMissingObjects(), "object")+" missing")
	}
	t.Row("")
	t.Row("NODE", "ROLE", "LOCATION", "GRACE", "REQUESTS", "FAILED", "STATE")
	for _, m := range v.members {
		t.Row(nodeCells(m)...)
	}
	if slices.ContainsFunc(v.GetOwners(), func(o *pb.ArchiveOwner) bool { return !o.GetOwn() }) {
		t.Row("")
		t.Row("OWNER", "STATE", "LAST WRITTEN", "OLDEST GARBAGE IS DELETED")
		for _, owner := range v.GetOwners() {
			t.Row(v.ownerCells(owner)...)
		}
	}
	for _, note := range v.notes() {
		t.Row("")
		t.Row(note)
	}
}

func nodeCells(m client.MemberArchive) []any {
	node := m.Status.GetNode()
	role, state := "follower", "ok"
	if node.GetLeader() {
		role = "leader"
	}
	switch {
	case m.Err != nil:
		return []any{m.NodeID, "-", "-", "-", "-", "-", "does not answer"}
	case !node.GetConfigured():
		return []any{m.NodeID, role, "-", "-", "-", "-", "no archive"}
	case node.GetFailingSince() != nil:
		state = "fails since " + kit.CellText(node.GetFailingSince().AsTime())
	case node.GetRequests() == 0:
		state = "not used yet"
	}
	return []any{
		m.NodeID, role, cmp.Or(node.GetLocation(), "(hidden)"), graceOf(node), node.GetRequests(),
		node.GetFailedRequests(), state,
	}
}

func (v archiveView) ownerCells(owner *pb.ArchiveOwner) []any {
	state, deletion := "former, not adopted", "-"
	if owner.GetOwn() {
		state = "this cluster"
	} else if owner.GetAdoptedAt() != nil {
		state = "adopted at " + kit.CellText(owner.GetAdoptedAt().AsTime())
	} else if owner.GetForeign() {
		state = "foreign"
	}
	if owner.GetSilent() {
		state += ", silent"
	}
	written := "-"
	if owner.GetWrittenAt() != nil {
		written = kit.CellText(owner.GetWrittenAt().AsTime())
	}
	if owner.GetDeletionDueAt() != nil {
		deletion = v.dueText(owner.GetDeletionDueAt().AsTime())
	} else if owner.GetGarbageSince() != nil {
		deletion = "never"
	}
	return []any{owner.GetId(), state, written, deletion}
}

// garbageText says how much garbage there is, and when the next is deleted.
func (v archiveView) garbageText() string {
	text := kit.Counted(v.GetGarbageObjects(), "object")
	var due []time.Time
	for _, owner := range v.GetOwners() {
		if owner.GetDeletionDueAt() != nil {
			due = append(due, owner.GetDeletionDueAt().AsTime())
		}
	}
	if len(due) > 0 {
		text += "; the oldest is deleted " + v.dueText(slices.MinFunc(due, time.Time.Compare))
	}
	if v.awaitsAdoption() {
		text += "; those of a former owner stay until it is adopted"
	}
	return text
}

func (v archiveView) awaitsAdoption() bool {
	return slices.ContainsFunc(v.GetOwners(), func(o *pb.ArchiveOwner) bool {
		return o.GetGarbageSince() != nil && o.GetDeletionDueAt() == nil
	})
}

func (v archiveView) dueText(due time.Time) string {
	left := due.Sub(v.GetClusterTime().AsTime())
	if left < 0 {
		return fmt.Sprintf("next: it was due at %s, %s ago",
			kit.CellText(due), kit.SpanText((-left).Round(time.Second)))
	}
	return fmt.Sprintf("at %s, in %s", kit.CellText(due), kit.SpanText(left.Round(time.Second)))
}

// warnOfGarbage tells who has erased that the archive may still have the text. It returns the number of objects.
func warnOfGarbage(ctx context.Context, a *kit.App) uint64 {
	view, err := viewArchive(ctx, a)
	switch {
	case err != nil:
		a.Warnf("cannot tell whether an archive still has removed text; see `tidemark archive status`: %v", err)
	case view.GetGarbageObjects() > 0:
		a.Warnf("archived copies of removed text go only after the grace of %s. The archive's garbage is %s. "+
			"`tidemark archive collect --grace 0s` deletes it now, at the cost of older backups",
			kit.SpanText(view.longestGrace()), view.garbageText())
	}
	for _, owner := range view.GetOwners() {
		if owner.GetForeign() && owner.GetSilent() && owner.GetAdoptedAt() == nil {
			a.Warnf("the archive's location has objects of the silent owner %s, which erasing does not reach; "+
				"see `tidemark archive status`", owner.GetId())
		}
	}
	return view.GetGarbageObjects()
}
