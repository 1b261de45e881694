package fsm

import (
	"math"

	"tidemark"
	"tidemark/internal/api/settings"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
)

// Weigh returns an upper bound of the work of an encoded command, for the proposer, and says whether the command can
// grow the store. It reads the store, but no result of any command depends on it: apply does what is committed,
// whatever that weighs.
func (m *Machine) Weigh(encoded []byte) raftlog.Load { return scale{store: m.store}.load(encoded) }

func (s scale) load(encoded []byte) raftlog.Load {
	c := spareCommands.Get().(*command)
	defer c.release()
	if decodeCommand(encoded, c) != nil {
		return raftlog.Load{Weight: 1, Alone: true}
	}
	load, err := s.weigh(c)
	load.Alone = load.Alone || err != nil // apply stops the node if it needs what cannot be read
	if load.Weight >= raftlog.LightWeight || load.Alone || c.kind == kindParticipants {
		nameCaller(&load, c)
	}
	return load
}

// HeaviestEntry returns the most records that an entry of several commands has written since New.
func (m *Machine) HeaviestEntry() int { return int(m.heaviest.Load()) }

// scale weighs commands. Its unit is that of transition.delivered, and one more for the command itself.
type scale struct {
	store *pebblestore.Store
	// erasing says that the command is a write of a user's erasure.
	erasing bool
}

func (s scale) weigh(c *command) (load raftlog.Load, err error) {
	switch c.kind {
	case kindAppend:
		return s.append(&c.append)
	case kindAppendBatch:
		return s.batch(&c.batch)
	case kindRevise:
		return s.revise(&c.revise)
	case kindUpdate:
		return s.update(&c.updateTimeline)
	case kindTrim:
		return s.trim(&c.trim)
	case kindSetRecipients:
		return s.recipients(&c.setRecipients)
	case kindParticipants:
		return s.participants(c.participants)
	case kindAct:
		return s.act(c.act), nil
	case kindDelete:
		return s.deletion(&c.deleteTimeline)
	case kindAck: // its reader takes turns as a conversation does
		load = raftlog.Load{Weight: 1 + len(c.ack.Items), Timeline: tidemark.TimelineID(c.ack.Reader)}
	case kindAcks:
		load = c.acks.load()
	case kindImport:
		load = raftlog.Load{Weight: 1 + len(c.imp.Items), Timeline: c.imp.Timeline}
		err = s.weighImport(&load, &c.imp)
		return load, err
	case kindTidy:
		entries := min(c.tidy.Last-c.tidy.First, rule9TidyEntries)
		load = raftlog.Load{Weight: 2 + int(entries), Timeline: c.tidy.Timeline}
	default:
		if load, known, err := s.weighFeature(c); known {
			return load, err
		}
		if load.Weight = ownWeight(c); load.Weight == 0 { // a step of a job, which finds its work in the state
			load = raftlog.Load{Weight: raftlog.MaxEntryWeight, Alone: true}
		}
	}
	load.Growth, err = s.growth(c)
	return load, err
}

// ownWeight weighs a command that shows its work without a look into the store. It returns 0 for any other.
func ownWeight(c *command) int {
	switch c.kind {
	case kindNoop, kindRaiseLevel, kindNameCluster, kindSetPolicy, kindTrimChanges, kindSettle, kindChangeAccess:
		return 1
	case kindDeleteCursors:
		return 1 + len(c.deleteCursors.Cursors)
	case kindArchive, kindThaw:
		return 1 + runWrites
	case kindTendArchive:
		return 1 + len(c.tendArchive.Orphans) + len(c.tendArchive.Collected)
	case kindCleanUp:
		if n := len(c.cleanUp.References); n > 0 {
			return 1 + n
		}
	}
	return 0
}

// append reads nothing for a plain append, except for the first one to a timeline.
func (s scale) append(a *Append) (load raftlog.Load, err error) {
	store, id := s.store, a.Draft.Timeline
	load = raftlog.Load{Weight: 1 + len(a.FanOut.Inboxes), Timeline: id, Reach: 1}
	if all, err := s.weighAppend(&load, &a.Draft); all || err != nil {
		return load, err
	}
	toSet := a.FanOut.Recipients || a.AsUser
	if !toSet {
		toSet, err = store.AlwaysFansOut(id)
	}
	if err != nil || !toSet {
		return load, err
	}
	recipients, err := store.CountRecipients(id)
	load.Weight += int(recipients)
	return load, err
}

