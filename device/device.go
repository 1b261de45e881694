package device

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"tidemark"
	"tidemark/device/internal/record"
	pb "tidemark/rpc/tidemarkv1"
)

// Options are what a Device is made of. Config, Store and Dial are required.
type Options struct {
	Config
	Store Store
	Dial  Dialer
	// Token returns the user's token, for each connection and before one expires. It is nil for a cluster that lets
	// anybody in.
	Token func(context.Context) (string, error)
	// AppVersion labels the gateway's metrics of delivery.
	AppVersion string
	// OnEvent is called with each event, in order and one at a time; may be nil. It may call the Device, but not Close.
	OnEvent func(Event)
}

// Phase is what the connection does.
type Phase string

const (
	// Connecting includes the pauses between attempts.
	Connecting Phase = "connecting"
	// Online has a gateway's welcome.
	Online Phase = "online"
	// Offline follows SetOnline(false).
	Offline Phase = "offline"
	// Stopped follows a goodbye that says not to come again, until SetOnline(true).
	Stopped Phase = "stopped"
	// Failed follows an error of the store, or Close. The Device then does nothing more.
	Failed Phase = "failed"
)

// Status is the state of the connection.
type Status struct {
	Phase Phase
	// Err is why the last connection has ended, or the store's error.
	Err error
	// ClusterAvailable is what the gateway has last said.
	ClusterAvailable bool
	// ClockOffset is the gateway's clock minus the device's. The truth is within ClockError of it, which is 0 until
	// it was measured.
	ClockOffset, ClockError time.Duration
	// ReceiptsOnScreen says that the connection speaks version 2 of the protocol. A conversation that is OnScreen then
	// brings its receipts without Watch.
	ReceiptsOnScreen bool
}

// ErrClosed is returned after Close, and ErrOffline by what needs a connection now.
var (
	ErrClosed  = errors.New("the device is closed")
	ErrOffline = errors.New("the device is not connected")
)

// Device keeps a Replica connected. Its methods are safe for concurrent use. Those that change something return when
// it is stored, and work offline.
type Device struct {
	options Options
	// ctx ends with Close, or when the store fails.
	ctx     context.Context
	stop    context.CancelCauseFunc
	running sync.WaitGroup
	// again wakes the connection loop, and told the caller of OnEvent.
	again, told signal
	// strayHello says that a hello was sent and not answered. It belongs to the connection loop.
	strayHello bool
	// returns counts the calls of SetOnline(true). One overrules an earlier SetOnline(false) that still waits.
	returns atomic.Uint64

	mu      sync.Mutex // guards the fields below
	replica *Replica
	status  Status
	timer   *time.Timer
	// session is nil unless the phase is Online. hangUp ends the present connection or attempt.
	session *session
	hangUp  context.CancelCauseFunc
	watch   *pb.Watch
	events  []Event
	// observers are woken by a change of their topic.
	observers map[signal]topic
}

// signal holds a token while there is something to look at.
type signal chan struct{}

func newSignal() signal { return make(signal, 1) }

func (s signal) raise() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// Open reads the store, and connects in the background. Its errors are those of OpenReplica.
func Open(o Options) (*Device, error) {
	replica, err := OpenReplica(o.Store, o.Config)
	if err != nil {
		return nil, err
	}
	d := &Device{
		options: o, replica: replica, again: newSignal(), told: newSignal(), observers: map[signal]topic{},
		status: Status{Phase: Connecting}, hangUp: func(error) {},
	}
	d.ctx, d.stop = context.WithCancelCause(context.Background())
	d.timer = time.AfterFunc(time.Hour, func() { _ = d.do((*Replica).Tick) }) // the status has the error
	d.timer.Reset(0)
	d.running.Go(d.stayConnected)
	d.running.Go(d.tell)
	return d, nil
}

