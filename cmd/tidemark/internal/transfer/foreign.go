package transfer

import (
	"cmp"
	"context"
	"fmt"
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
		p.kept.warn(string(id) + " gets no participant, recipient, setting or mark from the files, because they " +
			"may be of another conversation; the commands participants, recipients and update change it")
	}
	return p.foreign[id]
}

// startsBefore reports that a timeline begins with a message that the files lack. least is the lowest SeqID that it
// has of them, or 0.
func startsBefore(head *client.Timeline, least tidemark.SeqID) bool {
	return head.Last >= max(head.First, 1) && (least == 0 || least > head.First)
}

// beganLive reports that a conversation has messages, and that neither a source nor its start shows an import.
func (p *past) beganLive(ctx context.Context, head *client.Timeline) (bool, error) {
	if head.Last == 0 || sourceOf(head) != "" || !head.ID.HasDialogs() || p.overrule {
		return false, nil
	}
	page, err := p.c.Read(ctx, head.ID, client.Limit(maxProbes))
	if err != nil {
		return false, fmt.Errorf("read the first messages of %s: %w", head.ID, err)
	}
	p.progress()
	for i := range page.Messages {
		if m := &page.Messages[i]; m.Revises == nil && !isRedacted(m) { // The others do not tell.
			return !isImported(m), nil
		}
	}
	return true, nil
}

// shieldLive makes a timeline foreign if it began live, with a message that the files lack.
func (p *past) shieldLive(ctx context.Context, id tidemark.TimelineID, least tidemark.SeqID) error {
	if err := p.lookAt(ctx, id); err != nil {
		return err
	}
	if was := p.of(id); was.last < max(was.first, 1) || least > 0 && least <= was.first {
		return nil
	}
	head, err := p.c.Timeline(ctx, id)
	if err != nil && !isAbsent(err) {
		return fmt.Errorf("look at the start of %s: %w", id, err)
	}
	live, err := p.beganLive(ctx, &head)
	if live {
		p.setForeign(id, true)
	}
	return err
}

// overlap is what a timeline has of the messages that an Import has read.
type overlap struct {
	// found and appended are the least SeqIDs, or 0. appended belongs to Import.collect while appends are unanswered.
	found, appended tidemark.SeqID
	unanswered      sync.WaitGroup
	// met says that the files have had a message, and sent that one was appended. judged says that past has the verdict.
	met, sent, judged bool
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
	o.met, o.sent, o.judged = true, o.sent || sent, false
	return o
}

// judge decides whether a timeline is foreign. A trimmed one is so until a message of the files is found in it or
// appended to it. Files without any message are an explicit request, and a salvage is of the same cluster.
func (f *feeder) judge(ctx context.Context, id tidemark.TimelineID) error {
	if len(f.overlaps) == 0 || f.past.salvaging || f.overlapOf(id).judged {
		return nil
	}
	o := f.overlapOf(id)
	o.unanswered.Wait()
	o.judged = true
	unshared := o.met && o.found == 0 && !o.sent && f.past.of(id).first > 1
	if f.past.setForeign(id, unshared); unshared {
		return nil
	}
	return f.past.shieldLive(ctx, id, leastOf(o.found, o.appended))
}
