package client_test

import (
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/affinity"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/rpctest"
)

// dialDialogs gives bob one read and one unread message in each of a, b and c, in this order.
func dialDialogs(t *testing.T) *client.Client {
	c := dialReal(t, rpctest.Start(t, 1, rpctest.Options{}).Addresses())
	change := tidemark.ParticipantChange{
		Add: []tidemark.Join{{User: "bob", First: 1, MarkRead: true}}, AlwaysFanOut: new(true),
	}
	for _, id := range []tidemark.TimelineID{"a", "b", "c"} {
		time.Sleep(time.Second) // virtual time stands still otherwise
		mustAppend(t, c, client.Draft{Timeline: id, Payload: []byte("old")})
		if set, err := c.SetParticipants(testContext(t), id, change); err != nil || !set.AlwaysFanOut {
			t.Fatal(set, err)
		}
		mustAppend(t, c, client.Draft{Timeline: id, Payload: []byte("new")})
	}
	return c
}

func TestRealDialogs(t *testing.T) { bubble.Run(t, testRealDialogs) }
func testRealDialogs(t *testing.T) {
	c := dialDialogs(t)
	ctx := testContext(t)
	end := tidemark.Time(time.Now().Add(time.Hour).Truncate(time.Second).UnixNano())
	attributes := tidemark.Attributes{{Key: "folder", Value: "work"}}
	position, err := c.UpdateDialogs(ctx, "bob",
		tidemark.DialogUpdate{
			Timeline: "a", Muted: new(true), MutedUntil: end, Pinned: new(true), MarkedUnread: new(true), Floor: 2,
			SetAttributes: attributes,
		},
		tidemark.DialogUpdate{Timeline: "none", Pinned: new(true)},
		tidemark.DialogUpdate{Timeline: "b", HideBefore: 3})
	partial, _ := errors.AsType[*client.PartialError](err)
	if partial == nil || len(partial.Failed) != 1 || !errors.Is(err, tidemark.ErrTimelineNotFound) || position.Index == 0 {
		t.Fatalf("got %v at %v, want one missing timeline", err, position)
	}
	_, err = c.UpdateDialogs(ctx, "bob", tidemark.DialogUpdate{Timeline: "c", Read: 2}, tidemark.DialogUpdate{Timeline: "a"})
	if !errors.Is(err, tidemark.ErrInvalid) {
		t.Errorf("an empty update: %v", err)
	}

	page, err := c.ListDialogs(ctx, "bob", "", client.DialogPreviews(), client.SessionAt(position))
	totals := tidemark.UnreadTotals{Unread: 2, Badge: 1, UnreadDialogs: 2, BadgeDialogs: 1}
	if err != nil || len(page.Dialogs) != 2 || page.Totals != totals {
		t.Fatalf("got %+v, %v", page, err)
	}
	got := page.Dialogs[0]
	want := tidemark.Dialog{
		Timeline: "a", Role: tidemark.Writer, First: 1, Last: 2, Read: 1, Floor: 2, Unread: 1, Muted: true,
		MutedUntil: end, Pinned: true, MarkedUnread: true, Attributes: attributes, Version: position.Index,
		ActiveTime: tidemark.Time(got.Preview.Newest.ServerTime.UnixNano()), Notify: tidemark.NotifyMentions,
		Threads: &tidemark.DialogThreads{Read: 1}, QuietReactions: true, ReactionLimits: tidemark.ReactionLimits{PerUser: 8},
	}
	if !reflect.DeepEqual(got.Dialog, want) {
		t.Errorf("got  %+v\nwant %+v", got.Dialog, want)
	}
	var order tidemark.TimelineID
	for dialog, err := range c.Dialogs(ctx, "bob", client.HiddenDialogs(), client.DialogPageSize(1)) {
		if err != nil {
			t.Fatal(err)
		}
		order += dialog.Timeline
	}
	if order != "acb" {
		t.Errorf("the order is %s, want acb", order)
	}
	if _, err := c.ListDialogs(ctx, "bob", "", client.DialogPageSize(-1)); !errors.Is(err, tidemark.ErrInvalid) {
		t.Errorf("a negative size: %v", err)
	}
}

