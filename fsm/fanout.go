package fsm

import (
	"slices"

	"tidemark"
	"tidemark/pebblestore"
)

// fanOut delivers a new message, moves its sender's cursor if the append asks for that, and returns the result.
func (t *transition) fanOut(
	a *Append, to *tidemark.FanOut, head *tidemark.Head, message *tidemark.Message,
) (result AppendResult, err error) {
	result = newResult(message)
	if to.None() && !a.AdvanceSender && mostAdded(&a.Draft) == 0 {
		return result, nil
	}
	result.Inboxes, result.RecipientsVersion, err = t.deliver(to, message, head.Number)
	if err == nil && a.AdvanceSender {
		err = t.advance(head, message, a)
	}
	return result, err
}

// deliver adds a reference to a newly appended message to each inbox of the fan-out, and to those that it mentions in
// a channel. It returns the number of inboxes and the version of the recipient set.
func (t *transition) deliver(fanOut *tidemark.FanOut, message *tidemark.Message, source uint64) (int, uint64, error) {
	targets, version, err := t.targets(fanOut, source)
	if err != nil {
		return 0, 0, err
	}
	targets = t.plantedHoldBack(message, source, targets)
	route, err := t.routes(fanOut, source)
	if err != nil {
		return 0, 0, err
	}
	mentioned, err := t.addedInboxes(&message.Draft, message.SeqID)
	if err != nil {
		return 0, 0, err
	}
	if len(mentioned) > 0 {
		route = route.orMentioned(targets)
		targets = union(targets, mentioned)
	}
	return len(targets), version, t.deliverTo(targets, message, source, route)
}

// router says why an inbox gets a message.
type router func(tidemark.TimelineID) pebblestore.Route

func unrecorded(tidemark.TimelineID) pebblestore.Route { return pebblestore.Unrecorded }
func allBySet(tidemark.TimelineID) pebblestore.Route   { return pebblestore.BySet }

// orMentioned extends the router of some targets, which are ordered by name, to the inboxes of mentioned users.
func (r router) orMentioned(targets []tidemark.TimelineID) router {
	return func(inbox tidemark.TimelineID) pebblestore.Route {
		if _, found := slices.BinarySearch(targets, inbox); found {
			return r(inbox)
		}
		return pebblestore.Mentioned
	}
}

// routes returns the router for the targets of a fan-out.
func (t *transition) routes(fanOut *tidemark.FanOut, number uint64) (router, error) {
	switch {
	case t.batch.Level() < LevelPresentRecipients:
		return unrecorded, nil
	case len(fanOut.Inboxes) == 0:
		return allBySet, nil
	}
	set, _, err := t.targets(&tidemark.FanOut{Recipients: fanOut.Recipients}, number)
	return func(inbox tidemark.TimelineID) pebblestore.Route {
		if _, found := slices.BinarySearch(set, inbox); found {
			return pebblestore.BySet
		}
		return pebblestore.Listed
	}, err
}

// deliverTo adds a reference to each of the inboxes, and records the deliveries for revisions of the
// message. It creates missing inboxes. Their numbers follow from the order of targets, which must be
// the same on every replica.
func (t *transition) deliverTo(
	targets []tidemark.TimelineID, message *tidemark.Message, source uint64, route router,
) error {
	t.delivered += len(targets)
	from := tidemark.Source{Timeline: message.Timeline, SeqID: message.SeqID, Digest: message.Digest}
	list := make([]pebblestore.Delivery, 0, len(targets))
	for i, inbox := range targets {
		if i%pebblestore.MaxPrefetch == 0 {
			t.prefetch(targets[i:min(i+pebblestore.MaxPrefetch, len(targets))], message)
		}
		head, exists, err := t.batch.Head(inbox)
		if err != nil {
			return err
		}
		if !exists {
			head = t.batch.CreateTimeline(inbox, t.time)
		}
		head.Last++
		head.LastTime = max(t.time, head.LastTime)
		head.Digest = tidemark.NextReferenceDigest(head.Digest, head.Last, head.LastTime, message.ID, &from)
		t.batch.PutReference(&head, message, source)
		t.batch.PutHead(head)
		list = append(list, pebblestore.Delivery{Inbox: head.Number, SeqID: head.Last, Route: route(inbox)})
	}
	if len(list) > 0 && t.batch.Level() >= LevelRevisions {
		t.batch.PutDeliveries(source, message.SeqID, list)
	}
	return nil
}

// prefetch loads what references to a message in these inboxes need. There are at most pebblestore.MaxPrefetch.
func (t *transition) prefetch(inboxes []tidemark.TimelineID, message *tidemark.Message) {
	upcoming, next := t.upcoming[:0], pebblestore.Upcoming{Revision: message.Revises != nil}
	if !next.Revision {
		next.User = pebblestore.CountedUser(message)
	}
	for _, next.Timeline = range inboxes {
		upcoming = append(upcoming, next)
	}
	t.batch.Prefetch(upcoming)
}

