package datacmd

import (
	"context"
	"errors"
	"iter"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

// readerUsage describes the flag --reader.
const readerUsage = "`name` of the reader: a user, or user#device"

func ackCommand(a *kit.App) *cobra.Command {
	var reader string
	var delivered, read, floor uint64
	var rewind bool
	cmd := &cobra.Command{
		Use:   "ack TIMELINE… --reader R --delivered N | --read N | --floor N",
		Short: "Move a reader's cursors",
		Long: `Acknowledge that a reader has received or read all messages up to a SeqId in each timeline, or
hide the messages before one. If a timeline fails, such as a deleted one, the command reports it
and updates the others. Cursors only move forward; --rewind sets them to any value, even to 0.

A participant has one read mark and one floor, which it and its devices move forward. A device,
such as alice#phone, has its own delivered mark, and --rewind under its name changes only that.`,
		Example: `  tidemark ack conv/42 --reader alice --read 10
  tidemark ack conv/42 --reader alice#phone --delivered 12
  tidemark ack conv/42 --reader alice --read 7 --rewind`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			given := func(name string, value uint64) *tidemark.SeqID {
				if !cmd.Flags().Changed(name) {
					return nil
				}
				return (*tidemark.SeqID)(&value)
			}
			ctx, err := bound(cmd)
			if err != nil {
				return err
			}
			marks := client.RewindItem{
				Delivered: given("delivered", delivered), Read: given("read", read), Floor: given("floor", floor),
			}
			if rewind && (marks.Delivered != nil || marks.Read != nil || marks.Floor != nil) {
				return rewindCursors(ctx, a, tidemark.ReaderID(reader), args, marks)
			}
			if delivered == 0 && read == 0 && floor == 0 {
				return exit.Usagef("give --delivered, --read or --floor, each at least 1 (0 only with --rewind)")
			}
			items := make([]client.AckItem, len(args))
			for i, timeline := range args {
				items[i] = client.AckItem{
					Timeline: tidemark.TimelineID(timeline), Delivered: tidemark.SeqID(delivered),
					Read: tidemark.SeqID(read), Floor: tidemark.SeqID(floor),
				}
			}
			return a.Call(ctx, func(ctx context.Context, c *client.Client) error {
				cursors, err := c.Ack(ctx, tidemark.ReaderID(reader), items...)
				return printPartial(a, cursors, err)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&reader, "reader", "", readerUsage)
	flags.Uint64Var(&delivered, "delivered", 0, "last `SeqId` that the reader has received")
	flags.Uint64Var(&read, "read", 0, "last `SeqId` that the reader has read; implies --delivered")
	flags.Uint64Var(&floor, "floor", 0, "first `SeqId` that the reader may see")
	flags.BoolVar(&rewind, "rewind", false,
		"set the cursor to the given values, even backward, to mark messages as unread")
	addIfHistoryOf(cmd)
	if err := cmd.MarkFlagRequired("reader"); err != nil {
		panic(err)
	}
	return cmd
}

func rewindCursors(
	ctx context.Context, a *kit.App, reader tidemark.ReaderID, timelines []string, marks client.RewindItem,
) error {
	items := make([]client.RewindItem, len(timelines))
	for i, timeline := range timelines {
		items[i] = marks
		items[i].Timeline = tidemark.TimelineID(timeline)
	}
	return a.Call(ctx, func(ctx context.Context, c *client.Client) error {
		cursors, err := c.Rewind(ctx, reader, items...)
		return printPartial(a, cursors, err)
	})
}

func leaveCommand(a *kit.App) *cobra.Command {
	var reader string
	var yes bool
	cmd := &cobra.Command{
		Use:   "leave TIMELINE… --reader R",
		Short: "Remove a reader's cursors",
		Long: `Remove a reader's cursors from timelines. Retention that waits for all readers then no longer
waits for this one. If stored messages would then go, the command shows them and asks. It also asks
if it may not see the policy. It is no error if the reader has no cursor.

The cluster refuses to remove the own cursor of a participant, which is its dialog. To take a user out
of a conversation, use "tidemark participants --remove".`,
		Example: "  tidemark leave conv/42 --reader alice#phone",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			timelines := kit.Names[tidemark.TimelineID](args)
			leaving := Leaving{Timelines: timelines, Has: func(r tidemark.ReaderID) bool { return string(r) == reader }}
			if err := leaving.Confirm(cmd.Context(), a, yes); err != nil {
				return err
			}
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				n, err := c.DeleteCursors(ctx, tidemark.ReaderID(reader), timelines...)
				if err != nil {
					return err
				}
				return a.PrintOne(struct {
					Deleted int `json:"deleted"`
				}{n}, func(t *kit.Table) {
					t.Row("CURSORS REMOVED")
					t.Row(n)
				})
			})
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, yesUsage)
	cmd.Flags().StringVar(&reader, "reader", "", readerUsage)
	if err := cmd.MarkFlagRequired("reader"); err != nil {
		panic(err)
	}
	return cmd
}

func cursorsCommand(a *kit.App) *cobra.Command {
	var consistency ConsistencyFlags
	var timeline, reader string
	var readAtLeast uint64
	var count, byActivity bool
	cmd := &cobra.Command{
		Use:   "cursors TIMELINE | --reader R [TIMELINE…]",
		Short: "List reader cursors",
		Example: `  tidemark cursors conv/42 --read-at-least 10
  tidemark cursors --reader alice --by-activity
  tidemark cursors --reader alice conv/7 conv/42`,
		Args: timelineOrReader,
		RunE: func(cmd *cobra.Command, args []string) error {
			if slices.Equal(args, []string{timeline}) {
				args = nil
			}
			if timeline == "" && (count || readAtLeast > 0) {
				return exit.Usagef("--count and --read-at-least need --timeline")
			}
			if reader == "" && byActivity {
				return exit.Usagef("--by-activity needs --reader")
			}
			if len(args) > 0 && (reader == "" || byActivity) {
				return exit.Usagef("timeline ids need --reader, and exclude --by-activity")
			}
			options := []client.ListOption{consistency.Chosen}
			if readAtLeast > 0 {
				options = append(options, client.ReadAtLeast(tidemark.SeqID(readAtLeast)))
			}
			return a.Call(cmd.Context(), func(ctx context.Context, c *client.Client) error {
				if count {
					n, err := c.CountCursors(ctx, tidemark.TimelineID(timeline), options...)
					return printCount(a, n, err)
				}
				if timelines := kit.Names[tidemark.TimelineID](args); len(timelines) > 0 {
					cursors, err := c.CursorsIn(ctx, tidemark.ReaderID(reader), timelines, consistency.Chosen)
					return printPartial(a, cursors, err)
				}
				list := c.TimelineCursors(ctx, tidemark.TimelineID(timeline), options...)
				switch {
				case reader != "" && byActivity:
					list = c.Conversations(ctx, tidemark.ReaderID(reader), options...)
				case reader != "":
					list = c.ReaderCursors(ctx, tidemark.ReaderID(reader), options...)
				}
				cursors, err := Collect(list)
				if err != nil {
					return err
				}
				return printCursors(a, cursors)
			})
		},
	}
	consistency.Register(cmd)
	flags := cmd.Flags()
	flags.StringVar(&timeline, "timeline", "", "list the cursors in this timeline")
	flags.StringVar(&reader, "reader", "", "list the cursors of this reader: a user, or user#device")
	flags.Uint64Var(&readAtLeast, "read-at-least", 0, "only readers that have read at least up to this `SeqId`")
	flags.BoolVar(&count, "count", false, "print only the number of cursors")
	flags.BoolVar(&byActivity, "by-activity", false,
		"list the timeline with the newest message first, like conversations in an app")
	cmd.MarkFlagsOneRequired("timeline", "reader")
	cmd.MarkFlagsMutuallyExclusive("timeline", "reader")
	return cmd
}

// timelineOrReader takes a single argument as --timeline, unless that or --reader is given.
func timelineOrReader(cmd *cobra.Command, args []string) error {
	if len(args) != 1 || cmd.Flags().Changed("reader") || cmd.Flags().Changed("timeline") {
		return nil
	}
	return cmd.Flags().Set("timeline", args[0])
}

// printPartial prints the cursors that a call has returned, and returns its error for the others.
func printPartial(a *kit.App, cursors []client.Cursor, err error) error {
	if len(cursors) == 0 && err != nil {
		return WithoutOthers(err)
	}
	return errors.Join(printCursors(a, cursors), err)
}

// WithoutOthers is for a call in which no timeline has succeeded: the text of a PartialError says that others are done.
func WithoutOthers(err error) error {
	if partial, ok := errors.AsType[*client.PartialError](err); ok {
		return errors.Join(partial.Unwrap()...)
	}
	return err
}

func printCursors(a *kit.App, cursors []client.Cursor) error {
	documents := make([]cursorDocument, len(cursors))
	for i, cursor := range cursors {
		documents[i] = cursorDocumentOf(cursor)
	}
	return kit.PrintList(a, documents, documents, func(t *kit.Table) {
		// An acknowledgement and the list of a timeline's cursors do not count unread messages.
		known := func(c client.Cursor) bool { return c.UnreadKnown }
		hasUnread := len(cursors) == 0 || slices.ContainsFunc(cursors, known)
		row := func(cells ...any) {
			if !hasUnread {
				cells = slices.Delete(cells, len(cells)-2, len(cells)-1)
			}
			t.Row(cells...)
		}
		row("TIMELINE", "READER", "DELIVERED", "READ", "FLOOR", "LAST", "UNREAD", "UPDATED")
		for _, c := range cursors {
			unread := ""
			if c.UnreadKnown {
				unread = strconv.FormatUint(c.Unread, 10)
			}
			row(c.Timeline, c.Reader, c.Delivered, c.Read, c.Floor, c.Last, unread, c.UpdatedTime)
		}
	})
}

// Collect returns the items of a sequence, or its error.
func Collect[T any](sequence iter.Seq2[T, error]) ([]T, error) {
	var items []T
	for item, err := range sequence {
		if err != nil {
			return nil, err
		}
		items = append(items, item)
	}
	return items, nil
}
