package fsm

import (
	"fmt"

	"tidemark"
)

// AppendDecoder decodes appends that a client has encoded as commands. It accepts only
// commands that ApplyBatch accepts, so the command of an append that was decoded can be proposed as
// it is. Anything else would stop every replica.
type AppendDecoder struct{ command command }

// Decode decodes the command of an Append. The append is valid until the next call, and may share
// memory with the command. The error wraps tidemark.ErrCorrupt or tidemark.ErrNewerFormat.
func (d *AppendDecoder) Decode(command []byte) (*Append, error) {
	if err := decodeCommand(command, &d.command); err != nil {
		return nil, err
	}
	if d.command.kind != kindAppend {
		return nil, fmt.Errorf("%w: the command is not an append", tidemark.ErrCorrupt)
	}
	if a := &d.command.append; a.Participant || a.BoundCursors || a.AsUser {
		return nil, fmt.Errorf("%w: the append has a field that only a leader sets", tidemark.ErrCorrupt)
	}
	if d.command.append.SkipSet { // replicas below LevelDelivery would stop
		return nil, fmt.Errorf("%w: the append has a value that needs a feature level", tidemark.ErrNewerFormat)
	}
	return &d.command.append, nil
}
