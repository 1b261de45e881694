package rush

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/load"
)

const (
	// connectGap keeps the first connections below the rate at which a gateway takes sessions.
	connectGap = 1500 * time.Microsecond
	// maxConnecting bounds the phones that are in their first start.
	maxConnecting = 200
	// patience is how long a wait may make no progress.
	patience  = 2 * time.Minute
	lookEvery = 50 * time.Millisecond
)

// fleet is the phones of all users who are online.
type fleet struct {
	*population
	// ctx ends with fail, and has its error as the cause.
	ctx     context.Context
	fail    context.CancelCauseFunc
	dial    device.Dialer
	sign    signer
	checker *checker
	traffic traffic
	// released says that the phones offer only version 1 of the protocol.
	released atomic.Bool
	// receiver gets the notifications of the users who have no phone here.
	receiver receiver
	// lastError is the last failure that a phone has retried after.
	lastError atomic.Pointer[error]
	phones    []*phone
	running   sync.WaitGroup

	mu sync.Mutex // guards the fields below
	// starts has how long the apps took to start since takeStarts, and startCount counts all starts.
	starts     load.Histogram
	startCount int
}

// newFleet connects nothing. The caller sets dial, and calls close.
func newFleet(ctx context.Context, p *population, sign signer) *fleet {
	f := &fleet{population: p, sign: sign, checker: newChecker(p), starts: load.NewHistogram()}
	f.ctx, f.fail = context.WithCancelCause(ctx)
	f.released.Store(p.ReleasedDevices)
	for user := range p.Online {
		f.phones = append(f.phones, newPhone(f, user))
	}
	return f
}

func (f *fleet) close() {
	f.fail(nil)
	f.running.Wait()
}

// connect starts each phone for the first time. It reads its inbox, where the joins are, and its list.
func (f *fleet) connect(progress func(done int)) error {
	for n, p := range f.phones {
		if err := f.await(func() int { return n - maxConnecting - f.startsSoFar() }); err != nil {
			return fmt.Errorf("devices do not connect: %w", err)
		}
		p.step(func(now time.Time) { p.startedAt = now })
		f.running.Go(p.stayConnected)
		progress(n)
		time.Sleep(connectGap)
	}
	return f.settle()
}

// downgrade starts each app again, with version 1 of the protocol.
func (f *fleet) downgrade() error {
	f.released.Store(true)
	for _, p := range f.phones {
		p.restart()
		time.Sleep(connectGap)
	}
	return f.settle()
}

func (f *fleet) started(took time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.startCount++
	f.starts.Record(took)
}

func (f *fleet) startsSoFar() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.startCount
}

func (f *fleet) takeStarts() load.Latency {
	f.mu.Lock()
	defer f.mu.Unlock()
	latency := f.starts.Latency()
	f.starts = load.NewHistogram()
	return latency
}

// behind returns the longest that any phone has waited for the servers, and how many phones are not idle.
func (f *fleet) behind() (longest time.Duration, busy int) {
	for _, p := range f.phones {
		waited, idle := p.behind(time.Now())
		if longest = max(longest, waited); !idle {
			busy++
		}
	}
	return longest, busy
}

// settle waits until each message has reached everybody, each mark is confirmed, and no phone has more to ask.
func (f *fleet) settle() error {
	err := f.await(func() int {
		_, flying := f.checker.counts()
		return int(flying)
	})
	if lost := f.checker.lost(); lost != nil && f.ctx.Err() == nil {
		return fmt.Errorf("%w: %w", lost, err)
	}
	if err != nil {
		return err
	}
	err = f.await(func() int {
		for _, p := range f.phones {
			p.hurry()
		}
		_, busy := f.behind()
		return busy
	})
	if err != nil && f.ctx.Err() == nil {
		return fmt.Errorf("devices get no answers: %w", err)
	}
	return err
}

// await waits until nothing is left, for as long as it becomes less.
func (f *fleet) await(left func() int) error {
	for least, since := left(), time.Now(); least > 0; {
		if load.SleepUntil(f.ctx, time.Now().Add(lookEvery)) != nil {
			break
		}
		if now := left(); now < least {
			least = now
			since = time.Now()
		} else if last := f.lastError.Load(); time.Since(since) > patience && last != nil {
			return fmt.Errorf("no progress for %v; the last failure: %w", patience, *last)
		} else if time.Since(since) > patience {
			return fmt.Errorf("no progress for %v", patience)
		}
	}
	return context.Cause(f.ctx)
}

// traffic counts what passes between all phones and the gateways.
type traffic struct {
	// requests and frames count by the number of the field that a frame or a part of one has.
	requests, frames [64]atomic.Int64
	// framesUp and framesDown are the messages of the WebSockets.
	framesUp, framesDown atomic.Int64
	// up and down are the bytes on the sockets, with those of TLS.
	up, down atomic.Int64
}

var (
	requestFields = (&pb.DeviceFrame{}).ProtoReflect().Descriptor().Oneofs().ByName("request")
	frameFields   = (&pb.GatewayFrame{}).ProtoReflect().Descriptor().Oneofs().ByName("content")
	reportField   = (&pb.DeviceFrame{}).ProtoReflect().Descriptor().Fields().ByName("report")
)

// sent counts a bare request for the confirmation of reports as a report too.
func (t *traffic) sent(f *pb.DeviceFrame) {
	t.framesUp.Add(1)
	for _, part := range append([]*pb.DeviceFrame{f}, f.GetFrames()...) {
		field := part.ProtoReflect().WhichOneof(requestFields)
		if field != nil {
			t.requests[field.Number()].Add(1)
		}
		if field == nil || part.GetReport() != nil {
			t.requests[reportField.Number()].Add(1)
		}
	}
}

func (t *traffic) received(parts []*pb.GatewayFrame) {
	t.framesDown.Add(1)
	for _, f := range parts {
		// A newer gateway may have more fields.
		if field := f.ProtoReflect().WhichOneof(frameFields); field != nil {
			t.frames[field.Number()].Add(1)
		}
	}
}

// byName returns counts by the names of the fields of a frame.
func byName(counts *[64]atomic.Int64, frame proto.Message) counters {
	named, fields := counters{}, frame.ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		named[string(fields.Get(i).Name())] = float64(counts[fields.Get(i).Number()].Load())
	}
	return named
}

// webClient returns a client whose bytes are counted. It resumes TLS sessions, as phones and browsers do.
func (t *traffic) webClient(trust *tls.Config) *http.Client {
	trust.ClientSessionCache = tls.NewLRUClientSessionCache(0)
	return &http.Client{Transport: &http.Transport{
		TLSClientConfig: trust, DisableKeepAlives: true,
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, network, address)
			if err != nil {
				return nil, err
			}
			_ = conn.(*net.TCPConn).SetLinger(0) // otherwise each app start keeps a port taken for a minute
			return countedConn{conn, t}, nil
		},
	}}
}

type countedConn struct {
	net.Conn
	traffic *traffic
}

func (c countedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.traffic.down.Add(int64(n))
	return n, err
}

func (c countedConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	c.traffic.up.Add(int64(n))
	return n, err
}
