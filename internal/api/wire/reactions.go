package wire

import (
	"strings"

	"tidemark"
	"tidemark/rpc/tidemarkv1"
)

// ReactionLimits returns limits as the API has them, or nil if there are none.
func ReactionLimits(l tidemark.ReactionLimits) *tidemarkv1.ReactionLimits {
	if l == (tidemark.ReactionLimits{}) {
		return nil
	}
	return &tidemarkv1.ReactionLimits{Keys: l.KeyList(), PerUser: l.PerUser}
}

// ReactionLimitsOf returns the limits in an answer of a node.
func ReactionLimitsOf(l *tidemarkv1.ReactionLimits) tidemark.ReactionLimits {
	return tidemark.ReactionLimits{Keys: strings.Join(l.GetKeys(), "\n"), PerUser: l.GetPerUser()}
}