func (s scale) batch(b *AppendBatch) (load raftlog.Load, err error) {
	load = raftlog.Load{Weight: 1}
	for i := range b.Items {
		item, err := s.append(&b.Items[i])
		if err != nil {
			return load, err
		}
		load.Weight += item.Weight + weighBatchItem(&item, load.Joins)
		load.Joins += item.Joins
		load.Reach += item.Reach
		if i == 0 {
			load.Timeline = item.Timeline
		} else if item.Timeline != load.Timeline {
			load.Timeline = ""
		}
	}
	return load, nil
}

// revise counts a mark for each inbox that has the message, and an entry for each that may learn of the revision.
// A redaction adds these entries too, while the text that it removes keeps its space until a compaction or a purge.
func (s scale) revise(c *Revise) (raftlog.Load, error) {
	load := raftlog.Load{Timeline: c.Draft.Timeline, Reach: 2}
	e, err := s.store.Extent(c.Draft.Timeline, c.SeqID, c.SeqID+1, 0)
	load.Weight = 1 + e.References
	if err == nil {
		err = s.addRevised(&load, c, &e)
	}
	if c.Redact && c.SeqID < e.First { // the message was trimmed
		load.Growth = raftlog.Frees
	}
	if c.SeqID > e.Last { // the message may be on its way
		load.Undoes = 2
	}
	if err == nil {
		err = s.weighRevision(&load, c)
	}
	return load, err
}

// addRevised adds the inboxes that get a revision's entry.
func (s scale) addRevised(load *raftlog.Load, c *Revise, e *query.Extent) (err error) {
	const (
		// Below fewInboxes, an exact count would cost more than it saves.
		fewInboxes = 64
		// Above manyInboxes, the marks and entries of those who have the message outweigh a log entry in any case.
		manyInboxes = raftlog.MaxEntryWeight / 2
	)
	id, participants := c.Draft.Timeline, 0
	if c.Redact {
		participants = min(e.Participants, rule3Recipients)
		load.Weight += e.Formers
	}
	if all, err := s.weighRevisionInboxes(load, c, e); all || err != nil {
		return err
	}
	inboxes := e.References + e.Recipients + participants
	switch present := max(e.Recipients, e.Participants); {
	case e.References > manyInboxes:
		inboxes = max(e.References, e.Recipients, participants)
	case e.References >= fewInboxes && present <= manyInboxes:
		var distinct int
		distinct, err = s.store.CountRevised(id, c.SeqID)
		inboxes = min(inboxes, distinct)
	}
	load.Weight += inboxes
	return err
}

// update tells former participants of a new lifetime. Any participant may become one meanwhile.
func (s scale) update(c *UpdateTimeline) (raftlog.Load, error) {
	load := raftlog.Load{Weight: 1}
	_, named, _ := c.Lifetime()
	if !named && len(c.Set) > 0 {
		return load, nil
	}
	e, err := s.store.Extent(c.Timeline, 0, 0, 0)
	if named {
		load = raftlog.Load{Weight: 1 + 2*min(e.Formers+e.Participants, rule15Formers), Timeline: c.Timeline, Reach: 2}
	}
	tells := named && e.Formers > 0
	if exists := e.First > 0; exists && len(c.Set) == 0 && !tells {
		load.Growth = raftlog.Frees
	}
	return load, err
}

// trim counts all entries before First, since other trims may take the oldest ones meanwhile.
func (s scale) trim(c *Trim) (raftlog.Load, error) {
	load := raftlog.Load{Timeline: c.Timeline, Weight: 1, Growth: raftlog.Frees}
	e, err := s.store.Extent(c.Timeline, 0, c.First, rule9GoneReferences)
	if c.First > e.Last+1 { // the messages may be on their way
		load.Undoes = 1
	}
	if c.First > e.First {
		most := tidemark.SeqID(rule4TrimMessages)
		if e.Archived { // a trim goes on to the end of a run
			most += runWrites
		}
		load.Weight += int(min(c.First-e.First, most)) + e.References
	}
	if err != nil || e.References == 0 {
		return load, err
	}
	grows, err := s.store.TrimGrows(c.Timeline, c.First, rule9GoneReferences)
	if grows {
		load.Growth = raftlog.Trades
	}
	return load, err
}

