package datacmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"tidemark"
	"tidemark/client"
	"tidemark/cmd/tidemark/internal/cli/kit"
	"tidemark/cmd/tidemark/internal/exit"
)

// tailFlags select the messages to follow, and when to stop.
type tailFlags struct {
	after      string
	reader     string
	from       uint64
	newest     bool
	notifyOnly bool
	untilQuiet bool
	limit      int
}

func tailCommand(a *kit.App) *cobra.Command {
	var f tailFlags
	cmd := &cobra.Command{
		Use:        "tail TIMELINE…",
		SuggestFor: []string{"follow", "watch", "subscribe"},
		Short:      "Follow timelines and print new messages",
		Long: `Print the messages after a SeqId, each once and in order, and then new ones as they arrive, until
Ctrl-C. If the node that serves the command fails, another one takes over. With --until-caught-up
the command ends when it has printed every message that was acknowledged before it began. That needs
a leader, and it fails if nothing arrives for --timeout. Each message is one line of JSON with -o json
too.`,
		Example: `  tidemark tail conv/42
  tidemark tail conv/42 --after 100 --until-caught-up
  tidemark tail inbox/alice inbox/bob --newest -o jsonl`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.limit < 0 {
				return exit.Usagef("--limit must not be negative; it is %d", f.limit)
			}
			after, err := parseKnown(f.after)
			if err != nil {
				return exit.Usagef("--after must be a SeqId, or SEQID@DIGEST: %w", err)
			}
			if f.from > 0 {
				after.SeqID = tidemark.SeqID(f.from - 1)
			}
			if after.Digest != (tidemark.Digest{}) && len(args) > 1 {
				return exit.Usagef("--after with a digest goes with one timeline; there are %d", len(args))
			}
			if f.untilQuiet {
				return a.Watch(cmd.Context(), func(ctx context.Context, progress func()) error {
					return runTail(ctx, a, &f, after, args, progress)
				})
			}
			return runTail(cmd.Context(), a, &f, after, args, func() {})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.after, "after", "0", "start after this `SeqId`; 17@79fb… also checks that message's digest")
	flags.Uint64Var(&f.from, "from", 0, "start with this `SeqId`")
	flags.BoolVar(&f.newest, "newest", false, "start after the last message")
	flags.BoolVar(&f.notifyOnly, "notify-only", false, "print only the last SeqId of each timeline, not its messages")
	flags.BoolVar(&f.untilQuiet, "until-caught-up", false, "stop after the last existing message")
	flags.IntVar(&f.limit, "limit", 0, "stop after this many messages; 0 for no limit")
	flags.StringVar(&f.reader, "reader", "", kit.ReaderUsage)
	cmd.MarkFlagsMutuallyExclusive("after", "from", "newest")
	return cmd
}

// runTail prints events until ctx ends or a flag ends it. It calls progress for each event.
func runTail(
	ctx context.Context, a *kit.App, f *tailFlags, after client.Digest, timelines []string, progress func(),
) error {
	c, err := a.Client(client.WithWithheld())
	if err != nil {
		return err
	}
	defer c.Close()
	var ends map[tidemark.TimelineID]tidemark.SeqID
	if f.untilQuiet && !f.newest {
		if ends, err = lastSeqIDs(ctx, a, c, timelines, progress); err != nil {
			return err
		}
	}
	t, err := c.Tail()
	if err != nil {
		return err
	}
	defer t.Close()
	options := []client.FollowOption{client.AfterDigest(after), client.FollowAs(tidemark.ReaderID(f.reader))}
	if f.newest {
		options = append(options, client.FromNow())
	}
	if f.notifyOnly {
		options = append(options, client.NotifyOnly())
	}
	behind := make(map[*client.Subscription]*backlog, len(timelines))
	for _, timeline := range timelines {
		s, err := t.Follow(tidemark.TimelineID(timeline), options...)
		if err != nil {
			return err
		}
		behind[s] = &backlog{end: ends[s.Timeline]}
	}
	p := tailPrinter{app: a, left: f.limit}
	for {
		event, err := t.Next(ctx)
		if err != nil {
			return err
		}
		progress()
		if done, err := p.print(&event); done || err != nil {
			return err
		}
		if b := behind[event.Subscription]; b != nil && b.endsWith(&event) {
			delete(behind, event.Subscription)
		}
		if f.untilQuiet && len(behind) == 0 {
			return nil
		}
	}
}

