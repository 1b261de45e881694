// Package ledger keeps what a device has stored: the account, the timelines and their entries. It makes each step one
// transaction, and collects the output.
package ledger

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Ledger is what a device has stored, and what the present step changes of that.
type Ledger struct {
	Config  record.Config
	Store   record.Store
	Account record.Account
	Stats   record.Stats
	// Failed is the first error of the store.
	Failed error

	// Timelines may be read by any part. Call Change before changing one. Pending are those that may need a request.
	Timelines, Pending map[string]*Timeline
	// ChangedSinceList has the ids of those that may have changed since the list was last asked for.
	ChangedSinceList map[string]bool
	// Resting has the priorities that the store gets for the timelines that an app shows for a while.
	Resting map[string]record.Priority
	// Blocked has the users whose mentions do not count, in byte order. The part blocks sets it.
	Blocked []string
	sources sources
	// unreviewed has the conversations that the store was opened with, and that lack Timeline.Conversation.
	unreviewed []string

	// These belong to one step. written has the messages that the store gets, by timeline and SeqId.
	Now     time.Time
	Out     record.Output
	Batch   record.Batch
	touched map[string]Touch
	written map[string]map[uint64]*pb.Message
}

// Open reads a store.
func Open(store record.Store, c record.Config) (*Ledger, error) {
	l := &Ledger{Config: c, Store: store, Timelines: map[string]*Timeline{}, Pending: map[string]*Timeline{}}
	l.ChangedSinceList, l.sources = map[string]bool{}, newSources()
	return l, l.load()
}

func (l *Ledger) load() (err error) {
	if l.Account, err = record.OpenAccount(l.Store, l.Reader(), l.Config); err != nil {
		return err
	}
	var shelved []*Timeline
	err = l.Scan(record.TimelinePrefix, func(key string, value []byte) error {
		var stored timelineRecord
		err := record.Decode(value, &stored)
		t := &Timeline{Timeline: stored.Timeline}
		l.Timelines[key[len(record.TimelinePrefix):]] = t
		if l.lacksMark(t) {
			l.unreviewed = append(l.unreviewed, t.ID)
		}
		if stored.Shelved {
			shelved = append(shelved, t)
		}
		return err
	})
	for _, t := range shelved {
		err = cmp.Or(err, l.readShelves(t))
	}
	if err != nil {
		return err
	}
	return l.readPreviews()
}

// Begin begins a step.
func (l *Ledger) Begin(now time.Time) {
	l.Now, l.Out, l.Batch = now, record.Output{}, record.Batch{Puts: map[string][]byte{}}
	l.touched, l.written = map[string]Touch{}, map[string]map[uint64]*pb.Message{}
}

// Commit stores what the step has changed. An error goes to Failed.
func (l *Ledger) Commit() {
	for id, messages := range l.written {
		for seq, m := range messages {
			l.Batch.Puts[record.MessageKey(id, seq)], _ = proto.Marshal(m) // it was decoded, so it is valid
		}
	}
	if l.written = nil; l.Failed == nil && len(l.Batch.Puts)+len(l.Batch.Deletes) > 0 {
		l.Failed = l.Store.Commit(&l.Batch)
	}
}

// Touched returns the ids of the timelines that the step may have changed, sorted.
func (l *Ledger) Touched() []string { return slices.Sorted(maps.Keys(l.touched)) }

// TouchOf returns one of those timelines.
func (l *Ledger) TouchOf(id string) Touch { return l.touched[id] }

// Touch is a timeline that a step may change, and how it was before.
type Touch struct {
	*Timeline
	Before record.Timeline
	IsNew  bool
}

// Change returns a timeline that the step may change, or nil if the device does not know it.
func (l *Ledger) Change(id string) *Timeline {
	t := l.Timelines[id]
	if _, touched := l.touched[id]; t != nil && !touched {
		l.touched[id] = Touch{Timeline: t, Before: t.Timeline}
		l.ChangedSinceList[id] = true
	}
	return t
}

// Known is change for a timeline that a frame names.
func (l *Ledger) Known(id string) *Timeline {
	t := l.Change(id)
	if t == nil && id != Broadcast { // every session gets those
		l.Stats.Strangers++
	}
	return t
}

