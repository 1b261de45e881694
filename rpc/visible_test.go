package rpc_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

// Lists show only what their caller may read.

var (
	allTimelines = []tidemark.TimelineID{
		"conv/1", "conv/2", "conv/board", "conv/board/x", "conv/z", "inbox/alice", "inbox/alice-2", "inbox/alice/x",
		"inbox/bob",
	}
	ofAlice = []tidemark.TimelineID{"conv/1", "conv/2", "conv/z", "inbox/alice", "inbox/alice/x"}
)

// partlyHidden returns alice's and an admin's way into a cluster with allTimelines. She has a cursor in each.
func partlyHidden(t *testing.T) (api, asAdmin pb.TimelineServiceClient) {
	c, ctx := startSecure(t), within(t)
	asAdmin = pb.NewTimelineServiceClient(c.Leader().Dial(c.Certificates.AsAdmin))
	for _, id := range allTimelines {
		c.append(id, "bob")
		item := &pb.AckItem{Timeline: string(id), FloorSeqId: new(uint64(1))}
		must(asAdmin.Ack(ctx, &pb.AckRequest{Reader: "alice", Items: []*pb.AckItem{item}}))(t)
	}
	const verbs = tidemark.VerbRead | tidemark.VerbChanges | tidemark.VerbPolicy
	return pb.NewTimelineServiceClient(c.Followers()[0].Dial(c.signIn("alice",
		tidemark.Grant{Verbs: tidemark.VerbRead, Scope: "inbox/{sub}"},
		tidemark.Grant{Verbs: verbs, Scope: "conv/"}, tidemark.Grant{Verbs: verbs, Scope: "conv/board", Deny: true},
	))), asAdmin
}

func wantShown(t *testing.T, what string, got, want []tidemark.TimelineID) {
	t.Helper()
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("%s shows %v, want %v", what, got, want)
	}
}

func TestHiddenTimelinesAreNotListed(t *testing.T) {
	bubble.Run(t, testHiddenTimelinesAreNotListed)
}

func testHiddenTimelinesAreNotListed(t *testing.T) {
	api, asAdmin := partlyHidden(t)
	ctx := within(t)
	list := func(api pb.TimelineServiceClient, prefix string, want ...tidemark.TimelineID) {
		t.Helper()
		var got []tidemark.TimelineID
		for request := (&pb.ListTimelinesRequest{Prefix: prefix, PageSize: 2}); ; {
			page := must(api.ListTimelines(ctx, request))(t)
			for _, timeline := range page.GetTimelines() {
				got = append(got, tidemark.TimelineID(timeline.GetTimeline()))
			}
			if request.PageToken = page.GetNextPageToken(); request.PageToken == "" {
				break
			} else if len(got) == len(want) {
				t.Errorf("a page token tells that there is more than %v", want)
			}
		}
		wantShown(t, "the listing of "+prefix, got, want)
		if n := must(api.ListTimelines(ctx,
			&pb.ListTimelinesRequest{Prefix: prefix, CountOnly: true}))(t).GetCount(); int(n) != len(want) {
			t.Errorf("%q counts %d, want %d", prefix, n, len(want))
		}
	}
	list(api, "", ofAlice...)
	list(api, "inbox/b")
	list(api, "_")
	list(api, "conv/", ofAlice[:3]...)
	list(asAdmin, "", allTimelines...)
	list(asAdmin, "_", tidemark.AuditTrail)
}

func TestHiddenTimelinesHaveNoCursorsAndNoChanges(t *testing.T) {
	bubble.Run(t, testHiddenTimelinesHaveNoCursorsAndNoChanges)
}

func testHiddenTimelinesHaveNoCursorsAndNoChanges(t *testing.T) {
	api, _ := partlyHidden(t)
	ctx := within(t)
	var cursors, synced, changed []tidemark.TimelineID
	// A token would tell of a hidden timeline if a page ended with one.
	for request := (&pb.ListCursorsRequest{By: &pb.ListCursorsRequest_Reader{Reader: "alice"}, PageSize: 1}); ; {
		page := must(api.ListCursors(ctx, request))(t)
		if len(page.GetCursors()) != 1 {
			t.Fatalf("after %v, a page has %v", cursors, page)
		}
		cursors = append(cursors, tidemark.TimelineID(page.GetCursors()[0].GetTimeline()))
		if request.PageToken = page.GetNextPageToken(); request.PageToken == "" {
			break
		}
	}
	wantShown(t, "the cursors", cursors, ofAlice)
	for _, timeline := range must(api.Sync(ctx, &pb.SyncRequest{Reader: "alice"}))(t).GetTimelines() {
		synced = append(synced, tidemark.TimelineID(timeline.GetTimeline().GetTimeline()))
	}
	wantShown(t, "a sync", synced, ofAlice)
	asked := must(api.ListCursors(ctx, &pb.ListCursorsRequest{By: &pb.ListCursorsRequest_Reader{Reader: "alice"},
		Timelines: []string{"inbox/bob", "inbox/eve"}}))(t)
	if f := asked.GetFailed(); len(f) != 2 || f[0].GetError().String() != f[1].GetError().String() ||
		len(asked.GetCursors()) != 0 {
		t.Errorf("a hidden timeline differs from a missing one: %v", asked)
	}
	feed := must(api.Changes(ctx, &pb.ChangesRequest{Prefix: "conv/"}))(t)
	for caughtUp := false; !caughtUp; {
		response := must(feed.Recv())(t)
		for _, change := range response.GetChanges() {
			changed = append(changed, tidemark.TimelineID(change.GetTimeline()))
		}
		caughtUp = response.GetCaughtUp()
	}
	wantShown(t, "the change feed", changed, ofAlice[:3])
}

