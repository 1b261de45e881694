package recipes

import (
	"context"

	"tidemark"
	"tidemark/client"
)

// SubscribeToOffers adds a user to a channel of promotions, and creates the channel if need be.
func SubscribeToOffers(ctx context.Context, c *client.Client, id tidemark.TimelineID, user tidemark.Principal) error {
	_, err := c.SetParticipants(ctx, id, tidemark.ParticipantChange{
		Add:    []tidemark.Join{{User: user, Role: tidemark.Reader}},
		FanOut: new(false),
	})
	if err != nil {
		return err
	}
	_, err = c.SetPriority(ctx, id, tidemark.LowPriority)
	return err
}

// AnnouncePayment appends one message, which the payer, the payee and all others read in their own words.
func AnnouncePayment(ctx context.Context, c *client.Client, id tidemark.TimelineID, payer, payee string) error {
	_, err := c.Append(ctx, client.Draft{
		Timeline: id, Sender: "service:chat", Type: "notice", Payload: []byte("The bill is paid"),
		Attributes: map[string]string{"text/" + payer: "You have paid", "text/" + payee: "You were paid"},
	})
	return err
}
