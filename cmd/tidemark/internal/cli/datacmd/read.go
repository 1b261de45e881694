package datacmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

// readFlags select the messages to read.
type readFlags struct {
	ConsistencyFlags
	bounds          rangeFlags
	sender          string
	messagesOnly    bool
	withoutRedacted bool
	all             bool
	limit, maxBytes int
	reader          string
	delivered, read uint64
	tagged          tagReadFlags
}

func readCommand(a *kit.App) *cobra.Command {
	var f readFlags
	cmd := &cobra.Command{
		Use:   "read TIMELINE",
		Short: "Read messages from a timeline",
		Long: `Read one page of a timeline, or with --all everything from there on. A page is printed in order of
SeqId, even if it was read backward. A table shows tags in brackets, and summaries in parentheses.

A time is in RFC 3339, or is a date, which stands for that whole day in UTC. A time with milliseconds,
as a table shows it, stands for that whole millisecond.`,
		Example: `  tidemark read conv/42 --newest --limit 20
  tidemark read conv/42 --from 100 --all -o jsonl
  tidemark read conv/42 --before 100
  tidemark read conv/42 --from-time 2026-01-01T09:00:00Z --to-time 2026-01-01T17:00:00Z --sender ann
  tidemark read conv/42 --around-message-id m17 --limit 20
  tidemark read conv/42 --from-client-time 2026-01-01T09:00:00.250Z --exclude-from
  tidemark read conv/42 --tag thread/17
  tidemark read conv/42 --messages-only --without-replies --summaries --reader bob`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			options, err := f.options(cmd)
			if err != nil {
				return err
			}
			if f.all {
				return readAll(cmd.Context(), a, tidemark.TimelineID(args[0]), options)
			}
			return readPage(cmd.Context(), a, tidemark.TimelineID(args[0]), options, f.bounds.readsBackward(cmd))
		},
	}
	f.ConsistencyFlags.Register(cmd)
	f.bounds.register(cmd)
	f.tagged.register(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.sender, "sender", "", "read only the entries of this `user`, or of this user#device")
	flags.BoolVar(&f.messagesOnly, "messages-only", false,
		"leave out the entries of edits, reactions, recalls and expiries, as a backward read without --tag does")
	flags.BoolVar(&f.withoutRedacted, "without-redacted", false, "leave out the messages that were redacted")
	flags.BoolVar(&f.all, "all", false, "read to the end instead of one page")
	flags.IntVar(&f.limit, "limit", tidemark.DefaultPageMessages, "maximum number of messages in a page, 1 to 1000")
	flags.IntVar(&f.maxBytes, "max-bytes", tidemark.MaxPageBytes, "maximum size of a page in bytes")
	flags.StringVar(&f.reader, "reader", "", kit.ReaderUsage)
	flags.Uint64Var(&f.delivered, "ack-delivered", 0,
		"also acknowledge that the reader has received everything up to this `SeqId`")
	flags.Uint64Var(&f.read, "ack-read", 0, "also acknowledge that the reader has read everything up to this `SeqId`")
	cmd.MarkFlagsMutuallyExclusive("all", "around-message-id")
	cmd.MarkFlagsMutuallyExclusive("all", "limit")
	return cmd
}

func (f *readFlags) options(cmd *cobra.Command) ([]client.ReadOption, error) {
	options, err := f.bounds.options(cmd)
	if err != nil {
		return nil, err
	}
	options = append(append(options, f.Chosen, client.MaxBytes(f.maxBytes)), f.filters(cmd)...)
	if !f.all {
		if f.limit < 1 || f.limit > tidemark.MaxPageMessages {
			return nil, exit.Usagef("--limit must be 1 to %d; it is %d (--all reads everything)",
				tidemark.MaxPageMessages, f.limit)
		}
		options = append(options, client.Limit(f.limit))
	}
	switch acks := f.delivered > 0 || f.read > 0; {
	case acks && f.reader == "":
		return nil, exit.Usagef("--ack-delivered and --ack-read need --reader")
	case acks && f.all:
		return nil, exit.Usagef("--ack-delivered and --ack-read exclude --all")
	case !acks:
		options = append(options, client.As(tidemark.ReaderID(f.reader)))
	default:
		options = append(options,
			client.AckPrevious(tidemark.ReaderID(f.reader), tidemark.SeqID(f.delivered), tidemark.SeqID(f.read)))
	}
	return options, nil
}

