package gateway

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tidemark"
	"tidemark/internal/query/top"
	pb "tidemark/rpc/tidemarkv1"
)

// maxListedSubscriptions bounds those of one session in a list, and maxListBytes the list.
const maxListedSubscriptions, maxListBytes = 16, 1 << 20

// listSessions answers a question of the leader with the first sessions by user and device.
func (g *Gateway) listSessions(question *pb.SessionsQuestion) *pb.SessionsAnswer {
	asked, answer := question.GetRequest(), &pb.SessionsAnswer{Id: question.GetId()}
	if asked.GetWithFigures() {
		answer.Figures = g.figures()
	}
	timelines, room := slices.Sorted(slices.Values(asked.GetTimelines())), maxListBytes
	after := &session{user: asked.GetAfterUser(), device: asked.GetAfterDevice()}
	first := top.New(int(asked.GetLimit())+1, byName)
	for _, s := range g.candidates(asked) {
		// Where both are empty, an anonymous session must not be taken for the end of a page.
		if (after.user+after.device == "" || byName(after, s) < 0) && first.Admits(s) && s.meets(asked, timelines) {
			first.Add(s)
		}
	}
	for _, s := range first.Sorted() {
		described := s.describe(timelines)
		if room -= proto.Size(described); room < 0 || len(answer.Sessions) == int(asked.GetLimit()) {
			answer.Truncated = true
			break
		}
		answer.Sessions = append(answer.Sessions, described)
	}
	return answer
}

func byName(a, b *session) int {
	return cmp.Or(cmp.Compare(a.user, b.user), cmp.Compare(a.device, b.device))
}

// candidates returns sessions that are signed in and may be asked for, each once.
func (g *Gateway) candidates(asked *pb.ListSessionsRequest) []*session {
	switch {
	case asked.GetUser() != "":
		return g.sessionsOf(asked.GetUser())
	case len(asked.GetTimelines()) > 0:
		found := map[*session]bool{}
		for _, timeline := range asked.GetTimelines() {
			g.hub.eachLive(tidemark.TimelineID(timeline), func(sub *subscription) { found[sub.session] = true })
		}
		return slices.Collect(maps.Keys(found))
	}
	return g.sessionsOfAll(nil)
}

// meets reports whether a session is as slow as is asked for, and follows one of the sorted timelines if there are any.
func (s *session) meets(asked *pb.ListSessionsRequest, timelines []string) bool {
	return (!asked.GetSlowOnly() || s.isSlow()) && (len(timelines) == 0 || len(s.describe(timelines).Subscriptions) > 0)
}

// isSlow reports whether the session gets heads in place of messages.
func (s *session) isSlow() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.out.hasRoom()
}

// describe lists the subscriptions to the sorted timelines, or any if there are none.
func (s *session) describe(timelines []string) *pb.Session {
	s.mu.Lock()
	defer s.mu.Unlock()
	described := &pb.Session{
		User: s.user, Device: s.device, Transport: s.link.name(), AppVersion: s.version.Load().name,
		AgeMillis:   uint64((time.Since(s.gateway.began) - s.began).Milliseconds()),
		UnsentBytes: uint64(s.out.unsent + s.out.backlog), Slow: !s.out.hasRoom(),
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
