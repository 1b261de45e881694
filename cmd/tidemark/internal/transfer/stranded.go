package transfer

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
	"tidemark/internal/query"
)

// OldStore is the store of a stopped node whose cluster was replaced.
type OldStore interface {
	Heads(prefix string, after tidemark.TimelineID, limit int) (query.TimelinePage, error)
	Get(tidemark.TimelineID, tidemark.SeqID) (m tidemark.Message, applied uint64, err error)
	Read(query.Range) (query.Page, error)
}

const (
	strandedPage      = 1000
	strandedPageBytes = 4 << 20
)

// errOldArchive says that entries which may differ are in the archive, which a stopped node does not read.
var errOldArchive = errors.New("the old node has archived entries that the cluster may lack")

// stranded is one run of Export.RunStranded.
type stranded struct {
	*Export
	old     OldStore
	c       *client.Client
	w       *exchange.Writer
	summary Exported
	// shared is a SeqID up to which both sites are known to have the same entries in the current timeline.
	shared tidemark.SeqID
}

// RunStranded writes what an old store has and the cluster lacks: the entries of each timeline after the last digest
// that both share. It leaves out the references in inboxes, and what the cluster has deleted or trimmed. Deleted has
// the timelines that the cluster has deleted, and Damaged those that may be incomplete because of the archive.
func (e *Export) RunStranded(
	ctx context.Context, old OldStore, c *client.Client, w *exchange.Writer,
) (Exported, error) {
	begin := time.Now()
	s := &stranded{Export: e, old: old, c: c, w: w}
	next, stop := iter.Pull2(c.Timelines(ctx, e.Prefix))
	defer stop()
	var listed client.Timeline
	var incomplete error
	for head, err := range s.heads() {
		// Both listings are in byte order.
		for more := true; err == nil && more && listed.ID < head.Timeline; {
			var found client.Timeline
			if found, err, more = next(); more {
				listed = found
			}
		}
		if err != nil {
			return Exported{}, err
		}
		switch err := s.timeline(ctx, &head, listed); {
		case errors.Is(err, errOldArchive):
			s.summary.Damaged = append(s.summary.Damaged, head.Timeline)
			incomplete = errors.Join(incomplete, fmt.Errorf("timeline %q may be incomplete: %w", head.Timeline, err))
		case err != nil:
			return Exported{}, fmt.Errorf("export timeline %q: %w", head.Timeline, err)
		}
		s.progress()
	}
	s.summary.Elapsed = time.Since(begin)
	return s.summary, incomplete
}

func (s *stranded) progress() {
	if s.Written != nil {
		s.Written()
	}
}

// heads yields those of the old store.
func (s *stranded) heads() iter.Seq2[tidemark.Head, error] {
	return func(yield func(tidemark.Head, error) bool) {
		var after tidemark.TimelineID
		for page := (query.TimelinePage{More: true}); page.More; {
			var err error
			if page, err = s.old.Heads(s.Prefix, after, strandedPage); err != nil {
				yield(tidemark.Head{}, err)
				return
			}
			for _, info := range page.Timelines {
				if after = info.Head.Timeline; !yield(info.Head, nil) {
					return
				}
			}
		}
	}
}

// timeline writes the entries of one timeline. listed is the cluster's head, if it has the same id.
func (s *stranded) timeline(ctx context.Context, head *tidemark.Head, listed client.Timeline) (err error) {
	s.shared = 0
	if head.First > head.Last || listed.ID == head.Timeline && listed.Digest == head.Digest {
		return nil
	}
	if listed.ID != head.Timeline {
		listed, err = s.c.Timeline(ctx, head.Timeline)
		if _, deleted := errors.AsType[*tidemark.TimelineDeletedError](err); deleted {
			s.summary.Deleted = append(s.summary.Deleted, head.Timeline)
			return nil
		}
		if err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) {
			return err
		}
	}
	if shared, err := s.shares(ctx, &listed, head.Last, head.Digest); shared || err != nil {
		return err
	}
	first, compared, err := s.firstStranded(ctx, head, &listed)
	if err != nil {
		return err
	}
	if first > head.Last {
		return errOldArchive
	}
	follows, err := s.write(ctx, head.Timeline, first, &listed)
	if err != nil || compared || follows {
		return err
	}
	return errOldArchive
}

