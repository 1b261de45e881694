package rpc_test

import (
	"reflect"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
)

// shownMarks are what the calls show of a reader in conv/1.
type shownMarks struct {
	delivered, read, floor tidemark.SeqID
	unread                 uint64
}

func shownBy(c client.Cursor) shownMarks { return shownMarks{c.Delivered, c.Read, c.Floor, c.Unread} }

// wantMarks asks each call that takes a reader. Every entry of conv/1 has the tag #all.
func (c *secureCluster) wantMarks(reader tidemark.ReaderID, want shownMarks) {
	t := c.t
	t.Helper()
	shown := map[string]client.Cursor{
		"CursorsIn": must(c.admin.CursorsIn(within(t), reader, []tidemark.TimelineID{"conv/1"}))(t)[0],
	}
	for cursor, err := range c.admin.ReaderCursors(within(t), reader) {
		shown["ReaderCursors"] = must(cursor, err)(t)
	}
	for cursor, err := range c.admin.Conversations(within(t), reader) {
		shown["Conversations"] = must(cursor, err)(t)
	}
	request := client.SyncRequest{Reader: reader, Have: []client.Have{{Timeline: "conv/1"}}}
	synced := must(c.admin.Sync(within(t), request))(t).Timelines[0]
	shown["Sync"] = synced.Cursor
	for call, cursor := range shown {
		if got := shownBy(cursor); got != want || cursor.Reader != reader {
			t.Errorf("%s of %s shows %+v of %s, want %+v", call, reader, got, cursor.Reader, want)
		}
	}
	first := max(want.floor, 1)
	if reader != "bob#"+tidemark.HiddenDevice { // it has no dialog
		asked := []tidemark.UnreadQuery{{User: tidemark.Principal(reader), Timelines: []tidemark.TimelineID{"conv/1"}}}
		got := must(c.admin.GetUnread(within(t), asked))(t)[0]
		if p := got.Timelines[0]; p.Read != want.read || p.Visible != first ||
			p.Listed && (p.Unread != want.unread || got.Totals.Unread != want.unread) {
			t.Errorf("GetUnread of %s shows %+v, want %+v", reader, got, want)
		}
	}
	page := must(c.admin.Read(within(t), "conv/1", client.From(1), client.As(reader)))(t)
	if page.Messages[0].SeqID != first || synced.Messages[0].SeqID != first {
		t.Errorf("%s reads from %d and syncs from %d, want %d",
			reader, page.Messages[0].SeqID, synced.Messages[0].SeqID, first)
	}
	counts := must(c.admin.CountTags(within(t), "conv/1", client.TagQuery{Tags: []string{"#all"}, Reader: reader}))(t)
	if got, want := counts.Counts[0].Count, uint64(len(page.Messages)); got != want {
		t.Errorf("%s counts %d tagged messages, want %d", reader, got, want)
	}
}

