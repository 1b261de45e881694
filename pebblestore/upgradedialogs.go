package pebblestore

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"tidemark"
	"tidemark/internal/query"
)

// Below DialogLevel, participants, recipient sets, cursors and mutes were written apart, and may disagree. The leader
// has all older timelines reconciled in steps. The state says how far that has come, so any leader continues there.

// These decide what a command writes, so they must not change.
const (
	// reconcileItems bounds the timelines, participants, cursors and settings of one step.
	reconcileItems = 500
	// reconcileRecipients is the size of a recipient set that has no room for a missing inbox.
	reconcileRecipients = 10_000
)

var keyDialogState = []byte{tableDialogState}

// dialogState is what all dialogs have in common. It is zero below DialogLevel.
type dialogState struct {
	// number is the timeline that is being reconciled, and end the first one that is not older than dialogs.
	number, end uint64
	// part is the place in reconciling.parts. after or seq is the last item of it that is done.
	part  byte
	after string
	seq   tidemark.SeqID
	// unjournaled is the last log entry whose changes the journals may lack.
	unjournaled      uint64
	someAlwaysFanOut bool
}

func (s *dialogState) ready() bool { return s.end > 0 && s.number == s.end }

func (v *rows) dialogState() (s dialogState, err error) {
	record, found, err := v.find(keyDialogState)
	if !found {
		return s, err
	}
	d := decoder{rest: record}
	if err := d.version(keyDialogState); err != nil {
		return s, err
	}
	s = dialogState{
		number: d.uvarint(), end: d.uvarint(), part: d.u8(), after: string(d.text()), seq: tidemark.SeqID(d.uvarint()),
		unjournaled: d.uvarint(), someAlwaysFanOut: d.boolean(),
	}
	d.bad = d.bad || s.number == 0 || s.number > s.end
	return s, d.finish(keyDialogState)
}

// readyDialogState returns tidemark.ErrUpgradeIncomplete until all dialogs are reconciled.
func (v *rows) readyDialogState() (dialogState, error) {
	s, err := v.dialogState()
	if err == nil && !s.ready() {
		err = fmt.Errorf("%w: the cluster is still making dialogs of its older data, and has done %d of %d timelines",
			tidemark.ErrUpgradeIncomplete, max(s.number, 1)-1, max(s.end, 1)-1)
	}
	return s, err
}

func (d DialogBatch) editState(edit func(*dialogState)) error {
	before, err := d.batch.view.dialogState()
	s := before
	if edit(&s); err != nil || s == before {
		return err
	}
	b := binary.AppendUvarint(binary.AppendUvarint([]byte{recordVersion}, s.number), s.end)
	b = binary.AppendUvarint(appendText(append(b, s.part), s.after), uint64(s.seq))
	d.batch.engine.Set(keyDialogState, appendBool(binary.AppendUvarint(b, s.unjournaled), s.someAlwaysFanOut))
	d.batch.changesUpkeep = true
	if s.ready() && !before.ready() {
		d.tellWatcher("", "")
	}
	return nil
}

// DialogsReady returns tidemark.ErrUpgradeIncomplete until all dialogs are reconciled.
func (s *Store) DialogsReady() error {
	_, err := viewed(s, (*view).readyDialogState)
	return err
}

// DialogChores returns what the leader has to do.
func (s *Store) DialogChores() (query.DialogChores, error) {
	chores, _, err := readUpkeep(s, &s.upkeep.dialogs, func(v *view) (c query.DialogChores, err error) {
		state, err := v.dialogState()
		if err != nil || state.end == 0 {
			return c, err
		}
		c = query.DialogChores{Reconciled: state.number - 1, Timelines: state.end - 1}
		ends, err := v.muteEnds(math.MaxInt64, 1)
		if len(ends) > 0 {
			c.NextMuteEnd = ends[0].until
		}
		return c, err
	})
	return chores, err
}

// BeginReconciling is called when the store gets DialogLevel. It does the first step, which is all for a new cluster.
func (d DialogBatch) BeginReconciling() (err error) {
	b := d.batch
	if b.err != nil {
		return b.err
	}
	end := b.nextNumber
	if end == 0 {
		if end, err = b.view.nextNumber(); err != nil {
			return err
		}
	}
	if err := d.editState(func(s *dialogState) { *s = dialogState{number: 1, end: end} }); err != nil {
		return err
	}
	_, err = d.Reconcile(0, 0)
	return unlessArchived(err)
}

