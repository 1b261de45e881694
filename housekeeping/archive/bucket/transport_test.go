package bucket

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// The wait for an answer outlasts a slow upload, and ends one timeout after the last byte.
func TestConnectionThatStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		defer near.Close()
		go func() { _, _ = io.Copy(io.Discard, far) }()
		conn := watchedConn{near, stallTimeout}
		go func() {
			for range 10 {
				time.Sleep(stallTimeout / 2)
				_, _ = conn.Write([]byte("x"))
			}
		}()
		begin := time.Now()
		_, err := conn.Read(make([]byte, 1))
		if !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(begin) != 6*stallTimeout {
			t.Errorf("%v after %v", err, time.Since(begin))
		}
	})
}
