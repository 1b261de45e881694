package device

import (
	"context"
	"math/rand/v2"
	"net/http"

	"github.com/coder/websocket"
	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// WebSocket returns a Dialer that connects to a random one of some gateways, such as https://chat.example.com. There
// must be at least one. client may be nil.
func WebSocket(client *http.Client, gateways ...string) Dialer {
	return func(ctx context.Context) (Conn, error) {
		conn, _, err := websocket.Dial(ctx, gateways[rand.N(len(gateways))]+"/v1/connect",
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
