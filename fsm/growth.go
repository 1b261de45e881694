package fsm

import (
	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
)

// Grows reports whether an encoded command adds to the stored data. A node with a full disk refuses
// such a command. An Ack counts as one that does not: it mostly overwrites a cursor, and lets
// policies trim. Neither do changes of access, removals of participants and the audit trail: a full
// disk must not delay a revocation.
//
// It judges as if the store were empty. Machine.Weigh knows the state.
func Grows(command []byte) bool { return scale{store: noSizes{}}.load(command).Growth == raftlog.Adds }

// growth judges the commands whose weight does not read the store. Those that have no case add to it.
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
	after := settingsAfter(before, &c.Change, s.store.Level())
	creates := e.First == 0 && (after != before || founds(&before, &c.Change, s.store.Level()))
	fillsSet := before.WithoutFanOut && !after.WithoutFanOut
	if err != nil || creates || fillsSet {
		return raftlog.Adds
	}
	return raftlog.Trades
}

// sizes is what a scale reads; a *pebblestore.Store is one.
type sizes interface {
	featureSizes
	Extent(id tidemark.TimelineID, first, end tidemark.SeqID, limit int) (query.Extent, error)
	SettingsOf(tidemark.TimelineID) (tidemark.Conversation, error)
	CountRecipients(tidemark.TimelineID) (uint64, error)
	AlwaysFansOut(tidemark.TimelineID) (bool, error)
	CountRevised(tidemark.TimelineID, tidemark.SeqID) (int, error)
	Level() uint32
	TrimGrows(id tidemark.TimelineID, first tidemark.SeqID, limit int) (bool, error)
	CleanUpGrows(number uint64) (bool, error)
}

// noSizes are those of an empty store.
type noSizes struct{}

func (noSizes) Extent(tidemark.TimelineID, tidemark.SeqID, tidemark.SeqID, int) (query.Extent, error) {
	return query.Extent{}, nil
}

func (noSizes) SettingsOf(tidemark.TimelineID) (tidemark.Conversation, error) {
	return tidemark.Conversation{}, nil
}

func (noSizes) CountRecipients(tidemark.TimelineID) (uint64, error)              { return 0, nil }
func (noSizes) AlwaysFansOut(tidemark.TimelineID) (bool, error)                  { return false, nil }
func (noSizes) TrimGrows(tidemark.TimelineID, tidemark.SeqID, int) (bool, error) { return false, nil }
func (noSizes) CleanUpGrows(uint64) (bool, error)                                { return false, nil }

func (noSizes) CountRevised(tidemark.TimelineID, tidemark.SeqID) (int, error) { return 0, nil }
func (noSizes) Level() uint32                                                 { return 0 }
