package bench

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gobwas/ws"
	"github.com/gobwas/ws/wsutil"
	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/gateway"
	pb "tidemark/rpc/tidemarkv1"
)

// fleet is many devices of one gateway. Each follows its user's inbox, and comes again as it is told to.
type fleet struct {
	address string
	tls     *tls.Config
	// got is called for each message that a device gets.
	got atomic.Pointer[func(*pb.Message)]
	// online counts the devices that have caught up, and heads the times that one was too slow for its messages.
	online, heads atomic.Int64

	devices []*connected
	running sync.WaitGroup
	// dropping keeps devices from connecting.
	dropping sync.RWMutex
}

// connected is one device.
type connected struct {
	user, name string
	// after is the last SeqId of the inbox that the device has.
	after uint64
	conn  atomic.Pointer[net.Conn]
}

const (
	// firstRetry bounds the random pause of a device that was told none.
	firstRetry = time.Second
	// pingInterval is below the default heartbeat of a gateway.
	pingInterval = 20 * time.Second
	readerBytes  = 1 << 10
)

func inboxOf(user string) string { return "inbox/" + user }

// add starts a device, which runs until ctx ends.
func (f *fleet) add(ctx context.Context, user, name string) {
	d := &connected{user: user, name: name}
	f.devices = append(f.devices, d)
	f.running.Go(func() {
		for ctx.Err() == nil {
			select {
			case <-time.After(f.connect(ctx, d)):
			case <-ctx.Done():
			}
		}
	})
}

// connect serves one session, and returns how long to wait before the next one. A device that was online comes
// again at once, which is the worst for the gateway.
func (f *fleet) connect(ctx context.Context, d *connected) (pause time.Duration) {
	dialer := ws.Dialer{Protocols: []string{gateway.ProtobufProtocol}, TLSConfig: f.tls}
	f.dropping.RLock()
	address := f.address
	f.dropping.RUnlock()
	conn, early, _, err := dialer.Dial(ctx, address)
	if err != nil {
		return rand.N(firstRetry)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	d.conn.Store(&conn)
	var in io.Reader = early
	if early == nil {
		in = bufio.NewReaderSize(conn, readerBytes)
	}
	hello := &pb.Hello{
		User: d.user, Device: d.name, Subscribe: []*pb.Follow{{Timeline: inboxOf(d.user), AfterSeqId: d.after}},
	}
	send(conn, &pb.DeviceFrame{Request: &pb.DeviceFrame_Hello{Hello: hello}})
	var ping *time.Timer
	ping = time.AfterFunc(time.Hour, func() {
		send(conn, &pb.DeviceFrame{Request: &pb.DeviceFrame_Ping{Ping: &pb.Ping{}}})
		ping.Reset(pingInterval)
	})
	ping.Reset(rand.N(pingInterval))
	defer ping.Stop()
	return f.receive(d, in)
}

// send ignores errors, because the receiver gets them too.
func send(conn net.Conn, request *pb.DeviceFrame) {
	encoded, _ := proto.Marshal(request)
	_ = wsutil.WriteClientBinary(conn, encoded)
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

func (f *fleet) receive(d *connected, in io.Reader) (pause time.Duration) {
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
		if news.GetCaughtUp() != nil {
			if caughtUp++; caughtUp == subscriptions {
				f.online.Add(1)
			}
		}
		if news.GetHead() != nil {
			f.heads.Add(1)
		}
		for _, m := range news.GetMessages().GetMessages() {
			if m.GetTimeline() != broadcastTimeline {
				d.after = m.GetSeqId()
			}
			if got := f.got.Load(); got != nil {
				(*got)(m)
			}
		}
	}
}

// drop breaks all connections, and only then lets the devices come again. Otherwise the first ones would take the
// processors, and the last ones be dropped many seconds later.
func (f *fleet) drop() {
	f.dropping.Lock()
	defer f.dropping.Unlock()
	for _, d := range f.devices {
		if conn := d.conn.Load(); conn != nil {
			(*conn).Close()
		}
	}
}

// fleetPatience bounds each wait for the devices.
const fleetPatience = 2 * time.Minute

// await polls until a count has reached a number.
func await(ctx context.Context, what string, count *atomic.Int64, want int) error {
	ctx, cancel := context.WithTimeout(ctx, fleetPatience)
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
