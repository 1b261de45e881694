package fsm

import (
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"tidemark"
	"tidemark/internal/api/coder"
)

// entryVersion is the version of the entries that AppendEntry returns. It names the rules by which
// an entry is applied: see rules.go and DESIGN.md.
const entryVersion = 1

// commandsField is the number of the field of an entry that holds its commands.
const commandsField = 3

// entry is a decoded log entry. Its commands are still encoded, and share memory with the data.
type entry struct {
	leaderTime tidemark.Time
	commands   [][]byte
	seed       Seed
}

// AppendEntry appends the data of a log entry that applies the encoded commands in order to b.
// leaderTime is the clock of the leader that proposes the entry. It is clamped to tidemark.MinTime
// and MaxTime.
func AppendEntry(b []byte, leaderTime time.Time, commands [][]byte) []byte {
	size := 2 + 9 + 2 + len(Seed{}) // AppendSeed then needs no copy
	for _, command := range commands {
		size += 1 + protowire.SizeBytes(len(command))
	}
	b = slices.Grow(b, size)
	b = protowire.AppendVarint(protowire.AppendTag(b, 1, protowire.VarintType), entryVersion)
	b = protowire.AppendFixed64(protowire.AppendTag(b, 2, protowire.Fixed64Type), uint64(clampTime(leaderTime)))
	for _, command := range commands {
		b = protowire.AppendBytes(protowire.AppendTag(b, commandsField, protowire.BytesType), command)
	}
	return b
}

func clampTime(t time.Time) tidemark.Time {
	switch {
	case t.Before(tidemark.MinTime):
		t = tidemark.MinTime
	case t.After(tidemark.MaxTime):
		t = tidemark.MaxTime
	}
	return tidemark.Time(t.UnixNano())
}

// TimeOf returns the leader's time in the data of a log entry.
func TimeOf(data []byte) (tidemark.Time, error) {
	e, err := decodeEntry(data, nil)
	return e.leaderTime, err
}

// decodeEntry decodes the data of a log entry. It reuses the memory of commands.
func decodeEntry(data []byte, commands [][]byte) (e entry, err error) {
	e.commands = commands[:0]
	var c coder.Coder
	if c.ReadStrictly("entry", data); len(data) == 0 {
		c.Damaged(io.ErrUnexpectedEOF)
	}
	switch {
	case c.Err() != nil:
		return e, c.Err()
	case !c.Is(1, protowire.VarintType):
		return e, fmt.Errorf("%w: entry does not begin with its version", tidemark.ErrCorrupt)
	case c.Value() != entryVersion: // checked before the next field is read, which may be anything
		return e, fmt.Errorf("%w: entry has version %d, and this build knows only %d",
			tidemark.ErrNewerFormat, c.Value(), entryVersion)
	}
	c.Advance(2)
	timed := c.Is(2, protowire.Fixed64Type)
	coder.Instant(&c, 2, &e.leaderTime, 0)
	for c.Is(commandsField, protowire.BytesType) {
		e.commands = append(e.commands, c.Bytes())
		c.Advance(commandsField)
	}
	coder.Hash(&c, seedField, e.seed[:])
	if c.Unread(); c.Err() == nil && !timed {
		return e, fmt.Errorf("%w: entry has no leader time", tidemark.ErrCorrupt)
	}
	return e, c.Err()
}

// encodeBuffers hold a command while its size is not known yet. A larger one moves to memory of its own.
var encodeBuffers = sync.Pool{New: func() any { return new([encodeBufferBytes]byte) }}

const encodeBufferBytes = 64 << 10

// encode returns the command for AppendEntry.
func encode(cmd *command) []byte {
	buffer := encodeBuffers.Get().(*[encodeBufferBytes]byte)
	defer encodeBuffers.Put(buffer)
	c := coder.Coder{Out: buffer[:0]}
	mark := c.Enter(cmd.kind, 0)
	cmd.fields(&c)
	c.Close(mark)
	if cap(c.Out) > len(buffer) {
		return c.Out
	}
	return slices.Clone(c.Out)
}

// spareCommands are for a look into a command outside apply. Release puts one back.
var spareCommands = sync.Pool{New: func() any { return new(command) }}

func (c *command) release() {
	*c = command{} // it shares memory with its entry
	spareCommands.Put(c)
}

// decodeCommand decodes one command of an entry.
func decodeCommand(data []byte, cmd *command) error {
	*cmd = command{}
	var c coder.Coder
	if c.ReadStrictly("command", data); len(data) == 0 {
		c.Damaged(io.ErrUnexpectedEOF)
	}
	kind, wire := c.Next()
	if wire != protowire.BytesType {
		c.Unread()
	}
	if c.Err() != nil {
		return c.Err()
	}
	more := c.Left() > 0
	if int(kind) >= len(kindNames) || kindNames[kind] == "" {
		return fmt.Errorf("%w: command has the unknown kind %d", tidemark.ErrNewerFormat, kind)
	}
	cmd.kind = kind
	c.ReadStrictly(kindNames[kind], c.Bytes())
	cmd.fields(&c)
	if c.Unread(); c.Err() == nil && more {
		return fmt.Errorf("%w: command has more than one kind", tidemark.ErrCorrupt)
	}
	return c.Err()
}
