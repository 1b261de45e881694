package hooks

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/failstop/pause"
)

// resendInterval is how often the active server counts the refused events, and looks for those to send again.
const resendInterval = time.Second

// keepRefused appends an event to the refused ones. It leaves out the content, because no redaction would reach a copy.
func (t *term) keepRefused(ctx context.Context, e *Event, answer *answerError) error {
	payload, err := json.Marshal(e.withoutContent())
	if err != nil {
		return err
	}
	id := refusedOf(t.options.Name)
	_, err = t.cluster.Append(ctx, client.Draft{
		Timeline: id, ID: tidemark.MessageID(fmt.Sprint(e.ID, ".", e.refusedAs)),
		Sender: t.principal, Type: e.Type, Payload: payload, Attributes: map[string]string{"answer": answer.text()},
	})
	if err != nil && !errors.Is(err, tidemark.ErrMessageIDConflict) { // an earlier attempt has kept it
		return fmt.Errorf("cannot keep a refused event: %w", err)
	}
	t.metrics.refused.Inc()
	t.noteError("refused", fmt.Errorf("%w to the event %s, which is kept in %s", answer, e.ID, id))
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
	e := Event{refusedAs: kept.SeqID}
	if json.Unmarshal(kept.Payload, &e) != nil || e.ID == "" {
		return fmt.Errorf("message %d of %s is no event; trim it", kept.SeqID, id)
	}
	if err := s.restoreContent(ctx, &e); err != nil {
		return err
	}
	if err := s.sendAll(ctx, []Event{e}); err != nil {
		return err
	}
	_, err = s.cluster.Trim(ctx, id, kept.SeqID+1)
	return err
}

// restoreContent gives a refused event its message as that is now.
func (s *stream) restoreContent(ctx context.Context, e *Event) error {
	if e.Message == nil {
		return nil
	}
	id, seq := e.Timeline, e.SeqID
	if e.Inbox != "" { // the inbox shows no edit that its user must not see
		id, seq = e.Inbox, e.InboxSeqID
	}
	m, err := s.cluster.Get(ctx, id, seq)
	switch {
	case isGone(err):
		e.setMessage(nil, false)
	case isDamaged(err): // it is not gone, so the event goes as it was kept, without content
	case err != nil:
		return err
	default:
		e.setMessage(&m, s.options.WithoutContent)
	}
	return nil
}

// isGone reports whether a call has failed because its message was trimmed, or its timeline deleted.
func isGone(err error) bool {
	return errors.Is(err, tidemark.ErrMessageNotFound) || errors.Is(err, tidemark.ErrTimelineNotFound)
}