// lastSeqIDs asks the cluster where the timelines end. A tail knows only where they end on its node, which may be cut
// off. A timeline is missing from the result if the caller may tail it but not read it.
func lastSeqIDs(
	ctx context.Context, a *kit.App, c *client.Client, timelines []string, progress func(),
) (map[tidemark.TimelineID]tidemark.SeqID, error) {
	ends := make(map[tidemark.TimelineID]tidemark.SeqID, len(timelines))
	for _, name := range timelines {
		switch head, err := c.Timeline(ctx, tidemark.TimelineID(name), client.Linearizable()); {
		case err == nil:
			ends[head.ID] = head.Last
		case errors.Is(err, tidemark.ErrTimelineNotFound):
			a.Warnf("the timeline %q does not exist", name)
		case !errors.Is(err, tidemark.ErrPermissionDenied):
			return nil, err
		}
		progress()
	}
	return ends, nil
}

// backlog is what a subscription must deliver: all that its node has, and at least the messages up to end.
type backlog struct {
	end, reached tidemark.SeqID
	caughtUp     bool
}

// endsWith reports whether the event completes the backlog.
func (b *backlog) endsWith(event *client.TailEvent) bool {
	b.caughtUp = b.caughtUp || event.CaughtUp
	b.reached = max(b.reached, event.Last, event.Notified, max(event.Trimmed, 1)-1)
	if n := len(event.Messages); n > 0 {
		b.reached = max(b.reached, event.Messages[n-1].SeqID)
	}
	return b.caughtUp && b.reached >= b.end
}

// tailPrinter prints each event at once, so columns are only as wide as the contents of that event.
type tailPrinter struct {
	app    *kit.App
	headed bool
	// left is the number of messages still to print; 0 for all.
	left int
}

// print returns done after the last message that was asked for.
func (p *tailPrinter) print(event *client.TailEvent) (done bool, err error) {
	timeline := event.Subscription.Timeline
	switch {
	case event.Err != nil:
		return true, fmt.Errorf("%s: %w", timeline, event.Err)
	case event.Trimmed > 0:
		fmt.Fprintf(p.app.Err, "tidemark: %s: messages before %d are gone\n", timeline, event.Trimmed)
	case event.Notified > 0 && p.app.Global.Output == kit.OutputTable:
		fmt.Fprintf(p.app.Out, "%s  up to %d\n", kit.Printable(string(timeline)), event.Notified)
	case event.Notified > 0:
		return false, p.app.PrintJSONLine(noticeDocument{Timeline: string(timeline), LastSeqID: uint64(event.Notified)})
	}
	for i := range event.Messages {
		if err := p.message(&event.Messages[i]); err != nil {
			return true, err
		}
		if p.left--; p.left == 0 {
			return true, nil
		}
	}
	return false, nil
}

// noticeDocument is the JSON output of --notify-only.
type noticeDocument struct {
	Timeline  string `json:"timeline"`
	LastSeqID uint64 `json:"last_seq_id,string"`
}

func (p *tailPrinter) message(m *client.Message) error {
	if p.app.Global.Output != kit.OutputTable {
		record, err := RecordOf(m)
		if err != nil {
			return err
		}
		return p.app.PrintJSONLine(record)
	}
	t := kit.NewTable(p.app.Out)
	if !p.headed {
		p.headed = true
		t.Row("TIMELINE", "SEQ", "SERVER TIME", "SENDER", "PAYLOAD")
	}
	t.Row(m.Timeline, m.SeqID, m.ServerTime, m.Sender, ContentText(m))
	return t.Flush()
}
