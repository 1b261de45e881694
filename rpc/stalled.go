package rpc

import (
	"sync/atomic"
	"time"

	"tidemark/rpc/tidemarkv1"
)

const (
	// stalledGrace is how long clients have to read the last responses once nothing else holds a shutdown up.
	stalledGrace = 500 * time.Millisecond
	stalledLook  = 50 * time.Millisecond
)

// followerStreams counts the open streams whose clients lose nothing if they are cut off: they resume on another node.
type followerStreams struct{ open atomic.Int64 }

// enter counts a stream if it is of that kind. leave must follow.
func (f *followerStreams) enter(fullMethod string) (leave func()) {
	if !isFollowing(fullMethod) {
		return func() {}
	}
	f.open.Add(1)
	return func() { f.open.Add(-1) }
}

// isFollowing reports whether a method is a stream that its client resumes on another node.
func isFollowing(fullMethod string) bool {
	return fullMethod == tidemarkv1.TimelineService_Tail_FullMethodName ||
		fullMethod == tidemarkv1.TimelineService_Changes_FullMethodName ||
		fullMethod == tidemarkv1.SessionService_Attach_FullMethodName
}

// cutWhenAlone closes the connections of a server that shuts down, once only such streams have been left for
// stalledGrace. A graceful stop would wait for a client that does not read. It returns early when drained is closed.
func (f *followerStreams) cutWhenAlone(s *Server, drained <-chan struct{}) {
	look := time.NewTicker(stalledLook)
	defer look.Stop()
	for busy := time.Now(); time.Since(busy) < stalledGrace; {
		select {
		case <-drained:
			return
		case <-look.C:
		}
		if calls, streams, _ := s.service.InFlight(); calls > 0 || streams > f.open.Load() {
			busy = time.Now()
		}
	}
	s.grpc.Stop()
}
