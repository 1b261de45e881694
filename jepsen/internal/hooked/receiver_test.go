package hooked

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// post returns the status of a request whose sender has given up, or 0 if the receiver breaks the connection.
func post(t *testing.T, r *Receiver, body, signed string) (status int) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	request, now := httptest.NewRequestWithContext(ctx, http.MethodPost, "/", strings.NewReader(body)), time.Now()
	signature, err := r.verifier.Sign("id", now, []byte(signed))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("webhook-id", "id")
	request.Header.Set("webhook-timestamp", fmt.Sprint(now.Unix()))
	request.Header.Set("webhook-signature", signature)
	defer func() {
		if cause := recover(); cause != nil && cause != http.ErrAbortHandler {
			t.Error(cause)
		}
	}()
	w := httptest.NewRecorder()
	r.ServeHTTP(w, request)
	return w.Code
}

// The journal has each request that was answered with success, and none that was turned away.
func TestReceiverKeepsWhatItTakes(t *testing.T) {
	journal, err := os.Create(filepath.Join(t.TempDir(), "journal"))
	if err != nil {
		t.Fatal(err)
	}
	defer journal.Close()
	fmt.Fprint(journal, "\n"+`{"Events":[{"id":"cut sh`)
	r, err := NewReceiver("whsec_c2VjcmV0", journal, 1)
	if err != nil {
		t.Fatal(err)
	}
	post(t, r, `{"events":[{"id":"forged"}]}`, "{}")
	answers := map[string]int{}
	for i := range 400 {
		body := fmt.Sprintf(`{"events":[{"id":"%d","type":"message","message":{"type":"text"}}]}`, i)
		if i == 0 {
			body = strings.Replace(body, "text", TypePoison, 1)
		}
		answers[fmt.Sprint(i)] = post(t, r, body, body)
	}
	arrivals, err := ReadJournal(journal.Name())
	if err != nil || arrivals[0].Invalid == "" || arrivals[0].Events != nil {
		t.Fatalf("the forged request is %+v, %v", arrivals[0], err)
	}
	taken := map[string]bool{}
	for _, a := range arrivals[1:] {
		taken[a.Events[0].ID] = true
	}
	seen := map[string]bool{}
	for id, status := range answers {
		seen[fmt.Sprint(status, taken[id])] = true
	}
	const want = "map[0 false:true 0 true:true 204 true:true 401 false:true 422 false:true 429 false:true " +
		"500 true:true 503 false:true]"
	if got := fmt.Sprint(seen); got != want {
		t.Errorf("statuses, and whether their requests were taken: %s", got)
	}
}
