package housekeeping

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"tidemark"
	"tidemark/fsm"
	"tidemark/internal/query"
	"tidemark/pebblestore"
	"tidemark/pebblestore/storetest"
)

// roomyStore has the memory for some ten thousand references, which would be slow in tiny tables.
func roomyStore(t *testing.T) *pebblestore.Store {
	options := storetest.Options(t, vfs.NewMem())
	options.BlockCacheBytes = 64 << 20
	options.MemtableBytes = 16 << 20
	return storetest.OpenAt(t, "store", options)
}

func (n *soleNode) wantUnread(t *testing.T, user tidemark.Principal, want uint64) {
	t.Helper()
	page, err := n.store.CursorsIn(tidemark.ReaderID(user), []tidemark.TimelineID{tidemark.InboxOf(user)})
	if err != nil || len(page.Unread) != 1 || page.Unread[0] != want {
		t.Fatalf("%s has %v unread, %v; want %d", user, page.Unread, err, want)
	}
}

// fillGroup gives a conversation the participants p0, p1 and so on, and messages to all of them.
func (n *soleNode) fillGroup(id tidemark.TimelineID, participants, messages int) {
	var change tidemark.ParticipantChange
	for i := range participants {
		change.Add = append(change.Add, tidemark.Join{User: tidemark.Principal(fmt.Sprint("p", i))})
	}
	commands := [][]byte{fsm.SetParticipants{Timeline: id, Change: change}.Encode()}
	for i := range messages {
		d := tidemark.Draft{Timeline: id, ID: tidemark.MessageID(fmt.Sprint(i)), Sender: "ann", ClientTime: tidemark.NoTime}
		commands = append(commands, fsm.Append{Draft: d, FanOut: tidemark.FanOut{Recipients: true}}.Encode())
	}
	n.apply(commands...)
}

// newLeader returns a keeper that remembers nothing, and the store that counts its looks at timelines.
func (n *soleNode) newLeader(interval time.Duration) (*Keeper, *watchedStore) {
	store := &watchedStore{Store: n.store}
	return New(Options{Node: n, Store: store, Interval: interval}), store
}

func TestDeletedGroupIsCountedOutWithoutASearch(t *testing.T) {
	t.Parallel()
	n := newSoleNode(t, roomyStore(t))
	n.fillGroup("conv/1", 100, 105)
	n.apply(fsm.DeleteTimeline{Timeline: "conv/1"}.Encode())
	n.wantUnread(t, "p0", 5)
	keeper, store := n.newLeader(time.Hour)
	keeper.doRound(t.Context())
	n.wantUnread(t, "p0", 0)
	if store.looks != 0 {
		t.Errorf("the leader has looked at %d timelines", store.looks)
	}
}

// A store of a lower level counts deleted and withheld messages as unread, and says that all is settled. Once raised,
// each leader continues where the last one has stopped.
func TestCountsOfALowerLevelAreRepairedOnce(t *testing.T) {
	t.Parallel()
	s := roomyStore(t)
	n := &soleNode{store: s, machine: fsm.New(s, fsm.Options{}), now: time.Unix(1_800_000_000, 0)}
	n.apply(fsm.RaiseLevel{Level: fsm.LevelCleanUp - 1}.Encode())
	const participants = searchLooks + 50
	n.fillGroup("conv/deleted", participants, 35)
	n.fillGroup("conv/edited", 1, 2)
	edit := tidemark.Draft{Timeline: "conv/edited", ID: "edit", Payload: []byte("new"), ClientTime: tidemark.NoTime}
	n.apply(
		fsm.SetParticipants{Timeline: "conv/edited", Change: tidemark.ParticipantChange{Remove: []tidemark.Principal{"p0"}}}.Encode(),
		fsm.Revise{Draft: edit, SeqID: 1}.Encode(), fsm.DeleteTimeline{Timeline: "conv/deleted"}.Encode())
	n.apply(fsm.Settle{Index: s.Applied().Index}.Encode())
	n.wantUnread(t, "p0", 2+2)
	n.wantUnread(t, "p99", 2)

	n.apply(fsm.RaiseLevel{Level: fsm.LevelCleanUp}.Encode())
	for leader, want := range []int{searchLooks, participants + 1 - searchLooks, 0} {
		keeper, store := n.newLeader(time.Nanosecond) // each round has time for one step
		if keeper.doRound(t.Context()); store.looks != want {
			t.Errorf("leader %d looks at %d timelines; want %d", leader+1, store.looks, want)
		}
	}
	n.wantUnread(t, "p0", 1)
	n.wantUnread(t, "p99", 0)
}

// deletedWithARun deletes a conversation of 20 messages, of which all but the last are archived. It returns the content
// of the run.
func deletedWithARun(t *testing.T, n *soleNode) []byte {
	n.apply(fsm.NameCluster{ID: tidemark.ClusterID{1}}.Encode(), fsm.TendArchive{Begin: true}.Encode())
	n.fillGroup("conv/1", 2, 20)
	plan, err := n.store.Archive().Plan("conv/1", &tidemark.Policy{ArchiveAfter: 1, KeepHot: 1}, 1<<62, 0)
	if err != nil {
		t.Fatal(err)
	}
	object := plan.Run.Object
	object.Owner, object.Generation = n.store.Applied().History, 1
	n.apply(fsm.Archive{Object: object.String(), First: 1, Hash: plan.Run.Hash, Referenced: plan.Referenced}.Encode())
	n.apply(fsm.DeleteTimeline{Timeline: "conv/1"}.Encode())
	n.wantUnread(t, "p1", 19)
	return plan.Content
}

// The delivery lists of archived messages come from their object. Only if that stays away are all inboxes searched.
func TestReferencesToADeletedRunAreCountedOut(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		failure          error
		failures, rounds int
		searches         bool
	}{
		"the object is there":  {nil, 0, 1, false},
		"a short outage":       {errors.New("outage"), maxFailedFetches - 1, maxFailedFetches, false},
		"a long outage":        {errors.New("outage"), maxFailedFetches, maxFailedFetches, true},
		"the object is erased": {errRunGone, 1, 1, true},
	} {
		check := func(t *testing.T) {
			n := newSoleNode(t, storetest.Open(t, nil))
			content := deletedWithARun(t, n)
			keeper, store := n.newLeader(time.Hour)
			keeper.cleaner.fetch = func(_ context.Context, run *query.Run) (*query.RunContent, error) {
				if test.failures--; test.failures >= 0 {
					return nil, test.failure
				}
				return pebblestore.ParseRun(run, content)
			}
			for range test.rounds {
				keeper.doRound(t.Context())
				time.Sleep(keeper.Interval)
			}
			n.wantUnread(t, "p1", 0)
			if left, err := n.store.Remains(); err != nil || len(left.Runs) > 0 || (store.looks > 0) != test.searches {
				t.Errorf("%+v is left after %d looks, %v", left, store.looks, err)
			}
		}
		t.Run(name, func(t *testing.T) { synctest.Test(t, check) })
	}
}
