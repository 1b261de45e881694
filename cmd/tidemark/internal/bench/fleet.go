package bench

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gobwas/ws"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/auth/pki"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/load"
)

// Fleet is many devices of one gateway. Each follows its user's inbox, and comes again as it is told to. Its exported
// methods are those of package net/rpc, and are called one at a time.
type Fleet struct {
	ctx          context.Context
	address, url string
	tls          *tls.Config
	devices      []*connected
	// online counts the devices that have caught up, and arrived the arrivals.
	online, arrived atomic.Int64
	// dropping keeps devices from connecting.
	dropping sync.RWMutex
	acks     fleetAcks

	mu       sync.Mutex // guards the fields below
	arrivals []Arrival
	wrong    error
}

// Arrival is a message at a device: its client time, and when it came, in nanoseconds since 1970.
type Arrival struct{ Sent, At int64 }

// Site is where devices connect. CA is empty for no TLS.
type Site struct{ Address, CA string }

// Device names a device.
type Device struct{ User, Name string }

type connected struct {
	Device
	// from is its address, or nil.
	from net.Addr
	// tls keeps the ticket by which it resumes its TLS session, as phones and browsers do; nil for no TLS.
	tls *tls.Config
	// inbox and broadcast are the last SeqIds that the device has.
	inbox, broadcast uint64
	conn             atomic.Pointer[net.TCPConn]
	prepared         atomic.Pointer[attempt]
}

const (
	// firstRetry bounds the random pause of a device that was told none.
	firstRetry = time.Second
	// pingInterval is below the default heartbeat of a gateway.
	pingInterval = 20 * time.Second
	readerBytes  = 1 << 10
	// connectGap keeps new devices somewhat below the rate at which a gateway takes them.
	connectGap = 1400 * time.Microsecond
	// devicesPerAddress keeps the kernel from searching long for a free port.
	devicesPerAddress = 2000
	// fleetPatience bounds each wait for the devices.
	fleetPatience = 3 * time.Minute
)

func inboxOf(user string) string { return "inbox/" + user }

// Aim comes first.
func (f *Fleet) Aim(site Site, _ *struct{}) (err error) {
	if f.address, f.url = site.Address, "ws://"+site.Address+"/v1/connect"; site.CA != "" {
		f.url = "wss" + f.url[len("ws"):]
		f.tls, err = pki.Files{CA: site.CA}.ClientConfig()
	}
	return err
}

// Add starts devices, and returns when all are online.
func (f *Fleet) Add(devices []Device, _ *struct{}) error {
	began := time.Now()
	for n, named := range devices {
		if err := load.SleepUntil(f.ctx, began.Add(time.Duration(n)*connectGap)); err != nil {
			return err
		}
		d := &connected{Device: named}
		if host := len(f.devices) / devicesPerAddress; host > 0 && runtime.GOOS == "linux" {
			d.from = &net.TCPAddr{IP: net.IPv4(127, 0, 0, byte(1+host))}
		}
		if d.tls = f.tls.Clone(); d.tls != nil {
			d.tls.ClientSessionCache = tls.NewLRUClientSessionCache(1)
		}
		f.devices = append(f.devices, d)
		go func() {
			for f.ctx.Err() == nil {
				time.Sleep(f.connect(d))
			}
		}()
	}
	return f.await("devices are online", &f.online, len(f.devices))
}

// Online says how many devices have caught up.
func (f *Fleet) Online(_ struct{}, online *int) error {
	*online = int(f.online.Load())
	return nil
}

// Await returns when so many messages have arrived since the last Take.
func (f *Fleet) Await(messages int, _ *struct{}) error {
	return f.await("messages have arrived", &f.arrived, messages)
}

// Take waits for so many messages, and returns them. It fails if there are more, or if any was out of order.
func (f *Fleet) Take(messages int, arrivals *[]Arrival) error {
	err := f.Await(messages, nil)
	runtime.GC() // or the garbage of this run delays the devices in the next
	f.mu.Lock()
	defer f.mu.Unlock()
	*arrivals, f.arrivals = f.arrivals, nil
	switch f.arrived.Store(0); {
	case f.wrong != nil:
		return f.wrong
	case len(*arrivals) > messages:
		return fmt.Errorf("%d messages have arrived, of %d", len(*arrivals), messages)
	}
	return err
}

// Prepare has each device prepare its next connection, so that all can come in the same moment.
func (f *Fleet) Prepare(struct{}, *struct{}) error {
	for _, d := range f.devices {
		d.prepared.Store(f.prepare(d))
	}
	runtime.GC()
	return nil
}

