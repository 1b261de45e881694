package device

import (
	"context"
	"math/rand/v2"
	"net/http"
	"sync/atomic"

	"github.com/coder/websocket"
	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// WebSocket returns a Dialer that connects to some gateways, such as https://chat.example.com, in turn from a random
// one on. A retry then avoids a dead one. There must be at least one. client may be nil.
func WebSocket(client *http.Client, gateways ...string) Dialer {
	var turn atomic.Uint32
	turn.Store(rand.Uint32())
	return func(ctx context.Context) (Conn, error) {
		conn, _, err := websocket.Dial(ctx, gateways[turn.Add(1)%uint32(len(gateways))]+"/v1/connect",
			&websocket.DialOptions{HTTPClient: client, Subprotocols: []string{"tidemark.v1.proto"}})
		if err != nil {
			return nil, err
		}
		conn.SetReadLimit(tidemark.MaxPageBytes)
		return socket{conn}, nil
	}
}

type socket struct{ conn *websocket.Conn }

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
	return f, proto.Unmarshal(encoded, f)
}

func (s socket) Close() { _ = s.conn.CloseNow() } // it may be closed already
