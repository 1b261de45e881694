package pebblestore

import (
	"encoding/binary"

	"tidemark"
	"tidemark/pebblestore/engine"
)

// migrate brings a store of an older format to the present one. Format 1 had no index of senders. The index
// follows from the messages alone, so it is the same on all replicas whenever each of them builds it.
// migrate reads all messages once, and remembers the senders of one timeline at a time.
func migrate(m *engine.Migration, _ uint32) error {
	if err := m.DeleteRange(engine.Range{Start: []byte{tableSender}, End: []byte{tableSender + 1}}); err != nil {
		return err
	}
	present, sent := uint64(0), map[string]uint64{}
	return m.Each([]byte{tableMessage}, func(key, record []byte) error {
		number, seq, ok := splitMessageKey(key)
		if !ok {
			return damaged(key, "key is malformed")
		}
		if number != present {
			present = number
			clear(sent)
		}
		message, err := decodeMessage("", key, record)
		if err != nil {
			return err
		}
		user := tidemark.UserOf(message.Sender)
		if user == "" {
			return nil
		}
		sent[user]++
		return m.Set(appendSenderKey(nil, number, user, seq), binary.AppendUvarint(nil, sent[user]))
	})
}
