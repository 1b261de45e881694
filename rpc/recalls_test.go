package rpc_test

import (
	"testing"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bare"
	"tidemark/testbed/bubble"
)

func (c *secureCluster) dismiss(id tidemark.TimelineID, users ...tidemark.Principal) {
	c.t.Helper()
	must(c.admin.SetParticipants(within(c.t), id, tidemark.ParticipantChange{Remove: users}))(c.t)
}

func TestARedactionReachesAllWhoCouldReadTheMessage(t *testing.T) {
	for name, fanOut := range map[string]bool{"with fan-out": true, "without": false} {
		t.Run(name, func(t *testing.T) {
			bubble.Run(t, func(t *testing.T) {
				c, ctx := startMessenger(t), within(t)
				change := bare.Change(joining("ann", "early"))
				change.FanOut = &fanOut
				must(c.admin.SetParticipants(ctx, "conv/1", change))(t)
				c.say("conv/1", "ann", "first")
				c.dismiss("conv/1", "early")
				c.say("conv/1", "ann", "address")
				must(c.admin.SetParticipants(ctx, "conv/1", tidemark.ParticipantChange{Add: []tidemark.Join{
					{User: "left", First: 1}, {User: "erased", First: 1}, {User: "stays", First: 1}, {User: "late"},
				}}))(t)
				c.say("conv/1", "ann", "last")
				c.dismiss("conv/1", "left", "late")
				must(c.admin.EraseUser(ctx, "erased", nil))(t)

				must(c.admin.Redact(ctx, "conv/1", 2))(t)
				c.wantTexts("inbox/stays", "joined -")
				c.wantTexts("inbox/left", "joined removed -")
				c.wantTexts("inbox/early", "joined removed")
				c.wantTexts("inbox/late", "joined removed")

				c.join("conv/1", "late")
				must(c.admin.DeleteTimeline(ctx, "conv/1"))(t)
				c.wantTexts("inbox/early", "joined removed deleted")
				c.wantTexts("inbox/late", "joined removed joined deleted")
				_, err := c.admin.Get(ctx, "inbox/erased", 1)
				wantError(t, "the inbox of an erased user", err, tidemark.ErrTimelineNotFound)
			})
		})
	}
}

func TestAnEntryThatIsGoneIsNeitherUnreadNorAPreview(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		want := func(when string, unread uint64, preview tidemark.SeqID) {
			t.Helper()
			request := &pb.ListCursorsRequest{
				By: &pb.ListCursorsRequest_Reader{Reader: "bob"}, Timelines: []string{"inbox/bob"}, WithPreviews: true,
			}
			reply := &pb.ListCursorsResponse{}
			must(0, c.admin.Forward(ctx, pb.TimelineService_ListCursors_FullMethodName, request, reply))(t)
			got := reply.GetCursors()[0]
			if got.GetUnread() != unread || got.GetPreview().GetNewest().GetSource().GetSeqId() != uint64(preview) {
				t.Errorf("%s: got %v, want %d unread and message %d as the preview", when, got, unread, preview)
			}
		}
		edit := func() { must(c.admin.Revise(ctx, "conv/1", 2, saying("edited")))(t) }
		c.join("conv/1", "ann", "bob")
		c.say("conv/1", "ann", "one", client.FanOut())
		c.say("conv/1", "ann", "two", client.FanOut())
		c.dismiss("conv/1", "bob")
		edit()
		edit()
		want("after edits that were withheld", 1, 1)

		back := tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob", First: 1}}}
		must(c.admin.SetParticipants(ctx, "conv/1", back))(t)
		edit()
		want("after an edit that was delivered", 2, 2)

		c.dismiss("conv/1", "bob")
		edit()
		must(c.admin.Redact(ctx, "conv/1", 2))(t)
		want("after a redaction", 1, 2)
	})
}
