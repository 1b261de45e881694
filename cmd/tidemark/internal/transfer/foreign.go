package transfer

import (
	"context"
	"fmt"
	"strings"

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
		p.kept.warn(string(id) + " keeps its participants and settings, because the files may be of another " +
			"conversation; the commands participants, recipients and update change them")
	}
	return p.foreign[id]
}

// startsBefore reports that a timeline begins with a message that the files lack. least is the lowest SeqID that it
// has of them, or 0.
func startsBefore(head *client.Timeline, least tidemark.SeqID) bool {
	return head.Last >= max(head.First, 1) && (least == 0 || least > head.First)
}

// beganLive reports that a conversation has messages, and that neither its attributes nor its start show an import.
func (p *past) beganLive(ctx context.Context, head *client.Timeline) (bool, error) {
	for key := range head.Attributes {
		if strings.HasPrefix(key, importPrefix) {
			return false, nil
		}
	}
	if head.Last == 0 || !head.ID.HasDialogs() || p.overrule {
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

// opening is where a timeline that existed before has the first message of a feeder's file.
type opening struct {
	// least is 0 until such a message is found, or answer was received.
	least tidemark.SeqID
	// answer is nil unless that message was sent. It gets the SeqID, or is closed after a refusal.
	answer chan tidemark.SeqID
	judged bool
}

// meet notes a message of the file, and returns nil or the channel for its answer. A salvage is of the same cluster.
func (f *feeder) meet(id tidemark.TimelineID, appends bool) chan<- tidemark.SeqID {
	if o := f.openings[id]; o.least > 0 || o.answer != nil || f.past.of(id).last == 0 || f.past.salvaging {
		return nil
	}
	o := opening{least: f.stretch.least}
	if o.least == 0 && appends {
		o.answer = make(chan tidemark.SeqID, 1)
	}
	f.openings[id] = o
	return o.answer
}

// judge decides whether a timeline is foreign, if the file has had messages for it. A trimmed one is foreign until a
// message of the file is found in it or appended to it.
func (f *feeder) judge(ctx context.Context, id tidemark.TimelineID) error {
	o, met := f.openings[id]
	if !met || o.judged {
		return nil
	}
	if o.answer != nil {
		o.least = <-o.answer
	}
	o.judged = true
	f.openings[id] = o
	first := f.past.of(id).first
	foreign := o.least == 0 && o.answer == nil && first > 1
	if !foreign && (o.least == 0 || o.least > first) {
		head, err := f.past.c.Timeline(ctx, id)
		if err != nil && !isAbsent(err) {
			return fmt.Errorf("look at the start of %s: %w", id, err)
		}
		if foreign, err = f.past.beganLive(ctx, &head); err != nil {
			return err
		}
	}
	f.past.setForeign(id, foreign)
	return nil
}
