package hooks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
)

const (
	// resendInterval is how often the active server counts the refused events, and looks for those to send again.
	resendInterval = time.Second
	// resendAttempts is how often a refused event may fail before it stays refused, and the next one has its turn.
	resendAttempts = 5
)

// keepRefused appends events to the refused ones.
func (t *term) keepRefused(ctx context.Context, events []Event, answer string) (err error) {
	id := refusedOf(t.options.Name)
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
	t.metrics.refused.Add(float64(len(events)))
	if answer == skippedAnswer {
		t.logger.Warn("an operator has given up an event", "event", events[0].ID, "kept_in", id)
	} else {
		t.noteError("refused",
			fmt.Errorf("the endpoint answered %s to the event %s, which is kept in %s", answer, events[0].ID, id))
	}
	return nil
}

// Resend asks the hook's server to send the events again that are refused now, and returns their number. The request
// is durable: a server that starts later follows it.
func Resend(ctx context.Context, c *client.Client, name string) (int, error) {
	if _, err := List(ctx, c, name); err != nil {
		return 0, err
	}
	refused, err := headOf(ctx, c, refusedOf(name))
	if err != nil || refused.Count == 0 {
		return 0, err
	}
	_, err = c.UpdateTimeline(ctx, timelineOf(name), map[string]string{resendAttribute: refused.Last.String()})
	return int(refused.Count), err
}

// resend is a round of streamResend. It sends the oldest refused event if the operator has asked for that, and trims
// it. If the endpoint refuses it again, it is kept anew, after those that were asked for.
func (s *stream) resend(ctx context.Context) error {
	id := refusedOf(s.options.Name)
	page, err := s.cluster.Read(ctx, id, client.From(1), client.Limit(1))
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		page, err = &client.Page{}, nil
	}
	if err != nil {
		return err
	}
	s.changeState(func(state *State) { state.Refused = int(page.Timeline.Count) })
	if len(page.Messages) == 0 || uint64(page.Messages[0].SeqID) > s.resendThrough.Load() {
		s.succeeded()
		pause.For(ctx, resendInterval)
		return nil
	}
	kept := &page.Messages[0]
	e, err := eventIn(id, kept)
	if err != nil {
		return err
	}
	e.refusedAs = kept.SeqID
	events := []Event{e}
	if _, err = s.sendKept(ctx, &s.size, events); eventsMayCause(err) && s.size.failures >= resendAttempts {
		s.size.failures = 0
		err = s.keepRefused(ctx, events, cmp.Or(answerText(err), "nothing"))
	}
	if err != nil {
		return err
	}
	s.succeeded()
	_, err = s.cluster.Trim(ctx, id, kept.SeqID+1)
	return err
}

func answerText(err error) string {
	if answer, ok := errors.AsType[*answerError](err); ok {
		return answer.text()
	}
	return ""
}
