package rpc_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// sayNumbered appends the messages with the ids mFIRST to mLAST. The number is also the second of the client time.
func (c *secureCluster) sayNumbered(id tidemark.TimelineID, sender string, first, last int, payload ...byte) {
	c.t.Helper()
	var drafts []client.Draft
	for n := first; n <= last; n++ {
		drafts = append(drafts, client.Draft{
			Timeline: id, ID: tidemark.MessageID(fmt.Sprint("m", n)), Sender: sender, Payload: payload,
			ClientTime: time.Unix(int64(n), 0),
		})
	}
	must(c.admin.AppendBatch(within(c.t), drafts))(c.t)
}

// outline shows the ids of a page, between where the older and the next page start.
func outline(page *client.Page) string {
	var ids []tidemark.MessageID
	for _, m := range page.Messages {
		ids = append(ids, m.ID)
	}
	return fmt.Sprintf("%d %v %d", page.Older, ids, page.Next)
}

type readOptions = []client.ReadOption

func TestBoundsOfARead(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startSecureWith(t, 1, rpctest.Options{}), within(t)
		var times []time.Time
		for n := 1; n <= 9; n++ {
			c.sayNumbered("room", "ann", n, n)
			times = append(times, must(c.admin.Get(ctx, "room", tidemark.SeqID(n)))(t).ServerTime)
			time.Sleep(time.Second) // of virtual time, for distinct server times
		}
		must(c.admin.RedactByID(ctx, "room", "m8", client.RevisionID("r8")))(t)
		from, to, around, limit := client.FromID, client.ToID, client.Around, client.Limit
		back, xFrom, xTo := client.Backward(), client.ExcludeFrom(), client.ExcludeTo()
		second := func(n int64) time.Time { return time.Unix(n, 0) }
		for i, row := range []struct {
			options readOptions
			want    string
		}{
			{readOptions{from("m8")}, "0 [m8 m9 r8] 0"},
			{readOptions{from("m2"), to("m4"), xFrom}, "0 [m3 m4] 0"},
			{readOptions{from("m4"), to("m2"), back, xTo}, "0 [m3 m4] 0"},
			{readOptions{from("m4"), to("m4"), xFrom, xTo}, "0 [] 0"},
			{readOptions{from("m1"), back, xFrom}, "0 [] 0"},
			{readOptions{to("m1"), xTo}, "0 [] 0"},
			{readOptions{client.Newest(0), to("m7"), xTo}, "0 [m8 m9] 0"},
			{readOptions{back, to("m7"), xTo}, "0 [m8 m9] 0"},
			{readOptions{back, limit(2), client.WithoutRedacted()}, "0 [m7 m9] 6"},
			{readOptions{client.From(2), client.To(3), xFrom, xTo}, "0 [m2 m3] 0"},
			{readOptions{client.From(4), to("m3")}, "0 [] 0"},
			{readOptions{client.FromTime(times[1]), client.ToTime(times[4]), xFrom, xTo}, "0 [m3 m4] 0"},
			{readOptions{client.FromTime(times[4]), client.ToTime(times[1]), xFrom, xTo, back}, "0 [m3 m4] 0"},
			{readOptions{client.FromTime(times[4]), client.ToTime(times[4]), xFrom, xTo}, "0 [] 0"},
			{readOptions{client.FromClientTime(second(7)), xFrom}, "0 [m8 m9] 0"},
			{readOptions{client.FromClientTime(second(4)), client.ToClientTime(second(2)), xTo, back}, "0 [m3 m4] 0"},
			{readOptions{client.Newest(2), client.WithoutRedacted()}, "0 [m7 m9] 6"},
			{readOptions{from("m7"), client.WithoutRedacted()}, "0 [m7 m9 r8] 0"},
			{readOptions{around("m5"), limit(1)}, "4 [m5] 6"},
			{readOptions{around("m5"), limit(3)}, "3 [m4 m5 m6] 7"},
			{readOptions{around("m5"), limit(4)}, "2 [m3 m4 m5 m6] 7"},
			{readOptions{around("m5"), limit(2), xFrom}, "3 [m4 m6] 7"},
			{readOptions{around("m1"), limit(4)}, "0 [m1 m2 m3 m4] 5"},
			{readOptions{around("m2"), limit(5)}, "0 [m1 m2 m3 m4 m5] 6"},
			{readOptions{around("m9"), limit(4)}, "5 [m6 m7 m8 m9] 0"},
			{readOptions{around("r8"), limit(2)}, "7 [m8 m9] 0"},
			{readOptions{around("m8"), limit(3), client.WithoutRedacted()}, "5 [m6 m7 m9] 0"},
		} {
			page := must(c.admin.Read(ctx, "room", row.options...))(t)
			if got := outline(page); got != row.want || page.More != (page.Next != 0) {
				t.Errorf("row %d: got %s with More %v, want %s", i, got, page.More, row.want)
			}
			if len(page.Messages) > 0 && page.Messages[0].SeqID > 1 &&
				page.PreviousDigest != must(c.admin.Get(ctx, "room", page.Messages[0].SeqID-1))(t).Digest {
				t.Errorf("row %d: the previous digest is not that before the first message", i)
			}
		}
		var walked []tidemark.MessageID
		for m, err := range c.admin.Messages(ctx, "room", from("m2"), to("m6"), xFrom, xTo, client.PageSize(1)) {
			walked = append(walked, must(m, err)(t).ID)
		}
		if fmt.Sprint(walked) != "[m3 m4 m5]" {
			t.Errorf("the pages have %v", walked)
		}
		for field, options := range map[string]readOptions{
			"from_message_id": {from("")}, "around_message_id": {around("m5"), client.To(7)},
			"direction": {around("m5"), back}, "to_message_id": {from("m5"), to("m4")},
			"to_seq_id": {from("m5"), client.To(6), back}, "from_client_time": {client.FromClientTime(time.Time{})},
			"to_client_time": {client.FromClientTime(second(2)), client.ToClientTime(second(1))},
		} {
			wantRefusal(t, errorOf(c.admin.Read(ctx, "room", options...)), tidemark.ErrInvalid, field)
		}
		// The error is definite, because the acknowledgement was not applied.
		_, err := c.admin.Read(ctx, "room", from("m0"), client.AckPrevious("bob", 1, 1))
		if wantRefusal(t, err, tidemark.ErrMessageNotFound, "m0"); strings.Contains(err.Error(), "acknowledgement") {
			t.Error(err)
		}
	})
}

