package datacmd

import (
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/cli/kit/kittest"
)

var at = time.Date(2026, 1, 2, 3, 4, 5, 678_000_000, time.UTC)

func TestCursorsAreShown(t *testing.T) {
	t.Parallel()
	print := func(a *kit.App) error {
		return printCursors(a, []client.Cursor{
			{Timeline: "conv/1", Reader: "bob", Delivered: 3, Read: 2, Floor: 2, Last: 5, UpdatedTime: at, Unread: 1, UnreadKnown: true},
			{Timeline: "conv/\x1b[2J", Reader: "eve", Last: 5},
		})
	}
	for format, want := range map[string]string{
		kit.OutputTable: `TIMELINE      READER  DELIVERED  READ  FLOOR  LAST  UNREAD  UPDATED
conv/1        bob     3          2     2      5     1       2026-01-02T03:04:05.678Z
conv/\x1b[2J  eve     0          0     0      5             -
`,
		kit.OutputJSONLines: `{"timeline":"conv/1","reader":"bob","delivered_seq_id":"3","read_seq_id":"2","last_seq_id":"5","floor_seq_id":"2","unread":"1","updated_at":"2026-01-02T03:04:05.678Z"}
{"timeline":"conv/\u001b[2J","reader":"eve","delivered_seq_id":"0","read_seq_id":"0","last_seq_id":"5"}
`,
		kit.OutputJSON: `[
  {
    "timeline": "conv/1",
    "reader": "bob",
    "delivered_seq_id": "3",
    "read_seq_id": "2",
    "last_seq_id": "5",
    "floor_seq_id": "2",
    "unread": "1",
    "updated_at": "2026-01-02T03:04:05.678Z"
  },
  {
    "timeline": "conv/\u001b[2J",
    "reader": "eve",
    "delivered_seq_id": "0",
    "read_seq_id": "0",
    "last_seq_id": "5"
  }
]
`,
	} {
		if got := kittest.Printed(t, format, print); got != want {
			t.Errorf("%s:\n%s\nwant\n%s", format, got, want)
		}
	}
}

func TestTimelinesAreShown(t *testing.T) {
	t.Parallel()
	print := func(a *kit.App) error {
		return printTimelines(a, []client.Timeline{{
			ID: "conv/1", First: 1, Last: 2, Count: 2, Bytes: 1536, CreatedTime: at, LastTime: at, Digest: tidemark.Digest{0: 0xab},
		}})
	}
	for format, want := range map[string]string{
		kit.OutputTable: `TIMELINE  FIRST  LAST  COUNT  BYTES    LAST TIME                 DIGEST
conv/1    1      2     2      1.5 KiB  2026-01-02T03:04:05.678Z  ab000000000000000000000000000000
`,
		kit.OutputJSONLines: `{"timeline":"conv/1","first_seq_id":"1","last_seq_id":"2","count":"2","bytes":"1536",` +
			`"created_at":"2026-01-02T03:04:05.678Z","last_server_time":"2026-01-02T03:04:05.678Z","digest":"ab000000000000000000000000000000"}` + "\n",
	} {
		if got := kittest.Printed(t, format, print); got != want {
			t.Errorf("%s:\n%s\nwant\n%s", format, got, want)
		}
	}
	none := func(a *kit.App) error { return printTimelines(a, nil) }
	if got := kittest.Printed(t, kit.OutputJSON, none); got != "[]\n" {
		t.Errorf("no timelines: %s", got)
	}
}

func TestMessagesAreStreamed(t *testing.T) {
	t.Parallel()
	messages := []client.Message{
		{Draft: client.Draft{Timeline: "conv/1", ID: "m1", Sender: "alice", Type: "text", Payload: []byte("a\nb")}, SeqID: 1, ServerTime: at},
		{Draft: client.Draft{Timeline: "conv/1", ID: "m2", Payload: []byte{0xff}}, SeqID: 2, ServerTime: at},
	}
	stream := func(n int) func(*kit.App) error {
		return func(a *kit.App) error {
			p := newMessagePrinter(a)
			for i := range messages[:n] {
				if err := p.print(&messages[i]); err != nil {
					return err
				}
			}
			return p.close()
		}
	}
	if got, want := kittest.Printed(t, kit.OutputTable, stream(2)), `SEQ  SERVER TIME               SENDER  TYPE  MESSAGE ID  PAYLOAD
1    2026-01-02T03:04:05.678Z  alice   text  m1          a\nb
2    2026-01-02T03:04:05.678Z                m2          (1 bytes)
`; got != want {
		t.Errorf("table:\n%s\nwant\n%s", got, want)
	}
	if got := kittest.Printed(t, kit.OutputJSONLines, stream(2)); strings.Count(got, "\n") != 2 || !strings.Contains(got, `"payload":"/w=="`) {
		t.Errorf("jsonl:\n%s", got)
	}
	for n, want := range []string{"[]\n", "[\n{\n", "}\n,\n{\n"} {
		if got := kittest.Printed(t, kit.OutputJSON, stream(n)); !strings.Contains(got, want) {
			t.Errorf("json of %d messages:\n%s", n, got)
		}
	}
}

// A table says why there is no payload.
func TestWhatBecameOfContent(t *testing.T) {
	t.Parallel()
	source, text := &tidemark.Source{Timeline: "conv/1", SeqID: 3, Gone: true}, client.Draft{Payload: []byte("hello")}
	for want, m := range map[string]client.Message{
		"hello":                                  {Draft: text},
		"(gone)":                                 {Source: source},
		"(redacted)":                             {Revision: &tidemark.Revision{Redacted: true}},
		"(edits 3) hello":                        {Draft: text, Revises: &tidemark.Revises{SeqID: 3}},
		"(redacts 3)":                            {Revises: &tidemark.Revises{SeqID: 3, Redacted: true}},
		"(edited 3, which is gone)":              {Revises: &tidemark.Revises{SeqID: 3, Gone: true}},
		"(edited 3, which has a newer revision)": {Revises: &tidemark.Revises{SeqID: 3, Superseded: true}},
	} {
		if got := ContentText(&m); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
