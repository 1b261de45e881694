package device_test

import (
	"context"
	"maps"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

func saltWorld(t *testing.T) (*cluster, *app) {
	c := newCluster(t, 1, rpctest.Options{})
	c.join("conv/1", "alice")
	c.write("conv/1", "hi")
	return c, newApp(t, transports["version1"](c), "alice", "phone")
}

func TestARecalledTextCannotBeGuessed(t *testing.T) {
	t.Parallel()
	c, alice := saltWorld(t)
	alice.start().say("conv/1", "4711")
	alice.shows("conv/1", "hi", "4711")
	must.Get(alice.Edit("conv/1", 2, device.Content{Payload: []byte("4712")}))
	alice.shows("conv/1", "hi", "4712")
	must.Get(alice.Recall("conv/1", 2))
	alice.shows("conv/1", "hi", "")
	m, edit := must.Get(c.sdk.Get(within(t), "conv/1", 2)), must.Get(c.sdk.Get(within(t), "conv/1", 3))
	guess := must.Get(m.Tidemark())
	for text, kept := range map[string]tidemark.ContentHash{"4711": m.Revision.Original, "4712": edit.Revises.Content} {
		if guess.Hash(tidemark.HashPayload([]byte(text))) == kept {
			t.Errorf("what a reader gets confirms %s", text)
		}
	}
	if len(m.Attributes)+len(edit.Attributes) > 0 {
		t.Errorf("%v and %v remain", m.Attributes, edit.Attributes)
	}
}

func TestAnAppGetsItsOwnAttributesBack(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		own   map[string]string
		added int
	}{
		"none":      {nil, 1},
		"just room": {map[string]string{"k": strings.Repeat("v", tidemark.MaxAttributesBytes-36)}, 1},
		"no room":   {map[string]string{"k": strings.Repeat("v", tidemark.MaxAttributesBytes-35)}, 0},
		"the key":   {map[string]string{"tidemark.salt": "the app's"}, 0},
	} {
		cluster, alice := saltWorld(t)
		consumed := make(chan *pb.Message, 2)
		alice.start().Consume("conv/", func(_ context.Context, m *pb.Message) error {
			consumed <- m
			return nil
		})
		alice.shows("conv/1", "hi")
		must.Get(alice.Send("conv/1", device.Content{Payload: []byte("x"), Attributes: c.own}))
		inWindow := alice.shows("conv/1", "hi", "x").Messages[1]
		m := <-consumed
		if m.GetSeqId() == 1 {
			m = <-consumed
		}
		alice.told(device.Removed, 1)
		arrived := alice.told(device.Arrived, 1)
		for where, got := range map[string]map[string]string{
			"window": inWindow.GetAttributes(), "consumer": m.GetAttributes(),
			"outbox": alice.told(device.Outbox, 1)[0].Operation.Attributes,
			"event":  arrived[len(arrived)-1].New.GetAttributes(),
		} {
			if !maps.Equal(got, c.own) {
				t.Errorf("%s, %s: got %.40v", name, where, got)
			}
		}
		if stored := must.Get(cluster.sdk.Get(within(t), "conv/1", 2)); len(stored.Attributes) != len(c.own)+c.added {
			t.Errorf("%s: the cluster has %.40v", name, stored.Attributes)
		}
	}
}

// An app that chooses ids may submit an operation again when the outbox has long forgotten it.
func TestASecondSubmissionIsADuplicate(t *testing.T) {
	t.Parallel()
	_, alice := saltWorld(t)
	op := device.Operation{
		Kind: device.Append, ID: "m", Timeline: "conv/1", Payload: []byte("x"), ClientTime: "2026-01-02T03:04:05Z",
	}
	for range 2 {
		must.Get(alice.start().Submit(op))
		alice.shows("conv/1", "hi", "x") // a rejected operation would stay pending
		alice.Close()
	}
}

// A stored operation without a salt may have been sent already, so it must go again as it was stored. Only conv/2 has
// participants, so the cluster salts only there.
func TestAStoredOperationGetsNoSalt(t *testing.T) {
	t.Parallel()
	c, alice := saltWorld(t)
	must.Get(c.sdk.SetParticipants(within(t), "conv/2", tidemark.ParticipantChange{Add: []tidemark.Join{{User: "alice"}}}))
	c.write("conv/2", "hi")
	replica := must.Get(device.OpenReplica(alice.options.Store, alice.options.Config))
	for _, timeline := range []string{"conv/1", "conv/2"} {
		must.Get(replica.Submit(time.Now(), device.Operation{Kind: device.Append, ID: "m", Timeline: timeline}))
	}
	alice.start()
	for timeline, salts := range map[string]int{"conv/1": 0, "conv/2": 1} {
		shown := alice.shows(timeline, "hi", "").Messages[1]
		stored := must.Get(c.sdk.Get(within(t), tidemark.TimelineID(timeline), 2))
		if len(stored.Attributes) != salts || len(shown.GetAttributes()) > 0 {
			t.Errorf("%s has %v, and the app gets %v", timeline, stored.Attributes, shown.GetAttributes())
		}
	}
}

// A device returns to SeqId 0 after a deletion, and the news of the deletion must not move it forward again.
func TestAFollowedTimelineIsDeletedAndCreatedAgain(t *testing.T) {
	t.Parallel()
	c, alice := saltWorld(t)
	must.Get(0, alice.start().Follow("conv/1", device.OnScreen))
	alice.shows("conv/1", "hi")
	must.Get(c.sdk.DeleteTimeline(within(t), "conv/1"))
	alice.shows("conv/1")
	alice.Close()
	alice.open().told(device.Deleted, 1)
	c.write("conv/1", "again")
	alice.shows("conv/1", "again")
}
