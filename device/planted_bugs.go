package device

import (
	"tidemark/device/internal/link"
	"tidemark/internal/planted"
)

func plantedHoleForgotten() bool { return planted.Is(planted.DeviceHoleForgotten) }

func plantedRowMissing() bool { return planted.Is(planted.DeviceRowMissing) }

// plantedAckBeforeStore returns what a step whose transaction has failed still sends.
func (r *Replica) plantedAckBeforeStore() Output {
	if !planted.Is(planted.DeviceAckBeforeStore) {
		return Output{}
	}
	if r.link.Up && r.link.Greeted {
		if stored := r.findNeeds().ackStored; len(stored) > 0 {
			r.marks.Ack(link.AckingStored, stored)
		}
	}
	return Output{Frames: r.ledger.Out.Frames}
}
