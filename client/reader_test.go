package client_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
	"tidemark/testbed/rpctest"
)

// One tail follows a conversation for two readers. Each keeps its own view when other nodes take over.
func TestTailKeepsItsReaders(t *testing.T) { bubble.Run(t, testTailKeepsItsReaders) }
func testTailKeepsItsReaders(t *testing.T) {
	cluster := rpctest.Start(t, 3, rpctest.Options{})
	c := dialReal(t, cluster.Addresses())
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	change := func(change tidemark.ParticipantChange) {
		must.Get(c.SetParticipants(ctx, "conv/1", change))
		must.Get(c.Append(ctx, client.Draft{Timeline: "conv/1", Sender: "ann"}))
	}
	change(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "ann"}}})
	change(tidemark.ParticipantChange{Add: []tidemark.Join{{User: "bob"}}})
	if _, err := c.GetAs(ctx, "bob", "conv/1", 1); !errors.Is(err, tidemark.ErrMessageNotFound) {
		t.Errorf("the message before the join gives %v", err)
	}
	tail := must.Get(c.Tail())
	defer tail.Close()
	ann := must.Get(tail.Follow("conv/1", client.FollowAs("ann")))
	bob := must.Get(tail.Follow("conv/1", client.FollowAs("bob#phone")))
	got, ended := map[*client.Subscription][]tidemark.SeqID{}, map[*client.Subscription]error{}
	until := func(done func() bool) {
		for !done() {
			event := must.Get(tail.Next(ctx))
			ended[event.Subscription] = event.Err
			for _, m := range event.Messages {
				got[event.Subscription] = append(got[event.Subscription], m.SeqID)
			}
		}
	}
	until(func() bool { return len(got[ann]) >= 2 && len(got[bob]) >= 1 })
	for _, node := range cluster.Nodes() {
		node.Crash()
		must.Get(c.Append(ctx, client.Draft{Timeline: "conv/1", Sender: "ann"}))
		node.Start()
		cluster.WaitReady()
	}
	until(func() bool { return len(got[bob]) >= 4 })
	change(tidemark.ParticipantChange{Remove: []tidemark.Principal{"bob"}})
	until(func() bool { return len(got[ann]) >= 6 && ended[bob] != nil })
	if !slices.Equal(got[bob], []tidemark.SeqID{2, 3, 4, 5}) || !errors.Is(ended[bob], tidemark.ErrPermissionDenied) {
		t.Errorf("bob got %v, and then %v", got[bob], ended[bob])
	}
}

func TestTailOfANodeThatLacksTheJoinShowsNothingBeforeIt(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		cluster := rpctest.Start(t, 3, rpctest.Options{})
		late := cluster.Followers()[0]
		c, atLate := dialReal(t, []string{cluster.Leader().Address}), dialReal(t, []string{late.Address}, client.WithoutDiscovery())
		join := func(user tidemark.Principal) {
			must.Get(c.SetParticipants(t.Context(), "conv/1", tidemark.ParticipantChange{Add: []tidemark.Join{{User: user}}}))
			must.Get(c.Append(t.Context(), client.Draft{Timeline: "conv/1", Sender: "ann"}))
		}
		join("ann")
		cluster.WaitApplied()
		late.Isolate()
		join("bob")
		tail := must.Get(atLate.Tail())
		defer tail.Close()
		must.Get(tail.Follow("conv/1", client.FollowAs("bob")))
		synctest.Wait()
		late.Heal()
		for {
			if event := must.Get(tail.Next(t.Context())); event.Err != nil || len(event.Messages) > 0 {
				if event.Err != nil || event.Messages[0].SeqID != 2 {
					t.Errorf("bob got %v, %v", event.Messages, event.Err)
				}
				return
			}
		}
	})
}
