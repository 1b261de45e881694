package transfer

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"tidemark"
	"tidemark/client"
)

// An id of the files may be that of another conversation in the cluster. Their participants and recipients must not
// get to read that one.

func (p *past) setForeign(id tidemark.TimelineID, foreign bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if delete(p.foreign, id); foreign {
		p.foreign[id] = true
	}
}

// shields reports whether a timeline must take no participant, setting or state from the files, and then warns of that.
func (p *past) shields(id tidemark.TimelineID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.foreign[id] {
		p.kept.warn(string(id) + " gets no participant, recipient, setting or dialog from the files, because they " +
			"may be of another conversation; the commands participants, recipients and update change it")
	}
	return p.foreign[id]
}

// liveStart returns the SeqID of a conversation's first message that is not redacted, if that looks live and the
// timeline names no source. Otherwise it returns 0.
func (p *past) liveStart(ctx context.Context, head *client.Timeline) (tidemark.SeqID, error) {
	if head.Last < max(head.First, 1) || sourceOf(head) != "" || !head.ID.HasDialogs() || p.overrule {
		return 0, nil
	}
	page, err := p.c.Read(ctx, head.ID, client.Limit(maxProbes))
	if err != nil {
		return 0, fmt.Errorf("read the first messages of %s: %w", head.ID, err)
	}
	p.progress()
	i := slices.IndexFunc(page.Messages, func(m client.Message) bool { return m.Revises == nil && !isRedacted(&m) })
	switch {
	case i < 0:
		return max(head.First, 1), nil
	case isImported(&page.Messages[i]):
		return 0, nil
	}
	return page.Messages[i].SeqID, nil
}

// lacks reports that the files begin after start, which may be 0. least is the lowest SeqID that the timeline has of
// them, or 0.
func lacks(start, least tidemark.SeqID) bool { return start > 0 && (least == 0 || least > start) }

func gotMembers(head *client.Timeline) bool { return head.Attributes[versionAttribute] != "" }

// shieldLive makes a timeline foreign if it began live, with a message that the files lack. If they have no message
// for it, it may instead have been empty when an earlier import gave it members.
func (p *past) shieldLive(ctx context.Context, id tidemark.TimelineID, hasMessages bool, least tidemark.SeqID) error {
	if !id.HasDialogs() {
		return nil
	}
	if err := p.lookAt(ctx, id); err != nil || p.of(id).last == 0 || !lacks(p.of(id).first, least) {
		return err
	}
	head, err := p.c.Timeline(ctx, id)
	if err != nil && !isAbsent(err) {
		return fmt.Errorf("look at the start of %s: %w", id, err)
	}
	if !hasMessages && gotMembers(&head) {
		return nil
	}
	start, err := p.liveStart(ctx, &head)
	if lacks(start, least) {
		p.setForeign(id, true)
	}
	return err
}

// overlap is what a timeline has of the messages that an Import has read.
type overlap struct {
	// found and appended are the least SeqIDs, or 0. appended belongs to Import.collect while appends are unanswered.
	found, appended tidemark.SeqID
	unanswered      sync.WaitGroup
	// met says that the files have had a message, and sent that one was appended.
	met, sent bool
	// judgedBy is nil, or the past that has the verdict on all of this. Each file has its own.
	judgedBy *past
}

func leastOf(a, b tidemark.SeqID) tidemark.SeqID { return min(cmp.Or(a, b), cmp.Or(b, a)) }

func (f *feeder) overlapOf(id tidemark.TimelineID) *overlap {
	if f.overlaps[id] == nil {
		f.overlaps[id] = &overlap{}
	}
	return f.overlaps[id]
}

// meet notes a message of the stretch.
func (f *feeder) meet(sent bool) *overlap {
	o := f.overlapOf(f.stretch.id)
	o.found = leastOf(o.found, f.stretch.least)
	o.met, o.sent, o.judgedBy = true, o.sent || sent, nil
	return o
}

// judge decides whether a timeline is foreign. A trimmed one is so until a message of the files is found in it or
// appended to it. Files without any message are an explicit request, and a salvage is of the same cluster.
func (f *feeder) judge(ctx context.Context, id tidemark.TimelineID) error {
	if len(f.overlaps) == 0 || f.past.salvaging || f.overlapOf(id).judgedBy == f.past {
		return nil
	}
	if err := f.past.lookAt(ctx, id); err != nil {
		return err
	}
	o := f.overlapOf(id)
	o.unanswered.Wait()
	o.judgedBy = f.past
	unshared := o.met && o.found == 0 && !o.sent && f.past.of(id).first > 1
	if f.past.setForeign(id, unshared); unshared {
		return nil
	}
	return f.past.shieldLive(ctx, id, o.met, leastOf(o.found, o.appended))
}
