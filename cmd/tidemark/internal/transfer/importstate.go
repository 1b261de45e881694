package transfer

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

// stateAttribute of a timeline has a hash of the attributes and recipients that an import has left. While it fits,
// only imports have changed them.
const stateAttribute = importPrefix + "state"

// importBlocks adds the blocks of a line, unless their user was erased.
func importBlocks(ctx context.Context, p *past, d *exchange.QueuedDialog, summary *Summary) error {
	defer p.progress()
	user := exchange.Blocker(d.Timeline)
	if err := p.lookAtUsers(ctx, []string{string(user)}); err != nil || p.erased(string(user)) {
		return err
	}
	_, err := p.c.UpdateBlocks(ctx, user, tidemark.BlockChange{Block: d.Blocks})
	if err != nil {
		err = fmt.Errorf("the blocks of %s on line %d: %w", user, d.Line, err)
	}
	if refused(err) {
		summary.fail(d.Timeline, err)
		return nil
	}
	return err
}

// addState takes a line with a cursor, attributes or recipients.
func (t *timelineDialogs) addState(ctx context.Context, d *exchange.QueuedDialog) error {
	switch {
	case t.skipped && (!t.absent || d.Cursor != nil):
		t.leaveOut("cursors, attributes and recipients of timelines that are not imported")
		return nil
	case d.Cursor != nil:
		if _, err := t.renumber(ctx, d); err != nil {
			return err
		}
		if t.cursors = append(t.cursors, *d.Cursor); len(t.cursors) < maxLookups {
			return nil
		}
		return t.flushCursors(ctx)
	}
	t.own.Recipients = append(t.own.Recipients, d.Recipients...)
	for key, value := range d.TimelineAttributes {
		// The marks of earlier imports name SeqIDs and users as the other cluster has them.
		if d.Anchors == nil || !strings.HasPrefix(key, importPrefix) {
			if t.own.TimelineAttributes == nil {
				t.own.TimelineAttributes = map[string]string{}
			}
			t.own.TimelineAttributes[key] = value
		}
	}
	return nil
}

