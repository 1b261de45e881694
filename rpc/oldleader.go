package rpc

import (
	"context"

	"tidemark/fsm"
	"tidemark/rpc/tidemarkv1"
)

// suitLeader prepares a request for a leader that may refuse the fields of fsm.LevelTerms as unknown. Below that level,
// it drops those that change nothing there. The service has refused the others.
func (s *Server) suitLeader(ctx context.Context, req any) error {
	drops := dropsOf(req)
	if len(drops) == 0 {
		return nil
	}
	if known, err := s.service.HasLevel(ctx, fsm.LevelTerms); known || err != nil {
		return err
	}
	for _, drop := range drops {
		drop()
	}
	return nil
}

// dropsOf returns a function for each such field of a request, which takes the field out.
func dropsOf(req any) (drops []func()) {
	switch r := req.(type) {
	case *tidemarkv1.AppendBatchRequest:
		return dropsOfEach(r.GetItems())
	case *tidemarkv1.AckRequest:
		if !r.GetRewind() { // there the field is invalid, and must not become a valid one
			return dropsOfEach(r.GetItems())
		}
	case *tidemarkv1.UpdateDialogsRequest:
		return dropsOfEach(r.GetUpdates())
	case *tidemarkv1.SetParticipantsRequest:
		return dropsOf(r.GetMessage())
	case *tidemarkv1.ImportRequest:
		return dropsOfEach(r.GetItems())
	case *tidemarkv1.Message:
		if r.GetThreadSeqId() != 0 {
			drops = append(drops, func() { r.ThreadSeqId = 0 })
		}
		if r.GetSilent() {
			drops = append(drops, func() { r.Silent = false })
		}
	case *tidemarkv1.AppendRequest:
		if r != nil && r.TimerSeconds != nil && *r.TimerSeconds == 0 {
			drops = append(drops, func() { r.TimerSeconds = nil })
		}
		if r.GetAdvanceOwnLine() && r.GetAdvanceSenderCursor() {
			drops = append(drops, func() { r.AdvanceOwnLine = false })
		}
	case *tidemarkv1.AckItem:
		if r.GetMainReadSeqId() != 0 {
			drops = append(drops, func() {
				r.ReadSeqId = new(max(r.GetReadSeqId(), r.MainReadSeqId))
				r.MainReadSeqId = 0
			})
		}
	case *tidemarkv1.DialogUpdate:
		if r.GetMainReadSeqId() != 0 {
			drops = append(drops, func() {
				r.ReadSeqId = max(r.ReadSeqId, r.MainReadSeqId)
				r.MainReadSeqId = 0
			})
		}
	}
	return drops
}

func dropsOfEach[T any](items []T) (drops []func()) {
	for _, item := range items {
		drops = append(drops, dropsOf(item)...)
	}
	return drops
}
