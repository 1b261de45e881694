package gateway

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	pb "tidemark/rpc/tidemarkv1"
)

// figures summarizes the metrics for an operator who asks the cluster, and cannot reach this gateway.
func (g *Gateway) figures() *pb.GatewayFigures {
	open, slow := g.countSessions()
	figures := &pb.GatewayFigures{
		UptimeMillis: uint64(time.Since(g.began).Milliseconds()), Sessions: uint32(open), SlowSessions: uint32(slow),
		BucketSeconds: deliveryBuckets,
	}
	for _, at := range []stage{stagePushed, stageDelivered, stageRead} {
		figures.Stages = append(figures.Stages, g.metrics.delivery.figures(at))
	}
	return figures
}

func (g *Gateway) countSessions() (open, slow int) {
	all := g.allSessions()
	for _, s := range all {
		if s.isSlow() {
			slow++
		}
	}
	return len(all), slow
}

// figures adds up all versions.
func (d *delivery) figures(at stage) *pb.StageFigures {
	figures := &pb.StageFigures{Stage: stageNames[at], Buckets: make([]uint64, len(deliveryBuckets)+1)}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, v := range d.versions {
		var messages, seconds dto.Metric
		// Counters and histograms never fail to write.
		_, _ = v.messages[at].Write(&messages), v.seconds[at].(prometheus.Metric).Write(&seconds)
		figures.Messages += uint64(messages.GetCounter().GetValue())
		for i, bucket := range seconds.GetHistogram().GetBucket() {
			figures.Buckets[i] += bucket.GetCumulativeCount()
		}
		figures.Buckets[len(deliveryBuckets)] += seconds.GetHistogram().GetSampleCount()
	}
	return figures
}
