package proposer

import (
	"encoding/binary"
	"time"
)

// appendFake implements Config.AppendEntry: the time, then each command with its length.
func appendFake(b []byte, at time.Time, commands [][]byte) []byte {
	b = binary.BigEndian.AppendUint64(b, uint64(at.UnixNano()))
	for _, c := range commands {
		b = binary.AppendUvarint(b, uint64(len(c)))
		b = append(b, c...)
	}
	return b
}

func decodeFake(data []byte) (commands [][]byte) {
	for data = data[8:]; len(data) > 0; {
		n, w := binary.Uvarint(data)
		commands = append(commands, data[w:w+int(n)])
		data = data[w+int(n):]
	}
	return commands
}
