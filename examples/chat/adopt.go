package chat

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"tidemark"
	"tidemark/client"
)

// adoptAll converts the conversations of earlier releases, whose title and members are in a first message of the
// type "about". A copy of this example does not need it.
func adoptAll(ctx context.Context, c *client.Client, open []tidemark.TimelineID) error {
	for head, err := range c.Timelines(ctx, conversationPrefix) {
		if err != nil {
			return err
		}
		if len(head.Attributes) > 0 || head.First != 1 || head.Last == 0 {
			continue
		}
		if err := adopt(ctx, c, head.ID, slices.Contains(open, head.ID)); err != nil {
			return err
		}
	}
	return nil
}

func adopt(ctx context.Context, c *client.Client, id tidemark.TimelineID, open bool) error {
	first, err := c.Get(ctx, id, 1)
	if err != nil {
		return err
	}
	var a about
	if first.Type != "about" || json.Unmarshal(first.Payload, &a) != nil {
		return nil
	}
	a.Members = slices.DeleteFunc(a.Members, func(name string) bool {
		return tidemark.Principal(name).ValidateUser("member") != nil
	})
	if len(a.Members) == 0 {
		return nil
	}
	// Nothing says who has created it.
	_, err = c.SetParticipants(ctx, id, a.everybody(tidemark.Principal(a.Members[0])))
	if err != nil && !errors.Is(err, tidemark.ErrRecipientsConflict) {
		return err
	}
	g := group{Title: a.Title, Open: open}
	if err := publish(ctx, c, id, g); err != nil {
		return err
	}
	return describe(ctx, c, id, g, a.Members)
}

// markDirect lets blocks hold in the direct conversations of earlier releases and of imports.
func markDirect(ctx context.Context, c *client.Client) error {
	direct := tidemark.ParticipantChange{Direct: new(true), PrivateDeletions: new(true)}
	for head, err := range c.Timelines(ctx, conversationPrefix) {
		if err == nil && head.Attributes["between"] != "" && head.Participants > 0 && head.Participants <= 2 {
			_, err = c.SetParticipants(ctx, head.ID, direct)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
