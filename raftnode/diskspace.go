package raftnode

import (
	"context"
	"fmt"
	"strings"

	"tidemark"
	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

// SetDiskLow tells the node whether its disk is nearly full. While it is, the node keeps little of
// the log for followers that were away, and receives leadership only if a transfer names it.
func (n *Node) SetDiskLow(short bool) { n.retention.setDiskLow(short) }

// CheckDiskSpace returns nil if a majority of the voters keeps up and has disk space, or if none is
// known to be short of it. Otherwise the cluster cannot continue without a member that is short of disk
// space, and should store nothing more: the error wraps tidemark.ErrDiskFull and names those
// members.
//
// A member should report its own disk with SetDiskLow first, and leave only while CheckDiskSpace returns
// nil. A majority then remains, even if all disks fill up at the same moment.
func (n *Node) CheckDiskSpace(ctx context.Context) error {
	ctx, cancel := n.clients.Within(ctx, statusTimeout, 1)
	defer cancel()
	c, commit := n.members.configuration(), n.raft.CommitIndex()
	infos := n.peers.surveyVoters(ctx, c)
	infos[n.cfg.NodeID] = peer.Info{DiskLow: n.retention.isDiskLow()} // it answers, so it counts
	var short []string
	roomy, all := 0, membership.Voters(c)
	for _, v := range all {
		switch info, answers := infos[string(v.ID)]; {
		case info.DiskLow:
			short = append(short, string(v.ID))
		case answers && info.CommitStall == "" && whyBehindNow(&info, commit) == "":
			roomy++
		}
	}
	if len(short) == 0 || roomy > len(all)/2 {
		return nil
	}
	return fmt.Errorf("%w: the disk is nearly full on %s", tidemark.ErrDiskFull, strings.Join(short, ", "))
}
