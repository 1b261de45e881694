package service

import (
	"time"

	"tidemark"
	"tidemark/internal/raftlog"
)

// appendGroup is some appends of one request on their way to their answers. They are proposed
// together.
type appendGroup struct {
	// tag is that of the first append, and count the number of appends. The others have the tags
	// after it.
	tag   uint64
	count int
	// timelines has the timeline of each append, or "" if the append could not be read.
	timelines []string
	// refused are those that were not proposed, in order.
	refused []refusedAppend
	// commands are the others, and bytes their size. pending is their outcome, or nil if there are
	// none.
	commands [][]byte
	bytes    int
	pending  raftlog.Pending
	proposed time.Time
	// room is released with the group. The last group of a request has it.
	room room
	// end, if not nil, ends the stream after the group.
	end error
}

// refusedAppend is the final error of an append, which is number at of its group, from 0.
type refusedAppend struct {
	at  int
	err error
}

// hasRoom reports whether the command can join the group.
func (g *appendGroup) hasRoom(command []byte) bool {
	return len(g.commands) == 0 ||
		len(g.commands) < raftlog.MaxGroupCommands && g.bytes+len(command) <= raftlog.MaxGroupBytes
}

// add adds an append that will be proposed.
func (g *appendGroup) add(tag uint64, id tidemark.TimelineID, command []byte) {
	g.commands = append(g.commands, command)
	g.bytes += len(command)
	g.enter(tag, id)
}

// refuse adds an append that is only answered, in its place among the others.
func (g *appendGroup) refuse(tag uint64, id tidemark.TimelineID, err error) {
	g.refused = append(g.refused, refusedAppend{g.count, err})
	g.enter(tag, id)
}

func (g *appendGroup) enter(tag uint64, id tidemark.TimelineID) {
	if g.count == 0 {
		g.tag = tag
	}
	g.count++
	g.timelines = append(g.timelines, string(id))
}
