package datacmd

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

// appendFlags are the flags of append.
type appendFlags struct {
	id, sender, kind, clientTime string
	attributes                   attributeFlags
	inboxes                      []string
	fanOut, silent               bool
	advance, ownLine             bool
	expected                     int64
	timer                        time.Duration
}

func appendCommand(a *kit.App) *cobra.Command {
	var f appendFlags
	cmd := &cobra.Command{
		Use:        "append TIMELINE [PAYLOAD]",
		SuggestFor: []string{"send", "write", "put", "publish"},
		Short:      "Append a message",
		Long: `Append a message to a timeline. Without PAYLOAD, or with "-", the payload is standard input.
The first append creates the timeline. The command prints the message's SeqId once a majority of the
nodes has it on disk. With --message-id it is safe to repeat: the message is appended only once.

The message also goes to the inboxes of the timeline's participants or recipients.

A reaction, with --tag react/SEQ/KEY or unreact/SEQ/KEY, is silent and has no payload by default.`,
		Example: `  tidemark append conv/42 "hello" --sender alice
  tidemark append conv/42 --type image/png < picture.png
  tidemark append conv/42 "hello" --sender alice --message-id m1 --advance-sender-cursor
  tidemark append conv/42 "yes, @bob" --tag thread/17 --tag @bob
  tidemark append conv/42 --sender bob --tag react/17/like`,
		Args: cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			draft := client.Draft{
				Timeline: tidemark.TimelineID(args[0]), ID: tidemark.MessageID(f.id), Sender: f.sender, Type: f.kind,
				Timer: tidemark.Timer{Given: cmd.Flags().Changed("timer")},
			}
			options, err := f.options(cmd.Flags().Changed)
			if err != nil {
				return err
			}
			if draft.Timer.Seconds, err = wholeSeconds("--timer", f.timer); err != nil {
				return err
			}
			if err := fillDraft(a, &draft, &f.attributes, f.clientTime, args[1:]); err != nil {
				return err
			}
			if f.silent {
				draft = draft.Silently()
			}
			return appendMessage(cmd.Context(), a, draft, options)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.id, "message-id", "", "`id` of the message; a new UUID by default")
	flags.StringVar(&f.sender, "sender", "", "who sends the message")
	flags.StringVar(&f.kind, "type", "text", "type of the payload, such as text or image/png")
	flags.BoolVar(&f.fanOut, "fan-out", false,
		"deliver to the recipient set also beside --to, or if the set is from release 0.6; =false skips a plain set")
	flags.BoolVar(&f.silent, "silent", false, "a reaction or notice: it is unread to nobody, and no preview")
	flags.StringArrayVar(&f.inboxes, "to", nil, "also deliver to this `inbox`; may be repeated")
	flags.BoolVar(&f.advance, "advance-sender-cursor", false,
		"mark the timeline as read by the sender up to this message")
	flags.BoolVar(&f.ownLine, "advance-own-line", false,
		"like --advance-sender-cursor, but only in this message's collapsed thread, or only in the main line")
	flags.DurationVar(&f.timer, "timer", 0,
		"make the message disappear after this time, or with 0 last; the timeline's timer by default")
	f.attributes.register(cmd, "`tag` of the message, such as @USER, thread/SEQ or react/SEQ/KEY")
	flags.StringVar(&f.clientTime, "client-time", "", "when the sender sent the message by its own clock, in `RFC3339`")
	flags.Int64Var(&f.expected, "expected-last-seq-id", 0,
		"append only if the timeline's last SeqId is this; 0 for a timeline that does not exist")
	return cmd
}

func (f *appendFlags) options(given func(string) bool) (options []client.AppendOption, _ error) {
	switch {
	case f.advance && f.sender == "":
		return nil, exit.Usagef("--advance-sender-cursor needs --sender")
	case f.ownLine && f.sender == "":
		return nil, exit.Usagef("--advance-own-line needs --sender")
	case f.expected < 0:
		return nil, exit.Usagef("--expected-last-seq-id must be at least 0; it is %d", f.expected)
	}
	if given("expected-last-seq-id") {
		options = append(options, client.ExpectLastSeqID(tidemark.SeqID(f.expected)))
	}
	if f.fanOut {
		options = append(options, client.FanOut())
	} else if given("fan-out") {
		options = append(options, client.WithoutFanOut())
	}
	for _, inbox := range f.inboxes {
		options = append(options, client.FanOutTo(tidemark.TimelineID(inbox)))
	}
	if f.advance {
		options = append(options, client.AdvanceSenderCursor())
	}
	if f.ownLine {
		options = append(options, client.AdvanceOwnLine())
	}
	return options, nil
}

// fillDraft sets the attributes, the client time and the payload, which is in args or on standard input.
func fillDraft(
	a *kit.App, draft *client.Draft, attributes *attributeFlags, clientTime string, args []string,
) (err error) {
	if draft.Attributes, err = attributes.value(); err != nil {
		return err
	}
	if draft.ClientTime, err = kit.ParseTime("--client-time", clientTime); err != nil {
		return err
	}
	if attributes.reacts() && draft.Sender == "" {
		return exit.Usagef("a reaction needs --sender")
	}
	if !attributes.reacts() || len(args) > 0 {
		draft.Payload, err = payloadOf(a, args)
	}
	return err
}

func appendMessage(
	ctx context.Context, a *kit.App, draft client.Draft, options []client.AppendOption,
) error {
	return a.Call(ctx, func(ctx context.Context, c *client.Client) error {
		result, err := c.Append(ctx, draft, options...)
		if err != nil {
			return err
		}
		return a.PrintOne(appendDocumentOf(result), func(t *kit.Table) {
			t.Row("TIMELINE", "SEQ", "MESSAGE ID", "SERVER TIME", "DUPLICATE", "INBOXES")
			t.Row(result.Timeline, result.SeqID, result.ID, result.ServerTime, result.Duplicate, result.Inboxes)
		})
	})
}

// payloadOf returns the argument, or standard input if there is none. It reads one byte more than the
// limit, so that the cluster rejects the message and says what the limit is.
func payloadOf(a *kit.App, args []string) ([]byte, error) {
	if len(args) > 0 && args[0] != "-" {
		return []byte(args[0]), nil
	}
	payload, err := io.ReadAll(io.LimitReader(a.In, tidemark.MaxPayloadBytes+1))
	if err != nil {
		return nil, fmt.Errorf("read payload: %w", err)
	}
	return payload, nil
}

// ParseAttributes parses the KEY=VALUE items of a flag.
func ParseAttributes(flag string, items []string) (map[string]string, error) {
	attributes := make(map[string]string, len(items))
	for _, item := range items {
		key, value, ok := strings.Cut(item, "=")
		if !ok || key == "" {
			return nil, exit.Usagef("%s must be KEY=VALUE; %q is not", flag, item)
		}
		if _, twice := attributes[key]; twice {
			return nil, exit.Usagef("%s gives %q twice", flag, key)
		}
		attributes[key] = value
	}
	return attributes, nil
}
