package peer

import (
	"time"

	"tidemark/raftnode/peer/peerpb"
)

// Transfer is the progress of a snapshot that a node receives.
type Transfer struct {
	// DoneBytes of TotalBytes have arrived.
	DoneBytes, TotalBytes uint64
	// Started is when the first byte arrived, by the clock of the node that holds this value.
	Started time.Time
}

func (i *Info) toProto() *peerpb.InfoResponse {
	r := &peerpb.InfoResponse{
		NodeId: i.NodeID, ClientAddress: i.ClientAddress, HttpAddress: i.HTTPAddress, Version: i.Version,
		Term: i.Term, AppliedIndex: i.AppliedIndex, CommitIndex: i.CommitIndex, LastIndex: i.LastIndex,
		Role: i.Role, LeaderId: i.LeaderID, NotServingReason: i.NotServingReason,
		Level: i.Level, ShortOfDisk: i.DiskLow, Drained: i.Drained, Standby: i.Standby,
		MembershipIndex: i.MembershipIndex, CommitStall: i.CommitStall,
		ReceivesSnapshot: i.ReceivesSnapshot, SnapshotBytes: i.SnapshotBytes, SnapshotSum: i.SnapshotSum,
		RefusesSnapshot: i.RefusesSnapshot, PostponedSnapshots: i.PostponedSnapshots,
		StalenessNanos: int64(i.Staleness), Behind: new(i.Behind),
		BacklogBytes: i.BacklogBytes, BacklogLimit: i.BacklogLimit,
		DelayNanos: int64(i.Delay), DistanceNanos: int64(i.Distance),
	}
	if t := i.Transfer; t != (Transfer{}) {
		r.Transfer = &peerpb.Transfer{
			DoneBytes: t.DoneBytes, TotalBytes: t.TotalBytes, ElapsedNanos: int64(time.Since(t.Started)),
		}
	}
	for _, m := range i.Members {
		r.Members = append(r.Members, &peerpb.Member{
			NodeId: m.ID, RaftAddress: m.RaftAddress, Voter: m.Voter, Incarnation: m.Incarnation,
		})
	}
	return r
}

func infoOf(r *peerpb.InfoResponse) Info {
	i := Info{
		NodeID: r.GetNodeId(), Version: r.GetVersion(),
		ClientAddress: r.GetClientAddress(), HTTPAddress: r.GetHttpAddress(),
		Term: r.GetTerm(), AppliedIndex: r.GetAppliedIndex(),
		CommitIndex: r.GetCommitIndex(), LastIndex: r.GetLastIndex(),
		Role: r.GetRole(), LeaderID: r.GetLeaderId(), NotServingReason: r.GetNotServingReason(), Level: r.GetLevel(),
		DiskLow: r.GetShortOfDisk(), Drained: r.GetDrained(), Standby: r.GetStandby(),
		MembershipIndex: r.GetMembershipIndex(), CommitStall: r.GetCommitStall(),
		ReceivesSnapshot: r.GetReceivesSnapshot(), SnapshotBytes: r.GetSnapshotBytes(), SnapshotSum: r.GetSnapshotSum(),
		RefusesSnapshot: r.GetRefusesSnapshot(), PostponedSnapshots: r.GetPostponedSnapshots(),
		Behind: r.GetBehind(), Staleness: time.Duration(r.GetStalenessNanos()),
		BacklogBytes: r.GetBacklogBytes(), BacklogLimit: r.GetBacklogLimit(),
		Delay: time.Duration(r.GetDelayNanos()), Distance: time.Duration(r.GetDistanceNanos()),
	}
	if t := r.GetTransfer(); t != nil {
		i.Transfer = Transfer{
			DoneBytes: t.GetDoneBytes(), TotalBytes: t.GetTotalBytes(),
			Started: time.Now().Add(-time.Duration(t.GetElapsedNanos())),
		}
	}
	for _, m := range r.GetMembers() {
		i.Members = append(i.Members, Member{
			ID: m.GetNodeId(), RaftAddress: m.GetRaftAddress(), Voter: m.GetVoter(), Incarnation: m.GetIncarnation(),
		})
	}
	return i
}