// Close disconnects, and waits for consumers and OnEvent. It leaves the store open. It first waits up to a second
// for the cluster to confirm the pending marks.
func (d *Device) Close() {
	d.flush()
	d.mu.Lock()
	d.fail(ErrClosed)
	d.mu.Unlock()
	d.running.Wait()
}

// Logout closes the device and wipes its store, with what the outbox has not sent.
func (d *Device) Logout() error {
	d.Close()
	return Wipe(d.options.Store)
}

// fail is called with mu held.
func (d *Device) fail(err error) {
	if d.ctx.Err() == nil {
		d.setPhase(Failed, err)
		d.timer.Stop()
		d.stop(err)
	}
}

func (d *Device) setPhase(phase Phase, err error) {
	if d.status.Phase != Failed {
		d.status.Phase, d.status.Err = phase, err
		d.notify(topic{status: true})
	}
}

// do runs one step, and passes on what follows from it.
func (d *Device) do(step func(*Replica, time.Time) (Output, error)) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.doLocked(step)
}

func (d *Device) doLocked(step func(*Replica, time.Time) (Output, error)) error {
	if d.ctx.Err() != nil {
		return context.Cause(d.ctx)
	}
	awaited := d.replica.marks.AwaitsConfirmation()
	out, err := step(d.replica, time.Now())
	if d.replica.ledger.Failed != nil {
		d.fail(d.replica.ledger.Failed)
	}
	if err != nil {
		return err
	}
	if d.timer.Stop(); !out.Wake.IsZero() {
		d.timer.Reset(time.Until(out.Wake))
	}
	if len(out.Frames) > 0 {
		d.session.send(out.Frames...)
	}
	if awaited && !d.replica.marks.AwaitsConfirmation() {
		d.notify(topic{reports: true})
	}
	if out.BlocksChanged {
		d.notify(topic{blocks: true})
	}
	for _, id := range out.Changed {
		d.notify(topic{timeline: id, timelines: true})
	}
	for _, e := range out.Events {
		if e.Operation != nil {
			d.notify(topic{timeline: e.Timeline, outbox: true})
		}
	}
	if d.options.OnEvent != nil && len(out.Events) > 0 {
		d.events = append(d.events, out.Events...)
		d.told.raise()
	}
	return nil
}

func (d *Device) tell() {
	for open := true; open; {
		select {
		case <-d.told:
		case <-d.ctx.Done():
			open = false
		}
		d.mu.Lock()
		events := d.events
		d.events = nil
		d.mu.Unlock()
		for _, e := range events {
			d.options.OnEvent(record.EventForApp(e))
		}
	}
}

// Content is what a message says.
type Content struct {
	Type       string
	Payload    []byte
	Attributes map[string]string
	// Silent adds tidemark.SilentAttribute: the message is unread to nobody, and no preview. An edit keeps it by
	// itself if the device has the message.
	Silent bool
	// Tags are those of docs/reference/tags.md. An edit with nil keeps those of its message, if the device has it. Any
	// other value replaces them all, but a reply stays in its thread.
	Tags []string
	// TimerSeconds, if not nil, takes the place of the conversation's timer for a new message. With 0 it lasts.
	TimerSeconds *uint32
}

func (d *Device) submitContent(op Operation, c Content) (id string, err error) {
	op.Type, op.Payload, op.Attributes = c.Type, c.Payload, c.Attributes
	op.TimerSeconds = c.TimerSeconds
	if c.Silent {
		op.Attributes = record.WithSilence(op.Attributes)
	}
	if c.Tags != nil {
		if op.Attributes, err = tidemark.WithTags(op.Attributes, c.Tags...); err != nil {
			return "", err
		}
		if len(c.Tags) == 0 && op.Kind == Edit {
			op.Attributes[tidemark.TagsAttribute] = ""
		}
	}
	return d.Submit(op)
}

// Send appends a message to a timeline and the inboxes of its recipient set, and returns its id. Its client time is
// the device's clock, corrected by the measured offset.
func (d *Device) Send(timeline string, c Content) (id string, err error) {
	return d.submitContent(Operation{Kind: Append, Timeline: timeline}, c)
}