func TestHiddenInboxesAndPolicies(t *testing.T) { bubble.Run(t, testHiddenInboxesAndPolicies) }
func testHiddenInboxesAndPolicies(t *testing.T) {
	api, asAdmin := partlyHidden(t)
	ctx := within(t)
	must(asAdmin.Append(ctx, &pb.AppendRequest{Timeline: "conv/1", MessageId: "m",
		FanOut: &pb.FanOut{Inboxes: []string{"inbox/alice", "inbox/bob"}}}))(t)
	if got := must(api.Explain(ctx, &pb.ExplainRequest{Timeline: "conv/1",
		MessageId: "m"}))(t).GetInboxes(); len(got) != 1 || got[0].GetInbox() != "inbox/alice" {
		t.Errorf("an explanation shows %v", got)
	}
	for prefix, allowed := range map[string]bool{"conv/1": true, "conv/": false, "conv/b": false, "conv": false,
		"": false} {
		policy := &pb.SetPolicyRequest{Policy: &pb.Policy{Prefix: prefix, Partial: true, MaxMessages: 99}}
		if _, err := api.SetPolicy(ctx, policy); err == nil != allowed {
			t.Errorf("a policy for %q: %v", prefix, err)
		}
		must(asAdmin.SetPolicy(ctx, policy))(t)
	}
	if got := must(api.ListPolicies(ctx, &pb.ListPoliciesRequest{}))(t).GetPolicies(); len(got) != 1 {
		t.Errorf("the policies are %v", got)
	}
}

func TestTimelinesAreSortedAcrossPages(t *testing.T) {
	bubble.Run(t, testTimelinesAreSortedAcrossPages)
}

func testTimelinesAreSortedAcrossPages(t *testing.T) {
	api, asAdmin := partlyHidden(t)
	ctx := within(t)
	for i, id := range []string{"conv/z", "conv/z", "conv/board", "conv/board", "conv/board", "inbox/alice", "conv/2"} {
		must(asAdmin.Append(ctx,
			&pb.AppendRequest{Timeline: id, MessageId: fmt.Sprint(i), Payload: make([]byte, 100*i)}))(t)
		time.Sleep(time.Second) // activity is a time, and work takes none in a bubble
	}
	for i := range 3 { // these entries are no messages
		must(asAdmin.Revise(ctx, &pb.ReviseRequest{
			Timeline: "inbox/alice/x", SeqId: 1, MessageId: fmt.Sprint(i),
			Change: &pb.ReviseRequest_Content{Content: &pb.RevisedContent{Payload: []byte("edited")}},
		}))(t)
	}
	for order, want := range map[pb.TimelineOrder]string{
		pb.TimelineOrder_TIMELINE_ORDER_MESSAGES: "[conv/z conv/2 inbox/alice conv/1 inbox/alice/x]",
		pb.TimelineOrder_TIMELINE_ORDER_BYTES:    "[conv/2 inbox/alice conv/z inbox/alice/x conv/1]",
		pb.TimelineOrder_TIMELINE_ORDER_ACTIVITY: "[conv/2 inbox/alice conv/z conv/1 inbox/alice/x]",
	} {
		var got []string
		for request := (&pb.ListTimelinesRequest{Order: order, PageSize: 1}); len(got) < 10; {
			page := must(api.ListTimelines(ctx, request))(t)
			got = append(got, page.GetTimelines()[0].GetTimeline())
			if request.PageToken = page.GetNextPageToken(); request.PageToken == "" {
				break
			}
			_, err := api.ListTimelines(ctx, &pb.ListTimelinesRequest{PageToken: request.PageToken})
			if reason(err) != "INVALID_ARGUMENT" {
				t.Errorf("the token of another order: %v", err)
			}
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%v: got %v, want %s", order, got, want)
		}
	}
}
