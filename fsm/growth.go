package fsm

import (
	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// WeighGrowth is Weigh for a node whose disk is nearly full. Weigh takes a command for a trade by its kind, because it
// runs for each proposal. WeighGrowth also looks up whether the command adds more than it removes.
func (m *Machine) WeighGrowth(encoded []byte) raftlog.Load {
	load := m.Weigh(encoded)
	if load.Growth == raftlog.Trades {
		if adds, err := m.tradeAdds(encoded); adds || err != nil {
			load.Growth = raftlog.Adds
		}
	}
	return load
}

func (m *Machine) tradeAdds(encoded []byte) (bool, error) {
	c := spareCommands.Get().(*command)
	defer c.release()
	if err := decodeCommand(encoded, c); err != nil {
		return false, err
	}
	switch c.kind {
	case kindAck:
		return m.addsCursor(c.ack)
	case kindAcks:
		if c.acks.AllTags { // each participant gets a mark for its tags
			return true, nil
		}
		return m.addsCursor(c.acks.Acks...)
	case kindTrim: // Weigh has found that its marks take more than it frees
		return true, nil
	case kindDelete:
		return m.store.DeletionGrows(c.deleteTimeline.Timeline, rule9GoneReferences)
	case kindChangeAccess:
		a := &c.changeAccess.AccessChange
		grants := a.Action == tidemark.GrantVerbs && !a.Grant.Deny
		return grants || a.Action == tidemark.AssignRole || a.Action == tidemark.CreateKey, nil
	case kindAct:
		if len(c.act.Command) > 0 {
			return m.tradeAdds(c.act.Command)
		}
	}
	return false, nil
}

// addsCursor reports whether an item would write although its reader has no cursor in its timeline.
func (m *Machine) addsCursor(acks ...Ack) (bool, error) {
	for _, a := range acks {
		for i := range a.Items {
			lacks, err := m.store.LacksCursor(a.Items[i].Timeline, a.Reader)
			if err != nil {
				return false, err
			}
			one := Ack{Reader: a.Reader, Items: a.Items[i : i+1], Rewind: a.Rewind}
			if lacks && m.Rehearse(one.Encode(), m.store.Applied().Time.Go()).Writes {
				return true, nil
			}
		}
	}
	return false, nil
}

// growth judges the commands whose weight does not read the store. Those that have no case add to it. An Ack does not:
// it mostly overwrites a cursor, and lets policies trim. Neither does a change of access: a full disk must not delay a
// revocation.
func (s scale) growth(c *command) (raftlog.Growth, error) {
	switch c.kind {
	case kindNoop, kindRaiseLevel, kindNameCluster, kindTrimChanges, kindSettle, kindDeleteCursors, kindArchive,
		kindTendArchive:
		return raftlog.Frees, nil
	case kindAck, kindAcks, kindSetPolicy, kindChangeAccess: // each may write a first record
		return raftlog.Trades, nil
	case kindThaw:
		return freesIf(c.thaw.Lost, raftlog.Adds), nil
	case kindTidy: // it only marks references unless it compacts
		return freesIf(c.tidy.Compact, raftlog.Trades), nil
	case kindCleanUp:
		return s.cleanUpGrowth(c.cleanUp)
	}
	return raftlog.Adds, nil
}

func freesIf(frees bool, otherwise raftlog.Growth) raftlog.Growth {
	if frees {
		return raftlog.Frees
	}
	return otherwise
}

func (s scale) cleanUpGrowth(c *CleanUp) (raftlog.Growth, error) {
	if c.Search || c.Run != 0 || len(c.References) > 0 {
		return freesIf(len(c.References) == 0, raftlog.Trades), nil
	}
	grows, err := s.store.CleanUpGrows(c.Number)
	return freesIf(!grows, raftlog.Trades), err
}

// participantsGrowth lets removals and settings pass. One who leaves gets a notice in place of its records.
func (s scale) participantsGrowth(c *SetParticipants, e *query.Extent) raftlog.Growth {
	if len(c.Change.Add) > 0 || c.Message != nil {
		return raftlog.Adds
	}
	before, err := s.store.SettingsOf(c.Timeline)
	after := c.settingsAfter(before, s.store.Level())
	creates := e.First == 0 && (after != before || founds(&before, &c.Change, s.store.Level()))
	fillsSet := before.WithoutFanOut && !after.WithoutFanOut
	if err != nil || creates || fillsSet {
		return raftlog.Adds
	}
	return raftlog.Trades
}
