package transfer

import (
	"cmp"
	"context"
	"errors"
	"io"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

// parsed is a line of a file: a message, a record of participants, or an error.
type parsed struct {
	line  int
	draft tidemark.Draft
	// seq is that of the line. Without one tagging is empty, and the tags stay as they are.
	seq     tidemark.SeqID
	tagging exchange.Tagging
	// written is the server time of the message, if the line has one.
	written      time.Time
	participants *exchange.Record
	err          error
}

// feeder sends the lines of an Import.
type feeder struct {
	*Import
	past         *past
	participants *roster
	flight       chan<- sent
	slots        chan<- struct{}

	// timelines has those that existed before the import, or were deleted.
	timelines map[tidemark.TimelineID]*repeats
	last      *client.Pending
	stretch   stretch
	// lifetimes has those that were looked up in the cluster.
	lifetimes map[tidemark.TimelineID]time.Duration
	// summary has the lines that were not sent.
	summary Summary
	// dialogs belongs to read until run has returned.
	dialogs exchange.DialogQueue
}

// run sends one line after the other until feeding ends. The appends themselves continue until ctx ends. It reads
// ahead, so that one call looks up the timelines and senders of many lines.
func (f *feeder) run(ctx, feeding context.Context, lines *exchange.Reader) error {
	reading, stop := context.WithCancel(feeding)
	ahead := make(chan parsed, maxLookups)
	go f.read(reading, lines, ahead)
	defer func() {
		stop()
		for range ahead { // The caller goes on to use lines.
		}
	}()
	for first := range ahead {
		batch := []parsed{first}
		for range len(ahead) {
			batch = append(batch, <-ahead)
		}
		if err := f.lookAhead(feeding, batch); err != nil {
			return err
		}
		for i := range batch {
			if err := f.send(ctx, feeding, &batch[i]); errors.Is(err, io.EOF) && batch[i].err != nil {
				return f.turnTo(feeding, "")
			} else if err != nil {
				return err
			}
		}
	}
	return feeding.Err()
}

var errDated = errors.New("has a time, and the first message has none; " +
	"give --keep-times to keep the times, or --keep-times=false to append all messages")

// read closes ahead after the line that ends the import, or when ctx ends.
func (f *feeder) read(ctx context.Context, lines *exchange.Reader, ahead chan<- parsed) {
	defer close(ahead)
	put := func(p parsed) error {
		select {
		case ahead <- p:
		case <-ctx.Done():
		}
		return ctx.Err()
	}
	var numbering exchange.Numbering
	defer numbering.Close()
	lines.Participants = func(r *exchange.Record, line int) error {
		if _, err := r.Change(); err != nil {
			return &exchange.LineError{Line: line, Err: err}
		}
		if !r.OfState() {
			return put(parsed{line: line, participants: new(*r)})
		}
		dialog, err := numbering.Anchored(r, line)
		if err != nil {
			return err
		}
		return f.dialogs.Add(dialog)
	}
	for {
		draft, line, err := lines.Next()
		if err == nil && f.OnlyUndated && (draft.ClientTime != tidemark.NoTime || !lines.ServerTime().IsZero()) {
			err = &exchange.LineError{Line: line, Err: errDated}
		}
		p := parsed{line: line, draft: draft, seq: lines.SeqID(), written: lines.ServerTime(), err: err}
		if err == nil && p.seq != 0 {
			p.tagging, p.err = numbering.Take(&draft, p.seq)
		}
		_, invalid := errors.AsType[*exchange.LineError](err)
		if put(p) != nil || p.err != nil && !(invalid && f.SkipInvalid) {
			return
		}
	}
}

func (f *feeder) lookAhead(ctx context.Context, batch []parsed) error {
	var timelines []tidemark.TimelineID
	var senders []string
	for i := range batch {
		timelines = append(timelines, batch[i].draft.Timeline)
		senders = append(senders, batch[i].draft.Sender)
	}
	if err := f.past.lookAt(ctx, timelines...); err != nil {
		return err
	}
	return f.past.lookAtUsers(ctx, senders)
}

// send returns the error of a line that ends the import, which is io.EOF after the last one.
func (f *feeder) send(ctx, feeding context.Context, p *parsed) error {
	if p.participants != nil {
		if f.last != nil {
			_, _ = f.last.Wait(ctx) // A join must follow the messages before it. collect reports their errors.
		}
		if err := f.turnTo(feeding, tidemark.TimelineID(p.participants.Timeline)); err != nil {
			return err
		}
		// The line of a lifetime precedes the messages that could be compared.
		if p.participants.Lifetime() == 0 || f.overlaps[f.stretch.id] != nil {
			if err := f.judge(feeding, f.stretch.id); err != nil || f.past.shields(f.stretch.id) {
				return err
			}
		}
		f.stretch.lifetime = cmp.Or(p.participants.Lifetime(), f.stretch.lifetime)
		return f.participants.add(ctx, p.participants, p.line)
	}
	if err := f.participants.send(ctx); err != nil {
		return err
	}
	if invalid, ok := errors.AsType[*exchange.LineError](p.err); ok && f.SkipInvalid {
		f.skip(invalid)
		return nil
	}
	if p.err != nil {
		return p.err
	}
	if err := f.turnTo(feeding, p.draft.Timeline); err != nil {
		return err
	}
	appends, err := f.screen(feeding, p)
	if appends {
		appends, err = f.renumber(feeding, p)
	}
	if err != nil || !appends {
		f.meet(false)
		f.past.progress()
		return err
	}
	draft := appendable(&p.draft)
	select {
	case f.slots <- struct{}{}:
	case <-feeding.Done():
	}
	if feeding.Err() != nil {
		return feeding.Err()
	}
	if f.last, err = f.past.c.AppendAsync(ctx, draft); err != nil {
		return &exchange.LineError{Line: p.line, Err: err}
	}
	o := f.meet(true)
	o.unanswered.Add(1)
	f.flight <- sent{p.line, f.last, o, p.tagging.IsReaction(), draft.Timer.At != 0} // It has room for every slot.
	f.stretch.unsettled = append(f.stretch.unsettled, unsettled{p.draft.ID, f.last})
	f.stretch.settle(ctx, max(len(f.stretch.unsettled)-cap(f.slots), 0)) // Those have freed their slots.
	return nil
}

func (f *feeder) skip(err *exchange.LineError) {
	f.reject(err)
	f.summary.Rejected++
}

// screen reports whether to append a message, and accounts for the others.
func (f *feeder) screen(ctx context.Context, p *parsed) (appends bool, err error) {
	id := p.draft.Timeline
	if expired, err := f.leavesOutExpired(ctx, p); expired || err != nil {
		return false, err
	}
	if revised, err := f.leavesOutRevised(ctx, &p.draft); revised || err != nil {
		return false, err
	}
	if was := f.past.of(id); was.last == 0 && !was.deleted {
		return !f.past.leavesOutErased(id, p.draft.Sender), nil
	}
	if f.timelines[id] == nil {
		f.timelines[id] = &repeats{past: f.past, id: id}
	}
	fate, seq, err := f.timelines[id].fateOf(ctx, &p.draft, p.written)
	switch {
	case errors.Is(err, errDeleted):
		f.participants.refuse(id)
	case refused(err) && f.SkipInvalid:
		f.stretch.disown(p.draft.ID)
		f.skip(&exchange.LineError{Line: p.line, Err: err})
	case err != nil:
		return false, &exchange.LineError{Line: p.line, Err: err}
	case fate == isDuplicate:
		f.countDuplicate(p.draft.ID, spot{seq: seq})
	}
	return fate == toAppend && err == nil, nil
}
