package notify

import (
	"context"
	"slices"

	"tidemark"
	"tidemark/messenger/hooks/hook"
)

// readStale reads the shown messages that were edited. Only an inbox shows whether an edit has reached its user.
func (u *worker) readStale(ctx context.Context, b *batch) (err error) {
	var refs []ref
	for _, c := range b.users {
		for _, n := range c.notices {
			for _, m := range n.shown {
				if c.needsCorrection(n, m) {
					refs = append(refs, n.source(m.seq, m.inboxSeq))
				}
			}
		}
	}
	b.edited, err = u.readMessages(ctx, refs)
	return err
}

// corrections returns an event for each edited message of a notice that outlasts the withdrawals.
func (u *worker) corrections(b *batch, c *comparison, n *notice, withdrawals []hook.Event) (events []hook.Event) {
	if len(b.edited) == 0 {
		return nil
	}
	left := slices.Clone(n.shown)
	for i := range withdrawals {
		left = slices.DeleteFunc(left, withdrawnBy(&withdrawals[i]))
	}
	for i, m := range left {
		now := b.edited[n.source(m.seq, m.inboxSeq)]
		if !c.needsCorrection(n, m) || !notifies(now) || now.Revision == nil || hook.HasExpired(now.ExpiresAt, b.now) {
			continue
		}
		e := n.event(hook.TypeCorrected, m.seq, c.progress(n.timeline))
		e.InboxSeqID = m.inboxSeq
		e.Newest = i == len(left)-1
		e.SetMessage(now, u.Options.WithoutContent)
		setMention(&e, n.mentionIn(tidemark.TagsOf(now.Attributes)))
		events = append(events, e)
	}
	return events
}

func (c *comparison) needsCorrection(n *notice, m shown) bool {
	return m.stale && c.verdicts[ref{n.timeline, m.seq}] == tidemark.AttentionDue
}
