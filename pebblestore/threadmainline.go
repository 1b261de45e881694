package pebblestore

import (
	"tidemark"
	"tidemark/internal/query"
)

// The main line of a conversation has its messages that are not silent, without the replies in collapsed threads. Its
// newest message is the preview, places the dialog in the list, and brings a hidden dialog back.

// mainLine is what a timeline remembers to find that message. The zero value knows nothing.
type mainLine struct {
	// All messages after beforeReplies, up to lastReply, are replies or silent.
	beforeReplies, lastReply tidemark.SeqID
	// No message of the main line was trimmed from trimmedEnd on, unless that is 0. trimmedTime is the activity that
	// the trimmed ones have left.
	trimmedEnd  tidemark.SeqID
	trimmedTime tidemark.Time
}

func (v *rows) mainLine(number uint64) (mainLine, error) {
	n, err := v.numbers(appendNumberPrefix(nil, tableMainLine, number))
	return mainLine{tidemark.SeqID(n[0]), tidemark.SeqID(n[1]), tidemark.SeqID(n[2]), tidemark.Time(n[3])}, err
}

func (d DialogBatch) putMainLine(number uint64, l mainLine) {
	d.batch.putNumbers(appendNumberPrefix(nil, tableMainLine, number),
		numbers{uint64(l.beforeReplies), uint64(l.lastReply), uint64(l.trimmedEnd), uint64(l.trimmedTime)})
}

// extendReplies is called with each new reply in a collapsed thread, so that no reader has to walk a long thread.
func (d DialogBatch) extendReplies(h *tidemark.Head, reply tidemark.SeqID) error {
	v := &d.batch.view
	l, err := v.mainLine(h.Number)
	if err != nil {
		return err
	}
	between, err := v.newestAloud(h, max(h.First, l.lastReply+1), reply-1)
	l.beforeReplies = max(l.beforeReplies, between)
	l.lastReply = reply
	d.putMainLine(h.Number, l)
	return err
}

// afterTrim returns the record that keeps the activity of the entries before a SeqID, which are about to be trimmed. It
// is zero if the timeline needs none.
func (d DialogBatch) afterTrim(h *tidemark.Head, s *summary, end tidemark.SeqID) (l mainLine, err error) {
	v := &d.batch.view
	if d.batch.Level() < ThreadLevel || s.stamp == 0 || !h.Timeline.HasDialogs() {
		return l, nil
	}
	if l, err = v.mainLine(h.Number); err != nil {
		return l, err
	}
	switch newest, err := v.newestInLine(h, max(h.First, l.trimmedEnd), end-1); {
	case err != nil:
		return l, err
	case newest != 0:
		l.trimmedEnd = newest + 1
		l.trimmedTime, err = v.timeOf(h.Number, newest, atLatest)
		return l, err
	case l.trimmedEnd == 0:
		l.trimmedEnd = h.First
		l.trimmedTime, err = v.beginning(h)
		return l, err
	}
	return l, nil
}

// newestInLine returns the newest message of the main line from first to last, or 0.
func (v *view) newestInLine(h *tidemark.Head, first, last tidemark.SeqID) (tidemark.SeqID, error) {
	c, err := v.conversationIn(h)
	if err != nil {
		return 0, err
	}
	if !c.CollapsedThreads { // earlier replies stay out, so the end of the setting moves no dialog
		if newest, err := v.newestAloud(h, max(first, c.switched+1), last); err != nil || newest != 0 {
			return newest, err
		}
		last = min(last, c.switched)
	}
	if first > last {
		return 0, nil
	}
	l, err := v.mainLine(h.Number)
	for err == nil {
		var newest tidemark.SeqID
		if newest, err = v.newestAloud(h, first, last); err != nil || newest == 0 {
			break
		}
		if last = newest; newest > l.beforeReplies && newest <= l.lastReply {
			last = l.beforeReplies
			continue
		}
		all := tagSeries{number: h.Number}
		err = v.walkClasses(all, newest, query.Backward, func(seq tidemark.SeqID, c tagClass) bool {
			if seq != last || c.flags&(classReply|classReaction) == 0 {
				return false
			}
			last--
			return last >= first && last != l.lastReply
		})
		if last == newest {
			return newest, err
		}
	}
	return 0, err
}

// lastMessageTime returns the server time of the newest message of the main line, also if that is trimmed. If the user
// could never see one, it returns when the timeline began for the user. h is the head as that user sees it, and user is
// empty if that is all of it.
func (v *view) lastMessageTime(h *tidemark.Head, user tidemark.Principal) (tidemark.Time, error) {
	seq, err := v.newestInLine(h, h.First, h.Last)
	switch {
	case err != nil || seq == h.Last:
		return h.LastTime, err
	case seq != 0:
		return v.timeOf(h.Number, seq, atLatest)
	}
	l, err := v.mainLine(h.Number)
	if err != nil {
		return 0, err
	}
	switch p, err := v.participant(h, user); {
	case err != nil || p.First > 1 && p.First >= l.trimmedEnd && (l.trimmedEnd != 0 || p.First == h.First):
		return p.JoinedTime, err
	case l.trimmedEnd != 0:
		return l.trimmedTime, nil
	}
	return v.beginning(h)
}

// beginning is the activity of a timeline of whose main line nothing is known.
func (v *view) beginning(h *tidemark.Head) (tidemark.Time, error) {
	if h.Entries() == 0 {
		return h.LastTime, nil
	}
	first, err := v.timeOf(h.Number, h.First, func(run *query.Run) (tidemark.Time, bool) { return run.FirstTime, true })
	if h.First == 1 {
		first = min(first, h.CreatedTime)
	}
	return first, err
}

// isHidden reports whether the user has hidden a dialog, and nothing has brought it back.
func (u *userView) isHidden(s *standing) (bool, error) {
	v, h := u.view, &s.head
	from := min(s.cursor.HiddenBefore, firstVisible(h, &s.cursor.Cursor))
	if s.cursor.threads.latest >= from { // also if nothing was hidden
		return false, nil
	}
	whole, err := v.counter(h)
	if err != nil {
		return false, err
	}
	if from < whole.first {
		if l, err := v.mainLine(h.Number); l.trimmedEnd == 0 || l.trimmedEnd > from {
			return false, err
		}
	}
	newest, err := v.newestInLine(h, max(from, whole.first), h.Last)
	return newest == 0, err
}
