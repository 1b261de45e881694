package gateway

import (
	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// The rate of a user counts entries: messages, revisions, and changes of participants or blocks. These amounts of
// other work each count as one more entry. docs/reference/overload.md has them too.
const (
	// namesPerEntry is for the inboxes and users that a request names. Each may be a new timeline.
	namesPerEntry = 50
	bytesPerEntry = 64 << 10
	// deliveriesPerEntry is for the inboxes that a write has reached. The default burst allows four posts to the
	// largest group.
	deliveriesPerEntry = 2500
)

// cost is the work that a request shows. It never depends on stored data, so a refusal tells nothing about that.
type cost struct {
	entries, names, bytes int
	// messages are the entries that count for a backend too: appends, edits and mutes. The guard sets it.
	messages int
}

// costOf is zero for a request that the rate does not count, or that guard.judgeUpdates counts.
// TestEveryWriteCountsAgainstTheRate fails if a gateway forwards a call that needs a case here.
func costOf(request proto.Message) (c cost) {
	switch request := request.(type) {
	case *pb.AppendRequest:
		c.add(request)
	case *pb.AppendBatchRequest:
		for _, item := range request.GetItems() {
			c.add(item)
		}
	case *pb.ReviseRequest:
		c = cost{entries: 1, bytes: len(request.GetContent().GetPayload())}
	case *pb.SetParticipantsRequest:
		c = cost{entries: 1, names: len(request.GetAdd()) + len(request.GetRemove())}
		c.bytes = len(request.GetMessage().GetPayload())
	case *pb.UpdateBlocksRequest:
		c = cost{entries: 1, names: len(request.GetBlock()) + len(request.GetUnblock())}
	}
	return c
}

func (c *cost) add(m *pb.AppendRequest) {
	c.entries++
	c.names += len(m.GetFanOut().GetInboxes())
	c.bytes += len(m.GetPayload())
}

// tokens is what the request takes of its user's rate.
func (c cost) tokens() int { return c.entries + c.names/namesPerEntry + c.bytes/bytesPerEntry }

// checkNames refuses a batch that lists more inboxes than the burst allows. Any single write passes.
func (c cost) checkNames(burst int) error {
	if most := max(burst*namesPerEntry, tidemark.MaxListedInboxes); c.entries > 1 && c.names > most {
		return tidemark.Invalid("items", "list %d inboxes; this gateway takes %d at once", c.names, most)
	}
	return nil
}

// authorOf returns whose write a request claims to be. It is empty for a change of participants that names nobody.
func authorOf(request proto.Message, writes []*write) string {
	if len(writes) > 0 {
		return writes[0].draft.Sender
	}
	switch request := request.(type) {
	case *pb.SetParticipantsRequest:
		return request.GetAddedBy()
	case *pb.UpdateBlocksRequest:
		return request.GetUser()
	}
	return ""
}

// deliveriesOf returns how many inboxes a write has reached, by its reply.
func deliveriesOf(reply proto.Message) (n int) {
	if encoded := reply.ProtoReflect().GetUnknown(); len(encoded) > 0 { // a device gets the node's bytes as they are
		decoded := proto.Clone(reply)
		if (proto.UnmarshalOptions{Merge: true}).Unmarshal(encoded, decoded) == nil {
			reply = decoded
		}
	}
	switch reply := reply.(type) {
	case *pb.AppendResponse:
		return int(reply.GetInboxes())
	case *pb.AppendBatchResponse:
		for _, result := range reply.GetResults() {
			n += int(result.GetResponse().GetInboxes())
		}
	case *pb.ReviseResponse:
		return int(reply.GetInboxes())
	case *pb.SetParticipantsResponse:
		return int(reply.GetMessage().GetInboxes())
	}
	return n
}
