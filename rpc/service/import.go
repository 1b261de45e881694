package service

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog"
	"tidemark/rpc/service/internal/check"
)

// Import puts messages of an older history into a timeline. The times in it must not be in the
// future of the cluster clock.
func (s *Service) Import(ctx context.Context, c *fsm.Import) (w Written[fsm.ImportResult], err error) {
	if err := validateImport(c, s.node); err != nil {
		return w, err
	}
	if err := s.guard.authorize(ctx, writes(tidemark.VerbImport, c.Timeline)); err != nil {
		return w, err
	}
	encoded, limit := c.Encode(), raftlog.MaxEntryBytes-entryOverhead
	if s.options.Auth != nil {
		limit -= actOverhead
	}
	if len(encoded) > limit {
		return w, tidemark.Invalid("items", "take %d bytes when encoded; limit is %d bytes", len(encoded), limit)
	}
	revised := slices.ContainsFunc(c.Items,
		func(item fsm.ImportItem) bool { return item.Revision != nil || item.Revises != nil })
	return onLeader(ctx, s.leader, func(ctx context.Context) (Written[fsm.ImportResult], error) {
		w, err := proposeAct[fsm.ImportResult](ctx, s.trail, encoded, "import",
			fmt.Sprintf("%d entries into %s from SeqId %d", len(c.Items), c.Timeline, c.First))
		if err := cmp.Or(err, w.Result.Err); err != nil {
			return w, err
		}
		if revised {
			s.options.Housekeeper.RevisionsImported()
		}
		s.trimmer.countMessages(&w.Result.Head)
		return w, nil
	})
}

func validateImport(c *fsm.Import, clock Clock) error {
	if err := c.Timeline.Validate("timeline"); err != nil {
		return err
	}
	latest := tidemark.Time(clock.Now().Add(tidemark.MaxClockSkew).UnixNano())
	if len(c.Items) == 0 {
		return validateTrimmed(c, latest)
	}
	if err := AtMost("items", len(c.Items), tidemark.MaxBatchMessages, "messages"); err != nil {
		return err
	}
	if err := check.SeqID("seq_id", c.First); err != nil {
		return Within("items[0]", err)
	}
	if last := uint64(tidemark.MaxImportSeqID) - uint64(len(c.Items)); uint64(c.First) > last {
		return tidemark.Invalid("items[0].seq_id", "is %d; limit is %d for so many items", uint64(c.First), last)
	}
	if c.First == 1 && c.Previous != (tidemark.Digest{}) {
		return tidemark.Invalid("previous_digest", "must not be given when the first item is the first message")
	}
	for i := range c.Items {
		if err := validateImportItem(c.Timeline, &c.Items[i], latest); err != nil {
			return Within(fmt.Sprintf("items[%d]", i), err)
		}
	}
	return nil
}

// validateTrimmed is for an import that has only the last of the messages that were trimmed.
func validateTrimmed(c *fsm.Import, latest tidemark.Time) error {
	switch last := c.First - 1; {
	case c.First == 1:
		return check.SeqID("trimmed.seq_id", 0)
	case last >= tidemark.MaxImportSeqID:
		return tidemark.Invalid("trimmed.seq_id", "is %d; limit is %d", last, tidemark.MaxImportSeqID-1)
	case c.Previous == (tidemark.Digest{}):
		return tidemark.Invalid("trimmed.digest", "must be given")
	}
	return validatePast("trimmed.server_time", c.PreviousTime, latest)
}

func validateImportItem(timeline tidemark.TimelineID, item *fsm.ImportItem, latest tidemark.Time) error {
	compacted := item.Revises != nil && item.Revises.Compacted
	if !compacted {
		draft := item.Draft
		draft.Timeline = timeline
		if err := draft.Validate(""); err != nil {
			return err
		}
	}
	if err := validatePast("server_time", item.ServerTime, latest); err != nil {
		return err
	}
	if compacted && item.Digest == (tidemark.Digest{}) {
		return tidemark.Invalid("digest", "must be given: that of a compacted entry cannot be computed")
	}
	if item.Revision != nil {
		return validatePast("revision.time", item.Revision.Time, latest)
	}
	return nil
}

// validatePast refuses a time that is missing or in the future.
func validatePast(field string, at, latest tidemark.Time) error {
	switch {
	case at == tidemark.NoTime:
		return tidemark.Invalid(field, "must be given")
	case at > latest:
		return tidemark.Invalid(field, "is %s, which lies in the future: the limit by the cluster clock is %s",
			at.Go().Format(time.RFC3339Nano), latest.Go().Format(time.RFC3339Nano))
	}
	return nil
}
