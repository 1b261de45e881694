package pebblestore

import (
	"errors"
	"fmt"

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
	return sight{store: s, viewer: &viewer}
}

func (s sight) view() (*view, error) {
	v, err := s.store.view()
	if err != nil {
		return nil, err
	}
	v.held = s.held
	if s.viewer == nil {
		return v, nil
	}
	if s.viewer.Binding != nil {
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
		if v.viewer == nil || v.viewer.Binding(id) == query.Whole {
			continue
		}
		h, found, err := v.anyHead(id)
		if err == nil {
			err = v.narrow(id, &h, found && !h.Deleted)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

var (
	errNoParticipant = fmt.Errorf("%w: the caller is no participant, so it needs read, or tail to follow the timeline",
		tidemark.ErrPermissionDenied)
	errNoReader = fmt.Errorf("%w: the caller reads a conversation only for a user: name that user as reader",
		tidemark.ErrPermissionDenied)
)

// viewOf answers what a call with a binding may see and do in a timeline. Unless limited is true, that is all of it.
// Otherwise it is what the user's record allows, which has no role for an outsider. h is zero for a timeline that never
// existed, and exists is also false for a deleted one. Reads, tails, dialogs and the state machine all ask here.
func (v *view) viewOf(
	h *tidemark.Head, exists bool, user tidemark.Principal, binding query.Binding,
) (p participantRecord, limited bool, err error) {
	if exists && user != "" && binding != query.Whole && binding != query.Never {
		if p, err = v.participantRecord(h, user); err != nil || p.Role != 0 {
			return p, true, err
		}
	}
	limited, err = v.excludes(h, user, binding)
	return p, limited, err
}

// excludes is the part of viewOf for a user who is no participant.
func (v *view) excludes(h *tidemark.Head, user tidemark.Principal, binding query.Binding) (bool, error) {
	switch {
	case binding == query.AsParticipant || binding == query.Never:
		return true, nil
	case binding == query.Whole || h.Number == 0 || (binding == query.IfKnown && user == ""):
		return false, nil
	case binding == query.IfKnown:
		return v.wasRemoved(h, user)
	}
	return v.isConversation(h)
}

// limited reports whether the viewer sees a timeline only as its participant. It is free for the timeline that was
// narrowed last. For another one it may move the view's iterator, and it says true if it cannot tell.
func (v *view) limited(id tidemark.TimelineID) bool {
	switch {
	case v.viewer == nil:
		return false
	case v.judged.id == id:
		return v.judged.limited
	}
	binding := v.viewer.Binding(id)
	if binding != query.IfKnown && binding != query.InConversations {
		return binding != query.Whole
	}
	h, found, err := v.anyHead(id)
	if err != nil {
		return true
	}
	_, limited, err := v.viewOf(&h, found && !h.Deleted, v.viewer.User, binding)
	return limited || err != nil
}

// judgement is what viewOf has said of a timeline.
type judgement struct {
	id      tidemark.TimelineID
	limited bool
}

// viewerIn returns the user to whom narrow limits a timeline, or "".
func (v *view) viewerIn(id tidemark.TimelineID) tidemark.Principal {
	if v.limited(id) {
		return v.viewer.User
	}
	return ""
}

// narrow makes the head of a timeline what the viewer sees of it, or returns a denial. exists is false for
// a timeline that never existed or was deleted.
//
// Reads go by the head's First, so they need nothing else to keep the history before a join hidden.
func (v *view) narrow(id tidemark.TimelineID, h *tidemark.Head, exists bool) (err error) {
	if v.viewer == nil {
		return nil
	}
	user, binding := v.viewer.User, v.viewer.Binding(id)
	refusal := errNoParticipant
	switch {
	case binding == query.InConversations && !v.viewer.Named:
		user, refusal = "", errNoReader
	case binding == query.InConversations || binding == query.IfKnown:
		refusal = query.ErrNamedOutsider
	}
	p, limited, err := v.viewOf(h, exists, user, binding)
	if v.judged = (judgement{id, limited || err != nil}); err != nil || !limited {
		return err
	}
	if p.Role == 0 {
		return &tidemark.TimelineError{Timeline: id, Err: refusal}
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
	if errors.Is(err, tidemark.ErrPermissionDenied) {
		return true, nil
	}
	return false, err
}
