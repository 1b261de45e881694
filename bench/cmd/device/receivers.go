package main

import (
	"cmp"
	"time"

	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
)

// layer is a device.Replica with the conversation on its screen.
type layer struct {
	*link
	replica *device.Replica
	// wake is when the replica wants its next tick.
	wake time.Time
}

func (c *layer) connect(l *link) {
	c.link = l
	c.replica, c.err = device.OpenReplica(&device.Memory{}, device.Config{User: "alice", Device: "phone"})
	if c.err == nil {
		c.take(c.replica.Follow(c.clock(), screen, device.OnScreen))
		c.take(c.replica.Connected(c.clock()))
	}
}

func (c *layer) clock() time.Time { return epoch.Add(c.now) }

func (c *layer) receive(f *pb.GatewayFrame) { c.take(c.replica.Receive(c.clock(), f)) }

func (c *layer) take(out device.Output, err error) {
	c.err = cmp.Or(c.err, err)
	for _, f := range out.Frames {
		c.send(f)
	}
	for _, e := range out.Events {
		if e.Kind == device.Arrived {
			c.show(e.New)
		}
	}
	if c.wake = out.Wake; !c.wake.IsZero() {
		c.at(c.wake.Sub(epoch), func() {
			if c.wake.Equal(c.clock()) {
				c.take(c.replica.Tick(c.clock()))
			}
		})
	}
}

// naive drops what is out of order, and at once pulls everything after its last contiguous message. A pull has no
// limit, and the client acknowledges nothing.
type naive struct {
	*link
	// patient has it begin no pull while one is under way.
	patient, pulling bool
}

func (c *naive) connect(l *link) { c.link = l }

func (c *naive) receive(f *pb.GatewayFrame) {
	messages, highest := f.GetMessages().GetMessages(), f.GetHead().GetSeqId()
	if f.GetSync() != nil {
		messages, c.pulling = f.GetSync().GetTimelines()[0].GetMessages(), false
	}
	for _, m := range messages {
		if highest = m.GetSeqId(); highest == c.shown+1 {
			c.show(m)
		}
	}
	if highest > c.shown && !(c.patient && c.pulling) {
		c.pulling = true
		have := &pb.SyncPosition{Timeline: screen, Start: &pb.SyncPosition_AfterSeqId{AfterSeqId: c.shown}}
		pull := &pb.SyncRequest{Have: []*pb.SyncPosition{have}}
		c.send(&pb.DeviceFrame{Id: 1, Request: &pb.DeviceFrame_Sync{Sync: pull}})
	}
}
