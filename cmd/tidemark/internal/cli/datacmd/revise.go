package datacmd

import (
	"context"
	"errors"
	"fmt"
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
	flags.String(targetFlag, "", "`id` of the message, instead of the argument SEQ-ID")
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

const targetFlag = "target-message-id"

// target is the message that a command revises. It has a SeqId, or else an id.
type target struct {
	timeline tidemark.TimelineID
	seq      tidemark.SeqID
	id       tidemark.MessageID
}

// targetOf reads the first two arguments, which withSeqFlag has completed.
func targetOf(cmd *cobra.Command, args []string) (t target, err error) {
	t.timeline = tidemark.TimelineID(args[0])
	if cmd.Flags().Changed(targetFlag) {
		t.id = tidemark.MessageID(args[1])
		return t, t.id.Validate("--" + targetFlag)
	}
	t.seq, err = ParseSeqID(args[1])
	return t, err
}

func (t target) revise(
	ctx context.Context, c *client.Client, content client.Content, options []client.ReviseOption,
) (client.ReviseResult, error) {
	if t.seq == 0 {
		return c.ReviseByID(ctx, t.timeline, t.id, content, options...)
	}
	return c.Revise(ctx, t.timeline, t.seq, content, options...)
}

func (t target) redact(
	ctx context.Context, c *client.Client, options []client.ReviseOption,
) (client.ReviseResult, error) {
	if t.seq == 0 {
		return c.RedactByID(ctx, t.timeline, t.id, options...)
	}
	return c.Redact(ctx, t.timeline, t.seq, options...)
}

// editFlags name what an edit changes.
type editFlags struct {
	messageType string
	attributes  attributeFlags
	remove      []string
	replace     bool
}

func (f *editFlags) register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.messageType, "type", "", "new type of the payload, such as text or image/png")
	f.attributes.register(cmd,
		"`tag` in place of the message's tags; a reply keeps its thread unless a tag names another")
	flags.StringArrayVar(&f.remove, "remove-attribute", nil,
		"`key` of an attribute to remove, such as "+tidemark.TagsAttribute+"; may be repeated")
	flags.BoolVar(&f.replace, "replace", false, "remove all content that the command does not name")
	cmd.MarkFlagsMutuallyExclusive("replace", "remove-attribute")
}

// content returns the content of the edit. args has the argument PAYLOAD, if that is given.
func (f *editFlags) content(a *kit.App, args []string) (c client.Content, err error) {
	c.Type = f.messageType
	if c.Attributes, err = f.attributes.value(); err != nil {
		return c, err
	}
	if len(args) == 0 && a.Interactive {
		return c, nil
	}
	if c.Payload, err = payloadOf(a, args); len(args) == 0 && len(c.Payload) == 0 {
		c.Payload = nil
	}
	return c, err
}

func (f *editFlags) options(cmd *cobra.Command) []client.ReviseOption {
	options := []client.ReviseOption{client.RemoveAttributes(f.remove...)}
	if cmd.Flags().Changed("type") && f.messageType == "" {
		options = append(options, client.ClearType())
	}
	if f.replace {
		options = append(options, client.ReplaceContent())
	}
	return options
}

// send makes the edit. A cluster that cannot merge yet would take it for the whole content, but refuses one that
// removes an attribute. So an edit that keeps the payload or the type removes an attribute that no message has.
func (f *editFlags) send(
	content client.Content, namesType bool, revise func(client.Content, ...client.ReviseOption) error,
) error {
	names := content.Payload != nil || namesType || len(content.Attributes) > 0
	if !names || f.replace || len(f.remove) > 0 || (content.Payload != nil && namesType) {
		return revise(content)
	}
	err := revise(content, client.RemoveAttributes("tidemark.none"))
	invalid, _ := errors.AsType[*tidemark.InvalidError](err)
	unknown := invalid != nil && invalid.Field == "content.field 4"
	if !unknown && !errors.Is(err, tidemark.ErrUpgradeIncomplete) {
		return err
	}
	if content.Payload == nil {
		return fmt.Errorf("%w: until then, give the whole content and --replace", tidemark.ErrUpgradeIncomplete)
	}
	content.Type = "text" // as the command of that cluster's release does
	return revise(content)
}

func reviseCommand(a *kit.App) *cobra.Command {
	var flags reviseFlags
	var edit editFlags
	cmd := &cobra.Command{
		Use:        "revise TIMELINE SEQ-ID [PAYLOAD]",
		SuggestFor: []string{"edit"},
		Short:      "Edit a message",
		Long: `Change the payload, the type or attributes of a message. The message keeps all that the command does
not name, and its SeqId. With "-", the payload is standard input. Without PAYLOAD, it is what a pipe
or a file gives, if that is not empty. Readers learn of the edit from a new entry at the end of the
timeline, and of each inbox that the message was delivered to.`,
		Example: `  tidemark revise conv/42 7 "hello, world" --sender alice --expected-revision 0`,
		Args:    cobra.RangeArgs(2, 3),
		RunE: func(cmd *cobra.Command, args []string) error {
			target, err := targetOf(cmd, args)
			if err != nil {
				return err
			}
			options, err := flags.options(cmd)
			if err != nil {
				return err
			}
			content, err := edit.content(a, args[2:])
			if err != nil {
				return err
			}
			options = append(options, edit.options(cmd)...)
			return reviseMessage(a, cmd, target.timeline,
				func(ctx context.Context, c *client.Client) (result client.ReviseResult, err error) {
					err = edit.send(content, cmd.Flags().Changed("type"),
						func(content client.Content, more ...client.ReviseOption) (err error) {
							more = append(more, options...)
							result, err = target.revise(ctx, c, content, more)
							return err
						})
					return result, err
				})
		},
	}
	flags.register(cmd)
	edit.register(cmd)
	return withSeqFlag(cmd, targetFlag)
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
		Example: `  tidemark redact conv/42 7 --sender alice
  tidemark redact conv/42 --target-message-id m17 --sender alice`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			target, err := targetOf(cmd, args)
			if err != nil {
				return err
			}
			options, err := flags.options(cmd)
			if err != nil {
				return err
			}
			return reviseMessage(a, cmd, target.timeline,
				func(ctx context.Context, c *client.Client) (client.ReviseResult, error) {
					return target.redact(ctx, c, options)
				})
		},
	}
	flags.register(cmd)
	return withSeqFlag(cmd, targetFlag)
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
	ServerTime time.Time `json:"server_time,omitzero"`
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
