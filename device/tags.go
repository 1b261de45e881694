package device

import (
	"time"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// TagsOf returns the tags of a message. A revision entry and a copy in an inbox have none: the cluster indexes neither.
func TagsOf(m *pb.Message) tidemark.Tags { return record.TagsOf(m) }

// reactionType lets apps that ignore tags leave reactions out.
const reactionType = "reaction"

// React gives a reaction to a message, by way of the outbox. Windows show it at once. The user counts once for a key.
func (d *Device) React(timeline string, seq uint64, key string) (id string, err error) {
	reaction := tidemark.Reaction{Target: tidemark.SeqID(seq), Key: key}
	return d.Send(timeline, Content{Type: reactionType, Tags: []string{reaction.Tag()}})
}

// Unreact takes a reaction back, also one that another device of the user has given.
func (d *Device) Unreact(timeline string, seq uint64, key string) (id string, err error) {
	reaction := tidemark.Reaction{Target: tidemark.SeqID(seq), Key: key, Removed: true}
	return d.Send(timeline, Content{Type: reactionType, Tags: []string{reaction.Tag()}})
}

// MarkTagRead is Replica.MarkTagRead.
func (d *Device) MarkTagRead(timeline, tag string, seq uint64) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.MarkTagRead(now, timeline, tag, seq) })
}
