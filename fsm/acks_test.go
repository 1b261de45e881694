//go:build !race

package fsm

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"tidemark"
	"tidemark/internal/query"
	"tidemark/internal/raftlog"
	"tidemark/pebblestore"
	"tidemark/testbed/must"
)

func TestAcksDoWhatSingleAcksDo(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	single, merged := newDialogBench(t, LevelAcks), newDialogBench(t, LevelAcks)
	commandsIn := map[*bench]map[[2]uint64]bool{single: {}, merged: {}}
	for b, commands := range commandsIn {
		b.next(joinOf("conv/0", "bob", "ann"), joinOf("conv/1", "bob"))
		b.store.WatchDialogs(func(news []query.DialogNews) {
			for _, n := range news {
				commands[[2]uint64{n.Index, uint64(n.Command)}] = true
			}
		})
	}
	for round := range 40 {
		var all Acks
		var commands [][]byte
		for range 8 {
			a := Ack{Reader: []tidemark.ReaderID{"bob", "ann", "bob#phone", ""}[random.IntN(4)], Partial: round%3 > 0}
			for _, n := range random.Perm(3)[:1+random.IntN(2)] {
				a.Items = append(a.Items, AckItem{
					Timeline: tidemark.TimelineID(fmt.Sprint("conv/", n)), Participant: true,
					Read: new(tidemark.SeqID(1 + random.IntN(round/2+1))),
				})
			}
			all.Acks = append(all.Acks, a)
			commands = append(commands, a.Encode())
		}
		message := Append{Draft: draft(fmt.Sprint("conv/", round%2), fmt.Sprint(round), ""), AdvanceSender: true}
		message.Draft.Sender = "bob"
		want := single.next(append(commands, message.Encode())...)
		load, cursors := merged.machine.Weigh(all.Encode()), 0
		for i, got := range merged.next(all.Encode(), message.Encode())[0].(AcksResult).Results {
			if cursors += len(got.Cursors); !reflect.DeepEqual(got, want[i]) {
				t.Fatalf("%+v: got %+v, want %+v", all.Acks[i], got, want[i])
			}
		}
		if load.Alone || load.Weight <= cursors || load.Parts != len(all.Acks) || merged.grows(all.Encode()) {
			t.Fatalf("%d cursors weigh %+v, or count as growth", cursors, load)
		}
	}
	if single.dump() != merged.dump() {
		t.Error("the stores differ")
	}
	if got, want := len(commandsIn[merged]), len(commandsIn[single]); got != want || want == 0 {
		t.Errorf("the news of dialogs count %d commands, want %d", got, want)
	}
}

// BenchmarkApplyChat applies what a gateway sends: messages to groups of six, each stored by two devices and read by two
// users, in entries of 16 messages.
func BenchmarkApplyChat(b *testing.B) {
	const users, groups, members, messages = 5000, 10_000, 6, 16
	store := must.Get(pebblestore.Open(b.TempDir(), pebblestore.DefaultOptions()))
	defer store.Close()
	machine, index := New(store, Options{Fatal: func(err error) { panic(err) }}), uint64(0)
	apply := func(commands ...[]byte) []any {
		index++
		return machine.ApplyBatch([]raftlog.Entry{entryOf(index, commands...)})[0]
	}
	member := func(group, n int) string { return fmt.Sprint("user", (group+n*(1+group%797))%users) }
	conversation := func(group int) tidemark.TimelineID { return tidemark.TimelineID(fmt.Sprint("conv/", group)) }
	apply(RaiseLevel{Level: Level}.Encode())
	for group := range groups {
		join := SetParticipants{Timeline: conversation(group)}
		for n := range members {
			user := tidemark.Principal(member(group, n))
			join.Change.Add = append(join.Change.Add, tidemark.Join{User: user, Role: tidemark.Writer})
		}
		must.Get(0, apply(join.Encode())[0].(SetParticipantsResult).Err)
	}
	must.Get(0, store.Sync())
	random, last := rand.New(rand.NewPCG(1, 2)), map[tidemark.TimelineID]tidemark.SeqID{}
	b.ReportAllocs()
	for b.Loop() {
		var commands [][]byte
		var marks Acks
		for range messages {
			group := random.IntN(groups)
			id := conversation(group)
			a := Append{Draft: draft(string(id), fmt.Sprint(random.Uint64()), "hello"), Participant: true}
			a.Draft.Sender = member(group, 0) + "#phone"
			a.FanOut.Recipients = true
			commands = append(commands, a.Encode())
			last[id]++
			for n := range 2 {
				user := tidemark.ReaderID(member(group, n))
				inbox := tidemark.InboxOf(tidemark.Principal(user))
				last[inbox]++
				read := AckItem{Timeline: id, Read: new(last[id]), Participant: true, BoundCursors: true}
				marks.Acks = append(marks.Acks, Ack{Reader: user, Items: []AckItem{read}},
					Ack{Reader: user + "#phone", Items: []AckItem{
						{Timeline: inbox, Delivered: new(last[inbox]), BoundCursors: true},
						{Timeline: id, Delivered: read.Read, Participant: true, BoundCursors: true},
					}})
			}
		}
		for _, result := range apply(append(commands, marks.Encode())...)[messages].(AcksResult).Results {
			must.Get(0, result.Err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*messages), "ns/message")
}
