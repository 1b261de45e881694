package transfer

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange/staging"
)

// revisionPrefix begins the id of each revision entry that an import makes. Any other one is a decision of the cluster.
const revisionPrefix = "tidemark.import.revision-"

func isImportedRevision(entry *client.Message) bool {
	return strings.HasPrefix(string(entry.ID), revisionPrefix)
}

// revisedHere reports whether a message was redacted, or last edited in the cluster.
func (t *movedTimeline) revisedHere(ctx context.Context, held *client.Message) (bool, error) {
	if r := held.Revision; r == nil || r.Redacted || r.SeqID == 0 {
		return r != nil, nil
	}
	entry, err := t.c.Get(ctx, t.id, held.Revision.SeqID)
	return !isImportedRevision(&entry), err
}

// compare accounts for an entry whose id the timeline has. An edit or a redaction in the cluster wins.
func (t *movedTimeline) compare(ctx context.Context, e *staging.Entry, held *client.Message) error {
	sent := e.Time.Go()
	// A revision may have removed the attribute with the time.
	sameTime := sourceTime(held).Equal(sent) || held.Revision != nil && held.ClientTime.Equal(sent)
	if t.keepsTimes && !e.Undated && !sameTime {
		t.rejectForeign(e, fmt.Errorf("%s has message %q already, with the time %s, which stays without --anew",
			t.id, e.ID, sourceTime(held).UTC().Format(time.RFC3339Nano)))
		return nil
	}
	t.ours = max(t.ours, held.SeqID)
	t.near = held.SeqID
	if !e.Undated && held.ServerTime.After(sent) && (t.firstLate == 0 || held.SeqID < t.firstLate) {
		t.firstLate = held.SeqID
	}
	wanted, sameTags, err := t.wanted(ctx, e, held)
	if err != nil {
		return err
	}
	says := e.Unedited(held.Type, held.Payload, held.Attributes)
	if says && sameTags && held.Sender == e.Sender {
		t.accept(e, spotOf(held), true)
		return nil
	}
	revised, err := t.revisedHere(ctx, held)
	if err != nil {
		return err
	}
	sameWords := e.HasWordsOf(held.Payload, held.Attributes)
	switch {
	case revised:
	// A message that was imported without a sender is the same one if its words are.
	case held.Sender != e.Sender && (held.Sender != "" || !sameWords):
		t.otherNames = true
		t.spots.disown(e.ID)
		t.reject(e, fmt.Errorf("%s has message %q already, from %q and not from %q; name the users as the first "+
			"import did, or give --anew", t.id, e.ID, held.Sender, e.Sender))
		return nil
	case says && sameTags:
	case t.Update && !e.Tagging.IsReaction():
		if err := t.revise(ctx, held, &wanted); err != nil {
			return err
		}
	case says:
		t.remark("messages that keep their former tags, or none; --keep-times --update changes those", 1)
	case sameWords:
		t.remark("messages with other cards or files than before, which --update applies", 1)
	default:
		if !t.keepsTimes && e.Words == "" {
			t.spots.disown(e.ID)
		}
		t.reject(e, fmt.Errorf("%s has message %q already, as number %d, with other content; "+
			"--update applies the edit", t.id, e.ID, held.SeqID))
		return nil
	}
	t.accept(e, spotOf(held), true)
	return nil
}

// revise gives a message the content of a draft, or redacts it if that is nil. It imports the revision entry, because
// one of today would reach the hooks, and no later message of the history could keep its time.
func (t *movedTimeline) revise(ctx context.Context, held *client.Message, to *tidemark.Draft) error {
	revises := &tidemark.Revises{SeqID: held.SeqID, Number: 1, Redacted: to == nil}
	if held.Revision != nil {
		revises.Number += held.Revision.Number
	}
	entry := client.Message{SeqID: t.last + 1, ServerTime: t.lastTime, Revises: revises, ExpiresAt: held.ExpiresAt}
	entry.ID = tidemark.MessageID(fmt.Sprintf("%s%d", revisionPrefix, entry.SeqID))
	what := "messages that were redacted, because the source has deleted them"
	if to != nil {
		what = "messages that were edited, because the source has changed them"
		if sameContent(held, to) {
			what = "messages that were edited to give them their tags"
		}
		entry.Type = to.Type
		entry.Payload = to.Payload
		entry.Attributes = withSourceTime(to.Attributes, held.Attributes[staging.SourceTime])
		result := tidemark.Draft{
			Sender: held.Sender, Type: to.Type, Attributes: tidemark.AttributesFromMap(entry.Attributes),
			Payload: to.Payload, ClientTime: tidemark.NoTime,
		}
		if !held.ClientTime.IsZero() {
			result.ClientTime = tidemark.Time(held.ClientTime.UnixNano())
		}
		revises.Content = result.Hash(tidemark.HashPayload(to.Payload))
	}
	if _, err := t.c.Import(ctx, t.id, tidemark.Digest{}, []client.Message{entry}); err != nil {
		return fmt.Errorf("revise message %q: %w", held.ID, err)
	}
	t.last = entry.SeqID
	t.remark(what, 1)
	t.Progress(0)
	return nil
}

// withSourceTime returns the attributes with staging.SourceTime, unless that is empty or has no room.
func withSourceTime(attributes tidemark.Attributes, sent string) map[string]string {
	all := map[string]string{}
	maps.Copy(all, attributes.Map())
	if sent != "" && attributes.Size()+len(staging.SourceTime)+len(sent) <= tidemark.MaxAttributesBytes {
		all[staging.SourceTime] = sent
	}
	return all
}

// applyDeletions takes the source's records of deletions.
func (t *movedTimeline) applyDeletions(ctx context.Context, batch []*staging.Entry) error {
	for _, e := range batch {
		if t.was.settled[e.ID] {
			continue
		}
		if err := t.redact(ctx, e.ID); err != nil {
			return err
		}
	}
	return nil
}

// prune redacts the imported messages that the stage lacks, or names them.
func (t *movedTimeline) prune(ctx context.Context) error {
	for _, id := range t.was.gone {
		if t.Prune && t.was.shared {
			if err := t.redact(ctx, id); err != nil {
				return err
			}
			continue
		}
		advice := "--prune redacts it"
		if !t.was.shared {
			advice = "it stays, because they have no message in common with the timeline"
		}
		t.past.warnf("the files lack message %q of %s; %s", id, t.id, advice)
		t.remark("messages that the files lack, which stay", 1)
	}
	return nil
}

// redact deals with a message that the source has deleted.
func (t *movedTimeline) redact(ctx context.Context, id tidemark.MessageID) error {
	held, err := t.c.GetByID(ctx, t.id, id)
	t.Progress(0)
	switch {
	case errors.Is(err, tidemark.ErrMessageNotFound), errors.Is(err, tidemark.ErrTimelineNotFound):
		return nil
	case err != nil || isRedacted(&held):
		return err
	case !t.Update:
		t.past.warnf("the source has deleted message %q of %s; --update redacts it", id, t.id)
	case t.taken() || !t.was.shared && (t.seemsForeign() || !isImported(&held)):
		t.past.warnf("the source has deleted message %q of %s; the one here may be another, and stays", id, t.id)
	default:
		return t.revise(ctx, &held, nil)
	}
	t.past.leaveOut("deletions of messages")
	return nil
}
