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
	for t.found.Last > 0 && old < len(batch) && !batch[old].Time.Go().After(t.found.LastTime) {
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
			t.compare(e, &held)
		case !errors.Is(err, tidemark.ErrMessageNotFound):
			return nil, err
		case t.past.erased(e.Sender):
			missing = append(missing, e) // The caller leaves it out.
		case sent.Before(t.lastTime) || emptied && sent.Equal(t.lastTime):
			t.reject(e, fmt.Errorf("message %q of %s cannot go before the last one of %s, which is of %s",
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
	if t.found.First <= 1 || t.found.First > t.found.Last {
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
	if t.ours >= t.found.First && t.ours > 0 {
		start = client.From(t.ours + 1)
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

// compare accounts for an entry whose id the timeline has. An edit or a redaction in the cluster wins.
func (t *movedTimeline) compare(e *staging.Entry, held *client.Message) {
	switch {
	case !e.Undated && !held.ServerTime.Equal(e.Time.Go()):
		t.reject(e, fmt.Errorf("%s has message %q already, with the time %s, which stays",
			t.id, e.ID, held.ServerTime.UTC().Format(time.RFC3339Nano)))
	case held.Revision == nil && !sameContent(held, &e.Draft):
		t.ours = max(t.ours, held.SeqID)
		t.reject(e, fmt.Errorf("%s has message %q already, as number %d, with other content; "+
			"tidemark revise changes it", t.id, e.ID, held.SeqID))
	default:
		t.accept(held.SeqID, true)
	}
}

func (t *movedTimeline) importNew(ctx context.Context, entries []*staging.Entry) error {
	if len(entries) == 0 {
		return nil
	}
	messages := make([]client.Message, len(entries))
	for i, e := range entries {
		messages[i] = client.Message{
			Draft: clientDraft(&e.Draft), SeqID: t.last + tidemark.SeqID(i+1), ServerTime: e.Time.Go(),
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
	t.count(func() {
		t.summary.Messages += len(messages)
		t.summary.Duplicates += imported.Duplicates
	})
	return nil
}
