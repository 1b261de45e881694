package notify

import (
	"tidemark"
	"tidemark/messenger/hooks/hook"
)

// withdrawnBy returns whether a withdrawal removes a message of its place.
func withdrawnBy(e *hook.Event) func(shown) bool {
	return func(m shown) bool { return m.seq == e.SeqID || m.seq < e.SeqID && coversEarlier(e.Reason) }
}

func placeOf(e *hook.Event) place { return place{e.Inbox, e.Timeline, line{e.Thread, e.Reacted}} }

// shownBy returns the message of the event as the ledger has it.
func shownBy(e *hook.Event) shown {
	return shown{seq: e.SeqID, inboxSeq: e.InboxSeqID, mention: e.Mention, ofAll: e.OfAll}
}

func setMention(e *hook.Event, m mention) {
	e.Mention = m != noMention
	e.OfAll = m == mentionOfAll
}

func setProgress(e *hook.Event, in *tidemark.Progress) {
	e.Unread = new(in.Unread)
	e.UnreadMentions = in.Mentions.Unread
	e.Muted = in.Muted
	e.Level = ""
	if in.Muted {
		e.Level = levelOf(in).String()
	}
}

func setTotals(e *hook.Event, t totals) {
	e.Badge = new(t.badge)
	e.Mentions = t.mentions
	e.MutedMentions = t.mutedMentions
}
