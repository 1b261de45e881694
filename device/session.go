package device

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"tidemark/device/internal/link"
	pb "tidemark/rpc/tidemarkv1"
)

// Conn carries the frames of gateway.proto. One goroutine sends, and one receives.
type Conn interface {
	Send(context.Context, *pb.DeviceFrame) error
	Receive(context.Context) (*pb.GatewayFrame, error)
	Close()
}

// Dialer opens a connection. It lasts no longer than ctx.
type Dialer func(context.Context) (Conn, error)

// Goodbye is the error of a connection that the gateway has ended.
type Goodbye struct{ *pb.Problem }

func (g Goodbye) Error() string { return g.GetTitle() + ": " + g.GetDetail() }

const (
	// Pauses between connections are random, up to a bound that doubles from firstBackoff to maxBackoff.
	firstBackoff, maxBackoff = time.Second, 30 * time.Second
	// welcomeTime bounds the wait for a welcome. A gateway in a stampede may leave a device in its queue that long.
	welcomeTime = 30 * time.Second
	// pongTime is how long any frame may take to follow a ping. maxPingInterval holds against a long heartbeat.
	pongTime, maxPingInterval = 10 * time.Second, 25 * time.Second
	// maxBatchFrames bounds the frames of one transaction, and maxCalls the requests of the app under way.
	maxBatchFrames, maxCalls = 256, 8
	// ownIDs begins the ids of the requests that are not the replica's.
	ownIDs = 1 << 40
)

var errSilent = errors.New("the gateway is silent")

func (d *Device) stayConnected() {
	for failures := 0; d.ctx.Err() == nil; failures++ {
		ctx, hangUp := context.WithCancelCause(d.ctx)
		d.mu.Lock()
		connecting := d.status.Phase == Connecting
		d.hangUp = hangUp
		d.mu.Unlock()
		var later <-chan time.Time
		if began := time.Now(); connecting {
			err := d.connect(ctx, hangUp)
			if time.Since(began) > maxBackoff {
				failures = 0
			}
			later = d.afterConnection(err, failures)
		}
		hangUp(nil)
		select {
		case <-later:
		case <-d.again:
			failures = -1
		case <-d.ctx.Done():
		}
	}
}

// afterConnection returns when to connect again, or nil.
func (d *Device) afterConnection(err error, failures int) <-chan time.Time {
	pause := rand.N(min(firstBackoff<<min(failures, 10), maxBackoff))
	d.mu.Lock()
	defer d.mu.Unlock()
	if errors.Is(err, ErrOffline) { // the app has set the phase
		return nil
	}
	if bye, ok := errors.AsType[Goodbye](err); ok {
		if bye.GetTitle() == "REPLACED" && d.strayHello { // that hello may have come late
			d.strayHello = false
		} else if !link.MayPass(bye.Problem) || bye.GetStatus() == 401 && d.options.Token == nil {
			d.setPhase(Stopped, err)
			return nil
		} else if bye.RetryAfterMillis != nil {
			pause = time.Duration(bye.GetRetryAfterMillis()) * time.Millisecond
		}
	}
	if d.status.Phase != Offline {
		d.setPhase(Connecting, err)
	}
	return time.After(pause)
}

// session is one connection after its welcome.
type session struct {
	ctx   context.Context
	wake  signal
	calls chan struct{}
	// mergesReceipts is that of the welcome.
	mergesReceipts bool

	mu      sync.Mutex // guards the fields below
	queue   []*pb.DeviceFrame
	lastID  uint64
	waiting map[uint64]chan<- *pb.GatewayFrame
	// wish is the watch that has yet to be sent, and watching says that one is under way.
	wish     *pb.Watch
	watching bool
}

