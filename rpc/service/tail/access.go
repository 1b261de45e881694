package tail

import (
	"errors"

	"tidemark"
	"tidemark/internal/auth/access"
	"tidemark/internal/query"
	"tidemark/rpc/service/internal/check"
)

// reauthorize ends the subscriptions that the caller may no longer have, if its permissions have changed. That
// is for idle ones: each turn of a subscription asks by itself. An error ends the stream.
func (t *tailStream) reauthorize() error {
	p, err := t.server.Guard.Permissions(t.ctx)
	if err != nil || p == t.permissions {
		return err
	}
	before := t.permissions
	t.permissions = p
	var denied, limited []*subscription
	t.mu.Lock()
	for _, s := range t.subscriptions {
		switch binding := t.bindingOf(s, p); {
		case binding == query.Never:
			denied = append(denied, s)
		case before != nil && binding > t.bindingOf(s, before):
			limited = append(limited, s)
		}
	}
	t.mu.Unlock()
	for _, s := range limited {
		t.ready(s) // its turn finds out whether its user is a participant
	}
	for _, s := range denied {
		if _, err := t.stillAllowed(s); err != nil {
			return err
		}
	}
	return nil
}

// readAllowed reads the next page of a subscription, and returns it with the sight that it was read through. The
// sight is nil if nothing may be sent: the subscription has then ended, or will have another turn. An error ends the
// stream.
func (t *tailStream) readAllowed(
	s *subscription, see seer, limit int, memory *query.PageMemory,
) (query.Page, query.Sight, error) {
	before, err := t.server.Guard.Permissions(t.ctx)
	if err != nil {
		return query.Page{}, nil, err
	}
	// A node that has not applied the join would take the user for a stranger, whom this binding shows everything.
	if !s.begun && t.bindingOf(s, before) == query.IfKnown && t.waitsForNode(s) {
		return query.Page{}, nil, nil
	}
	sight := see(t.ctx, before, s.reader)
	page, err := t.readPage(sight, s, limit, memory)
	if errors.Is(err, tidemark.ErrPermissionDenied) {
		// This node may not have applied the join yet.
		if (s.begun || !t.waitsForNode(s)) && t.end(s) {
			t.note(TailEvent{Tag: s.tag, Kind: TailFailed, Err: t.server.Guard.Counted(t.ctx, err)})
		}
		return page, nil, nil
	}
	if err != nil {
		return page, nil, err
	}
	// After the read, so that no message is sent that came after a revocation.
	if allowed, err := t.stillAllowed(s); !allowed {
		return page, nil, err
	}
	after, err := t.server.Guard.Permissions(t.ctx)
	if err != nil {
		return page, nil, err
	}
	if after != before && t.bindingOf(s, after) > t.bindingOf(s, before) {
		t.ready(s) // it is allowed only to a participant now
		return page, nil, nil
	}
	return page, sight, nil
}

func (t *tailStream) bindingOf(s *subscription, p *access.Permissions) query.Binding {
	return t.server.Guard.Binding(p, s.reader, s.topic.timeline)
}

// stillAllowed ends a subscription that the caller may not have. An error ends the stream.
func (t *tailStream) stillAllowed(s *subscription) (bool, error) {
	err := t.server.Guard.Authorize(t.ctx, s.reader, s.topic.timeline)
	switch {
	case err == nil:
		return true, nil
	case !check.IsFinal(err):
		return false, err
	case t.end(s):
		t.note(TailEvent{Tag: s.tag, Kind: TailFailed, Err: err})
	}
	return false, nil
}
