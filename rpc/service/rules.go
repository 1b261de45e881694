package service

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
)

// This file says what each call needs; docs/reference/access.md has the same as a table. The rules look at the
// request and the grants alone, never at the store, so a refusal tells nothing about what exists.
//
// A rule that a participation can satisfy is only the first half of a decision. The store makes the second half in the
// view that a call reads from, or the state machine in log order: see view.go.

// rule returns nil if the permissions allow a call.
type rule func(*access.Permissions) error

func lacks(verbs tidemark.Verbs, where string) error {
	return fmt.Errorf("%w: it needs %v %s", tidemark.ErrPermissionDenied, verbs, where)
}

// need is the rule of most calls. Its error names the change of grants that would help.
func need(p *access.Permissions, verbs tidemark.Verbs, id tidemark.TimelineID) error {
	missing, where := verbs&^p.On(id), "on the timeline"
	switch {
	case missing == 0:
		return nil
	case id.IsTrail() && !access.TrailVerbs.Has(missing):
		return &tidemark.TimelineError{Timeline: id, Err: fmt.Errorf("%w: no grant allows %v on a trail",
			tidemark.ErrPermissionDenied, missing&^access.TrailVerbs)}
	case id.IsTrail() && !p.OnCluster().Has(tidemark.VerbAudit):
		missing, where = tidemark.VerbAudit, "on the cluster"
	case missing&p.Denied(id) != 0:
		where += ", where a grant denies that"
	}
	return &tidemark.TimelineError{Timeline: id, Err: lacks(missing, where)}
}

// needOrParticipate is need for a call without a reader that a participation can allow.
func needOrParticipate(p *access.Permissions, verbs tidemark.Verbs, id tidemark.TimelineID) error {
	return needFor(p, verbs, "", id)
}

// onlyAsParticipant reports whether the caller can have the verbs on a timeline, but only as a participant.
func onlyAsParticipant(p *access.Permissions, verbs tidemark.Verbs, id tidemark.TimelineID) bool {
	return p.MayParticipate() && !p.On(id).Has(verbs) && mayHave(p, id).Has(verbs)
}

// needToWrite is need for calls that change a timeline. It holds without authentication too, or anybody could
// prepare an audit trail before that is turned on.
func needToWrite(p *access.Permissions, verbs tidemark.Verbs, field string, id tidemark.TimelineID) error {
	if id.Reserved() {
		return tidemark.Invalid(field, `must not begin with "_": only the cluster writes such timelines`)
	}
	return need(p, verbs, id)
}

// needToErase is needToWrite for a redaction or a deletion. Users could write timelines that begin with "_" before
// those were reserved, and an admin must be able to erase what they hold. Nobody erases a trail.
func needToErase(p *access.Permissions, verbs tidemark.Verbs, id tidemark.TimelineID) error {
	if !id.Reserved() || id.IsTrail() {
		return needToWrite(p, verbs, "timeline", id)
	}
	if !p.OnCluster().Has(tidemark.VerbAdmin) {
		return lacks(tidemark.VerbAdmin, `on the cluster for a timeline that begins with "_"`)
	}
	return need(p, verbs, id)
}

// erasureError returns the error of a redaction or a deletion. A reserved name without a timeline is invalid, as it
// is for every other write.
func erasureError(id tidemark.TimelineID, err error) error {
	if id.Reserved() && errors.Is(err, tidemark.ErrTimelineNotFound) {
		return tidemark.Invalid("timeline", `does not exist, and only the cluster creates those that begin with "_"`)
	}
	return err
}

func deletes(id tidemark.TimelineID) rule {
	return func(p *access.Permissions) error { return needToErase(p, tidemark.VerbDelete, id) }
}

func reads(id tidemark.TimelineID) rule {
	return func(p *access.Permissions) error { return needOrParticipate(p, tidemark.VerbRead, id) }
}

