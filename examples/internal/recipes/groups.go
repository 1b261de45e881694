package recipes

import (
	"context"

	"tidemark"
	"tidemark/client"
)

// CreateGroup creates a group with its owner as the moderator. It is safe to repeat after an error.
func CreateGroup(
	ctx context.Context, c *client.Client, group tidemark.TimelineID, owner tidemark.Principal, title string,
) error {
	_, err := c.SetParticipants(ctx, group, tidemark.ParticipantChange{
		Add: []tidemark.Join{{User: owner, Role: tidemark.Moderator}},
	})
	if err != nil {
		return err
	}
	_, err = c.UpdateTimeline(ctx, group, map[string]string{"title": title})
	return err
}

// AddToGroup adds a user who can read the whole history, with none of it unread.
func AddToGroup(ctx context.Context, c *client.Client, group tidemark.TimelineID, user tidemark.Principal) error {
	_, err := c.SetParticipants(ctx, group, tidemark.ParticipantChange{
		Add: []tidemark.Join{{User: user, First: 1, MarkRead: true}},
	})
	return err
}

// RemoveFromGroup removes a user, and tells the remaining participants.
func RemoveFromGroup(ctx context.Context, c *client.Client, group tidemark.TimelineID, user tidemark.Principal) error {
	change := tidemark.ParticipantChange{Remove: []tidemark.Principal{user}}
	notice := client.Draft{Sender: "service:chat", Type: "notice", Payload: []byte(user + " was removed")}
	_, err := c.SetParticipants(ctx, group, change, client.Announce(notice.Silently()))
	return err
}
