//go:build !race

package fsm

import (
	"fmt"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"

	"tidemark"
	"tidemark/testbed/depth"
)

// newGroupBench has so many participants in the team.
func newGroupBench(t testing.TB, size int) teamBench {
	b := newTeamBench(t)
	b.roomy = true // or the number of tables, and so the cost of a read, depends on how far the merges have come
	b.reopen()
	for users := range slices.Chunk(manyUsers(size-3), rule13ParticipantChanges) {
		b.succeed(b.do(joinOf(team, users...)).(SetParticipantsResult).Err)
	}
	return b
}

// memberActs returns what concerns one member of a group. Each can be repeated, with a rising number.
func (b teamBench) memberActs() map[string]func(int) {
	b.say("ann")
	b.do(teamEdit(1, "edit"))
	change := func(command []byte) {
		b.machine.Weigh(command)
		b.succeed(b.next(command)[0].(SetParticipantsResult).Err)
	}
	return map[string]func(int){
		"rejoin": func(i int) {
			user := tidemark.Principal(fmt.Sprint("u", i/5%190)) // users differ in cost, so each gets several samples
			change(removalOf(team, user))
			change(joinOf(team, user))
		},
		"role": func(i int) {
			role := []tidemark.ParticipantRole{tidemark.Moderator, tidemark.Writer}[i%2]
			change(teamChange(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "cy", Role: role}}}))
		},
		"edited": func(int) {
			if m, _, err := b.store.Get("inbox/bob", 2); err != nil || m.Revision == nil {
				b.t.Fatalf("got %+v, %v", m, err)
			}
		},
	}
}

// leastBytes returns what the cheapest of some calls allocates. It runs in a bubble, since it counts for the whole
// process: no call begins with a flush or a merge under way. The flush lets all sizes read from tables.
func (b *bench) leastBytes(act func(int)) uint64 {
	var all []uint64
	b.succeed(b.store.Sync())
	for i := range 20 {
		synctest.Wait()
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		act(i)
		runtime.ReadMemStats(&after)
		all = append(all, after.TotalAlloc-before.TotalAlloc)
	}
	return slices.Min(all)
}

func TestOneMemberCostsTheSameInAnyGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		size := depth.Pick(2000, tidemark.MaxRecipients)
		small, large := newGroupBench(t, 200), newGroupBench(t, size)
		inSmall, inLarge := small.memberActs(), large.memberActs()
		for name := range inSmall {
			few, many := small.leastBytes(inSmall[name]), large.leastBytes(inLarge[name])
			if t.Logf("%s: %d bytes among 200, and %d among %d", name, few, many, size); 2*many > 3*few {
				t.Errorf("%s costs more in a large group", name)
			}
		}
	})
}

// The leader rehearses a user's batches side by side, before they take that user's share. A rehearsal may list the
// members, but must not read the inbox of each.
func TestTheRehearsalOfABatchReadsNoInbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newGroupBench(t, depth.Pick(2000, tidemark.MaxRecipients))
		posts := []Append{{Draft: teamDraft("ann", "1")}, {Draft: teamDraft("ann", "2")}}
		batch := AppendBatch{Items: posts}.Encode()
		rehearsal := b.leastBytes(func(int) {
			if r := b.rehearse(batch); !r.Writes {
				t.Fatalf("the rehearsal is %+v", r)
			}
		})
		members := uint64(len(posts)) * b.leastBytes(func(int) {
			var after tidemark.TimelineID
			for more := true; more; {
				page, err := b.store.Recipients(team, after, 1000)
				b.succeed(err)
				after, more = page.Inboxes[len(page.Inboxes)-1], page.More
			}
		})
		if t.Logf("the rehearsal allocates %d bytes, and the lists %d", rehearsal, members); rehearsal > 2*members {
			t.Error("the rehearsal costs more than twice the lists of the members")
		}
	})
}

func BenchmarkOneMember(b *testing.B) {
	for _, size := range []int{200, tidemark.MaxRecipients} {
		acts := newGroupBench(b, size).memberActs()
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

func TestManyMarksCostTheSameAmongAnyDialogs(t *testing.T) { synctest.Test(t, compareManyMarks) }

func compareManyMarks(t *testing.T) {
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
		costs = append(costs, b.leastBytes(func(int) {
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
