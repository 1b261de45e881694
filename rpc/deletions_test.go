package rpc_test

import (
	"fmt"
	"testing"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

func TestKeptDeletionsAreImportedAndListed(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startMessenger(t), within(t)
		c.join("conv/1", "ann")
		must(c.admin.Append(ctx, client.Draft{Timeline: "conv/1"}))(t)
		kept := tidemark.DialogUpdate{Timeline: "conv/1", HideBefore: 2, RemovedBefore: 2}
		for _, user := range []tidemark.Principal{"bob", "cy", "dee"} {
			must(c.admin.UpdateDialogs(ctx, user, kept))(t)
		}
		must(c.admin.EraseUser(ctx, "cy", nil))(t)

		wantRefusal(t, errorOf(c.asUser("eve").UpdateDialogs(ctx, "eve", kept)), tidemark.ErrPermissionDenied, "ack-any")
		for text, bad := range map[string]tidemark.DialogUpdate{
			"beyond the next": {Timeline: "conv/1", Floor: 2, RemovedBefore: 3},
			"needs a floor":   {Timeline: "conv/1", RemovedBefore: 2},
			"nothing else":    {Timeline: "conv/1", Floor: 2, Read: 1, RemovedBefore: 2},
		} {
			wantRefusal(t, errorOf(c.admin.UpdateDialogs(ctx, "eve", bad)), tidemark.ErrInvalid, text)
		}
		var refusal error
		for _, err := range c.asUser("ann").KeptDeletions(ctx, "conv/1") {
			refusal = err
		}
		wantRefusal(t, refusal, tidemark.ErrPermissionDenied, "ack-any")

		backend := c.signIn("backend", tidemark.Grant{Verbs: tidemark.VerbAckAny, Scope: "conv/"})
		api := pb.NewTimelineServiceClient(c.Followers()[0].Dial(backend))
		request := &pb.ListParticipantsRequest{
			By: &pb.ListParticipantsRequest_Timeline{Timeline: "conv/1"}, KeptDeletions: true, PageSize: 1,
		}
		got := ""
		for more := true; more; more = request.PageToken != "" {
			page := must(api.ListParticipants(ctx, request))(t)
			for _, d := range page.KeptDeletions {
				got += fmt.Sprintln(d.User, d.FloorSeqId, d.HiddenBeforeSeqId, d.RemovedBeforeSeqId)
			}
			request.PageToken = page.NextPageToken
		}
		if want := "bob 2 2 2\ndee 2 2 2\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}
