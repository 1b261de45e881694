package main

import "testing"

func TestTheLayerPullsOnlyWhatIsLost(t *testing.T) {
	rows, err := stress(5)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range rows {
		layer := r.results[0]
		if layer.mostPulls != min(1, r.lostPercent) || layer.bytes > 1.05*float64(r.packetBytes) {
			t.Errorf("with %d %% loss and a round trip of %v: %+v", r.lostPercent, r.roundTrip, layer)
		}
	}
}
