package hooks

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"tidemark/client"
	"tidemark/messenger/hooks/hook"
)

// Hook is a hook as an operator sees it.
type Hook struct {
	Name string `json:"name"`
	// Status is active, failing, stopped, or silent if no server has reported within the lease.
	Status string `json:"status"`
	hook.State
}

// List returns the hooks that the caller may read, or only the one with a name that is not empty. The lag of a hook
// without a server includes the time since its last report.
func List(ctx context.Context, c *client.Client, name string) ([]Hook, error) {
	hooks := []Hook{}
	for head, err := range c.Timelines(ctx, hook.Prefix+name) {
		if err != nil {
			return nil, err
		}
		h := Hook{Name: strings.TrimPrefix(string(head.ID), hook.Prefix)}
		if head.Attributes[hook.StateAttribute] == "" || hook.CheckName(h.Name) != nil || name != "" && h.Name != name {
			continue
		}
		if h.State, err = hook.StateOf(&head); err != nil {
			return nil, err
		}
		h.judge(time.Since(h.ReportedAt))
		hooks = append(hooks, h)
	}
	if name != "" && len(hooks) == 0 {
		return nil, noSuchHook(name)
	}
	return hooks, nil
}

func noSuchHook(name string) error {
	return fmt.Errorf("there is no hook %q, or you may not read %s", name, hook.TimelineOf(name))
}

func (h *Hook) judge(age time.Duration) {
	switch {
	case h.Stopped:
		h.Status = "stopped"
	case age > hook.Seconds(h.LeaseSeconds):
		h.Status = "silent"
	case h.Failing:
		h.Status = "failing"
		return
	default:
		h.Status = "active"
		return
	}
	for name, p := range h.Streams {
		p.LagSeconds = (hook.Seconds(p.LagSeconds) + max(0, age)).Round(time.Millisecond).Seconds()
		h.Streams[name] = p
	}
}

// Skip asks the hook's server to give up some of State.Blocked, or all of them if there are no ids, and returns those.
// The server moves them to the refused events. The request is durable, and the cluster's audit trail records it.
func Skip(ctx context.Context, c *client.Client, name string, ids []string) ([]hook.Blocked, error) {
	head, err := hook.HeadOf(ctx, c, hook.TimelineOf(name))
	if err != nil {
		return nil, err
	}
	if head.Attributes[hook.StateAttribute] == "" {
		return nil, noSuchHook(name)
	}
	state, err := hook.StateOf(&head)
	if err != nil {
		return nil, err
	}
	for _, id := range ids {
		if !slices.ContainsFunc(state.Blocked, func(b hook.Blocked) bool { return b.ID == id }) {
			return nil, fmt.Errorf(
				`the event %q does not block the hook %s; "tidemark hooks status" lists those that do`, id, name)
		}
	}
	var skipped []hook.Blocked
	var asked []string
	for _, b := range state.Blocked {
		if len(ids) == 0 || slices.Contains(ids, b.ID) {
			skipped = append(skipped, b)
		} else if !strings.Contains(head.Attributes[hook.SkipAttribute], b.ID) { // an earlier request is still open
			continue
		}
		asked = append(asked, b.ID)
	}
	if len(skipped) == 0 {
		return nil, errors.New("no event blocks the hook " + name)
	}
	_, err = c.UpdateTimeline(ctx, head.ID, map[string]string{hook.SkipAttribute: strings.Join(asked, " ")})
	return skipped, err
}

// Resend asks the hook's server to send the events again that are refused now, and returns their number. The request
// is durable: a server that starts later follows it.
func Resend(ctx context.Context, c *client.Client, name string) (int, error) {
	if _, err := List(ctx, c, name); err != nil {
		return 0, err
	}
	refused, err := hook.HeadOf(ctx, c, hook.RefusedOf(name))
	if err != nil || refused.Count == 0 {
		return 0, err
	}
	request := map[string]string{hook.ResendAttribute: refused.Last.String()}
	_, err = c.UpdateTimeline(ctx, hook.TimelineOf(name), request)
	return int(refused.Count), err
}