// flushCursors raises the cursors that wait. It creates none for a user who has left or was erased. After an earlier
// import of the timeline, it creates none for an outsider either, because the cluster may have deleted that cursor.
func (t *timelineDialogs) flushCursors(ctx context.Context) error {
	cursors := t.cursors
	if t.cursors = nil; len(cursors) == 0 {
		return nil
	}
	if err := t.lookAtReaders(ctx, cursors); err != nil {
		return fmt.Errorf("look for the readers of %s: %w", t.id, err)
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(moveCalls)
	for _, c := range cursors {
		reader := tidemark.ReaderID(c.Reader)
		takesPart := t.participants[tidemark.Principal(tidemark.UserOf(c.Reader))]
		if t.erased(c.Reader) || (!takesPart && (!c.Outsider || (t.repeated && !t.readers[reader]))) {
			t.leaveOut(lackingCursors)
			continue
		}
		item := client.AckItem{Timeline: t.id, Delivered: tidemark.SeqID(c.Delivered), Floor: tidemark.SeqID(c.Floor)}
		if item.Read = tidemark.SeqID(c.Read); len(t.participants) > 0 {
			item.Read, item.MainRead = 0, item.Read // The dialog says which threads are read.
		}
		group.Go(func() error {
			_, err := t.c.Ack(ctx, reader, item)
			if refused(err) {
				t.leaveOut(lackingCursors)
				t.warnf("%s does not get its cursor in %s: %v", reader, t.id, err)
			} else if err != nil {
				return fmt.Errorf("the cursor of %s in %s: %w", reader, t.id, err)
			}
			return nil
		})
	}
	defer t.progress()
	return group.Wait()
}

const lackingCursors = "cursors that the cluster has removed or refused"

func (t *timelineDialogs) lookAtReaders(ctx context.Context, cursors []exchange.Cursor) (err error) {
	if t.participants == nil {
		if t.participants, err = participantsOf(ctx, t.c, t.id); err != nil {
			return err
		}
	}
	if t.repeated && t.readers == nil {
		t.readers = map[tidemark.ReaderID]bool{}
		for cursor, err := range t.c.TimelineCursors(ctx, t.id) {
			if err != nil {
				return err
			}
			t.readers[cursor.Reader] = true
		}
	}
	readers := make([]string, len(cursors))
	for i := range cursors {
		readers[i] = cursors[i].Reader
	}
	return t.lookAtUsers(ctx, readers)
}

// heldState returns what ownState finds in the cluster, and the value of stateAttribute.
func (t *timelineDialogs) heldState(ctx context.Context) (held exchange.State, mark string, err error) {
	head, err := t.c.Timeline(ctx, t.id, client.Linearizable())
	if isAbsent(err) {
		return held, "", nil
	}
	if err == nil && t.participants == nil {
		t.participants, err = participantsOf(ctx, t.c, t.id)
	}
	var settings tidemark.Conversation
	if err == nil && len(t.participants) > 0 {
		settings, err = t.c.Conversation(ctx, t.id, client.Session())
	}
	if err == nil {
		held, err = ownState(ctx, t.c, &head, t.participants, settings.WithoutFanOut)
	}
	return held, head.Attributes[stateAttribute], err
}

func hashOfState(s exchange.State) string {
	hash := sha256.Sum256(fmt.Appendf(nil, "%q %q", s.TimelineAttributes, s.Recipients))
	return fmt.Sprintf("%x", hash[:8])
}

// setOwnState adds the attributes and recipients that wait, and removes none. The first import replaces no value. A
// later one follows the file while only imports have changed them, and otherwise changes nothing.
func (t *timelineDialogs) setOwnState(ctx context.Context) error {
	if len(t.own.Recipients)+len(t.own.TimelineAttributes) == 0 {
		return nil
	}
	held, mark, err := t.heldState(ctx)
	if err != nil {
		return err
	}
	ours := t.overrule || mark == hashOfState(held)
	attributes := t.own.TimelineAttributes
	maps.DeleteFunc(attributes, func(key, value string) bool { return held.TimelineAttributes[key] == value })
	recipients, err := t.lackingRecipients(ctx, held.Recipients)
	if err != nil {
		return err
	}
	wanted := len(attributes) + len(recipients)
	if !ours {
		maps.DeleteFunc(attributes, func(key, _ string) bool {
			return mark != "" || held.TimelineAttributes[key] != ""
		})
	}
	if !ours && mark != "" {
		recipients = nil
	}
	for some := range slices.Chunk(recipients, tidemark.MaxRecipientChanges) {
		if _, err := t.c.SetRecipients(ctx, t.id, tidemark.RecipientChange{Add: some}); err != nil {
			return err
		}
	}
	if len(attributes) > 0 {
		if _, err := t.c.UpdateTimeline(ctx, t.id, attributes); err != nil {
			return err
		}
	}
	if len(attributes)+len(recipients) < wanted {
		t.leaveOut("attributes and recipients of timelines, which the cluster has changed")
		t.warnf("%s keeps the attributes and recipients that it has here; --overrule sets those of the file", t.id)
		return nil
	}
	if wanted == 0 {
		return nil
	}
	return t.markState(ctx)
}

func (t *timelineDialogs) markState(ctx context.Context) error {
	held, _, err := t.heldState(ctx)
	if err == nil {
		_, err = t.c.UpdateTimeline(ctx, t.id, map[string]string{stateAttribute: hashOfState(held)})
	}
	if refused(err) {
		return nil // The attributes are full. A later import then adds what is missing, as the first one does.
	}
	return err
}

// lackingRecipients returns those that wait and are not among held, which is sorted. It leaves out erased users.
func (t *timelineDialogs) lackingRecipients(
	ctx context.Context, held []tidemark.TimelineID,
) ([]tidemark.TimelineID, error) {
	lacking := slices.Compact(slices.Sorted(slices.Values(t.own.Recipients)))
	if err := t.look(ctx, true, lacking); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(lacking, func(id tidemark.TimelineID) bool {
		_, has := slices.BinarySearch(held, id)
		return has || t.of(id).deleted
	}), nil
}