func TestAPageAroundAMessageKeepsItsSize(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startSecureWith(t, 1, rpctest.Options{})
		c.sayNumbered("room", "ann", 1, 9, make([]byte, 100_000)...)
		api := pb.NewTimelineServiceClient(c.Leader().Dial(c.Certificates.AsAdmin))
		for maxBytes, want := range map[uint32]string{1: "4 5-5 6", 250_000: "3 4-5 6", 450_000: "2 3-6 7"} {
			page := must(api.Read(within(t), &pb.ReadRequest{
				Timeline: "room", Start: &pb.ReadRequest_AroundMessageId{AroundMessageId: "m5"}, MaxBytes: maxBytes,
			}))(t)
			got := fmt.Sprintf("%d %d-%d %d", page.OlderSeqId, page.FirstSeqId, page.LastSeqId, page.NextSeqId)
			if got != want || (maxBytes > 1 && proto.Size(page) > int(maxBytes)) {
				t.Errorf("max_bytes %d: got %s in %d bytes, want %s", maxBytes, got, proto.Size(page), want)
			}
		}
	})
}

// The ids of messages before a join, a floor or a trim get the answer of an id that nobody has used.
func TestAnIDTellsNothingOfHiddenMessages(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startViewCluster(t, 3), within(t)
		c.join(viewGroup, "ann", "di")
		c.sayNumbered(viewGroup, "ann", 1, 3)
		c.join(viewGroup, "cy")
		c.sayNumbered(viewGroup, "cy", 4, 5)
		must(c.admin.Trim(ctx, viewGroup, 2))(t)
		call := func(caller, method, text string) string {
			var request, reply proto.Message = &pb.ReadRequest{}, &pb.ReadResponse{}
			if method == "Revise" {
				request, reply = &pb.ReviseRequest{}, &pb.ReviseResponse{}
			}
			if err := protojson.Unmarshal([]byte(`{"timeline": "conv/1", `+text+`}`), request); err != nil {
				t.Fatal(err)
			}
			return fmt.Sprint(c.conns[caller].Invoke(ctx, "/tidemark.v1.TimelineService/"+method, request, reply))
		}
		ack := &pb.AckRequest{Reader: "di", Items: []*pb.AckItem{{Timeline: viewGroup, FloorSeqId: new(uint64(4))}}}
		must(pb.NewTimelineServiceClient(c.conns["di"]).Ack(ctx, ack))(t)
		for _, row := range [][2]string{
			{"Read", `"reader": "USER", "from_message_id": "ID"`},
			{"Read", `"reader": "USER", "around_message_id": "ID"`},
			{"Read", `"reader": "USER", "newest": true, "to_message_id": "ID"`},
			{"Revise", `"sender": "USER", "message_id": "r", "target_message_id": "ID", "redact": true`},
			{"Revise", `"sender": "USER", "message_id": "r", "target_message_id": "ID", "content": {"type": "t"}`},
		} {
			for user, code := range map[string]string{"cy": "NotFound", "di": "NotFound", "eve": "PermissionDenied"} {
				if user == "di" && row[0] == "Revise" { // a floor does not limit what a user may revise
					continue
				}
				for _, caller := range []string{user, "frontend"} {
					answer := func(id string) string {
						text := strings.NewReplacer("USER", user, "ID", id).Replace(row[1])
						return strings.ReplaceAll(call(caller, row[0], text), id, "ID")
					}
					if unused := answer("m0"); answer("m1") != unused || answer("m3") != unused || !strings.Contains(unused, code) {
						t.Errorf("%s for %s, %s: got %s, %s and %s", caller, user, row, unused, answer("m1"), answer("m3"))
					}
				}
			}
		}
		if got := outline(must(c.admin.Read(ctx, viewGroup, client.Around("m4"), client.As("cy")))(t)); got != "0 [m4 m5] 0" {
			t.Errorf("who has joined late gets %s", got)
		}
		for _, caller := range []string{"ann", "frontend"} {
			got := call(caller, "Revise", `"sender": "ann", "message_id": "r", "target_message_id": "m4", "redact": true`)
			if !strings.Contains(got, "PermissionDenied") {
				t.Errorf("%s redacts the message of another user: %s", caller, got)
			}
		}
		// A follower forwards these. The retry comes after its sender has left.
		const edit = `"sender": "cy", "message_id": "e", "target_message_id": "m4", "content": {"type": "t"}`
		first := call("frontend", "Revise", edit)
		must(c.admin.SetParticipants(ctx, viewGroup, tidemark.ParticipantChange{Remove: []tidemark.Principal{"cy"}}))(t)
		if retry := call("frontend", "Revise", edit); first != "<nil>" || retry != first {
			t.Errorf("the edit gets %s, and its retry %s", first, retry)
		}
		if m := must(c.admin.Get(ctx, viewGroup, 4))(t); m.Type != "t" || m.Revision.Number != 1 {
			t.Errorf("the message is %+v", m)
		}
	})
}

