package device

import (
	"cmp"
	"slices"
	"time"

	"tidemark"
	"tidemark/device/internal/blocks"
	"tidemark/device/internal/copies"
	"tidemark/device/internal/dialogs"
	"tidemark/device/internal/expiry"
	"tidemark/device/internal/fetch"
	"tidemark/device/internal/index"
	"tidemark/device/internal/ledger"
	"tidemark/device/internal/link"
	"tidemark/device/internal/marks"
	"tidemark/device/internal/outbox"
	"tidemark/device/internal/record"
	"tidemark/device/internal/repair"
	"tidemark/device/internal/settings"
	"tidemark/device/internal/space"
	"tidemark/device/internal/stream"
	"tidemark/device/internal/threads"
	"tidemark/device/internal/views"
	pb "tidemark/rpc/tidemarkv1"
)

// Replica is the protocol of one device. It is not safe for concurrent use. After an error of its store all steps
// fail: open it again.
//
// Internal: apps use a Device. A Replica stays exported for the programs that drive it themselves.
type Replica struct {
	// Each part calls only parts before it. DESIGN.md describes them.
	ledger   *ledger.Ledger
	index    *index.Index
	link     *link.Link
	blocks   *blocks.Blocks
	outbox   *outbox.Outbox
	copies   *copies.Copies
	expiry   *expiry.Expiry
	stream   *stream.Stream
	fetch    *fetch.Fetcher
	repair   *repair.Repairer
	marks    *marks.Marks
	threads  *threads.Threads
	dialogs  *dialogs.Dialogs
	settings *settings.Settings
	views    *views.Views
	space    *space.Space
}

// OpenReplica reads a store. Its error may wrap ErrCorrupt, ErrNewer or ErrOtherAccount.
func OpenReplica(store Store, c Config) (*Replica, error) {
	if err := tidemark.Principal(c.User).Validate("user"); err != nil {
		return nil, err
	}
	if c.Device == "" || len(c.Device) > tidemark.MaxDeviceBytes {
		return nil, tidemark.Invalid("device", "must be 1 to %d bytes", tidemark.MaxDeviceBytes)
	}
	if err := tidemark.ReaderID(c.User + "#" + c.Device).Validate("user#device"); err != nil {
		return nil, err
	}
	if !c.WithoutPushes {
		if err := tidemark.TimelineID("inbox/" + c.User + "/" + c.Device).Validate("inbox/user/device"); err != nil {
			return nil, err
		}
	}
	if c.MaxStoreBytes < 0 {
		return nil, tidemark.Invalid("max_store_bytes", "must not be negative")
	}
	c.Conversations = cmp.Or(c.Conversations, "conv/")
	stored, err := ledger.Open(store, c)
	if err != nil {
		return nil, err
	}
	r := &Replica{ledger: stored}
	r.index = index.New(r.ledger)
	r.link = link.New(r.ledger)
	r.blocks = blocks.New(r.ledger, r.link)
	r.outbox = outbox.New(r.ledger, r.link)
	r.expiry = expiry.New(r.ledger, r.index, r.outbox)
	r.stream = stream.New(r.ledger, r.index, r.link, r.outbox, r.expiry)
	r.fetch = fetch.New(r.ledger, r.link, r.stream)
	r.repair = repair.New(r.ledger, r.link, r.outbox, r.stream)
	r.marks = marks.New(r.ledger, r.index, r.link, r.stream)
	r.threads = threads.New(r.ledger, r.index, r.link, r.outbox)
	r.dialogs = dialogs.New(r.ledger, r.link, r.blocks, r.outbox, r.stream, r.marks)
	r.settings = settings.New(r.ledger, r.link, r.outbox, r.dialogs)
	r.views = views.New(r.ledger, r.index, r.link, r.blocks, r.outbox, r.stream)
	r.space = space.New(r.ledger, r.link)
	err = cmp.Or(r.outbox.Load(), r.blocks.Load())
	r.copies = copies.New(r.ledger, r.link, r.blocks, r.outbox)
	return r, err
}

// Inbox returns the id of the user's inbox.
func (r *Replica) Inbox() string { return r.ledger.Inbox() }

// Stats returns the counts.
func (r *Replica) Stats() Stats { return r.ledger.Stats }

// Timeline returns the state of a timeline, if the device knows it.
func (r *Replica) Timeline(id string) (Timeline, bool) {
	if t := r.ledger.Timelines[id]; t != nil {
		return t.Timeline, true
	}
	return Timeline{}, false
}

// Timelines returns all: the pinned ones and then the others, each with the newest message first.
func (r *Replica) Timelines() []Timeline {
	all := make([]Timeline, 0, len(r.ledger.Timelines))
	for _, t := range r.ledger.Timelines {
		all = append(all, t.Timeline)
	}
	slices.SortFunc(all, func(a, b Timeline) int {
		switch {
		case a.Pinned && !b.Pinned:
			return -1
		case b.Pinned && !a.Pinned:
			return 1
		}
		if a.ActivityMillis != b.ActivityMillis {
			return cmp.Compare(b.ActivityMillis, a.ActivityMillis)
		}
		// The cluster's list goes by nanoseconds.
		nanos := cmp.Compare(b.Newest.GetServerTime().GetNanos(), a.Newest.GetServerTime().GetNanos())
		return cmp.Or(nanos, cmp.Compare(a.ID, b.ID))
	})
	return all
}

