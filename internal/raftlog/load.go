package raftlog

import (
	"fmt"
	"strings"

	"tidemark"
)

// MaxEntryWeight bounds the records that a log entry of several commands writes: messages, entries of inboxes, marks
// and cursors. All other writes wait while an entry is applied. A heavier command is an entry of its own.
const MaxEntryWeight = 5000

// LightWeight is the weight of a write up to which it costs no more than the call that brings it. A heavier one waits
// for the turn of its conversation.
const LightWeight = 32

// Growth says what a command does to the size of the store, and so who may propose it while the disk is nearly full.
type Growth uint8

const (
	// Adds stores something new, so nobody may. It is the zero value: a command that was not judged is refused.
	Adds Growth = iota
	// Trades removes data or access, or confirms something. The marks, notices or records that it leaves may take more
	// space than it frees. A caller may ask for that, since it is the way out of a full disk. The leader's jobs wait.
	Trades
	// Frees takes no more space than it frees, but for a few records that do not add up.
	Frees
)

// Load says how much work a command can be. The state machine computes it when the command is proposed.
type Load struct {
	// Weight is an upper bound of the records that the command writes in the present state.
	Weight int
	// Parts is the number of callers whose writes the command merges, or 0. It is light if they are on average.
	Parts int
	// Alone says that the present state does not bound the work. Weight is a guess, and the command shares no entry.
	Alone bool
	// Growth holds for the present state.
	Growth Growth
	// Timeline is the conversation whose turn the command takes. It is empty if there is no single one.
	Timeline tidemark.TimelineID
	// Joins is how many inboxes the command can add to those that later commands of Timeline reach.
	// Reach is how many more records the command writes for each inbox that joins before it is applied.
	// Without a Timeline, the joins of all timelines count.
	Joins, Reach int
	// Overflow is how many more records the command writes if more than Room inboxes join before it.
	Room, Overflow int
	// Undoes is how many more records the command writes for each that is written before it, by commands of Timeline
	// or of no single one.
	Undoes int

	// Rehearsed says that a caller has asked for the command, and that it gets a Rehearsal if it is heavy.
	Rehearsed bool
	// Own says that the command counts against the share of User, the user in whose name it acts. User may be empty.
	Own  bool
	User string
	// Joiners has the users who get or change a role in Timeline, each between two line feeds.
	Joiners string
}

// Admits reports whether the command gives a user a role.
func (l *Load) Admits(user string) bool {
	return l.Joiners != "" && strings.Contains(l.Joiners, "\n"+user+"\n")
}

// Rehearsal is what a command would do in the applied state.
type Rehearsal struct {
	// Writes says that the command would change something, or that the state cannot be read. The rest is then zero.
	Writes bool
	// Result is that of the command in the state at Position.
	Result   any
	Position tidemark.Position
	// Known says that the command repeats one that was applied.
	Known bool
	// Early says that it expects a SeqId that its timeline has not reached yet.
	Early bool
	// Record, if not nil, is a light command that must be applied in its place: the entry of the audit trail.
	Record []byte
}

// After returns the weight of the command after so many inboxes have joined.
func (l *Load) After(joins int) int {
	weight := l.Weight + l.Reach*joins
	if joins > l.Room {
		weight += l.Overflow
	}
	return weight
}

// ErrConversationBusy is tidemark.ErrOverloaded for a reason that does not apply to the client's calls for other
// conversations or senders.
var ErrConversationBusy = fmt.Errorf("%w", tidemark.ErrOverloaded)

// ErrTooMuchWork refuses a heavy command because too many others wait, in its conversation or in all of them.
var ErrTooMuchWork = fmt.Errorf("%w: too many deliveries to inboxes wait", ErrConversationBusy)
