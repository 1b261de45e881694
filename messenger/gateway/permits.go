package gateway

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/internal/api/relay"
	pb "tidemark/rpc/tidemarkv1"
)

// permitLife is longer than a device takes from its welcome to its first subscriptions.
const permitLife = 2 * time.Second

// permits are the cluster's answers to whether a session may follow some timelines. Asked together, they share a frame
// and a read index, which cost the nodes more than the answers do. They belong to the worker.
type permits struct {
	// changes and doubted are what the session's methods of these names returned before the questions.
	changes, doubted uint64
	expiry           time.Time
	answers          []permit
	// used says that the device has made its subscriptions, so no later request needs the answers.
	used bool
}

type permit struct {
	timeline tidemark.TimelineID
	client.Decision
	// err is why the session cannot follow the timeline.
	err error
}

func (p *permits) find(id tidemark.TimelineID) *permit {
	for i := range p.answers {
		if p.answers[i].timeline == id {
			return &p.answers[i]
		}
	}
	return nil
}

// dropUsed follows each act. It keeps only the answers that a hello has asked for ahead.
func (p *permits) dropUsed() {
	if p.used {
		*p = permits{}
	}
	p.answers = slices.DeleteFunc(p.answers, func(p permit) bool { return p.err != nil && !isRefusal(p.err) })
}

// askPermits adds those that the session lacks. Old ones are dropped first.
func (s *session) askPermits(timelines ...tidemark.TimelineID) {
	s.readWithPermits(s.user, nil, timelines)
}

// readWithPermits is askPermits with other calls in the same read. It returns those with their outcomes.
func (s *session) readWithPermits(user string, calls []readCall, timelines []tidemark.TimelineID) []readCall {
	g, p := s.gateway, &s.permits
	if changes := s.changes(); changes != p.changes || time.Now().After(p.expiry) {
		*p = permits{changes: changes, doubted: s.doubted()}
	}
	known, others := len(p.answers), len(calls)
	for _, id := range timelines {
		if p.find(id) != nil {
			continue
		}
		p.answers = append(p.answers, permit{timeline: id, Decision: client.Decision{Verbs: tidemark.ParticipantVerbs}})
		if g.cluster.secure {
			calls = append(calls, readCall{Call: relay.Call{
				Method:  pb.AccessService_Can_FullMethodName,
				Request: &pb.CanRequest{Timeline: string(id)}, Reply: &pb.CanResponse{},
			}})
		}
	}
	if len(calls) > 0 {
		g.cluster.readTogether(s.callContext(), cmp.Or(user, s.credentials.currentToken()), calls)
	}
	if known == 0 {
		p.expiry = time.Now().Add(permitLife)
	}
	for i, call := range calls[others:] {
		answer := &p.answers[known+i]
		answer.Decision = decisionOf(call.Reply.(*pb.CanResponse))
		answer.err = cmp.Or(call.err, allows(&answer.Decision, tidemark.VerbTail))
	}
	return calls[:others]
}

// decisionOf returns what a gateway needs of an answer.
func decisionOf(can *pb.CanResponse) client.Decision {
	return client.Decision{
		Verbs: verbsOf(can.GetVerbs()), ParticipantVerbs: verbsOf(can.GetParticipantVerbs()),
		PrivateReadMarks: can.GetPrivateReadMarks(), Subscriber: can.GetSubscriber(),
		Participant: tidemark.Participant{
			Role:  tidemark.ParticipantRole(can.GetParticipant().GetRole()),
			First: tidemark.SeqID(can.GetParticipant().GetFirstSeqId()),
		},
	}
}

func verbsOf(names []string) (verbs tidemark.Verbs) {
	for i := range names {
		verb, _ := tidemark.ParseVerbs("verbs", names[i:i+1]) // 0 for a verb of a newer version
		verbs |= verb
	}
	return verbs
}

// allows returns why a decision lacks a verb, or nil.
func allows(d *client.Decision, verb tidemark.Verbs) error {
	switch {
	case d.Allowed().Has(verb):
		return nil
	case d.ParticipantVerbs.Has(verb):
		return fmt.Errorf("%w: the user is no participant, so it needs %v", tidemark.ErrPermissionDenied, verb)
	}
	return fmt.Errorf("%w: it needs %v on the timeline", tidemark.ErrPermissionDenied, verb)
}
