//go:build !race

package fsm

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"tidemark"
	"tidemark/internal/raftlog"
	"tidemark/testbed/crashfs"
	"tidemark/testbed/depth"
)

// writesOf applies a command, and returns how many records it has written.
func (b *bench) writesOf(command []byte) int {
	b.t.Helper()
	b.machine.heaviest.Store(0)
	b.next(command, Noop{}.Encode())
	return b.machine.HeaviestEntry() - 1
}

// A command writes no more than it was said to, also if its conversation has grown since it was weighed.
func TestAWeightBoundsTheWrites(t *testing.T) {
	t.Parallel()
	for seed := range depth.Seeds(20) {
		g, b := generator{rand.New(rand.NewPCG(seed, 2))}, newBench(t, crashfs.New())
		b.next(RaiseLevel{Level: Level}.Encode())
		for step := range 600 {
			commands := [][]byte{g.amongParticipants(), g.amongParticipants(), g.aboutDialogs(b, true)}
			var loads []raftlog.Load
			for _, command := range commands {
				loads = append(loads, b.machine.Weigh(command))
			}
			joins, written := map[tidemark.TimelineID]int{}, map[tidemark.TimelineID]int{}
			for i, load := range loads {
				most := load.After(joins[load.Timeline])
				undone := load.Undoes * written[load.Timeline]
				written[load.Timeline] += most
				if writes := b.writesOf(commands[i]); writes > most+undone && !load.Alone {
					t.Fatalf("seed %d, step %d: a %s wrote %d records, with the load %+v and the joins %v",
						seed, step, kindNames[commands[i][0]>>3&31], writes, load, joins)
				}
				joins[""] += load.Joins
				if load.Timeline != "" {
					joins[load.Timeline] += load.Joins
				}
			}
		}
	}
}

// Each of these reaches the members of a conversation by another way, and none of them names the members.
func TestWeightsGrowWithTheConversation(t *testing.T) {
	t.Parallel()
	const members = 60
	b := newBench(t, crashfs.New())
	b.next(RaiseLevel{Level: Level}.Encode())
	var joins []tidemark.Join
	var users []tidemark.Principal
	for i := range members {
		users = append(users, tidemark.Principal(fmt.Sprint("u", i)))
		joins = append(joins, tidemark.Join{User: users[i]})
	}
	change := func(id tidemark.TimelineID, c tidemark.ParticipantChange) []byte {
		return SetParticipants{Timeline: id, Change: c}.Encode()
	}
	recall := func(id string, seq tidemark.SeqID) []byte {
		return Revise{Draft: draft(id, fmt.Sprint("recall ", seq), ""), SeqID: seq, Redact: true}.Encode()
	}
	b.next(
		change("conv/channel", tidemark.ParticipantChange{Add: joins, FanOut: new(false)}),
		change("conv/group", tidemark.ParticipantChange{Add: joins, AlwaysFanOut: new(true)}),
		appendOf("conv/channel", "1", "post"), appendOf("conv/channel", "2", "post"), appendOf("conv/group", "1", "hi"),
	)
	for _, c := range []struct {
		name    string
		command []byte
	}{
		{"a recall in a channel", recall("conv/channel", 1)},
		{"the removal of all", change("conv/channel", tidemark.ParticipantChange{Remove: users})},
		{"a recall that reaches former participants", recall("conv/channel", 2)},
		{"an append that always fans out", appendOf("conv/group", "2", "hi")},
		{"an edit", Revise{Draft: draft("conv/group", "edit", "ho"), SeqID: 2}.Encode()},
		{"an audited trim", Act{ID: "a", Who: "w", Command: Trim{Timeline: "conv/group", First: 2}.Encode()}.Encode()},
		{"a deletion", DeleteTimeline{Timeline: "conv/group"}.Encode()},
	} {
		load := b.machine.Weigh(c.command)
		if writes := b.writesOf(c.command); writes < members || writes > load.Weight {
			t.Errorf("%s weighs %d and writes %d records, for %d members", c.name, load.Weight, writes, members)
		}
	}
	if load := b.machine.Weigh(appendOf("conv/channel", "3", "post")); load.Weight != 1 || load.Alone {
		t.Errorf("a plain append has the load %+v", load)
	}
}

func TestAReplyWeighsFollowersWhoAreNoneAtPresent(t *testing.T) {
	t.Parallel()
	b := newTeamBench(t)
	b.say("ann", "@cy")
	b.say("bob", "thread/1")
	b.do(teamChange(tidemark.ParticipantChange{CollapsedThreads: new(false), AlwaysFanOut: new(false), FanOut: new(false)}))
	reply := &Append{Draft: teamDraft("bob", "with the change", "thread/1")}
	collapse := tidemark.ParticipantChange{CollapsedThreads: new(true)}
	b.applyWeighed(SetParticipants{Timeline: team, Change: collapse, Message: reply}.Encode())
	b.do(teamChange(tidemark.ParticipantChange{Remove: []tidemark.Principal{"ann", "bob", "cy"}}))
	b.applyWeighed(Append{Draft: teamDraft("bob", "after all have left", "thread/1")}.Encode())
}
