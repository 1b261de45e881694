package record

import (
	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// View says which messages a window has. None has reactions.
type View struct {
	// Tag, if not empty, selects the messages with it, such as the replies of tidemark.ThreadTag.
	Tag string
	// WithoutReplies leaves out the messages that are in a thread. It does not go with Tag.
	WithoutReplies bool
	// The window has up to Count messages that end at the SeqId Last, or at the newest one if that is 0. Silent ones
	// count only with a Tag.
	Last  uint64
	Count int
	// Around, if not 0, takes the place of Last, and does not go with it. Up to After messages follow it. It may be any
	// SeqId, also one that is no message of the view.
	Around uint64
	After  int
	// Optimistic shows the messages as they will be after the edits and recalls of Pending that have no Reason. The
	// revision of such a message has no SeqId.
	Optimistic bool
}

// Window is a part of a timeline in which no message of its View is missing.
type Window struct {
	Timeline Timeline
	// Messages are in the order of their SeqIds, without revision entries and reactions. An expired message is among
	// them only as the root of a thread that still has replies.
	Messages []*pb.Message
	// Pending are the timeline's operations, without the appends that the view leaves out. None of them is in
	// Messages too.
	Pending []Operation
	// Loading says that messages of the window are being fetched, and Older that there are more before it.
	Loading, Older bool
	// Newer says that a window with Around does not reach the end, also while it is loading. Pending then has no
	// appends.
	Newer bool
	// Summaries has the reactions and replies of the messages that have some, by SeqId. Tagged counts the view's tag in
	// the whole timeline. Both include the reactions and marks that the device has yet to send.
	Summaries map[uint64]tidemark.MessageSummary
	Tagged    tidemark.TagCount
	// Counting says that either may be outdated until the cluster has answered.
	Counting bool
	// Blocked has the SeqIds of the messages whose senders the user has blocked.
	Blocked []uint64
	// Streamed has the text so far of the messages that are being streamed, by SeqId. Show it in place of the payload,
	// marked as not stored. A text ends 8 seconds after its last signal, and with the connection.
	// Only a Device sets this field and the next, for a timeline on the screen.
	Streamed map[uint64]string `json:",omitempty"`
	// ReadBy has how many users have read each of the newest messages, by SeqId, while Receipts observes a large
	// conversation. It is nil for a small one.
	ReadBy map[uint64]uint64 `json:",omitempty"`
}
