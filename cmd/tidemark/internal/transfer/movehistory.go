package transfer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange/staging"
)

const (
	// maxForeign is how many messages of a timeline are rejected one by one while none is accepted.
	maxForeign = 100
	// readSlack is how many more messages than a batch has are read to find it. The source may have deleted some.
	readSlack = 100
)

// continueHistory numbers the messages that the timeline lacks after its last one. It recognizes the others by their
// ids and not by their positions, so the source may have deleted rows since an earlier import, or left out old ones.
func (t *movedTimeline) continueHistory(ctx context.Context, batch []*staging.Entry) error {
	old := 0
	for t.found.Last > 0 && !t.emptied && old < len(batch) && !batch[old].Time.Go().After(t.found.LastTime) {
		old++
	}
	missing, err := t.missing(ctx, batch[:old])
	if err != nil {
		return err
	}
	missing = slices.DeleteFunc(append(missing, batch[old:]...),
		func(e *staging.Entry) bool { return t.past.leavesOutErased(t.id, e.Sender) })
	err = t.importNew(ctx, missing)
	if errors.Is(err, tidemark.ErrMessageIDConflict) {
		// The timeline has one of the ids with an earlier time.
		if missing, err = t.missing(ctx, missing); err == nil {
			err = t.importNew(ctx, missing)
		}
	}
	return err
}

// missing returns the entries that can follow the timeline's last message, and accounts for the others.
func (t *movedTimeline) missing(ctx context.Context, entries []*staging.Entry) (missing []*staging.Entry, err error) {
	if len(entries) == 0 {
		return nil, nil
	}
	if entries, err = t.withoutTrimmed(ctx, entries); err != nil || len(entries) == 0 {
		return nil, err
	}
	near, err := t.readNear(ctx, entries)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		held, isNear := near[e.ID]
		if err = nil; !isNear {
			held, err = t.c.GetByID(ctx, t.id, e.ID)
			t.Progress(0)
		}
		emptied := t.found.First > t.found.Last && t.last == t.found.Last && t.last > 0
		switch sent := e.Time.Go(); {
		case err == nil:
			if err := t.compare(ctx, e, &held); err != nil {
				return nil, err
			}
		case !errors.Is(err, tidemark.ErrMessageNotFound):
			return nil, err
		case t.past.erased(e.Sender):
			missing = append(missing, e) // The caller leaves it out.
		case t.Update && t.was.shared:
			missing = append(missing, e)
		case sent.Before(t.lastTime) || emptied && sent.Equal(t.lastTime):
			t.reject(e, fmt.Errorf("message %q of %s cannot go before the last one of %s, which is of %s; "+
				"--update puts it at the end, if the files overlap the timeline",
				e.ID, sent.Format(time.RFC3339Nano), t.id, t.lastTime.UTC().Format(time.RFC3339Nano)))
		default:
			missing = append(missing, e)
		}
		if t.taken() && t.rejected >= maxForeign {
			return nil, errTaken
		}
	}
	return missing, nil
}

// withoutTrimmed leaves out what is older than the first message of a trimmed timeline. Its ids are forgotten.
func (t *movedTimeline) withoutTrimmed(ctx context.Context, entries []*staging.Entry) ([]*staging.Entry, error) {
	if !wasTrimmed(&t.found) || t.found.First > t.found.Last {
		return entries, nil
	}
	page, err := t.c.Read(ctx, t.id, client.Limit(1))
	if err != nil || len(page.Messages) == 0 {
		return entries, err
	}
	first := &page.Messages[0]
	n := 0
	for ; n < len(entries) && !entries[n].Time.Go().After(first.ServerTime); n++ {
		if entries[n].Time.Go().Equal(first.ServerTime) {
			if _, err := t.c.GetByID(ctx, t.id, entries[n].ID); !errors.Is(err, tidemark.ErrMessageNotFound) {
				break // The caller meets an error again.
			}
		}
	}
	t.count(func() { t.stage.LeftOut.Add(beforeTheStart, n) })
	return entries[n:], nil
}

// readNear reads the page in which an earlier import has probably put the entries.
func (t *movedTimeline) readNear(
	ctx context.Context, entries []*staging.Entry,
) (map[tidemark.MessageID]client.Message, error) {
	start := client.FromTime(entries[0].Time.Go())
	if t.near >= t.found.First && t.near > 0 {
		start = client.From(t.near + 1)
	}
	return readByID(ctx, t.c, t.id, start, client.Limit(len(entries)+readSlack))
}

// readByID reads one page, and returns its messages by their ids.
func readByID(
	ctx context.Context, c *client.Client, id tidemark.TimelineID, options ...client.ReadOption,
) (map[tidemark.MessageID]client.Message, error) {
	page, err := c.Read(ctx, id, options...)
	if err != nil {
		return nil, err
	}
	near := make(map[tidemark.MessageID]client.Message, len(page.Messages))
	for _, m := range page.Messages {
		near[m.ID] = m
	}
	return near, nil
}

func sameContent(held *client.Message, d *tidemark.Draft) bool {
	return staging.Content(*d) == staging.Content(tidemark.Draft{
		Sender: held.Sender, Type: held.Type, Payload: held.Payload,
		Attributes: tidemark.AttributesFromMap(held.Attributes),
	})
}

func (t *movedTimeline) importNew(ctx context.Context, entries []*staging.Entry) error {
	if len(entries) == 0 {
		return nil
	}
	messages := make([]client.Message, len(entries))
	late := 0
	for i, e := range entries {
		messages[i] = client.Message{
			Draft: clientDraft(&e.Draft), SeqID: t.last + tidemark.SeqID(i+1), ServerTime: e.Time.Go(),
		}
		if m := &messages[i]; t.last > 0 && m.ServerTime.Before(t.lastTime) {
			if m.ClientTime.IsZero() {
				m.ClientTime = m.ServerTime
			}
			m.Attributes = withSourceTime(e.Attributes, m.ServerTime.UTC().Format(time.RFC3339Nano))
			m.ServerTime = t.lastTime
			late++
		}
	}
	imported, err := t.c.Import(ctx, t.id, tidemark.Digest{}, messages)
	// The cluster takes SeqIDs before a timeline's start for those of trimmed messages, and reports them as duplicates.
	last := &messages[len(messages)-1]
	if errors.Is(err, tidemark.ErrSequenceConflict) || err == nil && imported.Timeline.First > messages[0].SeqID {
		return fmt.Errorf("%w: it was deleted, or somebody else writes to it; a deleted timeline keeps its SeqIds "+
			"and its last time, so import under another --prefix", tidemark.ErrSequenceConflict)
	}
	if err != nil {
		return fmt.Errorf("%d messages, the first from line %d of %s: %w",
			len(entries), entries[0].Line, entries[0].File, err)
	}
	t.last = last.SeqID
	t.lastTime = last.ServerTime
	t.ours = t.last
	t.remark("messages whose date is in client_time, because server times never run back", late)
	t.count(func() {
		t.summary.Messages += len(messages)
		t.summary.Duplicates += imported.Duplicates
	})
	return nil
}
