package client

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// FromID starts at the message with an id, inclusive. The read fails with [tidemark.ErrMessageNotFound] if the timeline
// has no such message, or the reader does not see it.
func FromID(id tidemark.MessageID) ReadOption {
	return readOption(func(o *readOptions) {
		o.request.Start = &pb.ReadRequest_FromMessageId{FromMessageId: string(id)}
	})
}

// ToID ends the read at the message with an id, inclusive, in either direction. It fails as [FromID] does.
func ToID(id tidemark.MessageID) ReadOption {
	return readOption(func(o *readOptions) { o.request.End = &pb.ReadRequest_ToMessageId{ToMessageId: string(id)} })
}

// Around reads the page that has the message with an id in its middle. If one side has too few messages, the other side
// fills the [Limit]. It implies [MessagesOnly], unless the read has [Tagged]. [Page.Older] and [Page.Next] say where
// the pages before and after it start. It is for [Client.Read] only, and fails as [FromID] does.
func Around(id tidemark.MessageID) ReadOption {
	return readOption(func(o *readOptions) {
		o.request.Start = &pb.ReadRequest_AroundMessageId{AroundMessageId: string(id)}
	})
}

// FromClientTime selects messages by the time that their sender gave: those at or after t in a forward read, and those
// at or before t in a backward read. Messages without a client time are left out. The messages stay in the order of
// their SeqIDs, and a page may end early: see [Page.Next].
func FromClientTime(t time.Time) ReadOption {
	return readOption(func(o *readOptions) { o.request.FromClientTime = timestamppb.New(t) })
}

// ToClientTime is the other bound to [FromClientTime]. It selects the messages at or before t in a forward read, and
// those at or after t in a backward read.
func ToClientTime(t time.Time) ReadOption {
	return readOption(func(o *readOptions) { o.request.ToClientTime = timestamppb.New(t) })
}

// ExcludeFrom leaves out the message of [FromID] or [Around], and the messages exactly at [FromTime] or
// [FromClientTime]. It does not affect [From].
func ExcludeFrom() ReadOption {
	return readOption(func(o *readOptions) { o.request.ExcludeFrom = true })
}

// ExcludeTo leaves out the message of [ToID], and the messages exactly at [ToTime] or [ToClientTime]. It does not
// affect [To].
func ExcludeTo() ReadOption {
	return readOption(func(o *readOptions) { o.request.ExcludeTo = true })
}