// sees is reads for a call that may ask for no content.
func sees(id tidemark.TimelineID, reader tidemark.ReaderID, withoutContent bool) rule {
	return func(p *access.Permissions) error {
		if p.On(id)&either(tidemark.VerbRead, withoutContent) != 0 {
			return needOwnInbox(p, reader, id)
		}
		return needFor(p, tidemark.VerbRead, reader, id)
	}
}

func follows(id tidemark.TimelineID, reader tidemark.ReaderID) rule {
	return func(p *access.Permissions) error { return needFor(p, tidemark.VerbTail, reader, id) }
}

func writes(verb tidemark.Verbs, id tidemark.TimelineID) rule {
	return func(p *access.Permissions) error { return needToWrite(p, verb, "timeline", id) }
}

func onCluster(verb tidemark.Verbs) rule {
	return func(p *access.Permissions) error {
		if !p.OnCluster().Has(verb) {
			return lacks(verb, "on the cluster")
		}
		return nil
	}
}

// operates is the rule for what only those may know who run the cluster.
func operates(p *access.Permissions) error {
	if p.OnCluster()&(tidemark.VerbAudit|tidemark.VerbMember) != 0 {
		return nil
	}
	return onCluster(tidemark.VerbAdmin)(p)
}

// anybody is the rule of calls that show each caller its own part.
func anybody(*access.Permissions) error { return nil }

// toRead returns the verbs for reading a timeline with the cursor of a reader, which may be empty.
func toRead(p *access.Permissions, reader tidemark.ReaderID) tidemark.Verbs {
	if reader == "" || p.Principal().Owns(string(reader)) {
		return tidemark.VerbRead
	}
	return tidemark.VerbRead | tidemark.VerbAckAny
}

// needCursor is the rule for moving or removing the cursor of a reader.
func needCursor(p *access.Permissions, reader tidemark.ReaderID, id tidemark.TimelineID) error {
	if err := needOwnInbox(p, reader, id); err != nil {
		return err
	}
	if p = p.ForUsers(); p.Principal().Owns(string(reader)) && !p.On(id).Has(tidemark.VerbAckAny) {
		return needOrParticipate(p, tidemark.VerbAck, id)
	}
	return need(p, tidemark.VerbAckAny, id)
}

// needSender is the rule for writing under the name of a sender. An empty one is nobody's own: readers may
// take its messages for those of the system.
func needSender(p *access.Permissions, sender string, id tidemark.TimelineID) error {
	if p.Principal().Owns(sender) || p.On(id).Has(tidemark.VerbAppendAs) {
		return nil
	}
	return &tidemark.TimelineError{
		Timeline: id, Err: lacks(tidemark.VerbAppendAs, "on the timeline, or the caller itself as the sender"),
	}
}

// isInbox reports whether readers of a timeline expect references. In any other timeline, a reference looks like a
// message of its sender, so it takes the rights that such a message would take.
func isInbox(id tidemark.TimelineID) bool { return strings.HasPrefix(string(id), tidemark.InboxPrefix) }

