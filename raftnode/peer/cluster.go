package peer

import (
	"fmt"

	"tidemark"
)

// Cluster says to which cluster the node belongs. Its methods must be safe for concurrent use.
type Cluster interface {
	// History returns the history of the cluster. It is zero while the node belongs to no cluster,
	// or to one without an id. Its epoch is 0 while the node has no data.
	History() tidemark.History
	// Members describes the members as text, or the nodes with which this one wants to form a
	// cluster.
	Members() string
	// Join is called when a member of a cluster opens a Raft stream to this node while it has no
	// History. When Join returns nil, the node durably belongs to that cluster. The id is zero if
	// the cluster has none.
	Join(tidemark.ClusterID) error
}

// anyCluster is the Cluster of a node whose Config has none.
type anyCluster struct{}

func (anyCluster) History() tidemark.History     { return tidemark.History{} }
func (anyCluster) Members() string               { return "" }
func (anyCluster) Join(tidemark.ClusterID) error { return nil }

// clusterInfo is what a preface says about a node's cluster.
type clusterInfo struct {
	history tidemark.History
	// members is cut off at the length of a preface field.
	members string
}

func (h clusterInfo) encode() (history, members string) {
	if !h.history.IsZero() {
		history = string(h.history.Append(nil))
	}
	return history, truncate(h.members, maxField)
}

// decodeClusterInfo leaves the history zero if encode did not make the field.
func decodeClusterInfo(history, members string) clusterInfo {
	h := clusterInfo{members: members}
	if len(history) != tidemark.HistoryBytes {
		return h
	}
	if said := tidemark.DecodeHistory([]byte(history)); !said.IsZero() {
		h.history = said
	}
	return h
}

func (h clusterInfo) String() string { return fmt.Sprintf("%v (%s)", h.history, h.members) }

// differs reports whether two nodes certainly belong to different clusters. After a recovery
// (tidemark recover), a node with data from an earlier epoch counts as one of another cluster.
func (h clusterInfo) differs(other clusterInfo) bool {
	a, b := h.history, other.history
	return !a.IsZero() && !b.IsZero() && (a.Cluster != b.Cluster || a.Epoch != b.Epoch && a.Epoch > 0 && b.Epoch > 0)
}

// succeeds reports whether h is a later epoch of the same cluster.
func (h clusterInfo) succeeds(other clusterInfo) bool {
	return h.history.Cluster == other.history.Cluster && h.history.Epoch > other.history.Epoch
}

// otherClusterDetail says to which clusters the nodes a and b belong, and what may be wrong.
func otherClusterDetail(a string, clusterA clusterInfo, b string, clusterB clusterInfo) string {
	return fmt.Sprintf("node %q belongs to cluster %v, and node %q to cluster %v: one of their addresses is wrong,"+
		" or a data directory is of another cluster, or from before a recovery", a, clusterA, b, clusterB)
}

func (m *Mux) clusterInfo() clusterInfo {
	return clusterInfo{m.cfg.Cluster.History(), m.cfg.Cluster.Members()}
}

func (m *Mux) life() DirectoryState {
	age, process := m.cfg.Age()
	return DirectoryState{m.cfg.Incarnation, age, process}
}
