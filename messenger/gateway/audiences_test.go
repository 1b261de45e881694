package gateway

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// countedAboveThree returns a world with a post of ann, and a gateway that has only the grants of the manual.
func countedAboveThree(t *testing.T, members int) *tokenWorld {
	w := crowd(t, members)
	w.post("ann")
	w.site = w.gateway(func(o *Options) {
		o.ReceiptCountsAbove = 3
		w.granted(gatewayGrants)(o)
	})
	return w
}

// readBy moves read marks, and lets the virtual time of a count pass.
func (w *world) readBy(seq tidemark.SeqID, readers ...tidemark.ReaderID) {
	for _, reader := range readers {
		must.Get(w.sdk.Ack(within(w.t), reader, client.AckItem{Timeline: "conv/1", Read: seq}))
	}
	time.Sleep(countsTick)
}

func TestAnOpenConversationCrossesTheThresholdOfCounts(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := countedAboveThree(t, 3)
		ann := w.settled("ann", openQuietly, 1)
		w.readBy(1, "bob")
		ann.wants("receipts bob=1/1")

		w.invite("conv/1", tidemark.Join{User: "cy"})
		w.post("ann")
		ann.story()
		w.readBy(2, "cy")
		ann.wants("receipts cy=2/2; receipt_counts 1 by 1")
		cy, watcher := w.signedIn("cy", openQuietly, 2), w.settled("u2", `"watch": {"receipts": ["conv/1"]}`)
		cy.wants("opened 2 by 1; caught_up")
		w.readBy(2, "bob")
		ann.wants("receipt_counts 1 by 1 2 by 2") // cy has joined after the first message
		cy.wants("receipt_counts 2 by 2")
		watcher.wants("receipt")
		w.readBy(1, "bob#laptop")
		ann.wants("")

		w.expel("cy")
		w.readBy(0)
		cy.wants("ended PERMISSION_DENIED")
		ann.wants("receipt_counts; receipts bob#laptop=1/0 bob=2/2 u2=0/0")
		w.readBy(2, "u2")
		ann.wants("receipts u2=2/2")
	})
}

func TestCountsReachASlowScreenLaterAndKeepReadMarksPrivate(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := countedAboveThree(t, 4)
		ann := w.settled("ann", openQuietly, 1)
		relieve := w.site.congest("ann")
		w.readBy(1, "bob")
		w.readBy(1, "u2")
		w.readBy(0)
		relieve()
		ann.wants("receipt_counts 1 by 2")

		w.change(tidemark.ParticipantChange{PrivateReadMarks: new(true)})
		bob := w.signedIn("bob", openQuietly, 1)
		bob.wants("opened bob=1/1; caught_up")
		w.readBy(1, "u3")
		ann.wants("")
		bob.wants("")
		bob.send(`"list_cursors": {"timeline": "conv/1", "counts_above": 1, "count_only": true}`)
		bob.wants("problem INVALID_ARGUMENT")
	})
}

func TestCountsComeAgainAfterAWatch(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := countedAboveThree(t, 4)
		w.readBy(1, "bob")
		ann := w.settled("ann", openQuietly, 1)
		ann.send(`"watch": {"receipts": ["conv/1"]}`)
		ann.story()
		ann.send(`"watch": {}`)
		ann.story()
		w.readBy(0)
		ann.wants("receipt_counts 1 by 1")
	})
}

func TestOnlyALargeConversationCostsCounts(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		for members, want := range map[int]int64{32: 0, 33: 1} {
			w := quietGroup(t, members)
			var calls atomic.Int64
			w.intercept(func(request any) error {
				if _, lists := request.(*pb.ListCursorsRequest); lists {
					calls.Add(1)
				}
				return nil
			})
			ann, bob := w.settled("ann", openQuietly, 1), w.settled("bob", openQuietly, 1)
			calls.Store(0)
			w.readBy(1, "u2", "u3", "u4")
			if a, b := ann.story(), bob.story(); a == "" || a != b || calls.Load() != want {
				t.Errorf("%d members: %q and %q take %d calls", members, a, b, calls.Load())
			}
		}
	})
}

