package chat

import (
	"context"
	_ "embed"
	"encoding/json"
	"time"

	"golang.org/x/sync/errgroup"

	"tidemark"
	"tidemark/client"
)

// seedJSON has excerpts of testdata/irc-sample.jsonl.gz. They are CC BY 4.0: README.md has the attribution.
//
//go:embed seed.json
var seedJSON []byte

// seed is a conversation that every cluster begins with.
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

// plant makes the conversation of a seed. It changes nothing the second time.
func (b *Backend) plant(ctx context.Context, s seed) error {
	id, err := b.create(ctx, s.about)
	if err != nil {
		return err
	}
	read := client.AckItem{Timeline: id}
	for i, m := range s.Messages {
		draft := client.Draft{
			Timeline: id, ID: m.ID, Sender: m.Sender, Type: "text", Payload: []byte(m.Body), ClientTime: m.ClientTime,
		}
		appended, err := b.cluster.Append(ctx, draft, client.FanOut())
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
			_, err := b.cluster.Ack(ctx, tidemark.ReaderID(member), read)
			return err
		})
	}
	return acks.Wait()
}

// plantAll makes the conversations of seed.json, and notes its groups.
func (b *Backend) plantAll(ctx context.Context) error {
	var seeds []seed
	if err := json.Unmarshal(seedJSON, &seeds); err != nil {
		return err
	}
	for _, s := range seeds {
		if err := b.plant(ctx, s); err != nil {
			return err
		}
		if s.Title != "" {
			b.openGroups = append(b.openGroups, s.id())
		}
	}
	return nil
}
