package raftnode

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"tidemark/raftnode/internal/membership"
	"tidemark/raftnode/peer"
)

// surveyor asks other members for their status.
type surveyor struct {
	self    string
	clients *peer.Clients
	// timeout limits each request, beside its round trip.
	timeout time.Duration
}

// askInfo asks a member for its status.
func (s *surveyor) askInfo(ctx context.Context, id, address string) (peer.Info, error) {
	ctx, cancel := s.clients.Within(ctx, s.timeout, 1)
	defer cancel()
	client, err := s.clients.Get(id, address)
	if err != nil {
		return peer.Info{}, err
	}
	return client.Info(ctx)
}

// survey asks the other members of a configuration for their status, all at the same time. The
// result lacks members that do not answer in time.
func (s *surveyor) survey(ctx context.Context, c raft.Configuration) map[string]peer.Info {
	infos, _ := s.surveyWithErrors(ctx, c)
	return infos
}

// surveyVoters is survey for a decision that must not wait for a distant or silent non-voter.
func (s *surveyor) surveyVoters(ctx context.Context, c raft.Configuration) map[string]peer.Info {
	return s.survey(ctx, raft.Configuration{Servers: membership.Voters(c)})
}

// surveyWithErrors is survey, and also returns the error of each member that did not answer.
func (s *surveyor) surveyWithErrors(
	ctx context.Context, c raft.Configuration,
) (map[string]peer.Info, map[string]error) {
	type answer struct {
		id   string
		info peer.Info
		err  error
	}
	answers := make(chan answer, len(c.Servers))
	asked := 0
	for _, server := range c.Servers {
		if string(server.ID) == s.self {
			continue
		}
		asked++
		go func() {
			info, err := s.askInfo(ctx, string(server.ID), string(server.Address))
			answers <- answer{string(server.ID), info, err}
		}()
	}
	infos := map[string]peer.Info{}
	failures := map[string]error{}
	for range asked {
		if a := <-answers; a.err == nil {
			infos[a.id] = a.info
		} else {
			failures[a.id] = a.err
		}
	}
	return infos, failures
}