// needInboxes is the rule for making timelines receive references to messages of a sender. A recipient set gets
// those of any sender, for which "" stands. guard.needPlain makes the second half of the decision.
func needInboxes(p *access.Permissions, field string, inboxes []tidemark.TimelineID, sender string) error {
	for _, inbox := range inboxes {
		err := needToWrite(p.ForUsers(), tidemark.VerbAppend, field, inbox)
		if err == nil && !isInbox(inbox) {
			err = needSender(p, sender, inbox)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// needToEditIn is the rule for an edit that reaches the inboxes which its message listed. Somebody else may have
// listed them for the sender, so in a user's inbox only a denial counts.
func needToEditIn(p *access.Permissions, listed []tidemark.TimelineID, sender string) error {
	listed = slices.DeleteFunc(listed, func(inbox tidemark.TimelineID) bool {
		return isInbox(inbox) && !p.Denied(inbox).Has(tidemark.VerbAppend)
	})
	return needInboxes(p, "seq_id", listed, sender)
}

// appends marks an append that only a participant may make, and has it fan out to the recipient set. It also marks one
// that the caller may make only as its sender.
func appends(a *fsm.Append) rule {
	return func(p *access.Permissions) error {
		d := &a.Draft
		if a.AsUser = onlyAsUser(p, tidemark.VerbAppend, d.Timeline); a.AdvanceSender && !a.AsUser {
			a.AsUser = cursorBinding(p, tidemark.ReaderID(d.Sender), d.Timeline) == query.InConversations
		}
		p = p.ForUsers()
		verbs := tidemark.VerbAppend
		if a.AdvanceSender && !p.On(d.Timeline).Has(tidemark.VerbAckAny) {
			verbs |= tidemark.VerbAck
		}
		if a.Participant = onlyAsParticipant(p, verbs, d.Timeline); a.Participant {
			return participantAppends(p, verbs, a)
		}
		if err := needToWrite(p, tidemark.VerbAppend, "timeline", d.Timeline); err != nil {
			return err
		}
		if err := needSender(p, d.Sender, d.Timeline); err != nil {
			return err
		}
		if a.AdvanceSender {
			if err := needCursor(p, tidemark.ReaderID(d.Sender), d.Timeline); err != nil {
				return err
			}
		}
		return needInboxes(p, "fan_out.inboxes", a.FanOut.Inboxes, d.Sender)
	}
}

func participantAppends(p *access.Permissions, verbs tidemark.Verbs, a *fsm.Append) error {
	if len(a.FanOut.Inboxes) > 0 {
		refusal := lacks(verbs&^p.On(a.Draft.Timeline), "on the timeline: a participant lists no inboxes")
		return &tidemark.TimelineError{Timeline: a.Draft.Timeline, Err: refusal}
	}
	a.FanOut.Recipients = true
	return needOwnSender(p, verbs, a.Draft.Sender, a.Draft.Timeline)
}

// needOwnSender is needSender for a participant, whom the state machine knows by the sender.
func needOwnSender(p *access.Permissions, verbs tidemark.Verbs, sender string, id tidemark.TimelineID) error {
	if p.Principal().Owns(sender) {
		return nil
	}
	missing := (verbs | tidemark.VerbAppendAs) &^ p.On(id)
	return &tidemark.TimelineError{
		Timeline: id, Err: lacks(missing, "on the timeline: a participant sends only as itself"),
	}
}

// revises covers the revision itself, and marks one that only a participant may make. Service.authorizeTarget covers
// the message that it changes.
func revises(c *fsm.Revise) rule {
	return func(p *access.Permissions) error {
		c.AsUser, p = onlyAsUser(p, tidemark.VerbRevise, c.Draft.Timeline), p.ForUsers()
		if c.Participant = onlyAsParticipant(p, tidemark.VerbRevise, c.Draft.Timeline); c.Participant {
			return needOwnSender(p, tidemark.VerbRevise, c.Draft.Sender, c.Draft.Timeline)
		}
		err := needToWrite(p, tidemark.VerbRevise, "timeline", c.Draft.Timeline)
		if c.Redact {
			err = needToErase(p, tidemark.VerbRevise, c.Draft.Timeline)
		}
		if err != nil {
			return err
		}
		return needSender(p, c.Draft.Sender, c.Draft.Timeline)
	}
}

func setsRecipients(c *fsm.SetRecipients) rule {
	return func(p *access.Permissions) error {
		if err := needToWrite(p, tidemark.VerbRecipients, "timeline", c.Timeline); err != nil {
			return err
		}
		return needInboxes(p, "add", c.Change.Add, "")
	}
}

// setsPolicy needs the verb on every timeline that the policy could ever trim. Only a principal may have the
// cluster's own trimmed, or anybody could prepare the loss of an audit trail before authentication is turned on.
func setsPolicy(prefix string) rule {
	return func(p *access.Permissions) error {
		if !coversPolicy(p, prefix) || tidemark.TimelineID(prefix).Reserved() && p.Principal() == "" {
			return lacks(tidemark.VerbPolicy, "on all timelines with the prefix, and admin for the cluster's own")
		}
		return nil
	}
}

func coversPolicy(p *access.Permissions, prefix string) bool {
	if tidemark.TimelineID(prefix).Reserved() && !p.OnCluster().Has(tidemark.VerbAdmin) {
		return false
	}
	allowed, exceptions := p.Below(prefix)
	return (allowed &^ exceptions).Has(tidemark.VerbPolicy)
}

// followsChanges needs the verb on the whole prefix: a consumer must not take a part of the feed for all of it.
// Only timelines that a grant denies are left out.
func followsChanges(prefix string, withoutContent bool) rule {
	return func(p *access.Permissions) error {
		if trail := tidemark.TimelineID(prefix); trail.IsTrail() {
			return need(p, tidemark.VerbChanges, trail)
		}
		if allowed, _ := p.Below(prefix); allowed&either(tidemark.VerbChanges, withoutContent) == 0 {
			return lacks(tidemark.VerbChanges, "on all timelines with the prefix")
		}
		return nil
	}
}

func (r *ReadRequest) allowed(p *access.Permissions) error {
	if r.Reader == "" {
		return sees(r.Timeline, "", r.WithoutContent)(p)
	}
	return needFor(p, toRead(p, r.Reader), r.Reader, r.Timeline)
}

func (r *CountTagsRequest) allowed(p *access.Permissions) error {
	return needFor(p, toRead(p, r.Reader), r.Reader, r.Timeline)
}

func (r *SyncRequest) allowed(p *access.Permissions) error {
	if len(r.Positions) == 0 {
		return needReader(p, r.Reader)
	}
	for i := range r.Positions {
		if err := needFor(p, toRead(p, r.Reader), r.Reader, r.Positions[i].Timeline); err != nil {
			return err
		}
	}
	return nil
}

func (r *ListRecipientsRequest) allowed(p *access.Permissions) error {
	return need(p, tidemark.VerbRecipients, r.Timeline)
}

func (r *ListCursorsRequest) allowed(p *access.Permissions) error {
	if r.Reader == "" {
		return sees(r.Timeline, "", true)(p)
	}
	return needReader(p, r.Reader)
}

func (r *DeleteCursorsRequest) allowed(p *access.Permissions) error {
	for _, id := range r.Timelines {
		if err := needCursor(p, r.Reader, id); err != nil {
			return err
		}
	}
	return nil
}

// needReader is the rule for listing the timelines of a reader. The list shows those that toRead allows.
func needReader(p *access.Permissions, reader tidemark.ReaderID) error {
	if !p.Principal().Owns(string(reader)) && !p.Somewhere().Has(tidemark.VerbAckAny) {
		return lacks(tidemark.VerbAckAny, "for a reader other than the caller")
	}
	return nil
}

func (s *Signal) allowed(p *access.Permissions) error {
	p = p.ForUsers()
	for _, id := range s.Timelines {
		if onlyAsParticipant(p, tidemark.VerbAppend, id) {
			if err := needOwnSender(p, tidemark.VerbAppend, s.Sender, id); err != nil {
				return err
			}
			continue
		}
		if err := needToWrite(p, tidemark.VerbAppend, "timelines", id); err != nil {
			return err
		}
		if err := needSender(p, s.Sender, id); err != nil {
			return err
		}
	}
	return nil
}

// attaches is the rule for a gateway, which says of any user whether it is online, and can have its sessions closed.
func attaches(p *access.Permissions) error {
	const verbs = tidemark.VerbAppend | tidemark.VerbAppendAs
	if allowed, exceptions := p.Below(tidemark.PresencePrefix); !(allowed &^ exceptions).Has(verbs) {
		return lacks(verbs, "on all timelines with the prefix "+tidemark.PresencePrefix)
	}
	return nil
}
