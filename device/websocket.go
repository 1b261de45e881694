//go:build !tidemark_nogrpc

package device

import (
	"context"
	"crypto/tls"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync/atomic"

	"github.com/coder/websocket"
	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

const subprotocol1, subprotocol2 = "tidemark.v1.proto", "tidemark.v2.proto"

// creditProtocol is never chosen. It tells the gateway that the transport confirms checkpoints.
const creditProtocol = "tidemark.credit"

// WebSocket returns a Dialer that connects to some gateways, such as https://chat.example.com, in turn from a random
// one on. A retry then avoids a dead one. If a goodbye names another gateway, the next attempt goes there.
// There must be at least one. client may be nil.
func WebSocket(client *http.Client, gateways ...string) Dialer {
	var turn atomic.Uint32
	var elsewhere atomic.Pointer[string]
	turn.Store(rand.Uint32())
	return func(ctx context.Context) (Conn, error) {
		gateway := gateways[turn.Add(1)%uint32(len(gateways))]
		if named := elsewhere.Swap(nil); named != nil && (isEncrypted(*named) || !isEncrypted(gateway)) {
			gateway = *named
		}
		offered := []string{subprotocol1}
		if offers, _ := ctx.Value(offersVersion2{}).(bool); offers {
			offered = []string{subprotocol2, subprotocol1, creditProtocol}
		}
		ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: endKeepAlive})
		conn, _, err := websocket.Dial(ctx, gateway+"/v1/connect",
			&websocket.DialOptions{HTTPClient: client, Subprotocols: offered})
		if err != nil {
			return nil, err
		}
		conn.SetReadLimit(tidemark.MaxPageBytes)
		return &socket{conn: conn, elsewhere: &elsewhere}, nil
	}
}

// endKeepAlive leaves an idle connection to the heartbeat. TCP's own probes would wake a phone's radio more often.
func endKeepAlive(got httptrace.GotConnInfo) {
	conn := got.Conn
	if encrypted, ok := conn.(*tls.Conn); ok {
		conn = encrypted.NetConn()
	}
	if tcp, ok := conn.(*net.TCPConn); ok {
		_ = tcp.SetKeepAlive(false) // the connection works either way
	}
}

func isEncrypted(gateway string) bool {
	return strings.HasPrefix(gateway, "https:") || strings.HasPrefix(gateway, "wss:")
}

type socket struct {
	conn      *websocket.Conn
	elsewhere *atomic.Pointer[string]
	// packed says that the caller takes frames within frames. Otherwise rest has those that it has yet to get.
	packed bool
	rest   []*pb.GatewayFrame
}

func (s *socket) UseVersion2() bool {
	s.packed = s.conn.Subprotocol() == subprotocol2
	return s.packed
}

func (s *socket) Send(ctx context.Context, f *pb.DeviceFrame) error {
	encoded, err := proto.Marshal(f)
	if err != nil {
		return err
	}
	return s.conn.Write(ctx, websocket.MessageBinary, encoded)
}

func (s *socket) Receive(ctx context.Context) (*pb.GatewayFrame, error) {
	if len(s.rest) == 0 {
		f, err := s.read(ctx)
		for ; err == nil && f.GetCheckpoint() != 0; f, err = s.read(ctx) {
			go s.confirm(f.GetCheckpoint()) // an upload may be in the way, and must not hold up the reader
		}
		if err != nil || s.packed {
			return f, err
		}
		s.rest = unpack(f)
	}
	f := s.rest[0]
	s.rest = s.rest[1:]
	return f, nil
}

// confirm ends with the connection. The reader learns if that has failed.
func (s *socket) confirm(checkpoint uint64) {
	_ = s.Send(context.Background(), &pb.DeviceFrame{Request: &pb.DeviceFrame_Checkpoint{Checkpoint: checkpoint}})
}

func (s *socket) read(ctx context.Context) (*pb.GatewayFrame, error) {
	_, reader, err := s.conn.Reader(ctx)
	if err != nil {
		return nil, err
	}
	if stirred, ok := ctx.Value(partRead{}).(func()); ok {
		reader = trickle{reader, stirred}
	}
	encoded, err := io.ReadAll(reader)
	if err != nil {
		return nil, err
	}
	f := &pb.GatewayFrame{}
	err = proto.Unmarshal(encoded, f)
	if named := f.GetGoodbye().GetMetadata()["elsewhere"]; named != "" {
		s.elsewhere.Store(&named)
	}
	return f, err
}

func (s *socket) Close() { _ = s.conn.CloseNow() } // it may be closed already

// trickleBytes bounds one read, because the WebSocket library returns only when the buffer is full.
const trickleBytes = 2 << 10

// trickle tells of each part of a frame, so that a slow link does not look dead.
type trickle struct {
	io.Reader
	stirred func()
}

func (t trickle) Read(p []byte) (int, error) {
	n, err := t.Reader.Read(p[:min(len(p), trickleBytes)])
	if n == trickleBytes {
		t.stirred()
	}
	return n, err
}
