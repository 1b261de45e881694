package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
)

// A call's view has two halves. bindingOf says from the grants how far the call depends on a user's participation, and
// the store or the state machine then looks that participation up: see viewOf in pebblestore.

// bindingOf returns the binding of a call that needs one of the verbs on a timeline. The reader may be empty.
func bindingOf(
	p *access.Permissions, verbs tidemark.Verbs, reader tidemark.ReaderID, id tidemark.TimelineID,
) query.Binding {
	switch outright := p.On(id)&verbs != 0; {
	case isOthersInbox(p, reader, id):
		return query.Never
	case (outright && !namesAnother(p, reader)) || plantedReaderIgnored(p, reader):
		return query.Whole
	case outright:
		return query.IfKnown.In(id)
	case p.ForUsers().On(id)&verbs != 0:
		return query.InConversations.In(id)
	case mayHaveFor(p, reader, id)&verbs != 0:
		return query.AsParticipant
	}
	return query.Never
}

// namesAnother reports whether a call has a reader that is not the caller's own. A user's own token keeps all that its
// grants give it, whatever name its devices read under.
func namesAnother(p *access.Permissions, reader tidemark.ReaderID) bool {
	return reader != "" && !p.Principal().Owns(string(reader))
}

// viewerOf returns the viewer of a call that needs one of the verbs, or nil if the call sees everything. The reader may
// be empty. For a call that shows no content and names no reader, pass p.ForUsers().
func viewerOf(p *access.Permissions, verbs tidemark.Verbs, reader tidemark.ReaderID) *query.Viewer {
	if reader == "" && !p.MayParticipate() && p.ForUsers() == p {
		return nil
	}
	viewer := &query.Viewer{
		User: p.Principal(), Named: reader != "",
		Binding: func(id tidemark.TimelineID) query.Binding { return bindingOf(p, verbs, reader, id) },
	}
	if viewer.Named {
		viewer.User = tidemark.Principal(reader.User())
	}
	return viewer
}

// viewerOfMessages is viewerOf for a call that reads messages, with or without their content.
func viewerOfMessages(p *access.Permissions, reader tidemark.ReaderID, withoutContent bool) *query.Viewer {
	if withoutContent && reader == "" {
		p = p.ForUsers()
	}
	return viewerOf(p, either(tidemark.VerbRead, withoutContent), reader)
}

// mayHave returns the verbs that the caller has on a timeline if it, or the user whom it names, is a participant there.
func mayHave(p *access.Permissions, id tidemark.TimelineID) tidemark.Verbs {
	return p.ForUsers().On(id) | p.AsParticipant(id)
}

// mayHaveFor is mayHave for a call with a reader, which may be empty. A grant for participants counts only for the
// caller's own readers, because the call gets the view of the reader's user.
func mayHaveFor(p *access.Permissions, reader tidemark.ReaderID, id tidemark.TimelineID) tidemark.Verbs {
	switch {
	case isOthersInbox(p, reader, id):
		return 0
	case !namesAnother(p, reader):
		return mayHave(p, id)
	}
	return p.ForUsers().On(id)
}

// needFor is need for a call with a reader, which may be empty, that a participation can allow.
func needFor(p *access.Permissions, verbs tidemark.Verbs, reader tidemark.ReaderID, id tidemark.TimelineID) error {
	return cmp.Or(needOwnInbox(p, reader, id), need(p, verbs&^mayHaveFor(p, reader, id), id))
}

// needOwnInbox refuses a frontend the inbox of a user other than the one that it names.
func needOwnInbox(p *access.Permissions, reader tidemark.ReaderID, id tidemark.TimelineID) error {
	if !isOthersInbox(p, reader, id) {
		return nil
	}
	return &tidemark.TimelineError{Timeline: id, Err: fmt.Errorf(
		"%w: the inbox is another user's: name its own user as the reader", tidemark.ErrPermissionDenied)}
}

// isOthersInbox reports whether a frontend names one user, and asks for the inbox of another. An inbox shows the
// conversations of its user, and a frontend may take the timeline from its client. A service may read under any name.
func isOthersInbox(p *access.Permissions, reader tidemark.ReaderID, id tidemark.TimelineID) bool {
	return reader != "" && p.ForUsers() != p && isInbox(id) && query.OwnerOf(id) != reader.User()
}

// onlyAsUser reports whether the caller has one of the verbs on a timeline only as the user whom it names.
func onlyAsUser(p *access.Permissions, verbs tidemark.Verbs, id tidemark.TimelineID) bool {
	return p.ForUsers() != p && (p.ForUsers().On(id)&^p.On(id))&verbs != 0 && !plantedSenderUnjudged(verbs)
}

// cursorBinding returns the binding of a change of a reader's cursor that needCursor allows.
func cursorBinding(p *access.Permissions, reader tidemark.ReaderID, id tidemark.TimelineID) query.Binding {
	if namesAnother(p, reader) {
		return bindingOf(p, tidemark.VerbAckAny, reader, id)
	}
	return bindingOf(p, tidemark.VerbAck|tidemark.VerbAckAny, reader, id)
}

// bindCursor returns the marks by which the state machine judges such a change.
func (g *guard) bindCursor(
	p *access.Permissions, reader tidemark.ReaderID, id tidemark.TimelineID,
) (participant bool, binding query.Binding) {
	switch binding = cursorBinding(p, reader, id); {
	case binding >= query.AsParticipant:
		return true, query.Whole
	case binding == query.IfKnown && (g.store == nil || g.store.Level() < fsm.LevelViews):
		return false, query.Whole // a member below that level could not read the command
	}
	return false, binding
}

// limits reports whether a call with a binding would have only a user's rights in a timeline, by the applied state.
func (g *guard) limits(id tidemark.TimelineID, user tidemark.Principal, binding query.Binding) (bool, error) {
	if p, _, err := g.store.Participant(id, user); p.Role != 0 || err != nil {
		return true, err
	}
	viewer := query.Viewer{User: user, Named: true, Binding: binding.In}
	err := g.store.SeenBy(viewer).Sees([]tidemark.TimelineID{id})
	if errors.Is(err, tidemark.ErrPermissionDenied) {
		return true, nil
	}
	return false, err
}

// isConversation reports whether a timeline has ever had participants, by the applied state. A true answer stays true.
func (g *guard) isConversation(id tidemark.TimelineID) (bool, error) {
	return g.limits(id, "", query.InConversations)
}

// needPlain refuses the conversations among the timelines that are to get references, unless the caller may append to
// them outright. A reference there would be a message that no participant has sent.
func (g *guard) needPlain(ctx context.Context, p *access.Permissions, targets []tidemark.TimelineID) error {
	for _, id := range targets {
		if isInbox(id) || !onlyAsUser(p, tidemark.VerbAppend, id) {
			continue
		}
		if is, err := g.isConversation(id); is || err != nil {
			return cmp.Or(err, g.refusal(ctx, need(p, tidemark.VerbAppend, id)))
		}
	}
	return nil
}