func TestReceiptsCostALargeConversationFewBytes(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		cost := func(members int) (most int) {
			w := quietGroup(t, members+2)
			devices := make([]*device, members)
			for i := range devices {
				user := fmt.Sprint("u", i+2)
				devices[i] = w.site.dial(ProtobufProtocolV2)
				devices[i].send(helloV2+`"frames": [`+firstScreen+`]`, w.token(user, time.Hour), user, user)
			}
			drain := func() {
				time.Sleep(3 * countsTick) // of virtual time
				most = 0
				for _, d := range devices {
					d.bytes = 0
					d.write(`"id": 999, "ping": {}`)
					for d.read().GetId() != 999 {
					}
					most = max(most, d.bytes)
				}
			}
			drain()
			w.post("ann")
			for _, d := range devices { // all read it within five seconds
				d.write(`"report": {"number": 1, "marks": [{"timeline": "conv/1", "stored_seq_id": 2, "read_seq_id": 2}]}`)
				time.Sleep(5 * time.Second / time.Duration(members))
			}
			drain()
			return most
		}
		few, many := cost(20), cost(200)
		if t.Logf("bytes to a device for a post that all read: %d with 20, %d with 200", few, many); 2*many > 3*few {
			t.Error("that is more than 1.5 times as much")
		}
	})
}

func TestCountsAgreeWithTheCursors(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w, random := newWorld(t, 1, rpctest.Options{}), rand.New(rand.NewPCG(1, 1))
		var last tidemark.SeqID
		senders, members := map[uint64]string{}, map[string]bool{}
		for step := range 600 {
			user := fmt.Sprint("u", random.IntN(30))
			reader := tidemark.ReaderID(user + []string{"", "", "#a", "#b"}[random.IntN(4)])
			mark := last - min(last, tidemark.SeqID(random.IntN(25)))
			switch choice := random.IntN(10); {
			case step == 400:
				must.Get(w.sdk.DeleteTimeline(within(t), "conv/1"))
				clear(senders)
				clear(members)
				fallthrough
			case step == 0:
				w.invite("conv/1", tidemark.Join{User: "ann"})
			case choice == 0:
				last = w.post(user + "#a").SeqID
				senders[uint64(last)] = user
				last = w.post(user, fmt.Sprint("react/", last, "/a")).SeqID
			case choice == 1:
				w.invite("conv/1", tidemark.Join{
					User: tidemark.Principal(user), First: tidemark.SeqID(random.IntN(2)), MarkRead: random.IntN(2) == 0,
				})
				members[user] = true
			case choice == 2:
				w.expel(tidemark.Principal(user))
				delete(members, user)
			default:
				_, err := w.sdk.Rewind(within(t), reader, client.RewindItem{Timeline: "conv/1", Delivered: &mark, Read: &mark})
				if err != nil && (members[user] || !errors.Is(err, tidemark.ErrPermissionDenied)) { // as after a removal
					t.Fatal(err)
				}
			}
			w.compareCounts(senders)
		}
	})
}

// compareCounts takes the sender of each message that is not silent.
func (w *world) compareCounts(senders map[uint64]string) {
	list := func(above *uint32) *pb.ListCursorsResponse {
		call := marksCall("conv/1", above)
		must.Get(0, w.sdk.Forward(within(w.t), call.Method, call.Request, call.Reply))
		return call.Reply.(*pb.ListCursorsResponse)
	}
	counts := list(new(uint32(0))).GetReceiptCounts()
	read, stored, from := map[string]uint64{}, map[string]uint64{}, map[string]uint64{}
	for _, c := range list(nil).GetCursors() {
		user := tidemark.UserOf(c.GetReader())
		if from[user] = c.GetFromSeqId(); c.GetDeliveredSeqId() >= from[user] {
			stored[user] = max(stored[user], c.GetDeliveredSeqId())
		}
		if user == c.GetReader() && c.GetReadSeqId() >= from[user] {
			read[user] = c.GetReadSeqId()
		}
	}
	messages := slices.Sorted(maps.Keys(senders))
	for _, seq := range messages[max(0, len(messages)-20):] {
		var got, want uint64
		for user, mark := range read {
			if from[user] <= seq && seq <= mark && user != senders[seq] {
				want++
			}
		}
		for _, item := range counts.GetRead() {
			if item.GetSeqId() <= seq && seq <= counts.GetLastSeqId() {
				got = item.GetUsers()
			}
		}
		if got != want {
			w.t.Fatalf("%d have read message %d, but the counts are %v", want, seq, counts)
		}
	}
	shownRead, shownStored := map[string]uint64{}, map[string]uint64{}
	for _, m := range counts.GetHighest() {
		shownRead[m.GetUser()], shownStored[m.GetUser()] = m.GetReadSeqId(), m.GetDeliveredSeqId()
	}
	if highestTwo(shownRead) != highestTwo(read) || highestTwo(shownStored) != highestTwo(stored) {
		w.t.Fatalf("the marks are %v and %v, but the counts are %v", read, stored, counts)
	}
}

func highestTwo(marks map[string]uint64) [2]uint64 {
	sorted := append([]uint64{0, 0}, slices.Sorted(maps.Values(marks))...)
	return [2]uint64(sorted[len(sorted)-2:])
}
