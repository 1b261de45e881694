package rpc_test

import (
	"fmt"
	"slices"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/wire"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

func TestAPlainAppendReachesTheRecipientsOnEveryRoute(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		verbs := tidemark.VerbAppend | tidemark.VerbAppendAs | tidemark.VerbRecipients
		routes := c.appendRoutes(c.signIn("backend", tidemark.Grant{Verbs: verbs, Scope: "conv/"}))
		must(c.admin.SetParticipants(ctx, "conv/1", tidemark.ParticipantChange{Add: []tidemark.Join{{User: "ann"}}}))(t)
		must(c.admin.SetRecipients(ctx, "conv/set", tidemark.RecipientChange{Add: []tidemark.TimelineID{"inbox/ann"}}))(t)
		for name, send := range routes {
			for i, r := range []*pb.AppendRequest{
				{Timeline: "conv/1"}, {Timeline: "conv/set"}, {Timeline: "conv/set", FanOut: &pb.FanOut{}},
			} {
				r.MessageId, r.Sender = fmt.Sprint(name, i), "bot"
				if got := send(r); got != "" {
					t.Fatalf("%s: %s", r.MessageId, got)
				}
				inbox := readAllOf(t, c.admin, "inbox/ann")
				got := string(inbox[len(inbox)-1].ID) == r.MessageId
				if want := r.FanOut == nil || name == "participants"; got != want {
					t.Errorf("%s: delivered is %v", r.MessageId, got)
				}
			}
		}
	})
}

func TestABackwardReadIsAPageOfHistory(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		api := pb.NewTimelineServiceClient(c.Leader().Dial(c.Certificates.AsAdmin))
		for range 3 {
			must(c.admin.Append(ctx, client.Draft{Timeline: screenRoom}))(t)
		}
		if page := must(c.admin.Read(ctx, screenRoom, client.Newest(2)))(t); !page.More || page.Next != 1 {
			t.Errorf("before any edit, the page is %+v", page)
		}
		for range 20 {
			must(c.admin.Revise(ctx, screenRoom, 1, client.Content{Payload: []byte("new")}))(t)
		}
		if got := seqsOf(readAllOf(t, c.admin, screenRoom, client.Newest(0), client.PageSize(2))); !slices.Equal(got,
			[]tidemark.SeqID{3, 2, 1}) {
			t.Errorf("the history has %v", got)
		}
		for _, r := range []*pb.ReadRequest{{WithPreviousDigests: true}, {WithoutContent: true}} {
			r.Timeline, r.Start = screenRoom, &pb.ReadRequest_Newest{Newest: true}
			if page := must(api.Read(ctx, r))(t); len(page.GetMessages()) != 23 {
				t.Errorf("%v has %d entries", r, len(page.GetMessages()))
			}
		}
	})
}

func TestOneLimitOfReactionsKeepsTheOther(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		type limits = tidemark.ReactionLimits
		for i, step := range []struct {
			whole       bool
			given, want limits
		}{
			{false, limits{Keys: "up"}, limits{Keys: "up", PerUser: 8}},
			{false, limits{PerUser: 2}, limits{Keys: "up", PerUser: 2}},
			{false, limits{Keys: "down"}, limits{Keys: "down", PerUser: 2}},
			{true, limits{Keys: "up"}, limits{Keys: "up"}},
			{false, limits{}, limits{}},
		} {
			ctx := ctx
			if step.whole {
				ctx = wire.WithWholeEdit(ctx)
			}
			change := tidemark.ParticipantChange{ReactionLimits: &step.given}
			if set := must(c.admin.SetParticipants(ctx, "conv/1", change))(t); set.ReactionLimits != step.want {
				t.Errorf("step %d leaves %+v, want %+v", i, set.ReactionLimits, step.want)
			}
		}
	})
}
