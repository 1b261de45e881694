package pebblestore

import (
	"errors"
	"time"

	"tidemark"
	"tidemark/internal/query"
)

// origin describes the message that stores some content. An inbox entry and a revision entry show the content of
// another message, which expires by the time and the timeline of that message.
type origin struct {
	number   uint64
	appended tidemark.Time
}

// expiredContent withholds the expired content of one view. It changes nothing in the store.
type expiredContent struct {
	query.Withholding
	// lifetimes has those that were looked up, by the number of the timeline.
	lifetimes map[uint64]time.Duration
}

// withhold empties a message of the timeline with a number if its content has expired, or returns
// tidemark.ErrWithheld. s has just resolved the message, and its iterator is free for look-ups.
func (e *expiredContent) withhold(m *tidemark.Message, number uint64, s *sources) error {
	if !hasContent(m) {
		return nil
	}
	from := origin{number, m.ServerTime}
	if m.Source != nil || m.Revises != nil {
		from = s.origin
	}
	if m.ExpiresAt == 0 || m.ExpiresAt > e.Now {
		if expired, err := e.hasExpired(from, &s.view.rows); err != nil || !expired {
			return err
		}
	}
	if !e.Accepted {
		return &tidemark.TimelineError{Timeline: m.Timeline, Err: tidemark.ErrWithheld}
	}
	m.Withheld = &tidemark.Withheld{}
	switch {
	case m.Revises != nil:
		m.Withheld.Content = m.Revises.Content
	case m.Revision != nil:
		m.Withheld.Content = m.Revision.Original
	default:
		m.Withheld.Content = m.Hash(tidemark.HashPayload(m.Payload))
	}
	m.Type, m.Attributes, m.Payload = "", nil, nil
	return nil
}

func (e *expiredContent) hasExpired(from origin, v *rows) (bool, error) {
	lifetime, known := e.lifetimes[from.number]
	if !known {
		r, err := v.lifetime(from.number)
		if err != nil {
			return false, err
		}
		if e.lifetimes == nil {
			e.lifetimes = make(map[uint64]time.Duration)
		}
		lifetime = r.lifetime
		e.lifetimes[from.number] = lifetime
	}
	return lifetime > 0 && later(from.appended, lifetime) <= e.Now, nil
}

// hasContent reports whether a decoded entry shows the type, attributes and payload of a message.
func hasContent(m *tidemark.Message) bool {
	switch r := m.Revises; {
	case m.Source != nil && m.Source.Gone:
		return false
	case r != nil:
		return !r.Redacted && !r.Superseded && !r.Gone
	}
	return m.Revision == nil || !m.Revision.Redacted
}

func isRefusedAsWithheld(err error) bool { return errors.Is(err, tidemark.ErrWithheld) }
