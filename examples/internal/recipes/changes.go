package recipes

import (
	"context"

	"tidemark"
	"tidemark/client"
)

// FeedStore is the database in which a consumer of the change feed keeps its results.
type FeedStore interface {
	// Position returns what the last Commit has stored, or the zero position.
	Position(ctx context.Context) (tidemark.ChangePosition, error)
	// Commit applies the changes and stores the position, in one transaction.
	Commit(ctx context.Context, changes []client.Change, position tidemark.ChangePosition) error
}

// FollowChanges applies each change of a conversation to the store once. It runs until ctx ends or a step fails.
func FollowChanges(ctx context.Context, c *client.Client, store FeedStore) error {
	position, err := store.Position(ctx)
	if err != nil {
		return err
	}
	feed, err := c.Changes(client.ChangesFrom(position), client.ChangesOf("conv/"))
	if err != nil {
		return err
	}
	defer feed.Close()
	for {
		batch, err := feed.Next(ctx)
		if err != nil {
			return err
		}
		if err := store.Commit(ctx, batch.Changes, batch.Position); err != nil {
			return err
		}
	}
}
