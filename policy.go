package tidemark

import (
	"time"
)

// Policy says which messages may be trimmed from the timelines whose ids start with Prefix. A
// message may be trimmed if every given condition allows it; a policy without a condition trims
// nothing. Conditions count messages, not entries: see docs/reference/calls.md. Other entries between
// two messages are trimmed together with the older message. A policy can also remove cursors,
// compact revision entries, and move old entries to the archive. If several policies match a
// timeline, only the one with the longest prefix applies.
type Policy struct {
	// Prefix matches every timeline but the audit trail if it is empty.
	Prefix string
	// MaxAge allows messages whose server time is more than MaxAge before the cluster clock.
	MaxAge time.Duration
	// MaxMessages allows all but the newest MaxMessages messages. MaxBytes allows messages whose
	// removal leaves the timeline with at least MaxBytes, as counted by Head.Bytes.
	MaxMessages, MaxBytes uint64
	// AckedByAll allows messages that every cursor of the timeline has marked as delivered; without
	// cursors it allows none. AckedBy allows messages that each of these readers has marked as
	// delivered.
	AckedByAll bool
	AckedBy    []ReaderID
	// KeepAtLeast always retains the newest KeepAtLeast messages.
	KeepAtLeast uint64
	// CursorMaxIdle removes the cursor of a reader that had a message to acknowledge but
	// acknowledged nothing for this long. Removal can be up to CursorLifeInterval late. 0 removes
	// no cursor.
	CursorMaxIdle time.Duration
	// CompactRevisionsAfter compacts superseded revision entries once they are this old. 0 compacts
	// none.
	CompactRevisionsAfter time.Duration
	// ArchiveAfter moves entries to the archive once they are this old. 0 moves none.
	ArchiveAfter time.Duration
	// KeepHot is how many of the newest messages stay out of the archive; 0 is DefaultKeepHot.
	KeepHot uint64
}

// DefaultKeepHot is about what a device shows when it opens a conversation.
const DefaultKeepHot = 20

// CursorLifeInterval is the least time between two updates of a cursor's time by a reader that only
// repeats what it acknowledged before. It keeps such acknowledgements from writing every time.
const CursorLifeInterval = 24 * time.Hour

// Trims reports whether the policy has a condition, without which it trims nothing.
func (p *Policy) Trims() bool {
	return p.MaxAge != 0 || p.MaxMessages != 0 || p.MaxBytes != 0 || p.AckedByAll || len(p.AckedBy) != 0
}

// Empty reports whether the policy has no effect.
func (p *Policy) Empty() bool {
	return !p.Trims() && p.CursorMaxIdle == 0 && p.CompactRevisionsAfter == 0 && p.ArchiveAfter == 0
}

// Validate returns an *InvalidError that names the API field unless the policy is valid.
func (p *Policy) Validate() error {
	if p.Prefix != "" {
		if err := TimelineID(p.Prefix).Validate("prefix"); err != nil {
			return err
		}
	}
	for _, given := range []struct {
		field    string
		duration time.Duration
	}{
		{"max_age", p.MaxAge},
		{"cursor_max_idle", p.CursorMaxIdle},
		{"compact_revisions_after", p.CompactRevisionsAfter},
		{"archive_after", p.ArchiveAfter},
	} {
		if given.duration < 0 || given.duration%time.Millisecond != 0 {
			return Invalid(given.field, "must be whole milliseconds, and not negative; it is %v", given.duration)
		}
	}
	if p.KeepHot > 0 && p.ArchiveAfter == 0 {
		return Invalid("keep_hot", "needs archive_after")
	}
	if len(p.AckedBy) > MaxPolicyReaders {
		return Invalid("acked_by", "has %d readers; limit is %d readers", len(p.AckedBy), MaxPolicyReaders)
	}
	seen := make(map[ReaderID]bool, len(p.AckedBy))
	for _, reader := range p.AckedBy {
		if err := reader.Validate("acked_by"); err != nil {
			return err
		}
		if seen[reader] {
			return Invalid("acked_by", "has %q twice", reader)
		}
		seen[reader] = true
	}
	return nil
}
