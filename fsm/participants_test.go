package fsm

import (
	"errors"
	"fmt"
	"testing"

	"tidemark"
	"tidemark/testbed/crashfs"
)

// user returns one whose inbox the other commands use too.
func (g generator) user() tidemark.Principal { return tidemark.Principal(fmt.Sprint(g.IntN(4))) }

// amongParticipants is command for a log in which every other command concerns participants.
func (g generator) amongParticipants() []byte {
	switch g.IntN(16) {
	case 0:
		return RaiseLevel{Level: []uint32{LevelParticipants, LevelRecallReach}[g.IntN(2)]}.Encode()
	case 1, 2, 3:
		return g.participants().Encode()
	case 4, 5:
		a := g.participantAppend()
		a.Participant = true
		return a.Encode()
	case 6:
		c := g.revise(tidemark.SeqID(g.Uint64N(12)))
		c.Draft.Sender = string(g.user())
		c.Participant = true
		return c.Encode()
	case 7:
		item := AckItem{Timeline: g.timeline(), Read: g.seq(), Participant: true}
		return Ack{Reader: tidemark.ReaderID(g.user() + "#phone"), Items: []AckItem{item}}.Encode()
	}
	return g.command()
}

func (g generator) participantAppend() Append {
	a := g.append()
	a.Draft.Sender = string(g.user())
	a.FanOut = tidemark.FanOut{Recipients: true}
	if g.IntN(3) == 0 {
		a.Draft.Attributes = tidemark.Attributes{{Key: tidemark.SilentAttribute}}
	}
	return a
}

func (g generator) participants() SetParticipants {
	c := SetParticipants{Timeline: g.timeline()}
	for range g.IntN(3) {
		role, first := tidemark.ParticipantRole(g.IntN(4)), tidemark.SeqID(g.IntN(3))
		c.Change.Add = append(c.Change.Add, tidemark.Join{User: g.user(), Role: role, First: first})
	}
	if g.IntN(3) == 0 {
		c.Change.Remove = []tidemark.Principal{g.user()}
	}
	if g.IntN(4) == 0 {
		c.Change.FanOut = new(g.IntN(3) > 0)
		c.Change.PrivateReadMarks = new(g.IntN(2) > 0)
	}
	if g.IntN(3) == 0 {
		c.Message = new(g.participantAppend())
		c.Message.Draft.Timeline = c.Timeline
	}
	return c
}

// The store remembers the role of a sender. Each change of it counts for the next append.
func TestAnAppendFollowsEachChangeOfItsSender(t *testing.T) {
	t.Parallel()
	b := newBench(t, crashfs.New())
	b.next(RaiseLevel{Level: LevelParticipants}.Encode())
	change := func(c tidemark.ParticipantChange) []byte {
		return SetParticipants{Timeline: "conv/1", Change: c}.Encode()
	}
	join := func(role tidemark.ParticipantRole) []byte {
		return change(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob", Role: role}}})
	}
	remove := change(tidemark.ParticipantChange{Remove: []tidemark.Principal{"bob"}})
	deletion := DeleteTimeline{Timeline: "conv/1"}.Encode()
	for i, step := range []struct {
		commands [][]byte
		want     error
	}{
		{[][]byte{join(tidemark.Writer)}, nil},
		{[][]byte{join(tidemark.Reader)}, tidemark.ErrPermissionDenied},
		{[][]byte{join(tidemark.Moderator)}, nil},
		{[][]byte{remove}, tidemark.ErrPermissionDenied},
		{[][]byte{join(tidemark.Writer)}, nil},
		{[][]byte{deletion, appendOf("conv/1", "anew", "")}, tidemark.ErrPermissionDenied},
		{[][]byte{join(tidemark.Writer)}, nil},
	} {
		b.next(step.commands...)
		a := Append{Draft: draft("conv/1", fmt.Sprint("m", i), "hello"), Participant: true}
		a.Draft.Sender = "bob#phone"
		a.FanOut.Recipients = true
		if got := b.next(a.Encode())[0].(AppendResult).Err; !errors.Is(got, step.want) {
			t.Errorf("step %d: got %v, want %v", i, got, step.want)
		}
	}
}
