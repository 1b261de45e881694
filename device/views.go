package device

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"time"

	"tidemark"
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
	"tidemark/device/internal/views"
	pb "tidemark/rpc/tidemarkv1"
)

// Status observes the connection. Each observation yields at once, and after each change, until ctx ends or the
// device fails. A slow loop gets only the newest state.
func (d *Device) Status(ctx context.Context) iter.Seq[Status] {
	return observe(ctx, d, topic{status: true}, func() Status {
		s := d.status
		if s.ClockError == 0 {
			s.ClockOffset = d.replica.clockOffset()
		}
		if d.halted != nil && s.Phase != Failed {
			s.Phase, s.Suspended, s.ReadOnly = Offline, d.isSuspended(), d.isReadOnly()
		}
		if s.ReadOnly {
			s.Err = d.halted
		}
		return s
	})
}

// Outbox observes the operations that no timeline has yet.
func (d *Device) Outbox(ctx context.Context) iter.Seq[[]Operation] {
	return observe(ctx, d, topic{outbox: true}, func() []Operation { return d.replica.outbox.ForApp() })
}

// Timelines observes the list of conversations: the user's dialogs, those that it has left, and other timelines with
// messages or operations. It lacks the inbox, the pushes and the settings, and has a hidden one only while that has a
// later message or a failed operation. The pinned ones come before the others, each with the newest message first.
func (d *Device) Timelines(ctx context.Context) iter.Seq[[]Timeline] {
	return observe(ctx, d, topic{timelines: true, outbox: true}, func() []Timeline { return d.replica.rows() })
}

// rows returns the list that Device.Timelines describes.
func (r *Replica) rows() []Timeline {
	pending := map[string][]*Operation{}
	for _, op := range r.outbox.Operations() {
		if !outbox.IsCleared(&r.ledger.Timelines[op.Timeline].Timeline, op) {
			pending[op.Timeline] = append(pending[op.Timeline], op)
		}
	}
	all := slices.DeleteFunc(r.Timelines(), func(t Timeline) bool {
		belongs := t.Listed || t.Role != "" || t.Left || t.Announced > 0 || pending[t.ID] != nil
		hidden := t.Hidden && (!slices.ContainsFunc(pending[t.ID], outbox.NeedsRow) || plantedRowMissing())
		return !belongs || hidden || r.ledger.IsFeed(t.ID) || t.ID == r.ledger.Settings()
	})
	for i, t := range all {
		t.PendingNewest = r.outbox.PendingNewest(&t, pending[t.ID])
		for _, op := range pending[t.ID] {
			if record.HasFailed(op) {
				t.Failed++
			}
		}
		all[i] = record.TimelineForApp(t)
	}
	return all
}

// Totals observes the sums over the user's dialogs, with what the cluster has yet to learn. It costs no request.
func (d *Device) Totals(ctx context.Context) iter.Seq[tidemark.UnreadTotals] {
	return observe(ctx, d, topic{timelines: true}, func() tidemark.UnreadTotals {
		return TotalsOf(d.replica.Timelines())
	})
}

// isUnread leaves out the reminder of a hidden conversation: no list would show the user why it counts.
func isUnread(t *Timeline) bool { return t.Unread > 0 || t.MarkedUnread && !t.Hidden }

// TotalsOf sums timelines as the cluster does: only those count in which the user has a dialog.
func TotalsOf(timelines []Timeline) (totals tidemark.UnreadTotals) {
	for _, t := range timelines {
		if !t.Listed || !tidemark.TimelineID(t.ID).HasDialogs() || !isUnread(&t) {
			continue
		}
		totals.Unread += t.Unread
		totals.UnreadDialogs++
		totals.Mentions += t.UnreadMentions
		if t.Muted {
			totals.MutedMentions += t.UnreadMentions
		} else {
			totals.Badge += t.Unread
			totals.BadgeDialogs++
		}
	}
	return totals
}

// Window observes up to count messages of a timeline that end at the SeqId last, or at the newest one if that is 0.
// Silent messages among and after them come too, and do not count. It fetches what the device lacks.
func (d *Device) Window(ctx context.Context, timeline string, last uint64, count int) iter.Seq[Window] {
	return d.view(ctx, timeline, View{Last: last, Count: count})
}

// View is Window for a thread, another tag, the main line, or the messages around one. Its error wraps
// tidemark.ErrInvalid.
func (d *Device) View(ctx context.Context, timeline string, v View) (iter.Seq[Window], error) {
	if err := views.Validate(v); err != nil {
		return nil, err
	}
	return d.view(ctx, timeline, v), nil
}

func (d *Device) view(ctx context.Context, timeline string, v View) iter.Seq[Window] {
	return observeUntil(ctx, d, topic{timeline: timeline, blocks: true}, func() (Window, time.Time) {
		w, fetch := d.replica.window(timeline, v)
		if fetch != nil && d.replica.ledger.Failed == nil {
			_ = d.run(fetch) // the status has the error
		}
		var end time.Time
		w.Streamed, end = d.live.streams.over(&w, time.Now())
		if room := d.live.rooms[timeline]; room != nil {
			w.ReadBy = readBy(room.counts, &w)
		}
		return w, end
	})
}

// Interleave returns messages in the order in which their senders wrote them. Senders keep the places that the
// cluster has given them, and each fills its own by client time. A message that was sent again after a later one
// therefore stands before it. Messages without a client time stay where they are.
func Interleave(messages []*pb.Message) []*pb.Message {
	bySender, ordered := map[string][]*pb.Message{}, slices.Clone(messages)
	for _, m := range messages {
		if m.GetClientTime() != nil {
			bySender[m.GetSender()] = append(bySender[m.GetSender()], m)
		}
	}
	for _, own := range bySender {
		slices.SortStableFunc(own, func(a, b *pb.Message) int {
			return cmp.Compare(record.TimeOf(a.GetClientTime()), record.TimeOf(b.GetClientTime()))
		})
	}
	for i, m := range messages {
		if own := bySender[m.GetSender()]; m.GetClientTime() != nil {
			ordered[i], bySender[m.GetSender()] = own[0], own[1:]
		}
	}
	return ordered
}

// Folder is a node of a tree of unread counts.
type Folder struct {
	// Timelines are its own conversations. Match makes it a virtual node, which has all that match; may be nil.
	Timelines []string
	Match     func(Timeline) bool
	Children  []*Folder
	// Muted has all in it give a red dot, but no number, as a muted conversation does.
	Muted bool
}

// Badge is what a folder shows.
type Badge struct {
	Unread uint64
	// Dot says that anything in it is unread or marked as unread, muted or not.
	Dot bool
}

// Badge sums the folder and all below it. A conversation counts once, in however many of them it is.
func (f *Folder) Badge(timelines []Timeline) (b Badge) {
	for _, t := range timelines {
		if isUnread(&t) {
			has, loud := f.has(t)
			if b.Dot = b.Dot || has; loud && !t.Muted {
				b.Unread += t.Unread
			}
		}
	}
	return b
}

func (f *Folder) has(t Timeline) (has, loud bool) {
	has = slices.Contains(f.Timelines, t.ID) || f.Match != nil && f.Match(t)
	loud = has
	for _, child := range f.Children {
		childHas, childLoud := child.has(t)
		has, loud = has || childHas, loud || childLoud
	}
	return has, loud && !f.Muted
}
