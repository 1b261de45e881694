package gateway

import (
	"fmt"
	"slices"
	"testing"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

func TestNobodyIsAReaderOfAMessageFromBeforeItsJoin(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := crowd(t, 3)
		w.post("ann")
		w.expel("u2")
		w.invite("conv/1", tidemark.Join{User: "late"}, tidemark.Join{User: "u2"}, tidemark.Join{User: "widened"},
			tidemark.Join{User: "marked", First: 1, MarkRead: true})
		w.post("ann")
		ann := w.settled("ann", `"watch": {"receipts": ["conv/1"]}`)
		w.readBy(2, "bob", "bob#phone", "late", "late#phone", "u2", "widened")
		w.invite("conv/1", tidemark.Join{User: "widened", First: 1},
			tidemark.Join{User: "marked", Role: tidemark.Moderator})

		frames, _ := ann.heard()
		receipts := map[string]uint64{}
		for _, f := range frames {
			if r := f.GetReceipt(); r != nil {
				receipts[tidemark.UserOf(r.GetReader())] = r.GetFromSeqId()
			}
		}
		if got := fmt.Sprint(receipts); got != "map[bob:0 late:2 u2:2 widened:2]" {
			t.Errorf("the receipts begin at %s", got)
		}
		opened, _ := w.signedIn("bob", openQuietly, 2).heard()
		isMarked := func(r *pb.Receipt) bool { return r.GetReader() == "marked" && r.GetFromSeqId() == 2 }
		if !slices.ContainsFunc(opened[0].GetOpened().GetMarks(), isMarked) {
			t.Errorf("an open gets %v", opened)
		}

		for seq, want := range map[tidemark.SeqID][]tidemark.ReaderID{1: {"bob"}, 2: {"bob", "late", "u2", "widened"}} {
			var readers []tidemark.ReaderID
			for c, err := range w.sdk.TimelineCursors(within(t), "conv/1", client.ReadAtLeast(seq)) {
				readers = append(readers, must.Get(c, err).Reader)
			}
			count := must.Get(w.sdk.CountCursors(within(t), "conv/1", client.ReadAtLeast(seq)))
			e, n := must.Get(w.sdk.Explain(within(t), "conv/1", seq)), uint64(len(want))
			users := map[tidemark.SeqID]uint64{1: 2, 2: 6}[seq]
			if !slices.Equal(readers, want) || count != n || e.ReadCount != n || e.DeliveredCount != n ||
				e.CursorCount != users || e.Truncated {
				t.Errorf("message %d has the readers %v, the count %d, and the explanation %+v", seq, readers, count, e)
			}
		}
		call := marksCall("conv/1", new(uint32(0)))
		must.Get(0, w.sdk.Forward(within(t), call.Method, call.Request, call.Reply))
		read := call.Reply.(*pb.ListCursorsResponse).GetReceiptCounts().GetRead()
		if len(read) != 2 || read[0].GetUsers() != 1 || read[1].GetUsers() != 4 {
			t.Errorf("the counts are %v", read)
		}
	})
}

func TestExplainSaysWhyAUserHasOrLacksAMessage(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := crowd(t, 7)
		w.change(tidemark.ParticipantChange{AlwaysFanOut: new(true)})
		w.post("ann")
		w.invite("conv/1", tidemark.Join{User: "late"}, tidemark.Join{User: "history", First: 1},
			tidemark.Join{User: "marked", First: 1, MarkRead: true})
		w.expel("u6")
		w.readBy(1, "bob")
		must.Get(w.sdk.Ack(within(t), "u2#phone", client.AckItem{Timeline: "conv/1", Delivered: 1}))
		must.Get(w.sdk.Ack(within(t), "u3#phone", client.AckItem{Timeline: "inbox/u3", Delivered: 2}))
		must.Get(w.sdk.Ack(within(t), "u4#phone", client.AckItem{Timeline: "inbox/u4", Delivered: 1}))
		must.Get(w.sdk.Ack(within(t), "u5", client.AckItem{Timeline: "conv/1", Floor: 2}))
		explain := func(c *client.Client, user tidemark.Principal) *client.ExplainedUser {
			return must.Get(c.ExplainForUser(within(t), "conv/1", 1, "", user)).User
		}
		for user, want := range map[tidemark.Principal]tidemark.Reach{
			"bob": tidemark.ReachRead, "u2": tidemark.ReachDelivered, "u3": tidemark.ReachDelivered,
			"u4": tidemark.ReachInInbox, "u5": tidemark.ReachCleared, "late": tidemark.ReachJoinedLater,
			"history": tidemark.ReachNotInInbox, "marked": tidemark.ReachMarkedAtJoin,
			"stranger": tidemark.ReachNeverTookPart, "u6": tidemark.ReachRemoved,
		} {
			if got := explain(w.sdk, user); got.Reach != want {
				t.Errorf("%s: got %+v, want %v", user, got, want)
			}
		}
		if got := explain(w.sdk, "late"); got.First != 2 {
			t.Errorf("the user who has joined later gets %+v", got)
		}
		if got := explain(w.user("u4"), "u4"); got.Reach != tidemark.ReachInInbox || got.Inbox.SeqID != 2 {
			t.Errorf("a participant gets for itself %+v", got)
		}
		w.grant(tidemark.Grant{Subject: "support", Verbs: tidemark.VerbRead, Scope: "conv/"})
		for _, user := range []tidemark.Principal{"u3", "u4", "history"} {
			if got := explain(w.user("support"), user); got.Reach != tidemark.ReachNotFetched || got.Inbox != nil {
				t.Errorf("a caller who may not read the inbox of %s gets %+v", user, got)
			}
		}
	})
}
