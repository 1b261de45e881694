package simnet

import (
	"errors"
	"io"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestLoopback(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		host := NewLoopback()
		listener, err := host.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		at := listener.Addr().String()
		if _, err := host.Listen("tcp", at); !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("a second listener: %v", err)
		}
		began := time.Now()
		dialed, _ := host.Dial(t.Context(), "tcp", at)
		accepted, _ := listener.Accept()
		dialed.Write([]byte("hello"))
		dialed.Close()
		if got, err := io.ReadAll(accepted); string(got) != "hello" || err != nil || time.Since(began) != 0 {
			t.Errorf("read %q, %v after %s", got, err, time.Since(began))
		}
		waiting, _ := host.Dial(t.Context(), "tcp", at)
		listener.Close()
		if _, err := waiting.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("a connection that nobody accepted: %v", err)
		}
		if _, err := host.Dial(t.Context(), "tcp", at); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("a closed port: %v", err)
		}
		if _, err := host.Listen("tcp", at); err != nil {
			t.Errorf("the port is not free again: %v", err)
		}
	})
}
