package pebblestore

import (
	"maps"
	"math"
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// userView reads the dialogs of one user.
type userView struct {
	view    *view
	user    tidemark.ReaderID
	journal journal
	spills  *journalSpills
	inbox   tidemark.Head
	// unjournaled is that of dialogState.
	unjournaled uint64
	// blocks is the log index of the last change of the user's blocks.
	blocks uint64
	// settings is the number of the settings of settingsUser, or 0.
	settings     uint64
	settingsUser tidemark.Principal
	// last is the standing that was read last. Totals and progress mostly ask for the same one.
	last standing
}

// openUser returns tidemark.ErrUpgradeIncomplete until all dialogs are reconciled.
func (v *view) openUser(user tidemark.Principal, spills *journalSpills) (*userView, error) {
	state, err := v.readyDialogState()
	if err != nil {
		return nil, err
	}
	u := &userView{view: v, user: tidemark.ReaderID(user), spills: spills, unjournaled: state.unjournaled}
	if u.journal, err = v.journal(u.user); err != nil {
		return nil, err
	}
	blocks, err := v.peekBlocks(user)
	if u.blocks = blocks.version; err != nil {
		return nil, err
	}
	u.inbox, _, err = v.anyHead(tidemark.InboxOf(user))
	return u, err
}

// now returns the point of the view.
func (u *userView) now() query.DialogPoint {
	return query.DialogPoint{Index: u.view.index, Inbox: u.inbox.Last}
}

// reaches reports whether the view can tell all changes since a point.
func (u *userView) reaches(p query.DialogPoint) bool {
	return p.Index > 0 && p.Index >= u.journal.removed.forgotten && p.Index <= u.view.index && p.Inbox <= u.inbox.Last
}

// candidates has the numbers of timelines in which a dialog may have changed. The value says that the user has had
// one there: an inbox also refers to other timelines.
type candidates map[uint64]bool

// unlimited is a limit that no list reaches.
const unlimited = math.MaxInt32

// changedSince returns the first limit numbers after one in which a dialog may have changed, come or gone since a
// point that the view reaches. Since the zero point those are all dialogs.
func (u *userView) changedSince(p query.DialogPoint, after uint64, limit int) ([]uint64, candidates, error) {
	if p.Index == 0 {
		numbers, err := u.view.indexOfReader(u.user, after+1, limit)
		return numbers, nil, err
	}
	found := candidates{}
	complete, err := u.addReferenced(found, p)
	switch {
	case err != nil:
	case !complete || p.Index < max(u.unjournaled, u.blocks) || !u.addSpilled(found, p.Index):
		err = u.addStamped(found, appendReaderKey(nil, u.user, after+1), p.Index, limit)
	case u.journal.polled > 0:
		err = u.addStamped(found, appendPolledKey(nil, u.user, after+1), p.Index, limit)
	}
	for _, e := range slices.Concat(u.journal.changed.since(p.Index), u.journal.removed.since(p.Index)) {
		found[e.number] = true
	}
	numbers := slices.DeleteFunc(slices.Sorted(maps.Keys(found)), func(number uint64) bool { return number <= after })
	return numbers[:min(len(numbers), limit)], found, err
}

// addSpilled adds the changes after a log index that the journal has dropped. It returns false if some are unknown.
func (u *userView) addSpilled(found candidates, index uint64) (complete bool) {
	forgotten := u.journal.changed.forgotten
	if index >= forgotten {
		return true
	}
	entries, complete := u.spills.since(u.user, index)
	for _, e := range entries {
		if e.index <= forgotten { // the writer may be ahead of the view
			found[e.number] = true
		}
	}
	return complete
}

// addReferenced adds the timelines of the inbox's entries after a point. It returns false if some of those are gone,
// or if comparing all dialogs costs less.
func (u *userView) addReferenced(found candidates, p query.DialogPoint) (complete bool, err error) {
	if p.Inbox+1 < u.inbox.First || uint64(u.inbox.Last-p.Inbox) > 3*u.journal.dialogs {
		return false, nil
	}
	for seq := p.Inbox + 1; seq <= u.inbox.Last; seq++ {
		record, err := u.view.storedRecord(u.inbox.Number, seq)
		if err != nil || record == nil {
			return false, err
		}
		if !isReference(record) {
			continue // a compacted reference is followed by that of a later revision
		}
		_, r, err := decodeRecord("", u.view.key, record)
		if err != nil {
			return false, err
		}
		found[r.number] = false
	}
	return true, nil
}

// addStamped goes through the user's part of an index from a key on. It adds the first limit timelines whose head or
// dialog has changed after a log index, or whose mentions a later change of the blocks may concern.
func (u *userView) addStamped(found candidates, from []byte, index uint64, limit int) error {
	v := u.view
	numbers, err := v.indexed(from, unlimited)
	if err != nil {
		return err
	}
	for i := 0; i < len(numbers) && limit > 0; i++ {
		id, err := v.timelineID(numbers[i])
		if err != nil {
			return err
		}
		_, summary, _, err := v.summarizedHead(id)
		var c cursorRecord
		if err == nil && summary.stamp <= index && index < u.journal.changed.forgotten {
			c, _, err = v.storedCursor(numbers[i], u.user)
		}
		changed := max(summary.stamp, c.version) > index
		if err == nil && !changed && index < u.blocks {
			changed, err = u.mayHaveMentions(numbers[i])
		}
		if err != nil {
			return err
		}
		// An inbox is in the order of a user's cursors, and gets no stamp when the message of a reference goes.
		if changed || !id.HasDialogs() {
			found[numbers[i]] = true
			limit--
		}
	}
	return nil
}
