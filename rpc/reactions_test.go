package rpc_test

import (
	"errors"
	"fmt"
	"reflect"
	"testing"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
)

const likedRoom = "conv/liked"

func likeBy(user string) client.Draft {
	attributes, _ := tidemark.WithTags(nil, "react/1/x")
	return client.Draft{Timeline: likedRoom, Sender: user, Attributes: attributes}
}

func TestLiveInboxesHaveTheirOwnGaps(t *testing.T) { bubble.Run(t, testLiveGaps) }
func testLiveGaps(t *testing.T) {
	c, ctx := startMessenger(t), within(t)
	c.join(likedRoom, "ann", "bob")
	must(c.admin.SetParticipants(ctx, likedRoom, tidemark.ParticipantChange{Messenger: true}))(t)
	c.say(likedRoom, "ann", "first")
	must(c.admin.Append(ctx, likeBy("ann")))(t)
	c.join(likedRoom, "mid")
	like := must(c.admin.Append(ctx, likeBy("ann")))(t)
	c.join(likedRoom, "late")
	want := map[tidemark.TimelineID]*tidemark.Gap{
		"inbox/bob": {After: 1, Digest: like.Digest}, "inbox/mid": {After: 2, Digest: like.Digest}, "inbox/late": nil,
	}
	gateway := c.signIn("gateway", tidemark.Grant{Verbs: tidemark.VerbTail, Scope: "inbox/"})
	live := must(c.client(gateway, client.WithEncodedTails(), client.WithTailOnLeader()).Tail())(t)
	defer live.Close()
	for id := range want {
		must(live.Follow(id, client.FromNow()))(t)
		must(live.Next(ctx))(t)
	}
	c.say(likedRoom, "ann", "second")
	for range want {
		if m := must(live.Next(ctx))(t).Messages[0]; !reflect.DeepEqual(m.Gap, want[m.Timeline]) {
			t.Errorf("%s has the gap %+v, want %+v", m.Timeline, m.Gap, want[m.Timeline])
		}
	}
}

func TestLeavingChangesNoSettingOfReactions(t *testing.T) { bubble.Run(t, testLeavingWithSettings) }
func testLeavingWithSettings(t *testing.T) {
	c, ctx := startMessenger(t), within(t)
	c.join(likedRoom, "ann", "bob")
	bob := c.client(c.signIn("bob"))
	for _, change := range []tidemark.ParticipantChange{
		{QuietReactions: new(true)}, {ReactionLimits: &tidemark.ReactionLimits{}}, {ChannelAbove: new(uint64(1))},
	} {
		change.Remove = []tidemark.Principal{"bob"}
		if _, err := bob.SetParticipants(ctx, likedRoom, change); !errors.Is(err, tidemark.ErrPermissionDenied) {
			t.Errorf("%+v: got %v", change, err)
		}
	}
}

func TestSyncAllCatchesUp(t *testing.T) { bubble.Run(t, testSyncAllCatchesUp) }
func testSyncAllCatchesUp(t *testing.T) {
	c, ctx := startMessenger(t), within(t)
	c.join(likedRoom, "ann", "bob")
	for _, user := range []string{"ann", "bob", "ann"} {
		c.say(likedRoom, "ann", "post")
		must(c.admin.Append(ctx, likeBy(user)))(t)
	}
	for _, seq := range []tidemark.SeqID{3, 5} {
		must(c.admin.Redact(ctx, likedRoom, seq))(t)
	}
	c.say(likedRoom, "ann", "last")
	bob := c.client(c.signIn("bob"))
	all := must(bob.Read(ctx, likedRoom))(t).Messages
	for want, asked := range map[string]client.CatchUp{
		"[3 4 5 7 8 9] 9": {SkipAbove: new(uint64(3))},
		"[3 4 5] 6":       {Last: 6},
		"[7 8] 9":         {SkipAbove: new(uint64(2))},
		"[] 9":            {SkipAbove: new(uint64(0)), NewestStored: all[0].ServerTime.Add(-1)},
		"[] 0":            {Last: 1},
	} {
		var seqs []tidemark.SeqID
		var last tidemark.SeqID
		have := []client.Have{{Timeline: likedRoom, After: 1, CatchUp: &asked}}
		for part, err := range bob.SyncAll(ctx, client.SyncRequest{Have: have, Limit: 2}) {
			last = must(part, err)(t).CaughtUp.Last.SeqID
			for i, m := range part.Messages {
				if seqs = append(seqs, m.SeqID); part.CaughtUp.PreviousDigests[i] != all[m.SeqID-2].Digest {
					t.Errorf("the digest before %d is wrong", m.SeqID)
				}
			}
		}
		if got := fmt.Sprint(seqs, last); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	have := []client.Have{{Timeline: likedRoom, FromCursor: true, CatchUp: &client.CatchUp{}}}
	if _, err := bob.Sync(ctx, client.SyncRequest{Reader: "bob", Have: have}); !errors.Is(err, tidemark.ErrInvalid) {
		t.Errorf("from a cursor: %v", err)
	}
}
