package wire

import (
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"tidemark"
)

func pageOf(n int) []tidemark.Message {
	page := make([]tidemark.Message, n)
	for i := range page {
		page[i] = tidemark.Message{
			Draft: tidemark.Draft{
				Timeline: "conv/42", ID: "0198a5c2-7b1e-7000-8000-0123456789ab", Sender: "alice", Type: "text",
				Payload: make([]byte, 256), ClientTime: tidemark.NoTime,
			},
			SeqID: tidemark.SeqID(1000 + i), ServerTime: 1_700_000_000_123_456_789, Digest: tidemark.Digest{1},
		}
	}
	return page
}

func BenchmarkEncodePage(b *testing.B) {
	page := pageOf(100)
	out := make([]byte, 0, MessagesSize(page))
	b.ReportAllocs()
	for b.Loop() {
		AppendMessages(out, ReadMessages, page)
	}
}

func BenchmarkDecodePage(b *testing.B) {
	page := pageOf(100)
	encoded := AppendMessages(nil, ReadMessages, page)
	b.ReportAllocs()
	for b.Loop() {
		d := MessageDecoder{Expected: len(encoded)}
		for rest := encoded; len(rest) > 0; {
			_, _, n := protowire.ConsumeTag(rest)
			m, size := protowire.ConsumeBytes(rest[n:])
			if _, err := d.Decode(m); err != nil {
				b.Fatal(err)
			}
			rest = rest[n+size:]
		}
	}
}
