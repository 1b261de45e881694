package chat

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"tidemark"
	"tidemark/client"
)

const (
	// bot is a device of the backend, so it needs no grant of its own.
	bot = string(Service) + "#bot"
	// answerTimeout bounds an answer, which goes on if its user closes the page.
	answerTimeout = 2 * time.Minute
	wordTime      = 60 * time.Millisecond
)

// ask has the bot answer a message of the caller, once. It returns when the answer is stored.
func (b *Backend) ask(ctx context.Context, caller tidemark.Principal, r request) (any, error) {
	members, err := b.roster(ctx, r.Conversation)
	if err != nil {
		return nil, err
	}
	if err := members.need(caller, tidemark.Writer); err != nil {
		return nil, err
	}
	if r.SeqID < members.members[caller].First {
		return nil, tidemark.ErrMessageNotFound
	}
	question, err := b.cluster.Get(ctx, r.Conversation, r.SeqID)
	if err != nil {
		return nil, err
	}
	if !caller.Owns(question.Sender) || !strings.HasPrefix(string(question.Payload), "/bot ") {
		return nil, forbidden("the bot answers only your own messages that begin with /bot")
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), answerTimeout)
	defer cancel()
	placeholder := client.Draft{
		Timeline: r.Conversation, ID: tidemark.MessageID("bot-" + question.Digest.String()), Sender: bot, Type: "text",
		Payload: []byte("…"),
	}
	if question.Thread != 0 {
		placeholder.Attributes = map[string]string{tidemark.TagsAttribute: tidemark.ThreadTag(question.Thread)}
	}
	_, err = b.cluster.StreamText(ctx, placeholder, func(w io.Writer) error {
		return answer(w, nameOf(caller), string(question.Payload))
	}, client.FanOut())
	if errors.Is(err, tidemark.ErrRevisionConflict) || errors.Is(err, tidemark.ErrRedacted) {
		err = nil // it was asked before, or a moderator has removed the answer
	}
	return r.Conversation, err
}

// answer stands for a language model: put yours here. It does not quote the question, which may yet be recalled.
func answer(w io.Writer, user, question string) error {
	text := fmt.Sprintf("Hello %s! I am only an example, and cannot answer the %d words of your question. "+
		"But everybody who has this conversation open sees my answer grow, and the cluster stores it once.",
		user, len(strings.Fields(question))-1)
	for word := range strings.SplitAfterSeq(text, " ") {
		time.Sleep(wordTime)
		if _, err := io.WriteString(w, word); err != nil {
			return err
		}
	}
	return nil
}
