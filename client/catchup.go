package client

import (
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// CatchUp asks [Client.Sync] for a timeline without superseded revisions, and without the reactions of users other
// than the reader's. docs/reference/calls.md has the rules.
type CatchUp struct {
	// Last is the last SeqID of the interval, or 0 for the end of the timeline.
	Last tidemark.SeqID
	// SkipAbove, if not nil, asks for only the revision entries and participation events of an interval that has more
	// messages than this. 0 always skips.
	SkipAbove *uint64
	// NewestStored, if not zero, is the server time of the newest message that the reader has. An answer that skips
	// leaves out the revisions of later ones.
	NewestStored time.Time
}

// CaughtUp says how far the answer to a [CatchUp] reaches.
type CaughtUp struct {
	// Last is the last entry that was sent or left out. Go on from there, even if no message has come.
	Last Digest
	// PreviousDigests has the digest before each of the messages.
	PreviousDigests []tidemark.Digest
	// Skipped says that the answer skips messages. Go on with a SkipAbove of 0.
	Skipped bool
}

func (c *CatchUp) request() *pb.CatchUp {
	if c == nil {
		return nil
	}
	request := &pb.CatchUp{LastSeqId: uint64(c.Last), SkipAbove: c.SkipAbove}
	if !c.NewestStored.IsZero() {
		request.NewestStored = timestamppb.New(c.NewestStored)
	}
	return request
}

func caughtUpOf(c *pb.CaughtUp, messages []Message) *CaughtUp {
	if c == nil {
		return nil
	}
	caught := &CaughtUp{Last: Digest{tidemark.SeqID(c.GetSeqId()), digestOf(c.GetDigest())}, Skipped: c.GetSkipped()}
	for i, previous := range c.GetPreviousDigests() {
		if len(previous) == 0 && i > 0 && i < len(messages) {
			previous = messages[i-1].Digest[:]
		}
		caught.PreviousDigests = append(caught.PreviousDigests, digestOf(previous))
	}
	return caught
}

// advance moves a position with a CatchUp past the answer. It leaves the caller's CatchUp as it is.
func (c *CaughtUp) advance(position *Have) {
	position.After = c.Last.SeqID
	position.Digests = []Digest{c.Last}
	if c.Skipped {
		position.CatchUp = new(*position.CatchUp)
		position.CatchUp.SkipAbove = new(uint64(0))
	}
}
