package device

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"tidemark/device/internal/record"
	"tidemark/device/internal/stream"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

var update = flag.Bool("update", false, "write the scripts of testdata/device from the stories")

// told requires that the app was told these things since the last call, in this order, and nothing else of their kinds.
func (w *world) told(want ...string) {
	got := slices.DeleteFunc(w.events, func(e string) bool {
		kind := strings.Fields(e)[0]
		return !slices.ContainsFunc(want, func(wanted string) bool { return strings.HasPrefix(wanted, kind) })
	})
	w.events = nil
	w.require(slices.Equal(got, want), "the app was told\n%s", strings.Join(got, "\n"))
}

func (w *world) show(id string) {
	w.do(input{Do: "follow", Timeline: id, Priority: OnScreen})
	w.settle()
	w.events = nil
}

func (w *world) pulled(times int) {
	w.require(w.ledger.Stats.Pulls == times, "%d pulls, want %d", w.ledger.Stats.Pulls, times)
}

// stories make the scripts of testdata/device. They say themselves what is right, so -update cannot bless a bug.
var stories = map[string]func(*world){
	"shuffled-pushes-cost-no-pull": func(w *world) {
		w.show("room")
		w.write("room", "bob", 4)
		for _, at := range []int{3, 1, 1, 0} {
			w.pass(90)
			w.deliver(at)
		}
		w.settle()
		w.told("arrived room 1 m1 text-m1", "arrived room 2 m2 text-m2", "arrived room 3 m3 text-m3",
			"arrived room 4 m4 text-m4")
		w.pulled(0)
	},
	"one-pull-for-all-holes": func(w *world) {
		w.show("hall")
		w.show("room")
		w.write("hall", "bob", 2)
		w.write("room", "bob", 5)
		w.deliver(1, 3, 6)
		w.news = nil
		w.pass(100)
		var asked []string
		for _, have := range w.requests[0].GetSync().GetHave() {
			for _, i := range have.Only {
				asked = append(asked, fmt.Sprint(have.Timeline, " ", i.First, "-", i.Last))
			}
		}
		w.require(slices.Equal(asked, []string{"hall 1-1", "room 1-1", "room 3-4"}), "asked for %v", asked)
		w.settle()
		w.pulled(1)
	},
	"conversations-come-by-the-inbox": func(w *world) {
		w.settle()
		w.write("conv/a", "bob", 2)
		w.revise("conv/a", 1, "better")
		w.settle()
		w.revise("conv/a", 2, "")
		w.settle()
		w.told("arrived conv/a 1 m1 text-m1", "arrived conv/a 2 m2 text-m2", "revised conv/a 1 text-m1 to better",
			"unread conv/a 0 2", "revised conv/a 2 text-m2 to", "unread conv/a 2 1")
		w.pulled(0)
		must.Get(0, w.store.Scan("", record.LastKey, func(key string, value []byte) error {
			w.require(!bytes.Contains(value, []byte("text-m2")), "%q still has what was redacted", key)
			return nil
		}))
	},
	"cold-start-and-scrolling-back": func(w *world) {
		w.write("conv/a", "bob", 9)
		w.markElsewhere("conv/a", 6, 2)
		w.settle()
		w.told("unread conv/a 0 3")
		for _, wanted := range []Interval{record.Span(8, 9), record.Span(1, 3), record.Span(1, 9)} {
			w.do(input{Do: "load", Timeline: "conv/a", First: wanted.First, Last: wanted.Last})
			w.settle()
		}
		w.told("loaded conv/a 8 9", "loaded conv/a 2 3", "loaded conv/a 4 7")
	},
	"an-unknown-outcome-is-sent-again": func(w *world) {
		w.submit(Append, "conv/a", "a", 0)
		w.submit(Append, "conv/a", "b", 0)
		for w.connect(); len(w.requests) == 0 || w.requests[0].GetAppend() == nil; w.answer() {
			w.serve()
		}
		w.serve()
		w.connected = false
		w.do(input{Do: "restart"})
		w.settle()
		w.told("outbox conv/a a queued 0", "outbox conv/a b queued 0", "outbox conv/a a sending 0",
			"outbox conv/a a sending 0", "outbox conv/a a sent 1", "outbox conv/a b sending 0",
			"outbox conv/a b sent 2")
		w.require(w.cluster.logs["conv/a"].last() == 2, "a message was doubled")
	},
	"the-echo-comes-before-the-answer": func(w *world) {
		w.show("room")
		w.submit(Append, "room", reusedID, 0)
		w.serve()
		w.deliver(0)
		w.told("removed room reused sent 1", "arrived room 1 reused own-m1")
		w.submit(Append, "room", reusedID, 0)
		w.settle()
		w.told("outbox room reused queued 0", "outbox room reused sending 0",
			"outbox room reused rejected 0 MESSAGE_ID_CONFLICT")
	},
	"a-full-store-acknowledges-nothing": func(w *world) {
		w.show("room")
		w.write("room", "bob", 1)
		w.storeFails = true
		w.deliver(0)
		w.require(len(w.events) == 0 && w.ledger.Timelines["room"].Complete == 0, "told %v", w.events)
		w.settle()
		w.told("arrived room 1 m1 text-m1")
		w.require(w.cluster.logs["room"].cursors["alice#phone"].delivered == 1, "it was not acknowledged")
	},
	"a-damaged-message-is-fetched-again": func(w *world) {
		w.show("room")
		w.write("room", "bob", 1)
		w.damage(0)
		w.settle()
		w.told("damaged room 0 1", "arrived room 1 m1 text-m1")
	},
	"trims-and-deletions": func(w *world) {
		w.write("conv/a", "bob", 3)
		w.show("conv/a")
		w.disconnect()
		w.cluster.logs["conv/a"].first = 3
		w.settle()
		w.told("trimmed conv/a 1 3")
		w.disconnect()
		w.remove("conv/a")
		w.settle()
		w.told("deleted conv/a 3 0", "unread conv/a 1 0")
	},
	"a-user-who-has-left-stays-away": func(w *world) {
		w.write("conv/a", "bob", 2)
		w.markElsewhere("conv/a", 1, 0)
		w.settle()
		w.disconnect()
		delete(w.cluster.logs["conv/a"].cursors, me)
		w.settle()
		_, back := w.cluster.logs["conv/a"].cursors[me]
		w.require(!back && !w.ledger.Timelines["conv/a"].Listed, "the cursor is back")
	},
	"what-was-trimmed-is-not-sent-again": func(w *world) {
		w.show("room")
		w.submit(Append, "room", "old", 0)
		w.settle()
		w.cluster.logs["room"].first = 2
		backup := w.cluster.clone()
		w.write("room", "bob", 1)
		w.settle()
		w.restore(backup)
		w.write("room", "carol", 1)
		w.settle()
		w.require(w.cluster.logs["room"].last() == 2, "it was sent again")
	},
	"a-restore-behind-the-gateway": func(w *world) {
		w.show("room")
		w.cluster.epoch++
		delete(w.tails, "room")
		ended := &pb.Problem{Title: "HISTORY_CHANGED", Status: 409, Metadata: map[string]string{"timeline": "room"}}
		w.do(input{Do: "receive"}, &pb.GatewayFrame{Content: &pb.GatewayFrame_Ended{Ended: ended}})
		w.write("room", "bob", 1)
		w.settle()
		w.told("history_changed", "arrived room 1 m1 text-m1")
	},
	"a-restored-cluster": func(w *world) {
		w.write("conv/a", "bob", 1)
		w.show("conv/a")
		backup := w.cluster.clone()
		w.submit(Append, "conv/a", "mine", 0)
		w.settle()
		w.events = nil
		w.restore(backup)
		w.write("conv/a", "carol", 1)
		w.settle()
		w.events = slices.DeleteFunc(w.events, func(e string) bool { return strings.Contains(e, myInbox) })
		w.told("history_changed", "diverged conv/a 2 1", "arrived conv/a 2 m3 text-m3", "arrived conv/a 3 mine own-m2")
	},
}

