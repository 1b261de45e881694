package rush

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/load"
)

// These are the times of package device.
const (
	welcomeTime     = 30 * time.Second
	maxPingInterval = 25 * time.Second
	maxPingGap      = 5 * time.Minute
	defaultPause    = time.Second
)

var (
	errRestart = errors.New("the app has ended")
	errSilent  = errors.New("the gateway is silent")
)

// link is one connection of a phone. The phone's mutex guards it.
type link struct {
	ctx    context.Context
	hangUp context.CancelCauseFunc
	conn   device.Conn
	lastID uint64
	// In version 2 of the protocol, leaving has the requests of the current step, or is nil.
	version2 bool
	leaving  *pb.DeviceFrame
	// named says that a frame has named the history. crowded is that of the frame that is being taken.
	named, crowded bool
	reporting
	// mergesReceipts is that of the welcome.
	mergesReceipts bool
	// waiting has the requests without an answer, the oldest first, and busy their kinds.
	waiting []question
	busy    [kinds]bool
	// greeted says that the first answer has come, and live that the inbox has caught up.
	greeted, live bool
	listing
	// streamed is the last SeqId of the inbox that the subscription has told of.
	streamed uint64
	// These are the requests of the app that have yet to be sent.
	watchDue, readersDue, typingDue bool
	// Each of these times is zero if nothing waits for it. timer fires at wake, which is not after any of them.
	pausedUntil, ackAt, renewAt, wake time.Time
	pingedAt, sentAt, heardAt         time.Time
	pingInterval                      time.Duration
	timer                             *time.Timer
}

// question is a request without an answer. answered is called only if it succeeds, and failed only otherwise.
type question struct {
	id       uint64
	kind     kind
	at       time.Time
	answered func(*pb.GatewayFrame)
	failed   func()
}

// stayConnected runs until the fleet ends.
func (p *phone) stayConnected() {
	for p.ctx.Err() == nil {
		err := p.connect()
		if errors.Is(err, errRestart) {
			continue
		}
		pause := rand.N(defaultPause)
		if bye, ok := errors.AsType[device.Goodbye](err); ok && bye.GetTitle() != "REPLACED" {
			pause = p.refused(bye.Problem)
		}
		p.lastError.Store(&err)
		p.step(func(now time.Time) { p.failing(now) })
		_ = load.SleepUntil(p.ctx, time.Now().Add(pause)) // the loop ends with the context
	}
}

// connect serves one connection, and returns why it has ended.
func (p *phone) connect() error {
	ended, hangUp := context.WithCancelCause(p.ctx)
	defer hangUp(nil)
	silence := time.AfterFunc(welcomeTime, func() { hangUp(errSilent) })
	defer silence.Stop()
	hello, err := p.hello(p.name)
	if err != nil {
		return err
	}
	dial := p.dial
	if p.released.Load() {
		dial = dial.Version1()
	}
	conn, version2, err := dial.Negotiate(ended)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ended, conn.Close)()
	ctx := context.WithoutCancel(ended) // the library would watch it anew for each frame
	l := &link{ctx: ctx, hangUp: hangUp, conn: conn, version2: version2, pingInterval: maxPingInterval}
	l.timer = time.AfterFunc(time.Hour, func() { p.step(func(time.Time) { l.wake = time.Time{} }) })
	defer l.timer.Stop()
	if !version2 {
		welcome, err := p.greet(ended, conn, hello)
		if silence.Stop(); err != nil {
			return err
		}
		p.step(func(now time.Time) { p.beginAfter(l, welcome, now) })
	} else {
		p.step(func(now time.Time) { p.beginWith(l, hello, silence, now) })
	}
	defer p.step(func(time.Time) { p.unlink() })
	for ended.Err() == nil {
		parts, err := p.next(ctx, conn)
		if err != nil {
			hangUp(err)
			break
		}
		p.step(func(now time.Time) {
			l.heardAt = now
			for _, part := range parts {
				if p.link == l {
					p.receive(part, now)
				}
			}
		})
	}
	return context.Cause(ended)
}

// beginAfter begins a connection of version 1.
func (p *phone) beginAfter(l *link, welcome *pb.Welcome, now time.Time) {
	p.link = l
	p.beginListing()
	p.beginScreens()
	l.welcomed(welcome, now)
	l.watchDue = p.onScreen != nil
	l.readersDue = p.onScreen != nil
}

// beginWith begins a connection of version 2, whose first requests go with the hello.
func (p *phone) beginWith(l *link, hello *pb.DeviceFrame, silence *time.Timer, now time.Time) {
	p.link = l
	p.beginListing()
	p.beginScreens()
	l.pingedAt = now // the first ping follows the welcome
	hello.GetHello().AnnounceLarge = true
	p.ask(hello, question{kind: renewing, answered: func(f *pb.GatewayFrame) {
		silence.Stop()
		l.pingedAt = time.Time{}
		l.welcomed(f.GetWelcome(), time.Now())
	}})
	p.askFirst(now)
	if l.resumes || p.history == nil {
		p.follow()
	}
	if p.history != nil {
		p.sendOutbox()
	}
}

// hello has a new token, as that of an app has when it starts.
func (f *fleet) hello(user string) (*pb.DeviceFrame, error) {
	token, err := f.sign(user)
	hello := &pb.Hello{User: user, Device: deviceName, Token: token}
	return &pb.DeviceFrame{Id: 1, Request: &pb.DeviceFrame_Hello{Hello: hello}}, err
}

