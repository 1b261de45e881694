package chat

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"tidemark"
)

// attachmentName matches what upload hands out. A sender can put anything into its message.
var attachmentName = regexp.MustCompile(`^[A-Z2-7]{26}$`)

// objectOf has the conversation and the sender in the key, so a message can name only its own sender's uploads.
func objectOf(id tidemark.TimelineID, sender, name string) string {
	user, _, _ := strings.Cut(sender, "#")
	return fmt.Sprintf("%s/%x/%s", id, user, name)
}

// upload returns a URL to PUT a file to, and the name for the attribute "attachment" of its message.
func (b *Backend) upload(ctx context.Context, caller tidemark.Principal, r request) (any, error) {
	g, err := b.roster(ctx, r.Conversation)
	if err != nil {
		return nil, err
	}
	if err := g.need(caller, tidemark.Writer); err != nil {
		return nil, err
	}
	name := rand.Text()[:26]
	url, err := b.config.Presign(ctx, http.MethodPut, objectOf(g.id, string(caller), name))
	if err != nil {
		return nil, err
	}
	return map[string]string{"attachment": name, "url": url.String()}, nil
}

// download returns a URL to GET the attachment of a message that the caller may see.
func (b *Backend) download(ctx context.Context, caller tidemark.Principal, r request) (any, error) {
	g, err := b.roster(ctx, r.Conversation)
	if err != nil {
		return nil, err
	}
	if me := g.members[caller]; me.Role == 0 || r.SeqID < me.First {
		return nil, forbidden("you may not see this message")
	}
	message, err := b.cluster.Get(ctx, g.id, r.SeqID)
	if err != nil {
		return nil, err
	}
	name := message.Attributes["attachment"] // a redaction takes it away
	if !attachmentName.MatchString(name) {
		return nil, &refusal{http.StatusNotFound, "this message has no attachment"}
	}
	url, err := b.config.Presign(ctx, http.MethodGet, objectOf(g.id, message.Sender, name))
	if err != nil {
		return nil, err
	}
	return url.String(), nil
}
