package service

import (
	"time"

	"tidemark/fsm"
	"tidemark/internal/auth/authn"
)

// keyWithdrawnAct tells gateways to check the tokens of their sessions again.
const keyWithdrawnAct = "issuer-key.withdrawn"

// recordWithdrawnKeys records in the audit trail when this node stops accepting a key for tokens, until the service
// stops. Each node does so, because each reads the keys by itself.
func (s *Service) recordWithdrawnKeys() {
	var recorded uint64
	for look := time.Tick(recheckInterval); ; {
		select {
		case <-s.stopping:
			return
		case <-look:
		}
		withdrawals := s.options.Auth.Withdrawals()
		if withdrawals == recorded || len(s.acts) > maxQueuedActs/2 {
			continue
		}
		recorded = withdrawals
		act := s.newAct(&authn.Credential{Method: authn.Member, Name: s.nodeID}, keyWithdrawnAct,
			"the node no longer accepts the tokens of a signing key or secret")
		act.Outcome = fsm.Done
		s.enqueue(act)
	}
}
