package proposer

import (
	"encoding/binary"
	"fmt"

	"tidemark"
	"tidemark/internal/raftlog"
)

// The data of a command entry in the Raft log:
//
//	offset  size  field
//	0       1     version, 1
//	1       8     fence: the term of the leadership that proposed the entry, big-endian
//	9       n     the commands, encoded by Config.AppendEntry
//
// An entry is void if its fence differs from its term in the log. Every replica sees both numbers
// and applies a no-op instead. This happens when a proposal is passed to Raft at the moment in
// which this node loses leadership and wins it again. Without the fence, such an entry could be
// applied although an earlier one of the same caller was refused. The fence also voids an entry
// that a leader stamps with a term that it does not lead (hashicorp/raft #695).
const (
	entryVersion   = 1
	entryHeadBytes = 9
	// envelopeBytes and perCommandBytes are upper bounds for what AppendEntry adds to the commands.
	envelopeBytes   = 64
	perCommandBytes = 8
	// maxCommandBytes is the size of the largest command that fits into one entry.
	maxCommandBytes = raftlog.MaxEntryBytes - entryHeadBytes - envelopeBytes - perCommandBytes
)

// EntryHead returns the header of an entry, which the commands are appended to.
func EntryHead(term uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{entryVersion}, term)
}

// OpenEntry splits the data of an entry. The error wraps tidemark.ErrCorrupt or tidemark.ErrNewerFormat.
func OpenEntry(data []byte) (fence uint64, commands []byte, err error) {
	if len(data) < entryHeadBytes {
		return 0, nil, fmt.Errorf("%w: the entry has %d bytes, but its header has %d",
			tidemark.ErrCorrupt, len(data), entryHeadBytes)
	}
	if v := data[0]; v > entryVersion {
		return 0, nil, fmt.Errorf("%w: the entry has version %d, this node knows %d",
			tidemark.ErrNewerFormat, v, entryVersion)
	} else if v == 0 {
		return 0, nil, fmt.Errorf("%w: the entry has version 0", tidemark.ErrCorrupt)
	}
	return binary.BigEndian.Uint64(data[1:]), data[entryHeadBytes:], nil
}
