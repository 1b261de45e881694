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
