package operatecmd

import (
	"fmt"
	"strings"
	"testing"

	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
)

func TestArchiveStatusNamesEachNodeThatDiffers(t *testing.T) {
	t.Parallel()
	member := func(id, location string) client.MemberArchive {
		node := &pb.ArchiveNode{NodeId: id, Configured: location != "", Location: location}
		return client.MemberArchive{NodeID: id, Status: &pb.GetArchiveStatusResponse{Runs: 1, Node: node}}
	}
	view := archiveView{member("n1", "s3://a").Status, []client.MemberArchive{
		member("n1", "s3://a"), member("n2", "s3://a"), member("n3", ""),
		{NodeID: "n4", Err: client.ErrMemberUnreachable},
	}}
	problems := strings.Split(fmt.Sprint(view.problems()), "\n")
	if len(problems) != 2 || !strings.HasPrefix(problems[0], "node n3 has no archive") ||
		!strings.HasPrefix(problems[1], "node n4 does not answer") || len(view.notes()) != 0 {
		t.Errorf("got %q and %q", problems, view.notes())
	}
	view.members[1] = member("n2", "s3://b")
	if notes := view.notes(); len(notes) != 1 || !strings.Contains(notes[0], "different locations") {
		t.Errorf("got %q", notes)
	}
}
