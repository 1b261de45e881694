package fsm

import (
	"errors"
	"fmt"
	"slices"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
)

// maxBatchBytes bounds the data of the entries in one store batch, which is held in memory. An
// entry is never split.
const maxBatchBytes = 8 << 20

// ApplyBatch applies committed entries, which must be in log order, and returns when their effect
// is visible. It does not wait for the disk.
//
// The result has one element for each entry: one result for each command, or nil if the entry is a
// membership or was applied before. Indexes may have gaps, where Raft keeps entries of its own.
//
// If an entry cannot be applied, ApplyBatch ends the process through Options.Fatal. It applies
// neither that entry nor a later one; the entries before it may or may not be applied.
func (m *Machine) ApplyBatch(entries []raftlog.Entry) [][]any {
	m.writing.Lock()
	defer m.writing.Unlock()
	if m.stopped != nil {
		m.stop(m.stopped)
	}
	results := make([][]any, len(entries))
	run := run{machine: m}
	defer run.discard()
	for i := range entries {
		m.writing.Step()
		e := &entries[i]
		if i > 0 && e.Index <= entries[i-1].Index {
			err := fmt.Errorf("%w: it follows entry %d", errFault, entries[i-1].Index)
			m.stop(cannotApply(e, "", err))
		}
		if m.store.PinDue(e.Index) {
			if !plantedPinAmidBatch() {
				run.commit()
			}
			m.store.TakePin()
		}
		if !run.open {
			run.begin()
		}
		if e.Index <= run.applied.Index {
			continue
		}
		results[i] = run.apply(e)
		if run.bytes >= m.batchBytes {
			run.commit()
		}
	}
	run.commit()
	return results
}

// run is one store batch over consecutive entries.
type run struct {
	machine *Machine
	batch   *pebblestore.Batch
	open    bool
	// applied is the applied record after the batch.
	applied raftlog.Applied
	// entries and bytes are the size of the batch.
	entries, bytes int
}

// transition is the application of one entry, shared by its commands.
type transition struct {
	batch *pebblestore.Batch
	// time is the leader's clock when it proposed the entry.
	time  tidemark.Time
	index uint64
	seed  Seed
	// applied is the applied record of the entry before, with the changes that this entry has made.
	applied *raftlog.Applied
	// delivered counts the records that the commands write beyond one each, such as references. Each
	// counts as deliveredBytes. Machine.Weigh must foresee them.
	delivered int
	// upcoming is memory for prefetch.
	upcoming []pebblestore.Upcoming
	// erasing says that the present command is a write of a user's erasure.
	erasing bool
	// begun counts the commands so far, and the parts of an Acks.
	begun   int
	planted *plantedState
}

func (t *transition) beginCommand() {
	t.batch.BeginCommand(t.index, t.begun)
	t.begun++
}

// deliveredBytes is the size of one reference against maxBatchBytes: roughly the bytes that it and
// the head of its inbox take in a store batch.
const deliveredBytes = 256

// runWrites is about the records that a change of a run writes.
const runWrites = rule4TrimMessages

func (r *run) begin() {
	r.batch, r.open = r.machine.store.NewBatch(), true
	r.applied = r.machine.store.Applied()
	r.entries, r.bytes = 0, 0
}

// discard drops an open batch. One is open if Options.Fatal unwinds the stack, as in tests.
func (r *run) discard() {
	if r.open {
		r.batch.Discard()
	}
}

func (r *run) commit() {
	if !r.open {
		return
	}
	r.open = false
	if r.entries == 0 {
		r.batch.Discard()
		return
	}
	r.batch.SetApplied(r.applied)
	if err := r.batch.Commit(); err != nil {
		r.batch.Discard()
		last := raftlog.Entry{Index: r.applied.Index, Term: r.applied.Term}
		r.machine.stop(cannotApply(&last, fmt.Sprintf("commit of %d entries up to it", r.entries), err))
	}
	r.machine.waiters.publish(r.applied.Index)
}

