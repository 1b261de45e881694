package rush

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"tidemark/device"
	"tidemark/internal/testbed/load"
	pb "tidemark/rpc/tidemarkv1"
)

// These are the times of package device.
const (
	welcomeTime     = 30 * time.Second
	maxPingInterval = 25 * time.Second
	defaultPause    = time.Second
)

var (
	errRestart = errors.New("the app has ended")
	errSilent  = errors.New("the gateway is silent")
)

// link is one connection of a phone after its welcome. The phone's mutex guards it.
type link struct {
	ctx    context.Context
	hangUp context.CancelCauseFunc
	conn   device.Conn
	lastID uint64
	// mergesReceipts is that of the welcome.
	mergesReceipts bool
	// tags says that the gateway knows them, and that the cluster has not said otherwise.
	tags bool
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
	pausedUntil, ackAt, pingAt, renewAt, wake time.Time
	pingInterval                              time.Duration
	timer                                     *time.Timer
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
	conn, welcome, err := p.greet(ended, p.dial, p.name)
	if silence.Stop(); err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ended, conn.Close)()
	ctx := context.WithoutCancel(ended) // the library would watch it anew for each frame
	l := &link{ctx: ctx, hangUp: hangUp, conn: conn, mergesReceipts: welcome.GetMergesReceipts()}
	heartbeat := time.Duration(welcome.GetHeartbeatMillis()) * time.Millisecond
	l.pingInterval = min(max(heartbeat, time.Second/10), maxPingInterval)
	l.timer = time.AfterFunc(time.Hour, func() { p.step(func(time.Time) { l.wake = time.Time{} }) })
	defer l.timer.Stop()
	p.step(func(now time.Time) {
		p.link = l
		p.beginListing(welcome.GetKnowsDialogs())
		p.beginScreens(welcome.GetKnowsTags())
		l.pingAt = now
		l.welcomed(welcome, now)
		l.watchDue = p.onScreen != nil
		l.readersDue = p.onScreen != nil
	})
	defer p.step(func(time.Time) { p.unlink() })
	for ended.Err() == nil {
		f, err := conn.Receive(ctx)
		if f.GetGoodbye() != nil {
			p.traffic.received(f)
			err = device.Goodbye{Problem: f.GetGoodbye()}
		}
		if err != nil {
			hangUp(err)
			break
		}
		p.traffic.received(f)
		p.step(func(now time.Time) {
			if p.link == l {
				p.receive(f, now)
			}
		})
	}
	return context.Cause(ended)
}

// greet connects with a new token, as an app does when it starts.
func (f *fleet) greet(ctx context.Context, dial device.Dialer, user string) (device.Conn, *pb.Welcome, error) {
	token, err := f.sign(user)
	if err != nil {
		return nil, nil, err
	}
	conn, err := dial(ctx)
	if err != nil {
		return nil, nil, err
	}
	hello := &pb.DeviceFrame{
		Id: 1, Request: &pb.DeviceFrame_Hello{Hello: &pb.Hello{User: user, Device: deviceName, Token: token}},
	}
	f.traffic.sent(hello)
	var answer *pb.GatewayFrame
	for err = conn.Send(ctx, hello); err == nil && answer.GetWelcome() == nil; {
		if answer, err = conn.Receive(ctx); answer.GetGoodbye() != nil {
			f.traffic.received(answer)
			err = device.Goodbye{Problem: answer.GetGoodbye()}
		}
	}
	if err != nil {
		conn.Close()
		return nil, nil, err
	}
	f.traffic.received(answer)
	return conn, answer.GetWelcome(), nil
}

// welcomed has the token renewed after half of its life.
func (l *link) welcomed(welcome *pb.Welcome, now time.Time) {
	if l.renewAt = (time.Time{}); welcome.ExpiresInMillis != nil {
		l.renewAt = now.Add(time.Duration(welcome.GetExpiresInMillis()/2) * time.Millisecond)
	}
}

// unlink forgets the connection. What it has not confirmed is sent again, with the same id.
func (p *phone) unlink() {
	p.link = nil
	p.inbox.subscribed = false
	for _, t := range p.threads {
		t.subscribed = false
	}
	for _, o := range p.outbox {
		o.sending = false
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

// write never blocks: a socket has room for all requests that may be unanswered.
func (p *phone) write(request *pb.DeviceFrame) {
	l := p.link
	l.lastID++
	request.Id = l.lastID
	p.traffic.sent(request)
	_ = l.conn.Send(l.ctx, request) // the reader gets the error too, or a goodbye that says more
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
	case q.kind == counting && isTooOld(f.GetProblem()) && (l.dialogs || !l.retryAt.IsZero()):
		p.fallBack(now)
	case q.kind == showing && isTooOld(f.GetProblem()):
		l.tags = false
	case q.kind == signalling: // a signal may be lost
		p.refused(f.GetProblem())
	default:
		if p.pause(f.GetProblem(), now); q.failed != nil {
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
