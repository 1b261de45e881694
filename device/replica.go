package device

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// Config says whose replica it is, and how patient. User and Device are required.
type Config struct {
	User, Device string
	// Conversations begins the id of each timeline whose messages are taken out of the inbox; by default "conv/". The
	// inbox keeps only a reference to those. Its other entries arrive as its own messages.
	Conversations string
	// MaxAttempts and MaxAge end the sending of an operation, by whichever comes first. 0 is no bound.
	MaxAttempts int
	MaxAge      time.Duration
	// Migrations are those of the app's own records, the oldest first. Their keys begin with "x". Only ever add one.
	Migrations []Migration
	// MaxBehind, if not 0, is the most entries that a conversation or the inbox catches up with. Beyond it the device
	// goes on at the end, tells Skipped, and drops what it has stored of the conversation: windows fetch what they
	// show. Consumers miss what is skipped.
	MaxBehind uint64
	// OverwritingEdits sends edits without a condition. Otherwise each gets the ExpectedRevision of the message as the
	// device has it.
	OverwritingEdits bool
	// WithoutPushes keeps the device from following its own inbox, inbox/USER/DEVICE, from the first message on, and
	// "broadcast" from its first connection on. Otherwise their messages arrive, and they are no conversations.
	WithoutPushes bool
}

// Stats count what a replica has done since it was opened.
type Stats struct {
	// Pulls are requests for missing messages. Differences are messages and timelines whose digests did not fit.
	Pulls, Differences int
	// Strangers are frames about timelines that the device does not know.
	Strangers int
}

// Output is the result of a step. The store has all that it tells of.
type Output struct {
	// Frames go to the gateway, in order.
	Frames []*pb.DeviceFrame
	Events []Event
	// Changed are the ids of the timelines whose state or messages may have changed, sorted. One may be forgotten.
	Changed []string
	// Wake is when Tick has something to do, or zero.
	Wake time.Time
}

// Replica is the protocol of one device. It is not safe for concurrent use. After an error of its store all steps
// fail: open it again.
type Replica struct {
	postbox
	// pending are the timelines that may need a request.
	pending map[string]*timeline
	// link is nil while there is no connection.
	link *link
}

// postbox is a ledger with what the user has sent. It knows no connection.
type postbox struct {
	ledger
	// outbox is by Order.
	outbox []*Operation
	// mutesDue is when a mute may change without a change of its timeline, in milliseconds since 1970.
	mutesDue int64
	// hearsOfMutes says that the device is connected, and has synced its dialogs.
	hearsOfMutes bool
	// expiryDue is when an entry or an operation may expire, by the cluster's clock.
	expiryDue int64
}

// ledger is what a device has stored, and what the present step changes of that. It knows neither the outbox nor a
// connection.
type ledger struct {
	config  Config
	store   Store
	account account
	stats   Stats
	failed  error

	timelines map[string]*timeline
	parked    int

	// These belong to one step. written has the messages that the store gets, by timeline and SeqId.
	now     time.Time
	out     Output
	batch   Batch
	touched map[string]touch
	written map[string]map[uint64]*pb.Message
}

// touch is a timeline that a step may change, and how it was before.
type touch struct {
	*timeline
	before Timeline
	isNew  bool
}

// OpenReplica reads a store. Its error may wrap ErrCorrupt, ErrNewer or ErrOtherAccount.
func OpenReplica(store Store, c Config) (r *Replica, err error) {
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
	c.Conversations = cmp.Or(c.Conversations, "conv/")
	r = &Replica{pending: map[string]*timeline{}}
	r.ledger = ledger{config: c, store: store, timelines: map[string]*timeline{}}
	if r.account, err = openAccount(store, r.reader(), c.Migrations); err != nil {
		return nil, err
	}
	err = store.Scan(timelinePrefix, timelinePrefix+lastKey, func(key string, value []byte) error {
		t := &timeline{}
		r.timelines[key[len(timelinePrefix):]] = t
		return decode(value, &t.Timeline)
	})
	if err == nil {
		err = r.readPreviews()
	}
	if err != nil {
		return nil, err
	}
	return r, store.Scan(outboxPrefix, outboxPrefix+lastKey, func(_ string, value []byte) error {
		op := &Operation{}
		err := decode(value, op)
		if r.outbox = append(r.outbox, op); op.State == Sending {
			op.State, op.Maybe = Unknown, true
		}
		return err
	})
}

// reader is the name under which the device sends, and acknowledges what it has stored. Read marks are the user's.
func (r *ledger) reader() string { return r.config.User + "#" + r.config.Device }