// Create adds a timeline whose stream of messages begins after a SeqId.
func (l *Ledger) Create(id string, after uint64) *Timeline {
	t := &Timeline{Timeline: record.Timeline{ID: id, Floor: 1}, Unseen: true}
	t.Complete, t.Announced, t.Delivered, t.Counted, t.Consumed = after, after, after, after, after
	if t.Stale = id != l.Inbox(); after == 0 {
		t.Digest = record.InitialDigest(id)
	}
	l.Timelines[id], l.touched[id] = t, Touch{t, t.Timeline, true}
	l.ChangedSinceList[id] = true
	return t
}

// Save stores a timeline that the step has changed, and has it looked at for requests.
func (l *Ledger) Save(t Touch) {
	l.reweigh(t)
	after, shelves := split(t.Timeline.Timeline)
	before, _ := split(t.Before)
	encoded := record.Encode(after)
	if t.IsNew || string(encoded) != string(record.Encode(before)) || !maps.EqualFunc(shelves, t.shelves, sameShelf) {
		l.storeShelves(t.Timeline, shelves)
		l.storeEncoded(after, encoded)
	}
	l.Pending[t.ID] = t.Timeline
}

// StoreTimeline stores a timeline whose change Save does not see.
func (l *Ledger) StoreTimeline(t *Timeline) {
	stored, shelves := split(t.Timeline)
	l.storeShelves(t, shelves)
	l.storeEncoded(stored, record.Encode(stored))
}

func (l *Ledger) storeEncoded(t timelineRecord, encoded []byte) {
	if priority, shown := l.Resting[t.ID]; shown {
		t.Priority = priority
		encoded = record.Encode(t)
	}
	l.Batch.Puts[record.TimelinePrefix+t.ID] = encoded
}

// Forget removes a timeline with all its records.
func (l *Ledger) Forget(t *Timeline) {
	if t.Conversation { // the inbox still brings its redactions
		l.sources.hasDialog[t.ID] = true
	}
	l.Drop(t, record.Everything)
	l.storeShelves(t, nil)
	t.Turn++
	l.DeleteKey(record.TimelinePrefix + t.ID)
	l.DeleteKey(record.PreviewPrefix + t.ID)
	delete(l.Timelines, t.ID)
	delete(l.Pending, t.ID)
}

// DeleteKey removes a record.
func (l *Ledger) DeleteKey(key string) {
	delete(l.Batch.Puts, key)
	l.Batch.Deletes = append(l.Batch.Deletes, [2]string{key, key})
}

// Emit adds an event to the step's output.
func (l *Ledger) Emit(e record.Event) { l.Out.Events = append(l.Out.Events, e) }

// WakeAt has Tick called at a time, or earlier.
func (l *Ledger) WakeAt(at time.Time) {
	if l.Out.Wake.IsZero() || at.Before(l.Out.Wake) {
		l.Out.Wake = at
	}
}

// Reconnect adds the feeds, and forgets what held for the last connection.
func (l *Ledger) Reconnect() {
	l.sources = newSources()
	l.addFeed(l.Inbox(), true)
	if !l.Config.WithoutPushes {
		l.addFeed(l.deviceInbox(), false)
		l.addFeed(Broadcast, true)
	}
	for id, t := range l.Timelines {
		t.Access = Access{}
		l.Pending[id] = t
	}
}

func (l *Ledger) addFeed(id string, fromNow bool) {
	if l.Timelines[id] == nil {
		l.Create(id, 0).FromNow = fromNow
	}
	if l.Timelines[id].Priority == record.Background {
		l.Change(id).Priority = record.Followed
	}
}

// EndRefusals has the device try again all that the cluster has refused.
func (l *Ledger) EndRefusals() {
	for id, t := range l.Timelines {
		if t.Refusals != (Refusals{}) || t.Audience.TooMany { // a refused list of participants counts as too long
			l.Change(id).Refusals = Refusals{}
			t.Audience.TooMany = false
		}
	}
}

// Scan visits the committed records whose keys have a prefix.
func (l *Ledger) Scan(prefix string, visit func(key string, value []byte) error) error {
	return l.Store.Scan(prefix, prefix+record.LastKey, visit)
}

// IsDue reports whether a time has come. Otherwise it asks for a step then.
func (l *Ledger) IsDue(at time.Time) bool {
	if l.Now.Before(at) {
		l.WakeAt(at)
		return false
	}
	return true
}
