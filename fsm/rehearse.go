package fsm

import (
	"errors"
	"slices"
	"strings"
	"time"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
)

// Rehearse says what an encoded command would do if it were applied next, with the leader's time now. It changes
// nothing, and does not wait for the entry that is being applied.
//
// It has no rules of its own: it applies the command to a batch that stops at the first write. Each command judges
// before it writes, so one that ends without a write has its true result.
func (m *Machine) Rehearse(encoded []byte, now time.Time) raftlog.Rehearsal {
	c := spareCommands.Get().(*command)
	defer c.release()
	if decodeCommand(encoded, c) != nil {
		return raftlog.Rehearsal{Writes: true}
	}
	if c.kind == kindAct && len(c.act.Command) > 0 {
		return m.rehearseAct(*c.act, now)
	}
	if c.kind == kindNameCluster { // it changes only the applied record, which no batch shows
		return raftlog.Rehearsal{Writes: true}
	}
	var r raftlog.Rehearsal
	writes, err := m.store.Rehearse(func(batch *pebblestore.Batch, applied raftlog.Applied) (err error) {
		t := transition{
			batch: batch, time: tidemark.Time(now.UnixNano()), index: applied.Index + 1, applied: &applied,
			planted: &plantedState{},
		}
		r.Position = tidemark.Position{History: applied.History, Index: applied.Index}
		batch.Archive().SetTime(t.time)
		t.beginCommand()
		r.Result, err = t.apply(c)
		if archived, ok := errors.AsType[*query.ArchivedError](err); ok {
			r.Result, err = ArchivedResult{archived.Run}, nil
		}
		return err
	})
	if writes || err != nil { // apply stops the node if it needs what cannot be read
		return raftlog.Rehearsal{Writes: true}
	}
	r.Known = isRetry(r.Result)
	if appended, ok := r.Result.(AppendResult); ok {
		conflict, ok := errors.AsType[*tidemark.SequenceConflictError](appended.Err)
		r.Early = ok && conflict.Expected > conflict.Last
	}
	return r
}

// rehearseAct rehearses the command of an act. If that changes nothing, the record of the act is all that is left.
func (m *Machine) rehearseAct(a Act, now time.Time) raftlog.Rehearsal {
	r := m.Rehearse(a.Command, now)
	if _, archived := r.Result.(ArchivedResult); r.Writes || archived || isUnrecorded(r.Result) {
		return r
	}
	outcome, err := outcomeOf(r.Result)
	if err != nil {
		return raftlog.Rehearsal{Writes: true}
	}
	a.Command, a.Outcome = nil, outcome
	r.Record = a.Encode()
	return r
}

// isRetry reports whether a result is that of message ids which are all known.
func isRetry(result any) bool {
	switch r := result.(type) {
	case AppendResult:
		return r.Duplicate
	case AppendBatchResult:
		return !slices.ContainsFunc(r.Results, func(item AppendResult) bool { return !item.Duplicate })
	case ReviseResult:
		return r.Duplicate
	case SetParticipantsResult:
		return r.Message.Duplicate
	}
	return false
}

// nameCaller completes the load of a command that callers ask for.
func nameCaller(load *raftlog.Load, c *command) {
	switch c.kind {
	case kindAppend:
		load.User, load.Own = c.append.Draft.Sender, c.append.Participant
	case kindAppendBatch:
		for i := 0; i < len(c.batch.Items) && !load.Own; i++ {
			load.User, load.Own = c.batch.Items[i].Draft.Sender, c.batch.Items[i].Participant
		}
	case kindRevise:
		load.User, load.Own = c.revise.Draft.Sender, c.revise.Participant
	case kindParticipants:
		c.participants.nameUsers(load)
	case kindAck:
		load.User, load.Own = string(c.ack.Reader), true
	case kindDeleteCursors:
		if c.deleteCursors.IdleSince != tidemark.NoTime { // a job's
			return
		}
		load.User, load.Own = string(c.deleteCursors.Cursors[0].Reader), true
	case kindSetRecipients, kindUpdate, kindTrim, kindDelete:
	case kindAct: // it has the load of its command
		return
	default:
		user, asked := featureCaller(c)
		if !asked {
			load.Rehearsed, load.Own = false, false
			return
		}
		load.User, load.Own = string(user), true
	}
	load.User = tidemark.UserOf(load.User)
	load.Rehearsed = true
}

func (s *SetParticipants) nameUsers(load *raftlog.Load) {
	load.User = string(s.Actor)
	load.Own = len(s.Change.Add) == 0 && slices.Equal(s.Change.Remove, []tidemark.Principal{s.Actor})
	if m := s.Message; m != nil {
		load.User = m.Draft.Sender
		load.Own = load.Own || m.Participant
	}
	if len(s.Change.Add) == 0 {
		return
	}
	var joiners strings.Builder
	for _, join := range s.Change.Add {
		joiners.WriteByte('\n')
		joiners.WriteString(string(join.User))
	}
	joiners.WriteByte('\n')
	load.Joiners = joiners.String()
}