func TestTheDevicesOfAParticipantShareItsMarks(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startMessenger(t)
		c.join("conv/1", "bob")
		say := func(sender string, options ...client.AppendOption) {
			tags := map[string]string{tidemark.TagsAttribute: "#all"}
			must(c.admin.Append(within(t), client.Draft{Timeline: "conv/1", Sender: sender, Attributes: tags}, options...))(t)
		}
		ack := func(reader tidemark.ReaderID, item client.AckItem) client.Cursor {
			item.Timeline = "conv/1"
			return must(c.admin.Ack(within(t), reader, item))(t)[0]
		}
		for range 9 {
			say("ann")
		}
		if got := shownBy(ack("bob#phone", client.AckItem{Read: 2})); got != (shownMarks{delivered: 2, read: 2}) {
			t.Errorf("the answer to a read mark has %+v", got)
		}
		c.wantMarks("bob", shownMarks{2, 2, 0, 7})
		c.wantMarks("bob#phone", shownMarks{2, 2, 0, 7})
		c.wantMarks("bob#laptop", shownMarks{0, 2, 0, 7})

		acks := []client.AckItem{{Timeline: "conv/1", Read: 3}}
		must(c.admin.Sync(within(t), client.SyncRequest{Reader: "bob#laptop", Acks: acks}))(t)
		ack("bob#phone", client.AckItem{Floor: 2})
		if got := shownBy(ack("bob#phone", client.AckItem{Delivered: 5})); got != (shownMarks{5, 3, 2, 0}) {
			t.Errorf("the answer to a delivered mark has %+v", got)
		}
		c.wantMarks("bob", shownMarks{3, 3, 2, 6})
		c.wantMarks("bob#laptop", shownMarks{3, 3, 2, 6})

		zero := new(tidemark.SeqID)
		all := client.RewindItem{Timeline: "conv/1", Delivered: zero, Read: zero, Floor: zero}
		must(c.admin.Rewind(within(t), "bob#phone", all))(t)
		c.wantMarks("bob#phone", shownMarks{0, 3, 2, 6})
		must(c.admin.Rewind(within(t), "bob", client.RewindItem{Timeline: "conv/1", Read: zero}))(t)
		c.wantMarks("bob#laptop", shownMarks{3, 0, 2, 8})

		ack("bob#tidemark.hidden", client.AckItem{Floor: 4})
		c.wantMarks("bob", shownMarks{3, 0, 2, 8})
		c.wantMarks("bob#tidemark.hidden", shownMarks{0, 0, 4, 6})
		ack("worker#1", client.AckItem{Read: 4})
		ack("worker", client.AckItem{Read: 6, Floor: 3})
		c.wantMarks("worker#1", shownMarks{4, 4, 0, 5})

		say("bob#phone", client.AdvanceSenderCursor())
		c.wantMarks("bob", shownMarks{10, 10, 2, 0})
		c.wantMarks("bob#laptop", shownMarks{3, 10, 2, 0})
	})
}

func TestGetUnreadGivesADeviceTheStandingOfItsParticipant(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startMessenger(t)
		c.join("conv/1", "ann", "eve")
		c.say("conv/1", "ann", "before the join")
		c.join("conv/1", "bob")
		c.say("conv/1", "ann", "muted")
		c.say("conv/1", "eve", "blocked")
		reply := map[string]string{tidemark.TagsAttribute: tidemark.ThreadTag(2) + "\n" + tidemark.MentionTag("bob")}
		must(c.admin.Append(within(t), client.Draft{Timeline: "conv/1", Sender: "ann", Attributes: reply}))(t)
		must(c.admin.UpdateDialogs(within(t), "bob", tidemark.DialogUpdate{Timeline: "conv/1", Muted: new(true)}))(t)
		must(c.admin.UpdateBlocks(within(t), "bob", tidemark.BlockChange{Block: []tidemark.Principal{"eve"}}))(t)
		must(c.admin.Ack(within(t), "bob#phone", client.AckItem{Timeline: "conv/1", Delivered: 3}))(t)
		ask := func(user tidemark.Principal) tidemark.UserUnread {
			q := tidemark.UnreadQuery{User: user, Timelines: []tidemark.TimelineID{"conv/1"}}
			for seq := range tidemark.SeqID(4) {
				q.Messages = append(q.Messages, tidemark.MessagePlace{Timeline: "conv/1", SeqID: seq + 1})
			}
			answer := must(c.admin.GetUnread(within(t), []tidemark.UnreadQuery{q}))(t)[0]
			answer.User = ""
			return answer
		}
		if got, want := ask("bob#phone"), ask("bob"); !reflect.DeepEqual(got, want) || !want.Timelines[0].Muted {
			t.Errorf("the phone has %+v, and its user %+v", got, want)
		}
		c.dismiss("conv/1", "bob")
		if got := ask("bob#phone").Timelines[0]; !got.Outsider {
			t.Errorf("after the removal the phone has %+v", got)
		}
	})
}
