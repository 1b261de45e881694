package chat

import (
	"context"
	"errors"
	"time"

	"tidemark"
	"tidemark/client"
)

// Service is the principal of the backend, and the sender of its notices. No user can have a name with its prefix.
const Service tidemark.Principal = "service:chat"

const (
	everyone   tidemark.Subject = "role:everyone"
	followsOwn                  = tidemark.VerbRead | tidemark.VerbTail | tidemark.VerbAck
	manages                     = tidemark.VerbRead | tidemark.VerbRecipients
	// The backend's own messages need append and revise, a timer needs trim, and TakeDown needs moderate.
	moderates = manages | tidemark.VerbAppend | tidemark.VerbRevise | tidemark.VerbTrim | tidemark.VerbModerate
)

// grants are all that the chat ever needs, however many users and groups it has.
var grants = []tidemark.Grant{
	{Subject: everyone, Verbs: tidemark.ParticipantVerbs, Scope: conversationPrefix, Participants: true},
	{Subject: everyone, Verbs: followsOwn, Scope: "inbox/{sub}"},
	{Subject: everyone, Verbs: followsOwn | tidemark.VerbAppend, Scope: "settings/{sub}", Exact: true},
	{Subject: everyone, Verbs: tidemark.VerbRead, Scope: "presence/"},
	{Subject: tidemark.Subject(Service), Verbs: moderates, Scope: conversationPrefix},
	{Subject: tidemark.Subject(Service), Verbs: manages, Scope: recordPrefix},
	{Subject: tidemark.Subject(Service), Verbs: tidemark.UserVerbs, Scope: UserPrefix},
}

// Setup gives the users and the backend their grants, and marks imported direct conversations as such. An admin
// runs it at first, and after an import. It changes nothing the second time.
func Setup(ctx context.Context, admin *client.Client) error {
	return onceUpgraded(ctx, func() error {
		for _, grant := range grants {
			if _, err := admin.Access().Grant(ctx, grant); err != nil {
				return err
			}
		}
		return markDirect(ctx, admin)
	})
}

// markDirect lets blocks hold in imported direct conversations.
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

// onceUpgraded repeats a function while a cluster that has just started raises its feature level.
func onceUpgraded(ctx context.Context, do func() error) error {
	for {
		err := do()
		if !errors.Is(err, tidemark.ErrUpgradeIncomplete) {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(100 * time.Millisecond):
		}
	}
}