// apply applies one entry to the batch.
func (r *run) apply(e *raftlog.Entry) []any {
	if e.Term < r.applied.Term {
		err := fmt.Errorf("%w: its term is less than %d, that of the entry %d before it",
			tidemark.ErrCorrupt, r.applied.Term, r.applied.Index)
		r.machine.stop(cannotApply(e, "", err))
	}
	var results []any
	switch e.Kind {
	case raftlog.EntryCommands:
		results = r.applyCommands(e)
	case raftlog.EntryMembership:
		r.applied.Membership, r.applied.MembershipIndex = slices.Clone(e.Data), e.Index
		nameCluster(&r.applied.History, e.Cluster)
	default:
		err := fmt.Errorf("%w: it has the unknown kind %d", tidemark.ErrNewerFormat, e.Kind)
		r.machine.stop(cannotApply(e, "", err))
	}
	r.applied.Index, r.applied.Term = e.Index, e.Term
	r.entries++
	r.bytes += len(e.Data)
	return results
}

func (r *run) applyCommands(e *raftlog.Entry) []any {
	scratch := &r.machine.scratch
	decoded, err := decodeEntry(e.Data, scratch.commands)
	if err != nil {
		r.machine.stop(cannotApply(e, "", err))
	}
	scratch.commands = decoded.commands
	results := make([]any, len(decoded.commands))
	t := transition{
		batch: r.batch, time: decoded.leaderTime, index: e.Index, seed: decoded.seed, applied: &r.applied,
		planted: &r.machine.planted, upcoming: scratch.upcoming[:0],
	}
	r.batch.Archive().SetTime(t.time)
	r.plantedDeliverLate(&t, e)
	for i := range decoded.commands {
		at := i % len(scratch.group)
		if at == 0 {
			r.decodeGroup(e, decoded.commands, i)
		}
		t.beginCommand()
		if results[i], err = t.apply(&scratch.group[at]); err != nil {
			archived, ok := errors.AsType[*query.ArchivedError](err)
			if !ok {
				r.cannotApply(e, i, err)
			}
			results[i] = ArchivedResult{archived.Run}
		}
	}
	if !r.applied.History.Cluster.IsZero() {
		r.applied.Time = max(r.applied.Time, t.time)
	}
	r.batch.EndEntry(e.Index, t.time, r.batch.Level() >= LevelChangeFeed)
	r.bytes += (t.delivered + t.featureWrites()) * deliveredBytes
	if writes := int64(len(results) + t.delivered); len(results) > 1 && writes > r.machine.heaviest.Load() {
		r.machine.heaviest.Store(writes)
	}
	return results
}

// decodeGroup decodes the commands from first on, as many as scratch can hold, and prefetches what their appends need.
func (r *run) decodeGroup(e *raftlog.Entry, commands [][]byte, first int) {
	scratch := &r.machine.scratch
	upcoming := scratch.upcoming[:0]
	for i := first; i < min(first+len(scratch.group), len(commands)); i++ {
		c := &scratch.group[i-first]
		if err := decodeCommand(commands[i], c); err != nil {
			r.cannotApply(e, i, err)
		}
		if c.kind == kindAppend {
			d := &c.append.Draft
			entry := pebblestore.Upcoming{
				Timeline: d.Timeline, ID: d.ID, User: tidemark.UserOf(d.Sender),
				Tags: d.Attributes.Value(tidemark.TagsAttribute),
			}
			upcoming = append(upcoming, entry)
		}
	}
	r.batch.Prefetch(upcoming)
}

// cannotApply stops the machine at command i of an entry.
func (r *run) cannotApply(e *raftlog.Entry, i int, err error) {
	r.machine.stop(cannotApply(e, fmt.Sprintf("command %d of %d", i+1, len(r.machine.scratch.commands)), err))
}

