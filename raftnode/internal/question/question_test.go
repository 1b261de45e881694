package question

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"tidemark"
	"tidemark/raftnode/peer"
	"tidemark/testbed/bubble"
)

const patience = time.Second

func usualPatience() time.Duration { return patience }

// pair returns the two ends of a connection.
func pair(t *testing.T) (asking, answering net.Conn) {
	t.Helper()
	listener := bubble.Listen(t)
	defer listener.Close()
	asking, err := bubble.Dial(t, listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	if answering, err = listener.Accept(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		asking.Close()
		answering.Close()
	})
	return asking, answering
}

func connect(t *testing.T, handle Handler) *Conn {
	asking, answering := pair(t)
	go serve(answering, "n1", handle)
	return NewConn(asking, usualPatience)
}

func ask(c *Conn, q Question) <-chan reply {
	replies := make(chan reply, 1)
	c.Ask(q, func(a Answer, err error) { replies <- reply{answer: a, err: err} })
	return replies
}

func TestAnswersAndErrorsArrive(t *testing.T) { bubble.Run(t, testAnswersAndErrorsArrive) }

func testAnswersAndErrorsArrive(t *testing.T) {
	errs := []error{nil, tidemark.ErrNotLeader, tidemark.ErrNoLeader, tidemark.ErrStopping, io.EOF}
	c := connect(t, func(from string, q Question) (Answer, error) {
		if err := errs[q.Argument]; err != nil {
			return Answer{Index: 9}, fmt.Errorf("%s: %w%s", from, err, strings.Repeat(".", 1000))
		}
		return Answer{Term: uint64(q.Kind), Index: 1 << 60}, nil
	})
	for i, sent := range errs[1:] {
		r := <-ask(c, Question{Term, uint64(i + 1)})
		if r.err == nil || !strings.HasPrefix(r.err.Error(), "n1: "+sent.Error()) || r.answer != (Answer{}) {
			t.Fatalf("%v arrived as %+v", sent, r)
		}
		if errors.Is(r.err, sent) == (sent == io.EOF) || errors.Is(r.err, ErrNoAnswer) {
			t.Errorf("%v arrived as %#v", sent, r.err)
		}
	}
	want := Answer{Term: uint64(ReadIndex), Index: 1 << 60}
	if r := <-ask(c, Question{Kind: ReadIndex}); r.answer != want || r.err != nil {
		t.Errorf("got %+v, want %+v", r, want)
	}
}

func TestLateAnswerReachesOnlyItsOwnQuestion(t *testing.T) {
	bubble.Run(t, testLateAnswerReachesOnlyItsOwnQuestion)
}

func testLateAnswerReachesOnlyItsOwnQuestion(t *testing.T) {
	c := connect(t, func(_ string, q Question) (Answer, error) {
		time.Sleep(patience * 3 / 4)
		return Answer{Term: q.Argument}, nil
	})
	first, second := ask(c, Question{Term, 1}), ask(c, Question{Term, 2})
	if r := <-second; r.answer.Term != 2 {
		t.Errorf("the second question got %+v", r)
	}
	if r := <-first; r.answer.Term != 1 {
		t.Errorf("the first question got %+v", r)
	}
	time.Sleep(10 * patience)
	if c.Broken() {
		t.Error("an idle connection has ended")
	}
}

func TestRepeatedAnswerEndsTheConnection(t *testing.T) {
	bubble.Run(t, testRepeatedAnswerEndsTheConnection)
}

func testRepeatedAnswerEndsTheConnection(t *testing.T) {
	asking, answering := pair(t)
	c := NewConn(asking, usualPatience)
	for i, want := range []error{nil, ErrNoAnswer} {
		replies := ask(c, Question{Kind: Term})
		if _, err := answering.Write(appendReply(nil, reply{number: 1})); err != nil {
			t.Fatal(err)
		}
		if r := <-replies; !errors.Is(r.err, want) {
			t.Errorf("question %d got %+v, want %v", i+1, r, want)
		}
	}
}

func TestSilenceEndsTheConnection(t *testing.T) { bubble.Run(t, testSilenceEndsTheConnection) }

func testSilenceEndsTheConnection(t *testing.T) {
	asking, _ := pair(t)
	c := NewConn(asking, usualPatience)
	began := time.Now()
	var waiting []<-chan reply
	for range maxWaiting {
		waiting = append(waiting, ask(c, Question{Kind: Term}))
		time.Sleep(patience / 2 / maxWaiting)
	}
	if r := <-ask(c, Question{Kind: Term}); !errors.Is(r.err, ErrNoAnswer) || time.Since(began) >= patience {
		t.Errorf("one question too many got %+v after %v", r, time.Since(began))
	}
	for _, replies := range waiting {
		if r := <-replies; !errors.Is(r.err, ErrNoAnswer) || time.Since(began) != patience {
			t.Fatalf("got %+v after %v", r, time.Since(began))
		}
	}
	if r := <-ask(c, Question{Kind: Term}); !errors.Is(r.err, ErrNoAnswer) {
		t.Errorf("a question after the end got %+v", r)
	}
}

// fakeDialer reaches a node that is up, and never answers.
type fakeDialer struct {
	t     *testing.T
	up    atomic.Bool
	dials atomic.Int64
}

func (d *fakeDialer) Dial(context.Context, peer.Kind, string, string) (net.Conn, error) {
	d.dials.Add(1)
	if !d.up.Load() {
		return nil, io.EOF
	}
	asking, _ := pair(d.t)
	return asking, nil
}

func TestPoolDialsInTheBackground(t *testing.T) { bubble.Run(t, testPoolDialsInTheBackground) }

func testPoolDialsInTheBackground(t *testing.T) {
	dialer := &fakeDialer{t: t}
	pool := NewPool(t.Context(), dialer, usualPatience)
	expect := func(when string, connected bool, dials int64) (conn *Conn) {
		t.Helper()
		for range 3 {
			conn = pool.Get("n2", "address")
			synctest.Wait()
		}
		if (conn != nil) != connected || dialer.dials.Load() != dials {
			t.Fatalf("%s: the connection is %v after %d dials", when, conn, dialer.dials.Load())
		}
		return conn
	}
	expect("a node that is down", false, 1)
	dialer.up.Store(true)
	time.Sleep(RedialPause)
	expect("a node that is back", true, 2).Close()
	expect("after the connection has ended", true, 3)
}

// A member can be replaced while this node is away, and the process at its former address can go on answering.
func TestPoolLeavesAFormerAddress(t *testing.T) { bubble.Run(t, testPoolLeavesAFormerAddress) }

func testPoolLeavesAFormerAddress(t *testing.T) {
	dialer := &fakeDialer{t: t}
	dialer.up.Store(true)
	pool := NewPool(t.Context(), dialer, usualPatience)
	connect := func(address string) *Conn {
		t.Helper()
		if pool.Get("n2", address) != nil {
			t.Fatalf("there is a connection before %s was dialed", address)
		}
		synctest.Wait()
		return pool.Get("n2", address)
	}
	former, present := connect("former"), connect("present")
	if !former.Broken() || present == nil || present.Broken() {
		t.Errorf("the former connection is broken: %v; the present one is %v", former.Broken(), present)
	}
}
