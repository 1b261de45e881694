package hooks

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"tidemark"
	"tidemark/client"
	"tidemark/messenger/hooks/hook"
	pb "tidemark/rpc/tidemarkv1"
	"tidemark/testbed/bubble"
	"tidemark/testbed/depth"
	"tidemark/testbed/rpctest"
)

func TestSecondServerStandsBy(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		first, second := w.serve(), w.serve()
		w.say("conv/1", "alice", "one")
		w.expect("message conv/1 1 one")
		if first.metric("active") != 1 || second.metric("active") != 0 {
			t.Fatal("want the first server active, and no other")
		}
		takeOver := func(end func(), next *running) time.Duration {
			ended := time.Now()
			end()
			w.say("conv/1", "alice", "between")
			w.eventually("the next server is active", func() bool { return next.metric("active") == 1 })
			return time.Since(ended)
		}
		if took := takeOver(first.stop, second); took > 2*time.Second {
			t.Errorf("the takeover after a stop took %v", took)
		}
		w.expect("message conv/1 2 between")
		third := w.serve()
		if took := takeOver(second.crash, third); took < 8*time.Second || took > 13*time.Second {
			t.Errorf("the takeover after a crash took %v", took)
		}
		w.expect("message conv/1 3 between")
		third.crash()
		time.Sleep(time.Minute)
		if status := w.status(); status.Status != "silent" || status.Streams[hook.StreamChanges].LagSeconds < 60 {
			t.Errorf("the status is %+v", status)
		}
	})
}

func TestReplacedServerStandsBy(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		s := w.serve()
		w.say("hooks/test", "", "a server that did not hear the reports")
		w.eventually("it stands by", func() bool { return s.metric("active") == 0 })
		w.say("conv/1", "alice", "hello")
		w.expect("message conv/1 1 hello")
	})
}

func TestFailingHookHoldsUpNoOther(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.serve()
		w.backend.answerBy(func(_ http.ResponseWriter, r *http.Request, _ []hook.Event) int {
			if r.URL.Path == "/other" {
				return http.StatusOK
			}
			return http.StatusInternalServerError
		})
		w.options.Name = "other"
		w.options.URL = w.backend.server.URL + "/other"
		w.serve()
		w.say("conv/1", "alice", "hello")
		w.expect("message conv/1 1 hello")
	})
}

// Every message arrives, and first arrivals are in order, while servers and nodes crash and the endpoint fails.
func TestAtLeastOnceAndInOrder(t *testing.T) {
	const timelines, rounds = 3, 60
	for seed := range depth.Seeds(2) {
		bubble.Subtest(t, fmt.Sprint("seed ", seed), func(t *testing.T) {
			w := newWorld(t, 3, rpctest.Options{})
			w.options.Lease = time.Second
			w.options.Batch = 4
			faults, answers := rand.New(rand.NewPCG(seed, 1)), rand.New(rand.NewPCG(seed, 2))
			var mu sync.Mutex
			w.backend.answerBy(func(http.ResponseWriter, *http.Request, []hook.Event) int {
				mu.Lock()
				delay, status := answers.IntN(300), []int{200, 200, 200, 500}[answers.IntN(4)]
				mu.Unlock()
				time.Sleep(time.Duration(delay) * time.Millisecond)
				return status
			})
			servers := []*running{w.serve(), w.serve()}
			for round := range rounds {
				for i := range timelines {
					w.say(tidemark.TimelineID(fmt.Sprint("conv/", i)), "alice", "hello")
				}
				time.Sleep(200 * time.Millisecond)
				if i := faults.IntN(8); i < len(servers) {
					servers[i].crash()
					servers[i] = w.serve()
				}
				if round%25 == 24 {
					leader := w.cluster.Leader()
					leader.Crash()
					leader.Start()
				}
			}
			w.eventually("all have come", func() bool {
				return countInOrder(t, w.backend.events()) == timelines*rounds
			})
		})
	}
}

// countInOrder returns the number of different messages, and fails if one came before its predecessor.
func countInOrder(t *testing.T, events []hook.Event) int {
	t.Helper()
	last := map[tidemark.TimelineID]tidemark.SeqID{}
	ids := map[string]bool{}
	for _, e := range events {
		if e.SeqID > last[e.Timeline]+1 {
			t.Fatalf("%s came after %d", summary(&e), last[e.Timeline])
		}
		if repeated := e.SeqID <= last[e.Timeline]; repeated != ids[e.ID] {
			t.Fatalf("%s: that it is repeated is %v, and that its id is known %v", summary(&e), repeated, ids[e.ID])
		}
		last[e.Timeline] = max(last[e.Timeline], e.SeqID)
		ids[e.ID] = true
	}
	return len(ids)
}

