package device

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"time"

	"tidemark/device/internal/link"
	pb "tidemark/rpc/tidemarkv1"
)

// Goodbye is the error of a connection that the gateway has ended.
type Goodbye struct{ *pb.Problem }

func (g Goodbye) Error() string { return g.GetTitle() + ": " + g.GetDetail() }

var errSilent = errors.New("the gateway is silent")

func (d *Device) stayConnected() {
	for failures := 0; d.ctx.Err() == nil; failures++ {
		ctx, hangUp := context.WithCancelCause(d.ctx)
		d.mu.Lock()
		select {
		case <-d.again: // this turn answers it
		default:
		}
		connecting := d.status.Phase == Connecting && d.halted == nil
		attempt := make(chan struct{})
		d.hangUp, d.attempt = hangUp, attempt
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
		close(attempt)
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

// connect serves one connection, and returns why it has ended.
func (d *Device) connect(ctx context.Context, end context.CancelCauseFunc) error {
	s := &session{
		wake: newSignal(), calls: make(chan struct{}, maxCalls), largeCalls: make(chan struct{}, 1), lastID: ownIDs,
		waiting: map[uint64]chan<- *pb.GatewayFrame{},
	}
	s.watchdog = newWatchdog(d.patience, s.probe, func() { end(errSilent) })
	s.ctx = context.WithValue(ctx, partRead{}, s.watchdog.stirred)
	defer d.finish(s)
	conn, first, err := d.greet(s)
	if err != nil {
		end(err)
		return context.Cause(ctx)
	}
	defer conn.Close()
	welcome := first[0].GetWelcome()
	s.mergesReceipts = welcome.GetMergesReceipts() || s.version2
	s.searches = welcome.GetSearches()
	interval := max(time.Duration(welcome.GetHeartbeatMillis())*time.Millisecond, time.Second/10)
	d.begin(s, welcome)
	frames := make(chan *pb.GatewayFrame, maxBatchFrames)
	s.dispatch(first[1:], frames)
	var parts sync.WaitGroup
	parts.Go(func() { end(s.write(conn)) })
	parts.Go(func() { d.ping(s, interval) })
	parts.Go((&watcher{device: d, session: s, sent: &pb.Watch{}}).run)
	parts.Go(func() { d.renew(s, welcome) })
	parts.Go(func() {
		defer close(frames)
		end(s.read(conn, frames))
	})
	for f := range frames { // what has come during a transaction goes into the next one
		batch := []*pb.GatewayFrame{f}
		for range len(frames) {
			batch = append(batch, <-frames)
		}
		_ = d.do(func(r *Replica, now time.Time) (Output, error) { return r.Receive(now, batch...) })
		runtime.Gosched() // observers get the lock first: the next transaction may be a long one, of the backlog
	}
	parts.Wait()
	return context.Cause(ctx)
}

// finish follows a connection, or an attempt whose hello may have had requests.
func (d *Device) finish(s *session) {
	d.patience = s.watchdog.stop()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.disconnect()
	d.session = nil
	d.live.disconnect()
	for _, id := range d.live.streams.end() {
		d.notify(topic{timeline: id})
	}
	d.notify(topic{live: true})
}

// greet opens a connection. It returns the welcome, and the frames that have come with it.
func (d *Device) greet(s *session) (conn Conn, first []*pb.GatewayFrame, err error) {
	o := &d.options
	hello := &pb.Hello{User: o.User, Device: o.Device, AppVersion: o.AppVersion}
	if o.Token != nil {
		if hello.Token, err = o.Token(s.ctx); err != nil {
			return nil, nil, fmt.Errorf("no token: %w", err)
		}
	}
	if conn, s.version2, err = o.Dial.Negotiate(s.ctx); err != nil {
		return nil, nil, err
	}
	frame := &pb.DeviceFrame{Id: ownIDs, Request: &pb.DeviceFrame_Hello{Hello: hello}}
	if s.version2 {
		hello.AnnounceLarge = true
		err = d.fillHello(frame)
	}
	if err == nil {
		first, err = s.sayHello(conn, frame)
	}
	if d.strayHello = d.strayHello || err != nil; err == nil && first[0].GetWelcome() == nil {
		err = Goodbye{first[0].GetGoodbye()}
		d.takeBack(frame.GetFrames())
	}
	if err != nil {
		conn.Close()
	}
	return conn, first, err
}

// fillHello adds the replica's first requests. It sends no others before they are answered.
func (d *Device) fillHello(hello *pb.DeviceFrame) error {
	return d.do(func(r *Replica, now time.Time) (Output, error) {
		out, err := r.Hello(now)
		if err == nil {
			hello.Frames, out.Frames = out.Frames, nil
			hello.History, hello.Frames[0].History = hello.Frames[0].History, nil
		}
		return out, err
	})
}

// takeBack queues the appends of a refused hello again. Their outcome is not unknown: a gateway attempts none before
// its welcome.
func (d *Device) takeBack(requests []*pb.DeviceFrame) {
	var answers []*pb.GatewayFrame
	unsent := &pb.GatewayFrame_Problem{Problem: &pb.Problem{Title: link.NotAttempted}}
	for _, request := range requests {
		if request.GetAppend() != nil {
			answers = append(answers, &pb.GatewayFrame{Id: request.GetId(), Content: unsent})
		}
	}
	_ = d.do(func(r *Replica, now time.Time) (Output, error) { return r.Receive(now, answers...) })
}

// sayHello returns the frames from the welcome or a goodbye on. A receipt of another device may overtake those.
func (s *session) sayHello(conn Conn, hello *pb.DeviceFrame) ([]*pb.GatewayFrame, error) {
	s.watchdog.sending(hello)
	if err := conn.Send(s.ctx, hello); err != nil {
		return nil, err
	}
	for {
		f, err := s.receive(conn)
		if err != nil {
			return nil, err
		}
		for parts := unpack(f); len(parts) > 0; parts = parts[1:] {
			if parts[0].GetWelcome() != nil || parts[0].GetGoodbye() != nil {
				return parts, nil
			}
		}
	}
}

func (d *Device) begin(s *session, welcome *pb.Welcome) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.session = s; s.ctx.Err() == nil {
		d.status.ClusterAvailable = true
		d.status.ReceiptsOnScreen = s.version2
		d.setPhase(Online, nil)
	}
	if !s.version2 {
		_ = d.doLocked((*Replica).Connected)
	}
}