// Inbox returns the id of the user's inbox.
func (r *Replica) Inbox() string { return r.inbox() }

func (r *ledger) inbox() string { return "inbox/" + r.config.User }

// broadcast is the timeline of the pushes to everybody.
const broadcast = "broadcast"

func (r *ledger) deviceInbox() string { return r.inbox() + "/" + r.config.Device }

// isFeed reports whether the device follows a timeline by itself. Such a one has no count and is in no list.
func (r *ledger) isFeed(id string) bool {
	return id == r.inbox() || !r.config.WithoutPushes && (id == broadcast || id == r.deviceInbox())
}

func (r *ledger) isConversation(id string) bool {
	return strings.HasPrefix(id, r.config.Conversations)
}

// Stats returns the counts.
func (r *Replica) Stats() Stats { return r.stats }

// Timeline returns the state of a timeline, if the device knows it.
func (r *Replica) Timeline(id string) (Timeline, bool) {
	if t := r.timelines[id]; t != nil {
		return t.Timeline, true
	}
	return Timeline{}, false
}

// Timelines returns all: the pinned ones and then the others, each with the newest message first.
func (r *Replica) Timelines() []Timeline {
	all := make([]Timeline, 0, len(r.timelines))
	for _, t := range r.timelines {
		all = append(all, t.Timeline)
	}
	slices.SortFunc(all, func(a, b Timeline) int {
		switch {
		case a.Pinned && !b.Pinned:
			return -1
		case b.Pinned && !a.Pinned:
			return 1
		}
		return cmp.Or(cmp.Compare(b.ActivityMillis, a.ActivityMillis), cmp.Compare(a.ID, b.ID))
	})
	return all
}

// Messages returns the stored entries of an interval in order, revision entries too.
func (r *Replica) Messages(id string, within Interval) ([]*pb.Message, error) {
	if t := r.timelines[id]; t != nil {
		messages := r.read(t, within)
		return messages, r.failed
	}
	return nil, r.failed
}

// step runs one input, and all that follows from it, as one transaction.
func (r *Replica) step(now time.Time, input func()) (Output, error) {
	if r.failed != nil {
		return Output{}, r.failed
	}
	r.now, r.out, r.batch = now, Output{}, Batch{Puts: map[string][]byte{}}
	r.touched, r.written = map[string]touch{}, map[string]map[uint64]*pb.Message{}
	input()
	r.reviewLifetimes()
	r.reviewMutes()
	r.out.Changed = slices.Sorted(maps.Keys(r.touched))
	for _, id := range r.out.Changed {
		if r.timelines[id] != nil { // unless it was forgotten
			r.settle(r.touched[id])
		}
	}
	r.expire()
	if r.mutesDue <= maxMillis {
		r.wakeAt(time.UnixMilli(max(r.mutesDue, now.UnixMilli())))
	}
	if r.link != nil {
		r.request()
	}
	for id, messages := range r.written {
		for seq, m := range messages {
			r.batch.Puts[messageKey(id, seq)], _ = proto.Marshal(m) // it was decoded, so it is valid
		}
	}
	if r.written = nil; r.failed == nil && len(r.batch.Puts)+len(r.batch.Deletes) > 0 {
		r.failed = r.store.Commit(&r.batch)
	}
	if r.failed != nil {
		return r.plantedAckBeforeStore(), r.failed
	}
	return r.out, nil
}

// settle draws the conclusions from what a step has done to a timeline, and stores it.
func (r *Replica) settle(t touch) {
	if !t.Left && r.isFarBehind(t.timeline, t.Announced) {
		r.skip(t.timeline)
	}
	r.dropUnreached(t.timeline)
	if t.Newest.GetSeqId() < t.Floor {
		t.Newest = nil
	}
	r.storePreview(t)
	if t.Floor != t.before.Floor {
		t.outdateMarks()
	}
	r.recount(t.timeline)
	if t.Left {
		r.settleLeft(t.timeline)
	}
	t.Stale = t.Stale && !r.isFeed(t.ID)
	if t.isNew && slices.Contains(r.account.Forgotten, t.ID) { // only the whole list has its settings
		r.setForgotten(t.ID, false)
		r.relist()
	}
	r.settleDialog(t.timeline)
	if t.Unread != t.before.Unread {
		r.emit(Event{Kind: Unread, Timeline: t.ID, From: t.before.Unread, To: t.Unread})
	}
	if t.Announced <= t.Complete {
		t.holeSince = time.Time{}
	} else if t.holeSince.IsZero() {
		t.holeSince, t.lastPush = r.now, r.now
	}
	if after := encode(t.Timeline); t.isNew || string(after) != string(encode(t.before)) {
		r.batch.Puts[timelinePrefix+t.ID] = after
	}
	r.pending[t.ID] = t.timeline
}