// connect serves one connection, and returns why it has ended.
func (d *Device) connect(ctx context.Context, end context.CancelCauseFunc) error {
	silence := time.AfterFunc(welcomeTime, func() { end(errSilent) })
	defer silence.Stop()
	conn, welcome, err := d.greet(ctx)
	if err != nil {
		end(err)
		return context.Cause(ctx)
	}
	defer conn.Close()
	s := &session{
		ctx: ctx, wake: newSignal(), calls: make(chan struct{}, maxCalls), lastID: ownIDs,
		waiting: map[uint64]chan<- *pb.GatewayFrame{}, mergesReceipts: welcome.GetMergesReceipts(),
	}
	interval := min(max(time.Duration(welcome.GetHeartbeatMillis())*time.Millisecond, time.Second/10), maxPingInterval)
	silence.Reset(interval + pongTime)
	d.begin(s, welcome)
	frames := make(chan *pb.GatewayFrame, maxBatchFrames)
	var parts sync.WaitGroup
	parts.Go(func() { end(s.write(conn)) })
	parts.Go(func() { d.ping(s, interval) })
	parts.Go(func() { d.renew(s, welcome) })
	parts.Go(func() {
		defer close(frames)
		end(s.read(conn, frames, func() { silence.Reset(interval + pongTime) }))
	})
	for f := range frames { // what has come during a transaction goes into the next one
		batch := []*pb.GatewayFrame{f}
		for range len(frames) {
			batch = append(batch, <-frames)
		}
		_ = d.do(func(r *Replica, now time.Time) (Output, error) { return r.Receive(now, batch...) })
	}
	parts.Wait()
	d.mu.Lock()
	defer d.mu.Unlock()
	_ = d.doLocked((*Replica).Disconnected)
	d.session = nil
	return context.Cause(ctx)
}

func (d *Device) greet(ctx context.Context) (conn Conn, _ *pb.Welcome, err error) {
	o := &d.options
	hello := &pb.Hello{User: o.User, Device: o.Device, AppVersion: o.AppVersion}
	if o.Token != nil {
		if hello.Token, err = o.Token(ctx); err != nil {
			return nil, nil, fmt.Errorf("no token: %w", err)
		}
	}
	if conn, err = o.Dial(ctx); err != nil {
		return nil, nil, err
	}
	var f *pb.GatewayFrame
	if err = conn.Send(ctx, &pb.DeviceFrame{Id: ownIDs, Request: &pb.DeviceFrame_Hello{Hello: hello}}); err == nil {
		// A receipt of another device may overtake the welcome.
		for err == nil && f.GetWelcome() == nil && f.GetGoodbye() == nil {
			f, err = conn.Receive(ctx)
		}
	}
	if d.strayHello = d.strayHello || err != nil; err == nil && f.GetWelcome() == nil {
		err = Goodbye{f.GetGoodbye()}
	}
	if err != nil {
		conn.Close()
	}
	return conn, f.GetWelcome(), err
}

func (d *Device) begin(s *session, welcome *pb.Welcome) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.session = s; s.ctx.Err() == nil {
		d.status.ClusterAvailable = true
		d.setPhase(Online, nil)
	}
	_ = d.doLocked(func(r *Replica, now time.Time) (Output, error) { return r.Welcomed(now, welcome) })
	if d.watch != nil {
		s.watch(d.watch)
	}
}

func (s *session) send(frames ...*pb.DeviceFrame) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queue = append(s.queue, frames...)
	s.wake.raise()
}

func (s *session) write(conn Conn) error {
	for {
		select {
		case <-s.wake:
		case <-s.ctx.Done():
			return nil
		}
		s.mu.Lock()
		frames := s.queue
		s.queue = nil
		s.mu.Unlock()
		for _, f := range frames {
			if conn.Send(s.ctx, f) != nil {
				<-s.ctx.Done() // the reader may still get a goodbye, which says more
				return nil
			}
		}
	}
}

func (s *session) read(conn Conn, frames chan<- *pb.GatewayFrame, heard func()) error {
	for {
		f, err := conn.Receive(s.ctx)
		switch heard(); {
		case err != nil:
			return err
		case f.GetGoodbye() != nil:
			return Goodbye{f.GetGoodbye()}
		case f.GetId() < ownIDs:
			frames <- f
		default:
			s.mu.Lock()
			if answer := s.waiting[f.GetId()]; answer != nil {
				answer <- f
			}
			delete(s.waiting, f.GetId())
			s.mu.Unlock()
		}
	}
}

