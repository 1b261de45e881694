package datacmd

import (
	"context"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

// reviseFlags are the flags that revise and redact share.
type reviseFlags struct {
	id, sender string
	expected   int64
}

func (f *reviseFlags) register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.id, "message-id", "",
		"`id` of the revision, to repeat the command safely; a new UUID by default")
	flags.StringVar(&f.sender, "sender", "", "who revises the message; the message keeps its own sender")
	flags.Int64Var(&f.expected, "expected-revision", 0,
		"revise only if this is the message's revision; 0 for a message that was never revised")
	addIfHistoryOf(cmd)
}

func (f *reviseFlags) options(cmd *cobra.Command) ([]client.ReviseOption, error) {
	options := []client.ReviseOption{client.RevisedBy(f.sender)}
	if f.id != "" {
		options = append(options, client.RevisionID(tidemark.MessageID(f.id)))
	}
	if cmd.Flags().Changed("expected-revision") {
		if f.expected < 0 {
			return nil, exit.Usagef("--expected-revision must be at least 0; it is %d", f.expected)
		}
		options = append(options, client.ExpectRevision(uint64(f.expected)))
	}
	return options, nil
}

func reviseCommand(a *kit.App) *cobra.Command {
	var flags reviseFlags
	var content client.Content
	var attributes attributeFlags
	cmd := &cobra.Command{
		Use:        "revise TIMELINE SEQ-ID [PAYLOAD]",
		SuggestFor: []string{"edit"},
		Short:      "Edit a message",
		Long: `Replace the type, payload and attributes of a message. The message keeps its SeqId. Without PAYLOAD,
or with "-", the payload is standard input. Readers learn of the edit from a new entry at the end of
the timeline, and of each inbox that the message was delivered to.`,
		Example: `  tidemark revise conv/42 7 "hello, world" --sender alice --expected-revision 0`,
		Args:    cobra.RangeArgs(2, 3),
		RunE: func(cmd *cobra.Command, args []string) error {
			seq, err := ParseSeqID(args[1])
			if err != nil {
				return err
			}
			options, err := flags.options(cmd)
			if err != nil {
				return err
			}
			if content.Attributes, err = attributes.value(); err != nil {
				return err
			}
			if content.Payload, err = payloadOf(a, args[2:]); err != nil {
				return err
			}
			return reviseMessage(a, cmd, tidemark.TimelineID(args[0]),
				func(ctx context.Context, c *client.Client) (client.ReviseResult, error) {
					return c.Revise(ctx, tidemark.TimelineID(args[0]), seq, content, options...)
				})
		},
	}
	flags.register(cmd)
	cmd.Flags().StringVar(&content.Type, "type", "text", "type of the payload, such as text or image/png")
	attributes.register(cmd,
		"`tag` that the message has afterwards; it loses all others, but keeps its thread unless a tag names another")
	return withSeqFlag(cmd)
}

func redactCommand(a *kit.App) *cobra.Command {
	var flags reviseFlags
	cmd := &cobra.Command{
		Use:   "redact TIMELINE SEQ-ID",
		Short: "Redact a message permanently",
		Long: `Remove the type, payload and attributes of a message for good. Its SeqId, sender, message id, times
and digest stay. Readers learn of it as with "revise".

A caller with the verb moderate can take any message down. It does so under its own name, and the
audit trail records the takedown.`,
		Example: `  tidemark redact conv/42 7 --sender alice`,
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			seq, err := ParseSeqID(args[1])
			if err != nil {
				return err
			}
			options, err := flags.options(cmd)
			if err != nil {
				return err
			}
			return reviseMessage(a, cmd, tidemark.TimelineID(args[0]),
				func(ctx context.Context, c *client.Client) (client.ReviseResult, error) {
					return c.Redact(ctx, tidemark.TimelineID(args[0]), seq, options...)
				})
		},
	}
	flags.register(cmd)
	return withSeqFlag(cmd)
}

// ParseSeqID parses the argument SEQ-ID.
func ParseSeqID(text string) (tidemark.SeqID, error) {
	seq, err := strconv.ParseUint(text, 10, 64)
	if err != nil || seq == 0 {
		return 0, exit.Usagef("SEQ-ID must be a number from 1; %q is not", text)
	}
	return tidemark.SeqID(seq), nil
}

type reviseDocument struct {
	Timeline   string    `json:"timeline"`
	Revision   uint64    `json:"revision,string"`
	MessageID  string    `json:"message_id"`
	SeqID      uint64    `json:"seq_id,string"`
	ServerTime time.Time `json:"server_time"`
	Digest     string    `json:"digest"`
	Duplicate  bool      `json:"duplicate"`
	Inboxes    int       `json:"inboxes,omitempty"`
	Position   []byte    `json:"position"`
}

func reviseMessage(
	a *kit.App, cmd *cobra.Command, timeline tidemark.TimelineID,
	do func(context.Context, *client.Client) (client.ReviseResult, error),
) error {
	ctx, err := bound(cmd)
	if err != nil {
		return err
	}
	return a.Call(ctx, func(ctx context.Context, c *client.Client) error {
		r, err := do(ctx, c)
		if err != nil {
			return err
		}
		document := reviseDocument{
			Timeline: string(timeline), Revision: r.Revision, MessageID: string(r.ID),
			SeqID: uint64(r.SeqID), ServerTime: r.ServerTime, Digest: r.Digest.String(),
			Duplicate: r.Duplicate, Inboxes: r.Inboxes, Position: r.Position.Token(),
		}
		return a.PrintOne(document, func(t *kit.Table) {
			t.Row("TIMELINE", "REVISION", "SEQ", "MESSAGE ID", "SERVER TIME", "DUPLICATE", "INBOXES")
			t.Row(timeline, r.Revision, r.SeqID, r.ID, r.ServerTime, r.Duplicate, r.Inboxes)
		})
	})
}
