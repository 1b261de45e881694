package device_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"tidemark"
	"tidemark/client"
	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// placeholder gets the SeqId 3 in a couple's conversation.
var placeholder = client.Draft{Timeline: chat, Sender: "bot", Payload: []byte("…")}

func (p phone) streamed() string { return first(p.t, p.Window(within(p.t), chat, 0, 10)).Streamed[3] }

func (p phone) signalBytes() (sum int) {
	for _, e := range p.told(device.News, 0) {
		if e.Frame.GetSignal() != nil {
			sum += len(must.Get(protojson.Marshal(e.Frame)))
		}
	}
	return sum
}

func TestAStreamedTextTravelsOnce(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		text := strings.Repeat("some word ", 200)
		window := latest(c.alice.Window(t.Context(), chat, 0, 10))
		must.Get(0, c.bob.Follow(chat, device.Background))
		must.Get(c.sdk.StreamText(t.Context(), placeholder, func(w io.Writer) error {
			for end := 10; end <= len(text); end += 10 {
				must.Get(io.WriteString(w, text[end-10:end]))
				if time.Sleep(250 * time.Millisecond); window().Streamed[3] != text[:end] {
					t.Fatalf("Alice sees %d bytes of %d", len(window().Streamed[3]), end)
				}
				if end == 1000 {
					must.Get(0, c.bob.Follow(chat, device.OnScreen))
				}
				if end == 1060 && c.bob.streamed() != text[:end] {
					t.Errorf("1.5 s after opening, Bob sees %d bytes of %d", len(c.bob.streamed()), end)
				}
			}
			return nil
		}))
		time.Sleep(time.Second)
		if w := window(); w.Streamed != nil || string(w.Messages[2].GetPayload()) != text || w.Timeline.Complete != 4 {
			t.Errorf("at the end: %d overlays, %d entries", len(w.Streamed), w.Timeline.Complete)
		}
		if t.Log(c.alice.signalBytes(), "bytes of signals"); c.alice.signalBytes() > 30_000 {
			t.Error("the repeats have reached a device that had their text")
		}
	})
}

func TestOnlyItsSenderOverlaysAMessage(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		must.Get(c.sdk.Append(within(t), placeholder))
		for _, step := range []struct{ sender, payload, want string }{
			{"mallory", "3 0 a forged text", ""},
			{"bot", "3 0 caf\xc3", "caf"},
			{"bot", "3 9 after a gap", "caf"},
			{"bot", "3 -1 nonsense", "caf"},
			{"bot#2", "3 2 fé au lait", "café au lait"},
		} {
			must.Get(c.sdk.Sessions().Signal(within(t), &pb.SignalRequest{
				Timelines: []string{chat}, Sender: step.sender, Type: "tidemark.stream", Payload: []byte(step.payload),
			}))
			if time.Sleep(time.Second); c.alice.streamed() != step.want {
				t.Errorf("after %q: %q, want %q", step.payload, c.alice.streamed(), step.want)
			}
		}
	})
}

func TestAStreamedTextEndsAfterItsLastSignal(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		must.Get(c.sdk.Append(within(t), placeholder))
		window := latest(c.alice.Window(t.Context(), chat, 0, 10))
		shows := func(payload string, after time.Duration, want string) {
			t.Helper()
			must.Get(c.sdk.Sessions().Signal(within(t), &pb.SignalRequest{
				Timelines: []string{chat}, Sender: "bot", Type: "tidemark.stream", Payload: []byte(payload),
			}))
			if time.Sleep(after); window().Streamed[3] != want || c.alice.streamed() != want {
				t.Errorf("%v after %q: %q, and %q in a new window; want %q",
					after, payload, window().Streamed[3], c.alice.streamed(), want)
			}
		}
		shows("3 0 one", 7*time.Second, "one")
		shows("3 0 one", 7*time.Second, "one")
		shows("3 0 one", 9*time.Second, "")
		shows("3 3 two", time.Second, "onetwo")
		shows("3 6 three", time.Minute, "")
		shows("3 0 anew", time.Second, "anew")
		c.alice.SetOnline(false)
		if time.Sleep(2 * time.Second); window().Streamed != nil {
			t.Errorf("offline: %v", window().Streamed)
		}
		c.alice.SetOnline(true)
		time.Sleep(time.Second)
		shows("3 0 anew again", time.Second, "anew again")
	})
}

func TestARecallEndsAStream(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		long := strings.Repeat("é", 20_000)
		_, err := c.sdk.StreamText(t.Context(), placeholder, func(w io.Writer) error {
			must.Get(io.WriteString(w, long))
			if time.Sleep(time.Second); c.alice.streamed() != long {
				t.Errorf("Alice sees %d bytes", len(c.alice.streamed()))
			}
			must.Get(c.sdk.Redact(within(t), chat, 3))
			c.alice.SetOnline(false)
			time.Sleep(time.Second)
			c.alice.SetOnline(true)
			time.Sleep(5 * time.Second)
			return nil
		})
		if !errors.Is(err, tidemark.ErrRedacted) || c.alice.streamed() != "" {
			t.Errorf("got %v, and Alice sees %d bytes", err, len(c.alice.streamed()))
		}
	})
}

