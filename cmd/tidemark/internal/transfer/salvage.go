package transfer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

// Salvage has what a replaced cluster has removed or changed, as far as its salvaged files know. Add the lines of all
// files first, because one old node may have a message, and only another one its recall. The zero value is empty.
type Salvage struct {
	// revisions has the redaction or else the newest edit of each message.
	revisions map[within]*exchange.Record
	// events has the newest join or removal of each user.
	events map[within]*exchange.Record
}

// within names a message or a user in a timeline.
type within struct {
	timeline tidemark.TimelineID
	name     string
}

func inOrder(records map[within]*exchange.Record) []within {
	return slices.SortedFunc(maps.Keys(records), func(a, b within) int {
		return cmp.Or(cmp.Compare(a.timeline, b.timeline), cmp.Compare(a.name, b.name))
	})
}

func redacts(r *exchange.Record) bool {
	return r != nil && ((r.Revises != nil && r.Revises.Redacted) || (r.Revision != nil && r.Revision.Redacted))
}

// Add takes a salvaged line.
func (s *Salvage) Add(r *exchange.Record) {
	if s.revisions == nil {
		s.revisions, s.events = map[within]*exchange.Record{}, map[within]*exchange.Record{}
	}
	if r.ServerTime == nil {
		return
	}
	newer := func(other *exchange.Record) bool { return other == nil || !r.ServerTime.Before(*other.ServerTime) }
	key := within{tidemark.TimelineID(r.Timeline), r.MessageID}
	switch event := r.Attributes["event"]; {
	case r.OfInbox():
		key.timeline = tidemark.TimelineID(r.Attributes["timeline"])
		key.name = strings.TrimPrefix(r.Timeline, tidemark.InboxPrefix)
		if (event == tidemark.EventRemoved || event == tidemark.EventJoined) && newer(s.events[key]) {
			s.events[key] = r
		}
	case r.Revises != nil:
		key.name = r.Revises.MessageID
		known, hasContent := s.revisions[key], !r.Revises.Superseded && !r.Revises.Gone
		if key.name != "" && (redacts(r) || (hasContent && !redacts(known) && newer(known))) {
			s.revisions[key] = r
		}
	case redacts(r) && !redacts(s.revisions[key]):
		s.revisions[key] = r
	}
}

// Repeated counts what Salvage.Repeat has changed.
type Repeated struct{ Removals, Redactions, Edits int }

// Repeat makes the removals and revisions in the cluster, and adds them to done. A later join or edit in the cluster
// wins. Call it before the messages are appended, so that removed users get none, and again afterwards.
func (s *Salvage) Repeat(ctx context.Context, c *client.Client, done *Repeated, progress func()) error {
	for _, key := range inOrder(s.events) {
		if err := repeatRemoval(ctx, c, key, s.events[key], done); err != nil {
			return fmt.Errorf("remove %s from %s: %w", key.name, key.timeline, err)
		}
		progress()
	}
	for _, key := range inOrder(s.revisions) {
		if err := repeatRevision(ctx, c, key, s.revisions[key], done); err != nil {
			return fmt.Errorf("repeat the revision of message %q in %s: %w", key.name, key.timeline, err)
		}
		progress()
	}
	return nil
}

func repeatRemoval(ctx context.Context, c *client.Client, key within, event *exchange.Record, done *Repeated) error {
	if event.Attributes["event"] != tidemark.EventRemoved {
		return nil
	}
	user := tidemark.Principal(key.name)
	for p, err := range c.Participations(ctx, user) {
		if err != nil {
			return err
		}
		if p.Timeline == key.timeline && !p.JoinedTime.Go().After(*event.ServerTime) {
			done.Removals++
			change := tidemark.ParticipantChange{Remove: []tidemark.Principal{user}}
			_, err := c.SetParticipants(ctx, key.timeline, change)
			return err
		}
	}
	return nil
}

func repeatRevision(ctx context.Context, c *client.Client, key within, r *exchange.Record, done *Repeated) error {
	held, err := c.GetByID(ctx, key.timeline, tidemark.MessageID(key.name))
	if isAbsent(err) || (err == nil && (isRedacted(&held) || held.Withheld != nil)) {
		return nil
	}
	if err != nil {
		return err
	}
	if redacts(r) {
		done.Redactions++
		_, err := c.Redact(ctx, key.timeline, held.SeqID, client.RevisedBy(r.Sender))
		return err
	}
	edit, err := r.Draft()
	if err != nil || (held.Revision != nil && held.Revision.Time.Go().After(*r.ServerTime)) {
		return err
	}
	// The root of the thread may have another SeqID here.
	tags, _ := edit.Tags()
	tagging := exchange.TaggingOf(tags)
	if tagging.Reply {
		edit.Attributes, _ = tagging.Apply(edit.Attributes, held.Thread, 0)
	}
	content := client.Content{Type: edit.Type, Payload: edit.Payload, Attributes: edit.Attributes.Map()}
	if held.Type == content.Type && bytes.Equal(held.Payload, content.Payload) &&
		maps.Equal(held.Attributes, content.Attributes) {
		return nil
	}
	_, err = c.Revise(ctx, key.timeline, held.SeqID, content, client.RevisedBy(r.Sender), client.ReplaceContent())
	if errors.Is(err, tidemark.ErrRedacted) {
		return nil
	}
	done.Edits++
	return err
}

// leavesOutRevised reports whether a salvaged message was recalled, or was edited and has a copy in the cluster. The
// cluster would take the other text of that copy for a conflict.
func (f *feeder) leavesOutRevised(ctx context.Context, d *tidemark.Draft) (bool, error) {
	if f.Salvage == nil {
		return false, nil
	}
	revision := f.Salvage.revisions[within{d.Timeline, string(d.ID)}]
	if redacts(revision) {
		f.past.leaveOut("messages that another file shows as redacted")
	}
	if revision == nil || redacts(revision) {
		return revision != nil, nil
	}
	held, err := f.past.c.GetByID(ctx, d.Timeline, d.ID)
	if isAbsent(err) {
		return false, nil
	}
	if err == nil {
		f.countDuplicate(held.ID, spotOf(&held))
	}
	return true, err
}
