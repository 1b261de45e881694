package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
	"tidemark/internal/exchange/staging"
)

// comparison says how a timeline differed from the stage before the import wrote anything.
type comparison struct {
	// last is the timeline's last SeqID. live is its first entry that no import seems to have written, or 0.
	last, live tidemark.SeqID
	// liveMessage is the first such entry that is no revision, and may therefore be unread.
	liveMessage tidemark.SeqID
	// hasMessages says that the stage has some, and shared that the timeline has one of them.
	hasMessages, shared bool
	// otherNames says that it has one from another sender.
	otherNames bool
	// gone has the imported messages that the stage lacks, from the earliest time of the stage on.
	gone []tidemark.MessageID
	// settled has the messages that the stage deletes, and that the timeline lacks or has redacted.
	settled map[tidemark.MessageID]bool
	// outside is an imported message from before or after all of the stage. revived is a redacted one that it has.
	outside, revived tidemark.MessageID
	// strangers are the participants whom the stage lacks, if it has any.
	strangers []tidemark.Principal
	// placeholders has those of the timeline, for an update.
	placeholders map[tidemark.MessageID]tidemark.SeqID

	// known counts the first messages of the stage that a receipt vouches for, and ours is that receipt's.
	known int
	ours  tidemark.SeqID
	// members is the receipt's seal of them, if that holds.
	members string
}

// survey compares the stage with the cluster, one timeline at a time. It only reads.
type survey struct {
	*mover
	// directs has the direct channels of the stage. openings has the first messages of the new ones, by their times.
	directs  map[tidemark.TimelineID]bool
	openings map[int64]*staging.Entry

	// The rest is about the current timeline. messages and members stay empty if the cluster has none.
	head      client.Timeline
	result    comparison
	messages  map[tidemark.MessageID]outline
	members   map[tidemark.Principal]bool
	reactions map[tidemark.MessageID]bool
	// tally has the members, and as many messages as the receipt counts.
	receipt receipt
	tally   tally
}

// outline is what a survey keeps of a message of the stage.
type outline struct {
	time   tidemark.Time
	sender string
	// hasContent is false if the stage has only the record of its deletion.
	hasContent   bool
	allReactions bool
}

// compareAll sets m.compared. It fails if a user seems to be renamed, or if an update has outdated files.
func (m *mover) compareAll(ctx context.Context) error {
	if !m.Update && !m.Anew && m.DirectPrefix == "" {
		return nil
	}
	m.compared = map[tidemark.TimelineID]comparison{}
	s := survey{mover: m, directs: map[tidemark.TimelineID]bool{}, openings: map[int64]*staging.Entry{}}
	err := m.stage.Each(ctx, func(e *staging.Entry) error {
		if e.Timeline != s.head.ID {
			if err := s.turnTo(ctx, e.Timeline); err != nil {
				return err
			}
		}
		s.take(e)
		return ctx.Err()
	})
	if err == nil {
		err = s.endTimeline(ctx)
	}
	if err != nil {
		return err
	}
	return s.findRenamedDirects(ctx)
}

func (s *survey) turnTo(ctx context.Context, id tidemark.TimelineID) error {
	if err := s.endTimeline(ctx); err != nil {
		return err
	}
	head, err := s.c.Timeline(ctx, id, client.Linearizable())
	if err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) {
		return fmt.Errorf("timeline %q: %w", id, err)
	}
	s.head = head
	s.head.ID = id
	s.result = comparison{last: head.Last, settled: map[tidemark.MessageID]bool{}}
	s.result.placeholders = map[tidemark.MessageID]tidemark.SeqID{}
	s.receipt = receipt{}
	s.tally = tally{}
	if s.Update && !s.Overrule && !wasTrimmed(&head) && head.First <= head.Last {
		s.receipt = receiptOf(&head)
	}
	s.messages = map[tidemark.MessageID]outline{}
	s.reactions = map[tidemark.MessageID]bool{}
	s.members = map[tidemark.Principal]bool{}
	if s.DirectPrefix != "" && strings.HasPrefix(string(id), s.DirectPrefix) {
		s.directs[id] = true
	}
	return nil
}

func (s *survey) take(e *staging.Entry) {
	s.Progress(0)
	if e.Kind == staging.Member || s.tally.count < s.receipt.count {
		s.tally.add(e)
	}
	switch {
	case e.Kind == staging.Settings:
	case e.Kind == staging.Member:
		if s.head.Participants > 0 {
			s.members[e.Join.User] = true
		}
	case s.head.Last > 0:
		hasContent := e.Kind == staging.Message && !exchange.HasExpired(&e.Draft) || s.messages[e.ID].hasContent
		s.messages[e.ID] = outline{e.Time, e.Sender, hasContent, e.AllReactions}
		if e.Kind == staging.Deletion && !hasContent {
			s.result.settled[e.ID] = true
		}
		for _, r := range e.Reactions {
			s.reactions[e.ReactionID(r)] = true
		}
	case s.directs[e.Timeline] && !s.result.hasMessages:
		s.openings[int64(e.Time)] = e
	}
	s.result.hasMessages = s.result.hasMessages || e.Kind == staging.Message
}

func (s *survey) endTimeline(ctx context.Context) error {
	if err := s.checkReceipt(ctx); err != nil {
		return fmt.Errorf("timeline %q: %w", s.head.ID, err)
	}
	// A table of members says nothing about messages.
	if s.head.Last > 0 && s.stage.Messages+len(s.messages) > 0 && s.result.known == 0 {
		if err := s.compareMessages(ctx); err != nil {
			return fmt.Errorf("timeline %q: %w", s.head.ID, err)
		}
	}
	if len(s.members) > 0 && (s.Update || s.Anew) && s.result.members == "" {
		for p, err := range s.c.Participants(ctx, s.head.ID) {
			if err != nil {
				return fmt.Errorf("timeline %q: %w", s.head.ID, err)
			}
			if !s.members[p.User] {
				s.result.strangers = append(s.result.strangers, p.User)
			}
			s.Progress(0)
		}
	}
	s.compared[s.head.ID] = s.result
	return nil
}

