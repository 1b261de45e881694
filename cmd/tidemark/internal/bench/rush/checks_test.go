package rush

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

// Each fault is in the frames of user 0's inbox, as a broken gateway or node would send them.
func TestARunFailsUnlessEachMessageArrivesOnceAndInOrder(t *testing.T) {
	// renumbered gives the entries the inbox's next SeqIds, so that only their contents show the fault.
	renumbered := func(first uint64, entries ...*pb.Message) (all []*pb.Message) {
		for i, entry := range entries {
			all = append(all, proto.CloneOf(entry))
			all[i].SeqId = first + uint64(i)
		}
		return all
	}
	type entries = []*pb.Message
	for name, c := range map[string]struct {
		deliver func(a, b *pb.Message) entries
		want    string
	}{
		"nothing":                {func(a, b *pb.Message) entries { return entries{a, b} }, ""},
		"the last is lost":       {func(a, _ *pb.Message) entries { return entries{a} }, "1 messages are lost"},
		"the first is lost":      {func(_, b *pb.Message) entries { return entries{b} }, "entry 5 of its inbox in place of 4"},
		"a frame is doubled":     {func(a, b *pb.Message) entries { return entries{a, a, b} }, "entry 4 of its inbox in place of 5"},
		"frames are reordered":   {func(a, b *pb.Message) entries { return entries{b, a} }, "entry 5 of its inbox in place of 4"},
		"the inbox lacks one":    {func(a, b *pb.Message) entries { return renumbered(a.SeqId, b) }, "out of order: the next is 26"},
		"the inbox has it twice": {func(a, b *pb.Message) entries { return renumbered(a.SeqId, a, a, b) }, ") again"},
		"the inbox is reordered": {func(a, b *pb.Message) entries { return renumbered(a.SeqId, b, a) }, "out of order: the next is 26"},
		"the text is changed": {func(a, b *pb.Message) entries {
			b.Payload = []byte("other")
			return entries{a, b}
		}, "another conversation or text"},
		"a retry is stored twice": {func(a, b *pb.Message) entries {
			b.MessageId = a.MessageId
			return entries{a, b}
		}, ") again"},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := newWorld(t, byVersion2, 0)
			lightApp(w)
			var held entries
			w.tap.set(func(f *pb.GatewayFrame) []*pb.GatewayFrame {
				if f.GetMessages() != nil {
					if held = append(held, f.GetMessages().GetMessages()...); len(held) < 2 {
						return nil
					}
					f.GetMessages().Messages = c.deliver(held[0], held[1])
				}
				return []*pb.GatewayFrame{f}
			})
			w.write(1, 0)
			w.write(1, 0)
			if err := w.settle(); (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}

func TestAPhoneRetriesWhatIsRefusedForNow(t *testing.T) {
	for _, protocol := range []string{byVersion2, byVersion1} {
		bubble.Subtest(t, protocol, func(t *testing.T) {
			w := newWorld(t, protocol, 1)
			lightApp(w)
			refusals, problem := 0, &pb.Problem{Title: "OVERLOADED", Status: 503, RetryAfterMillis: new(uint32(300))}
			w.tap.set(func(f *pb.GatewayFrame) []*pb.GatewayFrame {
				if f.GetConfirmed() > 0 && refusals < 3 {
					refusals++
					failed := &pb.ReportFailed{Number: f.GetConfirmed(), Problem: problem}
					return []*pb.GatewayFrame{{Content: &pb.GatewayFrame_ReportFailed{ReportFailed: failed}}, f}
				}
				if f.GetAck() != nil && refusals < 3 {
					refusals++
					f.Content = &pb.GatewayFrame_Problem{Problem: problem}
				}
				return []*pb.GatewayFrame{f}
			})
			w.write(0, 0)
			w.phones[0].restart() // the message may be in flight
			must.Get(0, w.settle())
			if c := w.phones[0].threads[0]; refusals != 3 || c.delivered != testHistory+1 || c.readAcked != testHistory+1 {
				t.Errorf("after %d refusals the phone has %+v", refusals, c)
			}
			refusals, problem = 0, &pb.Problem{Title: "PERMISSION_DENIED", Status: 403}
			w.write(0, 0)
			if err := w.settle(); !strings.Contains(fmt.Sprint(err), "u0 got PERMISSION_DENIED") {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestARunFailsWithAWrongEchoOrWithoutAConfirmation(t *testing.T) {
	for want, change := range map[string]func(*pb.GatewayFrame){
		"entry 5 of its inbox in place of 4": func(f *pb.GatewayFrame) {
			if f.Echo != nil {
				f.Echo.InboxSeqId++
			}
		},
		"1 messages are lost": func(f *pb.GatewayFrame) { f.Echo = nil },
		"got no confirmation": func(f *pb.GatewayFrame) {
			if f.GetConfirmed() > 0 {
				f.Content = nil
			}
		},
	} {
		bubble.Subtest(t, want, func(t *testing.T) {
			w := newWorld(t, byVersion2, 0)
			lightApp(w)
			w.tap.set(func(f *pb.GatewayFrame) []*pb.GatewayFrame {
				change(f)
				return []*pb.GatewayFrame{f}
			})
			w.write(0, 0)
			if err := w.settle(); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestTicksCountUntilTheSenderSeesThem(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, byVersion2, 0)
		lightApp(w).open(0)
		counted := newTally(time.Second)
		for _, id := range []string{"read later", "read at once"} {
			time.Sleep(time.Second)
			w.phones[0].send(&message{id: id, due: time.Now(), tally: &counted})
			time.Sleep(2 * time.Second)
			w.phones[1].open(0)
		}
		delivered, read := w.checker.ticksOf(&counted)
		if delivered.Count != 2 || read.Count != 1 || min(delivered.P50, read.P50) < awaitedDelay*9/10 ||
			max(delivered.Max, read.Max) > time.Second {
			t.Errorf("delivered after %+v, and read after %+v", delivered, read)
		}
	})
}

func TestTrafficCountsFramesAndTheirParts(t *testing.T) {
	var counted traffic
	typing := typingRequest("u", "c")
	counted.sent(&pb.DeviceFrame{Request: typing.Request, Report: &pb.Report{}, Frames: []*pb.DeviceFrame{typing, {Id: 1}}})
	parts := byName(&counted.requests, typing)
	if counted.framesUp.Load() != 1 || parts["signal"] != 2 || parts["report"] != 2 || parts.sum() != 4 {
		t.Errorf("%d frames with %v", counted.framesUp.Load(), parts)
	}
}
