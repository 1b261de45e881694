package rpc

import (
	"time"

	"google.golang.org/grpc/health/grpc_health_v1"
)

// healthInterval is how soon health follows a change that no channel tells of, such
// as having caught up.
const healthInterval = 100 * time.Millisecond

// leaderService is a service of the health protocol that is SERVING while this node leads, so
// that clients learn of a new leader without asking.
const leaderService = "tidemark.v1.Leader"

// watchHealth keeps the health of every service, and of "", at what the node says.
// Those who watch are told of each change. It returns when the server stops, and
// leaves NOT_SERVING behind.
func (s *Server) watchHealth() {
	defer close(s.healthDone)
	tick := time.NewTicker(healthInterval)
	defer tick.Stop()
	for {
		changed := s.options.Node.LeaderChanged()
		s.setHealth(s.options.Node.Ready())
		s.leaveFormerLeader()
		s.board.SetLeading(s.options.Node.IsLeader())
		select {
		case <-changed:
		case <-tick.C:
		case <-s.service.Stopping():
			s.health.lastResort.Store(false)
			s.health.Shutdown()
			return
		}
	}
}

// setHealth is called by watchHealth, and once before it starts.
func (s *Server) setHealth(ready error) {
	serving, leads := grpc_health_v1.HealthCheckResponse_SERVING, grpc_health_v1.HealthCheckResponse_NOT_SERVING
	if s.options.Node.IsLeader() {
		leads = serving
	}
	s.health.SetServingStatus(leaderService, leads)
	if ready != nil || s.service.Draining() {
		serving = grpc_health_v1.HealthCheckResponse_NOT_SERVING
	}
	s.health.lastResort.Store(s.isLastResort(ready))
	s.departures.observe(serving == grpc_health_v1.HealthCheckResponse_SERVING)
	s.health.SetServingStatus("", serving)
	for _, service := range services {
		s.health.SetServingStatus(service.ServiceName, serving)
	}
}

// leaveFormerLeader ends what waits for a node that another one, or this one, has replaced.
func (s *Server) leaveFormerLeader() {
	switch leader, known := s.options.Node.Leader(); {
	case s.options.Node.IsLeader() || known && leader.ID == s.options.NodeID:
		s.leader.follow(leaderAddress{})
	case known:
		s.leader.follow(addressOf(leader))
	}
}
