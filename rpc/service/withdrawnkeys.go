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
func (t *auditTrail) recordWithdrawnKeys() {
	var recorded uint64
	for look := time.Tick(recheckInterval); ; {
		select {
		case <-t.stopping:
			return
		case <-look:
		}
		withdrawals := t.auth.Withdrawals()
		if withdrawals == recorded || len(t.acts) > maxQueuedActs/2 {
			continue
		}
		recorded = withdrawals
		act := t.newAct(&authn.Credential{Method: authn.Member, Name: t.nodeID}, keyWithdrawnAct,
			"the node no longer accepts the tokens of a signing key or secret")
		act.Outcome = fsm.Done
		t.enqueue(act)
	}
}
