package fsm

import (
	"bytes"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tidemark/fsm/fsmpb"
	"tidemark/internal/raftlog"
	"tidemark/testbed/crashfs"
)

// The generated code accepts everything that the codec accepts, without unknown fields, and a decoded
// command survives another encoding. The codec refuses more than the generated code, such as a digest
// of the wrong length.
func FuzzDecodeCommand(f *testing.F) {
	for _, g := range golden {
		f.Add(g.encoded)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var decoded, again command
		if decodeCommand(data, &decoded) != nil {
			return
		}
		var message fsmpb.Command
		if err := proto.Unmarshal(data, &message); err != nil {
			t.Fatalf("accepted %x, but generated code says %v", data, err)
		}
		visitMessages(message.ProtoReflect(), func(m protoreflect.Message) {
			if len(m.GetUnknown()) > 0 {
				t.Fatalf("accepted %x, but %s has unknown fields %x", data, m.Descriptor().FullName(), m.GetUnknown())
			}
		})
		encoded := encode(&decoded)
		if err := decodeCommand(encoded, &again); err != nil || !bytes.Equal(encode(&again), encoded) {
			t.Fatalf("%x became %+v, and after another encoding %+v, %v", data, decoded, again, err)
		}
	})
}

func FuzzDecodeEntry(f *testing.F) {
	for _, g := range golden {
		f.Add(AppendEntry(nil, goldenTime, [][]byte{g.encoded, g.encoded}))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		decoded, err := decodeEntry(data, nil)
		if err != nil {
			return
		}
		var message fsmpb.Entry
		if err := proto.Unmarshal(data, &message); err != nil || len(message.ProtoReflect().GetUnknown()) > 0 {
			t.Fatalf("accepted %x, but generated code has %v and unknown fields %x", data, err, message.ProtoReflect().GetUnknown())
		}
		if message.LeaderTime != int64(decoded.leaderTime) || len(message.Commands) != len(decoded.commands) {
			t.Fatalf("%x became %+v, and by generated code %v", data, decoded, &message)
		}
		for i, c := range message.Commands {
			if !bytes.Equal(c, decoded.commands[i]) {
				t.Fatalf("command %d of %x became %x, and by generated code %x", i, data, decoded.commands[i], c)
			}
		}
	})
}

// Any committed entry is either applied, or stops the machine through Fatal and leaves the store
// unchanged. Nothing else panics.
func FuzzApply(f *testing.F) {
	for _, g := range golden {
		f.Add(AppendEntry(nil, goldenTime, [][]byte{g.encoded, g.encoded}))
	}
	f.Add(commandsOf(1, 1, appendOf("t", "m", "x"), []byte{0x2a, 0}).Data)
	f.Fuzz(func(t *testing.T, data []byte) {
		b := newBench(t, crashfs.New())
		b.mustApply(entryOf(1, fullDraftOf("first").Encode()))
		before := b.dump()
		results, err := b.apply(raftlog.Entry{Index: 2, Term: 1, Kind: raftlog.EntryCommands, Data: data})
		if err != nil {
			if after := b.dump(); after != before {
				t.Fatalf("stopped with %v, and the store became\n%s", err, after)
			}
			return
		}
		decoded, err := decodeEntry(data, nil)
		if err != nil || len(results[0]) != len(decoded.commands) || b.machine.Applied().Index != 2 {
			t.Fatalf("%d results for %d commands (%v), applied index is %d", len(results[0]), len(decoded.commands), err, b.machine.Applied().Index)
		}
	})
}