// shares reports whether the cluster has the same entries up to a SeqID, or has trimmed that SeqID.
func (s *stranded) shares(
	ctx context.Context, listed *client.Timeline, seq tidemark.SeqID, digest tidemark.Digest,
) (bool, error) {
	if first := max(listed.First, 1); seq < first || seq > listed.Last {
		return seq < first, nil
	}
	equal, err := s.c.LastEqual(ctx, listed.ID, []client.Digest{{SeqID: seq, Digest: digest}})
	s.shared = max(s.shared, equal)
	return equal == seq, err
}

// firstStranded searches for the first entry that the cluster lacks. It takes archived entries for shared, and compared
// is false if the entry before the result is one of those.
func (s *stranded) firstStranded(
	ctx context.Context, head *tidemark.Head, listed *client.Timeline,
) (first tidemark.SeqID, compared bool, err error) {
	first, compared = head.First, true
	for end := head.Last + 1; first < end; {
		middle := first + (end-first)/2
		m, _, err := s.old.Get(head.Timeline, middle)
		_, archived := errors.AsType[*query.ArchivedError](err)
		shared := archived
		if err == nil {
			shared, err = s.shares(ctx, listed, middle, m.Digest)
		}
		switch {
		case err != nil && !archived:
			return 0, false, err
		case shared:
			first, compared = middle+1, !archived
		default:
			end = middle
		}
	}
	return first, compared, nil
}

// write writes the entries from a SeqID on, and reports whether the cluster shares the entry before them.
func (s *stranded) write(
	ctx context.Context, id tidemark.TimelineID, first tidemark.SeqID, listed *client.Timeline,
) (follows bool, err error) {
	for from, more := first, true; more && ctx.Err() == nil; {
		page, err := s.old.Read(query.Range{Timeline: id, Seq: from, Limit: strandedPage, MaxBytes: strandedPageBytes})
		if _, archived := errors.AsType[*query.ArchivedError](err); archived {
			return follows, errOldArchive
		}
		if err != nil {
			return follows, err
		}
		if from == first {
			if follows, err = s.shares(ctx, listed, first-1, page.PreviousDigest); err != nil {
				return follows, err
			}
		}
		for i := range page.Messages {
			m := &page.Messages[i]
			if from = m.SeqID + 1; m.Source != nil {
				continue
			}
			if err := s.writeEntry(ctx, m); err != nil {
				return follows, err
			}
			s.summary.Messages++
		}
		more = page.More
		s.progress()
	}
	return follows, ctx.Err()
}

// writeEntry marks an entry as salvaged, and gives a revision entry the id of its message.
func (s *stranded) writeEntry(ctx context.Context, m *tidemark.Message) error {
	record := exchange.FromMessage(m)
	record.Salvaged = true
	if r := m.Revises; r != nil && !r.Compacted {
		target, _, err := s.old.Get(m.Timeline, r.SeqID)
		if _, archived := errors.AsType[*query.ArchivedError](err); archived || isAbsent(err) {
			target.ID, err = s.sharedID(ctx, m.Timeline, r.SeqID)
		}
		if err != nil {
			return err
		}
		record.Revises.MessageID = string(target.ID)
	}
	return s.w.WriteRecord(&record)
}

// sharedID returns the id of the cluster's message with a SeqID, or "" unless both sites have had that message.
func (s *stranded) sharedID(
	ctx context.Context, id tidemark.TimelineID, seq tidemark.SeqID,
) (tidemark.MessageID, error) {
	if seq > s.shared {
		return "", nil
	}
	held, err := s.c.Get(ctx, id, seq)
	if isAbsent(err) {
		return "", nil
	}
	return held.ID, err
}
