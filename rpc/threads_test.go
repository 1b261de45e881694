package rpc_test

import (
	"fmt"
	"testing"

	"tidemark"
	"tidemark/client"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
)

func messengerSettings() []tidemark.ParticipantChange {
	return []tidemark.ParticipantChange{
		{CollapsedThreads: new(false)}, {Direct: new(false)}, {PrivateDeletions: new(false)}, {Messenger: true},
	}
}

// startThreads has the roots 1 to 3 of ann in conv/1, with the replies 4 to 6 of bob.
func startThreads(t *testing.T) *secureCluster {
	c, change := startMessenger(t), joining("ann", "bob")
	change.Messenger, change.Direct = true, new(true)
	if set := must(c.admin.SetParticipants(within(t), "conv/1", change))(t); !set.CollapsedThreads || !set.PrivateDeletions {
		t.Fatalf("the conversation is %+v", set)
	}
	for i := range 3 {
		c.say("conv/1", "ann", fmt.Sprint("root", i+1))
	}
	for i := range 3 {
		must(c.admin.Append(within(t), must(client.Draft{Timeline: "conv/1", Sender: "bob"}.Tagged(fmt.Sprint("thread/", i+1)))(t)))(t)
	}
	return c
}

func (c *secureCluster) dialogOf(user tidemark.Principal) client.Dialog {
	return must(c.admin.ListDialogs(within(c.t), user, "", client.HiddenDialogs()))(c.t).Dialogs[0]
}

func TestMarkingTheMainLineLeavesRepliesOnEveryRoute(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startThreads(t), within(t)
		key := c.signIn("ann")
		ann, follower := c.client(key), pb.NewTimelineServiceClient(c.Followers()[0].Dial(key))
		marks := map[string]func(tidemark.SeqID){
			"ack": func(seq tidemark.SeqID) {
				must(ann.Ack(ctx, "ann", client.AckItem{Timeline: "conv/1", MainRead: seq}))(t)
			},
			"dialog": func(seq tidemark.SeqID) {
				must(ann.UpdateDialogs(ctx, "ann", tidemark.DialogUpdate{Timeline: "conv/1", MainRead: seq}))(t)
			},
			"sync": func(seq tidemark.SeqID) {
				must(follower.Sync(ctx, &pb.SyncRequest{Reader: "ann", Acks: []*pb.AckItem{{Timeline: "conv/1", MainReadSeqId: uint64(seq)}}}))(t)
			},
			"append": func(tidemark.SeqID) {
				must(ann.Append(ctx, client.Draft{Timeline: "conv/1", Sender: "ann"}, client.AdvanceOwnLine()))(t)
			},
		}
		for name, send := range c.appendRoutes(key) {
			marks[name] = func(tidemark.SeqID) {
				send(&pb.AppendRequest{Timeline: "conv/1", MessageId: name, Sender: "ann", AdvanceSenderCursor: true, AdvanceOwnLine: true})
			}
		}
		delete(marks, "participants") // its message moves no cursor
		for name, mark := range marks {
			c.say("conv/1", "bob", name)
			mark(c.dialogOf("ann").Last)
			if d := c.dialogOf("ann"); d.Read != d.Last || d.Unread != 3 || d.Threads.Unread != 3 {
				t.Fatalf("%s leaves %+v with %+v", name, d, d.Threads)
			}
		}
		must(ann.Ack(ctx, "ann", client.AckItem{Timeline: "conv/1", Read: 5}))(t)
		if d := c.dialogOf("ann"); d.Unread != 1 || d.Threads.Read != 5 || d.Threads.Count != 1 || d.Threads.Latest[0].Root != 3 || !d.Direct {
			t.Errorf("a plain mark leaves %+v with %+v", d, d.Threads)
		}
	})
}

