//go:build !tidemark_nogrpc

package device

import (
	"context"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync/atomic"

	"github.com/coder/websocket"
	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

const subprotocol1, subprotocol2 = "tidemark.v1.proto", "tidemark.v2.proto"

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
			offered = []string{subprotocol2, subprotocol1}
		}
		conn, _, err := websocket.Dial(ctx, gateway+"/v1/connect",
			&websocket.DialOptions{HTTPClient: client, Subprotocols: offered})
		if err != nil {
			return nil, err
		}
		conn.SetReadLimit(tidemark.MaxPageBytes)
		return &socket{conn: conn, elsewhere: &elsewhere}, nil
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
		if err != nil || s.packed {
			return f, err
		}
		s.rest = unpack(f)
	}
	f := s.rest[0]
	s.rest = s.rest[1:]
	return f, nil
}

func (s *socket) read(ctx context.Context) (*pb.GatewayFrame, error) {
	_, encoded, err := s.conn.Read(ctx)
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
