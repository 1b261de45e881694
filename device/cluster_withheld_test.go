package device_test

import (
	"testing"
	"time"

	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/longstop"
	"tidemark/testbed/must"
)

// The device's clock is two hours behind the cluster's, so only the cluster says that the message has expired.
func TestClusterWithholds(t *testing.T) {
	t.Parallel()
	var clock longstop.Clock
	c := newCluster(t, 1, clock.Options())
	const other = "conv/2"
	c.join(room, "bob")
	c.join(other, "bob")
	must.Get(c.sdk.SetLifetime(within(t), room, time.Hour))
	c.write(other, "first")
	apps := map[string]*app{}
	for name, transport := range transports {
		apps[name] = newApp(t, transport(c), "bob", name).start()
		apps[name].shows(other, "first")
		apps[name].Close()
	}
	c.write(room, "secret")
	c.write(other, "lasting")
	clock.Pass(c.Cluster)
	c.write(room, "new")
	for _, a := range apps {
		a.start().shows(room, "new")
		a.shows(other, "first", "lasting")
		a.knows("inbox/bob", "the inbox has caught up", func(t device.Timeline) bool { return t.Complete == 4 })
	}

	// A device that sends no accept_withheld gets nothing that is withheld.
	conn := must.Get(apps["websocket"].options.Dial(within(t)))
	defer conn.Close()
	follow := &pb.Follow{Timeline: room}
	have := &pb.SyncPosition{Timeline: room, Start: &pb.SyncPosition_AfterSeqId{}}
	for id, request := range []*pb.DeviceFrame{
		{Request: &pb.DeviceFrame_Hello{Hello: &pb.Hello{User: "bob", Device: "old", Subscribe: []*pb.Follow{follow}}}},
		{Request: &pb.DeviceFrame_Sync{Sync: &pb.SyncRequest{Have: []*pb.SyncPosition{have}}}},
	} {
		request.Id = uint64(id + 1)
		must.Get(0, conn.Send(within(t), request))
	}
	for announced, refused := false, false; !announced || !refused; {
		f := must.Get(conn.Receive(within(t)))
		if f.GetMessages() != nil || f.GetSync() != nil {
			t.Fatalf("a device without accept_withheld gets %v", f)
		}
		announced = announced || f.GetHead().GetSeqId() == 2
		refused = refused || f.GetProblem().GetTitle() == "WITHHELD" && f.GetProblem().GetRetryAfterMillis() > 0
	}
}
