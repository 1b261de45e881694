package gateway

import (
	"iter"
	"slices"

	"tidemark"
	"tidemark/client"
)

// targetOf returns the message to which an entry gives a reaction or from which it takes one, or 0. A reference to a
// reaction in another timeline is none.
func targetOf(m *client.Message) tidemark.SeqID {
	if !m.Silent || m.Source != nil || m.Revises != nil {
		return 0
	}
	return tidemark.TagsOf(m.Attributes).Reaction.Target
}

// recalledBy returns the entry that a revision entry redacts, if that may be a reaction, or 0.
func recalledBy(m *client.Message) tidemark.SeqID {
	if m.Source != nil || m.Revises == nil || !m.Revises.Redacted || m.Revises.Expired {
		return 0
	}
	return m.Revises.SeqID
}

func changesCounts(m client.Message) bool { return targetOf(&m) != 0 || recalledBy(&m) != 0 }

// withoutReactions yields the runs of entries between reactions. sent is the last earlier entry that was not left
// out. A run that follows reactions begins with a gap.
func (e *excerpt) withoutReactions(sent tidemark.SeqID) iter.Seq[excerpt] {
	return func(yield func(excerpt) bool) {
		for from, to := 0, 0; from < len(e.messages); from = to + 1 {
			to = from
			for to < len(e.messages) && targetOf(&e.messages[to]) == 0 {
				to++
			}
			if to == from {
				continue
			}
			run := e.part(from, to)
			run.follow(sent)
			run.oldest = oldestShown(run.messages)
			if !yield(run) {
				return
			}
			sent = run.end().seq
		}
	}
}

// follow has the first message say that only reactions lie between an entry and it.
func (e *excerpt) follow(sent tidemark.SeqID) {
	first := &e.messages[0]
	// The gap of a reference is that of its source.
	if first.SeqID == sent+1 || first.Source != nil || first.Gap != nil && first.Gap.After <= sent {
		return
	}
	e.encoded = nil
	e.messages = slices.Clone(e.messages)
	e.messages[0].Gap = &tidemark.Gap{After: sent, Digest: e.previous}
}

// gapFrom returns the part of a message's gap that does not lie before a SeqId, or nil.
func gapFrom(m *client.Message, first tidemark.SeqID) *tidemark.Gap {
	switch {
	case m.Gap == nil || m.Source != nil || m.Gap.After+1 >= first:
		return m.Gap
	case m.SeqID == first:
		return nil
	}
	return &tidemark.Gap{After: first - 1, Digest: m.Gap.Digest}
}