func allStories() map[string]func(*world) {
	all := maps.Clone(stories)
	maps.Copy(all, participationStories)
	maps.Copy(all, listStories)
	maps.Copy(all, rankStories)
	maps.Copy(all, raceStories)
	maps.Copy(all, aheadStories)
	maps.Copy(all, spaceStories)
	maps.Copy(all, refusalStories)
	maps.Copy(all, restoreStories)
	maps.Copy(all, intentStories)
	maps.Copy(all, recallStories)
	maps.Copy(all, unverifiedStories)
	maps.Copy(all, dialogStories)
	maps.Copy(all, tagStories)
	maps.Copy(all, aroundStories)
	maps.Copy(all, withheldStories)
	maps.Copy(all, version2Stories)
	maps.Copy(all, cutStories)
	maps.Copy(all, timerStories)
	maps.Copy(all, threadStories)
	maps.Copy(all, gapStories)
	maps.Copy(all, catchUpStories)
	maps.Copy(all, channelStories)
	maps.Copy(all, returnStories)
	maps.Copy(all, actStories)
	maps.Copy(all, roomStories)
	maps.Copy(all, regretStories)
	return all
}

// format returns a script with one step on each line.
func format(s *script) []byte {
	return append(bytes.ReplaceAll(record.Encode(s), []byte(`{"at":`), []byte("\n"+`{"at":`)), '\n')
}

