package delivery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
	"tidemark/messenger/hooks/hook"
)

const (
	// resendInterval is how often the active server counts the refused events, and looks for those to send again.
	resendInterval = time.Second
	// resendAttempts is how often a refused event may fail before it stays refused, and the next one has its turn.
	resendAttempts = 5
)

// keepRefused appends events to the refused ones.
func (t *Term) keepRefused(ctx context.Context, events []hook.Event, answer string) (err error) {
	id := hook.RefusedOf(t.Options.Name)
	drafts := make([]client.Draft, len(events))
	for i := range events {
		if drafts[i], err = t.draftOf(&events[i], id); err != nil {
			return err
		}
		drafts[i].Attributes = map[string]string{"answer": answer}
	}
	if err := t.keep(ctx, drafts); err != nil {
		return fmt.Errorf("cannot keep a refused event: %w", err)
	}
	t.Metrics.Refused.Add(float64(len(events)))
	if answer == skippedAnswer {
		t.Logger.Warn("an operator has given up an event", "event", events[0].ID, "kept_in", id)
	} else {
		t.noteError("refused",
			fmt.Errorf("the endpoint answered %s to the event %s, which is kept in %s", answer, events[0].ID, id))
	}
	return nil
}

// Resend is a round of StreamResend. It sends the oldest refused event if the operator has asked for that, and trims
// it. If the endpoint refuses it again, it is kept anew, after those that were asked for.
func (s *Stream) Resend(ctx context.Context) error {
	id := hook.RefusedOf(s.Options.Name)
	page, err := s.Cluster.Read(ctx, id, client.From(1), client.Limit(1))
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		page, err = &client.Page{}, nil
	}
	if err != nil {
		return err
	}
	s.changeState(func(state *hook.State) { state.Refused = int(page.Timeline.Count) })
	if len(page.Messages) == 0 || uint64(page.Messages[0].SeqID) > s.resendThrough.Load() {
		s.Succeeded()
		pause.For(ctx, resendInterval)
		return nil
	}
	kept := &page.Messages[0]
	e, err := eventIn(id, kept)
	if err != nil {
		return err
	}
	e.RefusedAs = kept.SeqID
	events := []hook.Event{e}
	if _, err = s.sendKept(ctx, &s.size, events); eventsMayCause(err) && s.size.failures >= resendAttempts {
		s.size.failures = 0
		err = s.keepRefused(ctx, events, cmp.Or(answerText(err), "nothing"))
	}
	if err != nil {
		return err
	}
	s.Succeeded()
	_, err = s.Cluster.Trim(ctx, id, kept.SeqID+1)
	return err
}

func answerText(err error) string {
	if answer, ok := errors.AsType[*answerError](err); ok {
		return answer.text()
	}
	return ""
}
