package pebblestore

import (
	"errors"
	"fmt"
	"strings"

	"tidemark"
	"tidemark/internal/query"
)

// sight implements query.Reads. A Store has one without a viewer.
type sight struct {
	store  *Store
	viewer *query.Viewer
	held   query.Held
}

// SeenBy returns the store as a viewer sees it.
func (s *Store) SeenBy(viewer query.Viewer) query.Sight {
	return viewerSight{sight{store: s, viewer: &viewer}}
}

// viewerSight is a type of its own, so that Source is no method of Store.
type viewerSight struct{ sight }

// Source returns the *Store. Through it, rpc/internal/wholestore reaches the methods that a wrapper does not forward.
func (s viewerSight) Source() any { return s.store }

func (s sight) view() (*view, error) {
	v, err := s.store.view()
	if err != nil {
		return nil, err
	}
	v.held = s.held
	if s.viewer == nil {
		return v, nil
	}
	if s.viewer.Limited != nil {
		v.viewer = s.viewer
	}
	if s.viewer.Withholding != nil {
		v.expired = &expiredContent{Withholding: *s.viewer.Withholding}
	}
	return v, nil
}

// Sees returns the error that a read of the first hidden one of the timelines would get, or nil.
func (s sight) Sees(timelines []tidemark.TimelineID) error {
	v, err := s.view()
	if err != nil {
		return err
	}
	defer v.close()
	for _, id := range timelines {
		if !v.limited(id) {
			continue
		}
		if _, err := v.mustHead(id); err != nil {
			return err
		}
	}
	return nil
}

var errNoParticipant = fmt.Errorf("%w: the caller is no participant, so it needs read, or tail to follow the timeline",
	tidemark.ErrPermissionDenied)

// limited reports whether the viewer sees a timeline only as its participant.
func (v *view) limited(id tidemark.TimelineID) bool { return v.viewer != nil && v.viewer.Limited(id) }

// viewerIn returns the user to whom narrow limits a timeline, or "".
func (v *view) viewerIn(id tidemark.TimelineID) tidemark.Principal {
	if v.limited(id) {
		return v.viewer.User
	}
	return ""
}

// narrow makes the head of a timeline what the viewer sees of it, or returns errNoParticipant. exists is false for
// a timeline that never existed or was deleted.
//
// Reads go by the head's First, so they need nothing else to keep the history before a join hidden.
func (v *view) narrow(id tidemark.TimelineID, h *tidemark.Head, exists bool) (err error) {
	if !v.limited(id) {
		return nil
	}
	var p participantRecord
	if exists {
		if p, err = v.participantRecord(h, v.viewer.User); err != nil {
			return err
		}
	}
	if p.Role == 0 {
		return &tidemark.TimelineError{Timeline: id, Err: errNoParticipant}
	}
	p.narrow(h)
	if p.First == 1 {
		return nil
	}
	if v.firstSeen == nil {
		v.firstSeen = make(map[uint64]tidemark.SeqID)
	}
	v.firstSeen[h.Number] = p.First
	return nil
}

// narrow has a head begin at the participant's first entry, and reports whether that has changed it.
func (p *participantRecord) narrow(h *tidemark.Head) bool {
	if p.First <= h.First {
		return false
	}
	h.TrimmedDigest = p.previous
	h.First = p.First
	h.Bytes = 0 // only a read of all messages could tell the size of the visible ones
	if h.Entries() == 0 {
		h.LastTime = p.JoinedTime
	}
	return true
}

// narrowListed is narrow for a listing, which marks a timeline as hidden instead of failing.
func (v *view) narrowListed(h *tidemark.Head) (hidden bool, err error) {
	err = v.narrow(h.Timeline, h, true)
	if errors.Is(err, errNoParticipant) {
		return true, nil
	}
	return false, err
}

// scanCursors visits the cursors of a timeline that the viewer may see, after a reader ("" for the start), until
// visit returns false.
func (v *view) scanCursors(h *tidemark.Head, after tidemark.ReaderID, visit func(*tidemark.Cursor) bool) error {
	var settings tidemark.Conversation
	viewer, only := v.viewerIn(h.Timeline), ""
	if viewer != "" {
		var err error
		if settings, err = v.conversation(h.Number); err != nil {
			return err
		}
	}
	if settings.PrivateReadMarks {
		only = string(viewer)
	}
	prefix := tidemark.ReaderID(only)
	from := prefix
	if after != "" && after >= prefix {
		from = after + "\x00"
	}
	if !strings.HasPrefix(string(from), only) {
		return nil // all of them come before it
	}
	return v.cursors(h.Number, prefix, from, func(c *tidemark.Cursor) bool {
		c.Timeline = h.Timeline
		if settings.PrivateDeletions && !viewer.Owns(string(c.Reader)) {
			if _, hides := hiderOf(c.Reader); hides || c.Delivered == 0 && !isUser(c.Reader) {
				return true // it exists only for its floor
			}
			c.Floor = 0
		}
		return only != "" && c.Reader.User() != only || visit(c)
	})
}
