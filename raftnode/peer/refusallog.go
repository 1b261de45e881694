package peer

import (
	"log/slog"

	"tidemark/internal/overload/ratelog"
)

// refusalLog logs refusals: for each reason and direction the first one at once, and then one a
// minute. Raft redials several times a second, and strangers may do so more often.
type refusalLog struct {
	logger *slog.Logger
	lines  ratelog.Lines[refusalKey]
}

type refusalKey struct {
	reason  Reason
	inbound bool
}

func (l *refusalLog) log(r Refusal) {
	// All reasons that this version does not know count as one. Another node cannot flood the log
	// with invented ones.
	if omitted, due := l.lines.Due(refusalKey{min(r.Reason, reasonCount), r.Inbound}); due {
		l.logger.Warn("connection between nodes was refused",
			"peer", r.Peer, "inbound", r.Inbound, "reason", r.Reason.String(), "detail", r.Detail, "omitted", omitted)
	}
}
