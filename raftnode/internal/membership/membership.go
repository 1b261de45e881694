// Package membership reads, builds and formats the members of a cluster, as Raft's configuration holds them.
package membership

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/raft"

	"tidemark"
	"tidemark/raftnode/peer"
)

// Decode decodes the members in a state machine's Applied record. Unlike
// raft.DecodeConfiguration, it does not panic on damaged bytes.
func Decode(data []byte) (c raft.Configuration, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%w: the members in the state machine's record are damaged: %v", tidemark.ErrCorrupt, p)
		}
	}()
	if len(data) == 0 {
		return raft.Configuration{}, fmt.Errorf("%w: the state machine's record names no members", tidemark.ErrCorrupt)
	}
	return raft.DecodeConfiguration(data), nil
}

// Find returns the member with an id.
func Find(c raft.Configuration, id string) (raft.Server, bool) {
	for _, s := range c.Servers {
		if string(s.ID) == id {
			return s, true
		}
	}
	return raft.Server{}, false
}

// IsVoter reports whether id is a member and votes.
func IsVoter(c raft.Configuration, id string) bool {
	server, ok := Find(c, id)
	return ok && server.Suffrage == raft.Voter
}

// Server returns a member as Raft represents it.
func Server(id, address string, suffrage raft.ServerSuffrage) raft.Server {
	return raft.Server{Suffrage: suffrage, ID: raft.ServerID(id), Address: raft.ServerAddress(address)}
}

// Voters returns the members that vote.
func Voters(c raft.Configuration) []raft.Server {
	var out []raft.Server
	for _, s := range c.Servers {
		if s.Suffrage == raft.Voter {
			out = append(out, s)
		}
	}
	return out
}

// Configuration returns the configuration in which all first members vote.
func Configuration(members []peer.FirstMember) (c raft.Configuration) {
	for _, m := range members {
		c.Servers = append(c.Servers, Server(m.ID, m.RaftAddress, raft.Voter))
	}
	return c
}

// Diff describes how two lists of members differ, member by member.
func Diff(ours, theirs []peer.FirstMember) string {
	var items []string
	find := func(list []peer.FirstMember, id string) string {
		if i := slices.IndexFunc(list, func(m peer.FirstMember) bool { return m.ID == id }); i >= 0 {
			return list[i].RaftAddress
		}
		return ""
	}
	for _, m := range ours {
		switch there := find(theirs, m.ID); there {
		case m.RaftAddress:
		case "":
			items = append(items, fmt.Sprintf("%s is missing there", m.ID))
		default:
			items = append(items, fmt.Sprintf("%s is at %s here, and at %s there", m.ID, m.RaftAddress, there))
		}
	}
	for _, m := range theirs {
		if find(ours, m.ID) == "" {
			items = append(items, fmt.Sprintf("%s=%s is only there", m.ID, m.RaftAddress))
		}
	}
	return strings.Join(items, "; ")
}

// FirstMembers returns the ids and addresses of all members.
func FirstMembers(c raft.Configuration) (members []peer.FirstMember) {
	for _, s := range c.Servers {
		members = append(members, peer.FirstMember{ID: string(s.ID), RaftAddress: string(s.Address)})
	}
	return members
}

// Format formats members like the flag --initial-cluster.
func Format(members []peer.FirstMember) string {
	var items []string
	for _, m := range members {
		items = append(items, m.ID+"="+m.RaftAddress)
	}
	return strings.Join(items, ",")
}

// Initial returns raftnode.Config.InitialCluster, sorted by id.
func Initial(initial map[string]string) []peer.FirstMember {
	var members []peer.FirstMember
	for id, address := range initial {
		members = append(members, peer.FirstMember{ID: id, RaftAddress: address})
	}
	slices.SortFunc(members, func(a, b peer.FirstMember) int { return cmp.Compare(a.ID, b.ID) })
	return members
}

// VoterIDs returns the ids of the members that vote.
func VoterIDs(c raft.Configuration) (ids []string) {
	for _, voter := range Voters(c) {
		ids = append(ids, string(voter.ID))
	}
	return ids
}
