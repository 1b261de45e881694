package web

import (
	"net/http"
	"sync/atomic"
	"time"
)

const (
	// maxUnsentBytes is how much of all answers may wait for slow clients at leisure. Beyond it, an answer of at
	// least largeAnswerBytes has hurriedWrite to leave, or its connection is closed. Smaller ones fit into a socket.
	maxUnsentBytes   = 64 << 20
	largeAnswerBytes = 32 << 10
	hurriedWrite     = time.Second
)

// meteredWriter keeps clients that ask for large pages and never read them from filling the memory.
type meteredWriter struct {
	http.ResponseWriter
	unsent *atomic.Int64
}

func (w meteredWriter) Write(p []byte) (int, error) {
	defer w.unsent.Add(-int64(len(p)))
	if w.unsent.Add(int64(len(p))) > maxUnsentBytes && len(p) >= largeAnswerBytes {
		if err := http.NewResponseController(w).SetWriteDeadline(time.Now().Add(hurriedWrite)); err != nil {
			return 0, err
		}
	}
	return w.ResponseWriter.Write(p)
}

// Unwrap is for http.ResponseController.
func (w meteredWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