// Drop breaks all connections, and only then lets the devices come again. From now on the process has a low
// priority: real devices bring their own processors.
func (f *Fleet) Drop(struct{}, *struct{}) error {
	f.dropping.Lock()
	defer f.dropping.Unlock()
	err := yield()
	for _, d := range f.devices {
		if conn := d.conn.Load(); conn != nil {
			conn.Close()
		}
	}
	return err
}

// connect serves one session, and returns how long to wait before the next one. A device that was online comes
// again at once, which is the worst for the gateway.
func (f *Fleet) connect(d *connected) (pause time.Duration) {
	conn, early, err := f.dial(d)
	if err != nil {
		return rand.N(firstRetry)
	}
	defer conn.Close()
	in := early
	if early == nil {
		in = bufio.NewReaderSize(conn, readerBytes)
	}
	hello := &pb.Hello{
		User: d.User, Device: d.Name,
		Subscribe: []*pb.Follow{{Timeline: inboxOf(d.User), AfterSeqId: d.inbox}},
	}
	send(conn, &pb.DeviceFrame{Request: &pb.DeviceFrame_Hello{Hello: hello}})
	var ping *time.Timer
	ping = time.AfterFunc(time.Hour, func() {
		if send(conn, &pb.DeviceFrame{Request: &pb.DeviceFrame_Ping{Ping: &pb.Ping{}}}) {
			ping.Reset(pingInterval)
		}
	})
	ping.Reset(rand.N(pingInterval))
	defer ping.Stop()
	return f.receive(d, conn, in)
}

// send makes one write, so a ping cannot come in the middle of another frame.
func send(conn net.Conn, request *pb.DeviceFrame) (sent bool) {
	encoded, _ := proto.Marshal(request)
	_, err := conn.Write(ws.MustCompileFrame(ws.MaskFrameInPlace(ws.NewBinaryFrame(encoded))))
	return err == nil
}

func readFrame(in io.Reader) (*pb.GatewayFrame, error) {
	header, err := ws.ReadHeader(in)
	if err != nil {
		return nil, err
	}
	payload, frame := make([]byte, min(header.Length, tidemark.MaxPageBytes)), &pb.GatewayFrame{}
	if _, err := io.ReadFull(in, payload); err != nil {
		return nil, err
	}
	return frame, proto.Unmarshal(payload, frame)
}

func (f *Fleet) receive(d *connected, conn net.Conn, in io.Reader) (pause time.Duration) {
	const subscriptions = 2 // the inbox, and the broadcasts
	for caughtUp := 0; ; {
		news, err := readFrame(in)
		if err != nil || news.GetGoodbye() != nil {
			if caughtUp == subscriptions {
				f.online.Add(-1)
			} else if err != nil {
				return rand.N(firstRetry)
			}
			return time.Duration(news.GetGoodbye().GetRetryAfterMillis()) * time.Millisecond
		}
		if mark := news.GetCaughtUp(); mark != nil {
			if mark.GetTimeline() == broadcastTimeline {
				d.broadcast = mark.GetSeqId()
			}
			if caughtUp++; caughtUp == subscriptions {
				f.online.Add(1)
			}
		}
		for _, m := range news.GetMessages().GetMessages() {
			f.got(d, m)
		}
		f.acks.answer(conn, d, news)
	}
}

func (f *Fleet) got(d *connected, m *pb.Message) {
	last, now := &d.inbox, time.Now().UnixNano()
	if m.GetTimeline() == broadcastTimeline {
		last = &d.broadcast
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if *last++; m.GetSeqId() != *last {
		f.wrong = fmt.Errorf("%v got message %d of %s in place of %d", d.Device, m.GetSeqId(), m.GetTimeline(), *last)
	}
	if m.GetType() == tidemark.ParticipationType {
		return
	}
	f.arrivals = append(f.arrivals, Arrival{m.GetClientTime().AsTime().UnixNano(), now})
	f.arrived.Add(1)
}

// await polls until a count has reached a number.
func (f *Fleet) await(what string, count *atomic.Int64, want int) error {
	ctx, cancel := context.WithTimeout(f.ctx, fleetPatience)
	defer cancel()
	for tick := time.Tick(time.Millisecond); count.Load() < int64(want); {
		select {
		case <-tick:
		case <-ctx.Done():
			return fmt.Errorf("%d of %d %s: %w", count.Load(), want, what, ctx.Err())
		}
	}
	return nil
}
