package service

import "tidemark"

// reauthorize ends the subscriptions that the caller may no longer have, if its permissions have changed. That
// is for idle ones: each turn of a subscription asks by itself. An error ends the stream.
func (t *tailStream) reauthorize() error {
	p, err := t.service.permissions(t.ctx)
	if err != nil || p == t.permissions {
		return err
	}
	t.permissions = p
	var denied []*subscription
	t.mu.Lock()
	for _, s := range t.subscriptions {
		if !p.On(s.topic.timeline).Has(tidemark.VerbTail) {
			denied = append(denied, s)
		}
	}
	t.mu.Unlock()
	for _, s := range denied {
		if _, err := t.stillAllowed(s); err != nil {
			return err
		}
	}
	return nil
}

// stillAllowed ends a subscription that the caller may not have. An error ends the stream.
func (t *tailStream) stillAllowed(s *subscription) (bool, error) {
	err := t.service.authorize(t.ctx, follows(s.topic.timeline))
	switch {
	case err == nil:
		return true, nil
	case !IsFinal(err):
		return false, err
	case t.end(s):
		t.note(TailEvent{Tag: s.tag, Kind: TailFailed, Err: err})
	}
	return false, nil
}
