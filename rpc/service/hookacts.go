package service

import (
	"context"
	"strings"

	"tidemark/fsm"
)

// recordHookRequest does an update, and records it if it asks a hook server to give events up. That is the attribute
// "skip" of hooks/NAME; see docs/reference/hooks.md.
func (t *auditTrail) recordHookRequest(ctx context.Context, c *fsm.UpdateTimeline, update func() error) error {
	if name, isHook := strings.CutPrefix(string(c.Timeline), "hooks/"); isHook {
		for _, a := range c.Set {
			if a.Key == "skip" {
				return t.recorded(ctx, "hook.skip", "the events "+a.Value+" of the hook "+name, update)
			}
		}
	}
	return update()
}
