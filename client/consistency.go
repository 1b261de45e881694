package client

import (
	"math"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Consistency says what a read may show. Every read accepts one; [WithConsistency] sets the default
// of a client.
type Consistency struct {
	kind         consistencyKind
	position     tidemark.Position
	maxStaleness time.Duration
}

type consistencyKind uint8

const (
	consistencyLinearizable consistencyKind = iota
	consistencySession
	consistencyPosition
	consistencyLocal
)

// Linearizable shows every write that was acknowledged, to any client, before the read began. It is
// the default. It takes one round trip while the client reaches the leader and a majority of the voters.
func Linearizable() Consistency { return Consistency{kind: consistencyLinearizable} }

// Session shows at least everything that this client has written or read: a client reads its own
// writes and never goes back in time. Any node can answer, without asking the leader.
//
// If the cluster has changed its history, as after a restore, the next session read fails with
// [tidemark.ErrHistoryChanged]. The session then starts again in the new history.
func Session() Consistency { return Consistency{kind: consistencySession} }

// SessionAt shows at least everything up to position, for example the Position of an
// [AppendResult]. A read at a position of another history fails with [tidemark.ErrHistoryChanged].
func SessionAt(position tidemark.Position) Consistency {
	return Consistency{kind: consistencyPosition, position: position}
}

// Local shows what the node that answers has applied. Unless maxStaleness is 0, the client turns to
// another node if this one may lack a write that was acknowledged longer ago than maxStaleness, in
// whole milliseconds.
func Local(maxStaleness time.Duration) Consistency {
	return Consistency{kind: consistencyLocal, maxStaleness: maxStaleness}
}

// chosen returns the last of the given consistencies, or the default of the client.
func (defaults *options) chosen(given []Consistency) Consistency {
	if len(given) > 0 {
		return given[len(given)-1]
	}
	return defaults.consistency
}

// requestConsistency returns the chosen consistency for a request that is sent now: that of a
// session depends on what the client has seen so far.
func (c *Client) requestConsistency(given ...Consistency) *pb.Consistency {
	switch chosen := c.options.chosen(given); chosen.kind {
	case consistencySession:
		return atLeast(c.session().Token())
	case consistencyPosition:
		return atLeast(chosen.position.Token())
	case consistencyLocal:
		local := &pb.Consistency_Local{}
		if chosen.maxStaleness > 0 {
			local.MaxStalenessMillis = proto.Uint64(uint64(max(chosen.maxStaleness.Milliseconds(), 1)))
		}
		return &pb.Consistency{Level: &pb.Consistency_Local_{Local: local}}
	default:
		return &pb.Consistency{Level: &pb.Consistency_Linearizable_{Linearizable: &pb.Consistency_Linearizable{}}}
	}
}

// atLeast shows everything up to the position with the token.
func atLeast(token []byte) *pb.Consistency {
	return &pb.Consistency{Level: &pb.Consistency_Session_{Session: &pb.Consistency_Session{Position: token}}}
}

// stalenessOf converts the staleness that a node reports. A node that has not caught up since its start
// reports more than a time.Duration holds.
func stalenessOf(millis uint64) time.Duration {
	return time.Duration(min(millis, math.MaxInt64/uint64(time.Millisecond))) * time.Millisecond
}
