package chat

import (
	"context"
	"errors"

	"tidemark"
	"tidemark/client"
)

// TakeDown removes any message, such as one that a user has reported, and leaves a record in the audit trail. Call it
// from your staff's own tool: the chat has no route for it, because it knows no staff.
func (b *Backend) TakeDown(ctx context.Context, conversation tidemark.TimelineID, seq tidemark.SeqID) error {
	_, err := b.cluster.Redact(ctx, conversation, seq, client.RevisedBy(string(Service)))
	if errors.Is(err, tidemark.ErrRedacted) {
		return nil
	}
	return err
}