// targets returns the inboxes of a fan-out, each once and ordered by name, and the version of the
// recipient set, or 0 if that is not used.
func (t *transition) targets(
	fanOut *tidemark.FanOut, number uint64,
) (targets []tidemark.TimelineID, version uint64, err error) {
	if fanOut.Recipients {
		set, err := t.batch.Recipients(number)
		if err != nil {
			return nil, 0, err
		}
		targets, version = set.Inboxes, set.Version
	}
	return union(targets, fanOut.Inboxes), version, nil
}

// advance moves the sender's own cursor to its message.
func (t *transition) advance(head *tidemark.Head, message *tidemark.Message, a *Append) error {
	if done, err := t.beforeAdvance(a, head, message); done || err != nil {
		return err
	}
	item := AckItem{MainRead: message.SeqID, BoundCursors: a.BoundCursors}
	if !a.OwnLine {
		item.Read = &message.SeqID
	}
	_, err := t.move(&Ack{Reader: tidemark.ReaderID(message.Sender)}, &item, head)
	return err
}

// setRecipients applies one SetRecipients. It creates the timeline if it does not exist.
func (t *transition) setRecipients(c *SetRecipients) (SetRecipientsResult, error) {
	if err := checkRecipients(c, t.names()); err != nil {
		return SetRecipientsResult{}, err
	}
	head, exists, err := t.batch.Head(c.Timeline)
	if err != nil {
		return SetRecipientsResult{}, err
	}
	set := &pebblestore.RecipientSet{}
	if exists {
		if set, err = t.batch.Recipients(head.Number); err != nil {
			return SetRecipientsResult{}, err
		}
	}
	change := &c.Change
	if change.ExpectedVersion != nil && *change.ExpectedVersion != set.Version {
		reason := &tidemark.VersionConflictError{Expected: *change.ExpectedVersion, Version: set.Version}
		return SetRecipientsResult{}, refuse(reason)
	}
	next := changed(set.Inboxes, change)
	t.delivered += len(set.Inboxes) + len(next)
	if len(next) > rule3Recipients {
		return SetRecipientsResult{}, invalid("add",
			"would make %d recipients; limit is %d: use fan-out on read (Sync) for larger groups",
			len(next), rule3Recipients)
	}
	if exists && slices.Equal(next, set.Inboxes) && set.Version > 0 {
		return SetRecipientsResult{Version: set.Version, Count: uint64(len(next))}, nil
	}
	if err := t.keepsInboxes(&head, set.Inboxes, next); err != nil {
		return SetRecipientsResult{}, err
	}
	if !exists {
		head = t.batch.CreateTimeline(c.Timeline, t.time)
	}
	after := &pebblestore.RecipientSet{Version: set.Version + 1, Inboxes: next}
	if err := t.batch.SetRecipients(head.Number, after); err != nil {
		return SetRecipientsResult{}, err
	}
	if t.batch.Level() >= LevelDelivery && !t.erasing { // an erasure is no decision of the set's owner
		err = t.batch.Dialogs().DeliverAlways(head.Number)
	}
	return SetRecipientsResult{Version: after.Version, Count: uint64(len(next))}, err
}

// changed returns the set after a change, in byte order. It does not modify before.
func changed(before []tidemark.TimelineID, change *tidemark.RecipientChange) []tidemark.TimelineID {
	if change.Replace {
		before = nil
	}
	removed := make(map[tidemark.TimelineID]bool, len(change.Remove))
	for _, inbox := range change.Remove {
		removed[inbox] = true
	}
	after := make([]tidemark.TimelineID, 0, len(before)+len(change.Add))
	for _, inbox := range before {
		if !removed[inbox] {
			after = append(after, inbox)
		}
	}
	after = append(after, change.Add...)
	slices.Sort(after)
	return slices.Compact(after)
}

// checkFanOut reports the first broken rule. item is the append's index in its command.
func checkFanOut(a *Append, names *nameRules, item itemIndex) error {
	err := checkInboxes(a.FanOut.Inboxes, names, rule3ListedInboxes, a.Draft.Timeline, item, "fan_out.inboxes")
	if err != nil {
		return err
	}
	if a.AdvanceSender {
		return checkName(a.Draft.Sender, names.reader, item, "sender")
	}
	return nil
}

func checkRecipients(c *SetRecipients, names *nameRules) error {
	if err := checkName(string(c.Timeline), names.timeline, whole, "timeline"); err != nil {
		return err
	}
	if err := checkInboxes(c.Change.Add, names, rule3RecipientChanges, c.Timeline, whole, "add"); err != nil {
		return err
	}
	return checkInboxes(c.Change.Remove, names, rule3RecipientChanges, c.Timeline, whole, "remove")
}

func checkInboxes(
	inboxes []tidemark.TimelineID, names *nameRules, limit int, timeline tidemark.TimelineID,
	item itemIndex, field string,
) error {
	if len(inboxes) > limit {
		return invalid(item.field(field), "has %d inboxes; limit is %d inboxes", len(inboxes), limit)
	}
	for _, inbox := range inboxes {
		if err := checkName(string(inbox), names.timeline, item, field); err != nil {
			return err
		}
		if inbox == timeline {
			return invalid(item.field(field), "must not have the timeline itself")
		}
	}
	return nil
}