// filters returns the options that choose among the entries of the read.
func (f *readFlags) filters(cmd *cobra.Command) []client.ReadOption {
	options := f.tagged.options()
	addIf(&options, f.messagesOnly, client.MessagesOnly())
	addIf(&options, cmd.Flags().Changed("sender"), client.SentBy(f.sender))
	addIf(&options, f.withoutRedacted, client.WithoutRedacted())
	return options
}

// nextPage returns the flag that reads the page after this one.
func nextPage(page *client.Page, backward bool) string {
	switch {
	case page.Next != 0 && backward:
		return fmt.Sprintf("--before %d", page.Next+1)
	case page.Next != 0:
		return fmt.Sprintf("--from %d", page.Next)
	case backward:
		return fmt.Sprintf("--before %d", page.Messages[0].SeqID)
	}
	return fmt.Sprintf("--from %d", page.Messages[len(page.Messages)-1].SeqID+1)
}

func readPage(
	ctx context.Context, a *kit.App, timeline tidemark.TimelineID, options []client.ReadOption, backward bool,
) error {
	return a.Call(ctx, func(ctx context.Context, c *client.Client) error {
		page, err := c.Read(ctx, timeline, options...)
		if err != nil {
			return err
		}
		document := pageDocument{
			Messages: make([]messageDocument, len(page.Messages)), HasMore: page.More, NextSeqID: uint64(page.Next),
			OlderSeqID:     uint64(page.Older),
			PreviousDigest: page.PreviousDigest.String(), Timeline: timelineDocumentOf(page.Timeline),
			Position: page.Position.Token(), AppliedIndex: page.AppliedIndex,
			StalenessMillis: page.Staleness.Milliseconds(), Endpoint: page.Endpoint,
		}
		for i := range page.Messages {
			if document.Messages[i], err = messageDocumentOf(&page.Messages[i]); err != nil {
				return err
			}
		}
		return kit.PrintList(a, document, document.Messages, func(t *kit.Table) {
			messageRows(t, page.Messages)
			if len(page.Messages) == 0 && !page.More {
				t.Row("")
				t.Row("No messages there. The timeline ends at " + page.Timeline.Last.String() + ".")
			}
			if page.Older != 0 {
				t.Row("")
				t.Row(fmt.Sprintf("There are older messages: continue with --before %d", page.Older+1))
			}
			if page.More && (len(page.Messages) > 0 || page.Next != 0) {
				t.Row("")
				t.Row("There is more: continue with " + nextPage(page, backward))
			}
		})
	})
}

// readAll streams a timeline. It may take any time, but a message must arrive at least once in
// --timeout.
func readAll(ctx context.Context, a *kit.App, timeline tidemark.TimelineID, options []client.ReadOption) error {
	out := newMessagePrinter(a)
	err := a.Stream(ctx, func(ctx context.Context, c *client.Client, progress func()) error {
		for message, err := range c.Messages(ctx, timeline, options...) {
			if err != nil {
				return err
			}
			progress()
			if err := out.print(&message); err != nil {
				return err
			}
		}
		return nil
	}, client.WithWithheld())
	if err != nil {
		return err
	}
	return out.close()
}

func getCommand(a *kit.App) *cobra.Command {
	var consistency ConsistencyFlags
	var seq uint64
	var id, reader string
	cmd := &cobra.Command{
		Use:     "get TIMELINE SEQ-ID | --message-id ID",
		Short:   "Get a message by SeqId or message id",
		Example: "  tidemark get conv/42 7",
		Args:    timelineAndSeq,
		RunE: func(cmd *cobra.Command, args []string) error {
			timeline, as := tidemark.TimelineID(args[0]), tidemark.ReaderID(reader)
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				var message client.Message
				var err error
				if cmd.Flags().Changed("message-id") {
					message, err = c.GetByIDAs(ctx, as, timeline, tidemark.MessageID(id), consistency.Chosen)
				} else {
					message, err = c.GetAs(ctx, as, timeline, tidemark.SeqID(seq), consistency.Chosen)
				}
				if err != nil {
					return err
				}
				record, err := RecordOf(&message)
				if err != nil {
					return err
				}
				return a.PrintOne(record, func(t *kit.Table) { messageRows(t, []client.Message{message}) })
			})
		},
	}
	consistency.Register(cmd)
	cmd.Flags().Uint64Var(&seq, "seq", 0, seqUsage)
	cmd.Flags().StringVar(&id, "message-id", "", "`id` of the message")
	cmd.Flags().StringVar(&reader, "reader", "", kit.ReaderUsage)
	cmd.MarkFlagsOneRequired("seq", "message-id")
	cmd.MarkFlagsMutuallyExclusive("seq", "message-id")
	return cmd
}
