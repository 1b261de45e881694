package transfer

import (
	"cmp"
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
	for old < len(batch) && t.isOld(batch[old]) {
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
	if err != nil {
		return err
	}
	reactions, err := t.lackingReactions(ctx)
	if err != nil {
		return err
	}
	return t.importNew(ctx, reactions)
}

// isOld reports that an entry is not later than the last message that the timeline had before the import.
func (t *movedTimeline) isOld(e *staging.Entry) bool {
	return t.found.Last > 0 && !t.emptied && !e.Time.Go().After(t.found.LastTime)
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
	for id, held := range near {
		t.spots.remember(id, spotOf(&held))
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
		case e.Tagging.IsReaction() && sent.Before(t.lastTime):
			t.past.leaveOut("reactions that are older than the last message of their timeline")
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
	if !wasTrimmed(&t.found) {
		return entries, nil
	}
	if t.found.First > t.found.Last {
		// Only its source tells a timeline that retention has emptied from another one with the id of a deleted one.
		n := 0
		for sourceOf(&t.found) != "" && n < len(entries) && !entries[n].Time.Go().After(t.found.LastTime) {
			n++
		}
		t.count(func() { t.stage.LeftOut.Add(beforeTheStart, n) })
		return entries[n:], nil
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
	n := len(entries)
	for _, e := range entries {
		n += len(e.Reactions)
	}
	return readByID(ctx, t.c, t.id, start, client.Limit(min(n, historyMessages)+readSlack))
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

// importNew puts the entries at the end of the timeline, each with its reactions after it.
func (t *movedTimeline) importNew(ctx context.Context, entries []*staging.Entry) error {
	entries, err := t.withRoots(ctx, entries)
	if err != nil {
		return err
	}
	var all []*staging.Entry
	for _, e := range entries {
		all = append(append(all, e), t.reactionsOf(e)...)
	}
	for some := range slices.Chunk(all, historyMessages) {
		if err := t.importAccepted(ctx, some); err != nil {
			return err
		}
	}
	return nil
}

// importAccepted leaves out the reactions that the cluster refuses. It finds them by halving a refused call.
func (t *movedTimeline) importAccepted(ctx context.Context, entries []*staging.Entry) error {
	call, err := t.number(ctx, entries)
	if err == nil && len(call.messages) > 0 {
		err = t.importCall(ctx, &call)
	}
	t.Progress(0)
	isReaction := func(e *staging.Entry) bool { return e.Tagging.IsReaction() }
	switch {
	case err == nil:
		for _, what := range call.leftOut {
			t.past.leaveOut(what)
		}
		return nil
	case !errors.Is(err, tidemark.ErrInvalid) || !slices.ContainsFunc(entries, isReaction):
		return err
	case len(entries) == 1:
		t.past.leaveOut(refusedReactions)
		return nil
	}
	if err := t.importAccepted(ctx, entries[:len(entries)/2]); err != nil {
		return err
	}
	return t.importAccepted(ctx, entries[len(entries)/2:])
}

// numbered is the content of one call. late and leftOut are counted if the call succeeds.
type numbered struct {
	entries  []*staging.Entry
	messages []client.Message
	late     int
	leftOut  []string
}

// number gives the entries their SeqIDs, server times and tags.
func (t *movedTimeline) number(ctx context.Context, entries []*staging.Entry) (call numbered, err error) {
	planned := make(map[tidemark.MessageID]tidemark.SeqID, len(entries))
	for _, e := range entries {
		to := planned[e.Tagging.To]
		if to == 0 && e.Tagging.Reply {
			to = planned[staging.PlaceholderID(e.Tagging.To)]
		} else if e.Tagging.Reply {
			to = cmp.Or(t.spots.placeholderOf(e.Tagging.To), to)
		}
		if to == 0 {
			if to, err = t.spots.target(ctx, &e.Tagging); err != nil {
				return call, err
			}
		}
		draft, sends := draftOf(e, to, func(what string) { call.leftOut = append(call.leftOut, what) })
		if !sends {
			continue
		}
		planned[e.ID] = t.last + tidemark.SeqID(len(call.messages)+1)
		m := client.Message{Draft: clientDraft(&draft), SeqID: planned[e.ID], ServerTime: e.Time.Go()}
		m.ExpiresAt = expiryOf(draft.Timer.At)
		if t.last > 0 && m.ServerTime.Before(t.lastTime) {
			if m.ClientTime.IsZero() {
				m.ClientTime = m.ServerTime
			}
			m.Attributes = withSourceTime(draft.Attributes, m.ServerTime.UTC().Format(time.RFC3339Nano))
			m.ServerTime = t.lastTime
			if e.Kind == staging.Message {
				call.late++
			}
		}
		call.entries = append(call.entries, e)
		call.messages = append(call.messages, m)
	}
	return call, nil
}

func (t *movedTimeline) importCall(ctx context.Context, call *numbered) error {
	entries, messages := call.entries, call.messages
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
	t.remark("messages whose date is in client_time, because server times never run back", call.late)
	for i, e := range entries {
		t.extended = t.extended || e.Kind == staging.Message
		t.accept(e, spot{seq: messages[i].SeqID}, i < imported.Duplicates)
	}
	return nil
}
