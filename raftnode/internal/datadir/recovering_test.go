package datadir

import (
	"flag"
	"os"
	"reflect"
	"testing"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/internal/membership"
)

const level20Fixture = "testdata/level-20"

var writeLevel20 = flag.Bool("write-level-20", false, "write "+level20Fixture+" if it is missing")

func TestUnfinishedRecoveryOfLevel20(t *testing.T) {
	t.Parallel()
	want := raft.Configuration{Servers: []raft.Server{
		membership.Server("n1", "n1.example:7401", raft.Voter),
		membership.Server("far", "far.example:7401", raft.Nonvoter),
	}}
	if *writeLevel20 && os.Mkdir(level20Fixture, 0o755) == nil {
		t.Log(RecordRecovery(level20Fixture, Recovery{Membership: raft.EncodeConfiguration(want), Epoch: 3}))
	}
	r, unfinished, err := ReadRecovery(level20Fixture)
	if !unfinished || r.Epoch != 3 {
		t.Fatalf("the record is %+v: %v", r, err)
	}
	if got, err := membership.Decode(r.Membership); !reflect.DeepEqual(got, want) {
		t.Errorf("the old members are %v: %v", got, err)
	}
}
