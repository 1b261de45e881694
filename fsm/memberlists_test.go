//go:build !race

package fsm

import (
	"fmt"
	"runtime"
	"slices"
	"testing"

	"tidemark"
	"tidemark/internal/testbed/depth"
)

// newGroupBench has so many participants in the team.
func newGroupBench(t testing.TB, size int) teamBench {
	b := newTeamBench(t)
	for users := range slices.Chunk(manyUsers(size-3), rule13ParticipantChanges) {
		b.succeed(b.do(joinOf(team, users...)).(SetParticipantsResult).Err)
	}
	return b
}

// memberActs returns what concerns one member of a group. Each can be repeated, with a rising number.
func memberActs(t testing.TB, size int) map[string]func(int) {
	b := newGroupBench(t, size)
	b.say("ann")
	b.do(teamEdit(1, "edit"))
	change := func(command []byte) {
		b.machine.Weigh(command)
		b.succeed(b.next(command)[0].(SetParticipantsResult).Err)
	}
	return map[string]func(int){
		"rejoin": func(i int) {
			user := tidemark.Principal(fmt.Sprint("u", i%190))
			change(removalOf(team, user))
			change(joinOf(team, user))
		},
		"role": func(i int) {
			role := []tidemark.ParticipantRole{tidemark.Moderator, tidemark.Writer}[i%2]
			change(teamChange(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "cy", Role: role}}}))
		},
		"edited": func(int) {
			if m, _, err := b.store.Get("inbox/bob", 2); err != nil || m.Revision == nil {
				t.Fatalf("got %+v, %v", m, err)
			}
		},
	}
}

// leastBytes returns what the cheapest of some calls allocates. The others include work in the background.
func leastBytes(act func(int)) uint64 {
	var all []uint64
	for i := range 20 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		act(i)
		runtime.ReadMemStats(&after)
		all = append(all, after.TotalAlloc-before.TotalAlloc)
	}
	return slices.Min(all)
}

func TestOneMemberCostsTheSameInAnyGroup(t *testing.T) {
	size := depth.Pick(2000, tidemark.MaxRecipients)
	small, large := memberActs(t, 200), memberActs(t, size)
	for name := range small {
		few, many := leastBytes(small[name]), leastBytes(large[name])
		if t.Logf("%s: %d bytes among 200, and %d among %d", name, few, many, size); 2*many > 3*few {
			t.Errorf("%s costs more in a large group", name)
		}
	}
}

func BenchmarkOneMember(b *testing.B) {
	for _, size := range []int{200, tidemark.MaxRecipients} {
		acts := memberActs(b, size)
		for _, name := range []string{"edited", "role", "rejoin"} {
			b.Run(fmt.Sprint(name, "/", size), func(b *testing.B) {
				b.ReportAllocs()
				for i := 0; b.Loop(); i++ {
					acts[name](i)
				}
			})
		}
	}
}

func TestAFullSetMakesAChannel(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	for users := range slices.Chunk(manyUsers(tidemark.MaxRecipients-3), rule3RecipientChanges) {
		var change tidemark.RecipientChange
		for _, user := range users {
			change.Add = append(change.Add, tidemark.TimelineID(user))
		}
		b.do(SetRecipients{team, change}.Encode())
	}
	if got := b.do(joinOf(team, "dan")).(SetParticipantsResult); got.Err != nil || !got.Conversation.WithoutFanOut {
		t.Errorf("got %+v", got)
	}
	retry := teamChange(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "dan"}}, FanOut: new(true)})
	if got := b.do(retry).(SetParticipantsResult); got.Err != nil || !got.Conversation.WithoutFanOut {
		t.Errorf("got %+v for a retry", got)
	}
}

func TestManyMarksCostTheSameAmongAnyDialogs(t *testing.T) {
	var costs []uint64
	for _, dialogs := range []int{600, 4000} {
		b := newDialogBench(t, Level)
		b.next(inEach(dialogs, func(id tidemark.TimelineID) []byte { return joinOf(id, "bot") })...)
		b.next(inEach(600, func(id tidemark.TimelineID) []byte { return fanOutTo(id, "m") })...)
		bot, behind := b.copyOf("bot"), b.copyOf("bot")
		marks := inEach(600, func(id tidemark.TimelineID) []byte { return readUpTo("bot", id, 1) })
		read := func(n int) {
			for _, mark := range marks[:n] {
				b.next(mark)
			}
			marks = marks[n:]
		}
		want := func(c *dialogCopy, changes int) {
			t.Helper()
			if got := c.sync(b); got != changes || c.has.Totals.Unread != uint64(len(marks)) {
				t.Errorf("got %d changes and %+v, want %d and %d unread", got, c.has.Totals, changes, len(marks))
			}
		}
		read(70)
		costs = append(costs, leastBytes(func(int) {
			_, err := b.store.SyncDialogs(dialogsOf("bot", 100), bot.has)
			b.succeed(err)
		}))
		want(bot, 70)
		read(330) // more than the node remembers among 600
		want(behind, 400)
		b.reopen()
		read(70)
		want(bot, 400)
	}
	if 2*costs[1] > 3*costs[0] {
		t.Errorf("a sync allocates %d bytes", costs)
	}
}