// greet sends a hello alone, and waits for its answer.
func (f *fleet) greet(ctx context.Context, conn device.Conn, hello *pb.DeviceFrame) (*pb.Welcome, error) {
	f.traffic.sent(hello)
	err := conn.Send(ctx, hello)
	for err == nil {
		var parts []*pb.GatewayFrame
		if parts, err = f.next(ctx, conn); err == nil && parts[0].GetWelcome() != nil {
			return parts[0].GetWelcome(), nil
		}
	}
	return nil, err
}

// next returns the parts of the next frame. A goodbye is an error.
func (f *fleet) next(ctx context.Context, conn device.Conn) ([]*pb.GatewayFrame, error) {
	frame, err := conn.Receive(ctx)
	if err != nil {
		return nil, err
	}
	parts := partsOf(frame)
	if f.traffic.received(parts); frame.GetGoodbye() != nil {
		return nil, device.Goodbye{Problem: frame.GetGoodbye()}
	}
	return parts, nil
}

func partsOf(f *pb.GatewayFrame) []*pb.GatewayFrame {
	if parts := f.GetFrames(); len(parts) > 0 {
		return parts
	}
	return []*pb.GatewayFrame{f}
}

// welcomed has the token renewed after half of its life.
func (l *link) welcomed(welcome *pb.Welcome, now time.Time) {
	l.mergesReceipts = welcome.GetMergesReceipts()
	heartbeat := time.Duration(welcome.GetHeartbeatMillis()) * time.Millisecond
	l.pingInterval = min(max(heartbeat, time.Second/10), maxPingInterval)
	if l.renewAt = (time.Time{}); welcome.ExpiresInMillis != nil {
		l.renewAt = now.Add(time.Duration(welcome.GetExpiresInMillis()/2) * time.Millisecond)
	}
}

// unlink forgets the connection. What it has not confirmed is sent again, with the same id.
func (p *phone) unlink() {
	p.link = nil
	p.inbox.subscribed = false
	p.inbox.reportAgain()
	for _, t := range p.threads {
		t.subscribed = false
		t.reportAgain()
	}
	for _, o := range p.outbox {
		o.request = 0
	}
}

// isDue reports whether a time has come. If it has not, the phone takes a step then.
func (l *link) isDue(at, now time.Time) bool {
	if !now.Before(at) {
		return true
	}
	if l.wake.IsZero() || at.Before(l.wake) {
		l.wake = at
		l.timer.Reset(at.Sub(now))
	}
	return false
}

// write gives a request an id, and sends it.
func (p *phone) write(request *pb.DeviceFrame) {
	p.link.lastID++
	request.Id = p.link.lastID
	p.post(request)
}

// post sends a request at once in version 1, and otherwise at the end of the step.
func (p *phone) post(request *pb.DeviceFrame) {
	if l := p.link; l.leaving != nil {
		l.leaving.Frames = append(l.leaving.Frames, request)
	} else if l.leaving = request; !l.version2 {
		p.flush()
	}
}

// flush never blocks: a socket has room for all requests that may be unanswered.
func (p *phone) flush() {
	l := p.link
	if l.leaving == nil {
		return
	}
	if l.version2 && !l.named {
		l.leaving.History = p.history
		l.named = p.history != nil
	}
	p.traffic.sent(l.leaving)
	_ = l.conn.Send(l.ctx, l.leaving) // the reader gets the error too, or a goodbye that says more
	l.leaving = nil
	l.sentAt = time.Now()
}

// ask sends a request. The callbacks of the question may be nil.
func (p *phone) ask(request *pb.DeviceFrame, q question) {
	p.write(request)
	q.id = request.GetId()
	q.at = time.Now()
	p.link.busy[q.kind] = true
	p.link.waiting = append(p.link.waiting, q)
}

func (p *phone) answer(f *pb.GatewayFrame, now time.Time) {
	l := p.link
	at := slices.IndexFunc(l.waiting, func(q question) bool { return q.id == f.GetId() })
	if at < 0 { // a pong
		return
	}
	q := l.waiting[at]
	l.waiting = slices.Delete(l.waiting, at, at+1)
	l.busy[q.kind] = false
	switch {
	case f.GetProblem() == nil:
		if p.failingSince = (time.Time{}); q.answered != nil {
			q.answered(f)
		}
	case q.kind == signalling: // a signal may be lost
		p.refused(f.GetProblem())
	default:
		if f.GetProblem().GetTitle() != "NOT_ATTEMPTED" { // otherwise an earlier request has caused the pause
			p.pause(f.GetProblem(), now)
		}
		if q.failed != nil {
			q.failed()
		}
	}
}

func (p *phone) pause(problem *pb.Problem, now time.Time) {
	p.failing(now)
	p.link.pausedUntil = now.Add(p.refused(problem))
}

func (p *phone) failing(now time.Time) {
	if p.failingSince.IsZero() {
		p.failingSince = now
	}
}

// refused returns how long to wait after a problem. One that would only come again ends the run.
func (p *phone) refused(problem *pb.Problem) time.Duration {
	err := fmt.Errorf("%s got %s: %s", p.name, problem.GetTitle(), problem.GetDetail())
	p.lastError.Store(&err)
	if problem.RetryAfterMillis == nil {
		if problem.GetStatus() < 500 {
			p.fail(err)
		}
		return defaultPause
	}
	return time.Duration(problem.GetRetryAfterMillis()) * time.Millisecond
}
