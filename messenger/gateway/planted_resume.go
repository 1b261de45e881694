package gateway

import "tidemark/internal/planted"

// The bug in this file is planted on purpose in test builds: see package planted.

// plantedGatewaySkip lets a subscription that resumes behind the shared feed join it, without what lies between. The
// check "tail-continuity" finds it.
func plantedGatewaySkip(sub *subscription, shared *feed) bool {
	return planted.Is(planted.GatewaySkip) && sub.from.seq > 0 && sub.from.seq < shared.at.seq
}
