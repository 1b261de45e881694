package device_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"tidemark"
	"tidemark/device"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/must"
)

// listCounter counts the answers about participants, and the participants in them.
type listCounter struct {
	device.Conn2
	lists, participants *atomic.Int64
}

func (c listCounter) Receive(ctx context.Context) (*pb.GatewayFrame, error) {
	f, err := c.Conn2.Receive(ctx)
	for _, part := range append([]*pb.GatewayFrame{f}, f.GetFrames()...) {
		if page := part.GetListParticipants(); page != nil {
			c.lists.Add(1)
			c.participants.Add(int64(len(page.GetParticipants())))
		}
	}
	return f, err
}

func TestNoWriteDownloadsTheParticipants(t *testing.T) {
	for name, fanOut := range map[string]bool{"group": true, "channel": false} {
		t.Run(name, func(t *testing.T) {
			var lists, participants atomic.Int64
			counting := func(dial device.Dialer) device.Dialer {
				return func(ctx context.Context) (device.Conn, error) {
					conn, err := dial(ctx)
					if err != nil {
						return nil, err
					}
					return listCounter{conn.(device.Conn2), &lists, &participants}, nil
				}
			}
			withCouple(t, counting, func(t *testing.T, c couple) {
				change := tidemark.ParticipantChange{Messenger: fanOut, FanOut: &fanOut}
				for _, user := range numbers(1, 50) {
					change.Add = append(change.Add, tidemark.Join{User: tidemark.Principal(user)})
				}
				must.Get(c.sdk.SetParticipants(within(t), chat, change))
				time.Sleep(quiet)
				lists.Store(0)
				for _, write := range []func(){
					func() { must.Get(c.alice.React(chat, 2, "a")) },
					func() { must.Get(c.alice.React(chat, 2, "b")) },
					func() { must.Get(c.alice.Edit(chat, 1, device.Content{Payload: []byte("edited")})) },
					func() { c.alice.say(chat, "more") },
					func() { // the first write of a connection
						must.Get(0, c.alice.Suspend())
						time.Sleep(quiet)
						must.Get(0, c.alice.Resume())
						must.Get(c.alice.React(chat, 2, "c"))
					},
					func() { must.Get(c.alice.Recall(chat, 1)) },
				} {
					write()
					c.alice.isAnswered()
					time.Sleep(quiet)
				}
				known := first(t, c.alice.Window(within(t), chat, 0, 1)).Timeline.Audience
				if lists.Load() != 1 || participants.Load() != 0 || known.Hash == "" || known.Outdated {
					t.Errorf("%d lists with %d participants, and the device knows %+v",
						lists.Load(), participants.Load(), known)
				}
			})
		})
	}
}
