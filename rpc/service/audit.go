package service

import (
	"context"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
)

// An audit compares replicas: each pins its state after the same log entry, and digests of its
// records are compared part by part.

const (
	// maxAuditAdvance bounds the entries that one call adds to the log.
	maxAuditAdvance = 65_536
	// maxAuditRecords bounds a part; its size in bytes is bounded too.
	maxAuditRecords = 1 << 20
	maxAuditIDBytes = 64
)

// admitAudit validates the id of an audit, and authorizes one of its steps.
func (s *Service) admitAudit(ctx context.Context, id string) error {
	if n := len(id); n == 0 || n > maxAuditIDBytes {
		return tidemark.Invalid("audit_id", "has %d bytes; limit is 1 to %d bytes", n, maxAuditIDBytes)
	}
	return s.guard.authorize(ctx, onCluster(tidemark.VerbAudit))
}

// ArmAudit has this node pin its state after a log entry that it has not applied yet.
func (s *Service) ArmAudit(ctx context.Context, id string, at uint64) (applied uint64, err error) {
	if err := s.admitAudit(ctx, id); err != nil {
		return 0, err
	}
	if at == 0 {
		return 0, tidemark.Invalid("arm", "must not be 0")
	}
	if err := s.store.ArmPin(id, at); err != nil {
		return 0, err
	}
	return s.store.Applied().Index, nil
}

// AuditAdvance asks for a log that is long enough for an audit.
type AuditAdvance struct {
	// ID is the id of the audit.
	ID string
	// Beyond is the index that the leader must have passed.
	Beyond uint64
}

// AdvanceAudit proposes commands that change nothing until the leader has applied more than an index.
func (s *Service) AdvanceAudit(ctx context.Context, a AuditAdvance) (applied uint64, err error) {
	if err := s.admitAudit(ctx, a.ID); err != nil {
		return 0, err
	}
	beyond := a.Beyond
	return onLeader(ctx, s.leader, func(ctx context.Context) (uint64, error) {
		applied := s.store.Applied().Index
		if beyond > applied && beyond-applied > maxAuditAdvance {
			return 0, tidemark.Invalid("advance", "is %d entries ahead; limit is %d", beyond-applied, maxAuditAdvance)
		}
		for ; applied <= beyond; applied = s.store.Applied().Index {
			if _, err := propose[fsm.NoopResult](ctx, s.proposer, fsm.Noop{}.Encode()); err != nil {
				return 0, err
			}
		}
		return applied, nil
	})
}

// AuditPart describes the next records of the pinned state, after a key.
func (s *Service) AuditPart(
	ctx context.Context, id string, after []byte, maxRecords int,
) (part query.StatePart, applied uint64, err error) {
	if err := s.admitAudit(ctx, id); err != nil {
		return part, 0, err
	}
	if maxRecords == 0 || maxRecords > maxAuditRecords {
		return part, 0, tidemark.Invalid("part.max_records", "is %d; limit is 1 to %d", maxRecords, maxAuditRecords)
	}
	part, err = s.store.PinnedPart(ctx, id, after, maxRecords)
	return part, s.store.Applied().Index, err
}

// EndAudit releases the pinned state.
func (s *Service) EndAudit(ctx context.Context, id string) (applied uint64, err error) {
	if err := s.admitAudit(ctx, id); err != nil {
		return 0, err
	}
	s.store.Unpin(id)
	return s.store.Applied().Index, nil
}