// Edit replaces the content of a message. It is rejected if the message was changed meanwhile.
func (d *Device) Edit(timeline string, seq uint64, c Content) (id string, err error) {
	return d.submitContent(Operation{Kind: Edit, Timeline: timeline, Target: seq}, c)
}

// Recall takes the content of a message away for good.
func (d *Device) Recall(timeline string, seq uint64) (id string, err error) {
	return d.Submit(Operation{Kind: Recall, Timeline: timeline, Target: seq})
}

// Leave removes the user from the participants of a conversation, after the operations before it. The event Left
// follows.
func (d *Device) Leave(timeline string) (id string, err error) {
	return d.Submit(Operation{Kind: Leave, Timeline: timeline})
}

// Settings returns the id of the timeline with the user's settings. The type of a message is the name of a setting,
// and the last one counts. Follow it to get those of the other devices.
func (d *Device) Settings() string { return "settings/" + d.options.User }

// Set changes a setting.
func (d *Device) Set(name string, value []byte) (id string, err error) {
	return d.Send(d.Settings(), Content{Type: name, Payload: value})
}

// Submit is Replica.Submit. It makes the id and the client time unless they are given.
//
// It adds a salt to an append or an edit, so that nobody can confirm a guess of the content after a recall. The salt
// needs 35 of the 4,096 bytes for attributes, and is left out if they have no room. No Device shows salts to its app.
func (d *Device) Submit(op Operation) (id string, err error) {
	op.Payload, op.Attributes = bytes.Clone(op.Payload), maps.Clone(op.Attributes)
	op.ID = cmp.Or(op.ID, uuid.NewString())
	return op.ID, d.do(func(r *Replica, now time.Time) (Output, error) {
		if op.Kind == Append && op.ClientTime == "" {
			op.ClientTime = now.Add(d.status.ClockOffset).UTC().Format(time.RFC3339Nano)
		}
		return r.submit(now, op, true)
	})
}

// Retry is Replica.Retry.
func (d *Device) Retry(timeline, id string) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.Retry(now, timeline, id) })
}

// Discard is Replica.Discard.
func (d *Device) Discard(timeline, id string) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.Discard(now, timeline, id) })
}

// Follow is Replica.Follow.
func (d *Device) Follow(timeline string, priority Priority) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.Follow(now, timeline, priority) })
}

// Load is Replica.Load.
func (d *Device) Load(timeline string, wanted Interval) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.Load(now, timeline, wanted) })
}

// MarkRead is Replica.MarkRead.
func (d *Device) MarkRead(timeline string, seq uint64) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.MarkRead(now, timeline, seq) })
}

// MarkUnread is Replica.MarkUnread.
func (d *Device) MarkUnread(timeline string, seq uint64) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.MarkUnread(now, timeline, seq) })
}

// Clear is Replica.Clear.
func (d *Device) Clear(timeline string) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.Clear(now, timeline) })
}

// Hide is Replica.Hide.
func (d *Device) Hide(timeline string) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.Hide(now, timeline) })
}

// UpdateDialog is Replica.UpdateDialog.
func (d *Device) UpdateDialog(timeline string, u DialogUpdate) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.UpdateDialog(now, timeline, u) })
}

// Mute takes a conversation out of the badge and of notifications, or ends that.
func (d *Device) Mute(timeline string, muted bool) error {
	return d.UpdateDialog(timeline, DialogUpdate{Muted: &muted})
}

// MuteUntil mutes a conversation until a time. One that has passed ends the mute.
func (d *Device) MuteUntil(timeline string, until time.Time) error {
	return d.UpdateDialog(timeline, DialogUpdate{Muted: new(true), MutedUntilMillis: max(1, until.UnixMilli())})
}

