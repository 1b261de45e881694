package transfer

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/exchange"
)

// dialogs collects the lines of a timeline's dialogs, as they are now, and returns the number of their users.
func (e *timelineExport) dialogs(
	ctx context.Context, c *client.Client, lines *spool, head client.Timeline, users []tidemark.Principal,
) (n int, err error) {
	// These come first, since a floor that rises would end the marked_unread of a user who has joined again.
	if err := exportKeptDeletions(ctx, c, lines, &head); err != nil {
		return 0, err
	}
	roots := slices.Sorted(maps.Keys(e.roots))
	for _, user := range users {
		dialog, err := FindDialog(ctx, c, user, head.ID, client.Session())
		if err == nil && dialog != nil {
			threads := markedThreads(ctx, c, user, head.ID, roots)
			if dialog.Threads != nil {
				threads = collapsedThreads(ctx, c, user, dialog)
			}
			err = exportDialog(lines, &head, dialogLine(user, dialog, head.First, head.Last), threads)
			n++
		}
		if err != nil {
			return n, fmt.Errorf("the dialog of %s: %w", user, err)
		}
		e.Written()
	}
	return n, nil
}

// exportKeptDeletions collects a line for each user who has left the timeline, and has deleted some of it.
func exportKeptDeletions(ctx context.Context, c *client.Client, lines *spool, head *client.Timeline) error {
	within := func(seq tidemark.SeqID) exchange.Uint64 { return exchange.Uint64(min(seq, head.Last+1)) }
	for d, err := range c.KeptDeletions(ctx, head.ID, client.Session()) {
		if err != nil {
			return err
		}
		line := exchange.Dialog{
			User: string(d.User), Floor: within(d.Floor), HiddenBefore: within(d.HiddenBefore),
			RemovedBefore: within(d.RemovedBefore),
		}
		if err := lines.add(&exchange.Record{Timeline: string(head.ID), Dialog: &line}); err != nil {
			return err
		}
	}
	return nil
}

// FindDialog returns a user's dialog in a timeline, also a hidden one, or nil if the caller sees none.
func FindDialog(
	ctx context.Context, c *client.Client, user tidemark.Principal, id tidemark.TimelineID, opts ...client.DialogOption,
) (*client.Dialog, error) {
	opts = append(opts, client.DialogPrefix(string(id)), client.HiddenDialogs())
	for dialog, err := range c.Dialogs(ctx, user, opts...) {
		if err != nil {
			return nil, err
		}
		if dialog.Timeline == id {
			return &dialog, nil
		}
	}
	return nil, nil
}

// dialogLine keeps the marks within the exported messages, from first to last. The user may have gone on since.
func dialogLine(user tidemark.Principal, d *client.Dialog, first, last tidemark.SeqID) exchange.Dialog {
	line := exchange.Dialog{
		User: string(user), Outsider: d.Role == 0, Read: exchange.Uint64(min(d.Read, last)),
		Floor: exchange.Uint64(min(d.Floor, last+1)), Pinned: d.Pinned, MarkedUnread: d.MarkedUnread,
		Attributes: d.Attributes.Map(),
	}
	// An imported reply would not bring the dialog back as the live one has.
	if d.Hidden {
		// The other cluster would take any trimmed entry after the mark for a message.
		line.HiddenBefore = exchange.Uint64(min(max(d.HiddenBefore, first), last+1))
	}
	if d.Muted {
		line.Level = cmp.Or(d.Notify, tidemark.NotifyMentions).String()
	}
	if d.Threads != nil && exchange.Uint64(d.Threads.Read) < line.Read {
		line.MainRead = line.Read
		line.Read = exchange.Uint64(d.Threads.Read)
	}
	if d.MutedUntil != 0 {
		line.MutedUntil = new(d.MutedUntil.Go())
	}
	return line
}

// collapsedThreads yields those that a user follows, has left or has marked. A line cannot say that all replies are
// read further than the main line, so each thread then gets that mark.
func collapsedThreads(
	ctx context.Context, c *client.Client, user tidemark.Principal, d *client.Dialog,
) iter.Seq2[client.Thread, error] {
	return func(yield func(client.Thread, error) bool) {
		for t, err := range c.Threads(ctx, user, client.ThreadsIn(d.Timeline), client.AllThreads()) {
			if d.Threads.Read > d.Read {
				t.Read = max(t.Read, d.Threads.Read)
			}
			if !yield(t, err) {
				return
			}
		}
	}
}

// markedThreads yields those of some threads that a user has marked. The cluster can list only collapsed ones.
func markedThreads(
	ctx context.Context, c *client.Client, user tidemark.Principal, id tidemark.TimelineID, roots []tidemark.SeqID,
) iter.Seq2[client.Thread, error] {
	return func(yield func(client.Thread, error) bool) {
		for some := range slices.Chunk(roots, tidemark.MaxCountedTags) {
			query := client.TagQuery{Reader: tidemark.ReaderID(user)}
			for _, root := range some {
				query.Tags = append(query.Tags, tidemark.ThreadTag(root))
			}
			counted, err := c.CountTags(ctx, id, query, client.Session())
			if err != nil {
				yield(client.Thread{}, err)
				return
			}
			for i, count := range counted.Counts {
				thread := tidemark.Thread{Root: some[i], Read: count.Read}
				if count.Count > 0 && thread.Read > thread.Root && !yield(client.Thread{Thread: thread}, nil) {
					return
				}
			}
		}
	}
}

// exportDialog collects a line with the user's threads, and further ones if those are many.
func exportDialog(
	lines *spool, head *client.Timeline, line exchange.Dialog, threads iter.Seq2[client.Thread, error],
) error {
	record := &exchange.Record{Timeline: string(head.ID), Dialog: &line}
	for t, err := range threads {
		if err != nil {
			return err
		}
		if t.Root > head.Last {
			continue
		}
		if t.Read <= t.Root {
			t.Read = 0 // It covers no reply.
		}
		if len(line.Threads) == exchange.MaxDialogThreads {
			if err := lines.add(record); err != nil {
				return err
			}
			line = exchange.Dialog{User: line.User, Outsider: line.Outsider}
		}
		line.Threads = append(line.Threads, exchange.DialogThread{
			Root: exchange.Uint64(t.Root), Read: exchange.Uint64(min(t.Read, head.Last)),
			Following: t.Following, Left: t.Left,
		})
	}
	return lines.add(record)
}
