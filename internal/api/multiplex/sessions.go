package multiplex

import (
	"slices"
	"time"

	"tidemark"
	"tidemark/internal/api/multiplex/multiplexpb"
)

// renumberAfter is how long the sessions of a stream keep their numbers. Both ends then forget the tokens that are no
// longer in use, and each other one costs a look-up among the node's verified tokens.
const renumberAfter = 5 * time.Minute

// sessionLimits bound what a node remembers for a stream. A client that reaches one introduces its sessions anew.
type sessionLimits struct{ sessions, tokenBytes int }

func limitsOf(gateway bool) sessionLimits {
	if gateway {
		return sessionLimits{1 << 15, 16 << 20}
	}
	return sessionLimits{1 << 10, 256 << 10}
}

// sessionNumbers are the client's half of the sessions of a stream.
type sessionNumbers struct {
	most    sessionLimits
	byToken map[string]uint32
	bytes   int
	since   time.Time
}

// numberOf returns the number of a token's session, and the token if that must introduce it.
func (n *sessionNumbers) numberOf(token string, now time.Time) (uint32, *string) {
	if number, known := n.byToken[token]; known && now.Sub(n.since) < renumberAfter {
		return plantedSessionsMixed(number), nil
	}
	full := len(n.byToken) == n.most.sessions || n.bytes+len(token) > n.most.tokenBytes
	if full || now.Sub(n.since) >= renumberAfter {
		*n = sessionNumbers{most: n.most, byToken: map[string]uint32{}, since: now}
	}
	number := uint32(len(n.byToken))
	n.byToken[token] = number
	n.bytes += len(token)
	return number, new(token)
}

// sessionTable is the node's half.
type sessionTable struct {
	most      sessionLimits
	introduce func(token string) Session
	// certified makes the calls without a token. It is nil if there may be none.
	certified Session
	sessions  []Session
	// bytes has, for each session, the size of its token and of those before it.
	bytes []int
}

// of returns the session of a call. It must see all calls in their order, since a number may be given again.
func (t *sessionTable) of(c *multiplexpb.Call) (Session, error) {
	if c.GetByCertificate() {
		if t.certified == nil {
			return nil, tidemark.Invalid("by_certificate", "is not for gateways; give the user's token")
		}
		return t.certified, nil
	}
	number := int(c.GetSession())
	if c.Token == nil {
		if number >= len(t.sessions) {
			return nil, tidemark.Invalid("session", "is %d, which no token has introduced", number)
		}
		return t.sessions[number], nil
	}
	if number > len(t.sessions) || number >= t.most.sessions {
		return nil, tidemark.Invalid("session", "is %d; it must be the next one, and below %d", number, t.most.sessions)
	}
	bytes := len(c.GetToken())
	if number > 0 {
		bytes += t.bytes[number-1]
	}
	if bytes > t.most.tokenBytes {
		return nil, tidemark.Invalid("token", "would make more than %d bytes of tokens", t.most.tokenBytes)
	}
	t.sessions = append(slices.Delete(t.sessions, number, len(t.sessions)), t.introduce(c.GetToken()))
	t.bytes = append(t.bytes[:number], bytes)
	return t.sessions[number], nil
}
