package multiplex

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"tidemark"
	"tidemark/internal/api/multiplex/multiplexpb"
	pb "tidemark/rpc/tidemarkv1"
)

// tokenSession answers each call with its token.
type tokenSession string

func (s tokenSession) Do(context.Context, *multiplexpb.Call) *multiplexpb.Answer {
	return AnswerOf([]byte(s), nil)
}

var most = limitsOf(true)

func newTable() *sessionTable {
	return &sessionTable{most: most, introduce: func(token string) Session { return tokenSession(token) }}
}

// The numbers begin anew by count, by size and by age.
func TestACallIsAlwaysOfItsOwnToken(t *testing.T) {
	random, now, table := rand.New(rand.NewPCG(1, 2)), time.Now(), newTable()
	numbers := sessionNumbers{most: most}
	padding := strings.Repeat("x", 8000)
	for _, c := range []struct {
		users   int
		padding string
		gap     time.Duration
	}{{2 * most.sessions, "", 0}, {5000, padding, 0}, {100, "", time.Second}} {
		restarts, known := 0, 0
		for range max(3*c.users, 1000) {
			token, call := fmt.Sprint(random.IntN(c.users), c.padding), &multiplexpb.Call{}
			now = now.Add(c.gap)
			call.Session, call.Token = numbers.numberOf(token, now)
			session, err := table.of(call)
			if err != nil {
				t.Fatal(err)
			}
			if got := session.Do(t.Context(), nil).GetResponse(); string(got) != token {
				t.Fatalf("a call of %.10s is one of %.10s", token, got)
			}
			if call.Token == nil {
				known++
			} else if call.Session == 0 {
				restarts++
			}
		}
		if restarts < 2 || known == 0 {
			t.Errorf("%d users: %d restarts, and %d calls without a token", c.users, restarts, known)
		}
	}
}

func TestWrongSessionsAreRefused(t *testing.T) {
	for name, wrong := range map[string]*multiplexpb.Call{
		"never introduced": {Session: 1},
		"as the gateway":   {ByCertificate: true},
		"after a gap":      {Session: 2, Token: new("b")},
		"too large":        {Session: 1, Token: new(strings.Repeat("b", most.tokenBytes))},
	} {
		table := newTable()
		_, first := table.of(&multiplexpb.Call{Token: new("a")})
		if _, err := table.of(wrong); first != nil || !errors.Is(err, tidemark.ErrInvalid) {
			t.Errorf("%s: %v, then %v", name, first, err)
		}
	}
}

func TestWhenFramesLeave(t *testing.T) {
	now := time.Now()
	q := &queue{roundTrip: 2 * time.Millisecond}
	add := func(method string, patient bool) *call {
		c := &call{Call: multiplexpb.Call{Method: method}}
		q.add(c, patient, now)
		return c
	}
	expect := func(what string, inFlight int, wait time.Duration, calls int) {
		t.Helper()
		at, _ := q.due(inFlight)
		waited := max(at.Sub(now), 0)
		now = now.Add(waited)
		if n := len(q.take(now)); waited != wait || n != calls {
			t.Errorf("%s: %d calls after %v, want %d after %v", what, n, waited, calls, wait)
		}
	}
	const ack, read = pb.TimelineService_Ack_FullMethodName, pb.TimelineService_Read_FullMethodName
	add(read, false)
	expect("a call alone", 0, 0, 1)
	add(read, false)
	expect("the next one of its caller", 0, 0, 1)
	add(read, false)
	expect("one beside another", 1, 4*time.Millisecond, 1)
	add(ack, true)
	add(ack, true)
	add(read, false)
	expect("a read, which takes no acknowledgements along", 0, 0, 1)
	add(pb.TimelineService_Append_FullMethodName, false)
	expect("an append, which does", 0, 0, 3)
	add(ack, true)
	expect("an acknowledgement alone", 0, Patience, 1)
	add(ack, true)
	q.release()
	expect("one that is hurried", 0, 0, 1)
	for range frameCalls + 1 {
		add(ack, true)
	}
	expect("more than a frame", 1, 0, frameCalls)
	expect("the rest", frameCalls, 0, 1)
}

func TestWhichViewsCount(t *testing.T) {
	view := func(history string, term uint64, leader, node string) *multiplexpb.View {
		return &multiplexpb.View{History: []byte(history), Term: term, Leader: leader, Node: node}
	}
	leader := view("h", 7, "a", "a 1")
	leader.Voters = []string{"a 1", "b 1", "c 1"}
	for name, other := range map[string]*multiplexpb.View{
		"": view("h", 7, "a", "b 1"), "no answer": nil, "another history": view("g", 7, "a", "b 1"),
		"an earlier term": view("h", 6, "a", "b 1"), "a later term": view("h", 8, "a", "b 1"),
		"a bare term": view("h", 7, "", "b 1"), "another leader": view("h", 7, "c", "b 1"),
		"the leader again": view("h", 7, "a", "a 1"), "no voter": view("h", 7, "a", "d 1"),
		"a former member with a voter's id": view("h", 7, "a", "b 0"),
	} {
		votes := tally{leader: leader}
		votes.add(leader)
		if votes.add(other); votes.isMajority() != (name == "") {
			t.Errorf("%q: the majority is %v", name, votes.isMajority())
		}
	}
}

func TestAnAnswerIsOnlyForTheRoundsBeforeItsQuestion(t *testing.T) {
	w := &stream{wake: make(chan struct{}, 1)}
	var rounds []*round
	for i := range maxQuestions + 2 {
		rounds = append(rounds, &round{plan: &plan{witnesses: []*stream{w}}})
		rounds[i].ask()
		if question := w.questions.next(); (question > 0) != (i < maxQuestions) {
			t.Fatalf("round %d has the question %d", i, question)
		}
	}
	expect := func(question uint64, answered int) {
		t.Helper()
		w.questions.answer(w, question, &multiplexpb.View{}, time.Now())
		for i, r := range rounds {
			if (len(r.heard) == 1) != (i < answered) {
				t.Errorf("after the answer to question %d, round %d has %d views", question, i, len(r.heard))
			}
		}
	}
	expect(1, 1)
	last := w.questions.next()
	expect(maxQuestions, maxQuestions)
	expect(last, len(rounds))
}
