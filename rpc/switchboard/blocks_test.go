package switchboard

import (
	"fmt"
	"strconv"
	"testing"
	"testing/synctest"

	"tidemark"
	"tidemark/internal/query"
	pb "tidemark/rpc/tidemarkv1"
)

// annBlocksBob is a store in which ann and bob share "direct", and with cat "group".
type annBlocksBob struct{}

func (annBlocksBob) Blocks(user tidemark.Principal) (blocks tidemark.Blocks, _ uint64, _ error) {
	if user == "ann" {
		blocks.Users = []tidemark.Principal{"bob"}
	}
	return blocks, 0, nil
}

func (s annBlocksBob) HasBlocked(user tidemark.Principal, sender string) (bool, error) {
	blocks, _, err := s.Blocks(user)
	return blocks.Has(sender), err
}

func (annBlocksBob) DialogUsers(id tidemark.TimelineID, _ tidemark.Principal, _ int) ([]tidemark.Principal, error) {
	return map[tidemark.TimelineID][]tidemark.Principal{"direct": {"ann", "bob"}, "group": {"ann", "bob", "cat"}}[id], nil
}

func TestAGatewayThatAppliesNoBlocksGetsNoSignalThatOnlyBlockersWouldGet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := New(0)
		b.SetBlocks(annBlocksBob{})
		g := attach(t, b, online(0, "ann", "bob", "cat"))
		timelines := []string{"direct", "group", "inbox/ann", "inbox/ann/phone", "inbox/cat"}
		for sender, want := range map[string]string{"bob#d": "[group inbox/cat]", "cat": fmt.Sprint(timelines)} {
			b.Signal(&pb.SignalRequest{Timelines: timelines, Sender: sender})
			if heard := g.heard(); fmt.Sprint(heard.GetSignals()[0].GetTimelines()) != want || heard.Blocks != nil {
				t.Errorf("of %s comes %v", sender, heard)
			}
		}
	})
}

func TestNoSignalPassesABacklogOfChangedBlocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := New(0)
		b.SetBlocks(annBlocksBob{})
		var users []string
		var news []query.DialogNews
		for i := range 3 * maxBlockLists {
			users = append(users, strconv.Itoa(i))
			news = append(news, query.DialogNews{Index: 1, User: tidemark.Principal(users[i])})
		}
		first := online(0, users...)
		first.KeepsPrivacy = true
		g := attach(t, b, first)
		if n := len(g.heard().GetBlocks()); n != len(users) {
			t.Errorf("%d sessions have got their blocks", n)
		}
		b.DialogsChanged(news)
		b.Signal(&pb.SignalRequest{Timelines: []string{"group"}})
		if heard := g.heard(); len(heard.GetBlocks()) != len(users) || len(heard.GetSignals()) > 0 {
			t.Errorf("got %d blocks, and the signals %v", len(heard.GetBlocks()), heard.GetSignals())
		}
	})
}