// ask sends a request of the session's own. Its answer may never come.
func (s *session) ask(request *pb.DeviceFrame) <-chan *pb.GatewayFrame {
	answer := make(chan *pb.GatewayFrame, 1)
	s.mu.Lock()
	s.lastID++
	request.Id, s.waiting[s.lastID] = s.lastID, answer
	s.mu.Unlock()
	s.send(request)
	return answer
}

// call keeps its place among the calls until the gateway has answered, even if ctx ends before.
func (s *session) call(ctx context.Context, request *pb.DeviceFrame) (*pb.GatewayFrame, error) {
	answered := make(chan *pb.GatewayFrame, 1)
	select {
	case s.calls <- struct{}{}:
		answer := s.ask(request)
		go func() {
			select {
			case f := <-answer:
				<-s.calls
				answered <- f
			case <-s.ctx.Done():
			}
		}()
	case <-ctx.Done():
	case <-s.ctx.Done():
	}
	select {
	case f := <-answered:
		return f, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-s.ctx.Done():
		return nil, ErrOffline
	}
}

// watch sends the newest wish, and again after a failure that may pass.
func (s *session) watch(wish *pb.Watch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.wish = wish; s.watching {
		return
	}
	s.watching = true
	go func() {
		for sent := wish; ; {
			watch := &pb.Watch{Presence: sent.Presence, Receipts: sent.Receipts, MergeReceipts: s.mergesReceipts}
			f, err := s.call(s.ctx, &pb.DeviceFrame{Request: &pb.DeviceFrame_Watch{Watch: watch}})
			again := f.GetProblem() != nil && link.MayPass(f.GetProblem())
			if err != nil || again && !s.sleep(link.DefaultPause) {
				return
			}
			s.mu.Lock()
			s.watching = again || s.wish != sent
			more := s.watching
			sent = s.wish
			if s.mu.Unlock(); !more {
				return
			}
		}
	}()
}

func (s *session) sleep(d time.Duration) (awake bool) {
	select {
	case <-time.After(d):
		return true
	case <-s.ctx.Done():
		return false
	}
}

// ping keeps the connection alive, and measures the clock as NTP does: the gateway has read its own at some moment of
// the round trip. The first measurement of a connection counts, and then each that is as good or that contradicts.
func (d *Device) ping(s *session, interval time.Duration) {
	for first := true; ; {
		sent, next := time.Now(), time.After(interval)
		request := &pb.DeviceFrame{Request: &pb.DeviceFrame_Ping{Ping: &pb.Ping{}}}
		select {
		case f := <-s.ask(request):
			uncertain := time.Since(sent)/2 + time.Millisecond
			offset := time.UnixMilli(f.GetPong().GetClockMillis()).Sub(sent.Round(0).Add(time.Since(sent) / 2))
			d.mu.Lock()
			now := &d.status
			if first || uncertain <= now.ClockError || (offset-now.ClockOffset).Abs() > uncertain+now.ClockError {
				now.ClockOffset, now.ClockError, first = offset, uncertain, false
			}
			if f.GetPong().GetClockMillis() != 0 {
				_ = d.doLocked(func(r *Replica, at time.Time) (Output, error) {
					return r.SetClockOffset(at, now.ClockOffset)
				})
			}
			now.ClusterAvailable = f.GetPong().GetClusterAvailable()
			d.notify(topic{status: true})
			d.mu.Unlock()
			if !s.sleep(time.Until(sent.Add(interval))) {
				return
			}
		case <-next: // a gateway leaves pongs out while the device has much to read
			s.mu.Lock()
			delete(s.waiting, request.GetId())
			s.mu.Unlock()
		case <-s.ctx.Done():
			return
		}
	}
}

// renew replaces the token each time that half of what is left of it has passed.
func (d *Device) renew(s *session, welcome *pb.Welcome) {
	for left := welcome.ExpiresInMillis; left != nil && d.options.Token != nil; {
		half := *left / 2
		if !s.sleep(max(time.Duration(half)*time.Millisecond, time.Second/10)) {
			return
		}
		left = &half
		if token, err := d.options.Token(s.ctx); err == nil {
			f, _ := s.call(s.ctx, &pb.DeviceFrame{Request: &pb.DeviceFrame_Renew{Renew: token}})
			if f.GetWelcome() != nil {
				left = f.GetWelcome().ExpiresInMillis
			}
		}
	}
}
