package overload

import (
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

// pipes accepts a new connection whenever it is asked.
type pipes struct{ net.Listener }

func (pipes) Accept() (net.Conn, error) {
	ours, _ := net.Pipe()
	return ours, nil
}

func TestAcceptsArePaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, began := Paced(pipes{}, 100, 0), time.Now()
		for range 210 {
			if _, err := l.Accept(); err != nil {
				t.Fatal(err)
			}
		}
		if took := time.Since(began).Round(10 * time.Millisecond); took != 2*time.Second {
			t.Errorf("ten at once and 200 more took %v", took)
		}
	})
}

// flood accepts 999 connections of one network for each of another.
type flood struct {
	pipes
	n int
}

type addressed struct {
	net.Conn
	from net.Addr
}

func (c addressed) RemoteAddr() net.Addr { return c.from }

func (f *flood) Accept() (net.Conn, error) {
	f.n++
	c, err := f.pipes.Accept()
	return addressed{c, &net.TCPAddr{IP: net.IPv4(10, 0, byte(min(1, f.n%1000)), 1)}}, err
}

func TestOneNetworkCannotTakeThePace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := Paced(&flood{}, 100, 20)
		for range 20 {
			_, _ = l.Accept()
		}
		if c, _ := l.Accept(); c.RemoteAddr().String() != "10.0.0.1:0" {
			t.Errorf("the flood goes on, from %v", c.RemoteAddr())
		}
	})
}

func TestConnectionsOfAPrincipalAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool := NewPool(10, Caps{Principal: 1})
		l := Listener(pipes{}, pool, nil)
		connect := func(principal string, want error) net.Conn {
			t.Helper()
			c, _ := l.Accept()
			if err := ClaimOf(c)(principal); err != want {
				t.Fatalf("%s gets %v, want %v", principal, err, want)
			}
			return c
		}
		first, refused := connect("alice", nil), connect("alice", ErrPrincipalShare)
		if err := ClaimOf(connect("bob", nil))("alice"); err != nil {
			t.Errorf("on the connection of another, she gets %v", err)
		}
		if _, err := refused.Read(make([]byte, 1)); err != io.ErrClosedPipe || pool.Used() != 2 {
			t.Errorf("the refused connection ends with %v, and %d are counted", err, pool.Used())
		}
		first.Close()
		connect("alice", nil)
	})
}
