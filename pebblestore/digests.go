package pebblestore

import (
	"fmt"

	"tidemark"
	"tidemark/internal/query"
)

// Compare returns how far points, which must be in rising order, agree with a timeline. It also returns the
// timeline's head from the same view, and an applied index that covers it. It returns ErrMessageNotFound if the
// messages of all points are gone.
func (s sight) Compare(
	id tidemark.TimelineID, points []query.Point,
) (c query.Comparison, h tidemark.Head, applied uint64, err error) {
	v, err := s.view()
	if err != nil {
		return c, h, 0, err
	}
	defer v.close()
	if h, err = v.mustHead(id); err != nil {
		return c, h, 0, err
	}
	if n := len(points); n > 0 && points[n-1].SeqID < h.First-1 {
		return c, h, 0, fmt.Errorf("%w: %q holds %d to %d, not %d", tidemark.ErrMessageNotFound, id, h.First, h.Last,
			points[n-1].SeqID)
	}
	if c, err = v.compare(&h, points); err != nil {
		return c, h, 0, err
	}
	return c, h, v.index, v.countOthers(&h)
}

// compare is Compare for a head that may belong to a deleted timeline. A digest covers all messages up to its own,
// so points whose messages are gone can be skipped.
func (v *view) compare(h *tidemark.Head, points []query.Point) (c query.Comparison, err error) {
	for _, p := range points {
		if p.SeqID < h.First-1 {
			continue
		}
		if p.SeqID > h.Last {
			c.DiffersAt = p.SeqID
			return c, nil
		}
		own, err := v.digestBefore(h, p.SeqID+1)
		if err != nil {
			return c, err
		}
		if own != p.Digest {
			if lost, err := v.isLost(h.Number, p.SeqID); err != nil {
				return c, err
			} else if lost {
				continue // the digest is a stand-in
			}
			c.DiffersAt, c.Digest = p.SeqID, own
			return c, nil
		}
		c.EqualTo = p.SeqID
	}
	return c, nil
}

// diverged reports whether a reader has messages that the timeline does not have. It returns nil if not, or if that
// cannot be known. The head may belong to a deleted timeline.
func (v *view) diverged(h *tidemark.Head, at *query.SyncPosition) (*tidemark.DivergedError, error) {
	if n := len(at.Digests); n > 0 && at.After == h.Last &&
		at.Digests[n-1] == (query.Point{SeqID: h.Last, Digest: h.Digest}) {
		return nil, nil // of most timelines there is no news, and nothing more to look up
	}
	c, err := v.compare(h, at.Digests)
	if isArchived(err) { // a digest covers all before it, so the newest one mostly spares the archive
		if newest, failed := v.compare(h, at.Digests[len(at.Digests)-1:]); failed != nil || newest.DiffersAt == 0 {
			c, err = newest, failed
		}
	}
	if err != nil {
		return nil, err
	}
	if c.DiffersAt == 0 && !at.FromCursor && at.After > h.Last {
		c.DiffersAt = at.After
	}
	if c.DiffersAt == 0 {
		return nil, nil
	}
	return &tidemark.DivergedError{EqualTo: c.EqualTo, DiffersAt: c.DiffersAt, Last: h.Last}, nil
}
