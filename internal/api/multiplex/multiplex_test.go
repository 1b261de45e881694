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

func (s tokenSession) Do(context.Context, *multiplexpb.Call) ([]byte, error) { return []byte(s), nil }

func newTable() *sessionTable {
	return &sessionTable{introduce: func(token string) Session { return tokenSession(token) }}
}

// The numbers begin anew by count, by size and by age.
func TestACallIsAlwaysOfItsOwnToken(t *testing.T) {
	random, now, table := rand.New(rand.NewPCG(1, 2)), time.Now(), newTable()
	var numbers sessionNumbers
	padding := strings.Repeat("x", 8000)
	for _, c := range []struct {
		users   int
		padding string
		gap     time.Duration
	}{{2 * maxSessions, "", 0}, {5000, padding, 0}, {100, "", time.Second}} {
		restarts, known := 0, 0
		for range max(3*c.users, 1000) {
			token, call := fmt.Sprint(random.IntN(c.users), c.padding), &multiplexpb.Call{}
			now = now.Add(c.gap)
			call.Session, call.Token = numbers.numberOf(token, now)
			session, err := table.of(call)
			if err != nil {
				t.Fatal(err)
			}
			if got, _ := session.Do(t.Context(), nil); string(got) != token {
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
		"after a gap":      {Session: 2, Token: new("b")},
		"too large":        {Session: 1, Token: new(strings.Repeat("b", maxTokenBytes))},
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