// The grants are those of docs/reference/hooks.md. The server refuses to start without any one of them, and works with
// all.
func TestGrants(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{Secure: true})
		w.options.Credentials.TLS = w.admin.TLS
		w.options.Credentials.Token = must(w.Access().CreateKey(w.ctx, "hooks", "hooks", 0)).Key
		w.options.Events = hook.Selectable()
		w.options.Prefix = "conv/"
		const read, ackAny = tidemark.VerbRead, tidemark.VerbAckAny
		for _, g := range []tidemark.Grant{
			{Verbs: read | tidemark.VerbAppend | tidemark.VerbTrim | tidemark.VerbRecipients, Scope: "hooks/test"},
			{Verbs: read | tidemark.VerbChanges, Scope: "conv/"},
			{Verbs: ackAny, Scope: "conv/"},
			{Verbs: read | ackAny, Scope: "inbox/"},
			{Verbs: read, Scope: "settings/"},
			{Verbs: tidemark.VerbAudit},
		} {
			s := must(New(w.options))
			ctx, cancel := context.WithTimeout(w.ctx, patience)
			err := s.Run(ctx)
			cancel()
			s.Close()
			if !errors.Is(err, tidemark.ErrPermissionDenied) || !strings.Contains(err.Error(), g.Verbs.String()) {
				t.Fatalf("without %v on %s: %v", g.Verbs, g.Scope, err)
			}
			g.Subject = "hooks"
			must(w.Access().Grant(w.ctx, g))
		}
		w.join("conv/1", "alice", "bob", "carol", "dave")
		w.mute("carol", "conv/1", "true")
		must(w.Access().Grant(w.ctx, tidemark.Grant{Subject: "hooks", Verbs: read, Scope: "inbox/dave", Deny: true}))
		s := w.serve()
		w.backend.answerAll(http.StatusUnprocessableEntity)
		w.say("conv/1", "alice", "hello", client.FanOut())
		w.eventually("both are refused", func() bool { return w.status().Refused == 2 })
		w.backend.answerBy(nil)
		must(Resend(w.ctx, w.Client, "test"))
		w.expect("message conv/1 1 hello", "undelivered bob conv/1 from 1 1 hello 1/1", "badge bob 1")
		must(w.Ack(w.ctx, "bob", client.AckItem{Timeline: "conv/1", Read: 1}))
		w.expect("withdrawn bob conv/1 read 1 0/0")
		if n := s.metric("inbox_unknown_total"); n != 1 || w.status().Failing {
			t.Errorf("%v entries are unknown; the status is %+v", n, w.status())
		}
	})
}

// gateway has sessions, and answers the leader's questions about them one session at a time.
type gateway struct {
	mu        sync.Mutex
	sessions  []*pb.Session
	questions chan *pb.SessionsQuestion
}

func (g *gateway) set(sessions ...*pb.Session) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.sessions = sessions
}

func (g *gateway) Detached(error) {}

func (g *gateway) Hear(response *pb.AttachResponse, _ bool) {
	for _, question := range response.GetQuestions() {
		g.questions <- question
	}
}

func (g *gateway) Speak(ctx context.Context, send func(*pb.AttachRequest) error) {
	for request := (&pb.AttachRequest{Gateway: "g1", MaxDevices: 8, Instance: 1}); send(request) == nil && ctx.Err() == nil; {
		request = &pb.AttachRequest{}
		select {
		case question := <-g.questions:
			request.Answers = []*pb.SessionsAnswer{g.answer(question)}
		case <-time.After(time.Second):
		}
	}
}

func (g *gateway) answer(question *pb.SessionsQuestion) *pb.SessionsAnswer {
	g.mu.Lock()
	defer g.mu.Unlock()
	after := question.GetRequest().GetAfterUser() + "#" + question.GetRequest().GetAfterDevice()
	for i, s := range g.sessions {
		if s.GetUser()+"#"+s.GetDevice() > after {
			more := i+1 < len(g.sessions)
			return &pb.SessionsAnswer{Id: question.GetId(), Sessions: g.sessions[i : i+1], Truncated: more}
		}
	}
	return &pb.SessionsAnswer{Id: question.GetId()}
}

func TestPresence(t *testing.T) {
	bubble.Run(t, func(t *testing.T) {
		w := newWorld(t, 1, rpctest.Options{})
		w.options.Events = []string{hook.TypePresence}
		g := &gateway{questions: make(chan *pb.SessionsQuestion, 100)}
		go w.Sessions().Attach(w.ctx, g)
		phone := &pb.Session{User: "alice", Device: "phone"}
		g.set(&pb.Session{User: "alice", Device: "laptop"}, phone, &pb.Session{User: "bob", Device: "phone"})
		w.serve()
		w.expect("presence alice 2", "presence bob 1")
		g.set(phone)
		w.expect("presence alice 1", "presence bob 0")
	})
}
