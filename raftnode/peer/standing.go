package peer

import "encoding/binary"

// LogEnd is the term and the index of the last entry of a log.
type LogEnd struct{ Term, Index uint64 }

// After reports whether the log is more up to date than another one, as Raft compares them for a vote.
func (e LogEnd) After(other LogEnd) bool {
	return e.Term > other.Term || e.Term == other.Term && e.Index > other.Index
}

// logEndBytes is the size of a LogEnd in a preface.
const logEndBytes = 16

func (e LogEnd) encode() string {
	if e == (LogEnd{}) {
		return ""
	}
	return string(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, e.Term), e.Index))
}

// decodeLogEnd returns zero if encode did not make the field.
func decodeLogEnd(field string) LogEnd {
	if len(field) != logEndBytes {
		return LogEnd{}
	}
	return LogEnd{binary.BigEndian.Uint64([]byte(field)), binary.BigEndian.Uint64([]byte(field[8:]))}
}

// Standing lets a voter connect to a node that has missed how it became one. Its methods must be safe for concurrent
// use.
type Standing interface {
	// Own returns the end of this node's log if the node is a voter that others may rely on, and zero otherwise. It
	// must not block.
	Own() LogEnd
	// Yields reports whether this node takes the word of a dialer whose Own returned end. It must not block.
	Yields(id string, end LogEnd) bool
	// Replace durably records that such a dialer has another data directory than this node remembers.
	Replace(id, incarnation string) error
}

// noStanding is the Standing of a node whose Config has none.
type noStanding struct{}

func (noStanding) Own() LogEnd                  { return LogEnd{} }
func (noStanding) Yields(string, LogEnd) bool   { return false }
func (noStanding) Replace(string, string) error { return nil }

// isAhead reports whether a dialer is a voter of this very cluster that knows more than this node. That only lets it
// ask for votes and send the log. It may forward calls once the log has made it a member here.
func (m *Mux) isAhead(h hello, own clusterInfo) bool {
	return h.kind != KindAPI && h.standing != LogEnd{} &&
		own.history.Epoch > 0 && h.cluster.history == own.history && m.cfg.Standing.Yields(h.fromID, h.standing)
}