// deletion tells each present and former participant. It cannot count runs, or what an earlier one has left.
func (s scale) deletion(c *DeleteTimeline) (raftlog.Load, error) {
	const (
		// The range deletions of a timeline's tables cost about this much, and one record says that it was deleted.
		emptyWrites = 65
		// Marks and mutes take their user's turn, so Undoes misses the cursors and senders that they add meanwhile.
		lateWrites = 32
	)
	e, err := s.store.Extent(c.Timeline, 0, math.MaxUint64, rule9GoneReferences)
	senders := int(min(e.Last+1-e.First, raftlog.MaxEntryWeight))
	weight := emptyWrites + lateWrites + senders + e.References + e.Cursors + e.Recipients +
		2*(min(e.Participants, rule3Recipients)+e.Formers)
	load := raftlog.Load{Weight: weight, Alone: e.Archived || e.Remains, Timeline: c.Timeline, Undoes: 1}
	load.Growth = raftlog.Frees
	if e.References+e.Participants+e.Formers > 0 {
		load.Growth = raftlog.Trades
	}
	return load, err
}

// recipients counts the whole set, which is compared before and after the change.
func (s scale) recipients(c *SetRecipients) (raftlog.Load, error) {
	count, err := s.store.CountRecipients(c.Timeline)
	joins := len(c.Change.Add)
	load := raftlog.Load{Weight: 1 + 2*int(count) + joins, Timeline: c.Timeline, Joins: joins, Reach: 2}
	if count > 0 && err == nil {
		var delivers bool
		if delivers, err = s.store.AlwaysFansOut(c.Timeline); !delivers { // later appends may reach all who are there
			load.Joins += int(count)
		}
	}
	if joins == 0 && count > 0 { // without a set, the command may create the timeline
		load.Growth = raftlog.Frees
	}
	return load, err
}

func (s scale) participants(c *SetParticipants) (raftlog.Load, error) {
	const (
		// A participant gets its records, an entry in its inbox, a place in the set, and perhaps the message.
		joinWrites = 6
		// One who leaves gets a record as a former participant, and loses the cursors of its devices.
		removalWrites = 5 + rule15DeviceCursors
	)
	change := &c.Change
	e, err := s.store.Extent(c.Timeline, 0, 0, 0)
	load := raftlog.Load{Timeline: c.Timeline, Joins: len(change.Add), Reach: 4, Growth: s.participantsGrowth(c, &e)}
	takesSet := e.Participants == 0 && e.Recipients > 0 // a new conversation delivers to the set that it finds
	if change.Messenger || settings.Deliver(change) || takesSet {
		load.Reach += 2
		if !s.repeatsSettings(c) { // later appends may reach all who are there
			load.Joins += e.Recipients + min(e.Participants, rule3Recipients)
		}
	}
	load.Weight = 1 + 2*(load.Joins-len(change.Add)) +
		joinWrites*len(change.Add) + removalWrites*len(change.Remove)
	// The join that makes a channel takes all participants out of the set.
	if len(change.Add) > e.Room {
		load.Weight += e.Recipients
	} else if len(change.Add) > 0 || change.FanOut != nil { // the latter may undo such a join
		load.Room = e.Room - len(change.Add)
		load.Overflow = e.Recipients
	}
	if e.Participants-len(change.Remove) <= pebblestore.MaxJournaledParticipants {
		load.Weight += e.Participants + len(change.Add) // their dialogs may begin or cease to be polled
	}
	if c.Message != nil && err == nil {
		err = s.weighParticipantsMessage(&load, &c.Message.Draft)
		load.Weight += 1 + e.Recipients + len(c.Message.FanOut.Inboxes)
	}
	return load, err
}

// repeatsSettings reports whether a change leaves the settings as they are, as when each join names messenger. A
// waiting command that does change them counts all participants as joins, which makes this one heavy again.
func (s scale) repeatsSettings(c *SetParticipants) bool {
	before, err := s.store.SettingsOf(c.Timeline)
	return err == nil && before.Version != 0 && c.settingsAfter(before, s.store.Level()) == before
}

func (s scale) act(a *Act) raftlog.Load {
	if len(a.Command) == 0 {
		return raftlog.Load{Weight: 1, Growth: raftlog.Trades} // a full disk must not hide an act
	}
	load := s.load(a.Command)
	load.Weight++
	return load
}
