package raftnode

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"tidemark/raftnode/peer"
)

// Prometheus sees no increase in the first sample of a series.
func TestEachReasonOfARefusalHasASeriesFromTheStart(t *testing.T) {
	t.Parallel()
	refusals := NewMetrics(nil).refusals
	for _, reason := range peer.Reasons() {
		if !refusals.Delete(prometheus.Labels{"reason": reason.String()}) {
			t.Errorf("%s has no series", reason)
		}
	}
}

func TestBothOutcomesOfACanvassHaveASeriesFromTheStart(t *testing.T) {
	t.Parallel()
	canvasses := NewMetrics(nil).election.Canvasses
	for _, agreed := range []string{"true", "false"} {
		if !canvasses.Delete(prometheus.Labels{"agreed": agreed}) {
			t.Errorf("agreed=%s has no series", agreed)
		}
	}
}
