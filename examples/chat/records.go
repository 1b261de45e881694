package chat

import (
	"context"
	"errors"

	"tidemark"
)

// The backend's own records are the attributes of empty timelines, which no user may read. A product would rather
// keep them in the database that has its users.
const (
	recordPrefix = "chat/"
	// openPrefix and a group's id make the group's entry in the directory of open groups.
	openPrefix = recordPrefix + "open/"
)

func userRecord(user tidemark.Principal) tidemark.TimelineID {
	return tidemark.TimelineID(recordPrefix + "users/" + user)
}

func deviceRecord(user tidemark.Principal, device string) tidemark.TimelineID {
	return userRecord(user) + "/" + tidemark.TimelineID(device)
}

func banRecord(id tidemark.TimelineID, user tidemark.Principal) tidemark.TimelineID {
	return recordPrefix + "bans/" + id + "/" + tidemark.TimelineID(user)
}

// attributes returns those of a timeline, or none if it does not exist.
func (b *Backend) attributes(ctx context.Context, id tidemark.TimelineID) (map[string]string, error) {
	head, err := b.cluster.Timeline(ctx, id)
	if errors.Is(err, tidemark.ErrTimelineNotFound) {
		return nil, nil
	}
	return head.Attributes, err
}

// ban keeps a user from coming back to a group, until a moderator adds it.
func (b *Backend) ban(ctx context.Context, id tidemark.TimelineID, user, by tidemark.Principal) error {
	_, err := b.cluster.UpdateTimeline(ctx, banRecord(id, user), map[string]string{"by": string(by)})
	return err
}

func (b *Backend) isBanned(ctx context.Context, id tidemark.TimelineID, user tidemark.Principal) (bool, error) {
	record, err := b.attributes(ctx, banRecord(id, user))
	return record["by"] != "", err
}

func (b *Backend) liftBan(ctx context.Context, id tidemark.TimelineID, user tidemark.Principal) error {
	_, err := b.cluster.UpdateTimeline(ctx, banRecord(id, user), nil, "by")
	return err
}
