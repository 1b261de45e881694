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
		conn, _, err := websocket.Dial(ctx, gateway+"/v1/connect",
			&websocket.DialOptions{HTTPClient: client, Subprotocols: []string{"tidemark.v1.proto"}})
		if err != nil {
			return nil, err
		}
		conn.SetReadLimit(tidemark.MaxPageBytes)
		return socket{conn, &elsewhere}, nil
	}
}

func isEncrypted(gateway string) bool {
	return strings.HasPrefix(gateway, "https:") || strings.HasPrefix(gateway, "wss:")
}

type socket struct {
	conn      *websocket.Conn
	elsewhere *atomic.Pointer[string]
}

func (s socket) Send(ctx context.Context, f *pb.DeviceFrame) error {
	encoded, err := proto.Marshal(f)
	if err != nil {
		return err
	}
	return s.conn.Write(ctx, websocket.MessageBinary, encoded)
}

func (s socket) Receive(ctx context.Context) (*pb.GatewayFrame, error) {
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

func (s socket) Close() { _ = s.conn.CloseNow() } // it may be closed already