func TestACancelledStreamKeepsItsText(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		_, err := c.sdk.StreamText(ctx, placeholder, func(w io.Writer) error {
			must.Get(io.WriteString(w, "so far"))
			cancel()
			return ctx.Err()
		})
		stored := must.Get(c.sdk.Get(within(t), chat, 3)).Payload
		if !errors.Is(err, context.Canceled) || string(stored) != "so far" {
			t.Errorf("stored %q with %v", stored, err)
		}
	})
}

func TestAStreamWithoutTextKeepsItsPlaceholder(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		must.Get(c.sdk.StreamText(t.Context(), placeholder, func(io.Writer) error { return nil }))
		if stored := must.Get(c.sdk.Get(within(t), chat, 3)).Payload; string(stored) != string(placeholder.Payload) {
			t.Errorf("stored %q", stored)
		}
	})
}

func TestALargeGroupIsCountedWhileEmptyAndNamedWhileWatched(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		const hall = "conv/hall"
		var join tidemark.ParticipantChange
		for _, user := range append(numbers(1, 40), "alice") {
			join.Add = append(join.Add, tidemark.Join{User: tidemark.Principal(user)})
		}
		must.Get(c.sdk.SetParticipants(within(t), hall, join))
		time.Sleep(quiet)
		marks := latest(must.Get(c.alice.Receipts(t.Context(), hall)))
		window := latest(c.alice.Window(t.Context(), hall, 0, 9))
		if time.Sleep(quiet); window().ReadBy == nil {
			t.Error("a group without messages is taken for a small one")
		}
		must.Get(c.sdk.Append(within(t), client.Draft{Timeline: hall, Sender: "bot"}))
		for _, user := range numbers(1, 40) {
			must.Get(c.sdk.Ack(within(t), tidemark.ReaderID(user), client.AckItem{Timeline: hall, Read: 1}))
		}
		time.Sleep(quiet)
		must.Get(0, c.alice.SetWatch(nil, []string{hall}))
		if time.Sleep(quiet); window().ReadBy != nil || len(marks()) != 41 {
			t.Errorf("with a watch: %v, and the marks %v", window().ReadBy, marks())
		}
	})
}

func TestALargeGroupHasCountsInPlaceOfMarks(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		var join, leave tidemark.ParticipantChange
		for _, user := range append(numbers(1, 40), "alice", "bob") {
			join.Add = append(join.Add, tidemark.Join{User: tidemark.Principal(user), First: 1})
		}
		must.Get(c.sdk.SetParticipants(within(t), chat, join))
		for _, user := range numbers(1, 40) {
			must.Get(c.sdk.Ack(within(t), tidemark.ReaderID(user), client.AckItem{Timeline: chat, Read: 1}))
			leave.Remove = append(leave.Remove, tidemark.Principal(user))
		}
		time.Sleep(quiet)
		marks, window := latest(must.Get(c.alice.Receipts(t.Context(), chat))), latest(c.alice.Window(t.Context(), chat, 0, 9))
		if time.Sleep(time.Second); window().ReadBy[1] != 40 || len(marks()) > 5 {
			t.Errorf("at first: %v, and the marks %v", window().ReadBy, marks())
		}
		c.bob.reads(2)
		if time.Sleep(quiet); window().ReadBy[1] != 41 || marks()["bob"].Read != 2 {
			t.Errorf("after Bob has read: %v, and the marks %v", window().ReadBy, marks())
		}
		leave.Remove = leave.Remove[10:]
		must.Get(c.sdk.SetParticipants(within(t), chat, leave))
		must.Get(c.sdk.Ack(within(t), "1", client.AckItem{Timeline: chat, Read: 2}))
		if time.Sleep(quiet); window().ReadBy != nil || len(marks()) != 12 {
			t.Errorf("after most have left: %v, and the marks %v", window().ReadBy, marks())
		}
	})
}

func TestCountsEndWithAnOpenThatHasNone(t *testing.T) {
	withCouple(t, unchanged, func(t *testing.T, c couple) {
		const hall = "conv/hall"
		join, leave := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "alice"}}}, tidemark.ParticipantChange{}
		for _, user := range numbers(1, 40) {
			join.Add = append(join.Add, tidemark.Join{User: tidemark.Principal(user)})
			leave.Remove = append(leave.Remove, tidemark.Principal(user))
		}
		must.Get(c.sdk.SetParticipants(within(t), hall, join))
		time.Sleep(quiet)
		latest(must.Get(c.alice.Receipts(t.Context(), hall)))
		window := latest(c.alice.Window(t.Context(), hall, 0, 9))
		for _, change := range []*tidemark.ParticipantChange{nil, &leave} {
			time.Sleep(quiet)
			c.alice.SetOnline(false)
			if time.Sleep(quiet); change != nil {
				must.Get(c.sdk.SetParticipants(within(t), hall, *change))
			}
			c.alice.SetOnline(true)
			if time.Sleep(quiet); (window().ReadBy == nil) != (change != nil) {
				t.Errorf("after the change %v: %v", change, window().ReadBy)
			}
		}
	})
}
