package recipes

import (
	"context"
	"io"

	"tidemark"
	"tidemark/client"
)

// StreamAnswer shows a model's answer in a conversation while it is written.
func StreamAnswer(ctx context.Context, c *client.Client, conversation tidemark.TimelineID, answer io.Reader) error {
	placeholder := client.Draft{Timeline: conversation, Sender: "service:chat", Type: "text", Payload: []byte("…")}
	_, err := c.StreamText(ctx, placeholder, func(w io.Writer) error {
		_, err := io.Copy(w, answer)
		return err
	})
	return err
}
