package transfer

import (
	"context"
	"errors"
	"fmt"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
)

// What an import counts as left out.
const (
	withoutRoot      = "tags of replies whose root is not imported, which join the main line"
	withoutTarget    = "reactions whose message is not imported, or was recalled"
	withoutRoom      = "tags that do not fit into the attributes"
	refusedReactions = "reactions that their message does not take, such as a 33rd distinct one"
)

// maxSpots bounds each map of a locator.
const maxSpots = 1 << 13

// spot is where a timeline has a message. It is zero if the timeline has none.
type spot struct {
	seq      tidemark.SeqID
	redacted bool
}

func spotOf(m *client.Message) spot { return spot{m.SeqID, isRedacted(m)} }

// locator finds the messages of one timeline by their ids. It asks the cluster for all but the recent ones.
type locator struct {
	*past
	id            tidemark.TimelineID
	recent, older map[tidemark.MessageID]spot
	// foreign has the ids that mean another message in the timeline than in the files. Once it is full, any id may.
	foreign map[tidemark.MessageID]bool
	// placeholders has those that a survey has found.
	placeholders map[tidemark.MessageID]tidemark.SeqID
	// trimmedRoots has the SeqIDs of the roots that the timeline has lost, and to which it still has replies.
	trimmedRoots map[tidemark.MessageID]tidemark.SeqID
	// least is the lowest SeqID of a message of the files, or 0.
	least tidemark.SeqID
	// oldest has the first message of the timeline, and is nil until that is needed.
	oldest map[tidemark.MessageID]client.Message
}

func newLocator(p *past, id tidemark.TimelineID) *locator {
	return &locator{
		past: p, id: id, recent: map[tidemark.MessageID]spot{}, foreign: map[tidemark.MessageID]bool{},
		trimmedRoots: map[tidemark.MessageID]tidemark.SeqID{},
	}
}

func (l *locator) remember(id tidemark.MessageID, at spot) {
	if len(l.recent) == maxSpots {
		l.older = l.recent
		l.recent = map[tidemark.MessageID]spot{}
	}
	l.recent[id] = at
}

// own records where the timeline has a message of the files.
func (l *locator) own(id tidemark.MessageID, at spot) {
	l.remember(id, at)
	if l.least == 0 || at.seq < l.least {
		l.least = at.seq
	}
}

// disown records that the timeline has another message with the id.
func (l *locator) disown(id tidemark.MessageID) {
	if len(l.foreign) < maxSpots {
		l.foreign[id] = true
	}
}

func (l *locator) find(ctx context.Context, id tidemark.MessageID) (spot, error) {
	if at, ok := l.recent[id]; ok {
		return at, nil
	}
	if at, ok := l.older[id]; ok {
		return at, nil
	}
	held, err := l.c.GetByID(ctx, l.id, id)
	l.progress()
	if err != nil && !isAbsent(err) {
		return spot{}, fmt.Errorf("look for message %q: %w", id, err)
	}
	l.remember(id, spotOf(&held))
	return spotOf(&held), nil
}

// isCopyOf reports whether a message with the id of a draft was made from it. A revision leaves only the sender.
func isCopyOf(held *client.Message, d *tidemark.Draft) bool {
	return held.Revision != nil && held.Sender == d.Sender || sameContent(held, d)
}

func isAbsent(err error) bool {
	return errors.Is(err, tidemark.ErrMessageNotFound) || errors.Is(err, tidemark.ErrTimelineNotFound)
}

// trusts reports whether an id means the same message in the files and in the timeline.
func (l *locator) trusts(id tidemark.MessageID) bool {
	return id.Validate("message_id") == nil && !l.foreign[id] && len(l.foreign) < maxSpots
}

// placeholderOf returns the SeqID of a root's placeholder, or 0. It keeps its thread when the root comes after all.
func (l *locator) placeholderOf(root tidemark.MessageID) tidemark.SeqID {
	if len(l.placeholders) == 0 {
		return 0
	}
	return l.placeholders[staging.PlaceholderID(root)]
}

// target returns the SeqID that the tags are to name, or 0.
func (l *locator) target(ctx context.Context, t *exchange.Tagging) (tidemark.SeqID, error) {
	if !t.Links() || !l.trusts(t.To) {
		return 0, nil
	}
	if root := l.trimmedRoots[t.To]; t.Reply && root != 0 {
		return root, nil
	}
	at, err := l.find(ctx, t.To)
	if err == nil && at.seq == 0 && t.Reply {
		at, err = l.find(ctx, staging.PlaceholderID(t.To))
	}
	if earlier := l.placeholderOf(t.To); t.Reply && earlier != 0 {
		return min(earlier, at.seq), err
	}
	if at.redacted && t.IsReaction() {
		return 0, err
	}
	return at.seq, err
}

// retag gives a draft its tags, as exchange.Tagging.Apply does, and calls leaveOut for each one that is lost. It
// returns false for a reaction that has lost its tag, which must not be sent.
func retag(d *tidemark.Draft, t *exchange.Tagging, to tidemark.SeqID, spare int, leaveOut func(string)) bool {
	switch {
	case t.None() && d.Attributes.Value(tidemark.TagsAttribute) == "":
		return true
	case to == 0 && t.IsReaction():
		leaveOut(withoutTarget)
		return false
	case to == 0 && t.Reply:
		leaveOut(withoutRoot)
	}
	var lost int
	d.Attributes, lost = t.Apply(d.Attributes, to, spare)
	for range lost {
		leaveOut(withoutRoom)
	}
	return lost == 0 || !t.IsReaction()
}

// reactionRefused reports whether the error of a reaction is about its target.
func reactionRefused(err error) bool {
	return errors.Is(err, tidemark.ErrInvalid) || errors.Is(err, tidemark.ErrRedacted) || isAbsent(err)
}
