package operatecmd

import (
	"slices"
	"testing"

	"tidemark/rpc/tidemarkv1"
)

func TestStatusSaysHowFarAMemberHasCaughtUp(t *testing.T) {
	type transfer = tidemarkv1.SnapshotTransfer
	got := catchUpNotes([]*tidemarkv1.Member{
		{NodeId: "n1"},
		{NodeId: "n2", Reachable: true, BehindReason: "it is 44s behind"},
		{NodeId: "n3", Transfer: &transfer{DoneBytes: 1 << 30, TotalBytes: 4 << 30, BytesPerSecond: 16 << 20}},
		{NodeId: "n4", Transfer: &transfer{DoneBytes: 2 << 30, TotalBytes: 1 << 30}},
		{NodeId: "n5", Transfer: &transfer{}},
	})
	want := []string{
		"n2 does not keep up: it is 44s behind",
		"n3 receives a snapshot: 25%, 1.0 GiB of 4.0 GiB, 16.0 MiB/s, about 3m12s left",
		"n4 receives a snapshot: 100%, 2.0 GiB of 2.0 GiB",
		"n5 receives a snapshot: 0 B",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}