func TestRealForwardOfDialogs(t *testing.T) { bubble.Run(t, testRealForwardOfDialogs) }
func testRealForwardOfDialogs(t *testing.T) {
	c := dialDialogs(t)
	forward := func(method string, request, reply proto.Message) {
		if err := c.Forward(testContext(t), "/tidemark.v1.TimelineService/"+method, request, reply); err != nil {
			t.Fatal(err)
		}
	}
	updates := []*pb.DialogUpdate{{Timeline: "a", ReadSeqId: 2}}
	forward("UpdateDialogs", &pb.UpdateDialogsRequest{User: "bob", Updates: updates}, &pb.UpdateDialogsResponse{})
	list, news, unread := &pb.ListDialogsResponse{}, &pb.SyncDialogsResponse{}, &pb.GetUnreadResponse{}
	forward("ListDialogs", &pb.ListDialogsRequest{User: "bob"}, list)
	forward("SyncDialogs", &pb.SyncDialogsRequest{User: "bob"}, news)
	forward("GetUnread", &pb.GetUnreadRequest{Users: []*pb.UnreadQuery{{User: "bob"}}}, unread)
	for i, totals := range []*pb.UnreadTotals{list.GetTotals(), news.GetTotals(), unread.GetUsers()[0].GetTotals()} {
		if totals.GetBadge() != 2 {
			t.Errorf("answer %d has the totals %v, want the badge 2", i, totals)
		}
	}
}

func TestRealChangesOfDialogs(t *testing.T) { bubble.Run(t, testRealChangesOfDialogs) }
func testRealChangesOfDialogs(t *testing.T) {
	feed, err := dialDialogs(t).Changes(client.ChangesOf("a"), client.ChangesWithDialogs(), client.ChangesWithInboxes())
	if err != nil {
		t.Fatal(err)
	}
	defer feed.Close()
	var changes []client.Change
	for batch := (client.ChangeBatch{}); !batch.CaughtUp; changes = append(changes, batch.Changes...) {
		if batch, err = feed.Next(testContext(t)); err != nil {
			t.Fatal(err)
		}
	}
	ofBob := func(c client.Change) bool {
		return c.Kind == tidemark.ChangeDialog && c.User == "bob" && !c.Time.IsZero()
	}
	if !slices.ContainsFunc(changes, ofBob) {
		t.Fatalf("the join is missing: %+v", changes)
	}
	last := changes[len(changes)-1]
	if last.InboxCount != 1 || !slices.Equal(last.Inboxes(), []tidemark.InboxEntry{{Inbox: "inbox/bob", SeqID: 2}}) {
		t.Errorf("the message went to %d inboxes: %v", last.InboxCount, last.Inboxes())
	}
}

func TestRealDialogsStayAtOneNode(t *testing.T) { bubble.Run(t, testRealDialogsStayAtOneNode) }
func testRealDialogsStayAtOneNode(t *testing.T) {
	asked := map[string]bool{}
	c := dialReal(t, rpctest.Start(t, 3, rpctest.Options{}).Addresses(), client.WithObserver(func(a client.Attempt) {
		if a.Operation == "ListDialogs" || a.Operation == "SyncDialogs" {
			asked[a.Endpoint] = true
		}
	}), client.WithConsistency(client.Session())) // a linearizable read prefers the leader
	mustAppend(t, c, draft("m"))
	for range 3 {
		_, listed := c.ListDialogs(testContext(t), "bob", "")
		_, synced := c.SyncDialogs(testContext(t), "bob", "")
		if err := errors.Join(listed, synced); err != nil {
			t.Fatal(err)
		}
	}
	if len(asked) != 1 {
		t.Errorf("asked %v, want one node", asked)
	}
}

func TestAnAffinityYieldsToAFailure(t *testing.T) { bubble.Run(t, testAnAffinityYieldsToAFailure) }
func testAnAffinityYieldsToAFailure(t *testing.T) {
	c := newCluster(t, 3)
	cl := dial(t, c.endpoints())
	sent := mustAppend(t, cl, draft("m"))
	ctx := affinity.With(testContext(t), "bob")
	i, _ := affinity.Choose(ctx, 3)
	c.nodes[i].script("Read", fault{skip: true, err: reasoned(codes.Unavailable, "STOPPING", 0)})
	if _, err := cl.Read(ctx, sent.Timeline); err != nil || c.nodes[i].count("Read") != 1 {
		t.Errorf("got %v after %d attempts at the chosen node, want one", err, c.nodes[i].count("Read"))
	}
}
