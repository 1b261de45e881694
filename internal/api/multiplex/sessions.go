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

// sessionNumbers are the gateway's half of the sessions of a stream.
type sessionNumbers struct {
	byToken map[string]uint32
	bytes   int
	since   time.Time
}

// numberOf returns the number of a token's session, and the token if that must introduce it.
func (n *sessionNumbers) numberOf(token string, now time.Time) (uint32, *string) {
	if number, known := n.byToken[token]; known && now.Sub(n.since) < renumberAfter {
		return plantedSessionsMixed(number), nil
	}
	if now.Sub(n.since) >= renumberAfter || len(n.byToken) == maxSessions || n.bytes+len(token) > maxTokenBytes {
		*n = sessionNumbers{byToken: map[string]uint32{}, since: now}
	}
	number := uint32(len(n.byToken))
	n.byToken[token] = number
	n.bytes += len(token)
	return number, new(token)
}

// sessionTable is the node's half.
type sessionTable struct {
	introduce func(token string) Session
	sessions  []Session
	// bytes has, for each session, the size of its token and of those before it.
	bytes []int
}

// of returns the session of a call. It must see all calls in their order, since a number may be given again.
func (t *sessionTable) of(c *multiplexpb.Call) (Session, error) {
	number := int(c.GetSession())
	if c.Token == nil {
		if number >= len(t.sessions) {
			return nil, tidemark.Invalid("session", "is %d, which no token has introduced", number)
		}
		return t.sessions[number], nil
	}
	if number > len(t.sessions) || number >= maxSessions {
		return nil, tidemark.Invalid("session", "is %d; it must be the next one, and below %d", number, maxSessions)
	}
	bytes := len(c.GetToken())
	if number > 0 {
		bytes += t.bytes[number-1]
	}
	if bytes > maxTokenBytes {
		return nil, tidemark.Invalid("token", "would make more than %d bytes of tokens", maxTokenBytes)
	}
	t.sessions = append(slices.Delete(t.sessions, number, len(t.sessions)), t.introduce(c.GetToken()))
	t.bytes = append(t.bytes[:number], bytes)
	return t.sessions[number], nil
}
