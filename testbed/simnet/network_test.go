package simnet

import (
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

var cutLink = Link{Delay: UsualLink.Delay, Jitter: UsualLink.Jitter, Cut: true}

// twoHosts are n1, which dials, and n2, which has accepted one connection of it.
type twoHosts struct {
	network          *Network
	dial             func(context.Context, string, string) (net.Conn, error)
	dialed, accepted net.Conn
}

func newTwoHosts(t *testing.T) *twoHosts {
	t.Helper()
	h := &twoHosts{network: NewNetwork(rand.New(rand.NewPCG(1, 9)))}
	h.network.AddHost("n1", "n1:7000")
	h.network.AddHost("n2", "n2:7000")
	_, h.dial = h.network.Boot("n1")
	listener, _ := h.network.Boot("n2")
	var err error
	if h.dialed, err = h.connect(time.Second); err != nil {
		t.Fatal(err)
	}
	if h.accepted, err = listener.Accept(); err != nil {
		t.Fatal(err)
	}
	return h
}

func (h *twoHosts) connect(patience time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	return h.dial(ctx, "tcp", "n2:7000")
}

// readWithin reads one byte of what n2 sent.
func (h *twoHosts) readWithin(patience time.Duration) error {
	h.dialed.SetReadDeadline(time.Now().Add(patience))
	_, err := h.dialed.Read(make([]byte, 1))
	return err
}

func isTimeout(err error) bool {
	var timeout net.Error
	return errors.As(err, &timeout) && timeout.Timeout()
}

// A process that has died is told from a host that cannot be reached, by the same errors as those of a kernel.
func TestNetworkErrors(t *testing.T) {
	refused := func(err error) bool {
		var op *net.OpError
		return errors.As(err, &op) && op.Op == "dial" && errors.Is(err, syscall.ECONNREFUSED)
	}
	ended := func(err error) bool { return err == io.EOF }
	reset := func(err error) bool {
		var op *net.OpError
		return errors.As(err, &op) && op.Op == "read" && errors.Is(err, syscall.ECONNRESET)
	}
	for _, c := range []struct {
		name         string
		harm         func(*twoHosts)
		reads, dials func(error) bool
	}{
		{"killed", func(h *twoHosts) { h.network.Down("n2", false) }, ended, refused},
		{"killed before it has read all", func(h *twoHosts) {
			h.dialed.Write([]byte("x"))
			time.Sleep(time.Second)
			h.network.Down("n2", false)
		}, reset, refused},
		{"no power", func(h *twoHosts) { h.network.Down("n2", true) }, isTimeout, isTimeout},
		{"cut off", func(h *twoHosts) { h.network.SetLink("n2", "n1", cutLink) }, isTimeout, isTimeout},
		{"killed behind a cut", func(h *twoHosts) {
			h.network.SetLink("n2", "n1", cutLink)
			h.network.Down("n2", false)
		}, isTimeout, isTimeout},
		{"started again behind a cut", func(h *twoHosts) {
			h.network.SetLink("n1", "n2", cutLink)
			h.network.Down("n2", true)
			h.network.Boot("n2")
		}, isTimeout, isTimeout},
		{"started again after a loss of power", func(h *twoHosts) {
			h.network.Down("n2", true)
			h.network.Boot("n2")
		}, reset, func(err error) bool { return err == nil }},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newTwoHosts(t)
				c.harm(h)
				if err := h.readWithin(5 * time.Second); !c.reads(err) {
					t.Errorf("a read of what was open: %v", err)
				}
				if _, err := h.connect(5 * time.Second); !c.dials(err) {
					t.Errorf("another dial: %v", err)
				}
				// Whatever was cut off is given up in the end, and that is no reset.
				if err := h.readWithin(time.Minute); err == nil || c.name == "cut off" && !errors.Is(err, syscall.ETIMEDOUT) {
					t.Errorf("a read long after: %v", err)
				}
			})
		})
	}
}

// The goroutines of a process go on for a moment after its end. If they were heard, a node would
// acknowledge entries that are not on the disk that it starts with.
func TestNobodyHearsADeadProcess(t *testing.T) {
	for _, power := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			h := newTwoHosts(t)
			h.accepted.Write([]byte("before"))
			h.network.Down("n2", power)
			h.accepted.Write([]byte("after"))
			if heard, _ := io.ReadAll(h.dialed); string(heard) != "before" {
				t.Errorf("loss of power: %v; the other host has heard %q", power, heard)
			}
		})
	}
}

// Virtual time stands still while a goroutine runs, so a writer that never waited would never get its reset.
func TestAWriterInALoopLearnsThatItsReaderHasGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newTwoHosts(t)
		h.accepted.Close()
		part := make([]byte, 1024)
		for written := 0; written <= 2*window; written += len(part) {
			if _, err := h.dialed.Write(part); err != nil {
				if !errors.Is(err, syscall.ECONNRESET) {
					t.Errorf("the write fails with %v", err)
				}
				return
			}
		}
		t.Error("two windows were written to a closed connection")
	})
}