func TestStories(t *testing.T) {
	for name, story := range allStories() {
		t.Run(name, func(t *testing.T) {
			w := newWorld(script{Name: name})
			w.tellStory(t, story)
			if *update {
				must.Get(0, os.WriteFile(scripts+"/"+name+".json", format(&w.script), 0o644))
			}
		})
	}
}

func (w *world) tellStory(t *testing.T, story func(*world)) {
	defer func() {
		if broken := recover(); broken != nil {
			t.Fatalf("%v\n%s", broken, format(&w.script))
		}
	}()
	story(w)
	w.checkEqual()
}

func TestTenThousandHoles(t *testing.T) {
	w := newWorld(script{})
	w.recording = false
	w.show("room")
	for i := range 20_000 {
		w.cluster.add(&pb.Message{Timeline: "room", MessageId: fmt.Sprint(i)})
	}
	w.push()
	isOdd := func(f *pb.GatewayFrame) bool { return f.GetMessages().Messages[0].SeqId%2 == 1 }
	w.news = slices.DeleteFunc(w.news, isOdd)
	w.do(input{Do: "receive"}, w.news...)
	if w.news = nil; w.stream.Parked() != stream.MaxParked {
		t.Errorf("%d messages are parked", w.stream.Parked())
	}
	w.settle()
	if w.checkEqual(); w.stream.Parked() != 0 || w.ledger.Stats.Pulls > 40 {
		t.Errorf("%d pulls, and %d are still parked", w.ledger.Stats.Pulls, w.stream.Parked())
	}
}

func TestStoresThatCannotBeOpened(t *testing.T) {
	var migrated []int
	config := Config{User: me, Device: "phone"}
	store := &failingStore{}
	must.Get(OpenReplica(store, config))
	newer := config
	for n := range 2 {
		newer.Migrations = append(newer.Migrations, func(Store, *Batch) error {
			migrated, store.fails = append(migrated, n), len(migrated) == 1
			return nil
		})
	}
	if _, err := OpenReplica(store, newer); !errors.Is(err, errFull) {
		t.Errorf("got %v", err)
	}
	if must.Get(OpenReplica(store, newer)); !slices.Equal(migrated, []int{0, 1, 1}) {
		t.Errorf("migrations %v ran, want the one that was not stored twice", migrated)
	}
	must.Get(0, store.Commit(&Batch{Puts: map[string][]byte{record.TimelinePrefix + "a": []byte("{")}}))
	for want, c := range map[error]Config{
		ErrNewer: config, ErrOtherAccount: {User: "bob", Device: "phone"}, ErrCorrupt: newer,
	} {
		if _, err := OpenReplica(store, c); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
	must.Get(0, Wipe(store))
	must.Get(OpenReplica(store, config))
}
