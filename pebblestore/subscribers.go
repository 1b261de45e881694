package pebblestore

import (
	"tidemark"
	"tidemark/internal/api/anonymity"
	"tidemark/internal/query"
)

// subscriberIn returns the viewer if it sees a timeline as the subscriber of a channel, or else "". It may be called
// during a walk.
func (v *view) subscriberIn(id tidemark.TimelineID, number uint64) (tidemark.Principal, error) {
	if v.viewer == nil || v.viewer.Binding(id) == query.Whole {
		return "", nil
	}
	user, s := v.viewer.User, v.openSources()
	if subscriber, known := s.subscribers[number]; known {
		return subscriber, nil
	}
	c, err := s.view.conversation(number)
	if err != nil {
		return "", err
	}
	var p tidemark.Participant
	if c.WithoutFanOut {
		if p, err = s.view.participant(&tidemark.Head{Timeline: id, Number: number}, user); err != nil {
			return "", err
		}
	}
	if !c.IsSubscriber(p.Role) {
		user = ""
	}
	if s.subscribers == nil {
		s.subscribers = map[uint64]tidemark.Principal{}
	}
	s.subscribers[number] = user
	return user, nil
}

// hideReactor takes the sender out of another user's reaction, if the viewer is a subscriber.
func (v *view) hideReactor(m *tidemark.Message, number uint64) error {
	subscriber, err := v.subscriberIn(m.Timeline, number)
	if subscriber != "" && anonymity.Hides(m, subscriber) {
		anonymity.Anonymize(m)
	}
	return err
}