func TestRevisingByID(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startSecureWith(t, 1, rpctest.Options{}), within(t)
		c.sayNumbered("room", "ann", 1, 3)
		redact := func(target, id tidemark.MessageID) (client.ReviseResult, error) {
			return c.admin.RedactByID(ctx, "room", target, client.RevisionID(id))
		}
		first := must(redact("m2", "r"))(t)
		wantRefusal(t, errorOf(redact("m0", "other")), tidemark.ErrMessageNotFound, `"m0"`)
		wantRefusal(t, errorOf(redact("m0", "r")), tidemark.ErrMessageIDConflict, "")
		wantRefusal(t, errorOf(redact("m3", "r")), tidemark.ErrMessageIDConflict, "")
		wantRefusal(t, errorOf(redact("r", "other")), tidemark.ErrInvalid, "target_message_id")
		wantRefusal(t, errorOf(redact("", "other")), tidemark.ErrInvalid, "target_message_id")
		both := func(r *pb.ReviseRequest) { r.SeqId = 3 }
		wantRefusal(t, errorOf(c.admin.RedactByID(ctx, "room", "m3", both)), tidemark.ErrInvalid, "does not go with seq_id")
		wantRefusal(t, errorOf(c.admin.RedactByID(ctx, "none", "m1")), tidemark.ErrTimelineNotFound, "")
		// A retry finds the message, then only the revision entry, and then only that entry's id.
		for _, keep := range []tidemark.SeqID{1, 3, 5} {
			must(c.admin.Trim(ctx, "room", keep))(t)
			if retry := must(redact("m2", "r"))(t); !retry.Duplicate || retry.SeqID != first.SeqID {
				t.Errorf("after a trim to %d the retry gets %+v", keep, retry)
			}
		}
		wantRefusal(t, errorOf(redact("m3", "other")), tidemark.ErrMessageNotFound, `"m3"`)

		// An inbox has references, and knows no ids of theirs.
		must(c.admin.Append(ctx, client.Draft{Timeline: "room", ID: "m5"}, client.FanOutTo("inbox/bob")))(t)
		wantRefusal(t, errorOf(c.admin.RedactByID(ctx, "inbox/bob", "m5")), tidemark.ErrMessageNotFound, "")
		wantRefusal(t, errorOf(c.admin.Read(ctx, "inbox/bob", client.Around("m5"))), tidemark.ErrMessageNotFound, "")
		must(redact("m5", "r5"))(t)
		if got := outline(must(c.admin.Read(ctx, "inbox/bob", client.Newest(1), client.WithoutRedacted()))(t)); got != "0 [] 0" {
			t.Errorf("the inbox has %s", got)
		}
	})
}