// SetNotificationLevel says which messages of a conversation notify. Each level but tidemark.NotifyEverything mutes it,
// until a time unless that is zero.
func (d *Device) SetNotificationLevel(timeline string, level tidemark.NotificationLevel, until time.Time) error {
	if level == 0 {
		return tidemark.Invalid("notification_level", "is required")
	}
	u := DialogUpdate{Muted: new(level != tidemark.NotifyEverything), NotificationLevel: level}
	if !until.IsZero() {
		u.MutedUntilMillis = max(1, until.UnixMilli())
	}
	return d.UpdateDialog(timeline, u)
}

// Pin puts a conversation before the others in the list, or ends that.
func (d *Device) Pin(timeline string, pinned bool) error {
	return d.UpdateDialog(timeline, DialogUpdate{Pinned: &pinned})
}

// SetMarkedUnread sets or ends a reminder. Unlike MarkUnread, it moves no read mark. It ends when that rises.
func (d *Device) SetMarkedUnread(timeline string, marked bool) error {
	return d.UpdateDialog(timeline, DialogUpdate{MarkedUnread: &marked})
}

// SetDialogAttributes sets some of Timeline.DialogAttributes. An empty value removes its key.
func (d *Device) SetDialogAttributes(timeline string, attributes map[string]string) error {
	return d.UpdateDialog(timeline, DialogUpdate{Attributes: attributes})
}

// Forget is Replica.Forget.
func (d *Device) Forget(timeline string) error {
	// Its marks may still wait for a frame. A failure of the store fails the next step too.
	_ = d.do(func(r *Replica, now time.Time) (Output, error) { return r.Flush(now, false) })
	return d.do(func(r *Replica, now time.Time) (Output, error) { return r.Forget(now, timeline) })
}

// Stats is Replica.Stats.
func (d *Device) Stats() Stats {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.replica.Stats()
}

// Watch replaces the users whose presence, and the timelines whose receipts, come as News. It holds for all
// connections to come.
func (d *Device) Watch(presence, receipts []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.watch = (&pb.Watch{Presence: presence, Receipts: receipts}); d.session != nil {
		d.session.watch(d.watch)
	}
}

// Call sends a request that is not stored, such as a list of cursors, and returns its answer. It sets the
// id. It fails with ErrOffline unless there is a connection, and that lasts.
func (d *Device) Call(ctx context.Context, request *pb.DeviceFrame) (*pb.GatewayFrame, error) {
	d.mu.Lock()
	s := d.session
	d.mu.Unlock()
	if s == nil {
		return nil, ErrOffline
	}
	// The gateway takes the answers to these for all that the session needs to know, but the replica does not get them.
	if request.GetUpdateDialogs() != nil || request.GetSyncDialogs() != nil || request.GetUpdateBlocks() != nil ||
		request.GetAck().GetReader() == d.options.User {
		defer d.resync()
	}
	d.sendWithMarks(s) // the request may depend on them
	return s.call(ctx, request)
}

// resync has the replica ask for what has changed in the dialogs. Status tells if the store fails.
func (d *Device) resync() {
	changed := &pb.GatewayFrame{Content: &pb.GatewayFrame_DialogsChanged{DialogsChanged: &pb.DialogsChanged{}}}
	_ = d.do(func(r *Replica, now time.Time) (Output, error) { return r.Receive(now, changed) })
}

// SetOnline says whether there is a network. Call it with true also when the network has changed, or the device wakes:
// it then connects again at once, without waiting for the old connection to time out. Call it with false also
// before the app is suspended: it then waits up to a second for the cluster to confirm the pending marks.
func (d *Device) SetOnline(online bool) {
	returns := d.returns.Load()
	if !online {
		d.flush()
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if !online && d.returns.Load() != returns {
		return
	}
	if d.hangUp(ErrOffline); online {
		d.returns.Add(1)
		d.setPhase(Connecting, nil)
		d.again.raise()
	} else {
		d.setPhase(Offline, nil)
	}
}
