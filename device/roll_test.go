package device

import (
	"fmt"
	"testing"

	pb "tidemark/rpc/tidemarkv1"
)

func TestASyncCostsWhatHasChanged(t *testing.T) {
	w := newWorld(script{})
	w.recording = false
	w.joinLarge(0, false, group)
	answer := func(dialogs ...*pb.Dialog) {
		w.sends("sync_dialogs")
		page := &pb.GatewayFrame_SyncDialogs{SyncDialogs: &pb.SyncDialogsResponse{
			Dialogs: dialogs, SyncToken: "next", History: w.cluster.history(), BlocksVersion: new(uint64),
		}}
		w.answers, w.requests = []*pb.GatewayFrame{{Id: w.requests[0].Id, Content: page}}, nil
		w.answer()
	}
	sync := func(dialogs ...*pb.Dialog) {
		w.now += 1000
		w.do(input{Do: "receive"}, dialogsChanged(false))
		answer(dialogs...)
	}
	few := testing.AllocsPerRun(100, func() { sync() })
	var dialogs []*pb.Dialog
	for i := range 3000 {
		dialogs = append(dialogs, &pb.Dialog{Timeline: fmt.Sprint("conv/", i), FirstSeqId: 1})
	}
	sync(dialogs...)
	w.roundTrip() // new dialogs wait until the device knows where the inbox ends
	answer(dialogs...)
	w.has("conv/2999", "stale=false")
	if many := testing.AllocsPerRun(100, func() { sync() }); many > 1.5*few {
		t.Errorf("an empty sync takes %v allocations with 3,000 dialogs, and %v with one", many, few)
	}
}