// Messages returns the stored entries of an interval in order, revision entries too.
func (r *Replica) Messages(id string, within Interval) ([]*pb.Message, error) {
	if t := r.ledger.Timelines[id]; t != nil {
		messages := r.ledger.Read(t, within)
		return messages, r.ledger.Failed
	}
	return nil, r.ledger.Failed
}

// step runs one input, and all that follows from it, as one transaction.
func (r *Replica) step(now time.Time, input func()) (Output, error) {
	return r.stepThen(now, input, r.request)
}

// stepThen is step with the function that sends the requests.
func (r *Replica) stepThen(now time.Time, input, request func()) (Output, error) {
	if r.ledger.Failed != nil {
		return Output{}, r.ledger.Failed
	}
	r.ledger.Begin(now)
	if pushes := r.copies.Adopt(); pushes != "" {
		r.forget(pushes)
	}
	input()
	r.stream.Release()
	r.dialogs.Review()
	r.ledger.ReviewConversations()
	r.expiry.Review()
	r.space.Review()
	r.passMutes()
	r.settings.Review()
	r.ledger.Out.Changed = r.ledger.Touched()
	for _, id := range r.ledger.Out.Changed {
		if r.ledger.Timelines[id] != nil { // unless it was forgotten
			r.settle(r.ledger.TouchOf(id))
		}
	}
	r.outbox.Expire()
	r.passMutes()
	r.settings.Wake()
	if r.link.Up {
		request()
		r.link.Fence()
	}
	r.ledger.Commit()
	if r.ledger.Failed != nil {
		return r.plantedAckBeforeStore(), r.ledger.Failed
	}
	return r.ledger.Out, nil
}

// settle draws the conclusions from what a step has done to a timeline, and stores it.
func (r *Replica) settle(t ledger.Touch) {
	r.stream.SkipBlindly(t.Timeline)
	r.stream.DropUnreached(t.Timeline)
	if len(t.ClearedIDs) > 0 && !t.Frozen() {
		r.marks.ClearArrived(t.Timeline, r.outbox.Waiting(t.ID))
	}
	if t.Newest.GetSeqId() < t.Floor {
		t.Newest = nil
	}
	r.ledger.StorePreview(t)
	if t.Floor != t.Before.Floor {
		t.OutdateMarks()
	}
	r.ledger.Recount(t.Timeline)
	r.threads.Settle(t.Timeline)
	t.NewestBlocked = r.blocks.Has(t.Newest.GetSender())
	r.outbox.ForgetSent(t.Timeline)
	r.outbox.FinishEdits(t.Timeline)
	if t.Left {
		r.stream.SettleLeft(t.Timeline)
	}
	t.Stale = t.Stale && !r.ledger.IsFeed(t.ID)
	if t.IsNew && slices.Contains(r.ledger.Account.Forgotten, t.ID) { // only the whole list has its settings
		r.dialogs.SetForgotten(t.ID, false)
		r.link.Relist()
	}
	r.settings.Settle(t.Timeline)
	if t.Unread != t.Before.Unread {
		r.ledger.Emit(Event{Kind: Unread, Timeline: t.ID, From: t.Before.Unread, To: t.Unread})
	}
	r.stream.SettleHole(t.Timeline)
	r.ledger.Save(t)
}

// passMutes tells the settings of the mutes that have changed in the outbox.
func (r *Replica) passMutes() {
	if r.outbox.TakeMuteChange() {
		r.settings.Outdate()
	}
}

// Outbox returns the operations in their order.
func (r *Replica) Outbox() []Operation {
	return r.outbox.Copies()
}

// stepIn runs a step that needs a timeline. Without it, the app gets an event and no error: a screen may always be a
// little ahead of the list or behind it, and apps do not wait for such calls.
func (r *Replica) stepIn(now time.Time, id string, input func()) (Output, error) {
	return r.step(now, func() {
		if r.ledger.Timelines[id] == nil {
			r.ledger.Refuse(id, record.UnknownTimeline)
		} else {
			input()
		}
	})
}

// mark runs a step that moves a mark up to a SeqId. An empty window has the SeqId 0, which asks for nothing.
func (r *Replica) mark(now time.Time, id string, seq uint64, input func()) (Output, error) {
	if seq == 0 {
		return r.step(now, input)
	}
	return r.stepIn(now, id, input)
}

// window returns what is stored of a view. fetch is nil, or the step that asks for what it lacks.
func (r *Replica) window(id string, v View) (w Window, fetch func(*Replica, time.Time) (Output, error)) {
	w, wish := r.views.Window(id, v)
	r.space.KeepWindow(v, w)
	if wish == nil {
		return w, nil
	}
	return w, func(r *Replica, now time.Time) (Output, error) { return r.step(now, wish) }
}
