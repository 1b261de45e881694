package operatecmd

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/cli/kit/kittest"
	"tidemark/rpc/tidemarkv1"
)

func TestMembersAreShown(t *testing.T) {
	t.Parallel()
	members := []*tidemarkv1.Member{{NodeId: "n1"}, {NodeId: "n2"}}
	print := func(a *kit.App) error { return printMembers(a, members) }
	if lines := strings.Split(kittest.Printed(t, kit.OutputJSONLines, print), "\n"); len(lines) != 3 || !strings.HasPrefix(lines[1], `{"node_id":"n2"`) {
		t.Errorf("not one member a line: %q", lines)
	}
	if whole := kittest.Printed(t, kit.OutputJSON, print); !strings.HasPrefix(whole, "{\n  \"members\": [") {
		t.Errorf("got %s", whole)
	}
}

// The members are those that the leader knows, whichever node answers first.
func TestStatusShowsTheMembersThatTheLeaderKnows(t *testing.T) {
	t.Parallel()
	member := func(address string) []*tidemarkv1.Member {
		return []*tidemarkv1.Member{{NodeId: "n1", RaftAddress: address}}
	}
	replies := []*tidemarkv1.StatusResponse{
		{NodeId: "n1", Term: 9, Members: member("alone:1")},
		{NodeId: "n2", Term: 5, LeaderId: "n2", Members: member("leader:1")},
		{NodeId: "n3", Term: 4, LeaderId: "n3", Members: member("cut-off:1")},
		{NodeId: "n4", Term: 5, LeaderId: "n2", Members: member("follower:1")},
	}
	for range replies {
		replies = append(replies[1:], replies[0])
		if text := kittest.Printed(t, kit.OutputTable, func(a *kit.App) error { return printStatus(a, replies) }); !strings.Contains(text, "leader:1") {
			t.Errorf("the members are not those of the leader:\n%s", text)
		}
	}
}

// The status reports each clock that is wrong by more than half a second.
func TestWrongClocksAreShown(t *testing.T) {
	t.Parallel()
	member := func(id string, offset, within time.Duration) *tidemarkv1.Member {
		return &tidemarkv1.Member{NodeId: id, ClockOffset: durationpb.New(offset), ClockError: durationpb.New(within)}
	}
	got := kittest.Printed(t, kit.OutputTable, func(a *kit.App) error {
		return printStatus(a, []*tidemarkv1.StatusResponse{{NodeId: "n1", RetentionHeldReason: "they differ", Members: []*tidemarkv1.Member{
			member("n1", 500*time.Millisecond, 0), member("n2", -501*time.Millisecond, 200*time.Microsecond), member("n3", 240*time.Hour+time.Millisecond, time.Millisecond),
		}}})
	})
	for _, want := range []string{
		"+500.0ms ±0.0ms\n", "-501.0ms ±0.2ms\n", "+240h0m0s ±1.0ms\n", "The clock of n2 is wrong by -501.0ms: ", "The clock of n3 is wrong by +240h0m0s: ",
		"Retention by age is held back: they differ\n",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("the status lacks %q:\n%s", want, got)
		}
	}
	if strings.Contains(got, "clock of n1") {
		t.Errorf("the clock of n1 is right enough:\n%s", got)
	}
}
