package gateway

import (
	"slices"
	"sync"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/affinity"
	"tidemark/internal/api/multiplex"
	pb "tidemark/rpc/tidemarkv1"
)

// permitLife is longer than a device takes from its welcome to its first subscriptions.
const permitLife = 2 * time.Second

// permits are the cluster's answers to whether a session may follow some timelines. Asked together, they share a frame
// and a read index, which cost the nodes more than the answers do. They belong to the worker.
type permits struct {
	// changes is what session.changes returned before the questions.
	changes uint64
	expiry  time.Time
	answers []permit
}

type permit struct {
	timeline tidemark.TimelineID
	// first is the first SeqId that the user may see, unless there is an error.
	first tidemark.SeqID
	err   error
}

func (p *permits) find(id tidemark.TimelineID) *permit {
	for i := range p.answers {
		if p.answers[i].timeline == id {
			return &p.answers[i]
		}
	}
	return nil
}

// askPermits adds those that the session lacks. Old ones are dropped first.
func (s *session) askPermits(timelines ...tidemark.TimelineID) {
	g, p := s.gateway, &s.permits
	if changes := s.changes(); changes != p.changes || time.Now().After(p.expiry) {
		*p = permits{changes: changes, expiry: time.Now().Add(permitLife)}
	}
	known := len(p.answers)
	for _, id := range timelines {
		if p.find(id) == nil {
			p.answers = append(p.answers, permit{timeline: id})
		}
	}
	ctx := multiplex.Together(affinity.With(g.ctx, s.user), len(p.answers)-known)
	var questions sync.WaitGroup
	for i := known; i < len(p.answers); i++ {
		answer := &p.answers[i]
		questions.Add(1)
		g.workers.Go(func() {
			defer questions.Done()
			var d client.Decision
			d, answer.err = g.may(ctx, s.credentials.currentToken(), tidemark.VerbTail, answer.timeline)
			answer.first = d.First(tidemark.VerbTail)
		})
	}
	questions.Wait()
}

// subscribeFirst makes the subscriptions of a hello. The device layers name theirs only after the welcome, so a hello
// without any asks about their inboxes together with the broadcasts, and keeps the answers for that request.
func (s *session) subscribeFirst(asked []*pb.Follow) error {
	if len(asked) > 0 {
		defer s.dropPermits()
		if err := s.subscribeAll(asked); err != nil {
			return err
		}
	} else {
		inbox := tidemark.InboxOf(tidemark.Principal(s.user))
		s.askPermits(broadcastTimeline, inbox, inbox+"/"+tidemark.TimelineID(s.device))
	}
	return s.subscribeToBroadcast()
}

func (s *session) dropPermits() { s.permits = permits{} }

func (s *session) dropFailures() {
	failed := func(p permit) bool { return p.err != nil && !isRefusal(p.err) }
	s.permits.answers = slices.DeleteFunc(s.permits.answers, failed)
}
