package gateway

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	pb "tidemark/rpc/tidemarkv1"
)

// maxListedSubscriptions bounds those of one session in a list, and maxListBytes the list.
const maxListedSubscriptions, maxListBytes = 16, 1 << 20

// listSessions answers a question of the leader.
func (g *Gateway) listSessions(question *pb.SessionsQuestion) *pb.SessionsAnswer {
	asked, answer := question.GetRequest(), &pb.SessionsAnswer{Id: question.GetId()}
	timelines, room := slices.Sorted(slices.Values(asked.GetTimelines())), maxListBytes
	for s := range g.candidates(asked) {
		described := s.describe(timelines)
		if len(timelines) > 0 && len(described.GetSubscriptions()) == 0 {
			continue
		}
		if room -= proto.Size(described); room < 0 || len(answer.Sessions) == int(asked.GetLimit()) {
			answer.Truncated = true
			break
		}
		answer.Sessions = append(answer.Sessions, described)
	}
	return answer
}

// candidates returns sessions that are signed in and may be asked for. It stops soon after the limit.
func (g *Gateway) candidates(asked *pb.ListSessionsRequest) map[*session]struct{} {
	found := map[*session]struct{}{}
	add := func(s *session) bool {
		found[s] = struct{}{}
		return len(found) <= int(asked.GetLimit())
	}
	switch {
	case asked.GetUser() != "":
		for _, s := range g.sessionsOf(asked.GetUser()) {
			add(s)
		}
	case len(asked.GetTimelines()) > 0:
		for _, timeline := range asked.GetTimelines() {
			g.hub.eachLive(tidemark.TimelineID(timeline), add)
		}
	default:
		g.mu.Lock()
		defer g.mu.Unlock()
		for _, sessions := range g.users {
			if slices.ContainsFunc(sessions, func(s *session) bool { return !add(s) }) {
				break
			}
		}
	}
	return found
}

// describe lists the subscriptions to the sorted timelines, or any if there are none.
func (s *session) describe(timelines []string) *pb.Session {
	s.mu.Lock()
	defer s.mu.Unlock()
	described := &pb.Session{
		User: s.user, Device: s.device, Transport: s.link.name(), AppVersion: s.version.Load().name,
		AgeMillis:   uint64((time.Since(s.gateway.began) - s.began).Milliseconds()),
		UnsentBytes: uint64(s.unsent + s.backlog),
	}
	for _, sub := range s.subscriptions {
		_, asked := slices.BinarySearch(timelines, string(sub.timeline))
		if (asked || len(timelines) == 0) && len(described.Subscriptions) < maxListedSubscriptions {
			described.Subscriptions = append(described.Subscriptions, &pb.Pushed{
				Timeline:   string(sub.timeline),
				AfterSeqId: uint64(sub.progress.after), LastSeqId: uint64(sub.progress.last),
			})
		}
	}
	return described
}