// change returns a timeline that the step may change, or nil if the device does not know it.
func (r *ledger) change(id string) *timeline {
	t := r.timelines[id]
	if _, touched := r.touched[id]; t != nil && !touched {
		r.touched[id] = touch{timeline: t, before: t.Timeline}
	}
	return t
}

// create adds a timeline whose stream of messages begins after a SeqId.
func (r *ledger) create(id string, after uint64) *timeline {
	t := &timeline{Timeline: Timeline{ID: id, Floor: 1}, unseen: true}
	t.Complete, t.Announced, t.Delivered, t.Counted, t.Consumed = after, after, after, after, after
	if t.Stale = id != r.inbox(); after == 0 {
		t.Digest = initialDigest(id)
	}
	r.timelines[id], r.touched[id] = t, touch{t, t.Timeline, true}
	return t
}

func (r *ledger) storeAccount() { r.batch.Puts[accountKey] = encode(r.account) }

func (r *ledger) deleteKey(key string) {
	delete(r.batch.Puts, key)
	r.batch.Deletes = append(r.batch.Deletes, [2]string{key, key})
}

func (r *ledger) emit(e Event) { r.out.Events = append(r.out.Events, e) }

// wakeAt has Tick called at a time, or earlier.
func (r *ledger) wakeAt(at time.Time) {
	if r.out.Wake.IsZero() || at.Before(r.out.Wake) {
		r.out.Wake = at
	}
}

// read returns the stored entries of an interval, with those of this step.
func (r *ledger) read(t *timeline, within Interval) (messages []*pb.Message) {
	stored := maps.Clone(r.written[t.ID])
	if stored == nil {
		stored = map[uint64]*pb.Message{}
	}
	err := r.store.Scan(messageKey(t.ID, within.First), messageKey(t.ID, within.Last), func(_ string, v []byte) error {
		m := &pb.Message{}
		if err := proto.Unmarshal(v, m); err != nil {
			return fmt.Errorf("%w: %w", ErrCorrupt, err)
		}
		if stored[m.GetSeqId()] == nil {
			stored[m.GetSeqId()] = m
		}
		return nil
	})
	for _, i := range t.Intervals {
		for seq := max(i.First, within.First); err == nil && seq <= min(i.Last, within.Last); seq++ {
			if messages = append(messages, stored[seq]); stored[seq] == nil {
				err = fmt.Errorf("%w: message %d of %s is missing", ErrCorrupt, seq, t.ID)
			}
		}
	}
	if err != nil {
		r.failed = err
		return nil
	}
	return messages
}

// get returns a stored entry, or nil.
func (r *ledger) get(t *timeline, seq uint64) *pb.Message {
	if m := r.written[t.ID][seq]; m != nil || !t.Intervals.Has(seq) {
		return m
	}
	if found := r.read(t, Interval{seq, seq}); len(found) > 0 {
		return found[0]
	}
	return nil
}

// put stores an entry. Of a revision entry, and of an inbox entry for a conversation, it keeps no content: a redaction
// would not reach that copy.
func (r *ledger) put(t *timeline, m *pb.Message) {
	if r.noteWithheld(t, m) {
		return
	}
	if m.GetSource() == nil && m.GetRevises() != nil || r.refersToConversation(m) {
		m = withContent(m, nil)
	} else if m.GetSource() != nil {
		r.noteCopy(m)
	}
	if r.written[t.ID] == nil {
		r.written[t.ID] = map[uint64]*pb.Message{}
	}
	r.written[t.ID][m.GetSeqId()] = m
	r.offerPreview(t, m)
	t.Intervals = t.Intervals.With(Interval{m.GetSeqId(), m.GetSeqId()})
}

func (r *ledger) refersToConversation(m *pb.Message) bool {
	return m.GetSource() != nil && r.isConversation(m.GetSource().GetTimeline())
}

// everything is all SeqIds.
var everything = Interval{1, math.MaxUint64 - 1}

// drop removes stored entries.
func (r *ledger) drop(t *timeline, gone Interval) {
	if rest := t.Intervals.Without(gone); !slices.Equal(rest, t.Intervals) {
		t.Intervals = rest
		r.dropSummaries(t, gone)
		r.batch.Deletes = append(r.batch.Deletes, [2]string{messageKey(t.ID, gone.First), messageKey(t.ID, gone.Last)})
		maps.DeleteFunc(r.written[t.ID], func(seq uint64, _ *pb.Message) bool { return !rest.Has(seq) })
	}
}
