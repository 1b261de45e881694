package bridge

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
)

const subprotocol1, subprotocol2 = "tidemark.v1.proto", "tidemark.v2.proto"

var subprotocols = []string{subprotocol2, subprotocol1}

// offers has one more that is never chosen. It tells the gateway that the socket confirms checkpoints.
var offers = append(slices.Clone(subprotocols), "tidemark.credit")

// maxUnreadFrames is how many frames wait for the device before the app's socket has to.
const maxUnreadFrames = 8

var socketSchemes = map[string]string{"http": "ws", "https": "wss", "ws": "ws", "wss": "wss"}

// socketURL is empty unless gateway is an address.
func socketURL(gateway string) string {
	scheme, rest, _ := strings.Cut(strings.TrimRight(gateway, "/"), "://")
	if socketSchemes[scheme] == "" || rest == "" {
		return ""
	}
	return socketSchemes[scheme] + "://" + rest + "/v1/connect"
}

// dialer has the app open WebSockets. It chooses among gateways as device.WebSocket does.
type dialer struct {
	host      *host
	gateways  []string
	turn      atomic.Uint32
	elsewhere atomic.Pointer[string]
}

func newDialer(h *host, gateways []string) *dialer {
	d := &dialer{host: h, gateways: gateways}
	d.turn.Store(rand.Uint32())
	return d
}

func (d *dialer) nextURL() string {
	url := socketURL(d.gateways[d.turn.Add(1)%uint32(len(d.gateways))])
	named := d.elsewhere.Swap(nil)
	if named != nil && (strings.HasPrefix(*named, "wss:") || !strings.HasPrefix(url, "wss:")) {
		return *named
	}
	return url
}

func (d *dialer) dial(ctx context.Context) (device.Conn, error) {
	s := &socket{dialer: d, ready: make(chan struct{}), frames: make(chan []byte, maxUnreadFrames)}
	s.ctx, s.end = context.WithCancelCause(ctx)
	s.id = d.host.sockets.add(s)
	open := message{Type: "socketOpen", Socket: s.id, URL: d.nextURL(), Protocols: offers}
	if err := d.host.mailbox.deliver(s.ctx, open); err != nil {
		d.host.sockets.remove(s.id)
		return nil, err
	}
	select {
	case <-s.ready:
	case <-s.ctx.Done():
	}
	select {
	case <-s.ready: // also if it has ended since, because it may have brought a goodbye
		return s, nil
	default:
		s.Close()
		return nil, context.Cause(s.ctx)
	}
}

// socket is a WebSocket of the app, as a device.Conn2. Its own context ends with that of the connection, which is the
// one that a Device passes to its methods.
type socket struct {
	dialer *dialer
	id     int64
	ctx    context.Context
	end    context.CancelCauseFunc
	frames chan []byte
	// ready is closed when protocol is known.
	ready            chan struct{}
	protocol         string
	opening, closing sync.Once
}

func (s *socket) opened(a *args) {
	if !slices.Contains(subprotocols, a.Protocol) {
		why := fmt.Sprintf("the socket has the subprotocol %.64q; offer %v", a.Protocol, subprotocols)
		s.end(&failure{"OFFLINE", why})
		return
	}
	s.opening.Do(func() {
		s.protocol = a.Protocol
		close(s.ready)
	})
}

func (s *socket) received(a *args) {
	select {
	case s.frames <- a.Data:
	case <-s.ctx.Done():
	}
}

// closed does not use device.ErrOffline, after which a Device would not connect again.
func (s *socket) closed(a *args) {
	s.end(&failure{"OFFLINE", cmp.Or(a.Error, "the socket was closed")})
}

func (s *socket) UseVersion2() bool { return s.protocol == subprotocol2 }

func (s *socket) Send(_ context.Context, f *pb.DeviceFrame) error {
	data, err := proto.Marshal(f)
	if err != nil {
		return err
	}
	// This fails only if the socket has ended. Receive tells that, after any goodbye.
	_ = s.dialer.host.mailbox.deliver(s.ctx, message{Type: "socketSend", Socket: s.id, Data: data})
	return nil
}

func (s *socket) Receive(context.Context) (*pb.GatewayFrame, error) {
	for {
		f, err := s.read()
		if err != nil || f.GetCheckpoint() == 0 {
			return f, err
		}
		// The app may be waiting until this reader takes its next frame, so the reader must not wait for the app.
		go s.confirm(f.GetCheckpoint())
	}
}

func (s *socket) confirm(checkpoint uint64) {
	_ = s.Send(s.ctx, &pb.DeviceFrame{Request: &pb.DeviceFrame_Checkpoint{Checkpoint: checkpoint}}) // a number encodes
}

func (s *socket) read() (*pb.GatewayFrame, error) {
	var data []byte
	select {
	case data = <-s.frames:
	case <-s.ctx.Done():
		if len(s.frames) == 0 {
			return nil, context.Cause(s.ctx)
		}
		data = <-s.frames // a goodbye comes just before the end
	}
	f := &pb.GatewayFrame{}
	err := proto.Unmarshal(data, f)
	if named := socketURL(f.GetGoodbye().GetMetadata()["elsewhere"]); named != "" {
		s.dialer.elsewhere.Store(&named)
	}
	return f, err
}

func (s *socket) Close() {
	s.closing.Do(func() {
		s.end(nil)
		s.dialer.host.sockets.remove(s.id)
		s.dialer.host.mailbox.post(message{Type: "socketClose", Socket: s.id}, func() {})
	})
}
