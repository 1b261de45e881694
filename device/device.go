package device

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tidemark/device/internal/record"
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
	// Offline opens the device as after SetOnline(false).
	Offline bool
}

// Phase is what the connection does.
type Phase string

const (
	// Connecting includes the pauses between attempts.
	Connecting Phase = "connecting"
	// Online has a gateway's welcome.
	Online Phase = "online"
	// Offline follows SetOnline(false). A suspended or read-only device has it too.
	Offline Phase = "offline"
	// Stopped follows a goodbye that says not to come again, until SetOnline(true).
	Stopped Phase = "stopped"
	// Failed follows Close, or a store that cannot be read. The Device then does nothing more.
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
	// it was measured. Until then it is the stored one.
	ClockOffset, ClockError time.Duration
	// ReceiptsOnScreen says that the connection speaks version 2 of the protocol. A conversation that is OnScreen then
	// brings its receipts without Watch.
	ReceiptsOnScreen bool
	// ListLoaded says that the device has had the whole list, so an empty one means that the user has no conversation.
	ListLoaded bool
	// CaughtUp says that the present connection has brought what the device had missed. Live messages do not end it.
	CaughtUp bool
	// Suspended lasts from Suspend to Resume, and ReadOnly while the store takes no writes.
	Suspended, ReadOnly bool
}

var (
	// ErrClosed is returned after Close.
	ErrClosed = errors.New("the device is closed")
	// ErrOffline is returned by what needs a connection now.
	ErrOffline = errors.New("the device is not connected")
	// ErrStopped is returned by Sync in the phase Stopped, together with the Goodbye.
	ErrStopped = errors.New("the gateway has told the device not to come again")
	// ErrSuspended is returned between Suspend and Resume.
	ErrSuspended = errors.New("the device is suspended")
	// ErrReadOnly is returned, together with the store's error, by a change that cannot be stored.
	ErrReadOnly = errors.New("the device's store cannot be written")
)

// Device keeps a Replica connected. Its methods are safe for concurrent use. Those that change something return when
// it is stored, and work offline.
type Device struct {
	options Options
	// ctx ends with Close, or when the store fails.
	ctx     context.Context
	stop    context.CancelCauseFunc
	running sync.WaitGroup
	// again wakes the connection loop, told the caller of OnEvent, and wished the watcher.
	again, told, wished signal
	// strayHello says that a hello was sent and not answered. It and patience belong to the connection loop.
	strayHello bool
	patience   patience
	// returns counts the calls of SetOnline(true). One overrules an earlier SetOnline(false) that still waits.
	returns atomic.Uint64

	// transition orders Suspend, Resume and Close. It is taken before mu, and guards released.
	transition sync.Mutex
	released   bool

	mu      sync.Mutex // guards the fields below
	replica *Replica
	// status ignores halted, so it says how to go on afterwards. halted is nil, ErrSuspended, or wraps ErrReadOnly.
	status Status
	halted error
	timer  *time.Timer
	retry  backoff
	// session is nil unless the phase is Online. hangUp ends the present connection or attempt, which closes attempt.
	session *session
	hangUp  context.CancelCauseFunc
	attempt chan struct{}
	live    *live
	typed   keystrokes
	events  []Event
	// consumed has the prefixes of the consumers.
	consumed  []string
	consumers consumers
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
	replica.link.Spread()
	d := &Device{
		options: o, replica: replica, again: newSignal(), told: newSignal(), observers: map[signal]topic{},
		status: Status{Phase: Connecting}, hangUp: func(error) {}, attempt: make(chan struct{}),
		wished: newSignal(), live: newLive(o.User), typed: keystrokes{},
	}
	close(d.attempt)
	if o.Offline {
		d.status.Phase = Offline
	}
	d.noteProgress()
	d.ctx, d.stop = context.WithCancelCause(context.Background())
	d.timer = time.AfterFunc(time.Hour, d.tick)
	d.timer.Reset(0)
	d.running.Go(d.stayConnected)
	d.running.Go(d.tell)
	return d, nil
}

func (d *Device) setPhase(phase Phase, err error) {
	if d.status.Phase != Failed {
		d.status.Phase, d.status.Err, d.status.CaughtUp = phase, err, false
		d.notify(topic{status: true})
	}
}

func (d *Device) noteProgress() {
	s := &d.status
	if s.ListLoaded && (s.CaughtUp || s.Phase != Online) {
		return
	}
	p := d.replica.Progress()
	loaded, caughtUp := s.ListLoaded || p.ListLoaded, s.CaughtUp || s.Phase == Online && p.CaughtUp
	if loaded != s.ListLoaded || caughtUp != s.CaughtUp {
		s.ListLoaded, s.CaughtUp = loaded, caughtUp
		d.notify(topic{status: true})
	}
}

func (d *Device) tick() {
	d.mu.Lock()
	defer d.mu.Unlock()
	_ = d.run((*Replica).Tick) // the status has the error
	d.notify(topic{steps: true})
}

// do runs one step that must be stored, and passes on what follows from it.
func (d *Device) do(step func(*Replica, time.Time) (Output, error)) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.notify(topic{steps: true})
	return d.doLocked(step)
}

func (d *Device) doLocked(step func(*Replica, time.Time) (Output, error)) error {
	if err := d.refusal(); err != nil {
		return err
	}
	return d.run(step)
}

// run is doLocked for a step that a read-only device takes in memory.
func (d *Device) run(step func(*Replica, time.Time) (Output, error)) error {
	if err := d.unreadable(); err != nil {
		return err
	}
	awaited := d.replica.marks.AwaitsConfirmation()
	out, err := step(d.replica, time.Now())
	if d.replica.ledger.Failed != nil {
		d.storeFailed(d.replica.ledger.Failed)
		return d.refusal()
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
	d.notify(topic{reports: awaited && !d.replica.marks.AwaitsConfirmation(), blocks: out.BlocksChanged})
	d.publish(out)
	if slices.ContainsFunc(out.Changed, func(id string) bool { return d.live.isDisplaced(d.replica, id) }) {
		_ = d.run(d.live.placeRooms) // the status has the error
	}
	return nil
}

// publish tells the observers and the app of a step.
func (d *Device) publish(out Output) {
	d.noteProgress()
	for _, id := range out.Changed {
		d.notify(topic{timeline: id, timelines: true})
	}
	for _, e := range out.Events {
		if e.Operation != nil {
			d.notify(topic{timeline: e.Timeline, outbox: true})
		}
		changed, asks := d.live.take(e, d.replica.ledger.Now)
		if d.notify(changed); asks {
			d.wished.raise()
		}
	}
	if d.halted == nil { // otherwise they come again when they can be stored
		d.emit(out.Events...)
	}
}

func (d *Device) emit(events ...Event) {
	if d.options.OnEvent != nil && len(events) > 0 {
		d.events = append(d.events, events...)
		d.told.raise()
	}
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