func TestThreadsAreListedAndLeft(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startThreads(t), within(t)
		ann, got := c.asUser("ann"), ""
		for thread, err := range ann.Threads(ctx, "ann", client.DialogPageSize(2), client.DialogPreviews()) {
			got += fmt.Sprintf("%s %s %d %d-%d; ", thread.Timeline, must(thread, err)(t).RootMessage.Payload, thread.Unread,
				thread.FirstUnread, thread.Last)
		}
		if got != "conv/1 root3 1 6-6; conv/1 root2 1 5-5; conv/1 root1 1 4-4; " {
			t.Errorf("the threads are %s", got)
		}
		must(ann.UpdateDialogs(ctx, "ann", tidemark.DialogUpdate{
			Timeline: "conv/1", LeaveThreads: []tidemark.SeqID{1}, ReadTags: []tidemark.TagMark{{Tag: "thread/2", Read: 5}},
		}))(t)
		all := must(ann.ListThreads(ctx, "ann", "", client.ThreadsIn("conv/1"), client.AllThreads()))(t).Threads
		if len(all) != 3 || !all[0].Left || !all[1].Following || all[1].Read != 5 || !all[1].ActiveTime.Go().IsZero() {
			t.Errorf("all threads are %+v", all)
		}
		q := tidemark.UnreadQuery{User: "ann", Timelines: []tidemark.TimelineID{"conv/1"}}
		for seq := range tidemark.SeqID(3) {
			q.Messages = append(q.Messages, tidemark.MessagePlace{Timeline: "conv/1", SeqID: 4 + seq})
		}
		u := must(ann.GetUnread(ctx, []tidemark.UnreadQuery{q}))(t)[0]
		want := []tidemark.Attention{tidemark.AttentionNone, tidemark.AttentionRead, tidemark.AttentionDue}
		if fmt.Sprint(u.Messages) != fmt.Sprint(want) || u.Totals.Badge != 1 || !u.Timelines[0].CollapsedThreads {
			t.Errorf("ann has %+v", u)
		}
		must(ann.UpdateDialogs(ctx, "ann", tidemark.DialogUpdate{Timeline: "conv/1", FollowThreads: []tidemark.SeqID{1}}))(t)
		if !must(ann.Read(ctx, "conv/1", client.WithSummaries()))(t).Messages[0].Summary.Following {
			t.Error("ann does not follow again")
		}
	})
}

func TestLevelsAndBadRequestsAboutThreads(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx, methods := startThreads(t), within(t), apiMethods()
		key := c.signIn("ann")
		ann, conn := c.client(key), c.Followers()[0].Dial(key)
		must(ann.UpdateDialogs(ctx, "ann", tidemark.DialogUpdate{Timeline: "conv/1", Notify: tidemark.NotifyNothing}))(t)
		const update = `{"user": "ann", "updates": [{"timeline": "conv/1", `
		for _, call := range [][2]string{
			{"UpdateDialogs", update + `"notification_level": 257}]}`},
			{"UpdateDialogs", update + `"follow_threads": [0]}]}`},
			{"UpdateDialogs", update + `"follow_threads": [1], "leave_threads": [1]}]}`},
			{"UpdateDialogs", update + `"leave_threads": [1,2,3,4,5,6,7,8,9,10,11,12,13,14,15,16,17]}]}`},
			{"UpdateDialogs", update + `"main_read_seq_id": 99}]}`},
			{"Ack", `{"reader": "ann", "rewind": true, "items": [{"timeline": "conv/1", "main_read_seq_id": 1}]}`},
			{"ListThreads", `{}`},
			{"ListThreads", `{"user": "ann", "page_size": 101}`},
			{"ListThreads", `{"user": "ann", "page_token": "x"}`},
			{"ListThreads", `{"user": "ann", "max_bytes": 5000000}`},
			{"ListThreads", `{"user": "ann", "all": true}`},
			{"GetUnread", `{"users": [{"user": "ann", "messages": [{"seq_id": 1}]}]}`},
		} {
			if got := invoke(t, conn, methods[call[0]], call[1]); got != "INVALID_ARGUMENT" {
				t.Errorf("%s: %s", call, got)
			}
		}
		p := must(ann.GetUnread(ctx, []tidemark.UnreadQuery{{User: "ann", Timelines: []tidemark.TimelineID{"conv/1"}}}))(t)[0].Timelines[0]
		if d := c.dialogOf("ann"); !d.Muted || d.Notify != tidemark.NotifyNothing || p.Notify != d.Notify || d.Unread != 3 {
			t.Errorf("ann has %+v and %+v", d, p)
		}
	})
}

func TestWhoLeavesChangesNoSettingButMayClear(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c, ctx := startThreads(t), within(t)
		ann, herself := c.asUser("ann"), []tidemark.Principal{"ann"}
		for _, change := range messengerSettings() {
			change.Remove = herself
			wantRefusal(t, errorOf(ann.SetParticipants(ctx, "conv/1", change)), tidemark.ErrPermissionDenied, "needs recipients")
		}
		must(ann.SetParticipants(ctx, "conv/1", tidemark.ParticipantChange{Remove: herself}))(t)
		clearing := tidemark.DialogUpdate{Timeline: "conv/1", Floor: 7, HideBefore: 7}
		must(ann.UpdateDialogs(ctx, "ann", clearing))(t)
		if event := must(ann.Read(ctx, "inbox/ann", client.Newest(1)))(t).Messages[0].Attributes; event["event"] != tidemark.EventCleared {
			t.Errorf("the inbox ends with %v", event)
		}
		wantError(t, "an outsider", errorOf(c.asUser("eve").UpdateDialogs(ctx, "eve", clearing)), tidemark.ErrPermissionDenied)
	})
}
