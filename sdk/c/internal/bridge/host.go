package bridge

import (
	"context"
	"errors"

	"tidemark/device"
)

// notices have no id and no result. They overtake the calls, which may be waiting for them. One about something that
// has ended is no error: the app could not have known.
var notices = map[string]struct {
	signature signature
	take      func(*client, *args)
}{
	"close":          {"", func(c *client, _ *args) { c.stop(device.ErrClosed) }},
	"cancel":         {"of", func(c *client, a *args) { c.cancel(a.Of) }},
	"answer":         {"question token? error?", func(c *client, a *args) { c.host.answer(a) }},
	"socketOpened":   {"socket protocol", toSocket((*socket).opened)},
	"socketReceived": {"socket data", toSocket((*socket).received)},
	"socketClosed":   {"socket error?", toSocket((*socket).closed)},
}

func toSocket(take func(*socket, *args)) func(*client, *args) {
	return func(c *client, a *args) {
		if s, ok := c.host.sockets.get(a.Socket); ok {
			take(s, a)
		}
	}
}

// host is the app, as far as the device needs something from it.
type host struct {
	mailbox   *mailbox
	questions handles[chan *args]
	sockets   handles[*socket]
}

func (h *host) ask(ctx context.Context, question message) (*args, error) {
	answered := make(chan *args, 1)
	question.Question = h.questions.add(answered)
	defer h.questions.remove(question.Question)
	if err := h.mailbox.deliver(ctx, question); err != nil {
		return nil, err
	}
	select {
	case a := <-answered:
		if a.Error != "" {
			return nil, errors.New(a.Error)
		}
		return a, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

func (h *host) answer(a *args) {
	answered, _ := h.questions.get(a.Question)
	select {
	case answered <- a:
	default: // it has ended, or has its answer
	}
}

func (h *host) token(ctx context.Context) (string, error) {
	a, err := h.ask(ctx, message{Type: "token"})
	if err != nil {
		return "", &failure{"NO_TOKEN", err.Error()}
	}
	return a.Token, nil
}
