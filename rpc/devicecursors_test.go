package rpc_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/testbed/bubble"
)

func (c *secureCluster) readersOf(id tidemark.TimelineID) (readers []string) {
	for cursor, err := range c.admin.TimelineCursors(within(c.t), id) {
		readers = append(readers, string(must(cursor, err)(c.t).Reader))
	}
	return readers
}

func TestANewDeviceDisplacesTheIdlestCursor(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		c := startMessenger(t)
		c.join("conv/1", "bob")
		c.say("conv/1", "ann", "hello", client.FanOut())
		bob := c.client(c.signIn("bob"))
		ack := func(by *client.Client, reader string, item client.AckItem) {
			time.Sleep(time.Millisecond) // each cursor gets its own time
			must(by.Ack(within(t), tidemark.ReaderID(reader), item))(t)
		}
		timelines := []tidemark.TimelineID{"conv/1", "inbox/bob"}
		device := func(i int) string { return fmt.Sprintf("bob#%03d", i) }
		for _, id := range timelines {
			item := client.AckItem{Timeline: id, Delivered: 1}
			ack(bob, "bob", item)
			ack(bob, "bob#tidemark.hidden", item)
			for i := range tidemark.MaxDeviceCursors {
				ack(bob, device(i), item)
			}
			ack(bob, device(0), client.AckItem{Timeline: id, Read: 1}) // the oldest device is still in use
			ack(bob, "bob#new", item)
			readers := c.readersOf(id)
			if len(readers) != tidemark.MaxDeviceCursors+2 || slices.Contains(readers, device(1)) {
				t.Errorf("%s has the readers %q", id, readers)
			}
		}

		draft := func(sender string) client.Draft { return client.Draft{Timeline: "conv/1", Sender: sender} }
		must(bob.Append(within(t), draft("bob#sender"), client.AdvanceSenderCursor()))(t)
		readers := c.readersOf("conv/1")
		if len(readers) != tidemark.MaxDeviceCursors+2 || slices.Contains(readers, device(2)) {
			t.Errorf("after an append the readers are %q", readers)
		}

		// A backend is not bound, and what is beyond the bound stays.
		ack(c.admin, "bob#extra", client.AckItem{Timeline: "conv/1", Delivered: 1})
		ack(bob, "bob#last", client.AckItem{Timeline: "conv/1", Delivered: 1})
		if n := len(c.readersOf("conv/1")); n != tidemark.MaxDeviceCursors+3 {
			t.Errorf("there are %d readers", n)
		}
		c.say("jobs", "ann", "work")
		worker := c.client(c.signIn("worker", tidemark.Grant{Verbs: tidemark.VerbAck, Scope: "jobs"}))
		for i := range tidemark.MaxDeviceCursors + 1 {
			ack(worker, fmt.Sprint("worker#", i), client.AckItem{Timeline: "jobs", Delivered: 1})
		}
		if n := len(c.readersOf("jobs")); n != tidemark.MaxDeviceCursors+1 {
			t.Errorf("a service has kept %d of its readers", n)
		}
	})
}
