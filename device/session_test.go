package device_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
)

// canned is a connection that gets these frames, and then breaks.
type canned []*pb.GatewayFrame

func (*canned) Send(context.Context, *pb.DeviceFrame) error { return nil }
func (*canned) Close()                                      {}

func (c *canned) Receive(context.Context) (f *pb.GatewayFrame, err error) {
	if len(*c) == 0 {
		return nil, errors.New("broken")
	}
	f, *c = (*c)[0], (*c)[1:]
	return f, nil
}

// The hello of a connection that was given up may reach a gateway after the next one, and replace that.
func TestStrayHelloDoesNotStopTheDevice(t *testing.T) {
	t.Parallel()
	var dials atomic.Int32
	dial := func(context.Context) (device.Conn, error) {
		if dials.Add(1) == 1 {
			return &canned{}, nil
		}
		return &canned{
			{Content: &pb.GatewayFrame_Welcome{Welcome: &pb.Welcome{}}},
			{Content: &pb.GatewayFrame_Goodbye{Goodbye: &pb.Problem{Title: "REPLACED", Status: 409}}},
		}, nil
	}
	if newApp(t, dial, "alice", "phone").open().reaches(device.Stopped); dials.Load() != 3 {
		t.Errorf("the device stops after %d connections, want 3", dials.Load())
	}
}
