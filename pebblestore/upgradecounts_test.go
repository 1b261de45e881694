package pebblestore_test

import (
	"testing"
	"time"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore/storetest"
	"tidemark/testbed/must"
)

// During a rolling upgrade the cluster stays at its old level, whose rules do not take an entry out of the count when an
// edit passes its inbox by. Only the search that follows the upgrade does. A small deletion has no such delay.
func TestAnInboxCountsAGoneEntryOnlyUntilTheSearchAfterAnUpgrade(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, nil)
	machine := fsm.New(s, fsm.Options{})
	apply := func(commands ...[]byte) {
		machine.ApplyBatch([]raftlog.Entry{{
			Index: s.Applied().Index + 1, Term: 1, Kind: raftlog.EntryCommands,
			Data: fsm.AppendEntry(nil, time.Unix(1_800_000_000, 0), commands),
		}})
	}
	const inbox = "inbox/bob"
	wantUnread := func(when string, want uint64) {
		t.Helper()
		if got := must.Get(s.CursorsIn("bob", []tidemark.TimelineID{inbox})).Unread[0]; got != want {
			t.Errorf("%s, the inbox counts %d as unread; want %d", when, got, want)
		}
	}
	draft := func(id tidemark.TimelineID, message tidemark.MessageID) tidemark.Draft {
		return tidemark.Draft{Timeline: id, ID: message, Sender: "ann", ClientTime: tidemark.NoTime}
	}
	apply(fsm.RaiseLevel{Level: fsm.LevelArchive}.Encode())
	for _, id := range []tidemark.TimelineID{"conv/deleted", "conv/edited"} {
		join := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}}
		apply(fsm.SetParticipants{Timeline: id, Change: join}.Encode(),
			fsm.Append{Draft: draft(id, "m"), FanOut: tidemark.FanOut{Recipients: true}}.Encode())
	}
	wantUnread("at first", 2)
	apply(fsm.DeleteTimeline{Timeline: "conv/deleted"}.Encode())
	wantUnread("after a deletion", 1)

	leave := tidemark.ParticipantChange{Remove: []tidemark.Principal{"bob"}}
	apply(fsm.SetParticipants{Timeline: "conv/edited", Change: leave}.Encode(),
		fsm.Revise{Draft: draft("conv/edited", "edit"), SeqID: 1}.Encode())
	if m, _, err := s.Get(inbox, 4); err != nil || m.Source == nil || !m.Source.Gone {
		t.Fatalf("the entry of the edited message is %+v, %v", m, err)
	}
	wantUnread("after an edit at the old level", 1)

	apply(fsm.RaiseLevel{Level: fsm.Level}.Encode())
	if must.Get(s.Search()).Index == 0 {
		t.Fatal("the upgrade has begun no search")
	}
	first, last, _, err := s.Unmarked(inbox, 0)
	must.Get(0, err)
	apply(fsm.Tidy{Timeline: inbox, First: first, Last: last}.Encode())
	wantUnread("after the search", 0)
}