// apply returns the command's result, or an error that stops the machine. A command may also return a
// *query.ArchivedError, but only before its first write.
func (t *transition) apply(c *command) (any, error) {
	switch c.kind {
	case kindAppend:
		return answer(t.appendWithVersion(&c.append))
	case kindAppendBatch:
		return boxed(t.appendBatch(&c.batch))
	case kindAck:
		return answer(t.ack(&c.ack))
	case kindAcks:
		return boxed(t.acks(c.acks))
	case kindNoop:
		return NoopResult{}, nil
	case kindRaiseLevel:
		return boxed(t.raiseLevel(&c.raiseLevel))
	case kindNameCluster:
		return boxed(t.nameCluster(&c.nameCluster))
	case kindSetRecipients:
		return answer(t.setRecipients(&c.setRecipients))
	case kindTrim:
		return answer(t.trim(&c.trim))
	case kindDelete:
		return answer(t.deleteTimeline(&c.deleteTimeline))
	case kindUpdate:
		return answer(t.updateTimeline(&c.updateTimeline))
	case kindSetPolicy:
		return answer(t.setPolicy(&c.setPolicy))
	case kindImport:
		return answer(importing{t}.importHistory(&c.imp))
	case kindRevise:
		return answer(t.reviseWithVersion(&c.revise))
	case kindDeleteCursors:
		return answer(t.deleteCursors(&c.deleteCursors))
	case kindChangeAccess:
		return answer(t.changeAccess(c.changeAccess))
	case kindAct:
		return t.act(c.act)
	case kindParticipants:
		return answer(t.setParticipants(c.participants))
	default:
		return t.applyUpkeep(c)
	}
}

// applyUpkeep is apply for the commands that no caller asks for: the leader proposes them by itself.
func (t *transition) applyUpkeep(c *command) (any, error) {
	switch c.kind {
	case kindTrimChanges:
		return answer(t.trimChanges(&c.trimChanges))
	case kindTidy:
		return answer(t.tidy(&c.tidy))
	case kindSettle:
		return boxed(t.settle(&c.settle))
	case kindCleanUp:
		return answer(t.cleanUp(c.cleanUp))
	case kindArchive:
		return answer(t.archiving().archive(c.archive))
	case kindThaw:
		return answer(t.archiving().thaw(c.thaw))
	case kindTendArchive:
		return answer(t.archiving().tend(c.tendArchive))
	default:
		return t.applyFeature(c)
	}
}

// raiseLevel applies one RaiseLevel.
func (t *transition) raiseLevel(c *RaiseLevel) (RaiseLevelResult, error) {
	if c.Level > Level {
		return RaiseLevelResult{}, fmt.Errorf("%w: the cluster is raised to feature level %d; this build knows %d",
			tidemark.ErrNewerFormat, c.Level, Level)
	}
	if before := t.batch.Level(); c.Level > before {
		t.batch.SetLevel(c.Level)
		if before < LevelChangeFeed && c.Level >= LevelChangeFeed {
			if err := t.batch.StartFeed(t.feedID(), t.index); err != nil {
				return RaiseLevelResult{}, err
			}
		}
		if before < LevelSettle || before < LevelCleanUp && c.Level >= LevelCleanUp {
			// Nothing says what earlier deletions and edits have left.
			if err := t.unsettle(); err != nil {
				return RaiseLevelResult{}, err
			}
		}
		if err := t.announceViews(before, c.Level); err != nil {
			return RaiseLevelResult{}, err
		}
		if err := t.onRaiseLevel(before, c.Level); err != nil {
			return RaiseLevelResult{}, err
		}
	}
	return RaiseLevelResult{t.batch.Level()}, nil
}

// nameCluster applies one NameCluster.
func (t *transition) nameCluster(c *NameCluster) (result NameClusterResult, err error) {
	a := t.applied
	before := a.History
	nameCluster(&a.History, c.ID)
	if a.History != before && a.Parent.Index > 0 {
		if err = t.batch.ForkFeed(restoredFeedID(a.Parent, c.ID), a.Parent.Index+1); err == nil {
			err = t.recordRestore()
		}
	}
	return NameClusterResult{a.History}, err
}

// nameCluster starts the history of a cluster that has no name yet.
func nameCluster(h *tidemark.History, id tidemark.ClusterID) {
	if h.Cluster.IsZero() && !id.IsZero() {
		*h = tidemark.History{Cluster: id, Epoch: 1}
	}
}
