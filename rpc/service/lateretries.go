package service

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/failstop/pause"
)

const (
	// latePause is the time between two attempts while the archive is unavailable.
	latePause = time.Second
	// lateOverhead is about what a lateRetry takes beside its command.
	lateOverhead = 128
)

// lateRetries are the appends of a stream whose ids are in the archive. They are answered out of turn, one at a time,
// while the others go on. An error that may be retried would end the stream, and so hold up all of its appends each
// time that the client repeats this one. DESIGN.md has more.
//
// It belongs to the goroutine that answers.
type lateRetries struct {
	service *Service
	ctx     context.Context
	cancel  context.CancelFunc
	// The first of waiting has an attempt under way, whose outcome comes on outcomes.
	waiting  []lateRetry
	outcomes chan lateOutcome
	// dropped says that there was no room for one. The stream must then end, so that the client sends it again.
	dropped bool
}

type lateRetry struct {
	tag      uint64
	command  []byte
	proposed time.Time
}

func (r *lateRetry) size() int64 { return int64(len(r.command)) + lateOverhead }

type lateOutcome struct {
	written Written[fsm.AppendResult]
	err     error
}

func newLateRetries(ctx context.Context, s *Service) *lateRetries {
	l := &lateRetries{service: s, outcomes: make(chan lateOutcome, 1)}
	l.ctx, l.cancel = context.WithCancel(ctx)
	return l
}

// add takes an append over. There is always room for the first one, or the stream might never get past it.
func (l *lateRetries) add(r lateRetry) {
	t := l.service.thawer
	if t.waiting.Add(r.size()) > t.maxBytes && len(l.waiting) > 0 {
		t.waiting.Add(-r.size())
		l.dropped = true
		return
	}
	r.command = bytes.Clone(r.command) // it is part of a frame
	if l.waiting = append(l.waiting, r); len(l.waiting) == 1 {
		go l.attempt(r.command, 0)
	}
}

func (l *lateRetries) attempt(command []byte, after time.Duration) {
	defer l.service.faults.recovered("AppendStream", func(err error) { l.outcomes <- lateOutcome{err: err} })
	o := lateOutcome{err: context.Canceled}
	if after == 0 || pause.For(l.ctx, after) {
		ctx, cancel := context.WithTimeout(l.ctx, l.service.limits.CallTimeout)
		defer cancel()
		o.written, o.err = l.service.appender.appendAgain(ctx, command)
	}
	l.outcomes <- o
}

// settle answers the append that has an outcome, or has it wait behind the others. An error ends the stream.
func (l *lateRetries) settle(o *lateOutcome, client AppendClient) error {
	r, after := l.waiting[0], time.Duration(0)
	switch refused := errors.Is(o.err, tidemark.ErrArchiveUnavailable) || errors.Is(o.err, tidemark.ErrOverloaded); {
	case o.err == nil || IsFinal(o.err):
		if err := client.Reply(r.tag, &o.written, o.err); err != nil {
			return unheard(err)
		}
		l.service.thawer.waiting.Add(-r.size())
	case refused && time.Since(r.proposed) < l.service.limits.CallTimeout:
		l.waiting, after = append(l.waiting, r), latePause
	default:
		return o.err
	}
	l.waiting[0] = lateRetry{}
	if l.waiting = l.waiting[1:]; len(l.waiting) > 0 {
		go l.attempt(l.waiting[0].command, after)
	} else if l.dropped {
		return errThawsWait
	}
	return nil
}

// close returns the error with which the stream ends. With a late retry left, it cannot say that all unanswered appends
// were refused: later ones may have been applied.
func (l *lateRetries) close(end error) error {
	l.cancel()
	for i := range l.waiting {
		l.service.thawer.waiting.Add(-l.waiting[i].size())
	}
	if end == nil || len(l.waiting) == 0 && !l.dropped {
		return end
	}
	return fmt.Errorf("%w: %w", tidemark.ErrOutcomeUnknown, end)
}
