package device

import (
	"context"
	"testing"

	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// scripted is a connection that has some frames, and then nothing.
type scripted struct{ frames []*pb.GatewayFrame }

func (*scripted) Send(context.Context, *pb.DeviceFrame) error { return nil }
func (*scripted) Close()                                      {}

func (c *scripted) Receive(ctx context.Context) (f *pb.GatewayFrame, _ error) {
	if len(c.frames) == 0 {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	f, c.frames = c.frames[0], c.frames[1:]
	return f, nil
}

func TestNewsBeforeTheWelcomeAndAReusedBuffer(t *testing.T) {
	d := must.Get(Open(Options{
		Config: Config{User: me, Device: "phone"}, Store: &Memory{},
		Dial: func(context.Context) (Conn, error) {
			return &scripted{[]*pb.GatewayFrame{
				{Content: &pb.GatewayFrame_Receipt{Receipt: &pb.Receipt{}}},
				{Content: &pb.GatewayFrame_Welcome{Welcome: &pb.Welcome{}}},
			}}, nil
		},
	}))
	defer d.Close()
	for status := range d.Status(t.Context()) {
		if status.Err != nil {
			t.Fatal(status.Err)
		} else if status.Phase == Online {
			break
		}
	}
	buffer := []byte("one")
	must.Get(d.Send("conv/1", Content{Payload: buffer}))
	copy(buffer, "two")
	for outbox := range d.Outbox(t.Context()) {
		if string(outbox[0].Payload) != "one" {
			t.Errorf("the outbox has %s", outbox[0].Payload)
		}
		break
	}
}