// Reconcile does the next step, and returns about how many writes that took. It returns a *query.ArchivedError, and
// writes nothing, if the next settings are in a run. If they are of the timeline number, it passes those up to skip.
func (d DialogBatch) Reconcile(number uint64, skip tidemark.SeqID) (writes int, err error) {
	b := d.batch
	if b.err != nil {
		return 0, b.err
	}
	before, err := b.view.dialogState()
	r := reconciling{dialogs: d, at: before, room: reconcileItems}
	if number == r.at.number {
		r.at.seq = max(r.at.seq, skip)
	}
	b.entry.quiet = true // nobody can have asked for these dialogs yet
	for err == nil && r.room > 0 && r.at.number < r.at.end {
		err = r.timeline()
	}
	b.entry.quiet = false
	if err != nil && (!isArchived(err) || r.at == before) {
		return 0, err
	}
	return 3 * (reconcileItems - r.room), d.editState(func(s *dialogState) { *s = r.at })
}

// reconciling is one step.
type reconciling struct {
	dialogs DialogBatch
	at      dialogState
	// room is how many items it may still look at. A part is done if it leaves some.
	room int
}

func (r *reconciling) parts() []func(*tidemark.Head) error {
	return []func(*tidemark.Head) error{r.participants, r.cursors, r.settings}
}

func (r *reconciling) timeline() error {
	h, err := r.dialogs.batch.headOf(r.at.number)
	if err != nil {
		return err
	}
	for parts := r.parts(); !h.Deleted && int(r.at.part) < len(parts); r.at.part++ {
		if err := parts[r.at.part](&h); err != nil || r.room == 0 {
			return err
		}
		r.at.after = ""
	}
	r.room--
	r.at.number++
	r.at.part = 0
	r.at.after = ""
	r.at.seq = 0
	return nil
}

// participants gives each of them a dialog, and its place in the recipient set.
func (r *reconciling) participants(h *tidemark.Head) error {
	b := r.dialogs.batch
	c, err := b.view.conversation(h.Number)
	if err != nil || c.Version == 0 {
		return err
	}
	if err := r.dialogs.noteConversation(h.Number, &c); err != nil {
		return err
	}
	some, err := b.view.participants(h, tidemark.Principal(r.at.after), r.room)
	if err == nil && !c.WithoutFanOut {
		err = r.addInboxes(h, some)
	}
	for i := 0; i < len(some) && err == nil; i++ {
		err = r.dialogs.Refresh(h.Number, &some[i], false)
		r.at.after = string(some[i].User)
		r.room--
	}
	return err
}

func (r *reconciling) addInboxes(h *tidemark.Head, participants []tidemark.Participant) error {
	b := r.dialogs.batch
	set, err := b.Recipients(h.Number)
	if err != nil {
		return err
	}
	inboxes := slices.Clip(set.Inboxes)
	for i := range participants {
		inbox := tidemark.InboxOf(participants[i].User)
		if _, found := slices.BinarySearch(set.Inboxes, inbox); !found && len(inboxes) < reconcileRecipients {
			inboxes = append(inboxes, inbox)
		}
	}
	if len(inboxes) == len(set.Inboxes) {
		return nil
	}
	slices.Sort(inboxes)
	return b.SetRecipients(h.Number, &RecipientSet{Version: set.Version + 1, Inboxes: inboxes})
}

// cursors makes dialogs of those of users.
func (r *reconciling) cursors(h *tidemark.Head) error {
	b := r.dialogs.batch
	left, err := b.view.remains(h.Number)
	if err != nil {
		return err
	}
	var users []tidemark.ReaderID
	from := appendCursorKey(nil, h.Number, tidemark.ReaderID(r.at.after+"\x00"))
	err = b.view.scan(from[:numberPrefixBytes], from, func(key, record []byte) (bool, error) {
		c, err := decodeCursor(key, record)
		if c.version == 0 && isUser(c.Reader) && !left.hides(&c) {
			users = append(users, c.Reader)
		}
		r.at.after = string(c.Reader)
		r.room--
		return r.room > 0, err
	})
	for i := 0; i < len(users) && err == nil; i++ {
		err = r.dialogs.edit(h.Number, users[i], func(*cursorRecord) bool { return true })
	}
	return err
}

// settings finds the mutes of a user.
func (r *reconciling) settings(h *tidemark.Head) error {
	if _, ok := ownerOfSettings(h.Timeline); !ok {
		return nil
	}
	for r.at.seq = max(r.at.seq, h.First-1); r.at.seq < h.Last && r.room > 0; r.at.seq++ {
		record, err := r.dialogs.batch.record(h.Number, r.at.seq+1)
		if err != nil {
			return err
		}
		m, _, err := decodeRecord(h.Timeline, appendMessageKey(nil, h.Number, r.at.seq+1), record)
		if err != nil {
			return err
		}
		if err := r.dialogs.TakeSetting(h, &m); err != nil {
			return err
		}
		r.room--
	}
	return nil
}
