package notify

import (
	"slices"

	"tidemark"
	"tidemark/client"
)

// line is a part of a conversation that has notifications of its own. The zero value is the main line.
type line struct {
	// At most one is set: the root of a collapsed thread, or the message whose reactions the line has.
	thread, reacted tidemark.SeqID
}

// passed returns up to which SeqID nothing is unread on the line. Only the nodes know the marks of a thread.
func (l line) passed(in *tidemark.Progress) tidemark.SeqID {
	if l.thread != 0 && in.CollapsedThreads {
		return max(in.Visible, 1) - 1
	}
	return passed(in)
}

// lineOf returns the line of a reply, or the main line for the root 0.
func lineOf(root tidemark.SeqID, in *tidemark.Progress) line {
	if in.CollapsedThreads {
		return line{thread: root}
	}
	return line{}
}

// miss is an entry that its user has missed.
type miss struct {
	entry
	line line
	// message is nil until it is read. dropped says that the reading has ruled the entry out.
	message *client.Message
	dropped bool
}

// alert is a notification to send. It shows one message, and covers those of its line from first on.
type alert struct {
	*miss
	first tidemark.SeqID
}

// judge finds the missed entries. With untilRead, a message that a device has stored is missed too.
func (d *duePlace) judge(untilRead bool) {
	in, inbox := d.of.progress(d.timeline), d.of.progress(d.inbox)
	*d = duePlace{pending: d.pending, of: d.of, due: d.due}
	if in.Missing {
		return
	}
	for i, e := range d.entries {
		if i >= d.due && len(d.missed) == 0 {
			return
		}
		if e.gone || inbox.Missing && e.inboxSeq != noInboxSeq {
			continue
		}
		isStored := e.seq <= in.Stored || reaches(inbox.Stored, e.inboxSeq)
		m := miss{entry: e, line: lineOf(e.thread, in)}
		if e.reacted != 0 {
			m.line = line{reacted: e.reacted}
		} else if i < d.due && !m.lacksInbox() {
			d.counted++
			if isStored {
				d.stored++
			}
		}
		if (untilRead || !isStored) && !reaches(passed(inbox), e.inboxSeq) && d.isNews(&m, in) {
			d.missed = append(d.missed, m)
		}
	}
}

// isNews reports whether the user wants to hear of an entry, and has neither read it nor heard of it.
func (d *duePlace) isNews(m *miss, in *tidemark.Progress) bool {
	if !m.mention.passes(levelOf(in)) || m.seq <= m.line.passed(in) || m.reacted != 0 && m.reacted < in.Visible {
		return false
	}
	n := d.of.account.find(d.on(m.line))
	return (n == nil || m.seq > n.covered) && !d.isRuledOut(*m)
}

func (d *duePlace) isRuledOut(m miss) bool {
	if m.lacksInbox() && (m.mention != mentionByName && !m.isPost || d.of.progress(d.timeline).Outsider) {
		return true
	}
	verdict := d.of.verdicts[m.ref]
	return m.gone || m.dropped || verdict != 0 && verdict != tidemark.AttentionDue
}

// choose sets the alerts, newest first. Each line has one for its newest message, and one for its newest mention. An
// alert waits until the first entry that it covers is due.
func (d *duePlace) choose() {
	d.missed = slices.DeleteFunc(d.missed, d.isRuledOut)
	d.alerts = d.alerts[:0]
	open := map[line]int{}
	for i := range slices.Backward(d.missed) {
		m := &d.missed[i]
		at, isOpen := open[m.line]
		if !isOpen || m.mention != noMention && d.alerts[at].mention == noMention {
			at = len(d.alerts)
			open[m.line] = at
			d.alerts = append(d.alerts, alert{miss: m})
		}
		d.alerts[at].first = m.seq
	}
	d.alerts = slices.DeleteFunc(d.alerts, func(a alert) bool { return a.first > d.entries[d.due-1].seq })
}
