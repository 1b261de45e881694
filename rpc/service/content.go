package service

import "tidemark"

// A call without content shows that a message exists, and not what it says. Digests and hashes count as content,
// because a caller could try short payloads against them. The functions here name each field that they keep, so a
// new field is withheld until it is added.

// either returns the verbs of which a call needs one.
func either(usual tidemark.Verbs, withoutContent bool) tidemark.Verbs {
	if withoutContent {
		return usual | tidemark.VerbInspect
	}
	return usual
}

// envelopeOf returns a message without its content. It changes nothing that m points to.
func envelopeOf(m *tidemark.Message) tidemark.Message {
	e := tidemark.Message{
		Draft: tidemark.Draft{Timeline: m.Timeline, ID: m.ID, Sender: m.Sender, Type: m.Type, ClientTime: m.ClientTime},
		SeqID: m.SeqID, ServerTime: m.ServerTime, Silent: m.Silent, ExpiresAt: m.ExpiresAt, Thread: m.Thread,
	}
	if s := m.Source; s != nil {
		e.Source = &tidemark.Source{Timeline: s.Timeline, SeqID: s.SeqID, Gone: s.Gone}
	}
	if r := m.Revision; r != nil {
		e.Revision = &tidemark.Revision{
			Number: r.Number, Time: r.Time, SeqID: r.SeqID, Redacted: r.Redacted, Expired: r.Expired,
		}
	}
	if r := m.Revises; r != nil {
		e.Revises = &tidemark.Revises{
			SeqID: r.SeqID, Number: r.Number, Redacted: r.Redacted, Superseded: r.Superseded, Gone: r.Gone,
			Compacted: r.Compacted, Lost: r.Lost, Expired: r.Expired,
		}
	}
	return e
}

// outlineOf returns a head without its digests.
func outlineOf(h *tidemark.Head) tidemark.Head {
	return tidemark.Head{
		Timeline: h.Timeline, First: h.First, Last: h.Last, Bytes: h.Bytes, CreatedTime: h.CreatedTime,
		LastTime: h.LastTime, NonMessages: h.NonMessages,
	}
}
