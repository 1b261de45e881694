package gateway

import (
	"testing"

	pb "tidemark/rpc/tidemarkv1"
)

func TestANewcomerGetsNoStreamFromBeforeItsJoin(t *testing.T) {
	sub := &subscription{first: 5}
	for payload, want := range map[string]bool{"4 0 a secret": false, "5 0 a greeting": true} {
		signal := &pb.SignalRequest{Timelines: []string{"c"}, Type: "tidemark.stream", Payload: []byte(payload)}
		if passes := sub.newPartOf(signalFrame("c", signal)) != nil; passes != want {
			t.Errorf("%q passes: %v", payload, !want)
		}
	}
}
