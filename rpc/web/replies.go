package web

import (
	"net/http"
	"time"

	"tidemark/internal/overload"
)

// A body or an answer exists twice: encoded and decoded.
const copies = 2

// openAccount returns the account of one request. With HTTP/1.1, that is all that its connection holds.
func (d *Door) openAccount(w http.ResponseWriter) *overload.Account {
	budget := d.budget
	if d.options.Budget != nil {
		if shared := d.options.Budget(); shared != nil {
			budget = shared
		}
	}
	return budget.Open(func() {
		control, now := http.NewResponseController(w), time.Now()
		_, _ = control.SetReadDeadline(now), control.SetWriteDeadline(now) // they fail only if the client is gone
	})
}

// meteredWriter charges an answer while it waits for the client. What was charged for making the answer is released
// as that is written, which may take many small writes.
type meteredWriter struct {
	http.ResponseWriter
	account *overload.Account
}

func (w meteredWriter) Write(p []byte) (int, error) {
	making, size := w.account.Set(overload.Working, 0), copies*int64(len(p))
	w.account.Set(overload.Unsent, max(making/copies, size))
	defer w.account.Set(overload.Working, max(0, making-copies*size))
	defer w.account.Set(overload.Unsent, 0)
	return w.ResponseWriter.Write(p)
}

// Unwrap is for http.ResponseController.
func (w meteredWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
