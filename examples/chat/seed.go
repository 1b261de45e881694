package chat

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
)

// seedJSON has excerpts of testdata/irc-sample.jsonl.gz. They are CC BY 4.0: README.md has the attribution.
//
//go:embed seed.json
var seedJSON []byte

// seedModerator is a member of all sample groups.
const seedModerator = "histo"

// seed is a sample conversation.
type seed struct {
	about
	// Unread is how many of the last messages nobody has read.
	Unread   int `json:"unread"`
	Messages []struct {
		ID         tidemark.MessageID `json:"message_id"`
		Sender     string             `json:"sender"`
		Body       string             `json:"body"`
		ClientTime time.Time          `json:"client_time"`
	} `json:"messages"`
}

// Seed gives a cluster the sample conversations, unless it has them, and returns the groups among them. It writes as
// their members, which the backend may not. prefix is [UserPrefix], or empty for a cluster without certificates.
func Seed(ctx context.Context, admin *client.Client, prefix string) (groups []tidemark.TimelineID, err error) {
	var seeds []seed
	if err := json.Unmarshal(seedJSON, &seeds); err != nil {
		return nil, err
	}
	for _, s := range seeds {
		for i := range s.Members {
			s.Members[i] = prefix + s.Members[i]
		}
		if s.Title != "" {
			groups = append(groups, s.id())
		}
	}
	return groups, onceUpgraded(ctx, func() error {
		for _, s := range seeds {
			if err := s.plant(ctx, admin, prefix); err != nil {
				return err
			}
		}
		return nil
	})
}

// plant makes the conversation of a seed. The attributes come last, and say that it is complete.
func (s seed) plant(ctx context.Context, admin *client.Client, prefix string) error {
	id := s.id()
	head, err := admin.Timeline(ctx, id)
	if len(head.Attributes) > 0 || err != nil && !errors.Is(err, tidemark.ErrTimelineNotFound) {
		return err
	}
	_, err = admin.SetParticipants(ctx, id, s.everybody(tidemark.Principal(prefix+seedModerator)))
	if err != nil && !errors.Is(err, tidemark.ErrRecipientsConflict) {
		return err
	}
	read := client.AckItem{Timeline: id}
	for i, m := range s.Messages {
		draft := client.Draft{
			Timeline: id, ID: m.ID, Sender: prefix + m.Sender, Type: "text", Payload: []byte(m.Body),
			ClientTime: m.ClientTime,
		}
		appended, err := admin.Append(ctx, draft)
		if err != nil {
			return err
		}
		if i < len(s.Messages)-s.Unread {
			read.Read = appended.SeqID
		}
	}
	var acks errgroup.Group
	for _, member := range s.Members {
		acks.Go(func() error {
			_, err := admin.Ack(ctx, tidemark.ReaderID(member), read)
			return err
		})
	}
	g := group{Title: s.Title, Open: s.Title != ""}
	if err := errors.Join(acks.Wait(), publish(ctx, admin, id, g)); err != nil {
		return err
	}
	return describe(ctx, admin, id, g, s.Members)
}