func (s *survey) compareMessages(ctx context.Context) error {
	r := &s.result
	// lacking has the senders of the messages that only the timeline has, by their times.
	lacking := map[int64]string{}
	// redacted has those of them that are redacted. An id that is made of a sender changes with its name.
	redacted := map[int64]tidemark.MessageID{}
	listed := map[tidemark.SeqID]bool{}
	for held, err := range s.c.Messages(ctx, s.head.ID) {
		if err != nil {
			return err
		}
		s.Progress(0)
		staged, has := s.messages[held.ID]
		delete(s.messages, held.ID)
		if s.Update && staging.IsPlaceholder(held.ID) {
			r.placeholders[held.ID] = held.SeqID
		}
		if !isRedacted(&held) {
			delete(r.settled, held.ID)
			if staging.IsPlaceholder(held.ID) {
				continue
			}
		}
		if !has && isImportedReaction(&held) {
			s.compareReaction(&held, listed)
			continue
		}
		if !has && s.DirectPrefix != "" && !held.ClientTime.IsZero() {
			lacking[held.ClientTime.UnixNano()] = held.Sender
		}
		if isRedacted(&held) && staged.hasContent {
			r.revived = held.ID
		} else if isRedacted(&held) && !has {
			redacted[held.ClientTime.UnixNano()] = held.ID
		}
		switch sent := staged.time.Go(); {
		case held.Revises != nil && (held.Revises.Compacted || held.Revises.Expired || isImportedRevision(&held)):
		case has && !sent.IsZero() && (sourceTime(&held).Equal(sent) || held.ClientTime.Equal(sent)):
			r.shared = true
			listed[held.SeqID] = staged.allReactions
			r.otherNames = r.otherNames || held.Sender != staged.sender && held.Sender != ""
		case !isImported(&held):
			r.live = cmp.Or(r.live, held.SeqID)
			if held.Revises == nil {
				r.liveMessage = cmp.Or(r.liveMessage, held.SeqID)
			}
		case !has && !isRedacted(&held) && s.stage.Messages > 0:
			if err := s.noteLacking(&held); err != nil {
				return err
			}
		}
	}
	for _, staged := range s.messages {
		if staged.hasContent {
			r.revived = cmp.Or(r.revived, redacted[int64(staged.time)])
		}
		was, ok := lacking[int64(staged.time)]
		if ok && was != staged.sender && !s.Anew && !s.Overrule {
			return fmt.Errorf("it has a message of %s that the file has of %s: %w", was, staged.sender, errRenamed)
		}
	}
	return nil
}

// noteLacking accounts for an imported message that the stage lacks. Files have no date of their own, so only a later
// message in them tells a deletion from an outdated export.
func (s *survey) noteLacking(held *client.Message) error {
	sent := sourceTime(held)
	earlier := sent.Before(s.stage.First.Go())
	later := sent.After(s.stage.Last.Go())
	if earlier || later {
		s.result.outside = held.ID
	}
	switch {
	case !s.Update:
	case later:
		return fmt.Errorf("its imported message %q, number %d, is later than all in the files; give the newest "+
			"export, or remove the message with tidemark redact if the source has deleted it", held.ID, held.SeqID)
	case earlier:
		s.stage.Remarks.Add("messages from before the first one of the files, which stay", 1)
	default:
		s.result.gone = append(s.result.gone, held.ID)
	}
	return nil
}

var errRenamed = errors.New("a user seems to be renamed; give it its former name with --user-map, " +
	"or import the messages a second time with --overrule")

// findRenamedDirects looks for a direct channel that the stage lacks, and that begins like a new one.
func (s *survey) findRenamedDirects(ctx context.Context) error {
	if len(s.openings) == 0 || s.Overrule {
		return nil
	}
	for head, err := range s.c.Timelines(ctx, s.DirectPrefix) {
		if errors.Is(err, tidemark.ErrPermissionDenied) {
			s.past.warnf("the import may not list %s, and cannot tell whether users were renamed", s.DirectPrefix)
			return nil
		}
		if err != nil {
			return err
		}
		s.Progress(0)
		if s.directs[head.ID] {
			continue
		}
		first, err := readByID(ctx, s.c, head.ID, client.Limit(maxProbes))
		if err != nil {
			return err
		}
		for _, held := range first {
			if e := s.openings[held.ClientTime.UnixNano()]; e != nil && e.HasWordsOf(held.Payload, held.Attributes) {
				return fmt.Errorf("%s has the first message of %s: %w", head.ID, e.Timeline, errRenamed)
			}
		}
	}
	return nil
}

// sourceTime returns the time that an import has kept for a message.
func sourceTime(m *client.Message) time.Time {
	if text := m.Attributes[staging.SourceTime]; text != "" {
		if at, err := time.Parse(time.RFC3339Nano, text); err == nil {
			return at
		}
	}
	return m.ServerTime
}

// isImported reports whether a message shows that it came with its time. A live one never gets its client time as its
// server time, to the nanosecond. A redacted one has lost its attributes, and counts by the entry of its redaction.
func isImported(m *client.Message) bool {
	return m.Revises == nil &&
		(m.ServerTime.Equal(m.ClientTime) || m.Attributes[staging.SourceTime] != "" || isRedacted(m))
}

func isRedacted(m *client.Message) bool { return m.Revision != nil && m.Revision.Redacted }
