package gateway

import (
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/api/multiplex"
	"tidemark/testbed/bubble"
	"tidemark/testbed/must"
)

// withLateAnswer starts a gateway, and returns a function that gives it something to wait for between the next answer
// of a node and its use.
func (w *tokenWorld) withLateAnswer() (s *site, meanwhile func(change func())) {
	changes := make(chan func(), 1)
	s = w.attached("late", afterCall(multiplex.ReadsMethod, func() {
		select {
		case change := <-changes:
			change()
			time.Sleep(time.Second) // of virtual time, in which the gateway hears of the change
		default:
		}
	}))
	w.greeted(s, "nobody").story() // the first call to a node opens the stream
	return s, func(change func()) { changes <- change }
}

// The gateway hears of the change before the subscription exists, so the change cannot find it.
func TestAccessThatEndsWhileASubscriptionBeginsEndsIt(t *testing.T) {
	for name, change := range map[string]func(*tokenWorld){
		"a denial": func(w *tokenWorld) {
			w.grant(tidemark.Grant{Subject: "ann", Verbs: tidemark.VerbTail, Scope: "conv/1", Deny: true})
		},
		"a removal": func(w *tokenWorld) {
			removal := tidemark.ParticipantChange{Remove: []tidemark.Principal{"ann"}}
			must.Get(w.sdk.SetParticipants(within(w.t), "conv/1", removal))
		},
	} {
		bubble.Subtest(t, name, func(t *testing.T) {
			w := quietRoom(t, 1)
			s, meanwhile := w.withLateAnswer()
			ann := w.greeted(s, "ann")
			ann.story()
			meanwhile(func() { change(w) })
			ann.ok(`"subscribe": {"timelines": [{"timeline": "conv/1", "after_seq_id": 1}]}`)
			w.append("conv/1", 1, 1)
			got := ann.story()
			for _, early := range ann.news { // the end may come before the answer
				got = describe(early) + "; " + got
			}
			if !strings.Contains(got, "ended PERMISSION_DENIED") || strings.Contains(got, "conv/1:2") {
				t.Errorf("got %q, want the end of the subscription, and not the later message", got)
			}
		})
	}
}

func TestAKeyThatIsRevokedDuringAHelloEndsTheSession(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := quietRoom(t, 1)
		s, meanwhile := w.withLateAnswer()
		key := w.key("phone", "ann", 0)
		meanwhile(func() { must.Get(w.sdk.Access().RevokeKey(within(t), "phone")) })
		ann := s.dial(JSONProtocolV2)
		ann.send(helloV2+`"frames": []`, key, "ann")
		ann.goodbye("UNAUTHENTICATED", 4002)
	})
}
