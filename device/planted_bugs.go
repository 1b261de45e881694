package device

import "tidemark/internal/planted"

func (r *ledger) plantedDoubleEcho() bool     { return planted.Is(planted.DeviceDoubleEcho) }
func (r *ledger) plantedHoleForgotten() bool  { return planted.Is(planted.DeviceHoleForgotten) }
func (r *ledger) plantedUnreadRedacted() bool { return planted.Is(planted.DeviceUnreadRedacted) }

// plantedAckBeforeStore returns what a step whose transaction has failed still sends.
func (r *Replica) plantedAckBeforeStore() Output {
	if !planted.Is(planted.DeviceAckBeforeStore) {
		return Output{}
	}
	if r.link != nil && r.link.greeted {
		if stored := r.findNeeds().ackStored; len(stored) > 0 {
			r.ack(ackingStored, stored)
		}
	}
	return Output{Frames: r.out.Frames}
}
